/** Runs one process of a cluster, which alternates between serving and lending its directory to a data command. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import {
  type ClusterFile,
  type Connection,
  jsonLog,
  openAccess,
  type Parts,
  PREPARED_FILE,
  requireProcess,
  siblingDigest,
  standBy,
  startNode,
  type StartNodeOptions,
  takeThread,
} from "../../../runtime/tcp/index.ts";
import { BUILD_FILE } from "../data/buildFile.ts";
import type { Result } from "../result.ts";

const RETRY_MILLISECONDS = 10_000;

export interface ServeOptions extends StartNodeOptions {
  readonly parts: Parts;
  readonly log?: ReturnType<typeof jsonLog>;
  /** Stands by after a failure and then starts again, so that a data command can reach a directory that is refused. */
  readonly retry?: boolean | undefined;
}

type Phase =
  | { readonly kind: "serving"; readonly cluster: StartNodeOptions["cluster"]; readonly previous?: ClusterFile }
  | { readonly kind: "held"; readonly file: ClusterFile; readonly connection: Connection }
  | { readonly kind: "failed"; readonly file: ClusterFile; readonly error: Error }
  | { readonly kind: "ended"; readonly failed: boolean };

interface Context extends ServeOptions {
  readonly log: ReturnType<typeof jsonLog>;
  readonly ended: Promise<Phase>;
}

/**
 * Runs one process until `interrupted` resolves, or its storage fails.
 *
 * @throws Error when the process cannot start.
 */
export async function serve(options: ServeOptions, interrupted: Promise<void>): Promise<Result> {
  takeThread("process");
  const { cluster, log = jsonLog({ process: options.process }) } = options;
  const context = { ...options, log, ended: interrupted.then((): Phase => ({ kind: "ended", failed: false })) };
  let phase: Phase = { kind: "serving", cluster };
  for (;;) {
    switch (phase.kind) {
      case "serving":
        phase = await run({ ...context, cluster: phase.cluster }, phase.previous);
        break;
      case "held":
        phase = await lend(context, phase.file, phase.connection);
        break;
      case "failed":
        phase = await awaitRepair(context, phase.file, phase.error);
        break;
      case "ended":
        if (!phase.failed) log("Stopped cleanly.", "info");
        return { text: "", result: null, failed: phase.failed };
    }
  }
}

/** Accepts the first data command that asks for the directory. */
function expectHold(file: ClusterFile): { held: Promise<Phase>; onHold: (connection: Connection) => boolean } {
  let accept: ((phase: Phase) => void) | undefined;
  return {
    held: new Promise((resolve) => (accept = resolve)),
    onHold: (connection) => {
      if (accept === undefined) return false;
      // Closing the listener now would drop this connection, whose handshake it still counts as incomplete.
      setImmediate(accept, { kind: "held", file, connection });
      accept = undefined;
      return true;
    },
  };
}

async function run(context: Context, previous: ClusterFile | undefined): Promise<Phase> {
  const { file } = openAccess(context);
  const waits = (): boolean => context.retry === true || existsSync(join(context.data, PREPARED_FILE));
  if (previous !== undefined && !file.processes.some(({ name }) => name === context.process)) {
    const error = new Error("The cluster file no longer lists this process.");
    context.log(error.message, "info");
    // A repeated data command looks for it at its previous address.
    return waits() ? { kind: "failed", file: previous, error } : { kind: "ended", failed: false };
  }
  const { held, onHold } = expectHold(file);
  let node;
  try {
    requireBuild(context);
    node = await startNode(context, context.parts, onHold);
    const next = await Promise.race([context.ended, held, node.stopped.then(() => context.ended)]);
    await node.stop();
    await node.stopped;
    return next;
  } catch (error) {
    if (!waits() && node === undefined) throw error;
    context.log((error as Error).message, "error");
    const failed = Promise.resolve<Phase>({ kind: "failed", file, error: error as Error });
    return waits() ? Promise.race([held, failed]) : { kind: "ended", failed: true };
  }
}

function requireBuild({ data, build }: Context): void {
  const path = join(data, BUILD_FILE);
  const required = existsSync(path) ? readFileSync(path, "utf8") : build;
  if (required !== build)
    throw new Error(`The data was migrated for the build ${String(required)}. Start that build, or delete ${path}.`);
  if (existsSync(path)) rmSync(path);
}

async function lend(context: Context, file: ClusterFile, connection: Connection): Promise<Phase> {
  const { process, data, log, cluster, ended } = context;
  const problem = "A data command holds this process.";
  log(problem, "info");
  const close = await standBy({ ...context, cluster: file, problem, onHold: () => false });
  void ended.then(() => connection.close("the process is stopping"));
  const { serveVolume } = await import("../data/remoteVolume.ts");
  const { holdDirectory } = await import("../data/volume.ts");
  const isReplaced = await serveVolume(connection, () => holdDirectory(process, data));
  close();
  // After a refused `migrate`, the file on disk describes partitions that the data does not have.
  const keepsFile = !isReplaced && hasChanged(context, file);
  if (keepsFile) log("The previous cluster file remains in use until a restart.");
  return Promise.race([
    ended,
    Promise.resolve<Phase>({ kind: "serving", cluster: keepsFile ? file : cluster, previous: file }),
  ]);
}

/** Tests whether the cluster file has changed in a way that a running process would not adopt. */
function hasChanged(context: Context, before: ClusterFile): boolean {
  const digestOf = (file: ClusterFile): string => siblingDigest(file, requireProcess(file, context.process));
  try {
    return digestOf(openAccess(context).file) !== digestOf(before);
  } catch {
    return true;
  }
}

async function awaitRepair(context: Context, file: ClusterFile, { message }: Error): Promise<Phase> {
  const { held, onHold } = expectHold(file);
  const close = await standBy({ ...context, cluster: file, problem: message, onHold });
  // The new file may omit this process, which the repeated command must still reach.
  const cluster = existsSync(join(context.data, PREPARED_FILE)) ? file : context.cluster;
  const again = elapse<Phase>(RETRY_MILLISECONDS, { kind: "serving", cluster, previous: file }, { ref: false });
  return Promise.race([context.ended, held, again]).finally(close);
}
