/** `riven cluster up`. */
import { renderTable } from "../../../plugin/diagnostics/index.ts";
import { LOCAL_DIRECTORY, LOCAL_FILE, type LocalOptions, runLocalCluster } from "../../cluster/local/localCluster.ts";
import { planCluster } from "../../cluster/deploy/planCluster.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import type { Outcome } from "../outcome.ts";
import { bundleProgram, loadProgram } from "./options.ts";

interface UpCommandOptions {
  readonly base?: true;
  readonly partitions?: number;
  readonly client?: readonly string[];
  readonly verbose?: true;
}

/** Matches the lines in which a process reports its progress, or asks for the `init` that this command performs. */
const PROGRESS = /^\{"time":"[^"]*","level":("info","process":|.* Run riven cluster init )/;

export function declareUp(cluster: RivenCommand): void {
  cluster
    .command("up")
    .summary("run a temporary cluster on this machine")
    .description(
      "Runs each instance as a process on this machine until Ctrl-C, so that an application can connect. The " +
        `cluster file, the certificates and the data are in ${LOCAL_DIRECTORY}, which is deleted afterwards.`,
    )
    .folderArgument()
    .option("--base", "run the original protocol instead of the rewritten one")
    .partitionsOption()
    .option("--client <Role/id...>", "list these clients, for a protocol that uses peer() or counts their role")
    .examples("riven cluster up counter", "riven cluster up counter --base")
    .operates(up);
}

async function up(folder: string, options: UpCommandOptions, { io }: Context): Promise<Outcome> {
  const program = await loadProgram(folder, io, options.base);
  const file = planCluster(program, { partitions: options.partitions, clients: options.client });
  const { text: bundle } = await bundleProgram(folder, io, program);
  const log = (line: string): void => {
    if (options.verbose === true || !PROGRESS.test(line)) io.err(`${line}\n`);
  };
  const onReady: LocalOptions["onReady"] = (processes, clients) => {
    const rows = processes.map(({ name, child, address }) => [name, String(child.pid), address]);
    const table = renderTable([["process", "pid", "address"], ...rows], "", 3);
    const hints = clients.map((tls) => `Connect with { cluster: "${LOCAL_FILE}", tls: "${tls}" }.\n`);
    io.err(`${table}\n\n${hints.join("")}The cluster is ready. Press Ctrl-C to stop it.\n`);
  };
  // npx repeats the terminal's Ctrl-C, and that second signal must not prevent the clean-up.
  const ignore = (): void => undefined;
  process.on("SIGINT", ignore);
  try {
    await runLocalCluster({ cwd: io.cwd, file, bundle, log, onReady }, io.interrupted());
    return { text: "Stopped the cluster, and deleted its data.", result: {} };
  } finally {
    process.off("SIGINT", ignore);
  }
}
