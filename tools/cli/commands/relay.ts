import { resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import type { Command } from "commander";
import { RunningSystem } from "../../cluster/supervisor/runningSystem.ts";
import { nearestConfig } from "../../../plugin/internal.ts";
import { serveRelay } from "../../deploy/processCommands.ts";
import {
  accessOf,
  loadProgram,
  outcomeOf,
  readCluster,
  withTlsOptions,
  type AccessCommandOptions,
} from "../cluster/options.ts";
import { withSharedOptions, type Context, type Run } from "../context.ts";
import { existingFolder } from "../folder.ts";
import { loadSystem, rewrittenFile, systemFile } from "../loadModules.ts";
import { withUsageErrors } from "../../usageError.ts";
import { MAX_PARTITIONS, seconds, wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";

interface RelayCommandOptions extends Partial<AccessCommandOptions> {
  readonly port: number;
  readonly clients: number;
  readonly base?: true;
  readonly partitions?: number;
  readonly basePort?: number;
  readonly data?: string;
  readonly seconds?: number;
}

export function declare(command: Command, run: Run): void {
  withTlsOptions(withSharedOptions(command), "the client, with --cluster")
    .description(
      "Runs the system that run.ts describes over TCP, with one process per instance and a relay in place of " +
        "its clients. External programs connect to the relay and exchange JSON lines. With --cluster, it runs only " +
        "the relay, and connects it to a running cluster. See " +
        "docs/reference/relay.md.",
    )
    .argument("[folder]", "the protocol's folder", ".")
    .option("--port <port>", "port that the relay listens on; 0 picks a free port", wholeNumber(0, 65_535), 0)
    .option("--clients <n>", "maximum number of clients", wholeNumber(1, 10_000), 16)
    .option("--base", "run the original protocol instead of the rewritten one")
    .option(
      "--partitions <n>",
      "override the partition count of every partitioned component",
      wholeNumber(1, MAX_PARTITIONS),
    )
    .option("--base-port <port>", "first TCP port for the instances (default: free ports)", wholeNumber(1, 65_000))
    .option("--data <dir>", "directory that stores durable state across runs")
    .option("--cluster <file>", "connect to this running cluster instead of starting the system")
    .option("--seconds <s>", "time to run (default: until interrupted)", seconds)
    .addHelpText(
      "after",
      "\nExamples:\n  riven relay voting --port 7000\n  riven relay voting --port 7000 --partitions 5 --clients 100\n" +
        "  riven relay voting --port 7000 --cluster riven.cluster.json --tls certs/Client/python",
    )
    .action((folder: string, options: RelayCommandOptions) =>
      run(command, (context) => relay(folder, options, context)),
    );
}

async function relay(folder: string, options: RelayCommandOptions, context: Context): Promise<Outcome> {
  const { io } = context;
  const { cluster } = options;
  if (cluster !== undefined) {
    return outcomeOf(context, async () => {
      const program = await loadProgram(folder, io, !readCluster({ cluster }, io).rewritten);
      const limit = options.seconds === undefined ? [] : [elapse(options.seconds * 1000, undefined, { ref: false })];
      const log = (line: string): void => io.err(`${line}\n`);
      const relayed = {
        ...program,
        ...accessOf({ ...options, cluster }, io),
        port: options.port,
        clients: options.clients,
        log,
      };
      return serveRelay(relayed, Promise.race([io.interrupted(), ...limit]));
    });
  }
  const path = existingFolder(folder, io.cwd);
  const { system, rewritten } = await loadSystem(path, io, options.base);
  const { port, clients, partitions, basePort } = options;
  const result = await withUsageErrors(async () => {
    const running = await RunningSystem.start(system, {
      rewritten,
      clients,
      partitions,
      basePort,
      relayPort: port,
      modulePath: systemFile(path),
      tsconfig: nearestConfig(path),
      rewrittenPath: rewritten === undefined ? undefined : rewrittenFile(path),
      data: options.data === undefined ? undefined : resolve(io.cwd, options.data),
      log: (line) => io.err(`${line}\n`),
    });
    try {
      const { relayPort } = running;
      // Print the port now, because the outcome is printed only after the relay stops.
      io.err(`The relay is listening on 127.0.0.1:${String(relayPort)}.\n`);
      await (options.seconds === undefined ? running.unlessFailed(NEVER) : running.elapse(options.seconds));
      return { port: relayPort, processes: running.processes };
    } finally {
      await running.stop();
    }
  });
  const text = `Stopped ${String(result.processes.length)} processes and the relay.`;
  return { diagnostics: [], root: io.cwd, text, result };
}

const NEVER = new Promise<never>(() => undefined);
