import { setTimeout as elapse } from "node:timers/promises";
import { ClientPool } from "./clientPool.ts";
import {
  type DataDirectory,
  deploy,
  type Deployment,
  type DeploymentOptions,
  issuingInstances,
  type Log,
  NodeRuntime,
  type SystemDefinition,
  takeDataDirectory,
  ALL_PARTS,
  requireNoApplication,
  usageOf,
  MessageList,
  directTransport,
  takeThread,
} from "../../../runtime/index.ts";
import { HeldSignals } from "../heldSignals.ts";
import { measureProcess, summariseRun, type Load, type RunResult } from "./runResult.ts";

/** The deployment, load and duration of a measured run. */
export interface RunOptions extends DeploymentOptions {
  /**
   * Operations in flight per logical client.
   *
   * @defaultValue 16
   */
  readonly inflight?: number | undefined;
  /**
   * The time before the measured window.
   *
   * @defaultValue 0.5
   */
  readonly warmUpSeconds?: number | undefined;
  /**
   * The length of the measured window.
   *
   * @defaultValue 2
   */
  readonly seconds?: number | undefined;
  /**
   * Receives one line per failure.
   *
   * @defaultValue Writes to standard error.
   */
  readonly log?: Log | undefined;
  /**
   * The directory for durable state, which a later run can recover.
   *
   * @defaultValue A temporary directory that is removed after the run.
   */
  readonly data?: string | undefined;
  /**
   * The time after which a client abandons an operation and issues another. Set it when processes may crash, because a
   * crash can lose operations.
   *
   * @defaultValue No timeout.
   */
  readonly giveUpSeconds?: number | undefined;
}

export const RUN_DEFAULTS = { clients: 4, inflight: 16, warmUpSeconds: 0.5, seconds: 2 } as const;

export function logToStandardError(line: string): void {
  process.stderr.write(`${line}\n`);
}

/**
 * Runs an original or rewritten system in this process under closed-loop load, and measures it.
 *
 * @throws Error when the deployment does not match the system or the stored data, or a class cannot be constructed.
 */
export async function runInMemory(system: SystemDefinition, options: RunOptions = {}): Promise<RunResult> {
  takeThread("process");
  const clients = options.clients ?? RUN_DEFAULTS.clients;
  const layout = { rewritten: system.rewritten, ...options, clients };
  requireNoApplication(system);
  const deployment = deploy(system, layout);
  const load = { clients: issuingInstances(deployment).length, inflight: options.inflight ?? RUN_DEFAULTS.inflight };
  const data = await takeDataDirectory(deployment, options.data);
  const interruption = new AbortController();
  // Logs that outlive the run must be sealed before a signal ends the process.
  const signals = options.data === undefined ? undefined : new HeldSignals(() => interruption.abort());
  try {
    return await runDeployment(deployment, load, options, data, interruption.signal);
  } catch (error) {
    signals?.throwIfAny();
    throw error;
  } finally {
    data.release();
    signals?.release();
  }
}

async function runDeployment(
  deployment: Deployment,
  load: Load,
  options: RunOptions,
  data: DataDirectory,
  signal: AbortSignal,
): Promise<RunResult> {
  const runtime: NodeRuntime = new NodeRuntime({
    parts: ALL_PARTS,
    deployment,
    instances: deployment.instances,
    transport: (receive) => directTransport((messages) => receive(new MessageList(messages))),
    log: options.log ?? logToStandardError,
    data: data.path,
    onResult: (host, result) => {
      pool.complete(host, result);
    },
  });
  const pool = new ClientPool(runtime.hosts, options.giveUpSeconds);
  try {
    data.recordLogs();
    runtime.start();
    pool.load({ kind: "closed", inflight: load.clients * load.inflight });
    await elapse((options.warmUpSeconds ?? RUN_DEFAULTS.warmUpSeconds) * 1000, undefined, { signal });
    pool.meter.begin();
    const before = usageOf(runtime);
    await elapse((options.seconds ?? RUN_DEFAULTS.seconds) * 1000, undefined, { signal });
    const everything = measureProcess("everything", "everything", before, usageOf(runtime));
    return summariseRun(deployment, "memory", load, [everything], pool.meter.end());
  } finally {
    pool.stop();
    await runtime.settle();
    await runtime.stop();
  }
}
