/**
 * Drives one contender through a comparison. The system starts once and idles between its trials: startup and JIT
 * compilation take a minute, during which the speed of a shared machine can change by a third, whereas a trial takes
 * seconds.
 */
import type { ClientLoad } from "../../cluster/load/clientPool.ts";
import { RunningSystem } from "../../cluster/supervisor/runningSystem.ts";
import type { Contender } from "./contenders.ts";
import type { CpuGroups } from "./cpuGroups.ts";
import { measureCpu } from "./cpuTime.ts";
import { measureMachine } from "./machineMeter.ts";
import type { Profile, Purpose, Settings, Window } from "./result.ts";
import { saturate } from "./saturate.ts";
import { warmUp } from "./warmUp.ts";
import { describeWindow } from "./window.ts";

export interface MeasureOptions {
  readonly settings: Settings;
  /** Undefined if processes cannot be limited. */
  readonly groups: CpuGroups | undefined;
  /** The directory for durable state; undefined selects a temporary one. */
  readonly data: string | undefined;
  readonly log: (line: string) => void;
  readonly onWindow: (window: Window) => void;
}

/** A client abandons a command after this time, because a leader change can lose commands. */
const GIVE_UP_SECONDS = 5;
/** The initial and maximum number of commands in flight. */
const SEARCH = { from: 128, max: 65_536 };
/** The target latency during warm-up, in seconds. The load is raised to reach it, so that the code becomes hot. */
const WARM_LATENCY = 0.25;
const MAX_WARM_UP_STEPS = 40;
/** Scales the window length for search windows and for the settling time after a load change. */
const SHORT = 0.5;
/** Scales the window length for peak windows. One garbage collection takes a throttled process most of a second. */
const LONG = 2;
const MAX_DRAIN_STEPS = 20;
/** A process that uses less than this fraction of its limit is idle. */
const IDLE = 0.5;
/** A process that uses less than this fraction of its limit is not saturated. */
const FULL = 0.95;
/** Throttled processes complete commands in batches, so a window lasts at least this many times the latency. */
const BATCHES = 8;
/** The maximum number of attempts to obtain a window that is not discarded. */
const REPETITIONS = 3;
/** The multiple of its limit that a process gets during the transition to that limit. */
const LARGER = 4;

/** Methods throw if a child process exits or a signal arrives. The caller must still call `stop`. */
export class MeasuredSystem {
  readonly #running: RunningSystem;
  readonly #options: MeasureOptions;
  /** The number of commands in flight without limits. */
  #inflight = SEARCH.from;
  /** The best window of the search under limits. Rounds repeat its load. */
  #fastest: Window | undefined;
  #last: Window | undefined;
  #limited = false;

  private constructor(running: RunningSystem, options: MeasureOptions) {
    this.#running = running;
    this.#options = options;
  }

  /** @throws Error if a process fails to start, after stopping the others. */
  static async start({ system, launch }: Contender, options: MeasureOptions): Promise<MeasuredSystem> {
    const { settings, data, log } = options;
    const running = await RunningSystem.start(system, {
      ...launch,
      clients: settings.clients,
      inflight: Math.ceil(SEARCH.from / settings.clients),
      clientProcesses: settings.clientProcesses,
      giveUpSeconds: GIVE_UP_SECONDS,
      plainTcp: settings.plainTcp,
      slowdown: Math.ceil(1 / settings.cpuShare),
      data,
      log,
    });
    return new MeasuredSystem(running, options);
  }

  /**
   * Warms the system up, then finds the load with the highest throughput under limits. The search windows are not
   * reported as results, because the best of several noisy windows overestimates the system.
   */
  async prepare(): Promise<void> {
    const { warmUpSeconds, seconds, cpuShare } = this.#options.settings;
    await this.#running.elapse(warmUpSeconds);
    this.#inflight = await this.#warmUp();
    const warm = await this.#rampWindow(this.#inflight, seconds * SHORT);
    await this.#drain();
    if (this.#options.groups === undefined) return;
    this.#limit();
    const expected = warm.commandsPerSecond === 0 ? 0 : (cpuShare * 1e6) / warm.busiest.microsecondsPerCommand;
    const fastest = await saturate(
      (inflight) => this.#rampWindow(inflight, seconds),
      ({ commandsPerSecond }) => commandsPerSecond,
      { ...SEARCH, from: powerOfTwo(expected / 8) },
      ({ busiest }) => busiest.share < cpuShare * FULL,
    );
    this.#fastest = fastest?.point;
    await this.#drain();
  }

  /**
   * Measures without limits first, because a process that was idle must touch its memory again, which is slow under a
   * limit.
   */
  async measureRound(): Promise<void> {
    await this.#wake();
    await this.#measureValidWindow("cost", closed(this.#inflight), WARM_LATENCY);
    await this.#drain(); // throttled processes could not drain the backlog of an unlimited run
    if (this.#fastest === undefined) return;
    await this.#slowDown(this.#fastest.load);
    this.#limit();
    await this.#measureValidWindow("peak", this.#fastest.load, latencyOf(this.#fastest));
    await this.#drain();
  }

  /** Measures the latency of one command at a time, and that at half of `peak` (commands per second) under limits. */
  async measureLatency(peak: number | undefined): Promise<void> {
    await this.#wake();
    await this.#measureValidWindow("unloaded", closed(1), 0);
    if (peak !== undefined) {
      await this.#slowDown(open(peak / 2));
      this.#limit();
      await this.#measureValidWindow("half", open(peak / 2), 0);
    }
    await this.#drain();
  }

  /** Profiles a process. Call this last, because profiling perturbs the process. */
  async profile(process: string): Promise<Profile> {
    this.#running.load(closed(this.#inflight));
    const entries = await this.#running.profile(process, 2 * this.#options.settings.seconds);
    await this.#drain();
    return { process, entries };
  }

  /** Stops every process, even if removing the limits fails. */
  async stop(): Promise<void> {
    try {
      this.#lift();
    } finally {
      await this.#running.stop();
    }
  }

  /** Returns the final number of commands in flight. */
  async #warmUp(): Promise<number> {
    const running = this.#running;
    let inflight = SEARCH.from;
    await warmUp(async () => {
      const cpu = measureCpu(this.#protocolPids());
      running.beginWindow();
      await running.elapse(this.#options.settings.seconds);
      const used = [...cpu().values()].reduce((sum, share) => sum + share, 0);
      const { commandsPerSecond } = await running.endWindow();
      const wanted = Math.max(inflight, 2 * powerOfTwo(commandsPerSecond * WARM_LATENCY));
      inflight = Math.min(wanted, this.#options.settings.inFlight);
      running.load(closed(inflight));
      return commandsPerSecond === 0 ? undefined : used / commandsPerSecond;
    }, MAX_WARM_UP_STEPS);
    return inflight;
  }

  /** Applies a light load first. A sudden full load would delay an idle system enough to trigger retransmissions. */
  async #wake(): Promise<void> {
    this.#running.load(closed(SEARCH.from));
    await this.#running.elapse(this.#options.settings.seconds * SHORT);
  }

  /**
   * Applies the load under a looser limit, so that the system settles and finishes work deferred from the unlimited
   * run.
   */
  async #slowDown(load: ClientLoad): Promise<void> {
    const { groups, settings } = this.#options;
    this.#running.load(load);
    groups?.limit(this.#protocolPids(), Math.min(LARGER * settings.cpuShare, 1));
    await this.#running.elapse(settings.seconds);
  }

  /** Applies the CPU limit until the next drain. */
  #limit(): void {
    this.#options.groups?.limit(this.#protocolPids(), this.#options.settings.cpuShare);
    this.#limited = true;
  }

  #lift(): void {
    if (this.#limited) this.#options.groups?.lift(this.#protocolPids());
    this.#limited = false;
  }

  /**
   * Removes the load and the limits, and waits for the work in flight, which would otherwise distort the next window.
   */
  async #drain(): Promise<void> {
    const { seconds, cpuShare } = this.#options.settings;
    this.#running.load(closed(0));
    this.#lift();
    this.#last = undefined;
    for (let step = 0; step < MAX_DRAIN_STEPS; step++) {
      const cpu = measureCpu(this.#protocolPids());
      await this.#running.elapse((seconds * SHORT) / 2);
      if (Math.max(...cpu().values()) < cpuShare * IDLE) return;
    }
  }

  #rampWindow(inflight: number, seconds: number): Promise<Window> {
    const latency = latencyOf(this.#last);
    return this.#window("ramp", closed(inflight), seconds / 4 + 2 * latency, Math.max(seconds, BATCHES * latency));
  }

  /** Repeats a window while it is discarded. `latency` is the expected one, in seconds. */
  async #measureValidWindow(purpose: Purpose, load: ClientLoad, latency: number): Promise<void> {
    const { seconds } = this.#options.settings;
    const length = Math.max(purpose === "peak" ? LONG * seconds : seconds, BATCHES * latency);
    for (let repetition = 0; repetition < REPETITIONS; repetition++) {
      const { discarded } = await this.#window(purpose, load, seconds * SHORT + latency, length);
      if (discarded === null) return;
    }
  }

  async #window(purpose: Purpose, load: ClientLoad, settleSeconds: number, seconds: number): Promise<Window> {
    const running = this.#running;
    running.load(load);
    await running.elapse(settleSeconds);
    const machine = measureMachine();
    const cpu = measureCpu(running.pids);
    running.beginWindow();
    await running.elapse(seconds);
    const reading = { machine: machine(), cpu: cpu(), limited: this.#limited };
    this.#last = describeWindow({ purpose, load, ...reading, run: await running.endWindow() });
    this.#options.onWindow(this.#last);
    return this.#last;
  }

  #protocolPids(): ReadonlyMap<string, number> {
    const protocol = new Set(this.#running.processes);
    return new Map([...this.#running.pids].filter(([name]) => protocol.has(name)));
  }
}

/** Rounds down to a power of two, at least 1. */
function powerOfTwo(max: number): number {
  return 2 ** Math.max(0, Math.floor(Math.log2(max)));
}

/** Returns the median latency in seconds, or 0 without a window. */
function latencyOf(window: Window | undefined): number {
  return (window?.latency.p50Microseconds ?? 0) / 1e6;
}

function closed(inflight: number): ClientLoad {
  return { kind: "closed", inflight };
}

function open(perSecond: number): ClientLoad {
  return { kind: "open", perSecond };
}
