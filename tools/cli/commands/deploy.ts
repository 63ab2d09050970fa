import { resolve } from "node:path";
import { Argument, type Command } from "commander";
import { generateFiles } from "../../deploy/targets.ts";
import { outcomeOf, readCluster, withClusterOption, writeWhole, type ClusterOption } from "../cluster/options.ts";
import { withSharedOptions, type Run } from "../context.ts";

const TARGETS = ["kubernetes", "compose", "systemd"] as const;

interface DeployCommandOptions extends ClusterOption {
  readonly out: string;
  readonly image?: string;
  readonly cpu: string;
  readonly storage: string;
  readonly requireSpread?: true;
}

export function declare(command: Command, run: Run): void {
  withClusterOption(withSharedOptions(command))
    .description(
      "Writes the files that run the processes of the cluster file, and runs nothing. See docs/guides/deploy.md.",
    )
    .addArgument(new Argument("<target>", "what runs the processes").choices(TARGETS))
    .option("--out <dir>", "directory to write to", "deploy")
    .option("--image <name>", "image that holds the bundle (default: the cluster's name, with the tag 1)")
    .option("--storage <size>", "size of each Kubernetes volume", "1Gi")
    .option("--cpu <cores>", "CPU that each pod requests, such as 250m; a plan assumes one core", "1")
    .option("--require-spread", "on Kubernetes, never put two nodes of one role on the same machine")
    .addHelpText(
      "after",
      "\nExamples:\n  riven deploy kubernetes --image registry.example/counter:1\n  riven deploy systemd",
    )
    .action((target: (typeof TARGETS)[number], options: DeployCommandOptions, command: Command) =>
      run(command, (context) =>
        outcomeOf(context, () => {
          const file = readCluster(options, context.io);
          const { out, cpu, storage, image = `${file.name}:1`, requireSpread = false } = options;
          if (!/^\d+(\.\d+|m)?$/.test(cpu))
            throw new Error(`--cpu takes cores, such as 1, 0.5 or 250m, and not ${cpu}.`);
          const files = Object.entries(generateFiles(target, file, { image, cpu, storage, requireSpread }));
          for (const [path, text] of files) writeWhole(resolve(context.io.cwd, out, path), text);
          const written = files.map(([path]) => `${out}/${path}`);
          return { text: [...written, "docs/guides/deploy.md lists the next steps."].join("\n"), result: { written } };
        }),
      ),
    );
}
