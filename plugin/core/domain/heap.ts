/**
 * The abstract heap says which values each property of an object may ever hold. One heap object stands for all objects
 * that one expression creates. The heap is flow-insensitive and only grows, and the interpreter repeats the handlers
 * until it stops changing.
 *
 * Accepted, because `rules` only ever holds an `Own`, whose `key(id)` returns `id`:
 *
 *     @On() add(m: { id: string }) { this.rules.set(m.id, new Own()); }
 *     @On() hit(m: { id: string }) {
 *       const rule = this.rules.get(m.id);
 *       if (rule) this.totals.set(rule.key(m.id), 1);
 *     }
 *
 * `hit` is refused once any handler stores an `All`, whose `key` returns "all", whether or not it runs first:
 *
 *     @On() merge(m: { id: string }) { this.rules.set(m.id, new All()); }
 */
import { holdsBigints } from "../../../decorators/constants.ts";
import { ABSENT, BIGINT, isEmpty, NOTHING, NUMBER, PRIMITIVE, present, primitive, union, type Type } from "./types.ts";
import {
  EVERY_KEY,
  type HeapObject,
  type ObjectKind,
  type CreationPhase,
  type Escape,
  type KeyProperties,
} from "./values.ts";
import { cached } from "../../model/lookUp.ts";
import type { Span } from "../../model/span.ts";
import type { Flag } from "./flags.ts";

export type { Escape, HeapObject, ObjectKind };

/**
 * Tests whether a prototype of the library has a member. `node --disable-proto` removes `__proto__`.
 */
export function hasMember(prototype: object, name: string): boolean {
  return name === "__proto__" || name in prototype;
}

export function keyPropertiesOf({ keyProperties, elements }: HeapObject): KeyProperties {
  return keyProperties ?? (elements === NOTHING ? "all" : []);
}

/**
 * The entry of `properties` that holds the further values of an open record whose type admits them. Unlike `elements`,
 * it leaves the named properties alone. Unlike undeclared values, these are copied, shared and changed like the other
 * parts of the record.
 */
export const REST = "[any other property]";

/** A constant property name, or undefined for a computed key. */
export type Name = string | undefined;

const PROTOTYPES: { readonly [kind in ObjectKind]?: string } = {
  record: "Object",
  array: "Array",
  map: "Map",
  set: "Set",
  bytes: "Uint8Array",
  function: "Function",
  iterator: "Iterator",
  regexp: "RegExp",
  promise: "Promise",
  timeout: "Timeout",
};

/** The prototype of the iterators that generator functions return. */
export const GENERATOR = "Generator";

export function defaultPrototype(kind: ObjectKind): string | undefined {
  return PROTOTYPES[kind];
}

/** Gives a new object of the kind `bytes` its class, which decides the type of its elements. */
export function setTypedArrayClass(object: HeapObject, name: string): void {
  object.prototype = name;
  object.elements = primitive(holdsBigints(name) ? BIGINT : NUMBER);
}

/** A value that nothing has validated may also be a function or have methods. */
const KINDS_OF_DATA = {
  json: ["record", "array"],
  plain: ["record", "array", "map", "set", "bytes"],
  unvalidated: ["record", "array", "map", "set", "bytes", "function"],
} as const;

/** Tests whether a key contains the id of a site or an object of the edited code; see `Heap.edited`. */
export function isEditedKey(key: string): boolean {
  return /(?:^| )-\d/.test(key);
}

export class Heap {
  /** Increases whenever a fact changes on which an earlier activation may have relied. */
  version = 0;
  /** The top-level code that is running, while the modules load. */
  loading: Span | undefined;
  readonly registry = {
    objects: new Map<string, HeapObject>(),
    ids: new Map<object, number>(),
    nextObject: 0,
    nextId: 0,
  };
  /**
   * Set while an editor's analysis runs the handlers. The sites and objects of the edited code get negative ids, so that
   * an edit changes no other id. `requests` counts the uses of their keys.
   */
  edited: { readonly sites: ReadonlySet<object>; nextId: number; requests: number } | undefined;

  /** Returns the object with this key. `initialize` runs once, when the object is created. */
  object(key: string, kind: ObjectKind, origin: CreationPhase, initialize?: (object: HeapObject) => void): HeapObject {
    const { registry } = this;
    const edited = this.edited && isEditedKey(key) ? this.edited : undefined;
    if (edited !== undefined) edited.requests += 1;
    const known = registry.objects.get(key);
    if (known !== undefined) return known;
    const object: HeapObject = {
      id: edited === undefined ? registry.nextObject++ : edited.nextId--,
      kind,
      origin,
      prototype: defaultPrototype(kind),
      properties: new Map(),
      elements: kind === "bytes" ? primitive(NUMBER) : NOTHING,
      keys: NOTHING,
      written: new Set(),
      flags: new Set(),
      witnesses: {},
      holdingFields: [],
      createdAt: origin === "library" ? undefined : this.loading,
    };
    registry.objects.set(key, object);
    initialize?.(object);
    return object;
  }

  all(): Iterable<HeapObject> {
    return this.registry.objects.values();
  }

  /** Numbers an instruction or a declaration, for use in the key of an object. */
  idOf(site: object): number {
    const { registry, edited } = this;
    return cached(registry.ids, site, () => (edited?.sites.has(site) === true ? edited.nextId-- : registry.nextId++));
  }

  /** Returns the type of all plain data. Objects of one `key` are distinct from all others. */
  anyData(key: string, origin: CreationPhase, extent: keyof typeof KINDS_OF_DATA = "plain"): Type {
    const created: HeapObject[] = [];
    const objects = KINDS_OF_DATA[extent].map((kind) =>
      this.object(`${key} any ${kind}`, kind, origin, (object) => created.push(object)),
    );
    const date = this.object(`${key} any date`, "instance", origin, (object) => (object.prototype = "Date"));
    for (const { flags } of [...objects, date]) flags.add("untyped");
    const type = { bits: PRIMITIVE, objects: extent === "json" ? objects : [...objects, date] };
    for (const object of created) {
      if (object.kind !== "set") object.elements = object.kind === "bytes" ? primitive(NUMBER | BIGINT) : type;
      if (object.kind === "map" || object.kind === "set") object.keys = primitive(PRIMITIVE);
      if (object.kind === "bytes") object.flags.add("mayBeBuffer");
    }
    return type;
  }

  /**
   * Adds values to a property, or to the elements.
   *
   * @param keyProperties For a map, the properties of the values that equal their key.
   */
  add(object: HeapObject, name: Name, type: Type, keyProperties: KeyProperties = []): void {
    if (object.kind === "map") this.restrictKeyProperties(object, keyProperties);
    if (object.constants !== undefined) this.version += 1;
    object.constants = undefined;
    const before = name === undefined ? object.elements : object.properties.get(name);
    const after = union(before ?? union(primitive(ABSENT), this.#undeclared(object, name)), type);
    if (after === before) return;
    if (name === undefined) object.elements = after;
    else object.properties.set(name, after);
    this.version += 1;
  }

  restrictKeyProperties(map: HeapObject, allowed: KeyProperties): void {
    const before = keyPropertiesOf(map);
    map.keyProperties = before;
    if (allowed === "all" || (before !== "all" && before.every((name) => allowed.includes(name)))) return;
    map.keyProperties = allowed.filter((name) => before === "all" || before.includes(name));
    this.version += 1;
  }

  addKeys(object: HeapObject, type: Type): void {
    const after = union(object.keys, type);
    if (after !== object.keys) this.version += 1;
    object.keys = after;
  }

  flag(object: HeapObject, flag: Flag): void {
    if (!object.flags.has(flag)) this.version += 1;
    object.flags.add(flag);
  }

  markWritten(object: HeapObject, name: Name): void {
    // Bytes and their views are one object, in which an element has several indices.
    const key = name === undefined || object.kind === "bytes" ? EVERY_KEY : name;
    if (!object.written.has(key)) this.version += 1;
    object.written.add(key);
  }

  markViewed(object: HeapObject, span: Span): void {
    if (object.witnesses.viewedAt === undefined) this.version += 1;
    object.witnesses.viewedAt ??= span;
  }

  /**
   * Ends the precise description of a site's objects. The next pass describes them here, which ignores the order of
   * writes.
   */
  leaveToHeap(object: HeapObject): void {
    this.flag(object, "describedTwice");
    this.markWritten(object, undefined);
  }

  /** Gives up all knowledge of an object, also for the code that has already used it. */
  abandon(object: HeapObject, cause: Escape): void {
    this.leaveToHeap(object);
    this.markEscaped(object, cause);
  }

  markEscaped(object: HeapObject, escape: Escape): void {
    if (object.escape !== undefined) return;
    object.escape = escape;
    this.version += 1;
  }

  /** Returns the values that a property may have although `properties` does not list it. */
  #undeclared(object: HeapObject, name: Name): Type {
    // The type of a list does not describe its named properties, such as the `groups` of a match.
    const isPureList = object.kind === "array" && object.flags.has("pureResult");
    const isUndescribed = isPureList && name !== undefined && isCustomArrayProperty(name);
    if (name === undefined || !object.properties.has(name)) assumeClosed(object);
    if (!object.flags.has("open") && !isUndescribed) return NOTHING;
    const rest = object.properties.get(REST);
    if (rest !== undefined) return present(rest);
    const isUnchecked = object.flags.has("openPureResult");
    const type = this.anyData(isUnchecked ? "unchecked" : "undeclared", "message");
    for (const { flags } of type.objects) {
      flags.add("undeclared");
      if (isUnchecked) flags.add("openPureResult");
    }
    return type;
  }

  /** Returns the values that an array may have under its indices, which excludes the `groups` of a match. */
  lookupIndexed(array: HeapObject): Type {
    const indexed = [...array.properties].flatMap(([name, type]) => (isNumber(name) ? [type] : []));
    return [...indexed, array.elements, this.#undeclared(array, undefined)].reduce(union, primitive(ABSENT));
  }

  /** Returns the values that an own property may have. */
  lookup(object: HeapObject, name: Name): Type {
    const extra = this.#undeclared(object, name);
    if (name === undefined)
      return [...object.properties.values(), object.elements, extra].reduce(union, primitive(ABSENT));
    const mayBeElement = takesAnyKey(object) || INDEX.test(name);
    const declared = object.properties.get(name) ?? union(primitive(ABSENT), extra);
    // The index signature of a message does not cover its named properties, unless code writes under a computed key.
    const isAsValidated = object.origin === "message" && object.kind === "record" && !object.written.has(EVERY_KEY);
    if (isAsValidated && object.properties.has(name) && !object.written.has(name)) return declared;
    // Removing an element of an array sets ABSENT in its properties, so the elements need not supply that bit.
    return mayBeElement ? union(declared, present(object.elements)) : declared;
  }
}

/** Matches names that are certainly indices. The greatest index has ten digits. */
export const INDEX = /^(?:0|[1-9]\d{0,8})$/;

export function isNumber(name: string): boolean {
  return String(Number(name)) === name;
}

function isCustomArrayProperty(name: string): boolean {
  return !INDEX.test(name) && !hasMember(Array.prototype, name);
}

/** Tests whether a write under a computed key may have set a property that is no index. */
function takesAnyKey({ kind, flags }: HeapObject): boolean {
  return kind === "record" || kind === "function" || flags.has("hasNamedProperties");
}

/** Tests whether a property, or any property if there is no name, may change after construction. */
export function isWritten({ written }: HeapObject, name?: string): boolean {
  return name === undefined ? written.size > 0 : written.has(name) || written.has(EVERY_KEY);
}

/** Tests whether a module may hold the object, so that every node in the process shares it. */
export function isOfModule({ origin, flags }: HeapObject): boolean {
  return origin === "module" || flags.has("pureResultInModule");
}

/**
 * Tests whether an object may be a constant of a module. A `pure` function may return one under another description.
 */
export function mayBeConstant({ origin, flags }: HeapObject): boolean {
  return origin === "module" || flags.has("pureResult") || flags.has("undeclared");
}

/**
 * One description stands for the undeclared parts of messages, and for the parts of the errors that the library throws.
 * A write to it is opaque, so it never changes.
 */
export function isUndeclared({ flags }: HeapObject): boolean {
  return flags.has("undeclared");
}

/** Tests for an isolated entry, or a value that one has returned. */
export function isIsolated({ flags }: HeapObject): boolean {
  return flags.has("isolated");
}

/** Tests for an object of a message that no code changes, so that it holds what the codec has decoded. */
export function isAsReceived(object: HeapObject): boolean {
  return object.origin === "message" && !isWritten(object);
}

/** Notes that a result would be wrong if a client added a property to the object. */
export function assumeClosed({ origin, kind, flags }: HeapObject): void {
  if (origin !== "message" || kind !== "record") return;
  const admitsAnyProperty = flags.has("open") || flags.has("untyped");
  if (!admitsAnyProperty) flags.add("assumedClosed");
}

/** Tests whether two descriptions may stand for one object. */
export function mayCoincide(a: HeapObject, b: HeapObject): boolean {
  // Each object that a module creates has one description of its own.
  if (a.origin === "module" && b.origin === "module") return a === b;
  return a === b || (mayBeConstant(a) && mayBeConstant(b));
}

/** Lists the objects of which another one may be a second description. */
export function coinciding(objects: readonly HeapObject[]): readonly HeapObject[] {
  const constants = objects.filter(mayBeConstant);
  return constants.filter((object) => constants.some((other) => other !== object && mayCoincide(object, other)));
}

/** Tests whether no code can tell the object from a copy of it, by changing it or by its identity. */
export function isValueLike(object: HeapObject): boolean {
  return !isWritten(object) && object.witnesses.comparedAt === undefined;
}

/** Lists the objects that are reachable through properties, elements and keys, beginning with `start`. */
export function reachable(
  start: readonly HeapObject[],
  enters: (object: HeapObject) => boolean = () => true,
): ReadonlySet<HeapObject> {
  const found = new Set(start);
  for (const holder of found) {
    if (!enters(holder)) continue;
    for (const object of holder.elements.objects) found.add(object);
    for (const object of holder.keys.objects) found.add(object);
    for (const { objects } of holder.properties.values()) for (const object of objects) found.add(object);
  }
  return found;
}

/**
 * Tests for the prototype of a class. The analysis assumes that objects inherit from nothing else, and that these are
 * not frozen.
 */
export function isClassPrototype({ flags, properties }: HeapObject): boolean {
  return flags.has("nonEnumerable") && properties.has("constructor");
}

/** Tests whether a property holds nothing but functions and prototypes. */
export function holdsCode({ bits, objects }: Type): boolean {
  const isCode = (object: HeapObject): boolean =>
    object.kind === "function" || object.kind === "accessor" || isClassPrototype(object);
  return bits === 0 && objects.every(isCode);
}

/** Tests for the sender of the running activation. */
export function isSender({ handle }: HeapObject): boolean {
  return handle?.kind === "sender" && handle.isKept !== true;
}

/** Tests for an object or a function that a service has received, and that stays with the application. */
export function isOfApplication({ handle, callee }: HeapObject): boolean {
  return (handle ?? callee)?.kind === "application";
}

export function isNode({ handle }: HeapObject): boolean {
  return handle?.kind === "member" || handle?.kind === "only" || handle?.kind === "sender";
}

/** Tests for a collection to which no code has added anything so far. */
export function isEmptyCollection({ kind, keys, elements, properties, escape }: HeapObject): boolean {
  if (!isContainerKind(kind) || escape !== undefined) return false;
  const hasHoles = kind === "array" && (elements.bits & ABSENT) !== 0;
  return !hasHoles && [keys, elements, ...properties.values()].every((type) => isEmpty(present(type)));
}

export function isContainerKind(kind: ObjectKind): boolean {
  return ["record", "array", "map", "set"].includes(kind);
}

/**
 * Tests whether a loop, a recursion or a chain of clones may have built an object, so that no term describes its depth.
 */
export function isRepeated({ origin, flags }: HeapObject): boolean {
  return (origin === "handler" && flags.has("describedTwice")) || flags.has("unboundedDepth");
}

/**
 * Tests whether `JSON.parse` or a `pure` function has returned an object, so that only the arguments limit its depth.
 */
export function isComputed({ flags }: HeapObject): boolean {
  return flags.has("parsed") || flags.has("pureResult");
}

/** Tests whether the objects of one description may be nested in each other. */
export function isNested(object: HeapObject): boolean {
  return reachable([object.elements, ...object.properties.values()].flatMap(({ objects }) => objects)).has(object);
}
