/** Runs a sample as processes and kills them with SIGKILL at points set by a seed and the clients' progress. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";
import { historyInvariants } from "../../../runtime/kernel/system/invariants.ts";
import { temporaryDirectory } from "../../../runtime/durable/storage/temporaryDirectory.ts";
import { launch } from "../../../tools/cluster/supervisor/launch.ts";
import { folderOfSample } from "../sampleNames.ts";
import type { RunningSystem } from "../../../tools/cluster/supervisor/runningSystem.ts";
import type { ExternalEvent, RewrittenSystem, SystemDefinition } from "../../../runtime/kernel/system/system.ts";
import { ClientsView } from "./clientsView.ts";

export interface CrashRun {
  /** The sample's name. */
  readonly sample: string;
  readonly system: SystemDefinition;
  /** Undefined to run the original. */
  readonly rewritten: RewrittenSystem | undefined;
  /** The folder for durable state. */
  readonly data: string;
  readonly seed: number;
  readonly kills: number;
  /** Selects the next processes to kill. By default, one or two are chosen at random. */
  readonly victims?: (processes: readonly string[], history: readonly ExternalEvent[]) => readonly string[];
  /** Called before each kill. */
  readonly progress?: (kill: number, victims: readonly string[]) => void;
}

/** The maximum number of messages that clients receive between kills. */
const MESSAGES_BETWEEN_KILLS = 60;
/** The number of messages that clients must receive after the last kill. */
const MESSAGES_AFTERWARDS = 40;

/** Builds the module that the processes import: the sample, with clients that log their messages. */
function printRecorded(sample: string): string {
  const here = (file: string): string => JSON.stringify(join(process.cwd(), "test/samples/crashes", file));
  return `import sample from ${JSON.stringify(join(process.cwd(), folderOfSample(sample), "run.ts"))};
    import { tellEvent } from ${here("recordedEvent.ts")};
    import { withRecordingClients } from ${here("recordingClients.ts")};
    export default withRecordingClients(sample, tellEvent);`;
}

/**
 * Runs a sample, kills and restarts its processes, and checks its invariants on the clients' history.
 *
 * @throws Error if an invariant is violated, a handler fails, or the clients stop receiving messages. The error
 *   includes the seed and the killed processes.
 */
export async function surviveCrashes(run: CrashRun): Promise<void> {
  const killed: string[] = [];
  const view = new ClientsView();
  const said: string[] = [];
  const directory = temporaryDirectory("riven-recorded-");
  const recorded = join(directory.path, "run.ts");
  try {
    writeFileSync(recorded, printRecorded(run.sample));
    const { processes } = await launch(run.system, {
      modulePath: recorded,
      ...(run.rewritten !== undefined && {
        rewritten: run.rewritten,
        rewrittenPath: join(process.cwd(), folderOfSample(run.sample), "rewritten/index.ts"),
        partitions: 1,
      }),
      clients: 2,
      inflight: 2,
      warmUpSeconds: 0,
      seconds: 0,
      giveUpSeconds: 0.4,
      log: (line) => {
        if (!view.hear(line)) said.push(line);
      },
      data: run.data,
      injectFaults: (running) => havoc(running, run, view, killed),
    });
    const failing = processes.filter(({ failures }) => failures > 0).map(({ name }) => name);
    if (failing.length > 0) throw new Error(`handlers failed in ${failing.join(", ")}.`);
    const broken = historyInvariants(run.system)
      .filter(({ holds }) => !holds(view.history))
      .map(({ name }) => name);
    if (broken.length > 0) throw new Error(`this did not hold: ${broken.join("; ")}.`);
  } catch (error) {
    const what = `${run.sample}, ${run.rewritten === undefined ? "as written" : "rewritten"}, seed ${run.seed}`;
    const victims = `Killed: ${killed.join(", ")}.`;
    const why = error instanceof Error ? error.message : String(error);
    throw new Error([`${what}: ${why}`, victims, ...said.slice(-20)].join("\n"), { cause: error });
  } finally {
    directory.release();
  }
}

/** Kills one process or two. Two processes restart in reverse order. */
async function havoc(running: RunningSystem, run: CrashRun, view: ClientsView, killed: string[]): Promise<void> {
  const generator = xoroshiro128plus(run.seed);
  const draw = (n: number): number => uniformInt(generator, 0, n - 1);
  const { processes } = running;
  const victim = (): string => processes[draw(processes.length)] ?? "";
  for (let kill = 1; kill <= run.kills; kill++) {
    await view.received(1 + draw(MESSAGES_BETWEEN_KILLS));
    const victims = run.victims?.(processes, view.history) ?? (draw(4) === 0 ? [victim(), victim()] : [victim()]);
    run.progress?.(kill, victims);
    killed.push(victims.join(" with "));
    for (const name of victims.slice(1)) await running.kill(name);
    for (const name of victims) await running.restart(name);
  }
  await view.received(MESSAGES_AFTERWARDS);
}
