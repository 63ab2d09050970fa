/** The options and helpers that the commands for clusters share. */
import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import {
  type AccessOptions,
  CLUSTER_FILE,
  type ClusterFile,
  diskFiles,
  readClusterFile,
  replaceFile,
} from "../../../runtime/index.ts";
import { createBundle, type Bundle, type BundleSources } from "../../cluster/deploy/bundle.ts";
import { UsageError } from "../../usageError.ts";
import type { RivenCommand } from "../command.ts";
import { displayPath, existingFolder } from "../folder.ts";
import type { Io } from "../io.ts";
import { loadSystem, systemFile, type LoadedSystem, modulesOf } from "../loadModules.ts";

export interface ClusterOption {
  readonly cluster: string;
}

export interface AccessCommandOptions extends ClusterOption {
  readonly tls?: string;
  readonly insecureLoopback?: true;
}

export function withClusterOption(command: RivenCommand): RivenCommand {
  return command.option("--cluster <file>", "the cluster file", CLUSTER_FILE);
}

/** @param whose Describes the certificate that the command needs. */
export function withTlsOptions(command: RivenCommand, whose: string): RivenCommand {
  return command
    .option("--tls <dir>", `directory with the ca.crt, tls.crt and tls.key of ${whose}`)
    .option("--insecure-loopback", "use plain TCP, which lets any local process speak as any node");
}

export function accessOf({ cluster, tls, insecureLoopback }: AccessCommandOptions, { cwd }: Io): AccessOptions {
  return { cluster: resolve(cwd, cluster), tls: tls === undefined ? undefined : resolve(cwd, tls), insecureLoopback };
}

export function readCluster({ cluster }: ClusterOption, { cwd }: Io): ClusterFile {
  return readClusterFile(resolve(cwd, cluster));
}

/** Writes a file atomically. */
export function writeWhole(path: string, text: string): void {
  diskFiles.makeDirectory(dirname(path));
  replaceFile(diskFiles, dirname(path), basename(path), text);
}

/** Loads the system of a folder's `run.ts`. A generated system has no fixed nodes, so it cannot form a cluster. */
export async function loadProgram(folder: string, io: Io, asWritten?: boolean): Promise<LoadedSystem> {
  const path = existingFolder(folder, io.cwd);
  if (existsSync(systemFile(path))) return loadSystem(path, io, asWritten);
  throw new UsageError(
    `There is no ${displayPath(systemFile(path), io.cwd)}.`,
    'It must list the nodes: export default system({ name: "…", roles: [instances(Server, 3)] }).',
  );
}

export function bundleProgram(
  folder: string,
  io: Io,
  { system, rewritten }: LoadedSystem,
  extras: Pick<BundleSources, "external" | "migration"> = {},
): Promise<Bundle> {
  const path = existingFolder(folder, io.cwd);
  return createBundle({ ...modulesOf(path, rewritten), schema: system.schema, ...extras });
}
