/**
 * Decides how the partitions that run an `@Ask` handler answer it together. Each computes the reply from its own
 * entries, and the runtime adds up the numbers and merges the lists. The argument is in
 * `rules/partitioning/sealing.ts`.
 *
 * Accepted, because the size is the sum of the partitions' sizes:
 *
 *     @Ask() count(): number { return this.rows.size; }
 *
 * Refused, because no sum or list of the partitions' answers gives this one:
 *
 *     @Ask() isFull(): boolean { return this.rows.size > 100; }
 */
import type { ReplicatedSend, SealedColumn } from "../../model/component.ts";
import { comprehensionOf } from "../../model/comprehension.ts";
import type { HandlerBody, Reply } from "../../model/effect.ts";
import type { Exact } from "../../model/exact.ts";
import { lookUp } from "../../model/lookUp.ts";
import { shapeOf } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { argumentsOf, cellsRead, literal, mapSubterms, type Cell, type Term } from "../../model/term.ts";
import { entryItems } from "./entryLists.ts";
import { addsIntegers } from "./integers.ts";
import {
  dependsOnPartitioned,
  isDivided,
  isEmpty,
  isSumOfShares,
  isWhole,
  type PartitionedState,
} from "./partitionedState.ts";
import { faultyComparator, findSeals, withCurrentOrder, type Seal } from "./seals.ts";

export type ReplyProblem =
  /** The reply is neither a list nor a sum. */
  | { readonly kind: "reply-aggregates" }
  /** The reply is a sum whose rounding may depend on the order of the entries. */
  | { readonly kind: "reply-rounds" }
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
  const spanOf = (term: Term): Span =>
    (scans.find(({ cell }) => cellsRead(term).includes(cell)) ?? scans[0] ?? reply).span;
  // A reply is sent as the property `value` of its message.
  const columns = columnsOf(withSharesListed(reply.value, state), ["value"]);
  if ("reason" in columns) return columns;
  // `body.reads` omits the reads that only reach a log.
  const revealed = reply.rejectionReads.find((read) => isDivided(state, read.cell.field) && body.reads.includes(read));
  if (revealed !== undefined) return { reason: { kind: "rejection" }, span: revealed.span };
  if (columns.length === 0) return { kind: "once" };
  return { kind: "sealed", columns };

  function columnsOf(value: Term, at: readonly string[]): readonly SealedColumn[] | Blocked {
    const found = findSeals(value, state, at);
    const parts = [
      ...found.others.map(({ term, path }) =>
        isSum(term, state) ? columnOfSum(term, path) : columnsOfChoice(term, path),
      ),
      ...found.seals.map((seal): readonly SealedColumn[] | Blocked => {
        const { column, sortBlocker } = withCurrentOrder(body, { ...reply, id: Infinity }, seal);
        return column.order === undefined && column.isConcatenated !== true
          ? { reason: { kind: "reply-order", sortBlocker }, span: faultyComparator(body, seal) ?? spanOf(seal.term) }
          : [column];
      }),
    ];
    return parts.find((part) => "reason" in part) ?? parts.flatMap((part) => ("reason" in part ? [] : part));
  }

  function columnOfSum(term: Term, path: readonly string[]): readonly SealedColumn[] | Blocked {
    const rounded = listsAdded(term).find((list) => !addsIntegers(state.role, list));
    return rounded === undefined ? [{ path }] : { reason: { kind: "reply-rounds" }, span: spanOf(rounded) };
  }

  /** All partitions take the same alternative, but the merge does not know which, so one merge must suit them all. */
  function columnsOfChoice(term: Term, path: readonly string[]): readonly SealedColumn[] | Blocked {
    const refusal = { reason: { kind: "reply-aggregates" }, span: spanOf(term) } as const;
    const alternatives = alternativesOf(term, state);
    if (alternatives === undefined) return refusal;
    const constants = alternatives.filter((value) => !dependsOnPartitioned(value, state));
    const merges = alternatives.filter((value) => !constants.includes(value)).map((value) => columnsOf(value, path));
    const merge = merges.find((result) => "reason" in result) ?? merges[0] ?? refusal;
    if ("reason" in merge) return merge;
    const isUniform = new Set(merges.map((result) => JSON.stringify(result))).size === 1;
    const keepsConstants = merge.every((column) =>
      constants.every((constant) => isNeutral(constant, column.path.slice(path.length), state)),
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
  return alternativesOf(term, state)?.every((alternative) => isNeutral(alternative, path, state)) ?? isEmpty(term);
}

/** Tests whether a number equals the sum of its values on the partitions, apart from rounding. */
function isSum(term: Term, state: PartitionedState): boolean {
  if (term.kind === "literal") return Object.is(term.value, 0);
  if (term.kind === "read") {
    const { cell } = term;
    if (cell.aspect === "value") return isSumOfShares(state, cell);
    const kind = state.fields.has(cell.field) ? shapeOf(state.role, cell.field)?.kind : undefined;
    const isPartitionedCollection = kind === "map" || kind === "set";
    return isPartitionedCollection && cell.aspect === "size" && isWhole(cell);
  }
  if (term.kind !== "pure") return false;
  // A set or a map would merge equal elements of different partitions.
  const listsEntries = (list: Term): boolean =>
    (comprehensionOf(list)?.kind ?? "array") === "array" && entryItems(list, state) !== undefined;
  const { op, args } = term;
  if (op === "+" || op === "-") return args.length === 2 && args.every((operand) => isSum(operand, state));
  if (op === "sum in order") return args.every((arg, i) => (i === 0 ? isSum(arg, state) : listsEntries(arg)));
  return (op === ".length" || op === "sum of sizes") && args.every(listsEntries);
}

/** Returns the lists whose elements a sum adds, unless they are sizes. */
function listsAdded(sum: Term): readonly Term[] {
  const [start, list] = argumentsOf(sum, "sum in order");
  if (start !== undefined && list !== undefined) return [...listsAdded(start), list];
  return argumentsOf(sum, "+", "-").flatMap(listsAdded);
}

/** Spells out the records of counters in a reply, so that `{ ...this.stats, users }` has a column for each counter. */
function withSharesListed(term: Term, state: PartitionedState): Term {
  const list = (part: Term): Term => withSharesListed(part, state);
  if (term.kind === "read") return recordOfShares(term.cell, state) ?? term;
  if (term.kind === "pure" && term.op === "?:") return mapSubterms(term, list);
  if (term.kind !== "record") return term;
  const [spread, other] = term.spreads.map(list);
  const fields = Object.fromEntries(Object.entries(term.fields).map(([name, value]) => [name, list(value)]));
  const isListed = spread?.kind === "record" && spread.spreads.length === 0 && other === undefined;
  return isListed ? { kind: "record", spreads: [], fields: { ...spread.fields, ...fields } } : { ...term, fields };
}

function recordOfShares(cell: Cell, { shares }: PartitionedState): Term | undefined {
  const paths = Object.keys(shares?.get(cell.field) ?? {});
  const isRecord = paths.length > 0 && !paths.includes(cell.field);
  if (!isRecord || !isWhole(cell) || !["value", "order"].includes(cell.aspect)) return undefined;
  const names = paths.map((path) => path.slice(cell.field.length + 1));
  const read = (name: string): Term => ({ kind: "read", cell: { ...cell, keys: [literal(name)], aspect: "value" } });
  return { kind: "record", spreads: [], fields: Object.fromEntries(names.map((name) => [name, read(name)])) };
}
