/**
 * Measures the capacity of each contender with a core for each process, which is that of its slowest process. The
 * machine has too few cores for that, so each process is measured alone, on its recorded traffic.
 */
import { chooseCores } from "../measure/cores.ts";
import { MOST_FAILURES } from "../measure/failedWorkload.ts";
import type { Workload } from "../measure/measurements.ts";
import { withMeasuringProgram } from "../measure/measuringProgram.ts";
import { recordSystem, replayInTurns, type RecordedSystem, type ReplayableProcess } from "../measure/recordedSystem.ts";
import { UsageError } from "../../usageError.ts";
import type { Contender } from "./contenders.ts";
import type { Capacity, ProcessReplay, Settings } from "./result.ts";

export interface CapacityOptions {
  /** The first contender is the baseline. All have the same system and the same rewrite. */
  readonly contenders: readonly Contender[];
  /** Processes without Riven, which take turns with the slowest processes of the contenders. */
  readonly baselines?: readonly Subject[];
  readonly settings: Settings;
  /** The parent of the directories for logs. @defaultValue the system's temporary directory */
  readonly data?: string | undefined;
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
  /** Receives the results so far. */
  readonly save: (capacity: Capacity) => void;
}

/** The CPU time of a recording and of the parts of a replay, as multiples of the length of a window. */
const WINDOWS = { recording: 20, warmUp: 1.25, replay: 0.25 };
/** Launches of one process differ, so one that is this close to the slowest may be slower the next time. */
const CLOSE = 0.85;
const MOST_FINALISTS = 2;

export interface Subject {
  readonly contender: string;
  readonly process: Pick<ReplayableProcess, "name" | "replay">;
}

/** The last result that is saved says why, if the protocol cannot be measured in this way. */
export async function measureCapacity(options: CapacityOptions): Promise<void> {
  const { contenders, settings, data, signal, progress } = options;
  const cores = chooseCores();
  const log = new ReplayLog(options, cores.unpinnedBecause ?? null);
  const { system, launch } = contenders.at(-1) as Contender;
  const workload = workloadOf(system, launch, settings.clients);
  const { tsconfig, rewrittenPath } = launch;
  const sources = { workload, tsconfig, rewritten: { module: rewrittenPath }, signal };
  try {
    await withMeasuringProgram(sources, async (program) => {
      const finalists = [...(options.baselines ?? [])];
      for (const { name, launch: own } of contenders) {
        const recorded = await recordSystem(program, {
          workload,
          cores,
          data,
          rewrittenModule: own.rewrittenPath,
          partitions: own.partitions,
          inFlight: settings.inFlight,
          plainTcp: settings.plainTcp,
          recordingSeconds: WINDOWS.recording * settings.seconds,
          warmUpSeconds: WINDOWS.warmUp * settings.seconds,
          replaySeconds: WINDOWS.replay * settings.seconds,
          progress: (text) => progress(`capacity, ${name}: ${text}`),
        });
        finalists.push(...(await survey(name, recorded, log)));
      }
      for (let round = 1; round <= settings.pairs; round++) await log.replay(finalists, round);
    });
  } catch (error) {
    if (!(error instanceof UsageError) || signal.aborted) throw error;
    log.fail(error.message);
  }
}

/** Replays every component once, and returns those that may be the slowest. */
async function survey(contender: string, system: RecordedSystem, log: ReplayLog): Promise<readonly Subject[]> {
  log.addRecording(contender, system);
  if (system.failedShare > MOST_FAILURES) {
    throw new UsageError(
      `Most of the workload fails, with ${system.problem ?? ""}\nWrite clients that send valid commands, in bench.ts or run.ts.`,
    );
  }
  const subjects = system.processes.map((process) => ({ contender, process }));
  const costs = await log.replay(subjects, 0);
  const highest = Math.max(...costs.map(({ microseconds }) => microseconds));
  return costs
    .filter(({ microseconds }) => microseconds >= CLOSE * highest)
    .sort((a, b) => b.microseconds - a.microseconds)
    .slice(0, MOST_FINALISTS)
    .flatMap((cost) => subjects.filter(({ process }) => process.name === cost.process));
}

/** Runs replays, and saves each result. */
class ReplayLog {
  readonly #options: CapacityOptions;
  #capacity: Capacity;

  constructor(options: CapacityOptions, unpinnedBecause: string | null) {
    this.#options = options;
    this.#capacity = { unpinnedBecause, failedBecause: null, recordings: [], replays: [] };
  }

  addRecording(contender: string, { commands, inFlight, problem }: RecordedSystem): void {
    const recording = { contender, commands, inFlight, problem: problem ?? null };
    this.#update({ recordings: [...this.#capacity.recordings, recording] });
  }

  /** @throws UsageError when a replay diverges. */
  async replay(subjects: readonly Subject[], round: number): Promise<readonly ProcessReplay[]> {
    const { progress, settings } = this.#options;
    progress(
      round === 0
        ? `capacity, ${subjects[0]?.contender ?? ""}: replaying each component`
        : `capacity, round ${String(round)} of ${String(settings.pairs)}: replaying the slowest processes`,
    );
    const results = await replayInTurns(subjects.map(({ process }) => process));
    const replays = results.map((result, i): ProcessReplay => {
      const { contender, process } = subjects[i] as Subject;
      if ("divergence" in result)
        throw new UsageError(
          `${process.name} (${contender}) did not repeat its recording: ${result.divergence}. ${WHY_IT_DIVERGES}`,
        );
      return { contender, process: process.name, round, ...result };
    });
    this.#update({ replays: [...this.#capacity.replays, ...replays] });
    return replays;
  }

  fail(reason: string): void {
    this.#update({ failedBecause: reason });
  }

  #update(changes: Partial<Capacity>): void {
    this.#capacity = { ...this.#capacity, ...changes };
    this.#options.save(this.#capacity);
  }
}

const WHY_IT_DIVERGES =
  "Its handlers may depend on something other than their messages, timers, clock and random numbers, such as a package with its own state.";

export function workloadOf(system: Contender["system"], launch: Contender["launch"], clients: number): Workload {
  const { generated } = system;
  const source = generated?.modules && { spec: generated.spec, modules: generated.modules };
  return {
    schema: system.schema ?? launch.rewritten?.schema,
    generated: source,
    systemModule: source === undefined || source.modules.includes(launch.modulePath) ? launch.modulePath : undefined,
    clients,
    variants: [],
  };
}
