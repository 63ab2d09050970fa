/**
 * The abstract heap: everything that outlives an expression's precise treatment. It is flow-insensitive and only grows, and
 * the interpreter repeats the handlers until it stops changing.
 */
import type { OpaqueConstruct } from "../../model/effect.ts";
import type { Row } from "../library/row.ts";
import { ABSENT, BIGINT, isEmpty, NOTHING, NUMBER, PRIMITIVE, present, primitive, union, type Type } from "./types.ts";
import type { Closure, Value } from "./values.ts";
import type { Term } from "../../model/term.ts";
import type { Span } from "../../model/span.ts";
import type { Slot } from "../ir/ir.ts";

export type ObjectKind =
  | ("record" | "array" | "map" | "set" | "bytes")
  | ("function" | "accessor" | "iterator" | "regexp")
  /** The cells that continuations wait on: a promise, and the result of `setTimeout`. */
  | ("promise" | "timeout")
  /** An immutable object of the library, such as a `URL`. */
  | "instance"
  /** A part of the runtime; see {@link Handle}. */
  | "handle"
  /** Any value at all, produced by code that is not analysed. */
  | "foreign";

/** Tests whether a prototype of the library has a member. A host that has run in this process has removed `__proto__`. */
export function hasMember(prototype: object, name: string): boolean {
  return name === "__proto__" || name in prototype;
}

/** The phase of the program that created an object. */
export type Origin = "library" | "module" | "constructor" | "message" | "restored" | "handler";

export type Handle =
  /** `of` is set for the `others` of another set of peers. */
  | { readonly kind: "peers"; readonly role: string; readonly of?: HeapObject }
  /** `of` is the `peers` object that the node is a member of. */
  | { readonly kind: "member"; readonly role: string; readonly of: HeapObject }
  | { readonly kind: "only"; readonly role: string }
  /** `isKept` is set for the sender of any activation, as opposed to that of the running one. */
  | { readonly kind: "sender"; readonly roles: readonly string[]; readonly isKept?: true }
  | { readonly kind: "self" | "journal" | "timers" }
  | { readonly kind: "timer"; readonly name: string; readonly of: HeapObject };

/** What calling a function object does. */
export type Callee =
  | { readonly kind: "closure"; readonly closure: Closure }
  | { readonly kind: "library"; readonly name: string; readonly row: Row }
  /** The result of `pure(f)` or `injective(f)`. */
  | {
      readonly kind: "trusted";
      readonly inner: Value;
      readonly injective: boolean;
      readonly result: Type;
      readonly declaredAt: Span;
    }
  | { readonly kind: "resolver"; readonly target: HeapObject; readonly rejects: boolean }
  /** A closure that a handler has stored; see `storedFunctions.ts`. */
  | { readonly kind: "stored"; readonly cell: HeapObject }
  | { readonly kind: "send"; readonly message: string };

/** Facts that hold once they have been observed. */
export type Flag =
  /** The object may be reachable by two paths, or two of the objects that it stands for may be the same. */
  | "shared"
  /** It is an initial object that a handler may have passed on without reading the key of its entry, so any entry may lead to it. */
  | "unkeyed"
  /** The interpreter has duplicated its precise description, which a later write would not update. */
  | "copied"
  /** A write may throw. */
  | "frozen"
  /** It may have properties that its declared type does not list. */
  | "open"
  /** The object is a date that began with a time other than NaN. */
  | "valid"
  /** It is a prototype or a class, whose properties are not enumerable. */
  | "hidden"
  /** The codec would not reproduce it, although its kind is one of plain data. */
  | "exotic"
  /** `structuredClone` has created it. */
  | "cloned"
  /** It is a clone or a summary of a value that may contain a cycle. */
  | "cyclic"
  /** It is a clone of an object whose depth has no limit. */
  | "deep"
  /** It is a prototype, and some code asks whether an object inherits from it. */
  | "tested"
  /** It is a class or a function whose `name` some code may read, or the prototype of such a class. */
  | "nameRead"
  /** It is a container in an argument of a role's constructor. */
  | "given"
  /** It stops being a helper once it is shared. */
  | "exclusive"
  /** It is a prototype that an argument of a role's constructor may have. */
  | "received"
  /** It is a `Uint8Array` from outside the program, and may therefore be a `Buffer`. */
  | "mayBeBuffer"
  /** It is one of the kinds of any plain data, and may hold any plain data. */
  | "untyped"
  /** It is an array of that sort, and its elements include properties with other names than indices. */
  | "named"
  /** An unanalysed `pure` function has returned it. It may be a constant, an argument, or another part of the result. */
  | "borrowed"
  /** It is the value of a property that no type declares, in a message or in a borrowed object. */
  | "undeclared"
  /** It is an open record whose undeclared properties may come from an unanalysed `pure` function, or the value of such a property. */
  | "unchecked"
  /** It is borrowed, and a module has obtained it while loading. */
  | "loaded"
  /** `JSON.parse` has created it, so only the text limits its depth. */
  | "parsed"
  /** It is the cell of a stored function, and some caller uses the result. */
  | "used"
  /** It comes from unanalysed code, and a handler assigns or deletes one of its properties. */
  | "assigned"
  /** It is a set that the factory of a `GrowMap` creates with members. */
  | "filled"
  /** It is an iterator whose array may shrink during the loop. */
  | "outruns"
  /** It stands for at most one object of each node. */
  | "single";

/** Stands for all objects of one allocation site and call string, or of one position in a declared type. */
export interface HeapObject {
  readonly id: number;
  readonly kind: ObjectKind;
  readonly origin: Origin;
  /** Objects of the program, or the name of a library class. Undefined for a null prototype. */
  prototype: Type | string | undefined;
  /** The values under constant keys, of a record or a tuple. */
  readonly properties: Map<string, Type>;
  /** The values under all other keys. For an array, {@link ABSENT} means that it may have holes. */
  elements: Type;
  /** The keys of a map, or the members of a set. */
  keys: Type;
  /** The properties in which every value that a map has received held its key; see `keyProperties.ts`. */
  keyProperties?: KeyProperties;
  /** Set if the map starts with entries that no handler has stored, and that the runtime can check. */
  assumedKeys?: AssumedKeys;
  /** The properties that may change after the object's construction, or {@link EVERY_KEY}. */
  readonly written: Set<string | typeof EVERY_KEY>;
  readonly flags: Set<Flag>;
  /** Set if unanalysed code may change the object, and for a foreign value. */
  escape?: Escape;
  /** Set for a function that unanalysed code can reach. That code may store data in it. */
  exposure?: Escape;
  /** Set for a class with an opaque decorator; see `escapeDecorated`. */
  decorated?: Escape;
  /** The top-level code of a module that has created the object. */
  readonly createdAt: Span | undefined;
  /** The fields from which the object is reachable when the constructor returns. */
  readonly homes: string[];
  /** The values that each discriminant of a message's variant may have. */
  tags?: ReadonlyMap<string, readonly (string | number | boolean)[]>;
  /** The properties of a module's object that are literals, such as the members of an enum. Any change to the object drops them. */
  constants?: ReadonlyMap<string, Term> | undefined;
  /** The field that the object is, if it is a helper; see `helpers.ts`. */
  helper?: string | undefined;
  /** The properties whose initial value comes from the clock or from a draw. */
  drawn?: Set<string | typeof EVERY_KEY>;
  /** A place where the object may be compared with itself by identity. */
  comparedAt?: Span;
  /** For a borrowed object, the unanalysed `pure` functions that return it, and the constants among their arguments. */
  lenders?: Type;
  /** A call of an unanalysed `pure` function that receives the object. */
  passedAt?: Span;
  /** A place that asks whether the object is an instance of one of the program's classes. */
  testedAt?: Span;
  /** The clones that may have kept an alias of the object, each with the place that creates it. */
  clones?: Map<HeapObject, Span>;
  /** A write that may give this array a property with another name than an index. */
  namedAt?: Span;
  /** The declaration that leaves the type of the object open, or that of the object from which it is cloned. */
  untypedAt?: Span;
  /** A write that throws if the object is frozen. */
  refusedAt?: Span;
  /** A place that creates a view of these bytes, which may be stored. */
  viewedAt?: Span;
  /** The store by which a handler has first given the object a second path. An object that starts with two has none. */
  sharedAt?: Span;
  /** Set for an arrow member of the instances that handlers create. This variable of `callee` is the instance. */
  self?: Slot;
  callee?: Callee;
  /** Set for `this`: the constructor's timers, with their callbacks and arguments. */
  callbacks?: readonly HeapObject[];
  /** The module-level name of a function, as in terms. */
  name?: string;
  handle?: Handle;
  regexp?: { readonly pattern: string; readonly flags: string };
}

/** `reported` is set if a handler is already opaque for this reason. */
export interface Escape extends OpaqueConstruct {
  readonly reported: boolean;
  /** The earlier escape that explains this one better. */
  readonly causedBy?: OpaqueConstruct | undefined;
  /** The code replaces no member of a class that it receives. */
  readonly keepsClasses?: true;
  /** The value is one of Node's own promises or schedulers, which would run code outside an activation. */
  readonly isNative?: true;
  /** The code neither changes nor returns the prototypes of an instance that it receives. */
  readonly keepsPrototypes?: true;
  /** The value may be a function of JavaScript that has no model, so a call of it may be reflection. */
  readonly isBuiltIn?: true;
  /** The code is behind a sink, so nothing that it does with a string is part of the history. */
  readonly isSink?: true;
  /** The value is the role's class, or a text that contains its name. Both differ in a component. */
  readonly ofRole?: "class" | "name";
  /** The code is Riven's own, or only reads metadata, so it leaves the static data of a role alone too. */
  readonly keepsRoles?: true;
  /** The code may create an instance of any role that it can reach. */
  readonly createsRoles?: true;
  /** The class and the prototype of a role that the code receives. That role is reported as a whole, so they stay described. */
  readonly spares?: readonly HeapObject[];
  /** The analysis has followed all uses while the modules loaded. The object's functions count as exported from then on. */
  readonly isAfterLoading?: true;
}

/** `all` holds vacuously, for a map that has received no value. */
export interface AssumedKeys {
  readonly field: string;
  /** The properties that some store fills with the key, without relying on an earlier entry, with the version of the heap then. */
  readonly established: Map<string, number>;
  /** The properties on which the analysis has relied. */
  readonly used: Set<string>;
}

export type KeyProperties = readonly string[] | "all";

export function keyPropertiesOf({ keyProperties, elements }: HeapObject): KeyProperties {
  return keyProperties ?? (elements === NOTHING ? "all" : []);
}

export const EVERY_KEY = Symbol("every key");

/**
 * The entry of `properties` that holds the further values of an open record whose type admits them. Unlike `elements`, it leaves the
 * named properties alone. Unlike undeclared values, these are copied, shared and changed like the other parts of the record.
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

export function defaultPrototype(kind: ObjectKind): string | undefined {
  return PROTOTYPES[kind];
}

/** A value that nothing has validated may also be a function or have methods. */
const KINDS_OF_DATA = {
  json: ["record", "array"],
  plain: ["record", "array", "map", "set", "bytes"],
  unvalidated: ["record", "array", "map", "set", "bytes", "function"],
} as const;

export class Heap {
  /** Increases whenever a fact changes on which an earlier activation may have relied. */
  version = 0;
  /** The top-level code that is running, while the modules load. */
  loading: Span | undefined;
  readonly #objects = new Map<string, HeapObject>();
  readonly #ids = new WeakMap<object, number>();
  #nextId = 0;

  /** Returns the object with this key. `initialize` runs once, when the object is created. */
  object(key: string, kind: ObjectKind, origin: Origin, initialize?: (object: HeapObject) => void): HeapObject {
    const known = this.#objects.get(key);
    if (known !== undefined) return known;
    const object: HeapObject = {
      id: this.#objects.size,
      kind,
      origin,
      prototype: defaultPrototype(kind),
      properties: new Map(),
      elements: kind === "bytes" ? primitive(NUMBER) : NOTHING,
      keys: NOTHING,
      written: new Set(),
      flags: new Set(),
      homes: [],
      createdAt: origin === "library" ? undefined : this.loading,
    };
    this.#objects.set(key, object);
    initialize?.(object);
    return object;
  }

  all(): Iterable<HeapObject> {
    return this.#objects.values();
  }

  /** Numbers an instruction or a declaration, for use in the key of an object. */
  idOf(site: object): number {
    const id = this.#ids.get(site) ?? this.#nextId++;
    this.#ids.set(site, id);
    return id;
  }

  /** Returns the type of all plain data. Objects of one `key` are distinct from all others. */
  anyData(key: string, origin: Origin, extent: keyof typeof KINDS_OF_DATA = "plain"): Type {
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
      if (origin === "message" && object.kind !== "bytes") object.flags.add("frozen");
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
    if (object.viewedAt === undefined) this.version += 1;
    object.viewedAt ??= span;
  }

  /** Ends the precise description of a site's objects. The next pass describes them here, which ignores the order of writes. */
  leaveToHeap(object: HeapObject): void {
    this.flag(object, "copied");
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
    const isUndescribed =
      object.kind === "array" &&
      object.flags.has("borrowed") &&
      name !== undefined &&
      !INDEX.test(name) &&
      !hasMember(Array.prototype, name);
    if (!object.flags.has("open") && !isUndescribed) return NOTHING;
    const rest = object.properties.get(REST);
    if (rest !== undefined) return present(rest);
    const isUnchecked = object.flags.has("unchecked");
    const type = this.anyData(isUnchecked ? "unchecked" : "undeclared", "message");
    for (const { flags } of type.objects) {
      flags.add("undeclared");
      if (isUnchecked) flags.add("unchecked");
    }
    return type;
  }

  /** Returns the values that an own property may have. */
  lookup(object: HeapObject, name: Name): Type {
    const extra = this.#undeclared(object, name);
    if (name === undefined)
      return [...object.properties.values(), object.elements, extra].reduce(union, primitive(ABSENT));
    const isIndex =
      object.kind === "record" || object.kind === "function" || object.flags.has("named") || INDEX.test(name);
    const declared = object.properties.get(name) ?? union(primitive(ABSENT), extra);
    // No computed key can replace a validated property of a message, which is frozen.
    if (object.origin === "message" && object.kind === "record" && object.properties.has(name)) return declared;
    // Removing an element of an array sets ABSENT in its properties, so the elements need not supply that bit.
    return isIndex ? union(declared, present(object.elements)) : declared;
  }
}

/** Matches names that are certainly indices. The greatest index has ten digits. */
export const INDEX = /^(?:0|[1-9]\d{0,8})$/;

/** Tests whether a property, or any property if there is no name, may change after construction. */
export function isWritten({ written }: HeapObject, name?: string): boolean {
  return name === undefined ? written.size > 0 : written.has(name) || written.has(EVERY_KEY);
}

/** Tests whether a module may hold the object, so that every node in the process shares it. */
export function isOfModule({ origin, flags }: HeapObject): boolean {
  return origin === "module" || flags.has("loaded");
}

/** Tests whether an object may be a constant of a module. A `pure` function may return one under another description. */
export function mayBeConstant({ origin, flags }: HeapObject): boolean {
  return origin === "module" || flags.has("borrowed") || flags.has("undeclared");
}

/** Tests whether two descriptions may stand for one object. */
export function mayCoincide(a: HeapObject, b: HeapObject): boolean {
  return a === b || (mayBeConstant(a) && mayBeConstant(b) && (a.origin !== "module" || b.origin !== "module"));
}

/** Lists the objects of which another one may be a second description. */
export function coinciding(objects: readonly HeapObject[]): readonly HeapObject[] {
  const constants = objects.filter(mayBeConstant);
  return constants.filter((one) => constants.some((other) => other !== one && mayCoincide(one, other)));
}

/** Tests whether no code can tell the object from a copy of it, by changing it or by its identity. */
export function isValueLike(object: HeapObject): boolean {
  return !isWritten(object) && object.comparedAt === undefined;
}

/** Lists the objects that are reachable through properties, elements and keys, beginning with `start`. */
export function reachable(
  start: readonly HeapObject[],
  enters: (object: HeapObject) => boolean = () => true,
): ReadonlySet<HeapObject> {
  const found = new Set(start);
  for (const one of found) {
    if (!enters(one)) continue;
    for (const object of one.elements.objects) found.add(object);
    for (const object of one.keys.objects) found.add(object);
    for (const { objects } of one.properties.values()) for (const object of objects) found.add(object);
  }
  return found;
}

/** Tests for the prototype of a class. The analysis assumes that objects inherit from nothing else, and that these are not frozen. */
export function isClassPrototype({ flags, properties }: HeapObject): boolean {
  return flags.has("hidden") && properties.has("constructor");
}

/** Tests whether a property holds nothing but functions and prototypes. */
export function holdsCode({ bits, objects }: Type): boolean {
  const isCode = (one: HeapObject): boolean =>
    one.kind === "function" || one.kind === "accessor" || isClassPrototype(one);
  return bits === 0 && objects.every(isCode);
}

/** Tests for the sender of the running activation. */
export function isSender({ handle }: HeapObject): boolean {
  return handle?.kind === "sender" && handle.isKept !== true;
}

export function isNode({ handle }: HeapObject): boolean {
  return handle?.kind === "member" || handle?.kind === "only" || handle?.kind === "sender";
}

/** Tests for a collection to which no code has added anything so far. */
export function isEmptyCollection({ kind, keys, elements, properties, escape }: HeapObject): boolean {
  const isCollection = kind === "map" || kind === "set" || kind === "array" || kind === "record";
  const hasHoles = kind === "array" && (elements.bits & ABSENT) !== 0;
  return (
    isCollection &&
    !escape &&
    !hasHoles &&
    [keys, elements, ...properties.values()].every((type) => isEmpty(present(type)))
  );
}

/** Tests whether a loop, a recursion or a chain of clones may have built an object, so that no term describes its depth. */
export function isRepeated({ origin, flags }: HeapObject): boolean {
  return (origin === "handler" && flags.has("copied")) || flags.has("deep");
}

/** Tests whether `JSON.parse` or a `pure` function has returned an object, so that only the arguments limit its depth. */
export function isComputed({ flags }: HeapObject): boolean {
  return flags.has("parsed") || flags.has("borrowed");
}
