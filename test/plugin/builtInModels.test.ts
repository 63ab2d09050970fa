import { hasTrait, onlyComputes, traitsOf, type Trait } from "../../decorators/builtIns.ts";
import { NODE_ROWS } from "../../plugin/core/library/nodeLibrary.ts";
import { PURE_ROWS } from "../../plugin/core/library/pureRows.ts";
import { RIVEN_ROWS } from "../../plugin/core/library/riven.ts";
import type { Row } from "../../plugin/core/library/row.ts";
import { builtInOf, ROWS } from "../../plugin/core/library/table.ts";
import { listModels } from "../../plugin/frontend/plain/pointsTo/library.ts";

const OUTSIDE: readonly Trait[] = ["clock", "draws", "mayDraw", "environment", "measures", "io", "evaluates"];

/** The helpers of models, Riven's own library, packages, and the classes that no global names. */
const NOT_OF_NODE =
  /^(?:new )?(?:\$|riven|@nestjs|class-|ambient|Reflect\.\w*[mM]etadata|TypedArray\.|Generator\.)|@@|^[A-Z]\w+#/;

function agrees(name: string, row: Row): boolean {
  const changes = hasTrait(name, "changes");
  switch (row.class) {
    case "pure":
      // Only a model that holds for some operands may leave out a change.
      return row.getter === true || !changes || row.changes === true || (row.stateful ?? row.applies) !== undefined;
    case "input":
      return row.source === "clock" ? hasTrait(name, "clock", "clockByDefault") : hasTrait(name, "draws");
    case "rearrange":
      return row.into === true ? hasTrait(name, "changesArgument") : changes;
    case "digest":
      return changes === (row.step !== "start");
    case "sink":
      return name.startsWith("console.") && !hasTrait(name, ...OUTSIDE);
    case "constant":
      return onlyComputes(name);
    case "namespace":
      return traitsOf(name).length > 0;
    default:
      return /\.size$/.test(name) || (traitsOf(name).length > 0 && !hasTrait(name, ...OUTSIDE));
  }
}

describe("no model contradicts the table of built-ins", () => {
  it("in the abstract interpreter", () => {
    const rows = [...ROWS].filter(([name]) => !NOT_OF_NODE.test(name) && !RIVEN_ROWS.has(name));
    expect(rows.length).toBeGreaterThan(500);
    expect(rows.filter(([name, row]) => !agrees(builtInOf(name), row)).map(([name]) => name)).toEqual([]);
  });

  it("or is dropped by it", () => {
    expect([...PURE_ROWS, ...NODE_ROWS].map(([name]) => name).filter((name) => !ROWS.has(name))).toEqual([]);
  });

  it("in the points-to analysis, whose models record no input", () => {
    const names = listModels().filter((name) => !NOT_OF_NODE.test(name));
    expect(names.filter((name) => traitsOf(name).length === 0 || hasTrait(name, "opaque", ...OUTSIDE))).toEqual([]);
  });
});
