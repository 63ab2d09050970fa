/** Proposes `order: "any"`, which weakens the specification. */
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import { addOption } from "./addOption.ts";
import type { FixContext } from "./candidate.ts";

export function giveUpOrder(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return componentsConcerned(diagnostic, context).flatMap(({ role, component }) => {
    const edit = addOption(context, role, component, 'order: "any"');
    if (edit === undefined || component.order !== undefined) return [];
    const name = role.isService === true ? role.name : component.name;
    const title = `Add \`order: "any"\` to \`${name}\`, which gives up the order of insertion`;
    return { title, edits: [edit], addsAssumption: true };
  });
}
