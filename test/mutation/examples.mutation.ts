/** The examples of diagnostics: their pages show every diagnostic to the letter. */
import { applyPlans } from "../../plugin/planner/applyPlans.ts";
import type { Made } from "./differences.ts";
import { injected } from "./injected.ts";

const judging = [...injected.recordings.examples].flatMap(([name, { protocol, plans, diagnostics }]) =>
  diagnostics === undefined ? [] : [[name, { protocol, plans, diagnostics }] as const],
);

it.each(judging)("example of %s", (name, { protocol, plans, diagnostics }) => {
  const apply = (): Made => applyPlans({ ...protocol }, plans);
  const made = apply();
  expect(codesOf(made)).toEqual(codesOf({ diagnostics }));
  // The one that the example is about is printed.
  const [code] = name.split(",");
  const isMeant = (diagnostic: { readonly code: string }): boolean => diagnostic.code === code;
  expect(made.diagnostics.find(isMeant)).toEqual(diagnostics.find(isMeant));
  injected.judged({ name, protocol, made, apply });
});

function codesOf({ diagnostics }: Pick<Made, "diagnostics">): readonly string[] {
  return [...new Set(diagnostics.map(({ code }) => code))].sort();
}
