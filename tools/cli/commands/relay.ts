import { resolve } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import { RunningSystem } from "../../cluster/supervisor/runningSystem.ts";
import { serveRelay } from "../../cluster/process/processCommands.ts";
import { accessOf, loadProgram, readCluster, withTlsOptions, type AccessCommandOptions } from "../cluster/options.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { existingFolder } from "../folder.ts";
import { loadSystem, modulesOf } from "../loadModules.ts";
import { seconds, wholeNumber } from "../numbers.ts";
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

export function declare(command: RivenCommand): void {
  withTlsOptions(command, "the client, with --cluster")
    .description(
      "Runs the system that run.ts describes over TCP, with one process per instance and a relay in place of " +
        "its clients. External programs connect to the relay and exchange JSON lines. With --cluster, it runs only " +
        "the relay, and connects it to a running cluster. See " +
        "docs/reference/relay.md.",
    )
    .folderArgument()
    .option("--port <port>", "port that the relay listens on; 0 picks a free port", wholeNumber(0, 65_535), 0)
    .option("--clients <n>", "maximum number of clients", wholeNumber(1, 10_000), 16)
    .option("--base", "run the original protocol instead of the rewritten one")
    .partitionsOption()
    .option("--base-port <port>", "first TCP port for the instances (default: free ports)", wholeNumber(1, 65_000))
    .option("--data <dir>", "directory that stores durable state across runs")
    .option("--cluster <file>", "connect to this running cluster instead of starting the system")
    .option("--seconds <s>", "time to run (default: until interrupted)", seconds)
    .examples(
      "riven relay voting --port 7000",
      "riven relay voting --port 7000 --partitions 5 --clients 100",
      "riven relay voting --port 7000 --cluster riven.cluster.json --tls certs/Client/python",
    )
    .operates(relay);
}

async function relay(folder: string, options: RelayCommandOptions, { io }: Context): Promise<Outcome> {
  const { cluster, port, clients, partitions, basePort } = options;
  const log = (line: string): void => io.err(`${line}\n`);
  if (cluster !== undefined) {
    const program = await loadProgram(folder, io, !readCluster({ cluster }, io).rewritten);
    const limit = options.seconds === undefined ? [] : [elapse(options.seconds * 1000, undefined, { ref: false })];
    const relayed = { ...program, ...accessOf({ ...options, cluster }, io), port, clients, log };
    return serveRelay(relayed, Promise.race([io.interrupted(), ...limit]));
  }
  const path = existingFolder(folder, io.cwd);
  const { system, rewritten } = await loadSystem(path, io, options.base);
  const running = await RunningSystem.start(system, {
    ...modulesOf(path, rewritten),
    rewritten,
    clients,
    partitions,
    basePort,
    relayPort: port,
    data: options.data === undefined ? undefined : resolve(io.cwd, options.data),
    log,
  });
  try {
    const { relayPort, processes } = running;
    // Print the port now, because the outcome is printed only after the relay stops.
    log(`The relay is listening on 127.0.0.1:${String(relayPort)}.`);
    await (options.seconds === undefined ? running.unlessFailed(NEVER) : running.elapse(options.seconds));
    return {
      text: `Stopped ${String(processes.length)} processes and the relay.`,
      result: { port: relayPort, processes },
    };
  } finally {
    await running.stop();
  }
}

const NEVER = new Promise<never>(() => undefined);
