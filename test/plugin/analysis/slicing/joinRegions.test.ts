import { isLoopStatement } from "../../../../plugin/analysis/slicing/sliceOperands.ts";
import { joinRegions } from "../../../../plugin/analysis/slicing/sliceStatements.ts";
import type { LocalUse, Region } from "../../../../plugin/model/effect.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import { region } from "../../../support/model.ts";

const spanAt = (start: number): Span => ({
  file: "a.ts",
  start,
  end: start + 5,
  line: start,
  column: 1,
  endLine: start,
  endColumn: 6,
});

const regionAt = (start: number, more: Partial<Region> = {}): Region =>
  region("statement", [], { span: spanAt(start), ...more });

const use = (name: string, more: Partial<LocalUse> = {}): LocalUse => ({
  name,
  binding: "variable",
  columns: undefined,
  type: "string",
  term: undefined,
  ...more,
});

describe("joinRegions", () => {
  it("returns a single statement unchanged", () => {
    const one = regionAt(1, { kind: "branch" });
    expect(joinRegions([one])).toBe(one);
  });

  it("hides the names that the statements declare, except loop variables", () => {
    const joined = joinRegions([
      regionAt(1, { declares: ["a"], uses: [use("m")] }),
      regionAt(10, { kind: "loop", declares: ["p"], uses: [use("a")], assigns: ["a", "n"], changes: ["list", "a"] }),
      regionAt(20, { uses: [use("p"), use("m")], assigns: ["n"] }),
    ]);
    expect(joined).toMatchObject({ assigns: ["n"], changes: ["list"], span: { start: 1, end: 25, endLine: 20 } });
    expect(joined.uses.map(({ name }) => name)).toEqual(["m", "p"]);
  });

  it.each<[what: string, first: Partial<LocalUse>, second: Partial<LocalUse>, expected: Partial<LocalUse>]>([
    [
      "later columns keep their narrowed types",
      { columns: ["id"], columnTypes: { id: '"x"' } },
      { columns: ["id", "note", "n"], columnTypes: { id: "string", note: "string" } },
      { columns: ["id", "note", "n"], columnTypes: { id: '"x"', note: "string" } },
    ],
    [
      "a later use of the whole value",
      { columns: ["id"], columnTypes: { id: '"x"' } },
      { columns: undefined },
      { columns: undefined, columnTypes: undefined },
    ],
    ["an earlier use of the whole value", { columns: undefined }, { columns: ["id"] }, { columns: undefined }],
  ])("merges the uses of a name: %s", (_what, first, second, expected) => {
    const joined = joinRegions([regionAt(1, { uses: [use("m", first)] }), regionAt(10, { uses: [use("m", second)] })]);
    expect(joined.uses).toEqual([use("m", expected)]);
  });

  it.each<[ends: readonly (boolean | undefined)[], exits: boolean, endsFunction: boolean]>([
    [[undefined, undefined], false, true],
    [[true, undefined], true, true],
    [[true, true], true, true],
    [[true, false], true, false],
    [[false, false], true, false],
  ])("ends the function only if every exit does: %j", (ends, exits, endsFunction) => {
    const [first, ...others] = ends.map((one, i) =>
      regionAt(i * 10, one === undefined ? {} : { exits: true, ...(one ? { endsFunction: true } : {}) }),
    );
    if (first === undefined) throw new Error("Expected at least one region.");
    const joined = joinRegions([first, ...others]);
    expect(joined.exits).toBe(exits);
    if (exits) expect(joined.endsFunction).toBe(endsFunction);
  });
});

it.each<[text: string, kind: Region["kind"], expected: boolean]>([
  ["for (const x of list) go(x);", "loop", true],
  ["while (n < 3) n += 1;", "loop", true],
  ["do { n += 1; } while (n < 3);", "loop", true],
  ["list.forEach((x) => { for (const y of x) go(y); })", "loop", false],
  ["forEach(list, (x) => { go(x); })", "loop", false],
  ["do(x) { go(x); }", "call", false],
])("isWrittenLoop: %s", (text, kind, expected) => {
  expect(isLoopStatement(regionAt(1, { kind }), () => text)).toBe(expected);
});
