/**
 * The replacements for the globals and the members of Node's modules that Riven's loaders bind.
 *
 *     @Ask() open(): Session { return { token: randomUUID(), since: Date.now() }; }
 *
 * Both calls ask the running host instead of the machine, so the simulator can record their results and replay them.
 * Other replacements, such as `console.log`, keep the runtime's proxies from showing.
 */
import { randomBytes, randomInt } from "node:crypto";
import { isProxy } from "node:util/types";
import { ENTRIES, SCHEDULERS } from "../../../decorators/ambient.ts";
import { isView, rawOf } from "../../state/membraneViews.ts";
import { unobservedView } from "../../state/plainView.ts";
import { CHECKED } from "../../wire/codec/plainData.ts";
import { runningScope } from "./hostScope.ts";

type Callback = (...args: unknown[]) => unknown;

const now = (): number => runningScope().inputs.now();

/** Creates native dates, so `instanceof` holds in both directions. */
const HostedDate: DateConstructor = new Proxy(Date, {
  apply: () => new Date(now()).toString(),
  construct: (_, args: unknown[], target) =>
    Reflect.construct(Date, args.length === 0 ? [now()] : args, target === HostedDate ? Date : target) as object,
  get: (target, name): unknown => (name === "now" ? now : Reflect.get(target, name)),
});

const crypto = {
  randomUUID: (): string => runningScope().inputs.draw("uuid", 0, runningScope().drawTest),
  randomInt(...bounds: [number] | [number, number]): number {
    if (bounds.some((bound) => typeof bound === "function"))
      throw new TypeError("randomInt cannot take a callback in a handler.");
    const [first, second] = bounds;
    const [min, max] = second === undefined ? [0, first] : [first, second];
    // Node's function throws the error for invalid bounds.
    if (![min, max].every(Number.isSafeInteger) || max <= min || max - min >= 2 ** 48) return randomInt(min, max);
    // The range is less than 2 ** 48, so the remainder of 128 bits has no noticeable bias.
    const drawn = BigInt(`0x${Buffer.from(runningScope().inputs.draw("bytes", 16)).toString("hex")}`);
    return min + Number(drawn % BigInt(max - min));
  },
  randomBytes(size: number, callback?: unknown): Buffer {
    if (callback !== undefined) throw new TypeError("randomBytes cannot take a callback in a handler.");
    // Node's function throws the error for an invalid size.
    if (typeof size !== "number" || !(size >= 0 && size <= 2 ** 31 - 1)) return randomBytes(size);
    const bytes = runningScope().inputs.draw("bytes", Math.trunc(size), runningScope().drawTest);
    return Buffer.alloc(bytes.length, bytes); // a record of the draw must not change with the buffer
  },
};

const performance = { now: (): number => runningScope().inputs.elapsed() };

/** Some of these methods, and the format `%o`, would print the internals of a view. */
const printing = Object.fromEntries(
  (["log", "info", "warn", "error", "debug", "dir", "table"] as const).map((name) => [
    name,
    (...args: unknown[]): unknown => Reflect.apply(console[name], console, args.map(unobservedView)),
  ]),
);

/** A proxy of a frozen container is not frozen itself. */
const integrity = Object.fromEntries(
  (["isFrozen", "isSealed", "isExtensible"] as const).map((name) => [
    name,
    (value: object): boolean => Object[name](isProxy(value) ? (rawOf(value) ?? value) : value),
  ]),
);

/** A proxy of an error is no error itself. */
const errors = {
  isError: (value: unknown): boolean => Error.isError(isProxy(value) ? (rawOf(value as object) ?? value) : value),
};

/** A native method finds none of the entries of a view, so `Map.prototype.get.call(view, key)` needs the view's own. */
function methodsOf({ prototype }: MapConstructor | SetConstructor): { readonly prototype: object } {
  const names = Object.getOwnPropertyNames(prototype).map((name) => {
    function method(this: unknown, ...args: unknown[]): unknown {
      // An override may call `Map.prototype.set.call(this, …)` in place of `super.set(…)`.
      const entries: unknown = Reflect.get(Object(this) as object, ENTRIES);
      if (entries !== undefined) {
        const result = method.apply(entries, args);
        return result === entries ? this : result;
      }
      const isOfKind = Object.prototype.isPrototypeOf.call(prototype, this as object);
      const isViewed = isOfKind && (isView(this as object) || CHECKED in (this as object));
      return Reflect.apply(Reflect.get(isViewed ? (this as object) : prototype, name) as Callback, this, args);
    }
    return [name, method] as const;
  });
  return { prototype: Object.fromEntries(names) };
}

/** plugin/loader/binding/bindReferences.ts lists these names, and those that the async part adds. */
export const HOSTED_GLOBALS = {
  Date: HostedDate,
  Math: { random: (): number => runningScope().inputs.draw("random") },
  crypto,
  performance,
  console: printing,
  Object: integrity,
  Error: errors,
  Map: methodsOf(Map),
  Set: methodsOf(Set),
  rivenModules: { crypto, perf_hooks: { performance } },
};

function refusing(globals: object, names: readonly string[]): object {
  const get = (): never => runningScope().refuseScheduling();
  return Object.freeze(
    Object.defineProperties({ ...globals }, Object.fromEntries(names.map((name) => [name, { get }]))),
  );
}

/** The globals of a host without the async part. A native promise or timer would run code outside an activation. */
export const KERNEL_GLOBALS = refusing(
  { ...HOSTED_GLOBALS, rivenModules: refusing(HOSTED_GLOBALS.rivenModules, ["timers", "timers/promises"]) },
  [...SCHEDULERS, "rivenAsync"],
);
