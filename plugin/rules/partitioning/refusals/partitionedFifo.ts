/**
 * Per-sender order survives partitioning only if a single partition sends, or receives, all ordered messages of a
 * sender.
 *
 * Accepts `{ main: { by: "from.id", into: 2 } }` for:
 *
 *     @On() @Fifo() draw(m: { n: number }, from: Ref<Client>) { this.rows.set(from.id, m.n); }
 *
 * Refuses `{ main: { by: "id", into: 2 } }` (RVN312) here, because one sender's messages could go to two partitions:
 *
 *     @On() @Fifo() draw(m: { id: string; n: number }) { this.rows.set(m.id, m.n); }
 */
import type { KeyTerm } from "../../../analysis/keys/keyTerms.ts";
import { list } from "../../../analysis/quote.ts";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { lookUp } from "../../../model/lookUp.ts";
import { findHandler, isFifo } from "../../../model/protocol.ts";
import { describeOrdered, orderedSends } from "../../decoupling/refusals/separatedFifo.ts";
import type { PartitioningStep } from "../../rule.ts";
import { requestedAt } from "../../wording.ts";
import { quoteKey, refuse, type PartitioningRefusal } from "./refusal.ts";

type Keys = { readonly [name: string]: readonly KeyTerm[] };

export function refusePartitionedFifo(step: PartitioningStep, keys: Keys): readonly Diagnostic[] {
  return [...refuseReceivers(step, keys), ...refuseSenders(step)];
}

function refuseReceivers(step: PartitioningStep, keys: Keys): readonly Diagnostic[] {
  const ordered = step.handlers.flatMap((name) => {
    const handler = findHandler(step.role, name);
    return handler !== undefined && isFifo(handler) ? [{ name, handler, key: lookUp(keys, name) ?? [] }] : [];
  });
  // Without keys, the first partition receives every ordered message.
  if (ordered.every(({ key }) => key.length === 0)) return [];
  return ordered.flatMap(({ name, handler, key }) => {
    if (key.length === 1 && key[0]?.kind === "sender") return [];
    return refuse(step, {
      code: "RVN312",
      summary: `\`${name}\` would lose its \`@Fifo\` order`,
      span: handler.nameSpan,
      label:
        key.length === 0
          ? "this handler would not be routed by its sender"
          : `this handler would be routed by ${list(key.map(quoteKey))}, not by its sender alone`,
      scenario: [
        "two ordered messages from one sender could go to different partitions, and the second could be handled before the first.",
      ],
      help: `${step.original.isService ? "" : "key the state by `from.id`, which keeps each sender on one partition, or "}remove \`@Fifo\` if the order does not matter.`,
    });
  });
}

/** Checks handlers only: a forward never sends to a `@Fifo` handler. */
function refuseSenders(step: PartitioningStep): readonly Diagnostic[] {
  const sends = step.handlers.flatMap((handler) => orderedSends(step.protocol, step.role, handler));
  return sends.map(({ handler, span, target }) => {
    const related = [describeOrdered(target, `\`${target.role}.${target.name}\``)];
    return refuse(
      step,
      { ...explainOrderedSend(handler), span, related },
      requestedAt(step.request, "the partitioning"),
    );
  });
}

export function explainOrderedSend(handler: string): Omit<PartitioningRefusal, "span"> {
  return {
    code: "RVN312",
    summary: `\`${handler}\` sends to a \`@Fifo\` handler`,
    label: "sends from different partitions are not ordered",
    scenario: [
      `\`${handler}\` could send from partition 0 and then from partition 1, and the receiver could get the second message first.`,
    ],
    help: "make the receiver tolerate reordering, and remove its `@Fifo`.",
  };
}
