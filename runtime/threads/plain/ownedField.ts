/**
 * One thread's part of a Map, a Set or a record that is divided by key. It checks that the thread owns each key that
 * code uses, and notes when each was inserted, if a method can see that order.
 */
import { PRIVATE_FIELDS, type PrivateFields } from "../../../decorators/ambient.ts";
import { ancestorsOf } from "../../../decorators/metadata.ts";
import type { RoleClass } from "../../../decorators/binding.ts";
import type { Gathered } from "../../../decorators/plainService.ts";

export interface KeyRules {
  /** @throws Error unless this thread owns the key. */
  requireOwn(field: string, key: unknown): void;
  /** Returns the time of the running code, on a clock that all threads share. */
  now(): number;
}

type Container = Map<unknown, unknown> | Set<unknown> | { [key: string]: unknown };

/** Some entries, with the times of their insertion. */
export interface Entries {
  readonly keys: readonly unknown[];
  readonly times: readonly number[];
  readonly values: readonly unknown[];
}

export class OwnedField {
  readonly #name: string;
  readonly #rules: KeyRules;
  readonly #write: (value: unknown) => void;
  /** The object without the checks, if it is a record. */
  readonly #content: Container;
  readonly #checked: object;
  readonly #times: Map<unknown, number> | undefined;

  /** @throws Error when the field is private, and the project's compiler has hidden it. */
  constructor(object: object, name: string, isOrdered: boolean, rules: KeyRules) {
    const [read, write] = accessorsOf(object, name);
    const content = read(object) as Container;
    this.#name = name;
    this.#rules = rules;
    this.#write = (value) => write(object, value);
    this.#content = content;
    this.#times = isOrdered ? new Map() : undefined;
    this.#checked = isCollection(content) ? this.#checkCollection(content) : this.#checkRecord(content);
    this.#write(this.#checked);
  }

  get size(): number {
    return isCollection(this.#content) ? this.#content.size : Object.keys(this.#content).length;
  }

  /** Lists this thread's entries. With `keys`, they have no values. */
  list(extent: Exclude<Gathered, "size">): Entries {
    const content = this.#content;
    const keys = isCollection(content) ? [...content.keys()] : Object.keys(content);
    const times = keys.map((key) => this.#times?.get(key) ?? 0);
    if (extent === "keys") return { keys, times, values: [] };
    return { keys, times, values: isCollection(content) ? [...content.values()] : Object.values(content) };
  }

  /** Creates an ordinary container of this field's kind. */
  create(entries: Iterable<readonly [unknown, unknown]>): Container {
    const content = this.#content;
    if (content instanceof Map) return new Map(entries);
    if (content instanceof Set) return new Set(Array.from(entries, ([key]) => key));
    const record = Object.fromEntries(entries as Iterable<readonly [string, unknown]>);
    return Object.setPrototypeOf(record, Reflect.getPrototypeOf(content)) as Container;
  }

  /** Creates a container of which code may only read the size. */
  createOfSize(size: number): Container {
    if (isCollection(this.#content)) return Object.defineProperty(this.create([]), "size", { value: size });
    return this.create(Array.from({ length: size }, (_, index) => [index, undefined]));
  }

  /** Puts another container in the field, until {@link restore}. */
  replace(container: Container): void {
    this.#write(container);
  }

  restore(): void {
    this.#write(this.#checked);
  }

  /** The collection keeps its identity and its slots, so iteration and `size` cost nothing. */
  #checkCollection(collection: Map<unknown, unknown> | Set<unknown>): object {
    const base = Reflect.getPrototypeOf(collection) as object;
    const [name, rules, times] = [this.#name, this.#rules, this.#times];
    const checked = Object.create(base) as object;
    for (const method of KEYED_METHODS.filter((known) => known in base)) {
      const original = Reflect.get(base, method) as (key: unknown, value: unknown) => unknown;
      const ordered = method === "get" || method === "has" ? undefined : times;
      function value(this: Map<unknown, unknown>, key: unknown, entry: unknown): unknown {
        rules.requireOwn(name, key);
        const result = original.call(this, key, entry);
        if (method === "delete") ordered?.delete(key);
        else if (ordered?.has(key) === false) ordered.set(key, rules.now());
        return result;
      }
      Object.defineProperty(checked, method, { value });
    }
    const clear = Reflect.get(base, "clear") as () => void;
    const clearBoth = (): void => {
      times?.clear();
      clear.call(collection);
    };
    Object.defineProperty(checked, "clear", { value: clearBoth });
    return Object.setPrototypeOf(collection, checked) as object;
  }

  #checkRecord(record: { [key: string]: unknown }): object {
    const [name, rules, times] = [this.#name, this.#rules, this.#times];
    const check = (key: string | symbol): void => {
      if (typeof key === "string") rules.requireOwn(name, key);
    };
    return new Proxy(record, {
      get(target, key): unknown {
        if (!(key in target)) check(key);
        return Reflect.get(target, key);
      },
      has: (target, key) => (check(key), key in target),
      set(target, key, value) {
        check(key);
        if (times?.has(key) === false) times.set(key, rules.now());
        return Reflect.set(target, key, value);
      },
      deleteProperty: (target, key) => (check(key), times?.delete(key), Reflect.deleteProperty(target, key)),
    });
  }
}

const KEYED_METHODS = ["get", "has", "set", "add", "delete", "getOrInsert", "getOrInsertComputed"];

function isCollection(container: Container): container is Map<unknown, unknown> | Set<unknown> {
  return container instanceof Map || container instanceof Set;
}

function accessorsOf(object: object, name: string): PrivateFields[string] {
  if (!name.startsWith("#"))
    return [(owner): unknown => Reflect.get(owner, name), (owner, value) => void Reflect.set(owner, name, value)];
  const classes = ancestorsOf(object.constructor as RoleClass);
  const [found] = classes.flatMap(({ owner }) => {
    const accessors = (Reflect.get(owner, PRIVATE_FIELDS) as PrivateFields | undefined)?.[name];
    return accessors === undefined ? [] : [accessors];
  });
  if (found !== undefined) return found;
  throw new Error(
    `Riven cannot reach the field ${name} of ${object.constructor.name}, because the project's compiler has replaced ` +
      "it. Declare it private, or compile for the target ES2022 or a later one.",
  );
}
