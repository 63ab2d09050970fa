/** Parses the Markdown page of a diagnostic. The page is the only source of its explanation and examples. */
import { readFileSync } from "node:fs";
import type { Code } from "./catalog.ts";
import { pageOf } from "./pageOf.ts";

/** A small protocol or project. */
export interface Example {
  /** The text of each file, by path. */
  readonly files: Readonly<Record<string, string>>;
  /** The command that reports the diagnostic, if compiling the files is not enough. */
  readonly command: string | undefined;
}

export interface DiagnosticPage {
  /** The whole page. */
  readonly markdown: string;
  readonly title: string;
  readonly explanation: string;
  /** The failure scenario, with one line for each step of its sequence diagram. Empty if the page has none. */
  readonly scenario: readonly string[];
  readonly help: string;
  /** Produces the diagnostic. */
  readonly wrong: Example;
  /** The rendered diagnostic of the wrong example. */
  readonly output: string;
  /** Produces no diagnostic. */
  readonly right: Example;
}

/** Reads the page of `code` from the installed package. */
export function readPage(code: Code): DiagnosticPage {
  const markdown = readFileSync(pageOf(code).file, "utf8").replaceAll("\r\n", "\n");
  const [head = "", ...sections] = markdown.split(/^## /m);
  const section = (heading: string): string =>
    sections
      .find((text) => text.startsWith(`${heading}\n`))
      ?.slice(heading.length)
      .trim() ?? "";
  const wrong = parseExample(section("Wrong"));
  return {
    markdown,
    title: head.split("\n\n")[1]?.replaceAll("\n", " ") ?? "",
    explanation: section("Why"),
    scenario: parseScenario(section("Failure scenario")),
    help: section("How to fix"),
    wrong,
    output: fenced("text", section("Wrong")) ?? "",
    right: parseExample(section("Right"), wrong),
  };
}

/** Parses an example as a change to `base`. It shows each file in full or as a diff, or says to delete it. */
export function parseExample(section: string, base?: Example): Example {
  const files = Object.fromEntries(
    Object.entries(base?.files ?? {}).filter(([path]) => !section.includes(`Delete \`${path}\`.`)),
  );
  for (const [, path = "", language, text = ""] of section.matchAll(/^`([^`\n]+)`\n\n```(\w+)\n(.*?)^```$/gms))
    files[path] = language === "diff" ? text.split(/^@@\n/m).reduce(applyHunk, files[path] ?? "") : text;
  return { files, command: fenced("sh", section) ?? base?.command };
}

/** Applies one hunk of a diff. A hunk has no line numbers, so its old lines must occur exactly once. */
function applyHunk(text: string, hunk: string): string {
  const lines = hunk.split("\n");
  const without = (sign: string): string =>
    lines
      .filter((line) => !line.startsWith(sign))
      .map((line) => `\n${line.slice(1)}`)
      .join("");
  // The leading line break makes the hunk match whole lines only.
  const around = `\n${text}`.split(without("+"));
  if (around.length !== 2) throw new Error(`This hunk must match its example exactly once:\n${hunk}`);
  return around.join(without("-")).slice(1);
}

/** Splits a section into its paragraphs and the numbered steps of its Mermaid sequence diagram. */
function parseScenario(section: string): readonly string[] {
  return section.split(/^```mermaid\n(.*?)^```$/ms).flatMap((text, i) =>
    i % 2 === 1
      ? parseDiagram(text)
      : text
          .split("\n\n")
          .map((paragraph) => paragraph.trim().replaceAll("\n", " "))
          .filter((paragraph) => paragraph !== ""),
  );
}

function parseDiagram(diagram: string): readonly string[] {
  const names = new Map([...diagram.matchAll(/^ *participant (\w+) as (.*)$/gm)].map(([, id, name]) => [id, name]));
  const steps = diagram.matchAll(/^ *(?:Note (?:over|left of|right of) ([\w, ]+)|(\w+?)--?(?:>>|x)(\w+)): (.*)$/gm);
  const nameOf = (id: string): string => names.get(id.trim()) ?? id;
  return [...steps].map(([, over, from = "", to = "", text = ""], i) => {
    const subject = over?.split(",").map(nameOf).join(" and ") ?? `${nameOf(from)} → ${nameOf(to)}`;
    // Mermaid writes special characters as decimal entities, such as `#59;`.
    return `${String(i + 1)}. ${subject}: ${text.replaceAll("<br/>", "; ")}`.replace(/#(\d+);/g, (_, code: string) =>
      String.fromCharCode(Number(code)),
    );
  });
}

function fenced(language: string, section: string): string | undefined {
  return new RegExp(`^\`\`\`${language}\n(.*?)\n\`\`\`$`, "ms").exec(section)?.[1];
}
