/**
 * Measures the capacity of each contender with a core for each process, which is that of its slowest process. The
 * machine has too few cores for that, so each process is measured alone, on its recorded traffic.
 */
import { chooseCores } from "../measure/cores.ts";
import { MOST_FAILURES } from "../measure/failedWorkload.ts";
import type { Configuration, Workload } from "../measure/measurements.ts";
import { withMeasuringProgram } from "../measure/measuringProgram.ts";
import {
  recordSystem,
  replayInTurns,
  type RecordedSystem,
  type RecordingOptions,
  type ReplayableProcess,
} from "../measure/recordedSystem.ts";
import { UsageError } from "../../usageError.ts";
import type { Contender } from "./contenders.ts";
import type { Capacity, Durations, ProcessReplay, Settings } from "./result.ts";

export interface CapacityOptions {
  /** The first contender is the baseline. All have the same system. */
  readonly contenders: readonly Contender[];
  /** Processes without Riven, which take turns with the slowest processes of the contenders. */
  readonly baselines?: readonly Subject[];
  /** Further systems whose slowest processes take those turns. */
  readonly otherSystems?: readonly Recordable[];
  readonly settings: Settings;
  /** The parent of the directories for logs. @defaultValue the system's temporary directory */
  readonly data?: string | undefined;
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
  /** Receives the results so far. */
  readonly save: (capacity: Capacity) => void;
}

/** Launches of one process differ, so one that is this close to the slowest may be slower the next time. */
const CLOSE = 0.85;
const MOST_FINALISTS = 2;

export interface Subject {
  readonly contender: string;
  readonly process: Pick<ReplayableProcess, "name" | "replay">;
}

/** A system whose recording exists until `use` settles. */
export interface Recordable {
  readonly name: string;
  readonly withRecording: (
    conditions: RecordingConditions,
    use: (recorded: RecordedSystem) => Promise<void>,
  ) => Promise<void>;
}

export type RecordingConditions = Omit<RecordingOptions, "workload" | keyof Configuration>;

/** The last result that is saved says why, if the protocol cannot be measured in this way. */
export async function measureCapacity(options: CapacityOptions): Promise<void> {
  const { contenders, settings, data, signal, progress } = options;
  const cores = chooseCores();
  const log = new ReplayLog(options, cores.unpinnedBecause ?? null);
  const { system, launch } = contenders.at(-1) as Contender;
  const workload = workloadOf(system, launch, settings.clients);
  const { inFlight, plainTcp, durations = durationsFor(settings.seconds) } = settings;

  /** Recurses, because the rounds at the end need the recordings of all systems. */
  async function measure([next, ...rest]: readonly Recordable[], finalists: readonly Subject[]): Promise<void> {
    if (next === undefined) {
      for (let round = 1; round <= settings.pairs; round++) await log.replay(finalists, round);
      return;
    }
    const report = (text: string): void => progress(`capacity, ${next.name}: ${text}`);
    const conditions = { cores, data, inFlight, plainTcp, ...durations, progress: report };
    const use = async (recorded: RecordedSystem): Promise<void> =>
      measure(rest, [...finalists, ...(await survey(next.name, recorded, log))]);
    await (settings.durations === undefined
      ? next.withRecording(conditions, use)
      : withFullLoad(next, conditions, use));
  }

  try {
    const systems = contenders.map((contender) => toRecordable(contender, workload, signal));
    await measure([...systems, ...(options.otherSystems ?? [])], options.baselines ?? []);
  } catch (error) {
    if (!(error instanceof UsageError) || signal.aborted) throw error;
    log.fail(error.message);
  }
}

/** The time that a second recording gets, relative to the time that should just suffice. */
const RESERVE = 1.3;

/** A short recording has fewer commands in flight, which would slow the system beside its baselines. It is repeated once, for longer. */
export function withFullLoad(
  { withRecording }: Recordable,
  conditions: RecordingConditions,
  use: (recorded: RecordedSystem) => Promise<void>,
): Promise<void> {
  return withRecording(conditions, (recorded) => {
    if (recorded.inFlight >= conditions.inFlight) return use(recorded);
    const recordingSeconds = (RESERVE * conditions.recordingSeconds * conditions.inFlight) / recorded.inFlight;
    return withRecording({ ...conditions, recordingSeconds }, use);
  });
}

function durationsFor(window: number): Durations {
  return { recordingSeconds: 20 * window, warmUpSeconds: 1.25 * window, replaySeconds: 0.25 * window };
}

function toRecordable({ name, launch }: Contender, workload: Workload, signal: AbortSignal): Recordable {
  const { tsconfig, rewrittenPath: rewrittenModule, partitions } = launch;
  return {
    name,
    withRecording: (conditions, use) =>
      withMeasuringProgram({ workload, tsconfig, rewritten: { module: rewrittenModule }, signal }, async (program) =>
        use(await recordSystem(program, { ...conditions, workload, rewrittenModule, partitions })),
      ),
  };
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
