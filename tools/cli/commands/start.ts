import { resolve } from "node:path";
import type { Command } from "commander";
import { requireProcess } from "../../../runtime/index.ts";
import { serve } from "../../deploy/serve.ts";
import {
  accessOf,
  bundleProgram,
  loadProgram,
  outcomeOf,
  readCluster,
  withClusterOption,
  withTlsOptions,
  type AccessCommandOptions,
} from "../cluster/options.ts";
import { withSharedOptions, type Run } from "../context.ts";

export function declare(command: Command, run: Run): void {
  withTlsOptions(withClusterOption(withSharedOptions(command)), "the process's node")
    .description(
      "Runs one process in the foreground until SIGTERM or Ctrl-C, and logs JSON lines to standard error. This " +
        "command also loads the compiler; in production, run the same command of the file that riven bundle writes.",
    )
    .argument("<process>", "a name in the cluster file")
    .argument("[folder]", "the protocol's folder", ".")
    .requiredOption("--data <dir>", "data directory of this process")
    .option("--retry", "after a failure, stay reachable for data commands, and start again every ten seconds")
    .addHelpText(
      "after",
      "\nExamples:\n  riven start server-1-main-0 counter --data data/server-1-main-0 --tls certs/Server/server-1",
    )
    .action(
      (
        process: string,
        folder: string,
        options: AccessCommandOptions & { readonly data: string; readonly retry?: true },
        command: Command,
      ) =>
        run(command, (context) =>
          outcomeOf(context, async () => {
            const { io } = context;
            const file = readCluster(options, io);
            requireProcess(file, process);
            const loaded = await loadProgram(folder, io, !file.rewritten);
            const { build } = await bundleProgram(folder, io, loaded);
            return serve(
              {
                ...loaded,
                ...accessOf(options, io),
                process,
                build,
                retry: options.retry,
                data: resolve(io.cwd, options.data),
              },
              io.interrupted(),
            );
          }),
        ),
    );
}
