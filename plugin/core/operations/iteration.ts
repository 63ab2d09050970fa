/**
 * Executes loops over collections, and decides which collection a loop really ranges over. A loop over a list that an
 * earlier loop has built is fused with that loop: it ranges over the original collection, under the conditions on which
 * the element was added.
 *
 * Exact, as one loop over `m.ids` whose write has the guard `id !== ""`:
 *
 *     @On() drop(m: { ids: string[] }) { for (const id of m.ids.filter((id) => id !== "")) this.totals.delete(id); }
 *
 * Inexact, because the loop may delete an entry that it has yet to visit:
 *
 *     @On() drop(m: {}) { for (const id of this.totals.keys()) this.totals.delete(`${id}.old`); }
 */
import { propertyOperator } from "../../model/operator.ts";
import { consequence } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { leavesOf } from "../domain/choices.ts";
import { describeBuiltInMethod } from "../domain/classes.ts";
import { assume, conjunct, type Conjunct } from "../domain/guard.ts";
import { GENERATOR, isAsReceived, isIsolated, isWritten, type HeapObject, type ObjectKind } from "../domain/heap.ts";
import {
  ABSENT,
  isEmpty,
  loaded,
  NOTHING,
  NUMBER,
  present,
  primitive,
  STRING,
  union,
  type Type,
} from "../domain/types.ts";
import {
  isPrimitive,
  loopsOf,
  valuesOf,
  type Cursor,
  type Data,
  type LoggedWrite,
  type LocalObject,
  type Value,
} from "../domain/values.ts";
import { WELL_KNOWN } from "../ir/ir.ts";
import { ITERATOR_KEY } from "../library/row.ts";
import { findRow } from "../library/table.ts";
import type { Activation } from "../memory/activation.ts";
import type { Event } from "../memory/events.ts";
import { branch, withGuard } from "../memory/branches.ts";
import { dispatch, required, type Case } from "../memory/dispatch.ts";
import { pick, renaming } from "../memory/instantiate.ts";
import { copied, layoutOf, liveEntries, mayHaveHoles, nameOf, resolve } from "../memory/locals.ts";
import { repeat, type ActiveLoop } from "../memory/loops.ts";
import { peek } from "../memory/observe.ts";
import { inspect, mayEqual, isState, query, useEscaped } from "../memory/state.ts";
import { allocate, libraryValue, memberOf, peersTerm } from "./objects.ts";
import { mayBeRole, objectsOf, unanalysed } from "./operators.ts";
import { isError, kindOf, load } from "./properties.ts";
import { variantsOf } from "../memory/variants.ts";
import { held } from "../memory/sharing.ts";

const NO_COLLECTION = {
  what: "a value that may be no collection",
  fix: "declare its type where it is created, stored or received, because Riven does not believe a cast",
};

/** What a loop needs to know about a collection. */
export interface IterationSource {
  readonly over: NonNullable<ActiveLoop["over"]>;
  readonly leading: readonly Conjunct[];
  /** What decides the number and the order of the elements, besides `over`. */
  readonly inputs: readonly Term[];
  readonly mayHaveHoles: boolean;
  /** Returns the item of the iteration that `element` names, and assumes the conditions under which it exists. */
  enter(element: Term): Value;
}

type View = Pick<Cursor, "yields" | "mode"> | undefined;

export function iterator(
  run: Activation,
  source: Value,
  yields: Cursor["yields"],
  mode: Cursor["mode"],
  keepsLength = false,
): Value {
  const reference = run.local("iterator", run.site("iterator"));
  reference.object.cursor = { source, yields, mode, keepsLength };
  return reference;
}

export function cursorOf(value: Value): Cursor | undefined {
  return value.kind === "local" ? value.object.cursor : undefined;
}

export function append(run: Activation, array: Value, value: Value): void {
  if (array.kind === "local") run.mutate(array.object, { kind: "append", value });
  else run.world.call(run, load(run, array, run.constant("push")), array, [value]);
}

export function arrayOf(run: Activation, values: readonly Value[], tag: string): Value {
  const array = allocate(run, "array", tag);
  for (const value of values) append(run, array, value);
  return array;
}

/** Lists the elements of an array whose length is known. */
export function knownElements(run: Activation, given: Value): readonly Value[] | undefined {
  const value = resolve(run, given);
  if (value.kind === "local") {
    const entries = value.object.kind === "array" ? liveEntries(run, value.object) : undefined;
    return entries?.every(({ kind, conjuncts }) => kind === "append" && conjuncts.length === 0) === true
      ? entries.flatMap(valuesOf)
      : undefined;
  }
  const [tuple, other] = value.kind === "data" && value.bits === 0 ? value.objects : [];
  if (tuple?.kind !== "array" || other !== undefined) return undefined;
  if (!isAsReceived(tuple) || tuple.elements !== NOTHING) return undefined;
  const isFixed = [...tuple.properties.values()].every(({ bits }) => (bits & ABSENT) === 0);
  return isFixed ? [...tuple.properties.keys()].map((_, i) => load(run, value, run.constant(i))) : undefined;
}

/** Executes `for (item of iterable) body(item)`. */
export function forEach(run: Activation, iterable: Value, target: object, body: (item: Value) => void): void {
  const { entry } = run.control;
  const cursor = cursorOf(iterable);
  const span = run.siteOf(iterable.site === undefined && cursor !== undefined ? cursor.source : iterable);
  withSource(run, iterable, span, (source) => {
    const { over, leading } = source;
    const checkpoint = run.checkpoint();
    const changing = collectionsOf(run, iterable);
    const site = cursor?.keepsLength === true && iterable.kind === "local" ? iterable.object.site : undefined;
    repeat(run, { target, span, over, leading }, (element = over.term) => {
      const own = source.enter(element);
      const item = site?.flags.has("mayPassEnd") === true ? run.anyOf([own, run.undefined], [element, over.term]) : own;
      // A comprehension keeps the order of its source, so the reversal must show in whatever this loop builds.
      if (cursor?.backwards === true) run.assume(run.terms.opaque("a reversed order", [element, over.term]), false);
      const index = (): Value =>
        run.data(run.terms.opaque("an index", [element, over.term, ...source.inputs]), primitive(NUMBER));
      if (cursor !== undefined) cursor.position = index;
      if (run.scope !== undefined && run.control.guard.conjuncts.length === entry.conjuncts.length + 1)
        run.scope.guardedAt = undefined;
      if (run.control.reachable) body(item);
    });
    const isChanged = checkUnchanged(run, changing, run.log.since(checkpoint), over.term);
    const visitsNewElements = cursor?.mode !== "dense" && cursor?.mode !== "own";
    const mayFeedItself = isChanged && visitsNewElements;
    if (run.inFunction && mayFeedItself && mayGrow(run, changing, run.log.since(checkpoint))) run.mayNotEnd(span);
    if (cursor !== undefined && (isChanged || source.mayHaveHoles)) cursor.skipped = true;
    if (site !== undefined && isChanged) run.heap.flag(site, "mayPassEnd");
  });
}

/**
 * Tests whether some events change a collection outside the state. Senders evaluate functions to route messages, and
 * must not hang.
 */
export function mayGrow(run: Activation, collections: readonly Value[], events: readonly Event[]): boolean {
  const sites = collections.flatMap((collection) => objectsOf(run, collection)).filter(({ kind }) => kind !== "bytes");
  return events.some((event) =>
    event.kind === "mutate"
      ? sites.includes(event.object.site)
      : event.kind === "accessWithoutPath" && event.writes && event.objects.some((written) => sites.includes(written)),
  );
}

/** Lists the collections behind a value, which may be an iterator or a choice of iterators. */
function collectionsOf(run: Activation, value: Value): readonly Case[] {
  return leavesOf(run.terms, resolve(run, value)).flatMap((leaf) => {
    const cursor = cursorOf(leaf);
    return cursor === undefined ? [leaf] : collectionsOf(run, cursor.source);
  });
}

/** Handles a loop that changes the collection over which it runs. Returns whether it may. */
function checkUnchanged(run: Activation, collections: readonly Case[], events: readonly Event[], over: Term): boolean {
  let isChanged = false;
  for (const event of events) {
    for (const { object } of collections.filter((collection) => collection.kind === "local")) {
      // Once the body has stored the collection, its changes no longer appear in the log that the loop has read.
      const isStored = event.kind === "assign" && event.binding === object.stored && isWritten(object.site);
      if (!isStored && !(event.kind === "mutate" && event.object === object)) continue;
      run.heap.leaveToHeap(object.site);
      isChanged = true;
    }
    isChanged ||= event.kind === "accessWithoutPath" && event.writes;
    if (event.kind !== "effect" || event.action.kind !== "write" || over.kind !== "read") continue;
    const { cell, operation } = event.action;
    const key = cell.keys[over.cell.keys.length];
    const isSameCollection =
      cell.field === over.cell.field &&
      cell.keys.length <= over.cell.keys.length + 1 &&
      over.cell.keys.every((step, i) => mayEqual(step, cell.keys[i]));
    if (!isSameCollection || collections.every(({ kind }) => kind === "local")) continue;
    isChanged = true;
    const isOwn = key?.kind === "element" && key.of === over;
    if (!isOwn && operation !== "increment")
      run.inexact("a loop that may change other entries of its own collection", event.span);
  }
  return isChanged;
}

/** Calls `use` with the source of a loop, on the paths on which the collection may have elements. */
export function withSource(run: Activation, iterable: Value, span: Span, use: (source: IterationSource) => void): void {
  const cursor = cursorOf(iterable);
  let isReused = false;
  if (cursor !== undefined && iterable.kind === "local") {
    const why = "an iterator that is used more than once";
    const { site, scope, mustNotChange } = iterable.object;
    // A later use may run first, in a continuation, or inside the loop of the first use.
    if (cursor.used === true || scope !== run.scope || mustNotChange === true) run.heap.flag(site, "shared");
    isReused = site.flags.has("shared");
    cursor.used = true;
    // No term describes the position, so it could hide an input of the initialisation.
    if (isReused && run.phase !== "handler") return use(unknownSource(run.giveUp(why)));
    if (isReused) run.inexact(why);
    run.record({ kind: "otherSideEffect", creationTime: iterable.object.creationTime, objects: [site] });
  }
  const collection = resolve(run, required(run, cursor?.source ?? iterable));
  const filled = leavesOf(run.terms, collection).filter(
    (leaf) => leaf.kind === "data" || leaf.object.kind === "iterator" || liveEntries(run, leaf.object).length > 0,
  );
  const [only, other] = filled;
  const kinds =
    only?.kind === "data"
      ? new Set(only.objects.map(({ kind, handle }) => handle ?? kind)).size + Math.sign(only.bits)
      : 1;
  const useAlternative = (alternative: Case, receive: (source: IterationSource) => void): void => {
    if (cursorOf(alternative) !== undefined) return withSource(run, alternative, span, receive);
    const method = cursor === undefined ? libraryIterator(run, alternative) : undefined;
    if (method !== undefined) return withSource(run, run.world.call(run, method, alternative, []), span, receive);
    const source = sourceOf(run, alternative, cursor, span);
    if (source !== undefined) receive(source);
  };
  // A used iterator yields only some of the elements, so the collection's term does not describe the loop.
  if (other === undefined && kinds <= 1 && !isReused) {
    dispatch(run, collection, (alternative) => {
      useAlternative(alternative, use);
      return run.undefined;
    });
    return;
  }
  // The body runs once for all alternatives, so that each statement has one set of effects.
  const sources: IterationSource[] = [];
  const content = dispatch(run, collection, (alternative) => {
    const before = sources.length;
    useAlternative(alternative, (source) => sources.push(source));
    return run.data(
      run.terms.opaque(
        "a collection",
        sources.slice(before).flatMap(({ over, inputs }) => [over.term, ...inputs]),
      ),
      primitive(STRING),
    );
  });
  const term = peek(run, content);
  if (sources.length === 0 || !run.control.reachable) return;
  use({
    over: { term, fixed: false, ofArray: false, isOwnRead: false },
    leading: [],
    inputs: [],
    mayHaveHoles: sources.some((source) => source.mayHaveHoles),
    enter: (element) =>
      run.anyOf(
        sources.map((source) => sample(run, source, [element])),
        [element],
      ),
  });
}

/** Returns the method that a loop calls on an instance of the library, such as `URLSearchParams`. */
function libraryIterator(run: Activation, value: Case): Value | undefined {
  const [first] = value.kind === "data" ? value.objects : [];
  if (first?.kind !== "instance" || typeof first.prototype !== "string") return undefined;
  const name = `${first.prototype}.prototype.${ITERATOR_KEY}`;
  return findRow(name) === undefined ? undefined : libraryValue(run, name);
}

/** Returns some item of a source. `inputs` decide which. */
export function sample(run: Activation, source: IterationSource, inputs: readonly Term[]): Value {
  const element = run.terms.opaque("some element", [source.over.term, ...source.inputs, ...inputs]);
  return withGuard(run, run.control.guard, () => source.enter(element));
}

function pair(run: Activation, yields: Cursor["yields"], key: () => Value, value: () => Value): Value {
  if (yields === "keys") return key();
  return yields === "values" ? value() : arrayOf(run, [key(), value()], "entry");
}

/** Returns undefined if the collection is certainly empty, or is none. */
function sourceOf(run: Activation, collection: Case, view: View, span: Span): IterationSource | undefined {
  const kind = kindOf(collection);
  const [first] = collection.kind === "data" ? collection.objects : [];
  const isText = collection.kind === "data" && (collection.bits & STRING) !== 0;
  const hasElements = isText || kind === "array" || kind === "bytes";
  if (first !== undefined && isIsolated(first)) return entrySource(run, run.world.useEntry(run, [collection]));
  if (first?.escape !== undefined && kind === "foreign") return unknownSource(useEscaped(run, first.escape));
  if (collection.kind === "data" && first?.prototype === GENERATOR && view === undefined)
    return generatorSource(run, collection);
  if (view?.mode === "own" && isError(collection))
    return unknownSource(unanalysed(run, "the properties of an error", [collection]));
  if (view?.mode === "own" && kind !== "record" && !hasElements) {
    const isMapOrSet = kind === "map" || kind === "set";
    const hasNoProperties = kind === undefined || isMapOrSet || first?.prototype === "Date";
    if (hasNoProperties) return undefined;
    return unknownSource(unanalysed(run, "the properties of a value that is not plain data", [collection]));
  }
  if (first?.handle?.kind === "peers" && view === undefined) return peersSource(run, first);
  const yieldsEntries = view?.mode !== "dense" && (kind === "map" || kind === "set");
  const isIterable = hasElements || yieldsEntries;
  if (view?.mode !== "own" && !isIterable) {
    if (view !== undefined || (kind !== undefined && !lacksIterator(collection))) {
      const [what = NO_COLLECTION] = objectsOf(run, collection).map(describeBuiltInMethod);
      return unknownSource(unanalysed(run, consequence("a loop over", what), [collection]));
    }
    run.fail("the value may not be iterable, and then this throws");
    return undefined;
  }
  if (collection.kind === "data" && collection.objects.some((object) => object === run.instance.root))
    return unknownSource(unanalysed(run, "the properties of `this`", [collection]));
  const settled = {
    yields: view?.yields ?? (kind === "map" ? "entries" : "values"),
    mode: view?.mode ?? "iterable",
  } as const;
  return collection.kind === "local"
    ? localSource(run, collection.object, settled, span)
    : heapSource(run, collection, settled, span);
}

/** Tests whether a loop over an object certainly throws. */
export function lacksIterator(value: Case): boolean {
  const prototype = value.kind === "local" ? value.object.prototype : value.objects[0]?.prototype;
  return (prototype === "Object" || prototype === "Date") && !mayHaveOwnIterator(value);
}

/** Tests for the prototype of a class that declares an iterator, which is itself iterable. */
export function mayHaveOwnIterator(value: Case): boolean {
  const names =
    value.kind === "local"
      ? value.object.log.map((entry) => (entry.kind === "put" ? nameOf(entry.key) : undefined))
      : value.objects.flatMap(({ properties }) => [...properties.keys()]);
  return names.some((name) => name?.startsWith(WELL_KNOWN) === true);
}

/** The items of an isolated entry differ from each other, so each needs a term of its own. */
function entrySource(run: Activation, items: Data): IterationSource {
  const enter = (element: Term): Value => run.data(run.terms.opaque("some element", [element, items.term]), items);
  return { ...unknownSource(items), enter };
}

function unknownSource(unknown: Data): IterationSource {
  return {
    over: { term: unknown.term, fixed: false, ofArray: false, isOwnRead: false },
    leading: [],
    inputs: [],
    mayHaveHoles: false,
    enter: () => unknown,
  };
}

function generatorSource(run: Activation, generator: Data): IterationSource | undefined {
  resumeGenerator(run, generator);
  const values = generator.objects.map(({ elements }) => elements).reduce(union);
  return isEmpty(values) ? undefined : { ...unknownSource(generator), enter: () => held(run, values) };
}

/** Accounts for the exceptions of a generator's body; see interpreter/generators.ts. */
export function resumeGenerator(run: Activation, { objects }: Data): void {
  const why = "a step of a generator";
  run.inexact(why);
  inspect(run, objects, undefined);
  run.mayThrow("the generator may throw");
  const fail = (): Value => {
    run.exit(undefined, held(run, objects.map(({ keys }) => keys).reduce(union)), run.span);
    return run.never;
  };
  branch(run, run.terms.unknown(why), () => run.undefined, fail);
}

function peersSource(run: Activation, peers: HeapObject): IterationSource {
  const over = { term: peersTerm(run, peers, "ids"), fixed: true, ofArray: false, isOwnRead: false };
  return {
    over,
    leading: [],
    inputs: [],
    mayHaveHoles: false,
    enter: (element) => memberOf(run, peers, element, element.kind === "element"),
  };
}

function heapSource(
  run: Activation,
  given: Data,
  { yields, mode }: NonNullable<View>,
  span: Span,
): IterationSource | undefined {
  const { terms, heap } = run;
  const container = { ...given, objects: variantsOf(run, given) };
  const { objects, location } = container;
  const kind = objects[0]?.kind;
  const all = (type: (object: HeapObject) => Type): Type => objects.map(type).reduce(union, NOTHING);
  const isKeyed = kind === "map" || kind === "set";
  const keys = isKeyed ? all((object) => object.keys) : primitive(mode === "own" ? STRING : NUMBER);
  const holes = kind === "array" && objects.some(({ elements }) => (elements.bits & ABSENT) !== 0);
  const storedValues = (): Type => {
    if (kind === undefined) return primitive(STRING);
    if (kind === "array" && mode !== "own") return present(all((array) => heap.lookupIndexed(array)));
    return kind === "set" ? keys : present(all((object) => heap.lookup(object, undefined)));
  };
  const stored = storedValues();
  // An array of nothing but holes still needs its loop, from which a copy takes its length.
  const values =
    holes && (mode === "iterable" || isEmpty(stored)) ? loaded({ ...stored, bits: stored.bits | ABSENT }) : stored;
  if (values.objects.some((object) => object.kind === "accessor"))
    return unknownSource(unanalysed(run, "the properties of an object with a getter", [container]));
  const { term } =
    kind === undefined
      ? container
      : query(run, container, { aspect: "order", type: container, pure: (whole) => whole, span });
  if (isEmpty(values)) return undefined;
  const isCell = isState(run, location);
  const isDenseArray = kind === "array" && !holes && objects.every(({ flags }) => !flags.has("alteredByCodec"));
  const yieldsElements = yields === "values" && mode !== "own";
  const ofArray = !isCell && isDenseArray && yieldsElements;
  const over = { term, fixed: term.kind === "configuration", ofArray, isOwnRead: isCell };
  const enter = (element: Term): Value => {
    if (holes && mode !== "iterable" && !isCell) run.assume(terms.opaque("a hole", [element]), true, span);
    if (isCell) {
      const key = (): Value =>
        run.data(mode === "own" && kind !== "record" ? terms.pure("String", [element]) : element, keys);
      const value = (): Value =>
        kind === "set"
          ? key()
          : query(run, container, { key: element, aspect: "value", type: values, pure: (whole) => whole, span });
      return pair(run, yields, key, value);
    }
    const isPair = kind === "map" || kind === "record";
    const own = keyOfElement(run, kind, element, term);
    const key = (): Value => run.data(own, keys);
    return pair(run, yields, key, () =>
      run.data(
        isPair ? terms.pure(propertyOperator("1"), [element]) : element,
        values,
        location && { ...location, path: [...location.path, own] },
      ),
    );
  };
  return { over, leading: [], inputs: [], mayHaveHoles: holes, enter };
}

/** Returns the term of the key under which a collection outside the state holds an element. */
function keyOfElement({ terms }: Activation, kind: ObjectKind | undefined, element: Term, collection: Term): Term {
  if (kind === "map" || kind === "record") return terms.pure(propertyOperator("0"), [element]);
  return kind === "set" ? element : terms.opaque("an index", [element, collection]);
}

function localSource(
  run: Activation,
  object: LocalObject,
  view: NonNullable<View>,
  span: Span,
): IterationSource | undefined {
  const { terms } = run;
  const entries = liveEntries(run, object).filter((entry) => entry.kind !== "put" || entry.hidden !== true);
  if (entries.length === 0) return undefined;
  const reference = { kind: "local", object } as const;
  if (mayBeRole(run, reference))
    return unknownSource(
      unanalysed(run, "the properties of the role itself, to which a component adds its own", [reference]),
    );
  if (
    entries.some((entry) => valuesOf(entry).some((value) => value.kind !== "choice" && kindOf(value) === "accessor"))
  ) {
    return unknownSource(unanalysed(run, "the properties of an object with a getter", [reference]));
  }
  const fused = fuse(run, object, entries, view, span);
  if (fused !== undefined) return fused;
  const content = peek(run, reference);
  // In a guard, a sorted list marks the order of a fused loop, and is not a loop of its own.
  const term =
    content.kind === "pure" && content.op === ".toSorted" ? terms.opaque("a sorted list", [content]) : content;
  const holes = object.kind === "array" && mayHaveHoles(entries);
  const isPair = object.kind === "map" || object.kind === "record";
  const enter = (element: Term): Value => {
    if (holes && view.mode !== "iterable") run.assume(terms.opaque("a hole", [element]), true, span);
    const keyTerm = keyOfElement(run, object.kind, element, term);
    const key = (): Value => run.data(keyTerm, keysOf(object, entries, view));
    const value = (): Value => {
      if (object.kind === "set") return key();
      const inputs = [element, ...layoutOf(entries)];
      const all = entries.flatMap((entry) => heldBy(run, entry).map((part) => pick(run, loopsOf(entry), part, inputs)));
      if (holes && view.mode === "iterable") all.push(run.undefined);
      const leaves = all.flatMap((candidate) => leavesOf(terms, candidate));
      // An immutable value is the element itself, whichever entry it comes from.
      const plain = leaves.filter((leaf): leaf is Data => leaf.kind === "data" && leaf.location === undefined);
      const merged = run.data(
        isPair ? terms.pure(propertyOperator("1"), [element]) : element,
        present(plain.reduce<Type>(union, NOTHING)),
      );
      return run.anyOf([merged, ...leaves.filter((leaf) => !plain.includes(leaf as Data))], inputs);
    };
    return pair(run, view.yields, key, value);
  };
  const yieldsElements = object.kind === "array" && view.yields === "values" && view.mode !== "own";
  const isPlainList = yieldsElements && !holes && entries.every((entry) => valuesOf(entry).every(isPrimitive));
  return {
    over: { term, fixed: false, ofArray: isPlainList, isOwnRead: false },
    leading: [],
    inputs: [],
    mayHaveHoles: holes,
    enter,
  };
}

function keysOf({ kind }: LocalObject, entries: readonly LoggedWrite[], { mode }: NonNullable<View>): Type {
  if (kind !== "map" && kind !== "set") return primitive(mode === "own" ? STRING : NUMBER);
  const keysIn = (entry: LoggedWrite): Type => {
    if (entry.kind === "put") return entry.key;
    return entry.kind === "havoc" ? entry.keys : NOTHING;
  };
  return entries.map(keysIn).reduce(union, NOTHING);
}

function heldBy(run: Activation, entry: LoggedWrite): readonly Value[] {
  if (entry.kind !== "spread") return valuesOf(entry);
  const type = present(entry.source.objects.map((object) => run.heap.lookup(object, undefined)).reduce(union, NOTHING));
  return [copied(run, entry.source, run.data(run.terms.opaque("some key", [entry.source.term]), NOTHING), type)];
}

/** Returns the source of the loop that has built a collection, if a single loop over another collection has. */
function fuse(
  run: Activation,
  object: LocalObject,
  entries: readonly LoggedWrite[],
  view: NonNullable<View>,
  span: Span,
): IterationSource | undefined {
  const { terms } = run;
  const [entry, sort, other] = entries;
  if (entry === undefined) return undefined;
  const [loop, nested] = loopsOf(entry);
  const isOneCompleteLoop = nested === undefined && loop?.stopped === undefined;
  if (loop?.element === undefined || !isOneCompleteLoop || other !== undefined) return undefined;
  if (sort !== undefined && (sort.kind !== "sort" || sort.conjuncts.length > 0)) return undefined;
  // The keys of the state are distinct, so a collection under those keys has lost no entry to a duplicate. A record
  // would list its integer keys first, and not in the order of the loop.
  const keepsOrder = object.kind === "map" || object.kind === "set";
  const isUnderLoopKey = entry.kind === "put" && entry.key.term === loop.element;
  const isOverStateKeys = loop.element.of.kind === "read" && loop.element.of.cell.aspect !== "value";
  const isDistinct = keepsOrder && isUnderLoopKey && isOverStateKeys;
  if (!(entry.kind === "append" && view.mode !== "own") && !isDistinct) return undefined;
  const position = entry.conjuncts.findIndex(({ iteration }) => iteration === loop);
  const sorted =
    sort === undefined
      ? []
      : [{ ...conjunct(terms, peek(run, { kind: "local", object }), false, span), ofLoop: true as const }];
  const inputs = layoutOf(entries);
  return {
    over: { term: loop.element.of, fixed: loop.fixed, ofArray: loop.ofArray, isOwnRead: false },
    leading: [...sorted, ...entry.conjuncts.slice(0, position).map((outer) => ({ ...outer, span }))],
    inputs,
    mayHaveHoles: false,
    enter(element) {
      const rename = renaming(run, loop, element, [element]);
      run.control.guard = assume(
        terms,
        run.control.guard,
        ...entry.conjuncts.slice(position + 1).map((inner) => rename.conjunct(inner, span)),
      );
      const key = (): Value =>
        entry.kind === "put"
          ? rename.value(entry.key)
          : run.data(terms.opaque("an index", [element, ...inputs]), primitive(NUMBER));
      return pair(run, view.yields, key, () =>
        object.kind === "set" ? key() : rename.value(valuesOf(entry)[0] ?? run.never),
      );
    },
  };
}
