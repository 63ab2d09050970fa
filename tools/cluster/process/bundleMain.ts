/** The command line of a bundle. The commands that `riven` also has take the same arguments. */
import { inspect, parseArgs } from "node:util";
import { CLUSTER_FILE, jsonLog, type Parts, type Program } from "../../../runtime/tcp/index.ts";
import { flushOutput, ignoreClosedPipes } from "../../standardStreams.ts";
import type { Migration } from "../data/convertFields.ts";
import { guardOutput } from "./guardOutput.ts";
import { mapStackTraces } from "./mapStackTraces.ts";
import { RELAY_CLIENTS } from "./defaults.ts";
import type { Result } from "../result.ts";
import { serve } from "./serve.ts";

const USAGE = `Usage:
  start <process> --data <dir> [--retry]     run one process until SIGTERM
  relay [--port <port>] [--clients <n>]      serve clients in other languages
  admit [<process>...] [--accept-data-loss]  let a new cluster serve, or processes that lost their disks
  status                                     query every process
  backup <dir>                               copy the data of all processes
  restore <dir> [--convert]                  return all processes to a backup
  migrate [--convert] [--accept-data-loss]   make the data fit this bundle and the cluster file

Options:
  --cluster <file>      the cluster file (default: ${CLUSTER_FILE})
  --tls <dir>           the directory of ca.crt, tls.crt and tls.key
  --insecure-loopback   use plain TCP instead of TLS
  --retry               after a failure, stay reachable for data commands, and start again
  --expose-monitor      serve the probes and metrics on all interfaces, instead of loopback
  --data <dir>          for the data commands of a stopped cluster: the parent of its data directories
  --old-cluster <file>  the cluster file in use, if the new one omits some of its processes
  --foreign-backup      let restore replace existing data with that of another cluster, or of riven run
  --convert             convert the durable fields, with the module of riven deploy --migration
  --dry-run             let migrate convert and check the data without writing it
  --wait <seconds>      let a first admit and the data commands wait for processes that do not answer
  --json                print the result as JSON

Examples:
  node bundle.mjs start server-1-main-0 --data /var/lib/counter --tls certs/Server/server-1
  node bundle.mjs backup backups/monday --tls certs/operator

Exit codes: 0 success, 1 storage failure or unhealthy cluster, 2 usage error, 3 uncaught error.`;

const OPTIONS = {
  cluster: { type: "string", default: CLUSTER_FILE },
  data: { type: "string" },
  tls: { type: "string" },
  port: { type: "string", default: "0" },
  clients: { type: "string", default: String(RELAY_CLIENTS) },
  "insecure-loopback": { type: "boolean", default: false },
  "accept-data-loss": { type: "boolean", default: false },
  "old-cluster": { type: "string" },
  "foreign-backup": { type: "boolean", default: false },
  wait: { type: "string", default: "0" },
  convert: { type: "boolean", default: false },
  "dry-run": { type: "boolean", default: false },
  retry: { type: "boolean", default: false },
  "expose-monitor": { type: "boolean", default: false },
  json: { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
} as const;

interface BuiltProgram extends Program {
  readonly parts: Parts;
  readonly build: string;
  readonly migration?: Migration | undefined;
}

/** Runs one command, and returns the exit code after its output has been written. */
export async function runBundle(program: BuiltProgram, args: readonly string[], url: string): Promise<number> {
  mapStackTraces(url, program.build);
  let isServer = false;
  const becomeServer = (fields: object): Promise<void> => {
    isServer = true;
    guardOutput();
    exitOnUncaughtError(fields);
    return new Promise((resolve) => {
      for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => resolve());
    });
  };
  ignoreClosedPipes();
  try {
    const { text, result, failed } = await execute(program, args, becomeServer);
    const printed = args.includes("--json") ? JSON.stringify({ ok: !failed, result }, null, 2) : text;
    if (printed !== "") process.stdout.write(`${printed}\n`);
    return failed ? 1 : 0;
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error);
    if (args.includes("--json"))
      process.stdout.write(`${JSON.stringify({ ok: false, error: text, result: null }, null, 2)}\n`);
    else process.stderr.write(`error: ${text}\n`);
    return 2;
  } finally {
    await flushOutput(isServer);
  }
}

/**
 * Ends the process after an error that no code handles, such as an `error` event of a port's driver. The error may have
 * interrupted anything, so the process does not drain, but recovers as after a crash.
 */
function exitOnUncaughtError(fields: object): void {
  process.on("uncaughtException", (error: unknown, origin) => {
    const kind = origin === "unhandledRejection" ? "an unhandled rejection" : "an uncaught exception";
    // The other properties of a driver's error may hold its connection, with the password.
    const cause = Error.isError(error) ? (error.stack ?? error.message) : inspect(error, { depth: 0 });
    jsonLog(fields)(`Exiting after ${kind}: ${cause}`, "error");
    process.exit(3);
  });
}

/** @param becomeServer Takes the fields of the log's lines. Its promise resolves when the process is told to stop. */
async function execute(
  program: BuiltProgram,
  args: readonly string[],
  becomeServer: (fields: object) => Promise<void>,
): Promise<Result> {
  const { values, positionals } = parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true });
  const { cluster, tls, data, retry } = values;
  if (data === "") throw new Error("--data is empty, perhaps because an environment variable is. Name a directory.");
  const wait = Number(values.wait);
  if (!(wait >= 0)) throw new Error("--wait takes a number of seconds.");
  const access = { cluster, tls, insecureLoopback: values["insecure-loopback"] };
  if (values.help) return { text: USAGE, result: null, failed: false };
  const acceptDataLoss = values["accept-data-loss"];
  const conversion = {
    ...access,
    data,
    wait,
    acceptDataLoss,
    build: program.build,
    convert: values.convert ? { migration: program.migration } : undefined,
    dryRun: values["dry-run"],
    foreignBackup: values["foreign-backup"],
    oldCluster: values["old-cluster"],
  };
  const [command, ...operands] = positionals;
  if (conversion.dryRun && command !== "migrate") throw new Error("Only migrate takes --dry-run.");
  const hasNone = operands.length === 0;
  const operand = operands.length === 1 ? operands[0] : undefined;
  if (command === "start" && operand !== undefined && data !== undefined) {
    const options = { process: operand, data, retry, exposeMonitor: values["expose-monitor"] };
    return serve({ ...program, ...access, ...options }, becomeServer({ process: operand }));
  }
  // A server evaluates none of the other commands.
  const { admit, serveRelay, status } = await import("./processCommands.ts");
  const { backup, migrateCluster, restore } = await import("../data/dataCommands.ts");
  if (command === "admit") return admit({ ...access, wait, acceptDataLoss }, operands);
  if (command === "status" && hasNone) return status(access);
  if (command === "backup" && operand !== undefined) return backup(conversion, operand);
  if (command === "restore" && operand !== undefined) return restore(program, conversion, operand);
  if (command === "migrate" && hasNone) return migrateCluster(program, conversion);
  if (command === "relay" && hasNone && /^\d+ [1-9]\d*$/.test(`${values.port} ${values.clients}`)) {
    const log = (line: string): void => void process.stderr.write(`${line}\n`);
    return serveRelay(
      { ...program, ...access, port: Number(values.port), clients: Number(values.clients), log },
      becomeServer({ process: "relay" }),
    );
  }
  throw new Error(`The command is unknown or incomplete.\n${USAGE}`);
}
