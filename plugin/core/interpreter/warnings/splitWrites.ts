/** Finds an update of durable state that a crash during an `await` leaves half done. */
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
    conjuncts.every((one) => one.term.kind === "opaque" || holds(terms, later, one) !== false);
  for (const [at, wait] of events.entries()) {
    if (wait.kind !== "wait" || at < start) continue;
    const { until = Infinity } = wait;
    const before = writes.findLast(({ index, guard }) => index < at && mayLeadTo(guard, wait.guard));
    const after = writes.find(({ index, id, guard }) => index > at && id < until && mayLeadTo(wait.guard, guard));
    if (before !== undefined && after !== undefined) return { before: before.span, wait: wait.span, after: after.span };
  }
  return undefined;
}
