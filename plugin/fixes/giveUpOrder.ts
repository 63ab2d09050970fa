/** Proposes `order: "any"`, which weakens the specification. */
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import { insertAt, type FixContext } from "./candidate.ts";

export function giveUpOrder(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return componentsConcerned(diagnostic, context).flatMap(({ component: { name, into, order } }) =>
    into === undefined || order !== undefined
      ? []
      : {
          title: `Add \`order: "any"\` to \`${name}\`, which gives up the order of insertion`,
          edits: [insertAt(context, into.span.file, into.span.end, ', order: "any"')],
          addsAssumption: true,
        },
  );
}
