/** Compares the diagnostics of each documented example with the text on its page. */
import { applyPlans } from "../../plugin/planner/applyPlans.ts";
import type { Output } from "./differences.ts";
import { injected } from "./injected.ts";

const usable = [...injected.recordings.examples].flatMap(([name, { protocol, plans, diagnostics }]) =>
  diagnostics === undefined ? [] : [[name, { protocol, plans, diagnostics }] as const],
);

it.each(usable)("example of %s", (name, { protocol, plans, diagnostics }) => {
  const apply = (): Output => applyPlans({ ...protocol }, plans);
  const output = apply();
  expect(codesOf(output)).toEqual(codesOf({ diagnostics }));
  // The page shows only the diagnostic that the example illustrates.
  const [code] = name.split(",");
  const isMeant = (diagnostic: { readonly code: string }): boolean => diagnostic.code === code;
  expect(output.diagnostics.find(isMeant)).toEqual(diagnostics.find(isMeant));
  injected.onChecked({ name, protocol, output, apply });
});

function codesOf({ diagnostics }: Pick<Output, "diagnostics">): readonly string[] {
  return [...new Set(diagnostics.map(({ code }) => code))].sort();
}
