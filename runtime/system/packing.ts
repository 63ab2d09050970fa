/**
 * Copies values between the threads of one process, with the prototypes of the classes that both have loaded.
 *
 *     return new Money(5);       // arrives as a `Money`, if the service exports that class
 *     throw new ZodError(issues); // arrives with its class, its hidden properties and its causes
 *
 * Plain data takes the faster codec, unless it holds one object twice, which the codec would turn into two.
 */
import { deserialize, serialize } from "node:v8";
import { types } from "node:util";
import { ambient, HIDDEN } from "../../decorators/ambient.ts";
import type { AnyClass } from "../../decorators/binding.ts";
import { BUILT_IN_ERRORS } from "../../decorators/conventions.ts";
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { classTestsOf, type ClassTests } from "../wire/codec/payloadRules.ts";
import {
  admitsRecord,
  classNameOf,
  classOf,
  hasToJson,
  isObject,
  kindOf,
  MAX_NESTING,
} from "../wire/codec/plainData.ts";
import { MAX_PAYLOAD_BYTES } from "../wire/message.ts";
import { describeError } from "./errors.ts";

/** A value as a part of a payload. */
export type Wrapped = { readonly data: unknown } | { readonly packed: Uint8Array };

/**
 * The treatment of what no thread can restore: a function, or an instance of an unknown class. An error omits it, since it
 * may refer to a socket. A logger gets its properties.
 */
type Unknown = "refuse" | "omit" | "flatten";

/** A record that stands for an instance, the index of its class, and the properties that are not enumerable. */
type Instance = readonly [record: object, classIndex: number, hidden: readonly string[]];

/** An error that holds only primitives: the index of its class, and its properties in their order. */
type FlatError = readonly [classIndex: number, properties: readonly Property[]];
type Property = readonly [name: string, value: unknown, isEnumerable: boolean];

export type PackedError = FlatError | Uint8Array;

const NO_PROTOTYPE = -1;

export class Packing {
  /** Values may then hold views of the state, and the analysis does not expect the getters of an error to run. */
  readonly isHosted: boolean;
  readonly #prototypes: readonly object[];
  readonly #indexes: ReadonlyMap<unknown, number>;
  readonly #ofPackages: ReadonlySet<unknown>;
  readonly #tests: ClassTests;

  /** @param classes Equal lists on both threads; see `PlainService.classes`. */
  constructor(classes: readonly unknown[], schema?: ProtocolSchema, isHosted = false) {
    const all = [Error, AggregateError, ...BUILT_IN_ERRORS, ...classes].map(prototypeOf);
    this.isHosted = isHosted;
    this.#tests = classTestsOf(schema);
    this.#ofPackages = new Set(classes.filter(Array.isArray).flatMap((named) => findInPackage(named)?.prototype ?? []));
    this.#prototypes = all;
    this.#indexes = new Map(all.map((prototype) => [prototype, all.indexOf(prototype)]));
  }

  wrap(value: unknown): Wrapped {
    return this.isNeededFor(value) ? { packed: this.pack(value) } : { data: value };
  }

  /** Tests whether the codec would lose something of a value. It reports whatever is no data itself. */
  isNeededFor(value: unknown): boolean {
    return isObject(value) && this.#isNeededWithin(value, new Visited(), 0);
  }

  unwrap(wrapped: Wrapped): unknown {
    return "packed" in wrapped ? this.unpack(wrapped.packed) : wrapped.data;
  }

  /**
   * @param admits Tests for a class without methods whose instances may become records, as in the codec.
   * @throws TypeError if the value holds what it must refuse.
   */
  pack(root: unknown, unknown: Unknown = "refuse", admits = this.#tests.isPlain): Uint8Array {
    const instances: Instance[] = [];
    const copies = new Map<object, unknown>();
    const copy = (value: unknown, mode: Unknown): unknown => {
      if (typeof value === "function" || typeof value === "symbol") return leaveOut(`A ${typeof value}`, mode);
      if (!isObject(value) || isLeaf(value)) return value;
      if (copies.has(value)) return copies.get(value);
      const remember = <T>(created: T): T => (copies.set(value, created), created);
      if (Array.isArray(value)) return copyProperties(value, remember(new Array(value.length)), mode);
      if (types.isMap(value)) {
        const map = remember(new Map());
        for (const [key, entry] of value) map.set(copy(key, mode), copy(entry, mode));
        return map;
      }
      if (types.isSet(value)) {
        const set = remember(new Set());
        for (const member of value) set.add(copy(member, mode));
        return set;
      }
      if (value instanceof Error || Error.isError(value)) return copyError(value, remember({}));
      const prototype = classOf(value);
      const index = Reflect.getPrototypeOf(value) === null ? NO_PROTOTYPE : this.#indexes.get(prototype);
      if (index !== undefined) instances.push([remember({}), index, []]);
      else if (prototype?.constructor === Object || prototype === undefined) remember({});
      else if (kindOf(value) === "record" && admitsRecord(value, admits)) remember({});
      else if (mode !== "flatten") return leaveOut(`An instance of ${classNameOf(prototype)}`, mode);
      else if (hasToJson(value)) return remember(copy((value as Date).toJSON(), "omit"));
      else remember({});
      return copyProperties(value, copies.get(value) as object, mode);
    };
    const copyProperties = (from: object, to: object, mode: Unknown): object => {
      for (const [name, value] of Object.entries(from)) define(to, name, copy(value, mode), true);
      return to;
    };
    const copyError = (error: Error, record: object): object => {
      const [index, properties] = this.#describe(error);
      instances.push([record, index, properties.flatMap(([name, , isEnumerable]) => (isEnumerable ? [] : name))]);
      for (const [name, value] of properties) {
        const part = copy(value, "omit");
        if (part !== undefined || value === undefined) define(record, name, part, true);
      }
      return record;
    };
    return serialize([copy(this.#plain(root), unknown), instances]);
  }

  unpack(packed: Uint8Array): unknown {
    // Node would make each typed array a view of these bytes, which may lie in a shared block.
    const [root, instances] = deserialize(new Uint8Array(packed)) as readonly [unknown, readonly Instance[]];
    const errors = new Map<unknown, object>();
    for (const [record, index, hidden] of instances) {
      Object.setPrototypeOf(record, this.#prototypes[index] ?? null);
      for (const name of hidden) Object.defineProperty(record, name, { enumerable: false });
      if (hidden.includes("stack")) errors.set(record, createError(Reflect.getPrototypeOf(record)));
    }
    return errors.size === 0 ? root : substitute(root, errors);
  }

  /** Most errors are flat, and the codec carries those in a fraction of the time that V8's serialiser takes. */
  packError(error: Error): PackedError {
    const flat = this.#describe(this.#plain(error) as Error);
    return flat[1].some(([, value]) => Object(value) === value || typeof value === "symbol") ? this.pack(error) : flat;
  }

  unpackError(packed: PackedError): Error {
    if (ArrayBuffer.isView(packed)) return this.unpack(packed) as Error;
    const [index, properties] = packed;
    const error = createError(this.#prototypes[index] ?? null);
    for (const [name, value, isEnumerable] of properties) define(error, name, value, isEnumerable);
    return error;
  }

  #plain(value: unknown): unknown {
    return this.isHosted ? (ambient.plainView?.(value) ?? value) : value;
  }

  /** Finds the nearest known class of an error, and its data. Only its own class can know which of that may be shown. */
  #describe(error: Error): FlatError {
    const own = Reflect.getPrototypeOf(error) ?? Error.prototype;
    let known: object | null = own;
    while (known !== null && !this.#indexes.has(known)) known = Reflect.getPrototypeOf(known);
    const described = describeError(error);
    const properties = new Map<string, unknown>(Object.entries(described)).set("stack", error.stack);
    const runsGetters = !this.isHosted || this.#ofPackages.has(own);
    for (const name of Object.getOwnPropertyNames(error))
      if (!name.startsWith(HIDDEN) && (runsGetters || "value" in (Object.getOwnPropertyDescriptor(error, name) ?? {})))
        properties.set(name, Reflect.get(error, name));
    const showsData = known === own || !(hasToJson(error) || this.#tests.hides(own));
    const isListed = (name: string): boolean => name !== "stack" && {}.propertyIsEnumerable.call(error, name);
    const isShown = (name: string): boolean => isListed(name) && (showsData || name in described);
    const listed: Property[] = [];
    for (const [name, value] of properties) listed.push([name, value, isShown(name)]);
    return [this.#indexes.get(known) ?? 0, listed];
  }

  #isNeededWithin(object: object, visited: Visited, depth: number): boolean {
    if (!visited.add(object) || depth > MAX_NESTING) return true;
    if (ArrayBuffer.isView(object)) return false;
    // Reading the prototype would call V8's runtime.
    const { constructor } = object;
    if (constructor === Array) return this.#isNeededAmong(object as unknown[], visited, depth);
    if (constructor !== Object) {
      if (object instanceof Error || this.#indexes.has(Reflect.getPrototypeOf(object))) return true;
      if (object instanceof Map && this.#isNeededAmong([...object.keys()], visited, depth)) return true;
      if (object instanceof Map || object instanceof Set)
        return this.#isNeededAmong([...object.values()], visited, depth);
    }
    for (const name in object) {
      const part: unknown = object[name as keyof object];
      if (isObject(part) && this.#isNeededWithin(part, visited, depth + 1)) return true;
    }
    return false;
  }

  /** The codec refuses a sparse array that is too long to walk. */
  #isNeededAmong(parts: readonly unknown[], visited: Visited, depth: number): boolean {
    return (
      parts.length <= MAX_PAYLOAD_BYTES &&
      parts.some((part) => isObject(part) && this.#isNeededWithin(part, visited, depth + 1))
    );
  }
}

const FEW_OBJECTS = 24;

/** A set of objects. Most values have so few that a search is faster than giving each a hash. */
class Visited {
  readonly #first: object[] = [];
  #all: Set<object> | undefined;

  /** Returns false if the set had the object. */
  add(object: object): boolean {
    if (this.#first.length < FEW_OBJECTS) return !this.#first.includes(object) && this.#first.push(object) > 0;
    const all = (this.#all ??= new Set(this.#first));
    return all.size < all.add(object).size;
  }
}

/** A class that its package lacks stands for `Error`. */
function prototypeOf(target: unknown): object {
  return (
    (Array.isArray(target) ? findInPackage(target) : (target as AnyClass | undefined))?.prototype ?? Error.prototype
  );
}

/** Node finds only some names of a CommonJS module, which is itself the default export. */
function findInPackage([namespace, name]: readonly unknown[]): AnyClass | undefined {
  const read = (owner: unknown, key: unknown): unknown => Reflect.get(Object(owner) as object, String(key));
  return (read(namespace, name) ?? read(read(namespace, "default"), name)) as AnyClass | undefined;
}

function isLeaf(value: object): boolean {
  return [types.isArrayBufferView, types.isDate, types.isRegExp, types.isArrayBuffer].some((test) => test(value));
}

function leaveOut(subject: string, mode: Unknown): unknown {
  if (mode !== "refuse") return undefined;
  throw new TypeError(
    `${subject} cannot be copied to another thread. Pass data, or an instance of an immutable class that the service exports.`,
  );
}

/** An assignment would take `__proto__` for the prototype. */
function define(target: object, name: string, value: unknown, enumerable: boolean): void {
  Object.defineProperty(target, name, { value, enumerable, writable: true, configurable: true });
}

/** `Error.isError` and Node's printing recognise only what an error's constructor has created. */
function createError(prototype: object | null): Error {
  const { stackTraceLimit } = Error;
  // The copy brings its stack, and recording another would take longer than the rest of the call.
  Reflect.set(Error, "stackTraceLimit", 0);
  const error = new Error();
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  return Object.setPrototypeOf(error, prototype) as Error;
}

/** Replaces some objects of a graph, and gives each replacement the properties of its original. */
function substitute(root: unknown, replacements: ReadonlyMap<unknown, object>): unknown {
  const objects = new Set<object>();
  const visit = (value: unknown): unknown => {
    if (isObject(value) && !isLeaf(value)) objects.add(value);
    return replacements.get(value) ?? value;
  };
  const result = visit(root);
  for (const object of objects) {
    if (types.isMap(object)) for (const [key, entry] of object) object.set(key, visit(entry));
    const target = replacements.get(object) ?? object;
    for (const [name, { value, enumerable = false }] of Object.entries(Object.getOwnPropertyDescriptors(object))) {
      const part = visit(value);
      if (target !== object || part !== value) define(target, name, part, enumerable);
    }
  }
  return result;
}
