/** The examples of all diagnostics: the wrong one gets the diagnostic, the right one none; and the pages show them as they are. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { catalog, type Code } from "../../plugin/diagnostics/codes.ts";
import type { DiagnosticEntry } from "../../plugin/diagnostics/entry.ts";
import type { ExampleFiles } from "../../plugin/diagnostics/examples/example.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { PAGES } from "../../plugin/diagnostics/pageOf.ts";
import { scenarios } from "../../plugin/diagnostics/scenarios.ts";
import { checkExample, printDiagnostic } from "./checkExample.ts";
import { renderIndex, renderPage } from "./renderPage.ts";

/** What else is wrong with an example, because the one is wrong. */
const ALSO: Partial<Record<Code, readonly Code[]>> = {
  RVN116: ["RVN100"],
  RVN150: ["RVN106"],
  RVN152: ["RVN104"],
  RVN431: ["RVN130"],
};

const codes = Object.keys(catalog) as Code[];

function readPage(name: string): string {
  return readFileSync(join(process.cwd(), PAGES, name), "utf8");
}

/** Several examples have one right side. */
const checked = new Map<string, readonly Diagnostic[]>();
function diagnosticsOf(files: ExampleFiles): readonly Diagnostic[] {
  const key = JSON.stringify(Object.entries(files).sort());
  const diagnostics = checked.get(key) ?? checkExample(files);
  checked.set(key, diagnostics);
  return diagnostics;
}

it.each(codes)("%s", (code) => {
  const entry: DiagnosticEntry = catalog[code];
  const { wrong, right } = entry.example;
  const diagnostics = diagnosticsOf(wrong);
  expect([...new Set(diagnostics.map((diagnostic) => diagnostic.code))].sort()).toEqual(
    [code, ...(ALSO[code] ?? [])].sort(),
  );
  expect(diagnosticsOf(right).map(({ message }) => message)).toEqual([]);
  // `npm run docs:diagnostics` makes the pages again.
  expect(readPage(`${code}.md`)).toBe(renderPage(code, printDiagnostic(code, diagnostics, wrong), scenarios[code]));
});

it("has an index, and no other pages", () => {
  expect(readPage("README.md")).toBe(renderIndex());
  expect(readdirSync(join(process.cwd(), PAGES)).sort()).toEqual(
    ["README.md", ...codes.map((code) => `${code}.md`)].sort(),
  );
});

it("says what has come of every example that can be run", () => {
  const runnable = codes.filter((code) => catalog[code].example.run !== undefined);
  expect(Object.keys(scenarios).sort()).toEqual(runnable.sort());
});

it("shows what goes wrong with each rewrite that is refused, or says why no run does", () => {
  const refusals = codes.filter((code) => ["decoupling", "partitioning"].includes(catalog[code].group));
  const either = refusals.filter((code) => {
    const { example, notShown } = catalog[code];
    return (example.run === undefined) !== (notShown === undefined);
  });
  expect(either).toEqual(refusals);
  expect(refusals.filter((code) => !readPage(`${code}.md`).includes("sequenceDiagram"))).toEqual([]);
});
