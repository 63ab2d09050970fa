/** Bounds the work for the large protocols of `npm run bench -- latency` by counts. */
import { effort } from "../../plugin/core/memory/precision.ts";
import { compile } from "../../plugin/pipeline.ts";

it.each([
  ["samples/pbft", { worlds: 3, activations: 140, steps: 125_000 }],
  ["bench/latency/exchange", { worlds: 2, activations: 50, steps: 200_000 }],
  ["bench/latency/many-roles", { worlds: 5, activations: 700, steps: 350_000 }],
])("accepts %s within %j", (folder, most) => {
  const before = { ...effort };
  expect(compile(folder).diagnostics).toEqual([]);
  for (const count of ["worlds", "activations", "steps"] as const)
    expect(effort[count] - before[count]).toBeLessThanOrEqual(most[count]);
});
