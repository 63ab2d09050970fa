/**
 * Runs handlers that keep parts of the state in locals and promises, in a host and on plain objects. Both must see the same
 * contents and identities, a fault must leave no trace, and a restart must restore the durable field.
 */
import { setImmediate } from "node:timers/promises";
import { ambient } from "../../../decorators/ambient.ts";
import { capturesOf } from "../../../runtime/parts/async/captures.ts";
import { running } from "../../../runtime/parts/async/continuations.ts";
import { isAlive, merge, type SuspendedActivation } from "../../../runtime/parts/async/holders.ts";
import { SimulatedStorage } from "../../../tools/simulator/host/simulatedStorage.ts";
import { Stage, type Actor } from "../../runtime/parts/async/stage.ts";
import { fault, FAULT } from "../../support/fault.ts";
import { Random } from "../generate/random.ts";
import { createGate, OPERATIONS, printGraph, runSteps, type Step, type World } from "./operations.ts";

/**
 * A message, a message whose handler meets a fault after its synchronous start, the oldest or the newest timer, or a merge of the two
 * holders that have slept last. The runtime itself merges holders only in much longer histories.
 */
interface Event {
  readonly kind: "message" | "failure" | "oldest" | "newest" | "merge";
  readonly steps: readonly Step[];
}

const NOT_UNDONE = "not undone";
const MODES = ["volatile", "durable", "observed"] as const;
type Mode = (typeof MODES)[number];

/** Examines one generated history, and shrinks it if the host differs. */
export async function examineAliases(seed: number): Promise<{ readonly kind: string; readonly why?: string }> {
  const random = new Random(seed);
  const mode = random.pick(MODES);
  const plain = random.chance(0.5) ? generateEvents(random, mode) : generateSharing(random);
  const crowding = random.pick([0, 0, 0.3, 1]);
  const crowd = (step: Step): Step[] =>
    ["sleep", "wait", "timer"].includes(step.name) && random.chance(crowding)
      ? [{ ...step, name: "crowd" }, step]
      : [step];
  const events = plain.map(({ kind, steps }) => ({ kind, steps: steps.flatMap(crowd) }));
  const difference = await findDifference(events, mode);
  return difference === undefined ? { kind: mode } : { kind: "failed", why: await shrink(events, mode, difference) };
}

/** Each history uses a part of the operations, so that these meet more often, and its own share of suspensions. */
function generateEvents(random: Random, mode: Mode): readonly Event[] {
  const optional = (Object.keys(OPERATIONS) as Step["name"][]).filter(
    (name) => mode !== "durable" || (name !== "meter" && name !== "error"),
  );
  const names: Step["name"][] = ["storeDurable", "loadDurable", "link", "child", "change"];
  names.push(...random.some(optional, random.between(1, 7)));
  const waits: Step["name"][] = random.chance(0.5) ? ["sleep"] : ["sleep", "wait"];
  if (waits.includes("wait")) names.push("resolve", "resolve", "renew");
  if (random.chance(0.4)) waits.push("timer", "timer");
  const [suspends, rings] = [random.pick([0.2, 0.5, 0.9]), random.pick([0.3, 0.6])];
  const bit = (): number => random.between(0, 1);
  const lastKey = bit();
  const step = (name: Step["name"]): Step => ({ name, a: bit(), b: bit(), key: random.between(0, lastKey) });
  const block = (): Step[] => Array.from({ length: random.between(0, 6) }, () => step(random.pick(names)));
  const length = random.pick([4, 10, 30]);
  return Array.from({ length: length + 5 }, (_, index): Event => {
    if (index > length || random.chance(rings)) return { kind: random.pick(["oldest", "newest"] as const), steps: [] };
    const later = Array.from({ length: random.chance(suspends) ? random.between(1, 5) : 0 }, block);
    const steps = [
      step("loadDurable"),
      ...block(),
      ...later.flatMap((next) => [step(random.pick(waits)), step("change"), step("print"), ...next]),
    ];
    if (random.chance(0.5)) steps.push(step("printAll"));
    return { kind: random.chance(0.2) ? "failure" : "message", steps };
  });
}

/** Lets several handlers exchange objects through one container, which a promise or a volatile field gives them. */
function generateSharing(random: Random): readonly Event[] {
  const others: Step["name"][] = [
    "wrap",
    "array",
    "map",
    "frozen",
    "instance",
    "loadDurable",
    "resolve",
    "clear",
    "child",
  ];
  const names: Step["name"][] = ["record", "link", "link", "take", "take", "storeDurable", ...random.some(others, 2)];
  const isStored = random.chance(0.5);
  // Local 0 usually keeps the shared container, and local 1 a part of it.
  const step = (name: Step["name"]): Step => {
    const a = ["wait", "link", "clear", "load", "store"].includes(name) === random.chance(0.95) ? 0 : 1;
    return { name, a, b: 1 - a, key: 0 };
  };
  const block = (): Step[] => [
    ...Array.from({ length: random.between(0, 2) }, () => step(random.pick(names))),
    ...(isStored && random.chance(0.5) ? [step("signal")] : []),
  ];
  const later = (): Step[] => [step(random.chance(0.6) ? "sleep" : "wait"), step("change"), ...block(), step("print")];
  const handler = (first: Step): Event => ({
    kind: "message",
    steps: [first, ...block(), ...Array.from({ length: random.between(0, 6) }, later).flat()],
  });
  const rest = Array.from({ length: 24 }, (_, index): Event => {
    if (random.chance(2 / (index + 2))) return handler(step(isStored ? "load" : "wait"));
    const kind = random.pick<Event["kind"]>(
      random.chance(0.7) ? ["oldest", "newest"] : ["message", "failure", "merge"],
    );
    return { kind, steps: kind === "message" || kind === "failure" ? [step("loadDurable"), ...block()] : [] };
  });
  return [handler({ ...step(isStored ? "store" : "resolve"), a: 0 }), ...rest];
}

function isTimer(kind: Event["kind"]): boolean {
  return kind === "oldest" || kind === "newest";
}

/** Inside an activation, these are the host's own. */
function globals(): typeof globalThis {
  return ambient.scope as typeof globalThis;
}

async function runPlain(events: readonly Event[], mode: Mode): Promise<readonly string[]> {
  const timers: (() => void)[] = [];
  const sleep = (): Promise<void> => new Promise((resolve) => timers.push(resolve));
  const world: World = {
    stored: new Map(),
    entries: new Map(),
    gates: [createGate(), createGate()],
    log: [],
    sleep,
    later: (callback) => timers.push(callback),
  };
  for (const { kind, steps } of events) {
    if (kind === "message") runSteps(steps, { ...world });
    else if (isTimer(kind)) (kind === "oldest" ? timers.shift() : timers.pop())?.();
    await setImmediate();
    if (mode === "durable") world.log.push(`recovered ${printGraph(world.stored)}`);
  }
  return [...world.log, printGraph([world.entries, world.stored])];
}

function runHosted(events: readonly Event[], mode: Mode): readonly string[] {
  const observer = { onRead: () => undefined, onWrite: () => undefined };
  const stage = new Stage({ isVolatile: mode !== "durable", ...(mode === "observed" && { observer }) });
  const log: string[] = [];
  const sleepers: SuspendedActivation[] = [];
  const sleep = (): Promise<void> => {
    sleepers.push(running().origin);
    return new (globals().Promise)((resolve) => globals().setTimeout(resolve, 1));
  };
  const later: World["later"] = (callback, captured) => {
    capturesOf.set(callback, () => [[captured]]);
    globals().setTimeout(callback, 1);
  };
  let gates: World["gates"] = [];
  const worldOf = ({ stored, entries }: Actor): World => ({ stored, entries, gates, log, sleep, later });
  stage.act(() => void (gates = [createGate(), createGate()]));
  for (const { kind, steps } of events) {
    const { length } = stage.clock.pending;
    if (isTimer(kind) && length > 0) stage.ring(kind === "oldest" ? 0 : length - 1);
    if (kind === "message") stage.act((node) => runSteps(steps, worldOf(node)));
    const [one, other] = kind === "merge" ? sleepers.filter(isAlive).slice(-2) : [];
    if (one !== undefined && other !== undefined) merge(one, other);
    if (kind === "failure")
      stage.act((node) => {
        runSteps(steps, { ...worldOf(node), gates: [...gates], log: [] });
        fault();
      });
    // A handler is not undone if it has removed an entry from a collection that a continuation holds.
    const removes = steps.some(({ name }) => ["unlink", "take", "clear", "drop", "dropDurable"].includes(name));
    if (removes && stage.failures.some(({ error, isRolledBack }) => error === FAULT && !isRolledBack))
      return [...log, NOT_UNDONE];
    if (mode === "durable") log.push(`recovered ${recover(stage)}`);
  }
  for (const error of [...stage.stops, ...stage.failures.map((one) => one.error)]) if (error !== FAULT) throw error;
  return [...log, stage.read(({ entries, stored }) => printGraph([entries, stored]))];
}

function recover(stage: Stage): string {
  const disk = new SimulatedStorage(undefined);
  disk.load(stage.disk.entries);
  return new Stage({ disk }).read(({ stored }) => printGraph(stored));
}

async function findDifference(events: readonly Event[], mode: Mode): Promise<string | undefined> {
  const expected = await runPlain(events, mode);
  try {
    const actual = runHosted(events, mode);
    const at = expected.findIndex((line, index) => line !== actual[index]);
    return at < 0 || actual[at] === NOT_UNDONE
      ? undefined
      : `V8:   ${String(expected[at])}\nhost: ${String(actual[at])}`;
  } catch (error) {
    return String(error);
  }
}

/** Removes events and steps as long as the host differs, and prints the rest. */
async function shrink(events: readonly Event[], mode: Mode, difference: string): Promise<string> {
  const withoutStep = events.flatMap(({ kind, steps }, i) =>
    steps.map((_, j) => events.with(i, { kind, steps: steps.toSpliced(j, 1) })),
  );
  for (const smaller of [...events.map((_, i) => events.toSpliced(i, 1)).reverse(), ...withoutStep]) {
    const found = await findDifference(smaller, mode);
    if (found !== undefined) return shrink(smaller, mode, found);
  }
  const print = ({ name, a, b, key }: Step): string => `${name}(${[a, b, `k${String(key)}`].join()})`;
  return [mode, ...events.map(({ kind, steps }) => `  ${kind} ${steps.map(print).join(" ")}`), difference].join("\n");
}
