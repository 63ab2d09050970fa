/**
 * Decides whether the outcome of a handler may depend on the order in which it finds the entries of a collection. A
 * loan gathers the entries partition by partition, so their order of insertion is lost.
 *
 * Accepted, because a maximum is the same in every order:
 *
 *     @Ask() most(): number { return Math.max(0, ...this.rows.values()); }
 *
 * Refused, because the first key depends on the order:
 *
 *     @Ask() oldest(): string { return [...this.rows.keys()][0] ?? ""; }
 */
import { comprehensionOf, loopOf, sortOf, tupleOf, type ComprehensionItem } from "../../model/comprehension.ts";
import type { Condition, Effect, HandlerBody } from "../../model/effect.ts";
import { sequentially } from "../../model/exact.ts";
import { isOneOf, type Operator } from "../../model/operator.ts";
import { writesTo, type Handler } from "../../model/protocol.ts";
import {
  argumentsOf,
  cellsRead,
  memoise,
  sameTerm,
  subterms,
  writtenKey,
  type Cell,
  type PureTerm,
  type Term,
} from "../../model/term.ts";
import { primitiveOfTerm } from "../dependencies/primitives.ts";
import { inferFootprint, termsOf } from "../footprints/inferFootprints.ts";
import { isElementOf, isOwnKey } from "../replication/entryLists.ts";
import { addsIntegers } from "../replication/integers.ts";
import { columnOf, isEmpty, type PartitionedState } from "../replication/partitionedState.ts";
import { isText, sortOrder } from "../replication/totalOrder.ts";

/** The collections whose order is in question: those `depth` keys below a field. */
export interface Scanned {
  readonly field: string;
  readonly depth: number;
  readonly state: PartitionedState;
}

export function isScan({ field, keys, aspect }: Cell, scanned: Scanned): boolean {
  // `this.archive = this.rows` passes the order on without a loop.
  const takesAll = aspect === "order" ? keys.length <= scanned.depth : aspect === "value" && keys.length === 0;
  return field === scanned.field && takesAll;
}

export function observesOrder(handler: Handler, scanned: Scanned): boolean {
  const exact = sequentially(handler);
  if ("why" in exact || exact.body === undefined) return true;
  const { body } = exact;
  const sees = dependenceOn(scanned);
  const reply = body.sequence?.reply;
  // An exception ends a loop at whichever entry comes first, and its text may list the entries.
  const throwsInOrder = body.throws.some(({ guard, causes, unless, isOverflow }) => {
    if (guard === undefined) return true;
    if ([...guard.map(({ term }) => term), ...(causes ?? []), ...(unless ? [unless] : [])].some(sees)) return true;
    const shown = reply?.rejectionReads ?? (causes === undefined && unless === undefined ? body.reads : []);
    return isOverflow !== true && shown.some(({ cell }) => isScan(cell, scanned));
  });
  const isLoop = ({ term, ofLoop, negated }: Condition): boolean =>
    ofLoop === true && !negated && isSource(term, scanned);
  const actsInOrder = (effect: Effect): boolean => {
    if (isCopy(effect, scanned)) return effect.guard.some(({ term }) => sees(term));
    const [loop, inner] = effect.guard.filter(isLoop);
    if (termsOf({ ...effect, guard: effect.guard.filter((condition) => !isLoop(condition)) }).some(sees)) return true;
    return inner !== undefined || (loop !== undefined && !commutes(body, effect, loop.term, scanned));
  };
  // Each draw inside a loop goes to whichever entry is next.
  const draws = body.inputs?.some(({ source }) => source === "random") === true;
  if (draws || throwsInOrder) return true;
  return (reply !== undefined && sees(reply.value)) || body.effects.some(actsInOrder);
}

/** Recognises `this.old = this.young` and `this.old = new Map(this.young)`, if no handler ever scans `old`. */
function isCopy(effect: Effect, scanned: Scanned): boolean {
  if (effect.kind !== "write" || effect.cell.keys.length > 0 || effect.value === undefined) return false;
  const { role, fields } = scanned.state;
  const target = { ...scanned, field: effect.cell.field };
  const accesses = role.handlers.flatMap((handler) => inferFootprint(role, handler).accesses);
  if (!fields.has(target.field) || accesses.some(({ cell, write }) => !write && isScan(cell, target))) return false;
  if (isSource(effect.value, scanned)) return true;
  const { kind, items: [item, second] = [] } = comprehensionOf(effect.value) ?? {};
  const [loop, inner] = item?.loops ?? [];
  const hasSingleLoop = loop !== undefined && second === undefined && inner === undefined;
  if (item === undefined || !hasSingleLoop || kind === "array") return false;
  const [key = item.element] = tupleOf(item.element) ?? [];
  return key === loop && ![item.element, ...item.conditions].some(dependenceOn(scanned));
}

function isSource(term: Term, scanned: Scanned): boolean {
  return term.kind === "read" && isScan(term.cell, scanned);
}

/** Tests whether the iterations of a loop over `source` may perform an effect in any order. */
function commutes({ reads, effects }: HandlerBody, effect: Effect, source: Term, scanned: Scanned): boolean {
  // Whether the receiver can tell is decided by rules/messageOrder.ts.
  if (effect.kind !== "write") return effect.kind === "send";
  const { field, keys } = effect.cell;
  const isInLoop = (access: { readonly cell: Cell; readonly iterations?: readonly number[] }): boolean =>
    access.cell.field === field && access.iterations?.some((loop) => effect.iterations?.includes(loop)) === true;
  const read = reads.filter(isInLoop);
  const written = effects.filter((other) => other.kind === "write").filter(isInLoop);
  const isOwn = ({ cell }: { readonly cell: Cell }): boolean => {
    const key = cell.keys[field === scanned.field ? scanned.depth : 0];
    return key !== undefined && isKeyIn(key, source, scanned);
  };
  // An insertion would pass the order on to the other field.
  const insertsElsewhere = field !== scanned.field && keys.length === 1 && effect.operation !== "delete";
  if (read.every(isOwn) && written.every(isOwn)) return !insertsElsewhere;
  return field !== scanned.field && read.length === 0 && written.every(({ operation }) => operation === "delete");
}

function isKeyIn(term: Term, source: Term, scanned: Scanned): boolean {
  const { state } = scanned;
  const [name] = argumentsOf(argumentsOf(term, "String")[0], "Number");
  if (name !== undefined) return isKeyIn(name, source, scanned) && isNamedByNumbers(scanned);
  return isElementOf(term, source) || isOwnKey(term, source, state);
}

/**
 * Tests for a record that handlers fill only as in `votes[m.slot] = m`, with a number for a name.
 *
 * @param column Requires also that each entry keeps its number in this property.
 */
function isNamedByNumbers({ field, depth, state: { role } }: Scanned, column?: string): boolean {
  return role.handlers.every((handler) =>
    writesTo(handler, field).every(({ cell: { keys }, value }) => {
      if (keys[1] !== undefined) return depth === 0 && (!column || ![undefined, column].includes(writtenKey(keys[1])));
      if (value === undefined || (keys.length === 0 && isEmpty(value))) return true;
      const [number] = argumentsOf(keys[0], "String");
      if (number === undefined || primitiveOfTerm(handler, number) !== "number") return false;
      return column === undefined || sameTerm(number, columnOf(value, column) ?? value);
    }),
  );
}

/** The functions whose result is the same for each permutation of the list that is their only argument. */
const SYMMETRIC: ReadonlySet<Operator> = new Set([".length", "sum of sizes"]);

/** Returns a test of whether a value depends on the order. The current entry of an enclosing loop does not. */
function dependenceOn(scanned: Scanned): (term: Term) => boolean {
  const inItem = ({ element, conditions, loops, sorted }: ComprehensionItem): boolean =>
    [element, ...conditions].some(sees) ||
    sorted.some(inElements) ||
    loops.some(({ of }) => !isSource(of, scanned) && sees(of));
  const inElements = (list: Term): boolean => {
    const built = comprehensionOf(sortOf(list)?.list ?? list);
    return built?.kind === "array" ? built.items.some(inItem) : sees(list);
  };
  const isInSortedOrder = ({ sorted, loops }: ComprehensionItem): boolean => sorted.length === 1 && loops.length === 1;
  const inFunction = (term: PureTerm): boolean => {
    const { op, args } = term;
    const [first, second] = args;
    if (first === undefined) return false;
    const loop = loopOf(term);
    if (loop !== undefined) return sees(loop.of);
    // `keys.map(Number)` also passes the index.
    if (op === "Number" || op === "String") return sees(first);
    if (SYMMETRIC.has(op)) return inElements(first);
    if (op === "sum in order" && second !== undefined && addsIntegers(scanned.state.role, term))
      return sees(first) || inElements(second);
    if (op === "Math.max" || op === "Math.min")
      return args.some((arg) => (arg.kind === "pure" && arg.op === "..." ? arg.args.some(inElements) : sees(arg)));
    if (op === ".some" && isSource(first, scanned)) return second === undefined || sees(second);
    if (isTotallySorted(term, scanned)) return inElements(first);
    const items = comprehensionOf(term)?.items;
    if (items?.every(isInSortedOrder) === true) return items.some((item) => inItem(item) || item.sorted.some(sees));
    return args.some(sees);
  };
  const sees = memoise((term): boolean => {
    if (term.kind === "pure") return inFunction(term);
    if (term.kind === "element") return !isSource(term.of, scanned) && sees(term.of);
    if (term.kind !== "opaque") return isSource(term, scanned) || subterms(term).some(sees);
    if (term.inputs === undefined) return term.input === undefined;
    return cellsRead(term).some((cell) => isScan(cell, scanned)) || term.inputs.some(sees);
  });
  return sees;
}

/** Tests for a sort in which only equal elements tie. */
function isTotallySorted(term: Term, scanned: Scanned): boolean {
  const sort = sortOf(term);
  const list = sort && comprehensionOf(sort.list);
  if (sort === undefined || list?.kind !== "array") return false;
  const isString = ({ element }: ComprehensionItem): boolean =>
    isText(scanned.state, element) || isTextKey(element, scanned);
  if (sort.comparison === undefined && list.items.every(isString)) return true;
  const [loop, ...others] = list.items.flatMap(({ loops }) => loops);
  if (loop === undefined || others.length > 0 || list.items.length > 1) return false;
  const isUnique = (column: Term): boolean => {
    if (isOwnKey(column, loop.of, scanned.state)) return true;
    const [key, property, deeper] =
      column.kind === "read" && column.cell.field === scanned.field ? column.cell.keys : [];
    const name = deeper === undefined ? property && writtenKey(property) : undefined;
    if (key === undefined || name === undefined) return false;
    return isKeyIn(key, loop.of, scanned) && isNamedByNumbers(scanned, name);
  };
  return sortOrder(scanned.state, sort, isUnique) !== undefined;
}

/** Tests for an inner key of a second index into which handlers put only strings. */
function isTextKey(term: Term, scanned: Scanned): boolean {
  if (scanned.depth !== 1 || term.kind !== "element" || !isSource(term.of, scanned)) return false;
  return scanned.state.role.handlers.every((handler) =>
    writesTo(handler, scanned.field).every(({ operation, cell: { keys }, value }) => {
      const isString = (key: Term): boolean => primitiveOfTerm(handler, key) === "string";
      const holdsStrings = (set: Term): boolean => {
        if (set.kind === "read") return set.cell.field === scanned.field && set.cell.keys.length === 1;
        if (set.kind === "pure" && isOneOf(set.op, ["??", "||", "?:"])) return set.args.slice(-2).every(holdsStrings);
        return isEmpty(set) || comprehensionOf(set)?.items.every(({ element }) => isString(element)) === true;
      };
      if (operation === "delete" || operation === "clear") return true;
      return keys[1] === undefined ? value !== undefined && holdsStrings(value) : isString(keys[1]);
    }),
  );
}
