/**
 * Decides whether a receiver can observe the order of a sealed column: a list of which each partition of the sender
 * supplies a part. The merged list is in partition order, not in insertion order.
 *
 * Accepted, because each iteration writes only under its own element:
 *
 *     @On() listed(m: { ids: string[] }) { for (const id of m.ids) this.known.add(id); }
 *
 * Refused, because the first element of the merged list may not be the oldest:
 *
 *     @On() listed(m: { ids: string[] }) { this.oldest = m.ids[0]; }
 *
 * The order is unobservable if every use of the column is a loop with independent iterations. Each iteration writes
 * either under a key that is unique to its element or by a join (a maximum, or insertion into a set), and reads nothing
 * that other iterations write. Sizes, membership tests, `some`, `every` and maxima over the whole column are
 * order-independent too, and so are a lookup by key and a list that is sorted again by a total order. A map or set that
 * such a loop fills inherits the order, as does the cell where the handler stores the column or a copy of it. The same
 * condition then applies to every handler of the role that reads that cell.
 *
 * An iteration may throw, if that is decided as independently as its effects, and no effect of such a loop precedes it.
 * The activation then throws if and only if some element does, and has the same effects whichever comes first. The
 * order decides only which exception ends it, and the handler is exact, so no `catch` and no asker receives that. In
 * `for (const x of list) { check(x); seen.add(x); }`, however, `seen` shows which elements came before the bad one. An
 * exception outside these loops may follow any effect, because each loop has then run completely or not at all.
 */
import { samePath } from "../../model/lists.ts";
import { isOneOf, operatorId, type Operator } from "../../model/operator.ts";
import type { Reason } from "../../model/reason.ts";
import { comprehensionOf, loopOf, sortOf, tupleOf } from "../../model/comprehension.ts";
import { exactlyUntilThrow, sequentially, type Exact } from "../../model/exact.ts";
import { pureForm } from "../../model/pureForm.ts";
import type { Access, Condition, Effect, HandlerBody, ThrowSite } from "../../model/effect.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import {
  cellsRead,
  memoise,
  sameTerm,
  subterms,
  termsWithin,
  writtenKey,
  type Cell,
  type PureTerm,
  type Term,
} from "../../model/term.ts";
import { inferEffectFootprint, inferFootprint, termsOf } from "../footprints/inferFootprints.ts";
import { originOf } from "../footprints/origins.ts";
import { isElementOf } from "./entryLists.ts";
import type { Seal } from "./seals.ts";
import { causesOfThrow } from "./throwSites.ts";
import { fifoTargets } from "../footprints/inferMessageFlow.ts";
import { sortOrder } from "./totalOrder.ts";
import { isUndefined } from "../monotonicity/terms/normaliseTerms.ts";

export interface OrderDependence {
  readonly handler: string;
  readonly span: Span;
  /** The field that inherited the order. Undefined if the handler observes the column itself. */
  readonly field: string | undefined;
  /** The construct that makes the handler only a summary, if that is why it may observe the order. */
  readonly why?: Reason;
}

/** A collection whose order the rewrite changes: the column, or a field that inherited its order. */
type Source =
  ({ readonly kind: "column"; readonly path: readonly string[] } & Pick<Seal, "isKey" | "isList">) | StoredSource;

interface StoredSource {
  readonly kind: "field";
  readonly field: string;
  /** The keys that lead from the field to the collection. Null stands for any key. */
  readonly keys: readonly (string | null)[];
  readonly isList: boolean;
}

/** Finds code by which the receiving role can observe the order of a sealed column. */
export function findOrderDependence(
  protocol: Protocol,
  role: Role,
  handler: Handler,
  { column: { path }, isKey, isList }: Omit<Seal, "term">,
): OrderDependence | undefined {
  const stored = new Map<string, StoredSource>();
  const inherit = (source: StoredSource): void => void stored.set(JSON.stringify(source), source);
  const check = (reader: Handler, source: Source): OrderDependence | undefined => {
    const field = source.kind === "field" ? source.field : undefined;
    // An opaque handler may observe any order.
    const [opaque] = inferFootprint(role, reader).opaque;
    if (opaque !== undefined) return { handler: reader.name, span: opaque.span, field };
    const [exact, order] = [exactlyUntilThrow(reader), orderOf(role, reader, source)];
    // A request that reads only single entries shows the order of a field neither in its reply nor in an error.
    const isRequest = source.kind === "field" && "why" in exact && !("why" in sequentially(reader));
    if (isRequest) {
      const read = reader.body?.reads.find(({ cell }) => !order.isFree({ kind: "read", cell }));
      return read && { handler: reader.name, span: read.span, field };
    }
    if ("why" in exact) return { handler: reader.name, span: exact.span, field, why: exact.why };
    const span = findOrderUse(protocol, exact, order, inherit);
    return span === undefined ? undefined : { handler: reader.name, span, field };
  };
  const first = check(handler, { kind: "column", path, isKey, isList });
  if (first !== undefined) return first;
  // The loop also visits the sources that it adds.
  for (const source of stored.values()) {
    for (const other of role.handlers) {
      const found = check(other, source);
      if (found !== undefined) return found;
    }
  }
  return undefined;
}

/** Finds code by which a handler observes the order. Reports the collections that inherit the order to `inherit`. */
function findOrderUse(
  protocol: Protocol,
  { body }: Exact<Handler>,
  order: Order,
  inherit: (source: StoredSource) => void,
): Span | undefined {
  if (body === undefined) return undefined;
  const iterations: LoopEffect[] = [];
  for (const effect of body.effects) {
    const [loop, inner] = loopsOver(effect.guard, order);
    const isStore = effect.kind === "write" && (effect.operation === "set" || effect.operation === "putIfAbsent");
    const kept = isStore && loop === undefined && effect.value !== undefined ? order.keptIn(effect.value) : undefined;
    const operands = termsOf({ ...effect, guard: [], ...(kept && { value: undefined }) });
    const isFree =
      operands.every(order.isFree) &&
      effect.guard.every(({ term, ofLoop }) => (ofLoop === true ? order.isFree : order.isFreeTest)(term));
    const isSafe = loop === undefined ? isFree : inner === undefined;
    if (isStore) {
      const keys = effect.cell.keys.map((key) => writtenKey(key) ?? null);
      for (const { path, isList } of kept ?? [])
        inherit({ kind: "field", field: effect.cell.field, keys: [...keys, ...path], isList });
    }
    if (!isSafe) return originOf(body, effect.id, (term) => revealsOrder(term, order)) ?? effect.span;
    if (loop !== undefined) iterations.push({ effect, loop });
  }
  const written = writtenBy(iterations, order);
  const thrown = body.throws.find((site) => !throwsInEveryOrder(site, written, order));
  if (thrown !== undefined) return thrown.span;
  const seen =
    checkIterations(iterations, written, order) ??
    findIntermediateRead(body, iterations, order)?.span ??
    iterations.find(({ effect }) => isOrdered(protocol, effect))?.effect.span;
  if (seen !== undefined) return seen;
  const late = body.throws.find((site) => interruptsEffects(site, iterations, order));
  if (late !== undefined) return late.span;
  for (const { effect } of iterations) {
    const { writes } = inferEffectFootprint(effect);
    if (writes !== undefined && writes.keys.length > 0)
      inherit({ kind: "field", field: writes.field, keys: [], isList: false });
  }
  return undefined;
}

/** Tests whether a value depends on the order, and is neither the source itself nor one of its elements or copies. */
function revealsOrder(term: Term, order: Order): boolean {
  return !order.isOfIteration(term) && !order.isList(term) && order.keptIn(term) === undefined;
}

/** Tests whether an effect sends to a `@Fifo` handler, which observes the order of sends. */
function isOrdered(protocol: Protocol, effect: Effect): boolean {
  return effect.kind === "send" && fifoTargets(protocol, effect).length > 0;
}

/** An effect in a loop over the source. */
interface LoopEffect {
  readonly effect: Effect;
  readonly loop: Condition;
}

/** Lists the loops over the source among the conditions of a guard. */
function loopsOver(guard: readonly Condition[], order: Order): readonly Condition[] {
  return guard.filter(({ term, negated, ofLoop }) => ofLoop === true && !negated && order.isList(term));
}

/** The fields that the loops over the source write. */
interface Written {
  readonly changed: ReadonlySet<string>;
  /**
   * The fields in which iterations may share a cell, each with the operation of its last such write if that commutes.
   */
  readonly joins: ReadonlyMap<string, string | undefined>;
}

function writtenBy(iterations: readonly LoopEffect[], order: Order): Written {
  const joins = new Map<string, string | undefined>();
  const changed = new Set<string>();
  for (const { effect } of iterations) {
    const { writes } = inferEffectFootprint(effect);
    if (writes === undefined) continue;
    changed.add(writes.field);
    if (!isOwnCell(writes, order)) joins.set(writes.field, joinOf(effect));
  }
  return { changed, joins };
}

function isOwnCell({ keys: [key] }: Cell, order: Order): boolean {
  return key !== undefined && order.isIdentifying(key);
}

/** Tests whether another iteration may write a cell that an iteration of `loop` reads. */
function isForeign(cell: Cell, loop: Condition, { changed, joins }: Written, order: Order): boolean {
  if (joins.has(cell.field)) return true;
  return changed.has(cell.field) && !isOwnCell(cell, order) && !cellsRead(loop.term).includes(cell);
}

/** Tests whether a value depends on the order only through the current element of `loop`. */
function isOfElement(term: Term, loop: Condition, order: Order): boolean {
  return order.isOfIteration(term) && !hasOtherElement(term, loop.term, order);
}

/** Tests whether an exception may leave the effects of only some elements. */
function interruptsEffects(
  { guard = [], follows }: ThrowSite,
  iterations: readonly LoopEffect[],
  order: Order,
): boolean {
  return loopsOver(guard, order).length > 0 && iterations.some(({ effect }) => follows.includes(effect.id));
}

/** Tests whether an expression that ends the activation in one order does so in all. */
function throwsInEveryOrder(site: ThrowSite, written: Written, order: Order): boolean {
  const [loop, inner] = loopsOver(site.guard ?? [], order);
  if (loop === undefined) return causesOfThrow(site)?.every(order.isFree) === true;
  const causes = causesOfThrow({ ...site, guard: (site.guard ?? []).filter((condition) => condition !== loop) });
  return (
    inner === undefined &&
    causes?.every((term) => isOfElement(term, loop, order)) === true &&
    !causes.flatMap(cellsRead).some((cell) => isForeign(cell, loop, written, order))
  );
}

/**
 * Finds code that reveals the order of iterations. No iteration may observe another's write: each write must be
 * under the key of its own element, or be a join that is not read until the loop ends.
 */
function checkIterations(iterations: readonly LoopEffect[], written: Written, order: Order): Span | undefined {
  const { joins } = written;
  for (const { effect, loop } of iterations) {
    const { reads, writes } = inferEffectFootprint(effect);
    const terms = termsOf({ ...effect, guard: effect.guard.filter((condition) => condition !== loop) });
    // A journal records the order of its appends.
    if (!terms.every((term) => isOfElement(term, loop, order)) || effect.kind === "append") return effect.span;
    const join = joinOf(effect);
    const joined = writes !== undefined && joins.has(writes.field) ? writes.field : undefined;
    if (joined !== undefined && (join === undefined || join !== joins.get(joined))) return effect.span;
    const foreign = reads.find(({ cell }) => cell.field !== joined && isForeign(cell, loop, written, order));
    if (foreign !== undefined) return foreign.span;
  }
  return undefined;
}

/**
 * Finds a read that shows how far a loop has come. Its value may leave the loop in a local collection, or hide in a
 * fold over the source, so the position of the read decides, not its use. A loop may read a field that it writes in only
 * two ways: under the key of the current element, or as the previous value of a join, which nothing else uses.
 */
function findIntermediateRead(
  { reads, effects, throws }: HandlerBody,
  iterations: readonly LoopEffect[],
  order: Order,
): Access | undefined {
  const isUsedOnlyBy = (join: Effect, cell: Cell): boolean => {
    const ofEffects = effects.filter((effect) => effect !== join).flatMap(termsOf);
    const ofThrows = throws.flatMap((site) => causesOfThrow(site) ?? []);
    return ![...ofEffects, ...ofThrows].flatMap(cellsRead).includes(cell);
  };
  const ownerOf = (cell: Cell): Term | undefined =>
    isOwnCell(cell, order)
      ? cell.keys.flatMap((key) => termsWithin(key)).find(({ kind }) => kind === "element")
      : undefined;
  const isJoined = (cell: Cell): boolean =>
    iterations.some(({ effect }) => {
      const joinsField = joinOf(effect) !== undefined && inferEffectFootprint(effect).writes?.field === cell.field;
      return joinsField && termsOf(effect).flatMap(cellsRead).includes(cell) && isUsedOnlyBy(effect, cell);
    });
  return reads.find(({ cell, iterations: around = [] }) =>
    iterations.some(({ effect }) => {
      const { writes } = inferEffectFootprint(effect);
      if (writes?.field !== cell.field || effect.iterations?.some((loop) => around.includes(loop)) !== true)
        return false;
      const [reader, writer] = [cell, writes].map(ownerOf);
      if (reader === undefined || writer === undefined) return !isJoined(cell);
      // A derived list repeats a read under a new variable. Only a further loop around the read can supply another
      // element.
      return !sameTerm(reader, writer) && around.some((loop) => effect.iterations?.includes(loop) !== true);
    }),
  );
}

/** Tests whether a term uses an element of the source that another loop selected. */
function hasOtherElement(term: Term, source: Term, { isFree, isList }: Pick<Order, "isFree" | "isList">): boolean {
  const isElement = (part: Term): boolean => part.kind === "element" && isList(part.of);
  return termsWithin(term, (part) => (isFree(part) || isElement(part) ? [] : subterms(part))).some(
    (part) => isElement(part) && !isElementOf(part, source),
  );
}

/**
 * Returns the name of the commutative operation that a write applies to its field. Returns undefined if the write does
 * not commute, or depends on the field in another way.
 */
function joinOf(effect: Effect): string | undefined {
  if (effect.kind !== "write") return undefined;
  const { operation, cell, value } = effect;
  // A value that was read before the loop, or before another write, would let the last iteration win.
  const isFresh = ({ after, iterations }: Access): boolean =>
    after === effect.id && String(iterations) === String(effect.iterations);
  const isCurrentValue = (term: Term): boolean => {
    const readsField = term.kind === "read" && term.cell.field === cell.field && term.cell.keys.length === 0;
    return readsField && effect.reads.some((read) => read.cell === term.cell && isFresh(read));
  };
  const isExtreme = cell.keys.length === 0 && value?.kind === "pure" && EXTREMES.has(value.op);
  const extreme = isExtreme && value.args.some(isCurrentValue) ? value : undefined;
  const others = termsOf(effect).flatMap((term) =>
    term === extreme ? extreme.args.filter((arg) => !isCurrentValue(arg)) : [term],
  );
  if (others.flatMap(cellsRead).some(({ field }) => field === cell.field)) return undefined;
  // At a deeper level, a nested collection would inherit the order, and the analysis tracks only whole fields.
  if (extreme !== undefined) return operatorId(extreme);
  return JOINS.has(operation) && cell.keys.length <= 1 ? operation : undefined;
}

const EXTREMES: ReadonlySet<Operator> = new Set(["Math.max", "Math.min"]);
const JOINS: ReadonlySet<string> = new Set(["add", "max", "delete"]);

/** Decides how terms depend on the order of one source. The functions cache their results, because terms are shared. */
interface Order {
  /** Tests whether a term is the source, or a list that is derived from it element by element. */
  readonly isList: (term: Term) => boolean;
  /** Tests whether a value is independent of the order. */
  readonly isFree: (term: Term) => boolean;
  /** Tests whether the truthiness of a value is independent of the order. */
  readonly isFreeTest: (term: Term) => boolean;
  /**
   * Lists the paths at which a value holds the source or a copy. Returns undefined if it depends on the order in
   * another way.
   */
  readonly keptIn: (
    value: Term,
  ) => readonly { readonly path: readonly string[]; readonly isList: boolean }[] | undefined;
  /** Tests whether a value depends on the order only through the current element of a loop. */
  readonly isOfIteration: (term: Term) => boolean;
  /** Tests whether a value differs for each element of the source. */
  readonly isIdentifying: (term: Term) => boolean;
}

const FOLDS: ReadonlySet<Operator> = new Set([".some", ".has", ".get", ".includes", ".size", ".length"]);

function orderOf(role: Role, handler: Handler, source: Source): Order {
  const mentions = memoise((term): boolean => touches(term, source) || subterms(term).some(mentions));
  const isList = memoise((term): boolean => {
    const list = comprehensionOf(term);
    if (list?.kind !== "array") return isSource(term, source);
    return (
      list.items.every(({ element, loops, conditions, sorted }) => {
        const sources = loops.map(({ of }) => of);
        const rest = [element, ...conditions, ...sorted, ...sources.filter((looped) => !isList(looped))];
        return rest.every(sources.some(isList) ? isOfIteration : isFree);
      }) && mentions(term)
    );
  });
  /** Tests whether a term adds no dependence on the order to that of its parts, which `holds` tests. */
  const isIndependent = (term: Term, holds: (part: Term) => boolean): boolean => {
    if (!mentions(term)) return true;
    switch (term.kind) {
      case "read": {
        const testsMembers = ["size", "has"].includes(term.cell.aspect) && !isInList(term.cell, source);
        return (!touches(term, source) || testsMembers) && term.cell.keys.every(holds);
      }
      case "element":
      case "record":
        return subterms(term).every(holds);
      case "pure": {
        const loop = loopOf(term);
        if (loop !== undefined) return holds(loop.of);
        const [first, ...others] = term.args;
        if (isSortedAgain(term)) return true;
        const isOfKeyedSource = first !== undefined && isSource(first, source) && !source.isList;
        if (term.op === "[]" && isOfKeyedSource) return others.every(holds);
        if (term.op === "?:" && first !== undefined && isFreeTest(first)) return others.every(holds);
        if (isPresenceTest(term)) return term.args.every((arg) => isFreeTest(arg) || holds(arg));
        // A second argument, as in `includes(value, 1)`, skips elements by position.
        if (FOLDS.has(term.op) && first !== undefined && isList(first))
          return others.length <= 1 && others.every(isOfIteration);
        const isSpread = (arg: Term): boolean => arg.kind === "pure" && arg.op === "..." && arg.args.every(isList);
        return term.args.every((arg) => holds(arg) || (EXTREMES.has(term.op) && isSpread(arg)));
      }
      default:
        return false;
    }
  };
  /** Tests for a list that a total order has sorted, or that is derived from such a list element by element. */
  const isSortedAgain = (term: Term): boolean => {
    const sort = sortOf(term);
    const [item, second] = comprehensionOf(sort?.list ?? term)?.items ?? [];
    const [loop, inner] = item?.loops ?? [];
    const hasSingleLoop = loop !== undefined && second === undefined && inner === undefined;
    if (sort !== undefined) {
      const isPlain = isSource(sort.list, source) || (isList(sort.list) && hasSingleLoop);
      const state = { role, fields: new Set<string>() };
      const order = isPlain ? sortOrder(state, sort, (column) => isUnique(column, [], source), handler) : undefined;
      return order?.every((column) => isOfIteration(column.term)) === true;
    }
    const [sorted, again] = item?.sorted ?? [];
    const isSortedOnce = sorted !== undefined && again === undefined;
    if (item === undefined || !hasSingleLoop || !isSortedOnce) return false;
    const isOwn = (part: Term): boolean => isOfIteration(part) && !hasOtherElement(part, loop.of, { isFree, isList });
    const listed = sortOf(sorted)?.list ?? sorted;
    const origin = comprehensionOf(listed)?.items[0]?.loops[0]?.of ?? listed;
    return isSortedAgain(sorted) && isElementOf(loop, origin) && [item.element, ...item.conditions].every(isOwn);
  };
  const isFreeTest = (term: Term): boolean => {
    if (term.kind !== "read") return isSource(term, source) || isFree(term);
    const isFoundByKey = term.cell.aspect === "value" && !isInList(term.cell, source) && term.cell.keys.every(isFree);
    return isFoundByKey || isFree(term);
  };
  const keptIn: Order["keptIn"] = (value) => {
    if (isFree(value)) return [];
    if (value.kind === "payload" && source.kind === "column" && value.path.length <= source.path.length)
      return [{ path: source.path.slice(value.path.length), isList: source.isList }];
    if (value.kind === "record" && value.spreads.every(isFree)) {
      const parts = Object.entries(value.fields).map(([name, part]) =>
        keptIn(part)?.map((kept) => ({ ...kept, path: [name, ...kept.path] })),
      );
      return parts.includes(undefined) ? undefined : parts.flatMap((part) => part ?? []);
    }
    if (isList(value)) return [{ path: [], isList: true }];
    const [only, other] = value.kind === "record" && Object.keys(value.fields).length === 0 ? value.spreads : [];
    if (only !== undefined && other === undefined && isSource(only, source))
      return [{ path: [], isList: source.isList }];
    return isKeyedCopy(value) ? [{ path: [], isList: false }] : undefined;
  };
  /** Tests for a set, a map or a record that one loop fills from the source. */
  const isKeyedCopy = (value: Term): boolean => {
    const { kind, items: [item, second] = [] } = comprehensionOf(value) ?? {};
    if (kind === "array" || item === undefined || second !== undefined) return false;
    const [loop, inner] = item.loops;
    if (loop === undefined || inner !== undefined || !isList(loop.of)) return false;
    // In a map or record, the last of two equal keys wins, so each element must have its own.
    const [key] = tupleOf(item.element) ?? [];
    const hasNoCollisions = kind === "set" || (key !== undefined && isUnique(key, [], source));
    return hasNoCollisions && [item.element, ...item.conditions, ...item.sorted].every(isOfIteration);
  };
  const isFree: Order["isFree"] = memoise((term) => isIndependent(term, isFree));
  const isOfIteration: Order["isOfIteration"] = memoise((term) => {
    if (term.kind === "element" && isList(term.of)) return true;
    // An opaque term may depend on earlier iterations.
    return term.kind !== "opaque" && isIndependent(term, isOfIteration);
  });
  return { isList, isFree, isFreeTest, keptIn, isOfIteration, isIdentifying: (term) => isUnique(term, [], source) };
}

function isSource(term: Term, source: Source): boolean {
  if (term.kind === "payload") return source.kind === "column" && samePath(term.path, source.path);
  if (term.kind !== "read" || source.kind !== "field") return false;
  if (source.isList || term.cell.keys.length !== source.keys.length) return false;
  return touches(term, source) && ["order", "entries"].includes(term.cell.aspect);
}

/** Tests whether an operator uses only the truthiness or the presence of its operand. */
function isPresenceTest({ op, args }: PureTerm): boolean {
  return op === "!" || (isOneOf(op, ["===", "!==", "==", "!="]) && args.some(isUndefined));
}

/** Tests whether a cell is selected by its position in a stored list. */
function isInList({ field, keys }: Cell, source: Source): boolean {
  const isStoredList = source.kind === "field" && source.isList;
  return isStoredList && field === source.field && keys.length > source.keys.length;
}

/** Tests whether a term itself, apart from its subterms, involves the source or an object that contains it. */
function touches(term: Term, source: Source): boolean {
  if (term.kind === "opaque") return term.inputs === undefined;
  if (source.kind === "field") {
    if (term.kind !== "read" || term.cell.field !== source.field) return false;
    const { keys } = term.cell;
    const isOnPath = keys.every(
      (key, i) => (source.keys[i] ?? undefined) === undefined || [undefined, source.keys[i]].includes(writtenKey(key)),
    );
    return isOnPath && (keys.length <= source.keys.length || source.isList);
  }
  if (term.kind !== "payload") return false;
  const length = Math.min(term.path.length, source.path.length);
  return samePath(term.path.slice(0, length), source.path.slice(0, length));
}

/** Tests whether the property at `path` of a value differs for each element of the source. */
function isUnique(term: Term, path: readonly string[], source: Source): boolean {
  if (term.kind === "element")
    return isSource(term.of, source) && (source.kind === "field" ? path.length === 0 : source.isKey(path));
  if (term.kind !== "pure") return false;
  const form = pureForm(term);
  return form?.kind === "property" && term.args.every((of) => isUnique(of, [form.name, ...path], source));
}
