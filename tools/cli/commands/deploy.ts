import { resolve } from "node:path";
import { Argument } from "commander";
import { generateFiles } from "../../cluster/deploy/kubernetes.ts";
import { readCluster, withClusterOption, writeWhole, type ClusterOption } from "../cluster/options.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import type { Outcome } from "../outcome.ts";

const TARGETS = ["kubernetes", "compose", "systemd"] as const;

interface DeployCommandOptions extends ClusterOption {
  readonly out: string;
  readonly image?: string;
  readonly cpu: string;
  readonly storage: string;
  readonly requireSpread?: true;
}

export function declare(command: RivenCommand): void {
  withClusterOption(command)
    .description(
      "Writes the files that run the processes of the cluster file, and runs nothing. See docs/guides/deploy.md.",
    )
    .addArgument(new Argument("<target>", "what runs the processes").choices(TARGETS))
    .option("--out <dir>", "directory to write to", "deploy")
    .option("--image <name>", "image that holds the bundle (default: the cluster's name, with the tag 1)")
    .option("--storage <size>", "size of each Kubernetes volume", "1Gi")
    .option("--cpu <cores>", "CPU that each pod requests, such as 250m; a plan assumes one core", "1")
    .option("--require-spread", "on Kubernetes, never put two nodes of one role on the same machine")
    .examples("riven deploy kubernetes --image registry.example/counter:1", "riven deploy systemd")
    .operates(deploy);
}

function deploy(target: (typeof TARGETS)[number], options: DeployCommandOptions, { io }: Context): Outcome {
  const file = readCluster(options, io);
  const { out, cpu, storage, image = `${file.name}:1`, requireSpread = false } = options;
  if (!/^\d+(\.\d+|m)?$/.test(cpu)) throw new Error(`--cpu takes cores, such as 1, 0.5 or 250m, and not ${cpu}.`);
  const files = Object.entries(generateFiles(target, file, { image, cpu, storage, requireSpread }));
  for (const [path, text] of files) writeWhole(resolve(io.cwd, out, path), text);
  const written = files.map(([path]) => `${out}/${path}`);
  return { text: [...written, "docs/guides/deploy.md lists the next steps."].join("\n"), result: { written } };
}
