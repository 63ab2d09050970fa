/** Renders the page of a diagnostic for a terminal, as in `riven explain RVN302`. */
import { catalog, type Code } from "./catalog.ts";
import type { DiagnosticPage, Example } from "./readPage.ts";
import { coloursFor, indented, wrap } from "./renderText.ts";

export function renderPage(code: Code, page: DiagnosticPage, colour: boolean): string {
  const c = coloursFor(colour);
  const { name, severity, group } = catalog[code];
  const highlight = (text: string): string =>
    colour ? text.replace(/`([^`\n]+)`/g, (_, inner: string) => c.cyan(inner)) : text;
  const scenario = page.scenario.map((line) => (/^\d+\. /.test(line) ? wrap(line, "  ", "     ") : wrap(line)));
  const sections = {
    Why: highlight(renderProse(page.explanation)),
    "Failure scenario": highlight(scenario.join("\n")),
    "How to fix": highlight(renderProse(page.help)),
    Wrong: indented(printExample(page.wrong), "  "),
    Right: indented(printExample(page.right, page.wrong), "  "),
  };
  return [
    `${c.bold(`${code} ${name}`)}  ${c.dim(`${severity}, ${group}`)}\n${highlight(wrap(page.title))}`,
    ...Object.entries(sections).flatMap(([heading, text]) => (text === "" ? [] : [`${c.bold(heading)}\n${text}`])),
  ].join("\n\n");
}

/** Prints each file of an example under its path, except for the files that are the same in `base`. */
export function printExample({ files, command }: Example, base?: Example): string {
  const changed = Object.entries(files).filter(([path, text]) => base?.files[path] !== text);
  return [
    ...changed.map(([path, text]) => `// ${path}\n${text.trimEnd()}`),
    ...(command === undefined || command === base?.command ? [] : [`$ ${command}`]),
  ].join("\n\n");
}

/** Rewraps Markdown paragraphs and list items, reduces links to their text, and indents code blocks. */
function renderProse(markdown: string): string {
  return markdown
    .split(/^```\w*\n(.*?)\n```$/ms)
    .map((text, i) =>
      i % 2 === 1
        ? indented(text, "  ")
        : wrap(text.replace(/(?<=.)\n(?!\n|- |\d+\. |\||$) */g, " ").replace(/\[([^\]]+)\]\([^)]*\.md[^)]*\)/g, "$1")),
    )
    .join("");
}
