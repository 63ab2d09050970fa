/** Defines the operations of a generated handler on its locals and the state. The same code runs in a host and on plain objects. */
import { boundGlobals } from "../../../decorators/ambient.ts";
import { FEW_HELD } from "../../../runtime/parts/membrane/heldState.ts";
import { Gauge } from "../../runtime/parts/async/stage.ts";

export interface Step {
  readonly name: keyof typeof OPERATIONS | "sleep" | "wait" | "timer";
  /** Two locals, and the number of a key or a promise. */
  readonly a: number;
  readonly b: number;
  readonly key: number;
}

/** The state of a node, and its promises. */
export interface World {
  readonly stored: Map<string, unknown>;
  readonly entries: Map<string, unknown>;
  readonly gates: { readonly promise: Promise<unknown>; readonly resolve: (value: unknown) => void }[];
  readonly log: string[];
  readonly sleep: () => Promise<unknown>;
  /** Starts a timer whose callback has captured only this value. */
  readonly later: (callback: () => void, captured: unknown) => unknown;
  /** The running loop of one handler. */
  loop?: Iterator<unknown, unknown>;
}

type Properties = Record<string, unknown>;
type Operation = (a: object, b: object, key: string, world: World) => unknown;

/** The runtime anchors such an instance, and no log can store it. */
class Meter {
  n = 0;
  k0: unknown = 0;
  k1: unknown = 0;
  readonly raise = (): number => ++this.n;
}

/** Each operation may return an object, which replaces the local `a`. */
export const OPERATIONS = {
  record: () => ({ n: 0 }),
  wrap: (_, b, key) => ({ n: 0, [key]: b }),
  array: (_, b) => [b],
  map: (_, b, key) => new Map([[key, b]]),
  set: () => new Set(["k0", "k1"]),
  large: () => ({ n: 0, ...Object.fromEntries(Array.from({ length: 17 }, (_, i) => [i, i])) }),
  error: () => Object.assign(new Error("stored"), { n: 0 }),
  copy: (a) => (a instanceof Map ? new Map(a) : Array.isArray(a) ? a.slice() : a.constructor === Object && { ...a }),
  bytes: () => new Uint8Array(1),
  floats: () => new Float64Array(1),
  instance: () => new Gauge(),
  meter: () => new Meter(),
  frozen: (_, b, key) => Object.freeze({ [key]: b, list: [] }),
  load: (_a, _b, key, { entries }) => entries.get(key),
  store: (a, _, key, { entries }) => void entries.set(key, a),
  /** Makes the handler hold so many containers that the runtime treats all of its containers as idle. */
  crowd: (_a, _b, _, { entries }) => {
    entries
      .set(
        "crowd",
        Array.from({ length: FEW_HELD + 1 }, () => [entries]),
      )
      .delete("crowd");
  },
  drop: (_a, _b, key, { entries }) => entries.delete(key),
  loadDurable: (_a, _b, key, { stored }) => stored.get(key),
  storeDurable: (a, _, key, { stored }) => void stored.set(key, a),
  dropDurable: (_a, _b, key, { stored }) => stored.delete(key),
  child: (_, b, key): unknown => (b instanceof Map ? b.get(key) : Array.isArray(b) ? b.at(-1) : (b as Properties)[key]),
  link: (a, b, key) => {
    if (a instanceof Map) a.set(key, b);
    else if (a instanceof Set) a.add(key);
    else if (Array.isArray(a)) a.push(b);
    else if (isWritable(a)) a[key] = b;
  },
  unlink: (a, _, key): unknown => {
    if (a instanceof Map || a instanceof Set) return a.delete(key);
    if (Array.isArray(a)) return a.shift();
    return isWritable(a) && !(a instanceof Meter) && Reflect.deleteProperty(a, key);
  },
  change: (a) => {
    if (a instanceof Map) a.set("n", Number(a.get("n") ?? 0) + 1);
    else if (a instanceof Set) a.add(a.size);
    else if (Array.isArray(a)) a.unshift(a.length);
    else if (a instanceof Uint8Array || a instanceof Float64Array) a.fill(Number(a[0]) + 1);
    else if (a instanceof Meter) a.raise();
    else if (isWritable(a)) a["n"] = Number(a["n"]) + 1;
  },
  reorder: (a) => Array.isArray(a) && void a.push(...(a.reverse().splice(0, 1) as unknown[])),
  clear: (a) => (a instanceof Map || a instanceof Set ? a.clear() : Array.isArray(a) && (a.length = 0)),
  loop: (_a, b, _, world) => {
    world.loop ??= (b instanceof Map || b instanceof Set || Array.isArray(b) ? b : world.stored).values();
    const { value } = world.loop.next();
    world.log.push(printGraph(value));
    return value;
  },
  resolve: (a, _, key, { gates }) => gates[Number(key.slice(1))]?.resolve(a),
  signal: (_a, _b, _, { gates }) => gates.splice(0, 1, createGate())[0]?.resolve(undefined),
  take: (_, b, key): unknown => {
    const part = OPERATIONS.child(b, b, key);
    OPERATIONS.unlink(b, b, key);
    return part;
  },
  renew: (_a, _b, key, { gates }) => void (gates[Number(key.slice(1))] = createGate()),
  compare: (a, b, _, { log }) => log.push(String(Array.isArray(a) && a !== b ? a.indexOf(b) : a === b)),
  print: (a, b, _, { log }) => log.push(printGraph([a, b])),
  printAll: (a, b, _, { log, entries, stored }) => log.push(printGraph([a, b, entries, stored])),
} as const satisfies Record<string, Operation>;

export function createGate(): World["gates"][number] {
  let resolve = (_: unknown): void => undefined;
  const promise = new (boundGlobals().Promise)((settle) => (resolve = settle));
  return { promise, resolve };
}

function isWritable(value: object): value is Properties {
  return "n" in value;
}

/** Runs a handler. Its continuations share its locals, as those of an `async` function do. */
export function runSteps(steps: readonly Step[], world: World, locals: object[] = [{ n: 0, k0: [] }, { n: 0 }]): void {
  for (const [index, { name, a, b, key }] of steps.entries()) {
    const assign = (value: unknown): void => {
      if (typeof value === "object" && value !== null) locals[a] = value;
    };
    if (name === "timer") {
      const captured = b === 0 ? locals[a] : undefined;
      const { loop: _, ...own } = world;
      return void world.later(() => runSteps(steps.slice(index + 1), own, [captured ?? { n: 0 }, { n: 0 }]), captured);
    }
    if (name === "sleep" || name === "wait") {
      const promise = name === "sleep" ? world.sleep() : world.gates[key]?.promise;
      return void promise?.then((value) => {
        assign(value);
        runSteps(steps.slice(index + 1), world, locals);
      });
    }
    assign(OPERATIONS[name](locals[a] ?? {}, locals[b] ?? {}, `k${String(key)}`, world));
  }
}

/** Prints a value with the order of its entries, and with a number for each object, which shows the aliases. */
export function printGraph(value: unknown, seen: unknown[] = []): string {
  if (typeof value !== "object" || value === null) return typeof value === "function" ? "function" : String(value);
  if (seen.includes(value)) return `#${String(seen.indexOf(value))}`;
  const id = seen.push(value) - 1;
  const entries = value instanceof Map || value instanceof Set ? [...value.entries()] : Object.entries(value);
  const parts = entries.map(([key, part]) => `${String(key)}: ${printGraph(part, seen)}`);
  return `${value.constructor.name}#${String(id)}{${parts.join(", ")}}`;
}
