/** A system whose traffic has been recorded, so that each of its processes can be measured alone. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { createAuthority, writeCertificate } from "../../cluster/deploy/certificates.ts";
import type { Cores } from "./cores.ts";
import type { Configuration, RecordedProcess, Recordings, Replay, Workload } from "./measurements.ts";
import type { MeasuringProgram } from "./measuringProgram.ts";
import { Turns } from "./turns.ts";
import { REPLAY_CLUSTER } from "./replayLinks.ts";

export interface RecordingOptions extends Configuration {
  readonly workload: Workload;
  /** An upper limit. A short recording has fewer commands in flight. */
  readonly inFlight: number;
  /**
   * The CPU time that the recording may take, and the least that a replay spends on its warm-up and on its measurement.
   */
  readonly recordingSeconds: number;
  readonly warmUpSeconds: number;
  readonly replaySeconds: number;
  readonly cores: Cores;
  readonly plainTcp?: boolean | undefined;
  /** The parent of the replays' logs. @defaultValue The program's scratch directory. */
  readonly data?: string | undefined;
  readonly progress: (text: string) => void;
}

export interface RecordedSystem extends Omit<Recordings, "identities" | "processes"> {
  readonly processes: readonly ReplayableProcess[];
}

export interface ReplayableProcess extends Omit<RecordedProcess, "file"> {
  readonly replay: (turns: Turns) => Promise<Replay>;
}

/** @throws UsageError when the workload cannot be run, or completes no command. */
export async function recordSystem(program: MeasuringProgram, options: RecordingOptions): Promise<RecordedSystem> {
  const { workload, rewrittenModule, partitions, inFlight, cores, progress } = options;
  const system = { workload, rewrittenModule, partitions };
  const directory = mkdtempSync(join(program.directory, "recording-"));
  progress("recording");
  const { identities, ...recordings } = await program.run(
    { kind: "record", ...system, inFlight, directory, seconds: options.recordingSeconds },
    { progress: (share) => progress(`recording, ${share}`) },
  );
  const tls = options.plainTcp === true ? undefined : join(directory, "tls");
  if (tls !== undefined) await writeCertificate(await createAuthority(REPLAY_CLUSTER), identities, tls);
  const { data = directory, warmUpSeconds, replaySeconds: seconds } = options;
  const job = { kind: "replay", ...system, tls, data, warmUpSeconds, seconds, standInCore: cores.standIns } as const;
  const processes = recordings.processes.map(({ file, ...process }): ReplayableProcess => ({
    ...process,
    replay: (turns) => program.run({ ...job, file }, { core: cores.subject, turns }),
  }));
  return { ...recordings, processes };
}

/** Replays processes of any systems, which take turns on one core. All have ended when the promise settles. */
export function replayInTurns(processes: readonly Pick<ReplayableProcess, "replay">[]): Promise<readonly Replay[]> {
  const turns = new Turns(processes.length);
  const replays = processes.map(({ replay }) => replay(turns).finally(() => turns.leave()));
  return Promise.all(replays).finally(() => Promise.allSettled(replays));
}
