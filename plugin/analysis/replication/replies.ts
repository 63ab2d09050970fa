/**
 * Decides how the partitions that run an `@Ask` handler answer it together. The argument is in
 * `rules/partitioning/sealing.ts`.
 */
import type { ReplicatedSend, SealedColumn } from "../../model/component.ts";
import { comprehensionOf, TOTAL_SIZE } from "../../model/comprehension.ts";
import type { HandlerBody, Reply } from "../../model/effect.ts";
import type { Exact } from "../../model/exact.ts";
import { lookUp } from "../../model/lookUp.ts";
import { shapeOf } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { argumentsOf, cellsRead, type Term } from "../../model/term.ts";
import { entryItems } from "./entryLists.ts";
import { dependsOnPartitioned, isEmpty, isWhole, type PartitionedState } from "./partitionedState.ts";
import { faultyComparator, findSeals, withCurrentOrder, type Seal } from "./seals.ts";

export type ReplyProblem =
  /** The reply is neither a list nor a count of entries. */
  | { readonly kind: "reply-aggregates" }
  /** The asker would see the order in which the partitions' entries are merged. */
  | { readonly kind: "reply-order"; readonly sortBlocker: Seal["sortBlocker"] }
  /** The text of an error may depend on partitioned state. */
  | { readonly kind: "rejection" };

interface Blocked {
  readonly reason: ReplyProblem;
  readonly span: Span;
}

export function checkReply(body: Exact<HandlerBody>, reply: Reply, state: PartitionedState): ReplicatedSend | Blocked {
  const scans = body.reads.filter(({ cell }) => state.fields.has(cell.field) && isWhole(cell));
  const placeOf = (term: Term): Span =>
    (scans.find(({ cell }) => cellsRead(term).includes(cell)) ?? scans[0] ?? reply).span;
  // A reply is sent as the property `value` of its message.
  const columns = columnsOf(reply.value, ["value"]);
  if ("reason" in columns) return columns;
  // `body.reads` omits the reads that only reach a log.
  const revealed = reply.rejectionReads.find((read) => state.fields.has(read.cell.field) && body.reads.includes(read));
  if (revealed !== undefined) return { reason: { kind: "rejection" }, span: revealed.span };
  if (columns.length === 0) return { kind: "once" };
  return { kind: "sealed", columns };

  function columnsOf(value: Term, at: readonly string[]): readonly SealedColumn[] | Blocked {
    const found = findSeals(value, state, at);
    const parts = [
      ...found.others.map(({ term, path }) => (isCount(term, state) ? [{ path }] : columnsOfChoice(term, path))),
      ...found.seals.map((seal): readonly SealedColumn[] | Blocked => {
        const { column, sortBlocker } = withCurrentOrder(body, { ...reply, id: Infinity }, seal);
        return column.order === undefined && column.isConcatenated !== true
          ? { reason: { kind: "reply-order", sortBlocker }, span: faultyComparator(body, seal) ?? placeOf(seal.term) }
          : [column];
      }),
    ];
    return parts.find((part) => "reason" in part) ?? parts.flatMap((part) => ("reason" in part ? [] : part));
  }

  /** All partitions take the same alternative, but the merge does not know which, so one merge must suit them all. */
  function columnsOfChoice(term: Term, path: readonly string[]): readonly SealedColumn[] | Blocked {
    const refusal = { reason: { kind: "reply-aggregates" }, span: placeOf(term) } as const;
    const alternatives = alternativesOf(term, state);
    if (alternatives === undefined) return refusal;
    const constants = alternatives.filter((one) => !dependsOnPartitioned(one, state));
    const merges = alternatives.filter((one) => !constants.includes(one)).map((one) => columnsOf(one, path));
    const merge = merges.find((one) => "reason" in one) ?? merges[0] ?? refusal;
    if ("reason" in merge) return merge;
    const isUniform = new Set(merges.map((one) => JSON.stringify(one))).size === 1;
    const keepsConstants = merge.every((column) =>
      constants.every((one) => isNeutral(one, column.path.slice(path.length), state)),
    );
    return isUniform && keepsConstants ? merge : refusal;
  }
}

/** Returns the two values of a choice that no entry decides. */
function alternativesOf(term: Term, state: PartitionedState): readonly Term[] | undefined {
  const [condition, ...values] = argumentsOf(term, "?:");
  return condition === undefined || dependsOnPartitioned(condition, state) ? undefined : values;
}

/**
 * Tests whether merging the copies of a value at `path` leaves it unchanged: it has 0, an empty collection or nothing
 * there.
 */
function isNeutral(term: Term, path: readonly string[], state: PartitionedState): boolean {
  const [name, ...rest] = path;
  if (term.kind === "literal") return name !== undefined || term.value === undefined || term.value === 0;
  if (term.kind === "record" && term.spreads.length === 0 && name !== undefined) {
    const property = lookUp(term.fields, name);
    return property === undefined || isNeutral(property, rest, state);
  }
  return alternativesOf(term, state)?.every((one) => isNeutral(one, path, state)) ?? isEmpty(term);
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
    (name === ".length" || name === TOTAL_SIZE) &&
    args.every((list) => (comprehensionOf(list)?.kind ?? "array") === "array" && entryItems(list, state) !== undefined)
  );
}
