/** The static judge over all fixtures: what kills most mutants of the analysis and of the rules. */
import { applyPlans } from "../../plugin/planner/applyPlans.ts";
import { findMismatches } from "../support/expectedDiagnostics.ts";
import type { Made } from "./differences.ts";
import { injected } from "./injected.ts";

const judges = [...injected.recordings.fixtures].filter(([, fixture]) => fixture.judges);

it.each(judges)("%s", (name, { protocol, plans, expected }) => {
  // What is known of a protocol is kept with it: a copy has nothing of the last mutant.
  const apply = (): Made => applyPlans({ ...protocol }, plans);
  const applied = apply();
  const errors = applied.diagnostics.filter(({ severity }) => severity === "error");
  expect(findMismatches({ protocol, errors }, expected)).toEqual([]);
  injected.judged({ name, protocol, made: applied, apply });
});
