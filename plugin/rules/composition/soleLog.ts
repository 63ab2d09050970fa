/**
 * Keeps the other receivers of a component from getting ahead of a durable write that it forwards. The decoupling rules let a
 * sender S forward such a write to R if S holds its outputs until R has stored it. That argument covers neither of these:
 *
 * - A forward on another acknowledged channel, which is not held. Its receiver could send a message that reveals the activation,
 *   or a later one, and a crash could then undo the write.
 * - A forward that writes durable state in a third component. A crash could keep one of the two records and lose the other,
 *   whereas the original has one log.
 *
 * Every other forward of S leaves after R's record is stable, like a message, and a crash discards what it wrote.
 */
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Forward } from "../../model/component.ts";
import type { Effect } from "../../model/effect.ts";
import { findHandler, type Role } from "../../model/protocol.ts";
import { isDurable } from "../decoupling/refusals/separatedDurability.ts";
import type { CompositionRule } from "../rule.ts";
import { cannotMove } from "../wording.ts";

export const soleLog: CompositionRule = {
  name: "sole log",
  precondition: "A component that forwards a durable write forwards none elsewhere, and waits for no second component.",
  needsValidPlan: true,
  check: ({ role, components }) => {
    const edges = components.flatMap(({ name, forwards }) =>
      forwards.map((forward) => ({ to: name, forward, write: durableWriteOf(role, forward) })),
    );
    const refusals = edges.flatMap(({ to, forward, write }) => {
      const other = edges.find(
        (one) =>
          one.to !== to &&
          one.forward.from === forward.from &&
          (one.write !== undefined || [one.forward, forward].every(({ channel }) => channel === "acknowledged")),
      );
      if (write === undefined || other === undefined) return [];
      const [summary, note] =
        other.write === undefined
          ? [
              "a message could reveal an unlogged write",
              `\`hold\` does not delay the forwards to \`${other.to}\`, whose messages could show that \`${forward.handler}\` ran. A crash before \`${to}\` logs the write would then undo it.`,
            ]
          : ["the node would have two logs", `a crash could lose this write and keep a later one in \`${other.to}\`.`];
      return createDiagnostic("RVN213", cannotMove(forward.handler, to, summary), write.span, {
        label: `this durable write would run in \`${to}\``,
        related: [{ message: `this is forwarded to \`${other.to}\``, span: other.forward.region }],
        scenario: [note],
        help: `merge \`${to}\` and \`${other.to}\`.`,
      });
    });
    return refusals.slice(0, 1);
  },
};

function durableWriteOf(role: Role, { handler, effects }: Forward): Effect | undefined {
  return findHandler(role, handler)?.body?.effects.find((one) => effects.includes(one.id) && isDurable(role, one));
}
