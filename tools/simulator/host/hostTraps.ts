/**
 * Lists the host functions that simulated code must not call: those that are nondeterministic or have external effects.
 *
 * `process.env` and `process.argv` are allowed. They are constant during a run, many libraries read them, and a trap
 * could not distinguish a library from a protocol. The console is allowed, and prints nothing.
 */
import { listedTraits, listOwners, tableName, type Trait } from "../../../decorators/builtIns.ts";

/** A function or class of the host. */
export interface HostFunction {
  readonly holder: object;
  readonly name: string;
  /** Its name in error messages, such as `Date.now()`. */
  readonly call: string;
  /** It only returns random values, or passes them to a callback. */
  readonly isDraw?: true;
}

const TRAPPED: readonly Trait[] = ["clock", "draws", "schedules", "environment", "measures", "io"];

/**
 * Returns the forbidden functions that this Node.js version has. Non-configurable ones call a function that is trapped.
 */
export function hostFunctions(): readonly HostFunction[] {
  // The global `crypto` shares the rows of the module.
  return [...listOwners(), "crypto"].flatMap((owner) => {
    const holder = valueAt(owner);
    return holder === undefined ? [] : membersOf(holder).flatMap((name) => trapOf(owner, holder, name) ?? []);
  });
}

function trapOf(owner: string, holder: object, name: string): HostFunction | undefined {
  const traits = listedTraits(tableName(owner), name);
  if (!traits.some((trait) => TRAPPED.includes(trait))) return undefined;
  const isReplaceable = Object.getOwnPropertyDescriptor(holder, name)?.configurable !== false;
  // Node warns of some globals, such as `localStorage`, when they are read.
  if (!isReplaceable || name.endsWith("Storage") || typeof Reflect.get(holder, name) !== "function") return undefined;
  const call = `${owner}.${name}()`.replace(/^globalThis\.|:|\.prototype/g, "").replace("/", ".");
  const isDraw = traits.includes("draws") && !traits.includes("async");
  return { holder, name, call, ...(isDraw && { isDraw }) };
}

/** `performance` and `crypto` inherit their methods. */
function membersOf(holder: object): readonly string[] {
  const isSingleton = [performance, crypto, crypto.subtle].some((singleton) => singleton === holder);
  const names = Object.getOwnPropertyNames(isSingleton ? Object.getPrototypeOf(holder) : holder);
  return names.filter((name) => name !== "constructor");
}

/** Returns the mutable object behind a name. Named imports follow that of a module after `syncBuiltinESMExports`. */
function valueAt(name: string): object | undefined {
  const [first = "", ...path] = name.split(".");
  const root: unknown = first.endsWith(":")
    ? process.getBuiltinModule(first.slice(0, -1))
    : Reflect.get(globalThis, first);
  return path.reduce(
    (owner, key) => owner && (Reflect.get(owner, key) as object | undefined),
    root as object | undefined,
  );
}
