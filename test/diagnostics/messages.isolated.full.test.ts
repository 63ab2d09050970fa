/**
 * A page shows one message of its code. The files in `messages/` give examples of the others, in the format of the
 * pages. The files before the first section belong to every example.
 */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parseExample } from "../../plugin/diagnostics/readPage.ts";
import { renderDiagnostic } from "../../plugin/diagnostics/render.ts";
import { checkExample } from "./checkExample.ts";
import { styleViolations } from "./style.ts";

const FOLDER = join(__dirname, "messages");

const examples = readdirSync(FOLDER).flatMap((file) => {
  const [shared = "", ...sections] = readFileSync(join(FOLDER, file), "utf8").split(/^## /m);
  return sections.map((section) => ({
    code: basename(file, ".md"),
    title: section.slice(0, section.indexOf("\n")),
    example: parseExample(section, parseExample(shared)),
  }));
});

it.each(examples)("$code reports: $title", ({ code, example }) => {
  const diagnostics = checkExample(example);
  const sources = { text: (path: string) => example.files[path], name: (path: string) => path };
  expect(diagnostics.map((diagnostic) => diagnostic.code)).toContain(code);
  expect(diagnostics.map((diagnostic) => renderDiagnostic(diagnostic, sources)).join("\n\n")).toMatchSnapshot();
  expect(diagnostics.flatMap(styleViolations)).toEqual([]);
});
