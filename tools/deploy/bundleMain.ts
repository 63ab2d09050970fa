/** The command line of a bundle. Its commands take the same arguments as those of `riven`. */
import { parseArgs } from "node:util";
import { CLUSTER_FILE, type Program, readClusterFile } from "../../runtime/index.ts";
import { mapStackTraces } from "./mapStackTraces.ts";
import { describeVersion, init, replace, serve, serveRelay, status, type Result } from "./processCommands.ts";

const USAGE = `Usage:
  start <process> --data <dir>                      run one process until SIGTERM
  cluster status                                    query every process
  cluster init                                      format a new cluster
  cluster replace <process...> [--accept-data-loss] readmit processes that lost their disks
  relay [--port <port>] [--clients <n>]             serve clients in other languages
  describe                                          print what riven cluster diff compares

Options:
  --cluster <file>      the cluster file (default: ${CLUSTER_FILE})
  --tls <dir>           the directory of ca.crt, tls.crt and tls.key
  --insecure-loopback   use plain TCP instead of TLS
  --json                print the result as JSON

Example:
  node bundle.mjs start server-1-main-0 --data /var/lib/counter --tls certs/Server/server-1

Exit codes: 0 success, 1 storage failure or unhealthy cluster, 2 usage error.`;

const OPTIONS = {
  cluster: { type: "string", default: CLUSTER_FILE },
  data: { type: "string" },
  tls: { type: "string" },
  port: { type: "string", default: "0" },
  clients: { type: "string", default: "16" },
  "insecure-loopback": { type: "boolean", default: false },
  "accept-data-loss": { type: "boolean", default: false },
  json: { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
} as const;

type BuiltProgram = Program & { readonly build: string };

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
  const { cluster, tls, data } = values;
  const access = { cluster, tls, insecureLoopback: values["insecure-loopback"] };
  const interrupted = (): Promise<void> =>
    new Promise((resolve) => {
      for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => resolve());
    });
  const [command, first, ...names] = positionals;
  if (values.help) return { text: USAGE, result: null, failed: false };
  if (command === "start" && first !== undefined && names.length === 0 && data !== undefined)
    return serve({ ...program, ...access, process: first, data }, interrupted());
  if (command === "cluster" && first === "status" && names.length === 0) return status(access);
  if (command === "cluster" && first === "init" && names.length === 0) return init(access);
  if (command === "cluster" && first === "replace" && names.length > 0)
    return replace(access, names, values["accept-data-loss"]);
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
