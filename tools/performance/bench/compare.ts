/**
 * Compares systems by two methods: their capacity with a core for each process, and their throughput as a whole under
 * equal CPU limits. Trials alternate between the systems, so that machine noise affects all of them.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { deploy } from "../../../runtime/index.ts";
import { countComponents } from "../../cluster/load/runResult.ts";
import { errorText } from "../../errorText.ts";
import { measureCapacity, type CapacityOptions } from "./capacity.ts";
import type { Contender } from "./contenders.ts";
import { CpuGroups } from "./cpuGroups.ts";
import { HeldSignals } from "../../cluster/heldSignals.ts";
import { describeMachine } from "./machine.ts";
import { MeasuredSystem } from "./measuredSystem.ts";
import { printProgress } from "./progress.ts";
import type { Capacity, Comparison, ContenderSummary, Profile, Trial, Window } from "./result.ts";
import { schedule, type Step } from "./schedule.ts";
import { medianWindow } from "./summary.ts";

export type Method = "capacity" | "whole-system";

export interface CompareOptions extends Omit<CapacityOptions, "signal" | "save"> {
  readonly name: string;
  /** Omits the other method. */
  readonly only?: Method | undefined;
  /** Limits the CPU of each process if cgroups are available. */
  readonly limited: boolean;
  /** The command line to record in the result. */
  readonly command: string;
  readonly log: (line: string) => void;
  /** Receives the results so far, after every trial and at the end. */
  readonly save: (comparison: Comparison) => void;
  /**
   * Called after an early stop, once the results are saved. After an interrupt, the process exits when this returns.
   */
  readonly onStopped: (reason: string) => void;
}

/**
 * Runs all trials. If a process exits or a signal arrives, the result is partial and `stoppedBecause` gives the reason.
 * Signals are deferred until the result is saved.
 */
export async function compare(options: CompareOptions): Promise<Comparison> {
  const { contenders, settings, only, save } = options;
  const { groups, refusal } =
    options.limited && only !== "capacity" ? openGroups() : { groups: undefined, refusal: "CPU limits are disabled" };
  const contest = new Contest(options, groups);
  let capacity: Capacity | null = null;
  const soFar = (stoppedBecause: string | null): Comparison => ({
    format: 2,
    name: options.name,
    machine,
    settings,
    capacity,
    unlimitedBecause: refusal,
    stoppedBecause,
    contenders: contenders.map(summariseContender),
    trials: contest.trials,
  });
  const machine = describeMachine(options.command);
  const interruption = new AbortController();
  const signals = new HeldSignals(() => interruption.abort());
  const saveProgress = (): void => save(soFar("the measurement was still in progress"));
  let problem: string | null = null;
  try {
    if (only !== "whole-system") {
      const onResult = (measured: Capacity): void => {
        capacity = measured;
        saveProgress();
      };
      const { signal } = interruption;
      await measureCapacity({ ...options, signal, save: onResult }).finally(() => signals.throwIfAny());
    }
    for (const planned of only === "capacity" ? [] : contest.planned) {
      signals.throwIfAny();
      await contest.perform(planned);
      saveProgress();
    }
  } catch (error) {
    if (!(error instanceof Error) || error.constructor !== Error) throw error;
    problem = error.message;
  } finally {
    await contest.end().finally(() => {
      save(soFar(problem));
      if (problem !== null) options.onStopped(problem);
      signals.release();
    });
  }
  return soFar(problem);
}

/** Owns the running contenders and collects their trials. */
class Contest {
  readonly trials: Trial[] = [];
  readonly planned: readonly Step<Contender>[];
  readonly #options: CompareOptions;
  readonly #groups: CpuGroups | undefined;
  readonly #systems = new Map<Contender, MeasuredSystem>();
  readonly #directories: string[] = [];
  /** Durations of the completed steps, in seconds. */
  readonly #durations: number[] = [];
  /** Windows of the current step. */
  #windows: Window[] = [];
  #begun = 0;

  constructor(options: CompareOptions, groups: CpuGroups | undefined) {
    this.#options = options;
    this.#groups = groups;
    this.planned = schedule(options.contenders, options.settings);
  }

  async perform({ contender, phase, pair }: Step<Contender>): Promise<void> {
    this.#windows = [];
    this.#begun = performance.now();
    this.#show("starting");
    const system = this.#systems.get(contender) ?? (await this.#start(contender));
    let profile: Profile | undefined;
    switch (phase) {
      case "preparation":
        await system.prepare();
        break;
      case "round":
        await system.measureRound();
        break;
      case "conclusion":
        profile = await this.#conclude(contender, system);
        break;
    }
    const seconds = this.#seconds;
    this.#durations.push(seconds);
    this.trials.push({ contender: contender.name, pair, seconds, windows: this.#windows, ...(profile && { profile }) });
  }

  /** Stops all processes and removes their cgroups and data directories. */
  async end(): Promise<void> {
    await Promise.all([...this.#systems.values()].map((system) => system.stop()));
    await this.#groups?.close();
    for (const directory of this.#directories) rmSync(directory, { recursive: true, force: true });
  }

  async #start(contender: Contender): Promise<MeasuredSystem> {
    const { settings, data, log } = this.#options;
    const directory = data === undefined ? undefined : mkdtempSync(join(data, "riven-bench-"));
    if (directory !== undefined) this.#directories.push(directory);
    const system = await MeasuredSystem.start(contender, {
      settings,
      groups: this.#groups,
      data: directory,
      log,
      onWindow: (window) => {
        this.#windows.push(window);
        this.#show(`${window.purpose}, ${String(Math.round(window.commandsPerSecond))} commands per second`);
      },
    });
    this.#systems.set(contender, system);
    return system;
  }

  async #conclude(contender: Contender, system: MeasuredSystem): Promise<Profile | undefined> {
    const own = this.trials.filter((trial) => trial.contender === contender.name);
    const [peak, cost] = [medianWindow(own, "peak"), medianWindow(own, "cost")];
    await system.measureLatency(peak?.commandsPerSecond);
    return cost && system.profile(cost.busiest.name);
  }

  get #seconds(): number {
    return (performance.now() - this.#begun) / 1000;
  }

  #show(doing: string): void {
    const { progress, settings } = this.#options;
    progress(`${printProgress(this.planned, this.#durations, settings, this.#seconds)}: ${doing}`);
  }
}

function openGroups(): { readonly groups: CpuGroups | undefined; readonly refusal: string | null } {
  try {
    return { groups: CpuGroups.open(), refusal: null };
  } catch (error) {
    return { groups: undefined, refusal: errorText(error) };
  }
}

function summariseContender({ name, partitions, system, launch }: Contender): ContenderSummary {
  const topology = countComponents(deploy(system, launch));
  return { name, partitions, processes: topology.reduce((sum, { instances }) => sum + instances, 0), topology };
}
