/** Compares systems under load: trial after trial, in turns, so that whatever else the machine does hits all of them. */
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { deploy } from "../../runtime/index.ts";
import { countComponents } from "../cluster/runResult.ts";
import type { Contender } from "./contenders.ts";
import { CpuGroups } from "./cpuGroups.ts";
import { HeldSignals } from "../cluster/heldSignals.ts";
import { describeMachine } from "./machine.ts";
import { MeasuredSystem } from "./measuredSystem.ts";
import { printProgress } from "./progress.ts";
import type { Comparison, ContenderSummary, Profile, Settings, Trial, Window } from "./result.ts";
import { schedule, type Turn } from "./schedule.ts";
import { middle } from "./summary.ts";

export interface CompareOptions {
  readonly name: string;
  /** The first one is what the others are compared with. */
  readonly contenders: readonly Contender[];
  readonly settings: Settings;
  /** Whether processes get a limit, if that can be done. */
  readonly limited: boolean;
  /** The directory in which each contender gets one for its durable state; that for temporary files unless said. */
  readonly data?: string | undefined;
  /** What was typed, for the result. */
  readonly command: string;
  readonly log: (line: string) => void;
  readonly progress: (text: string) => void;
  /** Keeps what was measured so far: called after every trial, and at the end. */
  readonly save: (comparison: Comparison) => void;
  /** It ended early, and what was measured has been saved. After an interrupt, nothing of this process runs after this. */
  readonly onStopped: (reason: string) => void;
}

/**
 * @returns what was measured. When a process ends, or somebody interrupts this one, that is what was measured before; it
 *   says why it stopped. A signal takes effect after it has been saved.
 */
export async function compare(options: CompareOptions): Promise<Comparison> {
  const { contenders, settings, save } = options;
  const { groups, refusal } = options.limited ? openGroups() : { groups: undefined, refusal: "no limit was asked for" };
  const contest = new Contest(options, groups);
  const soFar = (stoppedBecause: string | null): Comparison => ({
    format: 1,
    name: options.name,
    machine,
    settings,
    unlimitedBecause: refusal,
    stoppedBecause,
    contenders: contenders.map(summariseContender),
    trials: contest.trials,
  });
  const machine = describeMachine(options.command);
  const signals = new HeldSignals();
  let problem: string | null = null;
  try {
    for (const planned of contest.planned) {
      signals.throwIfAny();
      await contest.perform(planned);
      save(soFar("it is still being measured"));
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

/** The contenders of a comparison while they run, and what has been measured of them. */
class Contest {
  readonly trials: Trial[] = [];
  readonly planned: readonly Turn<Contender>[];
  readonly #options: CompareOptions;
  readonly #groups: CpuGroups | undefined;
  readonly #systems = new Map<Contender, MeasuredSystem>();
  readonly #directories: string[] = [];
  /** Of the turns that are over, in seconds. */
  readonly #durations: number[] = [];
  /** Of the trials that are being made. */
  #windows = new Map<Contender, Window[]>();
  #begun = 0;

  constructor(options: CompareOptions, groups: CpuGroups | undefined) {
    this.#options = options;
    this.#groups = groups;
    this.planned = schedule(options.contenders, options.settings);
  }

  async perform({ contenders, stage, pair }: Turn<Contender>): Promise<void> {
    this.#windows = new Map(contenders.map((contender) => [contender, []]));
    this.#begun = performance.now();
    this.#show("starting");
    const systems = new Map<Contender, MeasuredSystem>();
    for (const one of contenders) systems.set(one, this.#systems.get(one) ?? (await this.#start(one)));
    const profiles = new Map<Contender, Profile | undefined>();
    switch (stage) {
      case "preparation":
        for (const system of systems.values()) await system.prepare();
        break;
      case "round":
        await MeasuredSystem.measureRound([...systems.values()]);
        break;
      case "conclusion":
        for (const [contender, system] of systems) profiles.set(contender, await this.#conclude(contender, system));
        break;
    }
    const seconds = this.#seconds;
    this.#durations.push(seconds);
    for (const [contender, windows] of this.#windows) {
      const profile = profiles.get(contender);
      this.trials.push({ contender: contender.name, pair, seconds, windows, ...(profile && { profile }) });
    }
  }

  /** Leaves no process, no group and no file. */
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
        this.#windows.get(contender)?.push(window);
        this.#show(`${window.purpose}, ${String(Math.round(window.commandsPerSecond))} commands per second`);
      },
    });
    this.#systems.set(contender, system);
    return system;
  }

  async #conclude(contender: Contender, system: MeasuredSystem): Promise<Profile | undefined> {
    const own = this.trials.filter((trial) => trial.contender === contender.name);
    const [peak, cost] = [middle(own, "peak"), middle(own, "cost")];
    if (peak !== undefined) await system.measureLatency(peak.commandsPerSecond);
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
    return { groups: undefined, refusal: error instanceof Error ? error.message : String(error) };
  }
}

function summariseContender({ name, partitions, system, launch }: Contender): ContenderSummary {
  const topology = countComponents(deploy(system, launch));
  return { name, partitions, processes: topology.reduce((sum, { instances }) => sum + instances, 0), topology };
}
