/** Keeps `#` fields, and the entries of subclasses of Map and Set, in properties; see ../binding/exposeState.ts. */
import { ambient, ENTRIES, HIDDEN, WRAPS_ENTRIES } from "../../../decorators/ambient.ts";

type Fields = Record<string, unknown>;
/** An instance, with the record of `#` fields for each of its classes. */
type Owner = Record<string, Fields>;

const lowered = (ambient.lowered ??= new WeakMap<object, string>());
/** The records of the instances that a base class has frozen. */
const outside = new WeakMap<object, Owner>();

function hide(object: object, key: PropertyKey, value: unknown): boolean {
  return Reflect.defineProperty(object, key, { value, writable: true, configurable: true });
}

function hasPrivates(object: object, key: string): boolean {
  return Object.hasOwn(object, key) || outside.get(object)?.[key] !== undefined;
}

/** Names the record of a class, which may have the name of one of its bases. */
function privateKey(target: object, name: string): string {
  let key = HIDDEN + name;
  for (let base = Reflect.getPrototypeOf(target); base !== null; base = Reflect.getPrototypeOf(base))
    if (lowered.get(base)?.replace(/'+$/, "") === HIDDEN + name) key += "'";
  lowered.set(target, key);
  return key;
}

/** If a base class has frozen the instance, the class counts as not lowered. */
function addPrivates(object: Owner, key: string): Fields {
  if (hasPrivates(object, key) || hide(object, key, {})) return object[key] as Fields;
  outside.set(object, { ...outside.get(object), [key]: {} });
  for (let base: object | null = object.constructor; base; base = Reflect.getPrototypeOf(base))
    if (lowered.get(base) === key) lowered.delete(base);
  Reflect.defineProperty(Object.getPrototypeOf(object) as object, key, {
    get(this: object) {
      return outside.get(this)?.[key];
    },
  });
  return object[key] as Fields;
}

/** `#name in object` becomes `"brand" in brand(…)`. */
function brand(object: object, key: string, member: string): object {
  return member in object && hasPrivates(object, key) ? { brand: true } : {};
}

/** Replaces the WeakMap or WeakSet to which an earlier compiler has lowered a member. */
function privateMap(keyOf: () => string, name: string): object {
  const set = (object: Owner, value?: unknown): void => void (addPrivates(object, keyOf())[name] = value);
  return {
    has: (object: Owner) => hasPrivates(Object(object) as object, keyOf()) && name in (object[keyOf()] as Fields),
    get: (object: Owner) => (object[keyOf()] as Fields)[name],
    set,
    add: (object: Owner) => set(object),
  };
}

type Method = (this: unknown, ...args: unknown[]) => unknown;
type Collection = Record<PropertyKey, Method> & { readonly [ENTRIES]?: Record<PropertyKey, Method> };
type CollectionClass = new (entries?: Iterable<unknown>) => object;

const bases = new Map<CollectionClass, CollectionClass>();

/** Returns a subclass of Map or Set, whose instances keep their entries in a plain collection if a host creates them. */
function collection(Native: CollectionClass): CollectionClass {
  const known = bases.get(Native);
  if (known !== undefined) return known;
  class Base extends Native {
    constructor(entries?: Iterable<unknown>) {
      super(ambient.scope === globalThis ? entries : undefined);
      if (ambient.scope === globalThis) return;
      hide(this, ENTRIES, new Native());
      for (const entry of (entries ?? []) as Iterable<readonly unknown[]>) {
        if (this instanceof Map) this.set(entry[0], entry[1]);
        else if (this instanceof Set) this.add(entry);
      }
    }
  }
  const native = Native.prototype as object;
  for (const name of Reflect.ownKeys(native)) {
    const { value, get } = Object.getOwnPropertyDescriptor(native, name) as { value?: unknown; get?: Method };
    if (get !== undefined) Object.defineProperty(Base.prototype, name, { configurable: true, get: getter(name, get) });
    else if (typeof value === "function" && name !== "constructor")
      hide(Base.prototype, name, method(name, value as Method));
  }
  hide(Base.prototype, WRAPS_ENTRIES, true);
  bases.set(Native, Base);
  return Base;
}

function getter(name: PropertyKey, native: Method): () => unknown {
  return function (this: Collection) {
    return this[ENTRIES]?.[name] ?? native.call(this);
  };
}

function method(name: PropertyKey, native: Method): unknown {
  return function (this: Collection, ...args: unknown[]) {
    const entries = this[ENTRIES];
    if (entries === undefined) return native.apply(this, args);
    if (name === "forEach")
      return entries[name]?.((entry: unknown, key: unknown) => (args[0] as Method).call(args[1], entry, key, this));
    const result = entries[name]?.(...args);
    return result === entries ? this : result;
  };
}

export const stateHelpers = { privateKey, addPrivates, brand, privateMap, collection };
