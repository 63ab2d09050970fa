/**
 * One thread's part of a Map, a Set or a record that is divided by key. It checks that the thread owns each key that
 * code uses, and notes when each was inserted, if a method can see that order.
 */
import type { Gathered } from "../../../decorators/plainService.ts";
import { interceptCollection, isCollection, type Collection, type Interceptor } from "./collectionChecks.ts";
import { accessorsOf, readPath } from "./fieldAccess.ts";

export interface KeyRules {
  /** @throws Error unless this thread owns the key. */
  requireOwn(field: string, key: unknown): void;
  /** Returns the time of the running code, on a clock that all threads share. */
  now(): number;
  /** Orders the insertions that one call makes on several threads. */
  rank(): number;
}

type Container = Collection | { [key: string]: unknown };

/** Some entries, with the times of their insertion. */
export interface Entries {
  readonly keys: readonly unknown[];
  readonly times: readonly number[];
  /** Empty if all are 0. */
  readonly ranks: readonly number[];
  readonly values: readonly unknown[];
}

export class OwnedField implements Interceptor {
  /** The container that code reads in place of an instance of a subclass, whose own fields must stay. */
  substitute: Collection | undefined;
  /** Gives the keys that a listing sees during a sweep. For `clear`, undefined means that it does nothing. */
  select: ((operation: "list" | "clear") => readonly unknown[] | undefined) | undefined;
  readonly #name: string;
  readonly #rules: KeyRules;
  readonly #write: (value: unknown) => void;
  /** The object without the checks, if it is a record. */
  readonly #content: Container;
  readonly #checked: object;
  readonly #isOfSubclass: boolean;
  readonly #times: Map<unknown, number> | undefined;
  readonly #ranks = new Map<unknown, number>();
  /** A method uses one key many times. */
  #ownKey: unknown = {};

  /** @throws Error when the field is private, and the project's compiler has hidden it. */
  constructor(instance: object, name: string, isOrdered: boolean, rules: KeyRules) {
    const path = name.split(".");
    const holder = readPath(instance, path.slice(0, -1)) as object;
    const [read, write] = accessorsOf(holder, path.at(-1) ?? name);
    const content = read(holder) as Container;
    this.#name = name;
    this.#rules = rules;
    this.#write = (value) => write(holder, value);
    this.#content = content;
    this.#isOfSubclass = isCollection(content) && content.constructor !== Map && content.constructor !== Set;
    this.#times = isOrdered ? new Map() : undefined;
    this.#checked = isCollection(content) ? interceptCollection(content, this) : this.#checkRecord(content);
    this.#write(this.#checked);
  }

  get size(): number {
    return isCollection(this.#content) ? this.#content.size : Object.keys(this.#content).length;
  }

  check(key: unknown): void {
    if (key === this.#ownKey) return;
    this.#rules.requireOwn(this.#name, key);
    this.#ownKey = key;
  }

  noteStored(key: unknown): void {
    if (this.#times?.has(key) !== false) return;
    const rank = this.#rules.rank();
    this.#times.set(key, this.#rules.now());
    if (rank > 0) this.#ranks.set(key, rank);
  }

  noteDeleted(key: unknown): void {
    if (this.#times?.delete(key) === true) this.#ranks.delete(key);
  }

  beginClear(): boolean {
    if (this.select !== undefined && this.select("clear") === undefined) return false;
    this.#times?.clear();
    this.#ranks.clear();
    return true;
  }

  listed(): Collection | undefined {
    const keys = this.select?.("list");
    return keys === undefined
      ? this.substitute
      : (this.create(keys.map((key) => [key, this.#valueAt(key)])) as Collection);
  }

  /**
   * Lists this thread's entries. With `keys`, they have no values.
   *
   * @param named Selects some keys, which need not be present.
   */
  list(extent: Exclude<Gathered, "size">, named?: readonly unknown[]): Entries {
    const keys = named?.filter((key) => this.#has(key)) ?? this.#keys();
    const values = extent === "keys" ? [] : keys.map((key) => this.#valueAt(key));
    const isRecord = !isCollection(this.#content);
    // A record lists its integer keys first, in their own order.
    const timeOf = (key: unknown): number =>
      isRecord && isIndex(key) ? Number(key) - 2 ** 32 : (this.#times?.get(key) ?? 0);
    const ranks = this.#ranks.size === 0 ? [] : keys.map((key) => this.#ranks.get(key) ?? 0);
    return { keys, times: keys.map(timeOf), ranks, values };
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
    if (this.#isOfSubclass) this.substitute = container as Collection;
    else this.#write(container);
  }

  restore(): void {
    this.substitute = undefined;
    this.#write(this.#checked);
  }

  /** This and the next two methods bypass the checks, and the methods of a subclass. */
  #keys(): readonly unknown[] {
    const content = this.#content;
    if (!isCollection(content)) return Object.keys(content);
    return content instanceof Map ? [...Map.prototype.keys.call(content)] : [...Set.prototype.keys.call(content)];
  }

  #has(key: unknown): boolean {
    const content = this.#content;
    if (!isCollection(content)) return Object.hasOwn(content, key as string);
    return (content instanceof Map ? Map : Set).prototype.has.call(content, key);
  }

  #valueAt(key: unknown): unknown {
    const content = this.#content;
    if (!isCollection(content)) return content[key as string];
    return content instanceof Map ? Map.prototype.get.call(content, key) : key;
  }

  #checkRecord(record: { [key: string]: unknown }): object {
    const check = (key: string | symbol): void => {
      if (typeof key === "string") this.check(key);
    };
    return new Proxy(record, {
      get(target, key): unknown {
        if (!(key in target)) check(key);
        return Reflect.get(target, key);
      },
      ownKeys: (target) => (this.select?.("list") as string[] | undefined) ?? Reflect.ownKeys(target),
      has: (target, key) => (check(key), key in target),
      set: (target, key, value) => {
        check(key);
        this.noteStored(key);
        return Reflect.set(target, key, value);
      },
      deleteProperty: (target, key) => {
        check(key);
        this.noteDeleted(key);
        return Reflect.deleteProperty(target, key);
      },
    });
  }
}

function isIndex(key: unknown): boolean {
  return String(Number(key) >>> 0) === key && key !== "4294967295";
}
