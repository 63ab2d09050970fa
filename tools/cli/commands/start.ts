import { resolve } from "node:path";
import { requireProcess } from "../../../runtime/index.ts";
import { serve } from "../../cluster/process/serve.ts";
import {
  accessOf,
  bundleProgram,
  loadProgram,
  readCluster,
  withClusterOption,
  withTlsOptions,
  type AccessCommandOptions,
} from "../cluster/options.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import type { Outcome } from "../outcome.ts";

type StartOptions = AccessCommandOptions & { readonly data: string; readonly retry?: true };

export function declare(command: RivenCommand): void {
  withTlsOptions(withClusterOption(command), "the process's node")
    .description(
      "Runs one process in the foreground until SIGTERM or Ctrl-C, and logs JSON lines to standard error. This " +
        "command also loads the compiler; in production, run the same command of the file that riven bundle writes.",
    )
    .argument("<process>", "a name in the cluster file")
    .folderArgument()
    .requiredOption("--data <dir>", "data directory of this process")
    .option("--retry", "after a failure, stay reachable for data commands, and start again every ten seconds")
    .examples("riven start server-1-main-0 counter --data data/server-1-main-0 --tls certs/Server/server-1")
    .operates(start);
}

async function start(process: string, folder: string, options: StartOptions, { io }: Context): Promise<Outcome> {
  const file = readCluster(options, io);
  requireProcess(file, process);
  const loaded = await loadProgram(folder, io, !file.rewritten);
  const { build } = await bundleProgram(folder, io, loaded);
  const data = resolve(io.cwd, options.data);
  return serve({ ...loaded, ...accessOf(options, io), process, build, retry: options.retry, data }, io.interrupted());
}
