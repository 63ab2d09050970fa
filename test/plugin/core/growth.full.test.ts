/** The analysis must cope with many branches and deep calls. `npm run bench -- analysis` measures its time. */
import { PLAN, SHAPES } from "../../../bench/analysisTime/shapes.ts";
import { openInMemory } from "../../support/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { serverFixture } from "../../support/serverFixture.ts";

describe("the analysis of large handlers", () => {
  it.each(SHAPES)("follows $name within its limit of steps", ({ name, sizes, source }) => {
    const open = openInMemory({ "protocol.ts": source(Math.max(...sizes)), "riven.plan.ts": PLAN });
    const { protocol, diagnostics } = compileProject(open, { emit: false, precise: true });
    const body = protocol.roles.find(({ external }) => !external)?.handlers[0]?.body;
    // An activation that exceeds the limit is opaque.
    expect(body?.opaque).toEqual([]);
    // These methods perform 2 ** 31 - 1 writes, which the analysis can only summarise.
    const isSummarised = name === "methods that call the next twice";
    expect(body?.inexact.length !== 0).toBe(isSummarised);
    if (!isSummarised) expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  });
});

// Each store once multiplied the alternatives for the object's place by the number of its conditions.
it("follows an object that many nested conditions store", () => {
  const stores = Array.from(
    { length: 14 },
    (_, i) =>
      `if (m.a > ${String(i)}) if (m.b > ${String(i)}) if (m.c > ${String(i)}) this.rows.set("${String(i)}", row);`,
  );
  const members = `private readonly rows = new Map<string, { n: number }>();
    @Ask() put(m: { a: number; b: number; c: number }): number { const row = { n: 0 }; ${stores.join(" ")} return ++row.n; }`;
  const { "protocol.ts": source = "" } = serverFixture(members, "{}").files;
  const { protocol } = compileProject(openInMemory({ "protocol.ts": source }), { emit: false, precise: true });
  expect(protocol.roles.find(({ external }) => !external)?.handlers[0]?.body?.opaque).toEqual([]);
});
