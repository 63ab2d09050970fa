import { findLostTimers } from "../analysis/footprints/lostTimers.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Protocol } from "../model/protocol.ts";

/** Reports RVN165: a restart loses a pending timer, and keeps the durable state that the timer was to change. */
export function warnOfLostTimers({ roles }: Protocol): readonly Diagnostic[] {
  return roles
    .flatMap(findLostTimers)
    .map(({ timer, handler, write }) =>
      createDiagnostic(
        "RVN165",
        `The timer ${timer} changes the durable field ${write.cell.field}, and no @OnRecover() handler sets it again. ` +
          "A restart loses pending timers, so that change may never happen.",
        handler.nameSpan,
        { related: [{ message: `${write.cell.field} is changed here.`, span: write.span }] },
      ),
    );
}
