import { applyEdits } from "../../../../plugin/diagnostics/applyEdits.ts";
import type { Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import type { PlainVerdict } from "../../../../plugin/frontend/plain/provePlain.ts";
import { CALLS, EVENTS, WRITES } from "./applicationCases.ts";
import { sourceOf } from "./cases.ts";
import { proveAll } from "./proveAll.ts";

const CASES = Object.entries({ ...CALLS, ...EVENTS, ...WRITES }).map(([title, sample], index) => ({
  title,
  file: `case${String(index)}.ts`,
  expected: sample.expected ?? "",
  // The fix must import `sink` where the service does not use it yet.
  source: sourceOf(sample).replace(sample.members.includes("sink(") ? "" : ", sink", ""),
}));
const PARSER = { "parser.d.ts": "export function watch(id: string, listener: () => void): void;" };

let verdicts: ReadonlyMap<string, PlainVerdict>;

beforeAll(() => {
  verdicts = proveAll({ ...PARSER, ...Object.fromEntries(CASES.map(({ file, source }) => [file, source])) });
}, 120_000);

function errorsOf(verdict: PlainVerdict | undefined): readonly Diagnostic[] {
  if (verdict === undefined) throw new Error("The module has no service.");
  return [...(verdict.kind === "refused" ? verdict.diagnostics : []), ...verdict.errors];
}

function errorOf(title: string): Diagnostic | undefined {
  return errorsOf(verdicts.get(CASES.find((sample) => sample.title === title)?.file ?? ""))[0];
}

it.each(CASES)("decides on $title", ({ file, expected }) => {
  const codes = errorsOf(verdicts.get(file)).map(({ code }) => code);
  expect(codes.join(", ")).toBe(expected);
});

it("advises one method for a transaction, and offers no `await`", () => {
  expect(errorOf("a transaction")?.help).toMatch(/^other calls could run between these .* one method/);
  expect(errorOf("a transaction")?.fixes).toMatchObject([{ addsAssumption: true }]);
  expect(errorOf("a void call at the end")?.fixes[0]?.title).toBe("Await the call");
});

it("accepts the result of each fix", () => {
  const fixed = CASES.flatMap(({ title, file, source }) => {
    const [only, other] = errorsOf(verdicts.get(file));
    return (other === undefined ? (only?.fixes ?? []) : []).map(({ edits }, index) => ({
      title,
      file: `${String(index)}${file}`,
      source: applyEdits(source, edits),
    }));
  });
  const after = proveAll({ ...PARSER, ...Object.fromEntries(fixed.map(({ file, source }) => [file, source])) });
  expect(fixed.filter(({ file }) => errorsOf(after.get(file)).length > 0)).toEqual([]);
  expect(fixed.map(({ title }) => title)).toEqual(
    expect.arrayContaining([
      "an optional socket",
      "a dropped promise",
      "a changed reply",
      "a changed argument that holds the key",
    ]),
  );
}, 120_000);
