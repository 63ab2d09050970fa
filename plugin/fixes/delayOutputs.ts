/** Proposes `hold: true`, which delays outputs until the new component has applied the preceding forwards. */
import type { Diagnostic, Fix } from "../diagnostics/diagnostic.ts";
import { componentsConcerned } from "../planner/legalKeys.ts";
import { insertAt, type FixContext } from "./candidate.ts";

export function delayOutputs(diagnostic: Diagnostic, context: FixContext): readonly Fix[] {
  return componentsConcerned(diagnostic, context).flatMap(
    ({ component: { name, span, moves, hold } }): readonly Fix[] => {
      if (span === undefined || moves === undefined || hold !== undefined) return [];
      return [
        {
          title: `Add \`hold: true\` to \`${name}\` in the plan`,
          edits: [insertAt(context, span.file, span.start + 1, " hold: true,")],
        },
      ];
    },
  );
}
