import { resolve } from "node:path";
import type { Command } from "commander";
import { bundleProgram, loadProgram, outcomeOf, writeWhole } from "../cluster/options.ts";
import { withSharedOptions, type Run } from "../context.ts";

export function declareBundle(program: Command, run: Run): void {
  withSharedOptions(program.command("bundle"))
    .summary("compile a system into one JavaScript file for deployment")
    .description(
      "Writes one file that holds the protocol, its rewrite and the runtime, but not the compiler. It needs only " +
        "Node, and has the commands start, relay, cluster init, cluster status and cluster replace.",
    )
    .argument("[folder]", "the protocol's folder", ".")
    .option("--out <file>", "file to write; its name must end in .mjs", "deploy/bundle.mjs")
    .option("--base", "omit the rewrite")
    .addHelpText("after", "\nExamples:\n  riven bundle counter\n  riven bundle counter --out releases/v2.mjs")
    .action((folder: string, options: { readonly out: string; readonly base?: true }, command: Command) =>
      run(command, (context) =>
        outcomeOf(context, async () => {
          const { io } = context;
          if (!options.out.endsWith(".mjs"))
            throw new Error(`The bundle is an ES module, so ${options.out} must end in .mjs.`);
          context.progress("Reading the protocol ...");
          const loaded = await loadProgram(folder, io, options.base);
          context.progress("Bundling ...");
          const { text, build } = await bundleProgram(folder, io, loaded);
          writeWhole(resolve(io.cwd, options.out), text);
          const bytes = Buffer.byteLength(text);
          return {
            text: `Wrote ${options.out}: ${(bytes / 1000).toFixed(0)} kB, build ${build}.`,
            result: { written: options.out, bytes, build },
          };
        }),
      ),
    );
}
