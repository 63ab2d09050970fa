/**
 * A contender while it is compared with others. It is started once and rests between its turns: to start it and have its code
 * compiled takes a minute, in which a shared machine may become a third faster or slower, and a turn takes seconds.
 */
import type { ClientLoad } from "../cluster/clients/clientPool.ts";
import { RunningSystem } from "../cluster/supervisor/runningSystem.ts";
import type { Contender } from "./contenders.ts";
import type { CpuGroups, Throttling } from "./cpuGroups.ts";
import { measureCpu } from "./cpuTime.ts";
import { measureMachine } from "./machineMeter.ts";
import type { Profile, Purpose, Settings, Window } from "./result.ts";
import { saturate } from "./saturate.ts";
import { warmUp } from "./warmUp.ts";
import { describeWindow } from "./window.ts";

export interface MeasureOptions {
  readonly settings: Settings;
  /** Undefined when processes cannot be limited. */
  readonly groups: CpuGroups | undefined;
  /** Where durable state is kept; a directory of its own unless said. */
  readonly data: string | undefined;
  readonly log: (line: string) => void;
  /** Takes every window that is measured. */
  readonly onWindow: (window: Window) => void;
}

/** What a client waits for an answer, before it asks for something else: commands may be lost when leaders change. */
const GIVE_UP_SECONDS = 5;
/** Commands in flight with which a system is started, and at most. */
const SEARCH = { from: 128, most: 65_536 };
/** In seconds. While a system is warmed up, so many are in flight that each takes about that long: its code runs often. */
const WARM_LATENCY = 0.25;
const MOST_WARM_INFLIGHT = 2048;
const MOST_WARM_UP_STEPS = 40;
/** Without limits the machine is full, and at times half as fast: a load that takes longer then has timeouts send everything again. */
const LONGEST_COST_LATENCY = 0.45;
/** Of the windows that only lead to others, and of the time that a new load gets to become the usual. */
const SHORT = 0.5;
/** Of the window of a peak: one collection of garbage takes a small machine most of a second. */
const LONG = 2;
const MOST_IDLING_STEPS = 20;
/** A process that takes less than this part of what it is given has nothing left to do. */
const IDLE = 0.5;
/** One that takes less than this could do more. */
const FULL = 0.95;
/** When processes have little, commands come in batches. A window is so many times as long as one takes. */
const BATCHES = 8;
/** How often a window that does not count is measured at most. */
const REPETITIONS = 3;
/** How many times its limit a process gets before it gets that. */
const LARGER = 4;
const UNLOADED_PART = 0.02;

/** A system under a load. */
interface Run {
  readonly system: MeasuredSystem;
  readonly load: ClientLoad;
  /** How long a command will take, in seconds. */
  readonly latency: number;
}

/** Its methods throw an Error when a process ends, or this one is interrupted; it has to be stopped all the same. */
export class MeasuredSystem {
  readonly #running: RunningSystem;
  readonly #options: MeasureOptions;
  /** The best windows of the searches without limits and with them. Rounds repeat their loads. */
  #cheapest: Window | undefined;
  #fastest: Window | undefined;
  #last: Window | undefined;
  #limited = false;

  private constructor(running: RunningSystem, options: MeasureOptions) {
    this.#running = running;
    this.#options = options;
  }

  /** @throws Error when a process cannot be started. None is left then. */
  static async start({ system, launch }: Contender, options: MeasureOptions): Promise<MeasuredSystem> {
    const { settings, data, log } = options;
    const running = await RunningSystem.start(system, {
      ...launch,
      clients: settings.clients,
      inflight: Math.ceil(SEARCH.from / settings.clients),
      clientProcesses: settings.clientProcesses,
      giveUpSeconds: GIVE_UP_SECONDS,
      data,
      log,
    });
    return new MeasuredSystem(running, options);
  }

  /**
   * Warms it up, and finds the loads at which a command is cheapest and at which most of them complete. What the searches have seen
   * is not compared: the best of several windows is better than the system is.
   */
  async prepare(): Promise<void> {
    const { warmUpSeconds, seconds, cpuShare } = this.#options.settings;
    await this.#running.elapse(warmUpSeconds);
    const warm = await this.#warmUp();
    const cheapest = await saturate(
      (inflight) => this.#rampWindow(inflight, seconds * SHORT),
      (window: Window) => (latencyOf(window) > LONGEST_COST_LATENCY ? 0 : 1 / window.busiest.microsecondsPerCommand),
      { ...SEARCH, from: warm },
    );
    this.#cheapest = cheapest?.point;
    await this.#rest();
    if (this.#options.groups === undefined) return;
    this.#limit();
    const expected = (cpuShare * 1e6) / (this.#cheapest?.busiest.microsecondsPerCommand ?? Infinity);
    const fastest = await saturate(
      (inflight) => this.#rampWindow(inflight, seconds),
      ({ commandsPerSecond }) => commandsPerSecond,
      { ...SEARCH, from: powerOfTwo(expected / 8) },
      ({ busiest }) => busiest.share < cpuShare * FULL,
    );
    this.#fastest = fastest?.point;
    await this.#rest();
  }

  /**
   * One round of these systems, all at once and in windows of one length. The cost comes first: a process that has rested
   * touches its memory anew, and a small machine takes long for that.
   */
  static async measureRound(systems: readonly MeasuredSystem[]): Promise<void> {
    const runsLike = (best: (system: MeasuredSystem) => Window | undefined): readonly Run[] =>
      systems.flatMap((system) => {
        const window = best(system);
        return window === undefined ? [] : { system, load: window.load, latency: latencyOf(window) };
      });
    const costs = runsLike((system) => system.#cheapest);
    const peaks = runsLike((system) => system.#fastest);
    await allOf(costs, ({ system }) => system.#wake());
    await MeasuredSystem.#countingWindows("cost", costs);
    await allOf(systems, (system) => system.#rest()); // what is in flight without limits is more than small machines get over
    await allOf(peaks, ({ system, load }) => system.#slowDown(load));
    for (const { system } of peaks) system.#limit();
    await MeasuredSystem.#countingWindows("peak", peaks);
    await allOf(peaks, ({ system }) => system.#rest());
  }

  /** At half the peak, and with next to no load. @param peak in commands per second */
  async measureLatency(peak: number): Promise<void> {
    await this.#slowDown(open(peak / 2));
    for (const [purpose, part] of [
      ["half", 1 / 2],
      ["unloaded", UNLOADED_PART],
    ] as const) {
      this.#limit();
      await MeasuredSystem.#countingWindows(purpose, [{ system: this, load: open(peak * part), latency: 0 }]);
      await this.#rest();
    }
  }

  /** Of the process that needs most for a command. To be taken last, for a profiler changes what it looks at. */
  async profile(process: string): Promise<Profile> {
    this.#running.load(this.#cheapest?.load ?? closed(SEARCH.from));
    const entries = await this.#running.profile(process, 2 * this.#options.settings.seconds);
    await this.#rest();
    return { process, entries };
  }

  /** Stops every process, for certain. */
  async stop(): Promise<void> {
    try {
      this.#lift();
    } finally {
      await this.#running.stop();
    }
  }

  /** @returns how many commands were in flight in the end. */
  async #warmUp(): Promise<number> {
    const running = this.#running;
    let inflight = SEARCH.from;
    await warmUp(async () => {
      const cpu = measureCpu(this.#protocolPids());
      running.beginWindow();
      await running.elapse(this.#options.settings.seconds);
      const used = [...cpu().values()].reduce((sum, share) => sum + share, 0);
      const { commandsPerSecond } = await running.endWindow();
      inflight = Math.min(Math.max(inflight, 2 * powerOfTwo(commandsPerSecond * WARM_LATENCY)), MOST_WARM_INFLIGHT);
      running.load(closed(inflight));
      return commandsPerSecond === 0 ? undefined : used / commandsPerSecond;
    }, MOST_WARM_UP_STEPS);
    return inflight;
  }

  /** A full load at once takes a system that has rested so long that its timeouts send everything again. */
  async #wake(): Promise<void> {
    this.#running.load(closed(SEARCH.from));
    await this.#running.elapse(this.#options.settings.seconds * SHORT);
  }

  /** On the way to small machines: on larger ones, the system gets used to a load, and does what a time without limits has left to be done. */
  async #slowDown(load: ClientLoad): Promise<void> {
    const { groups, settings } = this.#options;
    this.#running.load(load);
    groups?.limit(this.#protocolPids(), Math.min(LARGER * settings.cpuShare, 1));
    await this.#running.elapse(settings.seconds);
  }

  /** Until it rests. */
  #limit(): void {
    this.#options.groups?.limit(this.#protocolPids(), this.#options.settings.cpuShare);
    this.#limited = true;
  }

  #lift(): void {
    if (this.#limited) this.#options.groups?.lift(this.#protocolPids());
    this.#limited = false;
  }

  /** Ends the load and the limits, and waits until what was under way is done: it would take the time of whatever is measured next. */
  async #rest(): Promise<void> {
    const { seconds, cpuShare } = this.#options.settings;
    this.#running.load(closed(0));
    this.#lift();
    this.#last = undefined;
    for (let step = 0; step < MOST_IDLING_STEPS; step++) {
      const cpu = measureCpu(this.#protocolPids());
      await this.#running.elapse((seconds * SHORT) / 2);
      if (Math.max(...cpu().values()) < cpuShare * IDLE) return;
    }
  }

  #rampWindow(inflight: number, seconds: number): Promise<Window> {
    const latency = latencyOf(this.#last);
    return this.#window("ramp", closed(inflight), seconds / 4 + 2 * latency, Math.max(seconds, BATCHES * latency));
  }

  /** Windows of the same time that all count, if they can be had. They are as long as all their turns would be. */
  static async #countingWindows(purpose: Purpose, runs: readonly Run[]): Promise<void> {
    const latency = Math.max(...runs.map((run) => run.latency));
    for (let repetition = 0; repetition < REPETITIONS; repetition++) {
      const windows = await allOf(runs, ({ system, load }) => {
        const { seconds } = system.#options.settings;
        const length = runs.length * Math.max(purpose === "peak" ? LONG * seconds : seconds, BATCHES * latency);
        return system.#window(purpose, load, seconds * SHORT + latency, length);
      });
      if (windows.every(({ discarded }) => discarded === null)) return;
    }
  }

  async #window(purpose: Purpose, load: ClientLoad, settleSeconds: number, seconds: number): Promise<Window> {
    const running = this.#running;
    const groups = this.#limited ? this.#options.groups : undefined;
    running.load(load);
    await running.elapse(settleSeconds);
    const pids = this.#protocolPids();
    const before = groups?.throttling(pids);
    const machine = measureMachine();
    const cpu = measureCpu(running.pids);
    running.beginWindow();
    await running.elapse(seconds);
    const reading = { machine: machine(), cpu: cpu(), throttling: groups && since(before, groups.throttling(pids)) };
    this.#last = describeWindow({ purpose, load, ...reading, run: await running.endWindow() });
    this.#options.onWindow(this.#last);
    return this.#last;
  }

  #protocolPids(): ReadonlyMap<string, number> {
    const protocol = new Set(this.#running.processes);
    return new Map([...this.#running.pids].filter(([name]) => protocol.has(name)));
  }
}

/** Fails only when all have ended: none is stopped while it is still being measured. */
function allOf<T, R>(all: readonly T[], work: (one: T) => Promise<R>): Promise<readonly R[]> {
  const works = all.map(work);
  return Promise.all(works).finally(() => Promise.allSettled(works));
}

type Throttlings = ReadonlyMap<string, Throttling>;

function since(before: Throttlings | undefined, now: Throttlings): Throttlings {
  return new Map(
    [...now].map(([name, { periods, throttled }]) => {
      const earlier = before?.get(name) ?? { periods: 0, throttled: 0 };
      return [name, { periods: periods - earlier.periods, throttled: throttled - earlier.throttled }];
    }),
  );
}

/** The largest one that is no more than this, and 1 at least. */
function powerOfTwo(most: number): number {
  return 2 ** Math.max(0, Math.floor(Math.log2(most)));
}

/** The median, in seconds; 0 before anything is known. */
function latencyOf(window: Window | undefined): number {
  return (window?.latency.p50Microseconds ?? 0) / 1e6;
}

function closed(inflight: number): ClientLoad {
  return { kind: "closed", inflight };
}

function open(perSecond: number): ClientLoad {
  return { kind: "open", perSecond };
}
