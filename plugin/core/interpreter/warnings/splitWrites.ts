/**
 * Finds an update of durable state that a crash during an `await` leaves half done.
 *
 * Accepted, because both writes follow the `await`, and so are logged together:
 *
 *     @Durable() private cash = 0;
 *     @Durable() private spent = 0;
 *     @On() async pay(m: {}) { await new Promise((done) => setTimeout(done, 9)); this.cash--; this.spent++; }
 *
 * Refused, because a crash between the writes loses the second one:
 *
 *     @Durable() private cash = 0;
 *     @Durable() private spent = 0;
 *     @On() async pay(m: {}) { this.cash--; await new Promise((done) => setTimeout(done, 9)); this.spent++; }
 */
import type { HandlerBody } from "../../../model/effect.ts";
import { holds, type Guard } from "../../domain/guard.ts";
import type { Activation } from "../../memory/activation.ts";

export function findSplitWrite({ log: { events }, terms, instance }: Activation): HandlerBody["splitWrite"] {
  const { durable = [] } = instance;
  // Until the handler has made a request or started a timer, its reactions run in the first activation.
  const start = events.findIndex(({ kind }) => kind === "continuation");
  if (start < 0) return undefined;
  const writes = events.flatMap((event, index) =>
    event.kind === "effect" && event.action.kind === "write" && durable.includes(event.action.cell.field)
      ? [{ ...event, index }]
      : [],
  );
  // An opaque condition separates a `try` block from its `catch`, although one leads to the other.
  const mayLeadTo = ({ conjuncts }: Guard, later: Guard): boolean =>
    conjuncts.every((condition) => condition.term.kind === "opaque" || holds(terms, later, condition) !== false);
  for (const [at, wait] of events.entries()) {
    if (wait.kind !== "wait" || at < start) continue;
    const { until = Infinity } = wait;
    const before = writes.findLast(({ index, guard }) => index < at && mayLeadTo(guard, wait.guard));
    const after = writes.find(({ index, id, guard }) => index > at && id < until && mayLeadTo(wait.guard, guard));
    if (before !== undefined && after !== undefined) return { before: before.span, wait: wait.span, after: after.span };
  }
  return undefined;
}
