/** Profiles the original protocol. One run times the handlers, and another counts, because counting slows them down. */
import {
  decodePayload,
  encodePayload,
  type Deployment,
  type DeployedInstance,
  type Message,
  resumptionOf,
  isChannelControl,
} from "../../../runtime/index.ts";
import type { StateObserver } from "../../simulator/observe/stateObserver.ts";
import { entry, sum, valueAt } from "../../collections.ts";
import { median } from "./statistics.ts";
import type {
  Copy,
  Failures,
  HandlerProfile,
  HotValue,
  Profile,
  RoleProfile,
  Variant,
  Workload,
} from "./measurements.ts";
import type { Input, Station } from "./station.ts";
import {
  describeFailures,
  FIRST_MEASURED,
  PERIOD,
  steadyRun,
  WINDOWS,
  type Probe,
  type RunSummary,
} from "./steadyRun.ts";
import { cpuTime, Stopwatch } from "./stopwatch.ts";
import { countCall, outermost, type CallCounts } from "./pureCalls.ts";
import { StateHistory, type StateUse } from "./stateUse.ts";

/** The lengths of the timed runs. Each warms the code up for the next, which is shortened to fit the budget. */
const TIMED_COMMANDS = [360, 3000, 30_000, 150_000];
const BUDGET_MICROSECONDS = 2e6;
/** These lengths are fixed, so that the counts do not vary with the speed of the machine. */
const COUNTED_COMMANDS = [600, 3000, 6400];
/** Nodes whose times are this close count as equally busy, so that noise does not choose among them. */
const EQUALLY_BUSY = 0.8;
/** Rarer values are assumed to spread evenly. */
const HOT_SHARE = 0.005;
/** A column drifts if this share of its messages have values that occur in only a part of the run. */
const DRIFT = 0.1;
/**
 * A value of a drifting column is hot only above this many occurrences per command, which no operation number reaches.
 */
const HOT_WHILE_DRIFTING = 1.25 / PERIOD;
const DEEPEST_COLUMN = 3;

/** @param time Times a run. Tests supply fixed times. */
export function takeProfile(
  deployment: Deployment,
  { variants, parts = [] }: Pick<Workload, "variants" | "parts">,
  time = timeHandlers,
): Omit<Profile, "calibration" | "hasGeneratedClients"> {
  let timed = time(deployment, TIMED_COMMANDS[0] ?? 0, variants);
  for (const commands of TIMED_COMMANDS.slice(1)) {
    const affordable = Math.min(commands, Math.floor(BUDGET_MICROSECONDS / timed.totalMicroseconds));
    if (affordable >= 2 * timed.commands) timed = time(deployment, affordable, variants);
  }
  const counter = new Counter(variants, parts, deployment);
  const commands = COUNTED_COMMANDS.findLast((one, i) => i === 0 || one <= timed.commands) ?? 0;
  const run = steadyRun(deployment, { commands, inFlight: Infinity }, counter);
  const { hops, coversPeriod } = run;
  const problem = describeFailures(run);
  const roles = [...deployment.roles.values()]
    .filter(({ external }) => !external)
    .map(({ name }): readonly [string, RoleProfile] => {
      const instances = deployment.instances.filter(({ role }) => role === name);
      const totalOf = (instance: DeployedInstance): number => sum(timed.of(instance).values());
      const most = Math.max(...instances.map(totalOf));
      const busiest = instances.find((one) => totalOf(one) >= most * EQUALLY_BUSY) as DeployedInstance;
      const handlers = counter.of(busiest, timed.of(busiest), timed.ofCalls?.(busiest));
      const ran = [...(counter.ran.get(name) ?? [])];
      const sizes = counter.sizesOf(busiest);
      return [name, { node: busiest.id, nodes: instances.length, handlers, sizes, ran, range: timed.rangeOf(busiest) }];
    });
  const failures = failuresOf(run, counter.ignored, deployment.system.generated !== undefined);
  return { roles: Object.fromEntries(roles), hops, problem, failures, coversPeriod };
}

function failuresOf(run: RunSummary, ignored: ReadonlyMap<string, number>, hasGeneratedClients: boolean): Failures {
  const issued = run.completed + run.unanswered;
  const dropped = Math.min(run.unanswered, sum(ignored.values())) / issued;
  return {
    rejected: Math.min(1, run.failedShare, (run.failuresPerCommand * run.completed) / issued),
    error: run.problem,
    // A generated client also waits after a message that needs no answer, such as `record(sample)`.
    unanswered: hasGeneratedClients ? dropped : run.unanswered / issued,
    ignored: dropped,
    ignoredBy: [...ignored].sort((a, b) => b[1] - a[1])[0]?.[0],
  };
}

interface Timed {
  readonly commands: number;
  readonly totalMicroseconds: number;
  /** Returns the microseconds per command of each handler. */
  readonly of: (instance: DeployedInstance) => ReadonlyMap<string, number>;
  /** Returns the part of that time that each pure function and each stage takes, by {@link callKey}. */
  readonly ofCalls?: Timed["of"];
  readonly rangeOf: (instance: DeployedInstance) => readonly [number, number];
}

function callKey(handler: string, pure: string): string {
  return `${handler} ${pure}`;
}

function stageKey(handler: string, stage: string): string {
  return callKey(handler, `stage ${stage}`);
}

/** The microseconds of each instance, by handler or by call. */
type Times = readonly Map<string, number>[];

/** Stands for the work that the activations of a turn leave to its end: the log record, and the release of the messages. */
const END_OF_TURN = "end of turn";

/** Divides the time at the ends of turns among the handlers, in proportion to their own. */
function shareEndOfTurn(times: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  const own = [...times].filter(([handler]) => handler !== END_OF_TURN);
  const inHandlers = sum(own.map(([, time]) => time));
  const factor = inHandlers === 0 ? 1 : sum(times.values()) / inHandlers;
  return new Map(own.map(([handler, time]) => [handler, time * factor]));
}

export function timeHandlers(deployment: Deployment, commands: number, variants: readonly Variant[] = []): Timed {
  const stopwatch = new Stopwatch();
  const empty = (): Times => deployment.instances.map(() => new Map<string, number>());
  const windows: { readonly times: Times; readonly calls: Times; readonly commands: number; readonly cpu: number }[] =
    [];
  let [times, calls, begun] = [empty(), empty(), cpuTime()];
  const laps: { readonly name: string; readonly before: number; readonly inside: number }[] = [];
  const inStages = new Map<string, number>();
  steadyRun(
    deployment,
    { commands, inFlight: Infinity },
    {
      onStage: (name) => {
        const start = performance.now();
        return () => add(inStages, name, (performance.now() - start) * 1000);
      },
      beginTurn: () => void stopwatch.lap(),
      callPure: outermost((name, _, compute) => {
        const before = stopwatch.lap();
        const result = compute();
        laps.push({ name, before, inside: stopwatch.lap() });
        return result;
      }),
      applied: (station, input) => {
        let elapsed = stopwatch.lap();
        const [{ number }, handler] = [station.host.instance, handlerOf(station, input, variants)];
        for (const { name, before, inside } of laps) {
          elapsed += before + inside;
          add(calls[number] as Map<string, number>, callKey(handler, name), inside);
        }
        add(times[number] as Map<string, number>, handler, elapsed);
        // `elapsed` omits the time in which another process had the core.
        for (const [name, inside] of inStages)
          add(calls[number] as Map<string, number>, stageKey(handler, name), Math.min(inside, elapsed));
        if (variants.length + laps.length + inStages.size > 0) stopwatch.lap();
        laps.length = 0;
        if (inStages.size > 0) inStages.clear();
      },
      endTurn: ({ host }) => add(times[host.instance.number] as Map<string, number>, END_OF_TURN, stopwatch.lap()),
      endWindow: (completed) => {
        windows.push({ times, calls, commands: completed, cpu: cpuTime() - begun });
        [times, calls, begun] = [empty(), empty(), cpuTime()];
      },
    },
  );
  const measured = windows.slice(FIRST_MEASURED);

  const of = ({ number }: DeployedInstance, kind: "times" | "calls" = "times"): ReadonlyMap<string, number> => {
    const handlers = new Set(measured.flatMap((window) => [...(window[kind][number]?.keys() ?? [])]));
    // The median ignores a window in which the handler was compiled, or the old generation was collected.
    const timeOf = (handler: string): number =>
      median(measured.map((one) => (one[kind][number]?.get(handler) ?? 0) / one.commands));
    return shareEndOfTurn(new Map([...handlers].map((handler) => [handler, timeOf(handler)])));
  };
  const rangeOf = (instance: DeployedInstance): readonly [number, number] => {
    const mean = sum(of(instance).values());
    const each = measured.map((window) => sum(window.times[instance.number]?.values() ?? []) / window.commands);
    return mean === 0 ? [1, 1] : [Math.min(mean, ...each) / mean, Math.max(mean, ...each) / mean];
  };
  return {
    commands,
    totalMicroseconds: median(measured.map((one) => one.cpu / one.commands)),
    of,
    ofCalls: (instance) => of(instance, "calls"),
    rangeOf,
  };
}

/** The handlers that each station has run, the latest last. */
const recentHandlers = new WeakMap<Station, Set<string>>();

function handlerOf(station: Station, input: Input, variants: readonly Variant[]): string {
  const { host } = station;
  if (input.kind === "start" || (input.kind === "message" && isChannelControl(input.message.handler))) return "";
  const { handler } = input.kind === "message" ? input.message : input;
  if (variants.length === 0) return handler;
  const own = variants.filter(({ role, message }) => role === host.instance.role && message === handler);
  const recent = recentHandlers.get(station) ?? new Set();
  // An election may make the same requests as every command does, and must not be charged for all of their replies.
  if (resumptionOf(handler) !== undefined)
    return [...recent].findLast((name) => own.some((one) => one.name === name)) ?? own[0]?.name ?? handler;
  const decoded = input.kind === "message" && own.length > 0 ? decodePayload(input.message.payload) : undefined;
  const name = own.find(({ path, value }) => path === undefined || valueAt(decoded, path) === value)?.name ?? handler;
  recent.delete(name);
  recentHandlers.set(station, recent.add(name));
  return name;
}

type Value = HotValue[0];

/** The count of each value of a column, and the first and the last window in which the value occurred. */
type Occurrences = Map<Value, { count: number; readonly first: number; last: number }>;

class HandlerCounts {
  readonly requests = new Set<string>();
  readonly totals = { activations: 0, periodic: 0, keyed: 0, bytes: 0, timers: 0, records: 0 };
  readonly senders = new Map<string, Set<string>>();
  readonly sends = new Map<string, { messages: number; bytes: number; readonly nodes: Set<string> }>();
  readonly copies = new Map<string, readonly Copy[]>();
  readonly operations = new Map<string, number>();
  readonly paths = new Map<string, number>();
  readonly columns = new Map<string, Occurrences>();
  readonly pure = new Map<string, CallCounts[]>();
  readonly stages = new Map<string, { calls: number; bytes: number; readonly columns: Map<string, Occurrences> }>();
}

/** Counts what each handler of each instance does in the measured windows. */
class Counter implements Probe {
  readonly ran = new Map<string, Set<string>>();
  /** The number of clients' messages after which each `Role.handler` has not written, sent or thrown anything. */
  readonly ignored = new Map<string, number>();
  readonly #counts = new Map<number, Map<string, HandlerCounts>>();
  readonly #histories = new Map<DeployedInstance, StateHistory>();
  readonly #heartbeats = new WeakSet<Message>();
  #window = 0;
  #commands = 0;
  #before = { timers: 0, records: 0, failures: 0 };
  #accesses: StateUse[] = [];
  #sent: Message[] = [];
  #calls: (readonly [name: string, counts: CallCounts])[] = [];
  #stages: (readonly [name: string, payload: Uint8Array])[] = [];

  constructor(
    private readonly variants: readonly Variant[],
    private readonly parts: readonly string[],
    private readonly deployment: Deployment,
  ) {}

  readonly observer: StateObserver = {
    maxHolders: 4,
    onRead: (path, aspect, value) => void this.#accesses.push({ path, aspect, value, isWrite: false }),
    onWrite: (path, aspect, value) => void this.#accesses.push({ path, aspect, value, isWrite: true }),
  };

  readonly beginTurn = (station: Station): void => {
    this.#before = { ...station.counts };
    this.#accesses = [];
    this.#sent = [];
    this.#calls = [];
    this.#stages = [];
  };

  readonly onStage = (name: string, payload: object): undefined =>
    void this.#stages.push([name, encodePayload(payload)]);

  readonly callPure = outermost((name, operands, compute) => {
    const result = compute();
    this.#calls.push([name, countCall(operands, result, compute)]);
    return result;
  });

  readonly separatesActivations = true;

  readonly sent = (_: Station, messages: readonly Message[]): void =>
    void this.#sent.push(...messages.filter(({ handler }) => !isChannelControl(handler)));

  readonly applied = (station: Station, input: Input): void => {
    station.sync(); // so that the messages leave with the activation that sent them
    const { role, number } = station.host.instance;
    const handler = handlerOf(station, input, this.variants);
    const ran = entry(this.ran, role, () => new Set<string>());
    for (const name of input.kind === "start" ? station.host.startHandlers : [handler]) ran.add(name);
    const history = entry(this.#histories, station.host.instance, () => new StateHistory(station.host, this.parts));
    const effects = new Set(history.effectsOf(this.#accesses));
    const isFromClient =
      input.kind === "message" && this.deployment.roles.get(input.message.from.role)?.external === true;
    const hasThrown = station.counts.failures > this.#before.failures;
    const hasEffect = hasThrown || this.#sent.length > 0 || this.#accesses.some(({ isWrite }) => isWrite);
    if (isFromClient && !hasEffect) add(this.ignored, `${role}.${handler}`, 1);
    // A tick that sends several messages to one node flushes a batch, whose size follows the load.
    if (input.kind === "tick" && new Set(this.#sent.map((one) => one.destination)).size === this.#sent.length)
      for (const message of this.#sent) this.#heartbeats.add(message);
    if (this.#window >= FIRST_MEASURED) {
      const handlers = entry(this.#counts, number, () => new Map<string, HandlerCounts>());
      this.#count(
        entry(handlers, handler, () => new HandlerCounts()),
        station,
        input,
        effects,
      );
    }
    this.beginTurn(station);
  };

  readonly endWindow = (commands: number): void => {
    if (this.#window++ >= FIRST_MEASURED) this.#commands += commands;
  };

  sizesOf(instance: DeployedInstance): RoleProfile["sizes"] {
    return this.#histories.get(instance)?.sizes() ?? {};
  }

  #count(counts: HandlerCounts, station: Station, input: Input, effects: Set<string>): void {
    if (input.kind === "message" ? this.#heartbeats.has(input.message) : input.kind === "tick")
      counts.totals.periodic++;
    counts.totals.activations++;
    counts.totals.timers += station.counts.timers - this.#before.timers;
    counts.totals.records += station.counts.records - this.#before.records;
    for (const [name, call] of this.#calls) entry(counts.pure, name, () => []).push(call);
    for (const [name, payload] of this.#stages) {
      const stage = entry(counts.stages, name, () => ({ calls: 0, bytes: 0, columns: new Map() }));
      stage.calls++;
      stage.bytes += payload.length;
      this.#countValues(stage.columns, columnsIn(decodePayload(payload), []));
    }
    for (const { path, isWrite } of this.#accesses) {
      const { field } = path;
      add(counts.operations, field, 1);
      effects.add(`${isWrite ? "write" : "read"} ${field}`);
    }
    for (const { destination, handler, payload, ask } of this.#sent) {
      const message = `${destination.role}.${handler}`;
      const traffic = entry(counts.sends, message, () => ({ messages: 0, bytes: 0, nodes: new Set<string>() }));
      if (ask !== undefined && resumptionOf(handler) === undefined) counts.requests.add(message);
      traffic.messages++;
      traffic.bytes += payload.length;
      traffic.nodes.add(destination.id);
      effects.add(`send ${message}`);
    }
    add(counts.paths, JSON.stringify([...effects].sort()), 1);
    if (input.kind !== "message") return;
    const { from, payload, handler } = input.message;
    counts.totals.bytes += payload.length;
    entry(counts.senders, from.role, () => new Set<string>()).add(from.id);
    // A reply follows the key of its request.
    if (resumptionOf(handler) !== undefined) return;
    counts.totals.keyed++;
    const received = new Map([["from.id", from.id], ...columnsIn(decodePayload(payload), [])]);
    for (const outgoing of this.#sent) noteCopies(counts.copies, received, outgoing);
    this.#countValues(counts.columns, received);
  }

  #countValues(columns: Map<string, Occurrences>, message: Iterable<readonly [string, Value]>): void {
    for (const [column, value] of message) {
      const values = entry(columns, column, () => new Map());
      const seen = entry(values, value, () => ({ count: 0, first: this.#window, last: 0 }));
      seen.count++;
      seen.last = this.#window;
    }
  }

  of(
    { number }: DeployedInstance,
    times: ReadonlyMap<string, number>,
    callTimes?: typeof times,
  ): RoleProfile["handlers"] {
    const per = (total: number): number => total / this.#commands;
    return record(this.#counts.get(number) ?? new Map<string, HandlerCounts>(), (counts, name): HandlerProfile => {
      const { activations, periodic, keyed, bytes, timers, records } = counts.totals;
      const pure = record(counts.pure, (calls, called) => {
        const total = (count: keyof CallCounts): number => per(sum(calls.map((call) => call[count])));
        const microseconds = callTimes?.get(callKey(name, called)) ?? 0;
        return {
          microseconds,
          calls: total("calls"),
          evaluations: total("evaluations"),
          usable: total("usable"),
          bytes: total("bytes"),
        };
      });
      const stages = record(counts.stages, (stage, called) => ({
        calls: per(stage.calls),
        bytes: per(stage.bytes),
        microseconds: callTimes?.get(stageKey(name, called)) ?? 0,
        columns: record(stage.columns, (values) => findHotValues(values, stage.calls, this.#commands)),
      }));
      return {
        ...(counts.stages.size > 0 && { stages }),
        ...(counts.pure.size > 0 && { pure }),
        activations: per(activations),
        ...(periodic > 0 && {
          periodic: { activations: per(periodic), perSecond: periodic / (WINDOWS - FIRST_MEASURED) },
        }),
        microseconds: times.get(name) ?? 0,
        bytes: per(bytes),
        senders: record(counts.senders, ({ size }) => size),
        sends: record(counts.sends, (one, message) => ({
          messages: per(one.messages),
          bytes: per(one.bytes),
          nodes: one.nodes.size,
          ...(counts.requests.has(message) && { areRequests: true as const }),
          copies: counts.copies.get(message) ?? [],
        })),
        operations: record(counts.operations, per),
        timers: per(timers),
        records: per(records),
        paths: [...counts.paths].map(([effects, count]) => ({
          effects: JSON.parse(effects) as string[],
          activations: per(count),
        })),
        columns: record(counts.columns, (values) => findHotValues(values, keyed, this.#commands)),
      };
    });
  }
}

/**
 * Lists the values that stay frequent. A sequence number is frequent for a while, but spreads evenly over a long run.
 */
function findHotValues(values: Occurrences, messages: number, commands: number): readonly HotValue[] {
  const lasting = [...values].filter(([, { first, last }]) => first === FIRST_MEASURED && last === WINDOWS - 1);
  const drifts = sum(lasting.map(([, { count }]) => count)) < messages * (1 - DRIFT);
  const least = drifts ? Math.max(messages, commands) * HOT_WHILE_DRIFTING : messages * HOT_SHARE;
  return lasting
    .filter(([, { count }]) => count >= least)
    .map(([value, { count }]): HotValue => [value, count / messages])
    .sort((a, b) => b[1] - a[1]);
}

/** Keeps the pairs of columns that are equal in this message too. */
function noteCopies(
  copies: Map<string, readonly Copy[]>,
  received: ReadonlyMap<string, Value>,
  { destination, handler, payload }: Message,
): void {
  const message = `${destination.role}.${handler}`;
  const known = copies.get(message);
  if (known?.length === 0) return;
  const sent = new Map(columnsIn(decodePayload(payload), []));
  const pairs = known ?? [...received.keys()].flatMap((from) => [...sent.keys()].map((to): Copy => [from, to]));
  copies.set(
    message,
    pairs.filter(([from, to]) => received.get(from) === sent.get(to)),
  );
}

function columnsIn(value: unknown, path: readonly string[]): readonly (readonly [string, Value])[] {
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean")
    return [[path.join("."), value]];
  if (typeof value === "bigint") return [[path.join("."), String(value)]];
  if (typeof value !== "object" || value === null || Symbol.iterator in value || path.length === DEEPEST_COLUMN)
    return [];
  return Object.entries(value).flatMap(([name, inner]) => columnsIn(inner, [...path, name]));
}

function add(totals: Map<string, number>, key: string, amount: number): void {
  totals.set(key, (totals.get(key) ?? 0) + amount);
}

function record<V, W>(map: ReadonlyMap<string, V>, convert: (value: V, key: string) => W): { [key: string]: W } {
  return Object.fromEntries([...map].map(([key, value]) => [key, convert(value, key)]));
}
