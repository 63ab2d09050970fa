/** Runs a sample as processes and kills them with SIGKILL at points set by a seed and the clients' progress. */
import { join } from "node:path";
import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xoroshiro128plus } from "pure-rand/generator/xoroshiro128plus";
import { historyInvariants } from "../../../runtime/system/invariants.ts";
import { gather } from "../../../tools/cluster/data/transfer.ts";
import { restart, startUnderLoad } from "../../support/cluster/underLoad.ts";
import { folderOfSample } from "../sampleNames.ts";
import type { ClusterUnderLoad } from "../../../tools/cluster/local/clusterUnderLoad.ts";
import type { ExternalEvent, RewrittenSystem, SystemDefinition } from "../../../runtime/system/system.ts";
import { ClientsView } from "./clientsView.ts";
import { withRecordingClients } from "./recordingClients.ts";

export interface CrashRun {
  /** The sample's name. */
  readonly sample: string;
  readonly system: SystemDefinition;
  /** Undefined to run the original. */
  readonly rewritten: RewrittenSystem | undefined;
  /** The directory that receives the durable state of all processes at the end. */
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
  const folder = folderOfSample(run.sample);
  const system = withRecordingClients(run.system, (event) => view.record(event));
  const running = await startUnderLoad(system, {
    modulePath: join(folder, "run.ts"),
    ...(run.rewritten !== undefined && {
      rewritten: run.rewritten,
      rewrittenPath: join(folder, "rewritten/index.ts"),
      partitions: 1,
    }),
    clients: 2,
    inflight: 2,
    giveUpSeconds: 0.4,
    log: (line) => void said.push(line),
  });
  const { cluster } = running;
  try {
    await cluster.unlessFailed(havoc(running, run, view, killed));
    const { processes } = await running.measure(0);
    await cluster.stop();
    await gather(cluster.file, cluster.data, run.data);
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
    await running.stop();
  }
}

/** Kills one process or two at a time. */
async function havoc(running: ClusterUnderLoad, run: CrashRun, view: ClientsView, killed: string[]): Promise<void> {
  const generator = xoroshiro128plus(run.seed);
  const draw = (n: number): number => uniformInt(generator, 0, n - 1);
  const processes = running.cluster.file.processes.map(({ name }) => name);
  const victim = (): string => processes[draw(processes.length)] ?? "";
  for (let kill = 1; kill <= run.kills; kill++) {
    await view.received(1 + draw(MESSAGES_BETWEEN_KILLS));
    const victims = run.victims?.(processes, view.history) ?? (draw(4) === 0 ? [victim(), victim()] : [victim()]);
    run.progress?.(kill, victims);
    killed.push(victims.join(" with "));
    await restart(running, ...victims);
  }
  await view.received(MESSAGES_AFTERWARDS);
}
