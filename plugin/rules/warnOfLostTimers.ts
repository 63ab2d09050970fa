import { findLostTimers } from "../analysis/footprints/lostTimers.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Protocol } from "../model/protocol.ts";
import { headline } from "./wording.ts";

/** Reports RVN165: a restart loses a pending timer but keeps the durable state that the timer would have changed. */
export function warnOfLostTimers({ roles }: Protocol): readonly Diagnostic[] {
  return roles.flatMap(findLostTimers).map(({ timer, span, write }) =>
    createDiagnostic(
      "RVN165",
      headline(
        `a restart loses ${timer === undefined ? "a timer" : `the timer \`${timer}\``}, which updates durable state`,
        "a restart loses this timer",
      ),
      span,
      {
        label: "no `@OnRecover()` handler sets this timer again",
        related: [{ message: `the timer updates the durable field \`${write.cell.field}\``, span: write.span }],
        scenario: [
          `if the node restarts while ${timer === undefined ? "the timer" : `\`${timer}\``} is pending, \`${write.cell.field}\` is restored but never updated.`,
        ],
      },
    ),
  );
}
