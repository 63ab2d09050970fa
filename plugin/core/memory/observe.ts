/**
 * Describes a value that code uses as a whole, as a send or a library function does. It decides which term stands for
 * the content, and what lies inside: state, cycles, or objects that the codec cannot send.
 *
 * The term of this list is exactly `[m.id, m.to]`:
 *
 *     const ids = [m.id, m.to];
 *     from.got({ text: ids.join() });
 *
 * That of this one is opaque, and only lists `m.id` and `m.to` as its inputs, because no term expresses the change:
 *
 *     const ids = [m.id, m.to];
 *     ids.shift();
 *     from.got({ text: ids.join() });
 */
import { cached } from "../../model/lookUp.ts";
import type { Operator } from "../../model/operator.ts";
import type { Reason } from "../../model/reason.ts";
import type { ValueFacts } from "../../model/effect.ts";
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { flatten, leavesOf, referentsOf } from "../domain/choices.ts";
import { termOfConjunct, type Conjunct } from "../domain/guard.ts";
import {
  defaultPrototype,
  isComputed,
  isNested,
  isNode,
  isOfApplication,
  isRepeated,
  isValueLike,
  reachable,
  type HeapObject,
  type Name,
} from "../domain/heap.ts";
import { ABSENT, NOTHING, NULLISH, NUMBER, PRIMITIVE, union, type Type } from "../domain/types.ts";
import {
  bitsOf,
  isPrimitive,
  valuesOf,
  type Data,
  type LoggedWrite,
  type LocalObject,
  type Value,
} from "../domain/values.ts";
import type { Activation } from "./activation.ts";
import { layoutOf, liveEntries, lookup, mayHaveHoles, nameOf, resolve } from "./locals.ts";
import { fieldOf, isState, query } from "./state.ts";
import {
  describeBuiltInMethod,
  hasConversion,
  isClassObserved,
  isDataInstance,
  prototypesOf,
} from "../domain/classes.ts";

/** Returns the term of a value's content, and records a read of each part of the state in it. */
export function observe(run: Activation, value: Value): Term {
  return describe({ run, enclosing: new Set(), known: new Map() }, value, run.span);
}

/** Returns the term of a value without reading the state. An object of the state is named by the read that found it. */
export function peek(run: Activation, value: Value): Term {
  return describe({ run, enclosing: new Set(), known: new Map() }, value, undefined);
}

/**
 * Returns the term of an operand. A function can tell more than the codec does: classes, hidden properties and the
 * order of keys. Operands that differ in those must not have equal terms, or one call would seem to decide the result
 * of the other.
 */
export function operandTerm(run: Activation, value: Value, reads: boolean): Term {
  return describe(
    { run, enclosing: new Set(), known: new Map(), isOperand: true },
    value,
    reads ? run.span : undefined,
  );
}

interface Walk {
  readonly run: Activation;
  readonly isOperand?: true;
  readonly enclosing: Set<LocalObject>;
  readonly known: Map<LocalObject, Term>;
}

/** @param within The expression to which reads are attributed. Undefined if the walk does not read. */
function describe(walk: Walk, given: Value, within: Span | undefined, isResolved = false): Term {
  const { run } = walk;
  const value = isResolved ? given : resolve(run, given);
  const span = within && run.siteOf(value, within);
  switch (value.kind) {
    case "choice": {
      if (value.size === 0) return flatten(run.terms, value).term;
      const [yes, no] = [describe(walk, value.yes, span, true), describe(walk, value.no, span, true)];
      // Objects with equal content may differ in class or identity, so whatever uses them still depends on the
      // condition.
      return yes === no ? run.terms.pure("?:", [value.on, yes, no]) : run.terms.select(value.on, yes, no);
    }
    case "data": {
      if (span === undefined || value.objects.length === 0) return value.term;
      if (value.objects.some((object) => object === run.instance.root))
        return run.giveUp("`this` as a value", span).term;
      const aspect = value.objects.every(
        ({ kind, elements }) => kind === "bytes" || (kind === "record" && elements === NOTHING),
      )
        ? "value"
        : "order";
      return query(run, value, { aspect, type: value, pure: (term) => term, deep: true, span }).term;
    }
    case "local": {
      const { object } = value;
      if (walk.enclosing.has(object)) return run.terms.opaque("a cyclic object", []);
      walk.enclosing.add(object);
      const term = walk.known.get(object) ?? describeLocal(walk, object, span);
      walk.enclosing.delete(object);
      walk.known.set(object, term);
      return term;
    }
  }
}

function describeLocal(walk: Walk, object: LocalObject, span: Span | undefined): Term {
  const { run } = walk;
  const { terms } = run;
  const entries = liveEntries(run, object);
  const termOf = (value: Value): Term => describe(walk, value, span);
  const inexpressible = (): Term => {
    const parts = entries.flatMap((entry) => partsOf(run, entry));
    return terms.opaque("a changed object", [
      ...layoutOf(entries),
      ...parts.map(termOf),
      ...(object.cursor ? [termOf(object.cursor.source)] : []),
    ]);
  };
  if (object.whole?.length === object.log.length && entries.every((entry) => valuesOf(entry).every(isPrimitive)))
    return object.whole.term;
  const itemOf = (op: Operator, entry: LoggedWrite): Term => {
    const value = entry.kind === "put" || entry.kind === "append" ? termOf(entry.value) : terms.literal(undefined);
    if (entry.kind !== "put") return value;
    return op === "set" ? entry.key.term : terms.pure("entry", [keyOf(entry.key), value]);
  };
  const list = (op: Operator, items: readonly LoggedWrite[]): Term =>
    terms.pure(
      op,
      items.map((entry) => {
        const item = itemOf(op, entry);
        if (entry.conjuncts.length === 0) return item;
        return terms.pure("when", [item, ...entry.conjuncts.flatMap((test) => conditionsOf(run, test))]);
      }),
    );
  switch (object.kind) {
    case "array": {
      const last = entries.at(-1);
      const sort = last?.kind === "sort" && last.conjuncts.length === 0 ? last : undefined;
      const items = sort === undefined ? entries : entries.slice(0, -1);
      if (items.some(({ kind }) => kind !== "append")) return inexpressible();
      const unsorted = copiedArray(items) ?? list("array", items);
      return sort === undefined
        ? unsorted
        : terms.pure(".toSorted", sort.by === undefined ? [unsorted] : [unsorted, sort.by]);
    }
    case "map":
    case "set":
      return entries.every(({ kind }) => kind === "put") ? list(object.kind, entries) : inexpressible();
    case "record":
      if (walk.isOperand === true && !isPlainRecord(object, entries)) return inexpressible();
      return (
        describeRecord(walk, object, entries, termOf, (optional) => list("record", optional)) ??
        (entries.every(({ kind }) => kind === "put") ? list("record", entries) : inexpressible())
      );
    default:
      return inexpressible();
  }
}

function isPlainRecord({ prototype }: LocalObject, entries: readonly LoggedWrite[]): boolean {
  const spreadsFirst = entries.every(
    ({ kind }, i) => kind !== "spread" || i === 0 || entries[i - 1]?.kind === "spread",
  );
  return (
    prototype === "Object" && spreadsFirst && entries.every((entry) => entry.kind !== "put" || entry.hidden !== true)
  );
}

/** A record converts its keys anyway, and distinct numbers remain distinct. */
function keyOf({ term, bits }: Data): Term {
  return (bits & ~NUMBER) === 0 && term.kind === "pure" && term.op === "String" ? (term.args[0] ?? term) : term;
}

/** Returns the array that a log copies element by element. */
function copiedArray([only, other]: readonly LoggedWrite[]): Term | undefined {
  if (only?.kind !== "append" || other !== undefined || only.conjuncts.length !== 1) return undefined;
  const loop = only.conjuncts[0]?.iteration;
  const visitsWholeArray = loop?.ofArray === true && loop.stopped === undefined && loop.closed;
  if (!visitsWholeArray) return undefined;
  const { value } = only;
  if (value.kind !== "data" || value.term !== loop.element) return undefined;
  return value.location === undefined && !mayChange(value) ? loop.element.of : undefined;
}

/** Tests whether the content of a value may differ from the one that its term denotes. */
function mayChange({ objects }: Type): boolean {
  return [...reachable(objects)].some(
    ({ written, drawn, escape }) => written.size > 0 || (drawn ?? escape) !== undefined,
  );
}

/** Lists the properties that a rest pattern copies, if every source has exactly those. */
function namesOfRest({
  source: { objects },
  except,
}: Extract<LoggedWrite, { readonly kind: "spread" }>): readonly string[] | undefined {
  const names = [...new Set(objects.flatMap(({ properties }) => [...properties.keys()]))].filter(
    (name) => !except.includes(name),
  );
  const hasExactly = ({ kind, elements, flags, escape, properties }: HeapObject): boolean => {
    const mayHaveOthers = elements !== NOTHING || escape !== undefined || flags.has("open");
    if (kind !== "record" || mayHaveOthers) return false;
    return names.every((name) => ((properties.get(name)?.bits ?? ABSENT) & ABSENT) === 0);
  };
  return objects.every(hasExactly) ? names : undefined;
}

/** Describes a record whose property names are constant. Those that some paths omit form a last spread. */
function describeRecord(
  { run, isOperand }: Walk,
  object: LocalObject,
  entries: readonly LoggedWrite[],
  termOf: (value: Value) => Term,
  spreadOf: (optional: readonly LoggedWrite[]) => Term,
): Term | undefined {
  const optional: LoggedWrite[] = [];
  const keys = new Map<string, Data>();
  const spreads: Data[] = [];
  for (const entry of entries) {
    const isCertain = entry.conjuncts.length === 0;
    if (entry.kind === "spread") {
      if (!isCertain || optional.length > 0) return undefined;
      if (entry.except.length === 0) {
        spreads.push(entry.source);
        continue;
      }
      const rest = isOperand === true ? undefined : namesOfRest(entry);
      if (rest === undefined) return undefined;
      for (const own of rest) keys.set(own, run.constant(own));
      continue;
    }
    if (entry.kind !== "put") return undefined;
    const name = nameOf(entry.key);
    if (name === undefined) return undefined;
    if (isCertain || keys.has(name)) keys.set(name, entry.key);
    // An operand's term must give the order of its properties.
    else if (isOperand === true) return undefined;
    else optional.push(entry);
  }
  if (optional.length > 0 && keys.size === 0) return undefined;
  // The objects in a spread are shared with its source, so their content is that of now, not that of the copy.
  const current = spreads.map((source) => {
    const changing = nested(run, source).filter(mayChange);
    const names = [...(source.objects[0]?.properties.keys() ?? [])].filter((name) => {
      const type = source.objects.map((original) => run.heap.lookup(original, name)).reduce(union);
      if (changing.length === 0 || isOperand === true) return false;
      return (type.bits & ABSENT) === 0 && mayChange(type);
    });
    const isNamed = names.length === changing.length && source.objects.every(({ elements }) => elements === NOTHING);
    if (isNamed) for (const name of names) keys.set(name, run.constant(name));
    return changing.length === 0 || isNamed
      ? source.term
      : run.terms.opaque("a shallow copy", [source.term, ...changing.map(termOf)]);
  });
  return run.terms.record(
    optional.length === 0 ? current : [...current, spreadOf(optional)],
    [...keys].map(([name, key]) => [name, termOf(lookup(run, object, key, () => run.undefined).value)]),
  );
}

/** Lists the objects that a spread shares with its source. */
export function nested(run: Activation, source: Data): readonly Data[] {
  const names = new Set(source.objects.flatMap(({ properties }) => [...properties.keys()]));
  const part = (key: Term, type: Type): readonly Data[] =>
    type.objects.length === 0
      ? []
      : [
          run.data(
            run.terms.pure("[]", [source.term, key]),
            { ...type, bits: type.bits & ~ABSENT },
            source.location && { ...source.location, path: [...source.location.path, key] },
          ),
        ];
  const elements = source.objects.map((object) => object.elements).reduce(union, NOTHING);
  return [
    ...[...names].flatMap((name) =>
      part(
        run.terms.literal(name),
        source.objects.map(({ properties }) => properties.get(name) ?? NOTHING).reduce(union),
      ),
    ),
    ...(elements.objects.length === 0 ? [] : part(run.terms.opaque("any key", [source.term]), elements)),
  ];
}

function conditionsOf({ terms }: Activation, conjunct: Conjunct): readonly Term[] {
  const stopped = conjunct.iteration?.stopped;
  return [termOfConjunct(terms, conjunct), ...(stopped === undefined ? [] : [terms.not(stopped)])];
}

/** Everything that a value is or contains. */
export interface Contents {
  /** The primitives strictly inside. */
  readonly bits: number;
  readonly locals: ReadonlySet<LocalObject>;
  readonly objects: ReadonlySet<HeapObject>;
  /** The kinds of the objects strictly inside. */
  readonly inner: readonly (LocalObject | HeapObject)[];
  /** The heap values that the value is, or that its local objects hold. */
  readonly data: readonly Data[];
  /** Those of them that have a location in the state. */
  readonly located: readonly Data[];
  readonly mayBeCyclic: boolean;
  readonly hasHoles: boolean;
}

export function contentsOf(run: Activation, value: Value): Contents {
  const [locals, enclosing] = [new Set<LocalObject>(), new Set<LocalObject>()];
  const data: Data[] = [];
  const inner = new Set<LocalObject | HeapObject>();
  let [bits, mayBeCyclic, hasHoles] = [0, false, false];
  const visit = (held: Value, isInner: boolean): void => {
    for (const leaf of leavesOf(run.terms, resolve(run, held))) {
      if (isInner) for (const part of leaf.kind === "data" ? leaf.objects : [leaf.object]) inner.add(part);
      if (leaf.kind === "data") {
        data.push(leaf);
        if (isInner) bits |= leaf.bits;
      } else if (enclosing.has(leaf.object)) mayBeCyclic = true;
      else if (!locals.has(leaf.object)) visitLocal(leaf.object);
    }
  };
  const visitLocal = (object: LocalObject): void => {
    locals.add(object);
    enclosing.add(object);
    hasHoles ||= object.kind === "array" && mayHaveHoles(object.log);
    for (const entry of object.log) {
      const keys = entry.kind === "put" && object.kind !== "record" && object.kind !== "array" ? [entry.key] : [];
      for (const part of [...valuesOf(entry), ...keys]) visit(part, true);
      if (entry.kind === "havoc") visit(run.data(entry.by, entry.keys), true);
      if (entry.kind !== "spread") continue;
      for (const part of nested(run, entry.source)) visit(part, true);
      for (const source of entry.source.objects) bits |= run.heap.lookup(source, undefined).bits & ~ABSENT;
    }
    enclosing.delete(object);
  };
  visit(value, false);
  const objects = reachable(data.flatMap((leaf) => leaf.objects));
  for (const object of objects) {
    const parts = [object.elements, object.keys, ...object.properties.values()];
    bits = parts.reduce((all, type) => all | type.bits, bits);
    // The properties that a type does not declare may hold any primitive, such as a bigint that JSON refuses.
    if (object.flags.has("open")) bits |= run.heap.lookup(object, undefined).bits;
    for (const type of parts) for (const part of type.objects) inner.add(part);
    hasHoles ||= object.kind === "array" && (object.elements.bits & ABSENT) !== 0;
    mayBeCyclic ||= mayCloseCycle(object) && reachable(parts.flatMap((type) => type.objects)).has(object);
  }
  return {
    bits: bits & ~ABSENT,
    locals,
    objects,
    inner: [...inner],
    data,
    located: data.filter(({ location }) => location !== undefined),
    mayBeCyclic,
    hasHoles,
  };
}

/** Validated, restored and parsed values have no cycle, nor has a clone of such a value, until a store closes one. */
function mayCloseCycle({ flags, origin, written }: HeapObject): boolean {
  const isDecoded = origin === "message" || origin === "restored" || flags.has("parsed");
  const beginsAcyclic = isDecoded || (flags.has("cloned") && !flags.has("cyclic"));
  const aliasMayClose = flags.has("shared") && (written.size > 0 || !beginsAcyclic);
  const copyMayClose = flags.has("describedTwice") && (written.size > 0 || flags.has("cyclic"));
  return aliasMayClose || copyMayClose;
}

const DESCRIPTIONS: { readonly [kind in HeapObject["kind"]]?: string } = {
  function: "a function",
  accessor: "a getter or a setter",
  iterator: "an iterator",
  promise: "a promise",
  timeout: "a timer",
  regexp: "a regular expression",
  instance: "an instance of a class",
  foreign: "a value that is not known to be plain data",
};

/** Names an object on which the codec throws. */
export function unencodable(object: LocalObject | HeapObject): string | undefined {
  const heapObject = "site" in object ? object.site : object;
  if (isOfApplication(heapObject)) return "a handle";
  if (object.kind === "handle") return isNode(heapObject) ? "a reference to a node" : "a part of the runtime";
  if (object.kind === "bytes" || (object.kind === "instance" && object.prototype === "Date")) return undefined;
  const isPlain =
    [defaultPrototype(object.kind), undefined].some((prototype) => prototype === object.prototype) ||
    isDataInstance(object);
  const keys =
    "site" in object ? object.log.flatMap((entry) => (entry.kind === "put" ? [entry.key] : [])) : [object.keys];
  if (keys.some(({ objects }) => objects.length > 0)) return "a collection whose keys are objects";
  return DESCRIPTIONS[object.kind] ?? (isPlain ? undefined : "an instance of a class");
}

/** Names a part of a value that makes the codec throw. */
export function encodingFailure({ locals, objects, mayBeCyclic, hasHoles }: Contents): string | undefined {
  if (mayBeCyclic) return "a cyclic object";
  const part = [...locals, ...objects].map(unencodable).find((why) => why !== undefined);
  return part ?? (hasHoles ? "an array with holes" : undefined);
}

/** Names an object whose conversion to a primitive could run code of the program. */
export function codeWithin({ locals, objects }: Contents): Reason | undefined {
  const runsCode = (object: LocalObject | HeapObject): boolean =>
    ["function", "accessor", "iterator"].includes(object.kind) || hasConversion(object);
  const found = [...locals, ...objects].find(runsCode);
  if (found === undefined) return undefined;
  if ("flags" in found && found.flags.has("untyped") && found.flags.has("pureResult"))
    return {
      what: "a value that may be a function, because the result type of a `pure` function is generic, `any` or `unknown`",
      fix: "declare that result with concrete types",
    };
  return describeBuiltInMethod(found) ?? DESCRIPTIONS[found.kind] ?? "an instance of a class";
}

/**
 * Lists the properties of a value that a forward must not read in advance: those that may have a getter and, unless the
 * whole value is data, those that may hold an object. Returns undefined if that may be any property.
 */
export function unsafeColumnsOf(run: Activation, value: Value, isData: boolean): readonly string[] | undefined {
  const objectsOf = (part: Value): readonly (LocalObject | HeapObject)[] => referentsOf(run.terms, part);
  const isUnsafe = ({ kind }: LocalObject | HeapObject): boolean => !isData || kind === "accessor";
  const writtenBy = (entry: LoggedWrite): readonly Name[] => {
    if (entry.kind === "spread") return entry.source.objects.flatMap(own);
    if (!valuesOf(entry).flatMap(objectsOf).some(isUnsafe)) return [];
    return [entry.kind === "put" ? nameOf(entry.key) : undefined];
  };
  const own = (object: LocalObject | HeapObject): readonly Name[] => {
    if ("log" in object) return object.log.flatMap(writtenBy);
    const members = [...object.properties, [undefined, object.elements] as const];
    return members.filter(([, type]) => type.objects.some(isUnsafe)).map(([name]) => name);
  };
  // A primitive or a collection inherits methods from the library, which may have the name of a record's column.
  const objects = objectsOf(resolve(run, value));
  if ((bitsOf(value) & PRIMITIVE & ~NULLISH) !== 0 || objects.some(({ kind }) => kind !== "record")) return undefined;
  const names = new Set<Name>(INHERITED);
  const prototypes = new Set<HeapObject>();
  for (const object of new Set(objects)) {
    const chain = typeof object.prototype === "object" ? prototypesOf(object, () => true) : [];
    if (chain === undefined) return undefined;
    for (const prototype of chain) prototypes.add(prototype);
    for (const name of own(object)) names.add(name);
  }
  for (const { properties } of prototypes) for (const name of properties.keys()) names.add(name);
  return names.has(undefined) ? undefined : [...names].filter((name) => name !== undefined);
}

const INHERITED = Object.getOwnPropertyNames(Object.prototype);

/** Returns the facts that slicing needs about a value. */
export function factsOf(run: Activation, value: Value): ValueFacts {
  if (isPrimitive(value)) return PRIMITIVE_FACTS;
  if (value.kind !== "data" || run.refine(value) !== value) return findFacts(run, value);
  // The facts of a heap object take a walk through all that it reaches, and every use of `this` asks for them.
  const { bits, objects, location } = value;
  const key = `${String(run.heap.version)} ${String(bits)} ${objects.map(({ id }) => id).join()} ${location === undefined ? "" : `.${fieldOf(location) ?? ""}`}`;
  const known = cached(knownFacts, run.instance, () => new Map<string, ValueFacts>());
  return cached(known, key, () => findFacts(run, value));
}

const knownFacts = new WeakMap<Activation["instance"], Map<string, ValueFacts>>();

function findFacts(run: Activation, value: Value): ValueFacts {
  const contents = contentsOf(run, value);
  const { locals, objects, located, inner } = contents;
  const handles = [...objects].map(({ handle }) => handle);
  const holdsOnlyNodes = locals.size === 0 && objects.size > 0 && [...objects].every(isNode);
  const isOnlyNode =
    holdsOnlyNodes && leavesOf(run.terms, value).every((leaf) => leaf.kind === "data" && leaf.bits === 0);
  const fields = new Set(handles.map((handle) => (handle?.kind === "member" ? peersField(run, handle.of) : undefined)));
  const [field] = fields.size === 1 ? fields : [];
  const isAltered = [...locals, ...objects].some(isAlteredByCodec);
  const unserializable = encodingFailure(contents) ?? (isAltered ? "an object that the codec would alter" : undefined);
  const state = stateFieldsIn(run, contents);
  return {
    primitive: false,
    received:
      locals.size === 0 &&
      located.length === 0 &&
      [...objects].every((object) => object.origin === "message" && isValueLike(object)),
    flat: inner.length === 0,
    ...hazardsOf(contents),
    ...((bitsOf(value) & NULLISH) !== 0 && { mayBeMissing: true }),
    ...(isOnlyNode
      ? { node: field === undefined ? {} : { field } }
      : unserializable !== undefined && { unserializable }),
    ...(state.length > 0 && { state }),
  };
}

/** Lists the fields of the state that a value refers to, directly or as the properties of a helper. */
function stateFieldsIn(run: Activation, { located, objects }: Contents): readonly string[] {
  const fields = new Set<string>();
  for (const { location } of located) {
    const field = location && fieldOf(location);
    if (field !== undefined && isState(run, location)) fields.add(field);
  }
  const holdsThis = located.some(({ location }) => location?.path.length === 0);
  const helpers = holdsThis ? [] : [...objects].flatMap(({ helper }) => helper ?? []);
  const leadsBackToThis = helpers.length > 0 && [...objects].some((object) => object === run.instance.root);
  for (const name of run.instance.state)
    if (leadsBackToThis || helpers.some((helper) => name.startsWith(`${helper}.`))) fields.add(name);
  return [...fields];
}

/** Tests whether code could tell an object from its decoded copy, by its prototype or its properties. */
function isAlteredByCodec(object: LocalObject | HeapObject): boolean {
  const hasNullPrototype = object.kind === "record" && object.prototype === undefined;
  if (hasNullPrototype || isClassObserved(object)) return true;
  if ("log" in object) {
    const hasHiddenProperty = object.log.some((entry) => entry.kind === "put" && entry.hidden === true);
    return hasHiddenProperty || object.site.flags.has("alteredByCodec");
  }
  return object.helper !== undefined || object.flags.has("alteredByCodec") || object.flags.has("nonEnumerable");
}

/** Finds what could tell a value from a copy that lives as long as a continuation. */
function hazardsOf({ locals, objects }: Contents): Pick<ValueFacts, "isChangeable" | "mayBeDeep"> {
  const siteOf = (object: LocalObject | HeapObject): HeapObject => ("site" in object ? object.site : object);
  const all = [...locals, ...objects];
  const mayBeDeep = [...objects].some(mayHaveAnyDepth);
  return {
    ...(!all.map(siteOf).every(isValueLike) && { isChangeable: true }),
    ...(mayBeDeep && { mayBeDeep }),
  };
}

function mayHaveAnyDepth(object: HeapObject): boolean {
  if (object.flags.has("openPureResult")) return true;
  return (isRepeated(object) || isComputed(object)) && isNested(object);
}

/** Finds the field that holds exactly this set of peers. */
function peersField({ instance: { root } }: Activation, peers: HeapObject): string | undefined {
  return peers.holdingFields.find((field) => root?.properties.get(field)?.objects.every((object) => object === peers));
}

const PRIMITIVE_FACTS: ValueFacts = { primitive: true, received: true, flat: true };

/** Lists the values that an entry holds, including the objects that a spread shares. */
export function partsOf(run: Activation, entry: LoggedWrite): readonly Value[] {
  return entry.kind === "spread" ? nested(run, entry.source) : valuesOf(entry);
}
