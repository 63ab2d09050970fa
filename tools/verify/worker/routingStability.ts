/** Checks that each routing key function is the same function in every process. */
import { type HandlerRoute, type KeyFunction, printPayload, type RoutingTable } from "../../../runtime/index.ts";
import { mapValues } from "../../collections.ts";

/** A message to which two loads of the routing table assign different keys. */
export interface UnstableRoute {
  /** `Role.handler` */
  readonly handler: string;
  readonly summary: string;
}

/** Comparing more messages of one handler would slow the runs down and show nothing new. */
const SAMPLES = 300;
/** Changing the time zone empties the caches of V8, so fewer messages are compared in other zones. */
const ZONED_SAMPLES = 30;

/**
 * Offsets of the clock in milliseconds, which differ in every unit from years down, fixed results of `Math.random`, and
 * time zones.
 */
const ENVIRONMENTS = [
  { offset: 35_000_000_123, random: 0, zone: "Pacific/Pago_Pago" },
  { offset: -75_123_456_789, random: 0.999_999, zone: "Asia/Kathmandu" },
] as const;

/** Calls `load` once in each of several environments, with another clock, time zone, random sequence and process id. */
export async function loadInOtherEnvironments<T>(load: (copy: number) => Promise<T>): Promise<readonly T[]> {
  const real = { Date, random: Math.random, pid: process.pid, zone: process.env["TZ"] };
  const loaded: T[] = [];
  try {
    for (const [copy, { offset, random, zone }] of ENVIRONMENTS.entries()) {
      const now = (): number => real.Date.now() + offset;
      globalThis.Date = new Proxy(real.Date, {
        get: (target, name): unknown => (name === "now" ? now : Reflect.get(target, name)),
        construct: (target, args: unknown[]) => Reflect.construct(target, args.length === 0 ? [now()] : args) as object,
      });
      // A constant would make a loop that draws distinct values endless, so only the first result is fixed.
      let isFirst = true;
      Math.random = () => (isFirst ? ((isFirst = false), random) : real.random());
      Reflect.set(process, "pid", real.pid + copy + 1);
      setZone(zone);
      loaded.push(await load(copy));
    }
  } finally {
    globalThis.Date = real.Date;
    Math.random = real.random;
    Reflect.set(process, "pid", real.pid);
    setZone(real.zone);
  }
  return loaded;
}

function setZone(zone: string | undefined): void {
  if (zone === undefined) delete process.env["TZ"];
  else process.env["TZ"] = zone;
}

function inZoneOf<T>(copy: number, compute: () => T): T {
  const real = process.env["TZ"];
  setZone(ENVIRONMENTS[copy]?.zone);
  try {
    return compute();
  } finally {
    setZone(real);
  }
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
      const values = otherKeys.map((otherKey, copy) =>
        compared <= ZONED_SAMPLES ? inZoneOf(copy, () => otherKey(payload, from)) : otherKey(payload, from),
      );
      const keys = new Set([value, ...values].map(printPayload));
      if (keys.size > 1) {
        const [first = "", second = ""] = keys;
        const summary = `${handler}(${printPayload(payload)}) has the key ${first} in one process and ${second} in another.`;
        report({ handler: `${role}.${handler}`, summary });
      }
      return value;
    };
    return { ...route, key: comparing };
  };
  const roles = mapValues(table.roles, (routes, role) => ({
    ...routes,
    handlers: mapValues(routes.handlers, (route, name) => compare(role, name, route)),
  }));
  return { ...table, roles };
}
