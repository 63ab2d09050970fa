/** The commands that `riven` and every bundle have in common. A bundle contains this file, but not the compiler. */
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import {
  type AccessOptions,
  BackPressure,
  certifiedId,
  type ClusterFile,
  type Contract,
  contractOf,
  deployAwayFromServers,
  initCluster,
  type Layout,
  layoutOf,
  type Log,
  Clients,
  openOperator,
  placeProcesses,
  type ProcessStatus,
  type Program,
  queryCluster,
  Relay,
  replaceProcesses,
  SUFFIX_MARK,
  requireReachable,
  ALL_PARTS,
} from "../../../runtime/index.ts";
import type { Result } from "../result.ts";

export interface RelayOptions extends Program, AccessOptions {
  readonly port: number;
  /** The number of ids for each open role. */
  readonly clients: number;
  readonly log: Log;
}

/**
 * Connects a relay to a cluster, and runs it until `interrupted` resolves.
 *
 * @throws Error when the cluster is unreachable or the port is unavailable.
 */
export async function serveRelay(options: RelayOptions, interrupted: Promise<unknown>): Promise<Result> {
  const clients = new Clients(options, (access) =>
    Object.entries(access.file.clients).flatMap(([role, listed]) => {
      const id = certifiedId(role, access);
      if (id === undefined) return [];
      if (listed !== "any") return (listed.includes(id) ? [id] : listed).map((one) => ({ role, id: one }));
      return Array.from({ length: options.clients }, (_, index) => ({
        role,
        id: id + SUFFIX_MARK + String(index + 1),
      }));
    }),
  );
  const relay = new Relay(clients.deployment);
  const backPressure = new BackPressure((): boolean => opened.transport.flow.awaitsCredit);
  const hooks = {
    parts: ALL_PARTS,
    onRefused: relay.onRefused,
    onReset: relay.onReset,
    onChange: () => backPressure.relieve(),
  };
  const open = (): ReturnType<Clients["open"]> => clients.open({ ...hooks, deployment: relay.deployment }, reopen);
  const reopen = (): void => relay.move(clients.deployment, () => (opened = open()).runtime.hosts);
  let opened = open();
  await clients.connected();
  try {
    const port = await relay.listen(opened.runtime.hosts, backPressure, options.port);
    const ids = clients.instances.map(({ id }) => id);
    const range = ids.length === 1 ? `the id ${ids.join()}` : `the ids ${String(ids[0])} to ${String(ids.at(-1))}`;
    options.log(`The relay is listening on 127.0.0.1:${String(port)}, for ${range}.`);
    await interrupted;
    relay.isStopping = true;
    await opened.runtime.finish();
    return { text: "Stopped the relay.", result: { port, processes: [] }, failed: false };
  } finally {
    relay.close();
    await clients.close();
  }
}

/** Fails unless every process is running and connected. */
export async function status(options: AccessOptions): Promise<Result> {
  const processes = await queryCluster(options);
  const rows = [["process", "state", "incarnation", "node incarnation", "build", ""], ...processes.map(statusRow)];
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const lines = rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widthOf(column)))
      .join("   ")
      .trimEnd(),
  );
  const failed = processes.some((one) => one.state !== "running" || one.disconnected.length > 0);
  const refusals = new Set(processes.flatMap((one) => (one.state === "unreachable" ? [] : one.refusals)));
  if (refusals.size > 0) lines.push("", ...refusals);
  return { text: lines.join("\n"), result: { processes }, failed };
}

function statusRow(process: ProcessStatus): readonly string[] {
  if (process.state === "unreachable") return [process.name, process.state, "", "", "", process.problem];
  const { name, state, incarnation, nodeIncarnation = "", build, awaits, disconnected } = process;
  const list = (what: string, names: readonly string[]): string =>
    `${what} ${names.slice(0, 3).join(", ")}${names.length > 3 ? ` and ${String(names.length - 3)} more` : ""}`;
  const note =
    awaits.length > 0
      ? list("waits for", awaits)
      : disconnected.length > 0
        ? list("not connected to", disconnected)
        : "";
  return [name, state, String(incarnation), String(nodeIncarnation), build, process.suspension ?? note];
}

export async function init(options: AccessOptions, waitSeconds = 0): Promise<Result> {
  const access = openOperator(options);
  if (waitSeconds > 0) await requireReachable(access, access.file.processes, waitSeconds);
  const admitted = await initCluster(options);
  const noun = admitted.length === 1 ? "process" : "processes";
  const text =
    admitted.length === 0 ? "The cluster is initialized already." : `Initialized ${String(admitted.length)} ${noun}.`;
  return { text, result: { admitted }, failed: false };
}

export async function replace(
  options: AccessOptions,
  processes: readonly string[],
  acceptDataLoss: boolean,
): Promise<Result> {
  await replaceProcesses(options, processes, acceptDataLoss);
  return { text: `Readmitted ${processes.join(", ")}.`, result: { replaced: processes }, failed: false };
}

/** What `riven cluster diff` compares. */
export interface Version {
  readonly contract: Contract;
  readonly schema: ProtocolSchema | undefined;
  /** The components that store state. */
  readonly stored: Layout["components"];
}

/** @throws Error when the cluster file does not fit the program. */
export function describeVersion(program: Program, file: ClusterFile, build: string): Version {
  const deployment = deployAwayFromServers(program, file);
  placeProcesses(deployment, file);
  return {
    contract: contractOf(deployment, build),
    schema: deployment.schema,
    stored: layoutOf(deployment).components,
  };
}
