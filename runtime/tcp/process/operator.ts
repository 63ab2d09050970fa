/** The commands with which an operator inspects, formats and readmits the processes of a running cluster. */
import { setTimeout as elapse } from "node:timers/promises";
import {
  parseAddress,
  nodeOfProcess,
  requireProcess,
  type ClusterProcess,
  addressOfNode,
} from "../cluster/clusterFile.ts";
import { CLUSTER_REPAIR } from "../../parts/durable/durability/sharedLogs.ts";
import { openAccess, type ClusterAccess, type AccessOptions } from "../transport/clusterAccess.ts";
import { dial, type Connection } from "../transport/connection.ts";
import { greetingOf } from "../transport/handshake.ts";
import { identityOf, OPERATOR } from "../transport/security.ts";
import type { ProcessUsage } from "./usage.ts";

export type OperatorCommand =
  | { readonly kind: "status" }
  /** Formats a directory that has never served. Its first incarnation will follow `incarnation`. */
  | { readonly kind: "format"; readonly incarnation: number; readonly generation?: string | undefined }
  /** Stops serving, and lends the data directory for as long as the connection lasts. */
  | { readonly kind: "hold" }
  /** Lets a formatted process serve. */
  | { readonly kind: "admit" };

/** A process's answer to every command. */
export interface ProcessReport {
  readonly name: string;
  /** `empty` and `formatted` precede `riven admit`. A process is `waiting` for its siblings. */
  readonly state: "empty" | "formatted" | "waiting" | "running" | "suspended";
  /** The reason why the process is suspended. */
  readonly suspension?: string | undefined;
  readonly incarnation: number;
  /** Present while the process is running. */
  readonly nodeIncarnation?: number | undefined;
  /** See `History.generation`. */
  readonly generation?: string | undefined;
  readonly build: string;
  readonly awaits: readonly string[];
  /** The server processes that it should be connected to, but is not. */
  readonly disconnected: readonly string[];
  /** The reason for each refused connection that it has dialled, such as an argument in which a sibling differs. */
  readonly refusals: readonly string[];
  /** The latest incarnation that it has seen of each other process. */
  readonly seen: { readonly [process: string]: number };
  /** True if the process has a log. */
  readonly isDurable: boolean;
  /** The processes whose logs must agree with this one's, because they share durable replicated state. */
  readonly sharesStateWith: readonly string[];
  readonly usage: ProcessUsage;
}

export type ProcessStatus =
  ProcessReport | { readonly name: string; readonly state: "unreachable"; readonly problem: string };

/** Fewer than a process admits at once, in case all addresses lead to one machine. */
const CONCURRENCY = 32;

export function openOperator(options: AccessOptions): ClusterAccess {
  const access = openAccess(options);
  if (access.security !== "insecure-loopback") access.security.require(OPERATOR);
  return access;
}

/**
 * Sends a command to a process, and returns its answer.
 *
 * @param attach Computes a second frame, which may exceed the limit of the first.
 * @throws Error when the process is unreachable, or refuses the command.
 */
export function sendCommand(
  { file, security }: ClusterAccess,
  process: ClusterProcess,
  command: object,
  signal?: AbortSignal,
  attach?: (connection: Connection) => object,
): Promise<object> {
  return dial(parseAddress(process.address), security, signal, async (connection) => {
    writeCommand(connection, file.id, process, command);
    if (attach !== undefined) connection.writeJson(attach(connection));
    const answer = await connection.readJson();
    connection.close("answered");
    if ("refused" in answer) throw new Error(String(answer.refused));
    return answer;
  });
}

/** Sends a command, and leaves the connection open for answers that may take long. */
export function openCommand(
  { file, security }: ClusterAccess,
  process: ClusterProcess,
  command: OperatorCommand,
): Promise<Connection> {
  return dial(parseAddress(process.address), security, undefined, (connection) => {
    writeCommand(connection, file.id, process, command);
    return Promise.resolve(connection);
  });
}

function writeCommand(connection: Connection, cluster: string, process: ClusterProcess, command: object): void {
  if (!isCertifiedFor(connection, process)) throw new Error(`its certificate is not that of ${nodeOfProcess(process)}`);
  connection.writeJson({ ...greetingOf(cluster), command: { ...command, process: process.name } });
}

/** @throws Error when a process has not answered after this many seconds. It need not be serving. */
export async function requireReachable(
  access: ClusterAccess,
  processes: readonly ClusterProcess[],
  seconds: number,
): Promise<void> {
  const end = performance.now() + seconds * 1000;
  const retry = async ({ name }: ClusterProcess, { message }: Error): Promise<false> => {
    if (performance.now() < end) return elapse(250, false);
    throw new Error(
      `${name} does not answer: ${message}. Nothing was changed. Start every process first, with --retry.`,
    );
  };
  for (const process of processes) {
    let answer: object | false = false;
    while (answer === false)
      answer = await sendCommand(access, process, { kind: "status" }).catch((error: unknown) =>
        retry(process, error as Error),
      );
  }
}

export function isCertifiedFor({ identities }: Connection, process: ClusterProcess): boolean {
  return identities?.includes(identityOf(addressOfNode(process))) !== false;
}

async function ask(access: ClusterAccess, process: ClusterProcess, command: OperatorCommand): Promise<ProcessStatus> {
  try {
    return (await sendCommand(access, process, command)) as ProcessReport;
  } catch (error) {
    return { name: process.name, state: "unreachable", problem: (error as Error).message };
  }
}

async function askAll(
  access: ClusterAccess,
  processes: readonly ClusterProcess[],
  command: OperatorCommand,
): Promise<readonly ProcessStatus[]> {
  const answers: ProcessStatus[] = [];
  for (let first = 0; first < processes.length; first += CONCURRENCY) {
    const some = processes.slice(first, first + CONCURRENCY);
    answers.push(...(await Promise.all(some.map((process) => ask(access, process, command)))));
  }
  return answers;
}

function requireAnswers(statuses: readonly ProcessStatus[], consequence: string): readonly ProcessReport[] {
  const lines = statuses.flatMap((status) =>
    status.state === "unreachable" ? [`${status.name} does not answer: ${status.problem}.`] : [],
  );
  if (lines.length > 0) throw new Error([...lines, consequence].join("\n"));
  return statuses as readonly ProcessReport[];
}

function hasServed({ state }: ProcessStatus): boolean {
  return state === "waiting" || state === "running" || state === "suspended";
}

/** Asks every process for its state, in the order of the cluster file. */
export function queryCluster(options: AccessOptions): Promise<readonly ProcessStatus[]> {
  const access = openOperator(options);
  return askAll(access, access.file.processes, { kind: "status" });
}

/**
 * Formats a cluster in which no process has served. No process is admitted before all are formatted, so an empty
 * directory beside a serving process always means lost data, and an interrupted run can be repeated.
 *
 * @returns the names of the processes that were admitted.
 * @throws Error when a process does not answer, or has lost its directory.
 */
export async function initCluster(options: AccessOptions, waitSeconds = 0): Promise<readonly string[]> {
  const access = openOperator(options);
  const { processes } = access.file;
  if (waitSeconds > 0) await requireReachable(access, processes, waitSeconds);
  const reports = requireAnswers(
    await askAll(access, processes, { kind: "status" }),
    "Nothing was changed. Start every process first.",
  );
  const empty = reports.filter(({ state }) => state === "empty").map(({ name }) => name);
  if (empty.length > 0 && reports.some(hasServed)) {
    throw new Error(
      `The cluster has served before, but the directories of ${empty.join(", ")} are empty. Nothing was changed. ` +
        `Restore them, or run riven admit ${empty.join(" ")}.`,
    );
  }
  const again = "Run riven admit again.";
  const unformatted = processes.filter(({ name }) => empty.includes(name));
  requireAnswers(await askAll(access, unformatted, { kind: "format", incarnation: 0 }), again);
  const unadmitted = processes.filter((_, index) => !hasServed(reports[index] as ProcessReport));
  requireAnswers(await askAll(access, unadmitted, { kind: "admit" }), again);
  return unadmitted.map(({ name }) => name);
}

/**
 * Readmits running processes whose directories are empty, above every incarnation that another process remembers.
 *
 * @throws Error when a process has data, a sibling does not answer, or the loss of durable state was not accepted.
 */
export async function replaceProcesses(
  options: AccessOptions,
  names: readonly string[],
  acceptDataLoss: boolean,
): Promise<void> {
  const access = openOperator(options);
  const { processes } = access.file;
  const replaced = names.map((name) => requireProcess(access.file, name));
  const statuses = await askAll(access, processes, { kind: "status" });
  const nodes = new Set(replaced.map(nodeOfProcess));
  const siblings = statuses.filter((_, index) => nodes.has(nodeOfProcess(processes[index] as ClusterProcess)));
  const reports = requireAnswers(siblings, "Nothing was changed. Start every process of the node first.");
  for (const report of reports.filter(({ name }) => names.includes(name))) {
    const { name, isDurable, sharesStateWith } = report;
    if (hasServed(report))
      throw new Error(`${name} has its data, so there is nothing to replace. Nothing was changed.`);
    if (!sharesStateWith.every((other) => names.includes(other))) {
      throw new Error(
        `${name} shares durable replicated state with ${sharesStateWith.join(", ")}, and cannot start empty beside them. ` +
          `Nothing was changed. Restore its directory. To lose only its own entries, leave it empty, ${CLUSTER_REPAIR}. ` +
          "To lose everything, empty their directories too and replace all of them together.",
      );
    }
    if (isDurable && !acceptDataLoss) {
      throw new Error(
        `Replacing ${name} discards durable state, including writes that were acknowledged. Nothing was changed. ` +
          "Restore its directory if you can; otherwise add --accept-data-loss.",
      );
    }
  }
  const again = "Run riven admit again.";
  const generations = statuses.flatMap((status) => (status.state === "unreachable" ? [] : (status.generation ?? [])));
  const generation = generations.sort().at(-1);
  for (const process of replaced) {
    const seen = statuses.map((status) => (status.state === "unreachable" ? 0 : (status.seen[process.name] ?? 0)));
    requireAnswers([await ask(access, process, { kind: "format", incarnation: Math.max(...seen), generation })], again);
  }
  requireAnswers(await askAll(access, replaced, { kind: "admit" }), again);
}
