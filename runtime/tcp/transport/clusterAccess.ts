/** The cluster file and the TLS files of a process, a client or an operator. */
import {
  checkClusterFile,
  isLoopback,
  parseAddress,
  readClusterFile,
  type ClusterFile,
} from "../cluster/clusterFile.ts";
import type { Security } from "./connection.ts";
import { Credentials } from "./security.ts";
import type { Log } from "../../wire/log.ts";

export interface AccessOptions {
  /** The path of `riven.cluster.json`, which is read again when it changes, or its content. */
  readonly cluster: string | ClusterFile;
  /** The directory that holds `ca.crt`, `tls.crt` and `tls.key`. They are read again when they change. */
  readonly tls?: string | undefined;
  /**
   * Uses plain TCP instead of TLS, which lets any local process speak as any node. All addresses must be on loopback.
   */
  readonly insecureLoopback?: boolean | undefined;
}

export interface ClusterAccess {
  readonly file: ClusterFile;
  readonly security: Security;
}

const RELOAD_MILLISECONDS = 2000;

/** @throws Error when the cluster file or the TLS files are unusable. */
export function openAccess({ cluster, tls, insecureLoopback = false }: AccessOptions): ClusterAccess {
  const file = typeof cluster === "string" ? readClusterFile(cluster) : checkClusterFile(cluster, "in the options");
  if ((tls !== undefined) === insecureLoopback)
    throw new Error("Give either the directory of the TLS files (--tls) or, for plain TCP, --insecure-loopback.");
  if (tls !== undefined) return { file, security: new Credentials(tls, file.name) };
  const remote = file.processes.find(({ address }) => !isLoopback(parseAddress(address).host));
  if (remote === undefined) return { file, security: "insecure-loopback" };
  throw new Error(`Plain TCP is allowed only on loopback, but ${remote.name} is at ${remote.address}. Use TLS.`);
}

/**
 * Follows changes to the files, and returns a function that stops doing so. Polling also works for the symbolic links
 * of a Kubernetes volume.
 *
 * @param adopt Receives a changed cluster file. If it throws, it is offered the file again later.
 */
export function watchAccess(
  { cluster }: AccessOptions,
  { file, security }: ClusterAccess,
  log: Log,
  adopt: (file: ClusterFile) => void,
): () => void {
  let [current, lastProblem] = [JSON.stringify(file), ""];
  const timer = setInterval(() => {
    if (security !== "insecure-loopback") security.review(log);
    if (typeof cluster !== "string") return;
    try {
      const changed = readClusterFile(cluster);
      if (JSON.stringify(changed) === current) return;
      adopt(changed);
      current = JSON.stringify(changed);
      log(`Adopted the changes in ${cluster}.`, "info");
    } catch (error) {
      const { message } = error as Error;
      if (message !== lastProblem) log(`${message} The previous cluster file remains in use.`);
      lastProblem = message;
    }
  }, RELOAD_MILLISECONDS);
  return () => clearInterval(timer);
}
