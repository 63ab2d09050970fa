/**
 * Reports code that a restart leaves incomplete, or never reaches. These checks concern the protocol, whatever its plan.
 *
 * Refused (RVN167), because a crash during the wait would leave the id in the durable `pending` for ever:
 *
 *     @Durable() private readonly pending = new Set<string>();
 *     @On() async reserve(m: { id: string }) {
 *       this.pending.add(m.id);
 *       await new Promise((resolve) => setTimeout(resolve, 1000));
 *       this.pending.delete(m.id);
 *     }
 *
 * Accepted once the role has a recovery handler:
 *
 *     @OnRecover() release() { this.pending.clear(); }
 *
 * A lost timer that would update durable state gets RVN165, and a recovery handler without durable state RVN166.
 */
import { findLostTimers } from "../analysis/footprints/lostTimers.ts";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { isStored, type Protocol } from "../model/protocol.ts";
import { headline } from "./wording.ts";

/** Reports RVN165: a restart loses a pending timer but keeps the durable state that the timer would have changed. */
export function refuseLostTimers({ roles }: Protocol): readonly Diagnostic[] {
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

/** Reports RVN166: a node that stores nothing cannot tell a restart from its first start, so it never recovers. */
export function warnOfUnreachableRecovery({ roles }: Protocol): readonly Diagnostic[] {
  return roles
    .filter(({ external, fields }) => !external && !fields.some(isStored))
    .flatMap(({ handlers }) => handlers.filter(({ trigger }) => trigger.kind === "recover"))
    .map(({ role, name, nameSpan }) =>
      createDiagnostic("RVN166", headline(`\`${name}\` never runs`, "this recovery handler never runs"), nameSpan, {
        scenario: [`\`${role}\` has no durable state, so a restarted node cannot tell that it has run before.`],
      }),
    );
}

/** Reports RVN167: a crash ends a suspended handler, and keeps the durable writes that it has made so far. */
export function refuseSplitWrites({ roles }: Protocol): readonly Diagnostic[] {
  const splits = roles
    .filter(({ handlers }) => !handlers.some(({ trigger }) => trigger.kind === "recover"))
    .flatMap(({ handlers }) => handlers.flatMap(({ body }) => body?.splitWrite ?? []));
  const byWait = new Map(splits.map((split) => [JSON.stringify(split.wait), split]));
  return [...byWait.values()].map(({ before, wait, after }) =>
    createDiagnostic("RVN167", "a crash during this wait leaves a durable update half done", wait, {
      related: [
        { message: "this write survives the crash", span: before },
        { message: "this write then never happens", span: after },
      ],
      scenario: ["a restarted node has its durable state, but does not resume its handlers."],
    }),
  );
}
