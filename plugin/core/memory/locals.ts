/**
 * Decides what a property of a local object holds. A local object is one that the running activation has created, and
 * is known by the log of its writes. Once it is stored, this file follows it to its location in the state.
 *
 * Accepted, because no later write concerns `own`, so the key is `m.id`:
 *
 *     const keys: Record<string, string> = { own: m.id };
 *     keys.other = "all";
 *     this.totals.delete(keys.own);
 *
 * Refused with this second line, because `m.name` may be "own":
 *
 *     keys[m.name] = "all";
 */
import type { Term } from "../../model/term.ts";
import { at, flatten, under, withIdentityOf } from "../domain/choices.ts";
import { conjunct, holds, isExhaustive, type Conjunct } from "../domain/guard.ts";
import { hasMember, INDEX, isWritten, type Name } from "../domain/heap.ts";
import { constantOf } from "../domain/terms.ts";
import { ABSENT, isEmpty, NOTHING, present, union, type Type } from "../domain/types.ts";
import { isPrimitive, loopsOf, type Data, type LoggedWrite, type LocalObject, type Value } from "../domain/values.ts";
import type { Activation } from "./activation.ts";
import { pick } from "./instantiate.ts";
import { cellAt, isAt, locationAt } from "./state.ts";

/** Returns the property name that a constant key denotes. */
export function nameOf({ term }: Pick<Data, "term">): Name {
  return term.kind === "literal" ? String(constantOf(term)) : undefined;
}

/**
 * Replaces each local object that has been stored in the state by the object at its location, unless nothing can
 * change it there. Alternatives with the same location become one.
 */
export function resolve(run: Activation, given: Value, writes = false): Value {
  const value = run.refine(given);
  if (value.kind === "local") {
    const { stored, site } = value.object;
    run.noteRead(stored);
    // Only the heap knows which members of an exposed function may change.
    const isExposed = site.exposure !== undefined && run.phase !== "handler";
    const mayChange = writes || isWritten(site) || isExposed;
    if (stored.value?.kind === "local" || !mayChange) return value;
    return at(
      value,
      merge(run, run.refine(stored.value ?? value), (leaf) => leaf),
    );
  }
  return at(
    value,
    merge(run, value, (leaf) => (leaf.kind === "local" ? resolve(run, leaf, writes) : leaf)),
  );
}

function merge(run: Activation, value: Value, follow: (leaf: Value) => Value): Value {
  if (value.kind !== "choice" || value.size === 0) return follow(value);
  const side = (alternative: Value, negated: boolean): { readonly value: Value; readonly isCurrent: boolean } =>
    run.supposing(value.on, negated, () => {
      const result = merge(run, run.refine(alternative), follow);
      return {
        value: result,
        isCurrent: result.kind === "data" && result.bits === 0 && isAt(run, result, result.location?.path),
      };
    });
  const [yes, no] = [side(value.yes, false), side(value.no, true)];
  const [a, b] = [yes.value, no.value];
  const path = a.kind === "data" && yes.isCurrent && no.isCurrent ? a.location?.path : undefined;
  if (path !== undefined && a.kind === "data" && b.kind === "data") {
    if (run.supposing(value.on, true, () => isAt(run, b, path))) return storedAt(run, path, union(a, b));
  }
  if (a === value.yes && b === value.no) return value;
  return withIdentityOf(value, run.choose(value.on, a, b), [a, b]);
}

/** Describes an object that is at a path after a number of effects. */
export function storedAt(run: Activation, path: readonly Term[], type: Type, after = run.log.effects): Data {
  return run.data(run.terms.read(cellAt(path, "value"), undefined, true), type, { ...locationAt(run, path), after });
}

/** Lists the entries of a log that may have happened on the current path, without the conjuncts that certainly hold. */
export function liveEntries(run: Activation, object: LocalObject): readonly LoggedWrite[] {
  run.noteRead(object);
  return object.log.flatMap((entry): readonly LoggedWrite[] => {
    if (entry.conjuncts.length === 0) return [entry];
    const firstLoop = entry.conjuncts.findIndex(({ iteration }) => iteration?.closed === true);
    const known = entry.conjuncts.map((test, i) =>
      firstLoop >= 0 && (i >= firstLoop || test.ofLoop === true)
        ? undefined
        : holds(run.terms, run.control.guard, test),
    );
    return known.includes(false)
      ? []
      : [{ ...entry, conjuncts: entry.conjuncts.filter((_, i) => known[i] === undefined) }];
  });
}

/** Lists the terms that decide which entries an object has, and where. */
export function layoutOf(entries: readonly LoggedWrite[]): readonly Term[] {
  const layout: Term[] = [];
  for (const entry of entries) {
    for (const { term, iteration } of entry.conjuncts) {
      layout.push(term);
      if (iteration?.stopped !== undefined) layout.push(iteration.stopped);
    }
    if (entry.kind === "put" || entry.kind === "remove") layout.push(entry.key.term);
    else if (entry.kind === "spread") layout.push(entry.source.term);
    else if (entry.kind !== "append" && entry.by !== undefined) layout.push(entry.by);
  }
  return layout;
}

export interface Found {
  readonly value: Value;
  /** The terms of the value say which entry it is. Otherwise they contain opaque choices. */
  readonly isExact: boolean;
  readonly mayBeAbsent: boolean;
}

/** The number of conditional writes that may together cover a key. The limit keeps a lookup linear in the log. */
export const MAX_CASES = 8;

/** One write that may have set the key. Without a value, it has removed the key. */
interface Layer {
  readonly value: Value | undefined;
  /** Undefined if the write may or may not concern the key. */
  readonly when: readonly Conjunct[] | undefined;
}

/**
 * Looks up a key in the log of a local object.
 *
 * @param absent Gives the value for a missing key.
 * @param found Maps a stored value to the result.
 */
export function lookup(
  run: Activation,
  object: LocalObject,
  key: Data,
  absent: () => Value,
  found = (value: Value) => value,
): Found {
  const entries = liveEntries(run, object);
  const inputs = [key.term, ...layoutOf(entries)];
  const positions = positionsOf(entries);
  const name = nameOf(key);
  const layers: Layer[] = [];
  let [isMoved, isCovered] = [false, false];
  for (let i = entries.length - 1; i >= 0 && !isCovered; i -= 1) {
    const entry = entries[i];
    if (entry === undefined) continue;
    const loops = loopsOf(entry);
    const add = (value: Value | undefined, isSame: boolean | undefined, further: readonly Conjunct[] = []): void => {
      if (isSame === false && !(isMoved && object.kind === "array")) return;
      const isCertain = isSame === true && !isMoved && loops.length === 0;
      layers.push({
        value: value && pick(run, loops, value, inputs),
        when: isCertain ? [...entry.conjuncts, ...further] : undefined,
      });
      isCovered = isCertain && isExhaustive(layers.slice(-MAX_CASES).flatMap(({ when }) => (when ? [when] : [])));
    };
    switch (entry.kind) {
      case "put":
      case "remove":
        add(entry.kind === "put" ? entry.value : undefined, isSameKey(object, entry.key, key));
        break;
      case "append":
        if (name === undefined) add(entry.value, undefined);
        else if (INDEX.test(name)) add(entry.value, fillsIndex(positions[i], Number(name), loops.length > 0));
        break;
      case "spread": {
        if (name !== undefined && entry.except.includes(name)) break;
        const type = entry.source.objects.map((source) => run.heap.lookup(source, name)).reduce(union, NOTHING);
        if (isEmpty(present(type))) break;
        // If no older write sets the key, the copy has the source's value even where that is missing.
        const isOldest = i === 0 && entry.conjuncts.length === 0 && loops.length === 0;
        const mayBeUndefined = name !== undefined && (type.bits & ABSENT) !== 0 && !hasMember(Object.prototype, name);
        const isOnlyWrite = isOldest && !isMoved;
        if (isOnlyWrite && mayBeUndefined && found(run.never) === run.never) {
          const value = copied(run, entry.source, key, {
            ...present(type),
            bits: (type.bits & ~ABSENT) | run.undefined.bits,
          });
          return { ...fold(run, layers, value, inputs, found), mayBeAbsent: true };
        }
        const isThere =
          type.bits & ABSENT
            ? [conjunct(run.terms, run.terms.pure("Object.hasOwn", [entry.source.term, key.term]), false, run.span)]
            : [];
        add(copied(run, entry.source, key, present(type)), name === undefined ? undefined : true, isThere);
        break;
      }
      case "havoc":
        isMoved = true;
        for (const value of entry.values)
          add(value.kind === "data" ? { ...value, ...present(value) } : value, undefined);
        break;
      case "sort":
        isMoved = true;
    }
  }
  const mayBeAbsent = !isCovered || layers.some(({ value }) => value === undefined);
  const missing = mayBeAbsent ? absent() : run.never;
  return { ...fold(run, layers, missing, inputs, found, missing), mayBeAbsent };
}

/** Tests whether an append at a position fills an index. Returns undefined if it may or may not. */
function fillsIndex(position: ArrayPosition | undefined, index: number, isRepeated: boolean): boolean | undefined {
  const { least, isExact } = position ?? { least: 0, isExact: false };
  // An append that a loop repeats may fill any later index too.
  if (isExact && !isRepeated) return index === least;
  return index < least ? false : undefined;
}

function fold(
  run: Activation,
  layers: readonly Layer[],
  oldest: Value,
  inputs: readonly Term[],
  found: (value: Value) => Value,
  missing = run.undefined as Value,
): Omit<Found, "mayBeAbsent"> {
  // A large table of primitives needs no choice for each of its entries.
  const values =
    layers.length > 64
      ? [oldest, ...layers.map((layer) => (layer.value === undefined ? missing : found(layer.value)))]
      : [];
  const flat = values.flatMap((candidate) =>
    candidate.kind !== "local" && isPrimitive(candidate) ? [flatten(run.terms, candidate)] : [],
  );
  if (flat.length > 0 && flat.length === values.length) {
    return {
      value: run.data(
        run.terms.opaque("an entry", [...inputs, ...flat.map(({ term }) => term)]),
        flat.reduce<Type>(union, NOTHING),
      ),
      isExact: false,
    };
  }
  const value = layers.reduceRight((older, layer) => {
    const own = layer.value === undefined ? missing : found(layer.value);
    return layer.when === undefined ? run.anyOf([older, own], inputs) : under(run.terms, layer.when, own, older);
  }, oldest);
  return { value, isExact: layers.every(({ when }) => when !== undefined) };
}

/** Describes a property that a spread has copied. An object in it keeps its location below the source. */
export function copied(run: Activation, { term, location }: Data, key: Data, type: Type): Data {
  const name = nameOf(key);
  const part = name === undefined ? run.terms.pure("[]", [term, key.term]) : run.terms.project(term, name);
  return run.data(part, type, location && { ...location, path: [...location.path, key.term] });
}

function isSameKey({ kind }: LocalObject, a: Data, b: Data): boolean | undefined {
  if (a.term === b.term && a.objects.length === 0) return true;
  if (a.term.kind !== "literal" || b.term.kind !== "literal") return undefined;
  return kind === "map" || kind === "set"
    ? new Set([constantOf(a.term)]).has(constantOf(b.term))
    : nameOf(a) === nameOf(b);
}

/** A lower bound of the length of an array, and whether that is the length. */
interface ArrayPosition {
  readonly least: number;
  readonly isExact: boolean;
}

/** Returns the length of an array before each entry of its log, and at the end. */
export function positionsOf(entries: readonly LoggedWrite[]): readonly ArrayPosition[] {
  const positions = [{ least: 0, isExact: true }];
  for (const entry of entries) {
    const { least, isExact } = positions.at(-1) ?? { least: 0, isExact: false };
    const index = entry.kind === "put" ? nameOf(entry.key) : undefined;
    if (entry.kind === "havoc") positions.push({ least: 0, isExact: false });
    else if (entry.kind === "append" && entry.conjuncts.length === 0) positions.push({ least: least + 1, isExact });
    else if (entry.kind === "sort" || entry.kind === "remove") positions.push({ least, isExact });
    else {
      const overwrites = index !== undefined && INDEX.test(index) && Number(index) < least;
      positions.push({ least, isExact: isExact && overwrites });
    }
  }
  return positions;
}

/** Tests whether a local array may have holes. */
export function mayHaveHoles(entries: readonly LoggedWrite[]): boolean {
  const positions = positionsOf(entries);
  return entries.some((entry, i) => {
    if (entry.kind === "havoc")
      return entry.values.some((value) => value.kind === "data" && (value.bits & ABSENT) !== 0);
    if (entry.kind !== "put") return entry.kind === "remove";
    const index = nameOf(entry.key);
    const isContiguous = index !== undefined && Number(index) <= (positions[i]?.least ?? 0);
    return !isContiguous;
  });
}
