import { joinRegions } from "../../../../plugin/analysis/slicing/sliceStatements.ts";
import type { LocalUse, Region } from "../../../../plugin/model/effect.ts";
import type { Span } from "../../../../plugin/model/span.ts";
import { localUse as use, PRIMITIVE, region } from "../../../support/model.ts";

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

const columns = (types: { readonly [name: string]: string | undefined }): Partial<LocalUse> => ({
  columns: Object.keys(types),
  columnFacts: Object.entries(types).map(([name, type]) => ({ name, type, value: PRIMITIVE })),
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
      columns({ id: '"x"' }),
      columns({ id: "string", note: "string", n: undefined }),
      columns({ id: '"x"', note: "string", n: undefined }),
    ],
    ["a later use of the whole value", columns({ id: '"x"' }), {}, {}],
    ["an earlier use of the whole value", {}, columns({ id: undefined }), {}],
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
