import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { renderTable } from "../../../plugin/diagnostics/index.ts";
import { ForeignFileError, isForeign, writeOwnFiles } from "../../../plugin/internal.ts";
import { type ClusterFile, identityOf, OPERATOR, type Program, queryCluster } from "../../../runtime/index.ts";
import { planCluster } from "../../cluster/deploy/planCluster.ts";
import { LOCAL_FILE, LocalCluster } from "../../cluster/local/localCluster.ts";
import { serveRelay } from "../../cluster/process/processCommands.ts";
import { RELAY_CLIENTS } from "../../cluster/process/defaults.ts";
import { bundleProgram, loadProgram, type ProgramCommandOptions, withProgramOptions } from "../clusterOptions.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import type { Io } from "../io.ts";
import { wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";

interface UpCommandOptions extends ProgramCommandOptions {
  readonly relay?: number;
  readonly verbose?: true;
}

const DIRECTORY = ".riven-local";
/** Long enough for the timeouts of most protocols to notice the loss, and for a reader to see a failover. */
const PAUSE_SECONDS = 5;

export function declare(command: RivenCommand): void {
  withProgramOptions(command)
    .description(
      "Runs each instance as a process on this machine until Ctrl-C, so that an application can connect. The " +
        `cluster file, the certificates and the data are in ${DIRECTORY}, which is deleted afterwards. ` +
        `A process that dies starts again after ${String(PAUSE_SECONDS)} seconds, and the others keep running.`,
    )
    .option(
      "--relay <port>",
      "also serve clients in other languages (docs/reference/relay.md); 0 picks a free port",
      wholeNumber(0, 65_535),
    )
    .examples("riven up counter", "riven up counter --base", "riven up counter --relay 7000")
    .operates(up);
}

async function up(folder: string, options: UpCommandOptions, { io }: Context): Promise<Outcome> {
  const { partitions, listedClient, external, verbose } = options;
  const program = await loadProgram(folder, io, options.base);
  const file = planCluster(program, { partitions, clients: listedClient });
  const { text: bundle, sourceMap } = await bundleProgram(folder, io, program, { external });
  const directory = join(io.cwd, DIRECTORY);
  await claim(directory);
  const interrupted = io.interrupted();
  // npx repeats the terminal's Ctrl-C, and that second signal must not prevent the clean-up.
  const ignore = (): void => undefined;
  process.on("SIGINT", ignore);
  let cluster: LocalCluster | undefined;
  try {
    const log = (line: string): void => io.err(`${line}\n`);
    cluster = await LocalCluster.prepare({ directory, file, bundle, sourceMap, verbose, log });
    const hasStarted = await Promise.race([cluster.start().then(() => true), interrupted.then(() => false)]);
    if (hasStarted) await serveClients(cluster, program, options.relay, interrupted, io);
    return { text: "Stopped the cluster, and deleted its data.", result: {} };
  } finally {
    await cluster?.stop();
    rmSync(directory, { recursive: true, force: true });
    process.off("SIGINT", ignore);
  }
}

/** Empties the directory, which a killed command may have left. @throws Error when its cluster still runs, or it is the user's. */
async function claim(directory: string): Promise<void> {
  const marker = join(directory, ".gitignore");
  const isOwn = existsSync(marker) && !isForeign(marker);
  if (!isOwn && existsSync(directory) && readdirSync(directory).length > 0) throw new ForeignFileError([DIRECTORY]);
  const operator = { cluster: join(directory, LOCAL_FILE), tls: join(directory, OPERATOR) };
  if (existsSync(operator.cluster) && (await queryCluster(operator)).some(({ state }) => state !== "unreachable"))
    throw new Error(`The cluster in ${DIRECTORY} is still running. Stop it with Ctrl-C first.`);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { mode: 0o700 });
  writeOwnFiles("", [{ path: marker, text: "*\n", syntax: "shell" }]);
}

async function serveClients(
  cluster: LocalCluster,
  program: Program,
  relayPort: number | undefined,
  interrupted: Promise<void>,
  io: Io,
): Promise<void> {
  const identities = clientIdentities(cluster.file);
  for (const identity of identities) await cluster.certify(identity);
  const rows = cluster.file.processes.map(({ name, address }) => [name, String(cluster.pidOf(name)), address]);
  const lines = [
    renderTable([["process", "pid", "address"], ...rows], "", 3),
    "",
    ...identities.map((tls) => `Connect with { cluster: "${DIRECTORY}/${LOCAL_FILE}", tls: "${DIRECTORY}/${tls}" }.`),
    "The cluster is ready. Press Ctrl-C to stop it.",
  ];
  const log = (line: string): void => io.err(`${line}\n`);
  cluster.supervise(PAUSE_SECONDS);
  log(lines.join("\n"));
  const ended = cluster.unlessFailed(interrupted);
  if (relayPort !== undefined) {
    const settled = Promise.allSettled([ended]);
    const access = await cluster.certify("@relay", identities);
    await serveRelay({ ...program, ...access, port: relayPort, clients: RELAY_CLIENTS, log }, settled);
  }
  await ended;
}

function clientIdentities({ clients }: ClusterFile): readonly string[] {
  return Object.entries(clients).flatMap(([role, listed]) => {
    const ids = listed === "any" ? ["local"] : listed;
    return ids.map((id) => identityOf({ role, id }));
  });
}
