/**
 * Records the accesses of one activation to a role's state, by path. It shares no code with the runtime's membrane.
 *
 * Only the objects that were in the state when the activation began are watched. An object that the activation stores
 * lies below a recorded write.
 */
import { types } from "node:util";
import { isLattice } from "../../../decorators/lattice.ts";

/** A field, followed by keys. */
export type Path = readonly unknown[];

export interface Recorded {
  /** `probe` finds a primitive or nothing at the path, and `scan` depends on everything directly below it. */
  readonly kind: "probe" | "scan" | "set" | "add" | "delete" | "clear" | "append" | "rearrange";
  /** Each way in which the activation has reached the location. */
  readonly paths: readonly Path[];
  readonly value?: unknown;
}

export function isRead({ kind }: Recorded): boolean {
  return kind === "probe" || kind === "scan";
}

type Method = (...args: unknown[]) => unknown;

const REARRANGING = new Set(["pop", "shift", "unshift", "splice", "sort", "reverse", "fill", "copyWithin"]);

function isInstance(value: object): boolean {
  return ["Shelf", "Clerk", "Item", ""].includes(
    (Reflect.get(value, "constructor") as { name: string } | undefined)?.name ?? "Object",
  );
}

function isWatchable(value: unknown): value is object {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return false;
  const isRecord = Object.getPrototypeOf(value) === null || value.constructor.name === "Object" || isInstance(value);
  return isRecord || Array.isArray(value) || types.isMap(value) || types.isSet(value) || isLattice(value);
}

export class Recorder {
  accesses: Recorded[] = [];
  readonly #paths = new Map<object, Path[]>();
  readonly #proxies = new Map<object, object>();
  readonly #targets = new Map<unknown, object>();
  /** The role, and the instances with arrow members, which use their raw `this`. Each has accessors over these values. */
  readonly #intercepted = new Map<object, Record<string, unknown>>();
  #fields: Record<string, unknown> = {};
  #isAttached = false;
  /** The array whose method is running, which counts as one access. */
  #busy: object | undefined;

  attach(role: Record<string, unknown>): void {
    this.#fields = { ...role };
    for (const object of this.#walk(this.#fields)) this.#paths.set(object, []);
    this.#addPathsOfInstances(this.#fields, []);
    const withArrows = [...this.#paths.keys()].filter(
      (object) => isInstance(object) && Object.values(object).some((value) => typeof value === "function"),
    );
    this.#isAttached = true;
    this.#intercept(role, this.#fields, (name) => [[name]]);
    for (const object of withArrows) this.#intercept(object, { ...object }, (name) => this.#below(object, name));
  }

  detach(): void {
    this.#isAttached = false;
    for (const [object, values] of this.#intercepted)
      for (const [name, value] of Object.entries(values))
        Object.defineProperty(object, name, { value, writable: true });
    for (const object of this.#intercepted.keys()) this.#walk(object);
    this.#intercepted.clear();
  }

  #intercept(object: object, values: Record<string, unknown>, pathsOf: (name: string) => readonly Path[]): void {
    this.#intercepted.set(object, values);
    for (const name of Object.keys(values))
      Object.defineProperty(object, name, {
        get: () => this.#found(values[name], pathsOf(name), typeof values[name] === "function"),
        set: (value: unknown) => {
          this.#record("set", pathsOf(name), value);
          values[name] = value;
        },
      });
  }

  /** The analysis names an instance by one of its paths, whichever the activation has taken. */
  #addPathsOfInstances(holder: object, path: Path): void {
    for (const [name, value] of Object.entries(holder) as [string, object][]) {
      if (!this.#paths.has(value) || !isInstance(value) || path.length > 2) continue;
      this.#paths.get(value)?.push([...path, name]);
      this.#addPathsOfInstances(value, [...path, name]);
    }
  }

  /** Returns a function that discards the reads since this call. */
  forgetReads(): () => void {
    const start = this.accesses.length;
    return () => {
      this.accesses = this.accesses.filter((access, i) => i < start || !isRead(access));
    };
  }

  /** Lists the objects below the fields, and replaces each proxy among them by its target. */
  #walk(fields: object): ReadonlySet<object> {
    const found = new Set([fields]);
    for (const object of found) {
      const map = types.isMap(object) ? object : undefined;
      const entries = map ?? Reflect.ownKeys(object).map((key) => [key, Reflect.get(object, key)] as const);
      for (const [key, stored] of entries) {
        const value: unknown = this.#targets.get(stored) ?? stored;
        if (value !== stored && map === undefined) Reflect.set(object, key as PropertyKey, value);
        else if (value !== stored) map?.set(key, value);
        if (isWatchable(value) && !types.isProxy(value)) found.add(value);
      }
    }
    return found;
  }

  #record(kind: Recorded["kind"], paths: readonly Path[], value?: unknown): void {
    if (this.#isAttached) this.accesses.push({ kind, paths, value });
  }

  #below(object: object, ...keys: unknown[]): readonly Path[] {
    return (this.#paths.get(object) ?? []).map((path) => [...path, ...keys]);
  }

  /** Returns what a lookup yields. Passing through a watched object is no access by itself. */
  #found(stored: unknown, paths: readonly Path[], isSilent = false): unknown {
    const value = (this.#targets.get(stored) ?? stored) as object;
    const known = this.#isAttached ? this.#paths.get(value) : undefined;
    if (known === undefined) {
      // The role is the only intercepted object without a path.
      if (!isSilent && !this.#intercepted.has(value)) this.#record("probe", paths);
      return stored;
    }
    const isSame = (a: Path, b: Path): boolean => a.length === b.length && a.every((key, i) => key === b[i]);
    known.push(...paths.filter((path) => !known.some((other) => isSame(path, other))));
    const proxy =
      this.#proxies.get(value) ??
      new Proxy(value, types.isMap(value) || types.isSet(value) ? this.#collection : this.#properties);
    this.#proxies.set(value, proxy);
    this.#targets.set(proxy, value);
    return proxy;
  }

  #touch(kind: Recorded["kind"], object: object, keys: Path, value?: unknown): void {
    if (object !== this.#busy && !keys.some((key) => typeof key === "symbol"))
      this.#record(kind, this.#below(object, ...keys), value);
  }

  readonly #properties: ProxyHandler<object> = {
    get: (object, key, receiver) => {
      const value: unknown = Reflect.get(object, key, receiver);
      // A lattice is a wrapper around its content, which has the lattice's path.
      if (typeof key === "symbol") return this.#found(value, this.#below(object), true);
      if (
        isLattice(object) ||
        (isInstance(object) && (this.#intercepted.has(object) || key in Object.getPrototypeOf(object)))
      )
        return value;
      if (Array.isArray(object) && (key === "push" || REARRANGING.has(key)))
        return (...args: unknown[]) => {
          if (key !== "push" || args.length > 0)
            this.#touch(key === "push" ? "append" : "rearrange", object, [], args[0]);
          const outer = this.#busy;
          this.#busy = object;
          try {
            return (value as Method).apply(receiver, args);
          } finally {
            this.#busy = outer;
          }
        };
      if (Array.isArray(object) && key === "length") this.#touch("probe", object, []);
      if (typeof value === "function" || (Array.isArray(object) && key === "length")) return value;
      return this.#found(value, this.#below(object, key), object === this.#busy);
    },
    set: (object, key, value, receiver) => {
      // The receiver differs if it only inherits from the object.
      if (this.#targets.get(receiver) !== object) return Reflect.set(object, key, value, receiver);
      if (Array.isArray(object) && key === "length") this.#touch("rearrange", object, []);
      else this.#touch("set", object, [key], value);
      return Reflect.set(object, key, value);
    },
    deleteProperty: (object, key) => {
      this.#touch("delete", object, [key]);
      return Reflect.deleteProperty(object, key);
    },
    has: (object, key) => {
      this.#touch("probe", object, [key]);
      return Reflect.has(object, key);
    },
    getOwnPropertyDescriptor: (object, key) => {
      this.#touch("probe", object, [key]);
      return Reflect.getOwnPropertyDescriptor(object, key);
    },
    ownKeys: (object) => {
      this.#touch("scan", object, []);
      return Reflect.ownKeys(object);
    },
  };

  readonly #collection: ProxyHandler<object> = {
    get: (object, name, proxy: object) => {
      const map = object as Map<unknown, unknown>;
      const member: unknown = Reflect.get(object, name);
      if (name === "size") this.#touch("scan", object, []);
      if (typeof member !== "function" || name === "constructor" || name === "toString" || name === "valueOf")
        return member;
      const inner = (value: unknown, key: unknown): unknown => this.#found(value, this.#below(object, key), true);
      return (key?: unknown, value?: unknown): unknown => {
        if (name === "get") return this.#found(map.get(key), this.#below(object, key));
        if (name === "has" || name === "set" || name === "add" || name === "delete" || name === "clear") {
          this.#touch(name === "has" ? "probe" : name, object, name === "clear" ? [] : [key], value);
          const result = (member as Method).call(object, key, value);
          return result === object ? proxy : result;
        }
        if (name === "getOrInsert" || name === "getOrInsertComputed") {
          const view = proxy as Map<unknown, unknown>;
          if (!view.has(key)) view.set(key, name === "getOrInsert" ? value : (value as Method)(key));
          return view.get(key);
        }
        this.#touch("scan", object, []);
        if (name === "forEach") {
          map.forEach((one, its) => (key as Method).call(value, inner(one, its), its, proxy));
          return undefined;
        }
        if (name === "keys" || types.isSet(object)) return (member as Method).call(object, key);
        return (function* () {
          for (const [its, one] of map) yield name === "values" ? inner(one, its) : [its, inner(one, its)];
        })();
      };
    },
  };
}
