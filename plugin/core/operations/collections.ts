/**
 * Executes the methods of maps, sets and arrays that have no model in the library. On a collection in the state, it
 * decides which cell each call reads or writes.
 *
 * Exact, as a test and a write of the cell `totals[m.id]`:
 *
 *     @On() open(m: { id: string }) { if (!this.totals.has(m.id)) this.totals.set(m.id, 0); }
 *
 * Inexact, because nothing says how often `sort` calls a comparison that writes:
 *
 *     @On() rank(m: { scores: number[] }) { [...m.scores].sort((a, b) => { this.total++; return a - b; }); }
 */
import { termsWithin, type Term } from "../../model/term.ts";
import { flatten } from "../domain/choices.ts";
import {
  ABSENT,
  BIGINT,
  BOOLEAN,
  FALSY,
  FUNCTION,
  NOTHING,
  NUMBER,
  primitive,
  TRUTHY,
  union,
} from "../domain/types.ts";
import { bitsOf, isPrimitive, single, type Data, type Value } from "../domain/values.ts";
import type { RearrangeRow } from "../library/row.ts";
import type { Activation } from "../memory/activation.ts";
import { dispatch, required, type Case } from "../memory/dispatch.ts";
import { many } from "../memory/instantiate.ts";
import { canonicalKey, keyPropertiesAfter, relyOnKeyProperties } from "../memory/keyProperties.ts";
import { liveEntries, lookup } from "../memory/locals.ts";
import { repeat } from "../memory/loops.ts";
import { observe, peek } from "../memory/observe.ts";
import { publish } from "../memory/publish.ts";
import { currentRead, query, throwIfFrozen, update } from "../memory/state.ts";
import { allArguments, type Given, type ResultUse } from "./arguments.ts";
import { noteComparedCopies, noteObjectKey } from "./comparedCopies.ts";
import { forEach, sample, withSource, type IterationSource } from "./iteration.ts";
import { allocate } from "./objects.ts";
import { boolean, checkKnown, noteComparison, objectsOf, operand, unanalysed } from "./operators.ts";
import { checkWritable, elementBits, kindOf, lengthOf, moveElements, sizeTerm, writable } from "./properties.ts";
import { writesOlder } from "../memory/events.ts";

/** Converts a value to the key of a map or a set. An object is a key by its identity, which no term expresses. */
export function entryKey(run: Activation, value: Value): Data {
  if (value.kind !== "local" && isPrimitive(value)) return canonicalKey(run, flatten(run.terms, value));
  checkKnown(run, value);
  noteComparison(run, [objectsOf(run, value), objectsOf(run, value)]);
  noteObjectKey(run, objectsOf(run, value));
  return run.data(run.terms.opaque("an object as a key", [peek(run, value)]), publish(run, value, undefined));
}

function noteComparedKeys(run: Activation, collection: Data, key: Data): void {
  if (key.objects.length === 0) return;
  const stored = collection.objects.flatMap(({ keys }) => keys.objects);
  noteComparedCopies(run, stored, key.objects);
}

export function get(run: Activation, map: Case, key: Data): Value {
  const pure = (term: Term): Term => run.terms.pure(".get", [term, key.term]);
  if (map.kind === "data") {
    noteComparedKeys(run, map, key);
    const type = map.objects.map(({ elements }) => elements).reduce(union, primitive(ABSENT));
    return query(run, map, { key: key.term, aspect: "value", type, pure });
  }
  const { value, isExact } = lookup(run, map.object, key, () => run.undefined);
  return isExact || !isPrimitive(value) ? value : run.data(pure(peek(run, map)), primitive(bitsOf(value)));
}

export function includes(run: Activation, collection: Case, key: Data): Value {
  const pure = (term: Term): Term => run.terms.pure(".has", [term, key.term]);
  if (collection.kind === "data") {
    noteComparedKeys(run, collection, key);
    const holdsObjects = collection.objects.every(({ elements }) => (elements.bits & ~ABSENT) === 0);
    const found = holdsObjects ? currentRead(run, collection, key.term) : undefined;
    const result = query(run, collection, { key: key.term, aspect: "has", type: primitive(BOOLEAN), pure });
    // An object that has just been looked up is there exactly if the key is.
    if (found !== undefined) run.terms.imply(found, { subject: result.term, whenTrue: TRUTHY, whenFalse: FALSY });
    return result;
  }
  const { value, isExact } = lookup(
    run,
    collection.object,
    key,
    () => run.constant(false),
    () => run.constant(true),
  );
  return isExact ? value : boolean(run, pure(peek(run, collection)));
}

export function size(run: Activation, collection: Case): Value {
  const pure = (term: Term): Term => sizeTerm(run, term, "size");
  if (collection.kind === "local") {
    return liveEntries(run, collection.object).length === 0
      ? run.constant(0)
      : run.data(pure(peek(run, collection)), primitive(NUMBER));
  }
  return query(run, collection, { aspect: "size", type: primitive(NUMBER), pure });
}

/** Implements `map.set(key, value)`, and `set.add(key)` without a value. */
export function insert(run: Activation, collection: Case, key: Data, value?: Value): void {
  if (collection.kind === "local")
    return run.mutate(collection.object, { kind: "put", key, value: value ?? run.constant(true) });
  const term = value && peek(run, value);
  const type = value && publish(run, value, collection.location && [...collection.location.path, key.term]);
  for (const object of writable(run, collection)) {
    run.heap.addKeys(object, key);
    if (value !== undefined && type !== undefined)
      run.heap.add(object, undefined, type, keyPropertiesAfter(run, object, key, value, type, collection.location));
  }
  update(
    run,
    collection,
    value === undefined || term === undefined
      ? { key: key.term, operation: "add" }
      : { key: key.term, operation: "set", term, value },
  );
}

export function deleteEntry(run: Activation, collection: Case, key: Data, { discards }: ResultUse): Value {
  const existed = discards ? run.undefined : includes(run, collection, key);
  if (collection.kind === "local") run.mutate(collection.object, { kind: "remove", key });
  else update(run, collection, { key: key.term, operation: "delete" });
  return existed;
}

export function clear(run: Activation, collection: Case): void {
  if (collection.kind === "data") update(run, collection, { operation: "clear" });
  else run.mutate(collection.object, { kind: "havoc", keys: NOTHING, by: run.terms.literal(undefined), ...single() });
}

export function push(run: Activation, array: Case, args: Given, { discards }: ResultUse): Value {
  const { terms } = run;
  const lengthTerm = (list: Data): Term =>
    query(run, list, { aspect: "size", type: primitive(NUMBER), pure: (term) => sizeTerm(run, term, "length") }).term;
  let length: Term | undefined;
  const add = (value: Value): void => {
    if (array.kind === "local") {
      checkWritable(run, array.object);
      return run.mutate(array.object, { kind: "append", value });
    }
    length = lengthTerm(array);
    const key = terms.pure("end", [length]);
    const term = peek(run, value);
    const type = publish(run, value, array.location && [...array.location.path, key]);
    for (const object of writable(run, array)) run.heap.add(object, undefined, type);
    update(run, array, { key, operation: "append", term, value });
  };
  // Even without elements, the call assigns the length.
  if ("spread" in args || args.length === 0) {
    if (array.kind === "local") {
      checkWritable(run, array.object);
      run.noteChange(array.object);
    } else {
      throwIfFrozen(run, array.objects);
      for (const object of writable(run, array))
        if (object.origin === "message") run.heap.markWritten(object, "length");
    }
  }
  if ("spread" in args) forEach(run, args.spread, {}, add);
  else for (const value of args) add(run.refine(value));
  if (discards) return run.undefined;
  if (array.kind === "local") return lengthOf(run, array.object);
  return run.data(
    "spread" in args || length === undefined ? lengthTerm(array) : terms.pure("+", [length, terms.literal(1)]),
    primitive(NUMBER),
  );
}

/** Lists the sources of a loop over an array, and the terms that decide which elements it has. */
function sourcesOf(
  run: Activation,
  array: Value,
): { readonly sources: readonly IterationSource[]; readonly inputs: readonly Term[] } {
  const sources: IterationSource[] = [];
  withSource(run, array, run.span, (source) => sources.push(source));
  return { sources, inputs: sources.flatMap((source) => [source.over.term, ...source.inputs]) };
}

export function rearrange(run: Activation, row: RearrangeRow, array: Case, args: Given): Value {
  const { terms } = run;
  const kind = kindOf(array);
  const { inserts = Infinity, insertsUntil = Infinity } = row;
  const isInserted = (i: number): boolean => i >= inserts && i < insertsUntil;
  const isSequence = kind === "array" || kind === "bytes";
  const isExotic = array.kind === "data" && array.objects.some(({ flags }) => flags.has("alteredByCodec"));
  if (!isSequence || isExotic) {
    return unanalysed(run, "an array method on a value that is not an array", [array, ...allArguments(args)]);
  }
  const spread = "spread" in args && row.inserts !== undefined ? sourcesOf(run, args.spread).sources : [];
  const insertedArguments = (given: readonly Value[]): readonly Value[] => {
    const fillsWithUndefined = given.length === 0 && row.repeats === true && inserts === 0;
    if (fillsWithUndefined) return [run.undefined];
    return given.filter((_, i) => isInserted(i)).map((value) => run.refine(value));
  };
  const listed = "spread" in args ? [] : insertedArguments(args);
  const others =
    "spread" in args
      ? [peek(run, args.spread)]
      : args
          .filter((_, i) => !isInserted(i))
          .map((arg) => (row.copies === true ? observe(run, arg) : operand(run, arg).term));
  // `fill` converts its value to a bigint, even a missing one.
  const mayNeedBigint = array.kind === "data" && kind === "bytes" && (elementBits(array) & BIGINT) !== 0;
  const mayGetBigintIndex = "spread" in args || args.some((arg, i) => !isInserted(i) && (bitsOf(arg) & BIGINT) !== 0);
  if (mayNeedBigint || row.copies === true || mayGetBigintIndex) run.mayThrow("this method throws for some arguments");
  const own = sourcesOf(run, array);
  const inputs = [...others, ...own.inputs];
  const samples = (sources: readonly IterationSource[]): readonly Value[] =>
    sources.map((source) => sample(run, source, others));
  const element = row.result === "element" ? samples(own.sources) : [];
  const removed = row.result === "removed" ? many(run, () => samples(own.sources)) : single();
  // A method that repeats and inserts nothing copies the array's own elements.
  const copied = row.repeats === true && row.inserts === undefined ? own.sources : [];
  const repeats = row.repeats === true || "spread" in args;
  const added = repeats ? many(run, () => [...listed, ...samples([...spread, ...copied])]) : single(...listed);
  moveElements(run, array, inputs, added);
  switch (row.result) {
    case "receiver":
      return array;
    case "undefined":
      return run.undefined;
    case "number":
      return run.data(terms.opaque("a length", inputs), primitive(NUMBER));
    case "element":
      return run.anyOf([...element, run.undefined], inputs);
    case "removed":
      return dispatch(run, allocate(run, "array", "removed"), (list) => {
        moveElements(run, list, inputs, removed);
        return list;
      });
  }
}

/** Sorts in place. The comparison runs on any two elements, any number of times. */
export function sort(run: Activation, array: Case, compare: Value): Value {
  const { terms } = run;
  const checkpoint = run.checkpoint();
  const firstLoop = run.loops;
  let by: Term | undefined;
  let inputs: readonly Term[] = [];
  withSource(run, array, run.siteOf(array), (source) => {
    const { over } = source;
    inputs = [over.term, ...source.inputs];
    repeat(run, { target: {}, span: run.span, over: { ...over, isOwnRead: false } }, (element = over.term) => {
      // Whether two elements are compared at all depends on the others.
      run.assume(terms.opaque("a pair that is compared", [element, over.term]), false);
      const [first, second] = [source.enter(element), source.enter(terms.element(run.loops++, over.term))];
      const { inComparator } = run;
      run.inComparator = true;
      const result = dispatch(run, compare, (comparator) =>
        isPrimitive(comparator)
          ? run.data(operand(run, first).term, NOTHING)
          : operand(run, run.world.call(run, comparator, run.undefined, [first, second])),
      );
      run.inComparator = inComparator;
      if (!isPrimitive(compare) && bitsOf(result) & BIGINT)
        run.mayThrow("sorting throws if the comparison returns a bigint");
      if (!isPrimitive(compare))
        by =
          bitsOf(compare) === FUNCTION
            ? comparisonOf(run, peek(run, result), firstLoop)
            : terms.opaque("an optional comparison", [peek(run, compare), peek(run, result)]);
      inputs = [...inputs, peek(run, result)];
    });
  });
  if (by !== undefined) {
    run.expressions.set(by, run.siteOf(compare));
    relyOnKeyProperties(run, by);
  }
  const acts = run.log
    .since(checkpoint)
    .some((event) => event.kind === "effect" || writesOlder(event, checkpoint.creationTime));
  if (acts) run.inexact("a comparison function with side effects");
  // The comparison may have stored the list, which the heap would then describe in its old order.
  if (acts && array.kind === "local") run.heap.leaveToHeap(array.object.site);
  if (array.kind === "data") moveElements(run, array, inputs);
  else if (array.object.log.length > 0) {
    checkWritable(run, array.object);
    run.mutate(array.object, { kind: "sort", by });
  }
  return array;
}

/**
 * Hides a comparator's result if the variable of an enclosing loop could pass for an argument that the result ignores.
 */
function comparisonOf({ terms }: Activation, result: Term, firstLoop: number): Term {
  const loops = new Set(termsWithin(result).flatMap((term) => (term.kind === "element" ? [term.loop] : [])));
  const own = [...loops].filter((loop) => loop >= firstLoop).length;
  return own >= 2 || own === loops.size ? result : terms.opaque("a comparison that ignores an argument", [result]);
}

/** Implements `iterator.next()`. */
export function next(run: Activation, receiver: Value): { readonly value: Value; readonly done: Value } {
  let [element, inputs]: [Value, readonly Term[]] = [run.never, []];
  withSource(run, required(run, receiver), run.span, (source) => {
    [element, inputs] = [sample(run, source, []), [source.over.term, ...source.inputs]];
  });
  // The source holds only on the paths on which the collection has elements. The iterator's term says which those are.
  const done = run.terms.opaque("the end of an iterator", [...inputs, peek(run, receiver)]);
  return { value: run.choose(done, run.undefined, element), done: boolean(run, done) };
}
