/** Checks that each routing key function is the same function in every process. */
import { type HandlerRoute, type KeyFunction, printPayload, type RoutingTable } from "../../../runtime/index.ts";

/** A message to which two loads of the routing table assign different keys. */
export interface UnstableRoute {
  /** `Role.handler` */
  readonly handler: string;
  readonly summary: string;
}

/** Comparing more messages of one handler would slow the runs down and show nothing new. */
const SAMPLES = 300;

/** Offsets of the clock in milliseconds, which differ in every unit from years down, and fixed results of `Math.random`. */
const ENVIRONMENTS = [
  { offset: 35_000_000_123, random: 0 },
  { offset: -75_123_456_789, random: 0.999_999 },
] as const;

/** Calls `load` once in each of several environments, with another clock, random sequence and process id. */
export async function loadInOtherEnvironments<T>(load: (copy: number) => Promise<T>): Promise<readonly T[]> {
  const real = { Date, random: Math.random, pid: process.pid };
  const loaded: T[] = [];
  try {
    for (const [copy, { offset, random }] of ENVIRONMENTS.entries()) {
      const now = (): number => real.Date.now() + offset;
      globalThis.Date = new Proxy(real.Date, {
        get: (target, name): unknown => (name === "now" ? now : Reflect.get(target, name)),
        construct: (target, args: unknown[]) => Reflect.construct(target, args.length === 0 ? [now()] : args) as object,
      });
      // A constant would make a loop that draws distinct values endless, so only the first result is fixed.
      let isFirst = true;
      Math.random = () => (isFirst ? ((isFirst = false), random) : real.random());
      Reflect.set(process, "pid", real.pid + copy + 1);
      loaded.push(await load(copy));
    }
  } finally {
    globalThis.Date = real.Date;
    Math.random = real.random;
    Reflect.set(process, "pid", real.pid);
  }
  return loaded;
}

/**
 * Returns a table that routes like `table`, and reports each message to which one of `others` assigns a different key.
 */
export function withKeyComparison(
  table: RoutingTable,
  others: readonly RoutingTable[],
  report: (unstable: UnstableRoute) => void,
): RoutingTable {
  const compare = (role: string, handler: string, route: HandlerRoute): HandlerRoute => {
    const { key } = route;
    if (key === undefined) return route;
    const otherKeys = others.flatMap((other) => other.roles[role]?.handlers[handler]?.key ?? []);
    let compared = 0;
    const comparing: KeyFunction = (payload, from) => {
      const value = key(payload, from);
      if (compared++ >= SAMPLES) return value;
      const keys = new Set([value, ...otherKeys.map((otherKey) => otherKey(payload, from))].map(printPayload));
      if (keys.size > 1) {
        const [first = "", second = ""] = keys;
        const summary = `${handler}(${printPayload(payload)}) has the key ${first} in one process and ${second} in another.`;
        report({ handler: `${role}.${handler}`, summary });
      }
      return value;
    };
    return { ...route, key: comparing };
  };
  const roles = Object.entries(table.roles).map(([role, routes]) => {
    const handlers = Object.entries(routes.handlers).map(
      ([name, route]) => [name, compare(role, name, route)] as const,
    );
    return [role, { ...routes, handlers: Object.fromEntries(handlers) }] as const;
  });
  return { ...table, roles: Object.fromEntries(roles) };
}
