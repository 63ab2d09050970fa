/** Compares the rewrite of each sample with the one from which its committed files were generated. */
import { isDeepStrictEqual } from "node:util";
import { applyPlans } from "../../plugin/planner/applyPlans.ts";
import { injected } from "./injected.ts";

it.each([...injected.recordings.samples])("samples/%s", (_name, { protocol, plans, rewrite: recorded }) => {
  const { diagnostics, rewrite } = applyPlans({ ...protocol }, plans);
  expect(diagnostics).toEqual([]);
  // `toEqual` would take a second to compute the diff. The clone gives both sides the same prototypes.
  expect(isDeepStrictEqual(structuredClone(rewrite), structuredClone(recorded))).toBe(true);
});
