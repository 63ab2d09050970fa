/** Computes the generated text in docs/diagnostics. `refresh.ts` writes it, and `pages.full.test.ts` checks it. */
import { readFileSync } from "node:fs";
import { catalog, isCode, type Code, type CodeGroup } from "../../plugin/diagnostics/catalog.ts";
import { PAGES } from "../../plugin/diagnostics/pageOf.ts";
import { readPage, type DiagnosticPage } from "../../plugin/diagnostics/readPage.ts";
import { renderDiagnostic } from "../../plugin/diagnostics/render.ts";
import { checkExample } from "./checkExample.ts";

export const CODES = Object.keys(catalog).filter(isCode);

export const INDEX = `${PAGES}/README.md`;

/** Returns the page with its heading, its severity line and the output of its wrong example regenerated. */
export function refreshedPage(code: Code, { markdown, wrong }: DiagnosticPage): string {
  const { name, severity, group } = catalog[code];
  const diagnostic = checkExample(wrong).find((one) => one.code === code);
  if (diagnostic === undefined) throw new Error(`The wrong example does not produce ${code}.`);
  const output = renderDiagnostic(diagnostic, { text: (path) => wrong.files[path], name: (path) => path });
  return markdown
    .replace(/^# .*/, `# ${code} ${name}`)
    .replace(/^_\w+, \w+_$/m, `_${severity}, ${group}_`)
    .replace(/(^## Wrong$.*?^```text\n).*?^```$/ms, (_, before: string) => `${before}${output}\n\`\`\``);
}

const HEADINGS: Readonly<Record<CodeGroup, string>> = {
  language: "Language",
  decoupling: "Decoupling",
  partitioning: "Partitioning",
  plan: "Plan, project and build",
};

/** Returns the index page with its lists regenerated. The introduction is written by hand. */
export function refreshedIndex(): string {
  const [introduction = ""] = readFileSync(INDEX, "utf8").split(/^## /m);
  const sections = Object.entries(HEADINGS).map(([group, heading]) => {
    const rows = CODES.filter((code) => catalog[code].group === group).map((code) => {
      const { severity } = catalog[code];
      return `- [${code}](${code}.md)${severity === "error" ? "" : ` (${severity})`}: ${readPage(code).title}\n`;
    });
    return `## ${heading}\n\n${rows.join("")}`;
  });
  return introduction + sections.join("\n");
}
