/** The options and helpers that the commands for clusters share. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { hasService, nearestConfig, outputIndex } from "../../plugin/internal.ts";
import {
  type AccessOptions,
  CLUSTER_FILE,
  readClusterFile,
  requireNoApplication,
  roleOf,
} from "../../runtime/index.ts";
import type { DataOptions } from "../cluster/data/dataCommands.ts";
import { createBundle, type Bundle, type BundleSources } from "../../plugin/link/linkServer.ts";
import { UsageError } from "../usageError.ts";
import type { RivenCommand } from "./command.ts";
import { displayPath, existingFolder } from "./folder.ts";
import type { Io } from "./io.ts";
import { loadSystem, systemFile, type LoadedSystem } from "./loadModules.ts";
import { wholeNumber } from "./numbers.ts";

export interface ClusterOption {
  readonly cluster: string;
}

export interface AccessCommandOptions extends ClusterOption {
  readonly tls?: string;
  readonly insecureLoopback?: true;
}

export interface DataCommandOptions extends AccessCommandOptions {
  readonly data?: string;
  readonly wait?: number;
  readonly oldCluster?: string;
}

/** The options that decide what a cluster runs. */
export interface ProgramCommandOptions {
  readonly base?: true;
  readonly partitions?: number;
  readonly listedClient?: readonly string[];
  readonly external?: readonly string[];
}

export function withClusterOption(command: RivenCommand): RivenCommand {
  return command.option("--cluster <file>", "the cluster file", CLUSTER_FILE);
}

export function asOperator(command: RivenCommand): RivenCommand {
  return withClusterOption(command)
    .option("--tls <dir>", "directory with the ca.crt, tls.crt and tls.key of the operator")
    .option("--insecure-loopback", "use plain TCP, which lets any local process speak as any node");
}

export function asDataCommand(command: RivenCommand, description: string): RivenCommand {
  return asOperator(command)
    .description(`${description} The processes stop serving meanwhile. If the command is interrupted, run it again.`)
    .dataOption("for a stopped cluster: the parent of its data directories, named like their processes")
    .option("--wait <seconds>", "wait for processes that do not answer yet", wholeNumber(0, 86_400));
}

export function withExternalOption(command: RivenCommand): RivenCommand {
  const description = "comma-separated packages that the processes load from node_modules, and not from their bundle";
  return command.option("--external <packages>", description, (text) => text.split(","));
}

export function withProgramOptions(command: RivenCommand): RivenCommand {
  return withExternalOption(command)
    .folderArgument()
    .option("--base", "run the original protocol instead of the rewritten one")
    .partitionsOption()
    .option("--listed-client <Role/id...>", "admit only these clients, for a protocol that uses peer() or counts them");
}

export function accessOf({ cluster, tls, insecureLoopback }: AccessCommandOptions, { cwd }: Io): AccessOptions {
  return { cluster: resolve(cwd, cluster), tls: tls === undefined ? undefined : resolve(cwd, tls), insecureLoopback };
}

export function dataOptionsOf(options: DataCommandOptions, io: Io): DataOptions {
  const [data, oldCluster] = [options.data, options.oldCluster].map((path) => path && resolve(io.cwd, path));
  return { ...accessOf(options, io), cluster: resolve(io.cwd, options.cluster), data, oldCluster, wait: options.wait };
}

/**
 * Loads the system of a folder's `run.ts`, or its services, which have one node each. Any other generated system has no
 * fixed nodes, so it cannot be deployed.
 */
export async function loadProgram(folder: string, io: Io, asWritten?: boolean): Promise<LoadedSystem> {
  const path = existingFolder(folder, io.cwd);
  if (existsSync(systemFile(path))) return loadSystem(path, io, asWritten);
  const missing = `There is no ${displayPath(systemFile(path), io.cwd)}`;
  const needsNodes = new UsageError(
    `${missing}.`,
    'It must list the nodes: export default system({ name: "…", roles: [instances(Server, 3)] }).',
  );
  if (!hasService(path)) throw needsNodes;
  const program = await loadSystem(path, io, asWritten);
  // The help below would lead to a run.ts that no cluster accepts.
  requireNoApplication(program.system);
  for (const { role, configuration = [] } of program.system.roles) {
    const { name, isService } = roleOf(role);
    if (isService !== true) throw needsNodes;
    // A generated system invents the arguments of `constructor(secret: string)`.
    if (configuration.every((value) => value === undefined)) continue;
    throw new UsageError(
      `${missing}, from which a cluster could take the arguments of ${name}'s constructor.`,
      `Write that file: export default system({ name: "${name}", roles: [instances(${name}, 1, …)] }).`,
    );
  }
  return program;
}

/** Loads a system in the form that the cluster file runs. */
export function loadClusterProgram(folder: string, { cluster }: ClusterOption, io: Io): Promise<LoadedSystem> {
  return loadProgram(folder, io, !readClusterFile(resolve(io.cwd, cluster)).rewritten);
}

export function bundleProgram(
  folder: string,
  io: Io,
  { system, rewritten }: LoadedSystem,
  extras: Pick<BundleSources, "external" | "migration">,
): Promise<Bundle> {
  const path = existingFolder(folder, io.cwd);
  const modules = { modulePath: systemFile(path), rewrittenPath: rewritten && outputIndex(path) };
  const { schema, generated } = system;
  return createBundle({ ...modules, tsconfig: nearestConfig(path), schema, generated, ...extras });
}
