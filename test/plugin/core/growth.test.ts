/** The analysis must cope with many branches and deep calls. `npm run bench -- analysis` measures its time. */
import { PLAN, SHAPES } from "../../../bench/analysisTime/shapes.ts";
import { openInMemory } from "../../../plugin/frontend/project/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";

describe("the analysis of large handlers", () => {
  it.each(SHAPES)("follows $name within its limit of steps", ({ name, sizes, source }) => {
    const open = openInMemory({ "protocol.ts": source(Math.max(...sizes)), "riven.plan.ts": PLAN });
    const { protocol, diagnostics } = compileProject(open, { emit: false });
    const body = protocol.roles.find(({ external }) => !external)?.handlers[0]?.body;
    // An activation that exceeds the limit is opaque.
    expect(body?.opaque).toEqual([]);
    // These methods perform 2 ** 31 - 1 writes, which the analysis can only summarise.
    const isSummarised = name === "methods that call the next twice";
    expect(body?.inexact.length !== 0).toBe(isSummarised);
    if (!isSummarised) expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  });
});
