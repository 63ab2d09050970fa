/** Decides how the partitions that run an `@Ask` handler answer it together. The argument is in `rules/partitioning/sealing.ts`. */
import type { ReplicatedSend } from "../../model/component.ts";
import { comprehensionOf } from "../../model/comprehension.ts";
import type { HandlerBody, Reply } from "../../model/effect.ts";
import type { Exact } from "../../model/exact.ts";
import type { Span } from "../../model/span.ts";
import { cellsRead, subterms, type Term } from "../../model/term.ts";
import { entryItems } from "./entryLists.ts";
import { isWhole, shapeOf, type PartitionedState } from "./partitionedState.ts";
import { findSeals, withCurrentOrder, type Seal } from "./seals.ts";

export type ReplyProblem =
  /** The reply is neither a list nor a count of entries. */
  | { readonly kind: "reply-aggregates" }
  /** The asker would see the order in which the partitions' entries are merged. */
  | { readonly kind: "reply-order"; readonly sortBlocker: Seal["sortBlocker"] }
  /** The handler has effects, which a reply that exceeds the size limit would have to undo on all partitions. */
  | { readonly kind: "reply-size" }
  /** The text of an error may depend on partitioned state. */
  | { readonly kind: "rejection" };

export function checkReply(
  body: Exact<HandlerBody>,
  reply: Reply,
  state: PartitionedState,
): ReplicatedSend | { readonly reason: ReplyProblem; readonly span: Span } {
  const scans = body.reads.filter(({ cell }) => state.fields.has(cell.field) && isWhole(cell));
  const placeOf = (term: Term): Span =>
    (scans.find(({ cell }) => cellsRead(term).includes(cell)) ?? scans[0] ?? reply).span;
  // A reply is sent as the property `value` of its message.
  const found = findSeals(reply.value, state, ["value"]);
  const aggregate = found.others.find(({ term }) => !isCount(term, state));
  if (aggregate !== undefined) return { reason: { kind: "reply-aggregates" }, span: placeOf(aggregate.term) };
  const seals = found.seals.map((seal) => withCurrentOrder(body, { ...reply, id: Infinity }, seal));
  const unsorted = seals.find(({ column }) => column.order === undefined);
  if (unsorted !== undefined)
    return { reason: { kind: "reply-order", sortBlocker: unsorted.sortBlocker }, span: placeOf(unsorted.term) };
  // `body.reads` omits the reads that only reach a log.
  const revealed = reply.rejectionReads.find((read) => state.fields.has(read.cell.field) && body.reads.includes(read));
  if (revealed !== undefined) return { reason: { kind: "rejection" }, span: revealed.span };
  const columns = [...seals.map(({ column }) => column), ...found.others.map(({ path }) => ({ path }))];
  if (columns.length === 0) return { kind: "once" };
  const [effect] = body.effects;
  if (effect !== undefined && !isSmall(reply.value, state))
    return { reason: { kind: "reply-size" }, span: effect.span };
  return { kind: "sealed", columns };
}

/** Tests whether a value is an integer that equals the sum of its values on the partitions. */
function isCount(term: Term, state: PartitionedState): boolean {
  if (term.kind === "read") {
    const { cell } = term;
    const kind = state.fields.has(cell.field) ? shapeOf(state.role, cell.field)?.kind : undefined;
    return cell.aspect === "size" && isWhole(cell) && (kind === "map" || kind === "set");
  }
  if (term.kind !== "pure") return false;
  const { name, args } = term;
  if (name === "+" || name === "-") return args.length === 2 && args.every((one) => isCount(one, state));
  // A set or a map would merge equal elements of different partitions.
  return (
    name === ".length" &&
    args.every((list) => (comprehensionOf(list)?.kind ?? "array") === "array" && entryItems(list, state) !== undefined)
  );
}

function isSmall(term: Term, state: PartitionedState): boolean {
  if (term.kind === "record") return subterms(term).every((one) => isSmall(one, state));
  return term.kind === "literal" || isCount(term, state);
}
