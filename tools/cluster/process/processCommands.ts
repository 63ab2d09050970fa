/** The commands that `riven` and every bundle have in common. A bundle contains this file, but not the compiler. */
import {
  type ClusterAccess,
  type AccessOptions,
  identityOf,
  type LogicalAddress,
  certifiedId,
  initCluster,
  type Log,
  Clients,
  type ProcessStatus,
  type Program,
  queryCluster,
  Relay,
  replaceProcesses,
  SUFFIX_MARK,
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
  const clients = await Clients.connect(options, (access) =>
    Object.entries(access.file.clients).flatMap(([role, listed]) => {
      const id = certifiedId(role, access);
      if (id === undefined) return [];
      if (listed !== "any") return permittedClients(role, listed, access);
      return Array.from({ length: options.clients }, (_, index) => ({
        role,
        id: id + SUFFIX_MARK + String(index + 1),
      }));
    }),
  );
  const relay = new Relay(clients);
  try {
    const port = await relay.listen(options.port);
    const ids = clients.members.map(({ id }) => id);
    const range = ids.length === 1 ? `the id ${ids.join()}` : `the ids ${String(ids[0])} to ${String(ids.at(-1))}`;
    options.log(`The relay is listening on 127.0.0.1:${String(port)}, for ${range}.`);
    await interrupted;
    relay.isStopping = true;
    await clients.finish();
    return { text: "Stopped the relay.", result: { port }, failed: false };
  } finally {
    // The connections must outlast the clients, which return the messages that have not left.
    await clients.close();
    relay.close();
  }
}

/** @throws Error when the certificate is for none of the listed clients of a role. */
function permittedClients(
  role: string,
  listed: readonly string[],
  { security }: ClusterAccess,
): readonly LogicalAddress[] {
  const clients = listed.map((id) => ({ role, id }));
  if (security === "insecure-loopback") return clients;
  const permitted = clients.filter((client) => security.identities.includes(identityOf(client)));
  if (permitted.length > 0) return permitted;
  throw new Error(
    `The certificate is for none of the clients of ${role} that the cluster lists: ${listed.join(", ")}.`,
  );
}

/** Fails unless every process is running and connected. */
export async function status(options: AccessOptions): Promise<Result> {
  const processes = await queryCluster(options);
  return { text: renderStatuses(processes), result: { processes }, failed: !processes.every(isHealthy) };
}

export function isHealthy(process: ProcessStatus): boolean {
  return process.state === "running" && process.disconnected.length === 0;
}

export function renderStatuses(processes: readonly ProcessStatus[]): string {
  const rows = [["process", "state", "incarnation", "node incarnation", "build", ""], ...processes.map(statusRow)];
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const lines = rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widthOf(column)))
      .join("   ")
      .trimEnd(),
  );
  const refusals = new Set(processes.flatMap((one) => (one.state === "unreachable" ? [] : one.refusals)));
  if (refusals.size > 0) lines.push("", ...refusals);
  return lines.join("\n");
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

interface AdmitOptions extends AccessOptions {
  readonly acceptDataLoss?: boolean | undefined;
  /** The seconds for which a new cluster may take to answer. */
  readonly wait?: number | undefined;
}

/** Admits a new cluster, or else the named processes, which have lost their disks. */
export async function admit(options: AdmitOptions, processes: readonly string[]): Promise<Result> {
  if (processes.length > 0) {
    await replaceProcesses(options, processes, options.acceptDataLoss === true);
    return { text: `Readmitted ${processes.join(", ")}.`, result: { admitted: processes }, failed: false };
  }
  const admitted = await initCluster(options, options.wait);
  const noun = admitted.length === 1 ? "process" : "processes";
  const text =
    admitted.length === 0 ? "All processes are admitted already." : `Admitted ${String(admitted.length)} ${noun}.`;
  return { text, result: { admitted }, failed: false };
}
