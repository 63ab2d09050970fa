/**
 * The rows and models of promises and timers. Unlike the other models, these are not equivalent to the built-ins: they
 * call the same callbacks with the same values, but `$either` leaves the time and the order open. A handler that uses
 * them is therefore inexact. Here, the model of `setTimeout` calls the callback, so its write is listed:
 *
 *     @On() open(m: { id: string }) { setTimeout(() => this.totals.delete(m.id), 1000); }
 */
import { rows, type NamedRows } from "./pureRows.ts";
import type { Row } from "./row.ts";

const MODEL: Row = { class: "model" };
const TIMERS = "setTimeout setInterval setImmediate clearTimeout clearInterval clearImmediate";

export const CONTINUATION_ROWS: NamedRows = [
  ...rows("", "Promise timers# timers/promises#", { class: "namespace" }),
  ...rows("", "$deferred Promise.withResolvers", { class: "continuation", primitive: "deferred" }),
  ...rows("", "$either", { class: "continuation", primitive: "either" }),
  ...rows("", "$timeout", { class: "continuation", primitive: "timeout" }),
  ...rows("", "$initialTimer", { class: "continuation", primitive: "initialTimer" }),
  ...rows("", "$changeTimeout", { class: "continuation", primitive: "changeTimeout" }),
  ...rows("Timeout.prototype.", "ref unref refresh close", { class: "continuation", primitive: "changeTimeout" }),
  ...rows("", `${TIMERS} queueMicrotask $later riven#quorum`, MODEL),
  ...rows("", "AggregateError", { class: "namespace" }),
  ...rows("new ", "Promise AggregateError", MODEL),
  ...rows("Promise.", "resolve reject try all allSettled race any", MODEL),
  ...rows("Promise.prototype.", "then catch finally", MODEL),
  ...rows("timers#", TIMERS, MODEL),
  ...rows("timers/promises#", "setTimeout setImmediate", MODEL),
];

/**
 * Tests whether a member of the library, given by its canonical name, starts a timer or leads to a member that does.
 */
export function startsTimer(name: string): boolean {
  return /^(?:timers(?:\/promises)?#(?!clear).*|set(?:Timeout|Interval|Immediate))$/.test(name);
}

function timers(module: string): string {
  const starting = (name: string): string => `
  "${module}${name}"(f: Function, delay: unknown, ...args: unknown[]) {
    const initial = $initialTimer(delay, ${String(name === "setInterval")}, f, args);
    if (initial !== undefined) return initial;
    const timer = $timeout(delay);
    $later(f, timer, args);
    return timer;
  },`;
  const clearing = (name: string): string => `
  "${module}${name}"(timer: unknown) {
    $changeTimeout.call(timer);
  },`;
  return `${["setTimeout", "setInterval"].map(starting).join("")}
  "${module}setImmediate"(f: Function, ...args: unknown[]) {
    const initial = $initialTimer(0, false, f, args);
    if (initial !== undefined) return initial;
    const timer = $timeout(0);
    $later(f, timer, args);
    return timer;
  },${["clearTimeout", "clearInterval", "clearImmediate"].map(clearing).join("")}`;
}

/** Each combinator first considers every member alone, because an earlier one may never settle. */
export const CONTINUATION_MODELS: string = `
declare function $deferred(): { promise: Promise<unknown>; resolve(value: unknown): void; reject(reason: unknown): void };
declare function $either(): boolean;
declare function $timeout(delay: unknown): object;
declare function $initialTimer(delay: unknown, repeats: boolean, f: Function, args: unknown[]): object | undefined;
declare function $changeTimeout(this: unknown): unknown;
declare function $later(f: Function, thisArg: unknown, args: unknown[]): void;

const continuationModels = {${["", "timers#"].map(timers).join("")}
  async "timers/promises#setTimeout"(delay: unknown, value: unknown, options: { signal?: unknown } | undefined) {
    if (options?.signal !== undefined) throw new TypeError("A timer of a node cannot take an AbortSignal.");
    $timeout(delay);
    return await Promise.resolve(value);
  },
  async "timers/promises#setImmediate"(value: unknown, options: { signal?: unknown } | undefined) {
    if (options?.signal !== undefined) throw new TypeError("A timer of a node cannot take an AbortSignal.");
    $timeout(0);
    return await Promise.resolve(value);
  },
  "queueMicrotask"(f: Function) {
    $later(f, undefined, []);
  },
  async "$later"(f: Function, thisArg: unknown, args: unknown[]) {
    await undefined;
    f.call(thisArg, ...args);
  },
  "new Promise"(executor: Function) {
    const { promise, resolve, reject } = $deferred();
    try {
      executor(resolve, reject);
    } catch (error) {
      reject(error);
    }
    return promise;
  },
  "Promise.resolve"(value: unknown) {
    const { promise, resolve } = $deferred();
    resolve(value);
    return promise;
  },
  "Promise.reject"(reason: unknown) {
    const { promise, reject } = $deferred();
    reject(reason);
    return promise;
  },
  "Promise.try"(f: Function, ...args: unknown[]) {
    const { promise, resolve, reject } = $deferred();
    try {
      resolve(f(...args));
    } catch (error) {
      reject(error);
    }
    return promise;
  },
  async "Promise.prototype.then"(this: Promise<unknown>, f: unknown, g: unknown) {
    let value: unknown;
    try {
      value = await this;
    } catch (error) {
      if (typeof g !== "function") throw error;
      return g(error);
    }
    return typeof f === "function" ? f(value) : value;
  },
  "Promise.prototype.catch"(this: Promise<unknown>, g: undefined) {
    return this.then(undefined, g);
  },
  async "Promise.prototype.finally"(this: Promise<unknown>, f: unknown) {
    try {
      return await this;
    } finally {
      if (typeof f === "function") await f();
    }
  },
  async "Promise.all"(members: Iterable<unknown>) {
    const list = [...members];
    for (const member of list) if ($either()) await member;
    const out: unknown[] = [];
    for (const member of list) out.push(await member);
    return out;
  },
  async "Promise.allSettled"(members: Iterable<unknown>) {
    const out: unknown[] = [];
    for (const member of members) {
      let outcome: unknown;
      try {
        outcome = { status: "fulfilled", value: await member };
      } catch (reason) {
        outcome = { status: "rejected", reason };
      }
      out.push(outcome);
    }
    return out;
  },
  async "Promise.race"(members: Iterable<unknown>) {
    for (const member of members) if ($either()) return await member;
    return await $deferred().promise;
  },
  async "Promise.any"(members: Iterable<unknown>) {
    const errors: unknown[] = [];
    for (const member of members) {
      try {
        return await member;
      } catch (reason) {
        errors.push(reason);
      }
    }
    throw new AggregateError(errors, "All promises were rejected");
  },
  "new AggregateError"(errors: Iterable<unknown>, message: string | undefined, options: ErrorOptions | undefined) {
    const error = new Error(message, options) as AggregateError;
    error.name = "AggregateError";
    error.errors = [...errors];
    return error;
  },
  async "riven#quorum"(size: number, members: Iterable<unknown>) {
    const out: unknown[] = [];
    const errors: unknown[] = [];
    for (const member of members) {
      try {
        out.push(await member);
      } catch (reason) {
        errors.push(reason);
      }
    }
    if ($either()) throw new AggregateError(errors, String(size));
    return out.sort(() => ($either() ? -1 : 1)).slice(0, size);
  },
};
`;
