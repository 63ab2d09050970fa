/** Runs the static checker on all fixtures. This kills most mutants of the analyses and rules. */
import { applyPlans } from "../../plugin/planner/applyPlans.ts";
import { findMismatches } from "../support/expectedDiagnostics.ts";
import type { Output } from "./differences.ts";
import { injected } from "./injected.ts";

const fixtures = [...injected.recordings.fixtures].filter(([, fixture]) => fixture.testsRules);

it.each(fixtures)("%s", (name, { protocol, plans, expected }) => {
  // Analyses are cached per protocol object, so a copy has no results from the previous mutant.
  const apply = (): Output => applyPlans({ ...protocol }, plans);
  const applied = apply();
  const errors = applied.diagnostics.filter(({ severity }) => severity === "error");
  expect(findMismatches({ protocol, errors }, expected)).toEqual([]);
  injected.onChecked({ name, protocol, output: applied, apply });
});
