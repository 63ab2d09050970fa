/** The command line of a bundle. Its commands take the same arguments as those of `riven`. */
import { parseArgs } from "node:util";
import { CLUSTER_FILE, type Program, readClusterFile } from "../../../runtime/index.ts";
import type { Migration } from "../data/migrate.ts";
import { backup, reshard, restore } from "../data/dataCommands.ts";
import { mapStackTraces } from "./mapStackTraces.ts";
import { describeVersion, init, replace, serveRelay, status } from "./processCommands.ts";
import type { Result } from "../result.ts";
import { serve } from "./serve.ts";

const USAGE = `Usage:
  start <process> --data <dir> [--retry]            run one process until SIGTERM
  cluster status                                    query every process
  cluster init                                      format a new cluster
  cluster replace <process...> [--accept-data-loss] readmit processes that lost their disks
  cluster backup <dir>                              copy the data of all processes
  cluster restore <dir> [--migrate]                 return all processes to a backup
  cluster reshard [--migrate] [--accept-data-loss]  make the data fit this bundle and the cluster file
  relay [--port <port>] [--clients <n>]             serve clients in other languages
  describe                                          print what riven cluster diff compares

Options:
  --cluster <file>      the cluster file (default: ${CLUSTER_FILE})
  --tls <dir>           the directory of ca.crt, tls.crt and tls.key
  --insecure-loopback   use plain TCP instead of TLS
  --retry               after a failure, stay reachable for data commands, and start again
  --data <dir>          for the data commands of a stopped cluster: the parent of its data directories
  --old-cluster <file>  the cluster file in use, if the new one omits some of its processes
  --foreign-backup      let restore replace existing data with that of another cluster, or of riven run
  --migrate             convert the durable fields, with the module of riven bundle --migration
  --wait <seconds>      let init and the data commands wait for processes that do not answer yet
  --json                print the result as JSON

Examples:
  node bundle.mjs start server-1-main-0 --data /var/lib/counter --tls certs/Server/server-1
  node bundle.mjs cluster backup backups/monday --tls certs/operator

Exit codes: 0 success, 1 storage failure or unhealthy cluster, 2 usage error.`;

const OPTIONS = {
  cluster: { type: "string", default: CLUSTER_FILE },
  data: { type: "string" },
  tls: { type: "string" },
  port: { type: "string", default: "0" },
  clients: { type: "string", default: "16" },
  "insecure-loopback": { type: "boolean", default: false },
  "accept-data-loss": { type: "boolean", default: false },
  "old-cluster": { type: "string" },
  "foreign-backup": { type: "boolean", default: false },
  wait: { type: "string", default: "0" },
  migrate: { type: "boolean", default: false },
  retry: { type: "boolean", default: false },
  json: { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
} as const;

type BuiltProgram = Program & { readonly build: string; readonly migration?: Migration | undefined };

/** Runs one command, and returns the exit code after its output has been written. */
export async function runBundle(program: BuiltProgram, args: readonly string[], url: string): Promise<number> {
  mapStackTraces(url);
  const write = (stream: NodeJS.WriteStream, text: string): Promise<unknown> =>
    new Promise((resolve) => stream.write(text === "" ? "" : `${text}\n`, resolve));
  try {
    const { text, result, failed } = await execute(program, args);
    await write(process.stdout, args.includes("--json") ? JSON.stringify({ ok: !failed, result }, null, 2) : text);
    await write(process.stderr, "");
    return failed ? 1 : 0;
  } catch (error) {
    await write(process.stderr, `error: ${error instanceof Error ? error.message : String(error)}`);
    return 2;
  }
}

function execute(program: BuiltProgram, args: readonly string[]): Result | Promise<Result> {
  const { values, positionals } = parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true });
  const { cluster, tls, data, retry } = values;
  const wait = Number(values.wait);
  if (!(wait >= 0)) throw new Error("--wait takes a number of seconds.");
  const access = { cluster, tls, insecureLoopback: values["insecure-loopback"] };
  const interrupted = (): Promise<void> =>
    new Promise((resolve) => {
      for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => resolve());
    });
  const [command, first, ...names] = positionals;
  if (values.help) return { text: USAGE, result: null, failed: false };
  if (command === "start" && first !== undefined && names.length === 0 && data !== undefined)
    return serve({ ...program, ...access, process: first, data, retry }, interrupted());
  if (command === "cluster" && first === "status" && names.length === 0) return status(access);
  if (command === "cluster" && first === "init" && names.length === 0) return init(access, wait);
  if (command === "cluster" && first === "replace" && names.length > 0)
    return replace(access, names, values["accept-data-loss"]);
  const migrate = values.migrate ? { build: program.build, migration: program.migration } : undefined;
  const conversion = {
    ...access,
    data,
    wait,
    migrate,
    foreignBackup: values["foreign-backup"],
    oldCluster: values["old-cluster"],
    acceptDataLoss: values["accept-data-loss"],
  };
  const directory = command === "cluster" && names.length === 1 ? names[0] : undefined;
  if (first === "backup" && directory !== undefined) return backup(conversion, directory);
  if (first === "restore" && directory !== undefined) return restore(program, conversion, directory);
  if (command === "cluster" && first === "reshard" && names.length === 0) return reshard(program, conversion);
  if (command === "relay" && first === undefined && /^\d+ [1-9]\d*$/.test(`${values.port} ${values.clients}`)) {
    const log = (line: string): void => void process.stderr.write(`${line}\n`);
    return serveRelay(
      { ...program, ...access, port: Number(values.port), clients: Number(values.clients), log },
      interrupted(),
    );
  }
  if (command !== "describe") throw new Error(`The command is unknown or incomplete.\n${USAGE}`);
  const version = describeVersion(program, readClusterFile(cluster), program.build);
  return { text: JSON.stringify(version), result: version, failed: false };
}
