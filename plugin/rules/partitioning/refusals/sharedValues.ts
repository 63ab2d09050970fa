/**
 * Words the path of a value that all keys share, for every refusal that such a value causes.
 *
 * `{ main: { by: "id", into: 2 } }` is refused (RVN301) here. The path leads from the write of `count` to its read:
 *
 *     @Ask() buy(m: { id: string }) { this.count += 1; this.rows.set(m.id, this.count); }
 *
 * It is accepted once the number is stored per key:
 *
 *     @Ask() buy(m: { id: string }) { this.rows.set(m.id, (this.rows.get(m.id) ?? 0) + 1); }
 */
import { accessesBy, type StateAccess } from "../../../analysis/footprints/inferFootprints.ts";
import { findSharing, type Sharing } from "../../../analysis/keys/sharing.ts";
import { isCount } from "../../../analysis/replication/integers.ts";
import { distinctBy } from "../../../model/lists.ts";
import { findHandler, writesTo, type Role } from "../../../model/protocol.ts";
import { reasonParts } from "../../../model/reason.ts";
import { contains, isSameSpan, keyOf } from "../../../model/span.ts";
import type { PartitioningStep } from "../../rule.ts";
import type { PartitioningRefusal } from "./refusal.ts";

/** More reads would not tell the author more. */
const MAX_OBSERVERS = 3;

/**
 * Marks the write that makes the value of an access shared, and shows the reads that observe it.
 *
 * @param explain Words the refusal for that write, or for the access if there is no write.
 */
export function withSharing(
  { role, handlers }: PartitioningStep,
  access: StateAccess,
  explain: (blamed: StateAccess, reader: string) => PartitioningRefusal,
  { isCause = false } = {},
): PartitioningRefusal {
  const sharing = findSharing(role, handlers, access, isCause);
  if (sharing === undefined) return explain(access, access.handler);
  const { write, observers } = sharing;
  const refusal = { ...explain(write, (observers[0] ?? write).handler), ...explainSum(role, sharing) };
  const reads = distinctBy(observers, ({ span }) => keyOf(span))
    .slice(0, MAX_OBSERVERS)
    .map(({ handler, cell, span }) => ({ what: `\`${handler}\` reads \`${cell.field}\` here`, span }));
  const others = reads.slice(1).map(({ what, span }) => ({ message: what, span }));
  return {
    ...refusal,
    path: [{ what: refusal.label, span: refusal.span }, ...reads.slice(0, 1)],
    related: [...others, ...(refusal.related ?? [])],
  };
}

/** Begins the path of a refusal that marks the declaration of a volatile field at a write, which makes it state. */
export function withVolatileWrite(
  { role, handlers }: PartitioningStep,
  field: string,
  refusal: PartitioningRefusal,
): PartitioningRefusal {
  const accesses = handlers.flatMap((handler) => accessesBy(role, handler));
  const write = accesses.find(({ cell, write: by }) => cell.field === field && by !== undefined);
  if (write === undefined) return refusal;
  const first = { what: `\`${write.handler}\` writes \`${field}\` here`, span: write.span };
  return { ...refusal, path: [first, { what: refusal.label, span: refusal.span }] };
}

/** Says why the partitions cannot each keep a share of a counter that only a query reads. See summedCounters.ts. */
function explainSum(role: Role, { write, isOnlyReported }: Sharing): Partial<PartitioningRefusal> {
  const { field } = write.cell;
  const handler = findHandler(role, write.handler);
  const effect = handler && writesTo(handler, field).find(({ span }) => isSameSpan(span, write.span));
  if (!isOnlyReported || effect?.operation !== "increment" || effect.value === undefined) return {};
  const shares = `each partition can keep a share of \`${field}\`, and a query can add them up,`;
  if (!isCount(handler, effect.value))
    return {
      label: "Riven cannot show that this adds a small integer",
      scenario: [`${shares} but only for integers: a sum of fractions depends on its order.`],
      help: `add only literals, sizes and lengths, or store \`${field}\` per key in a \`Map\`.`,
    };
  const unclear = handler?.body?.inexact.find(({ span }) => contains(write.span, span));
  if (unclear === undefined) return {};
  const isKept = handler?.isPayloadChanged === true && handler.body?.entryUses !== undefined;
  return {
    span: unclear.span,
    label: isKept
      ? "an isolated entry has received this object, and may have changed it"
      : `this uses ${reasonParts(unclear.why).what}`,
    scenario: [`${shares} but only if the statement does nothing but add.`],
    help: `compute the amount in a statement of its own, and then add that constant to \`${field}\`.`,
  };
}
