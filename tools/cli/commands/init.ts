import { existsSync } from "node:fs";
import { join, posix } from "node:path";
import { folderWith } from "../../../plugin/internal.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { existingFolder, displayPath, writeFiles } from "../folder.ts";
import { planInit } from "../init/planInit.ts";
import type { Outcome } from "../outcome.ts";

interface InitCommandOptions {
  /** A folder, or false with --no-example. */
  readonly example?: string | false;
  readonly dryRun?: true;
}

export function declare(command: RivenCommand): void {
  command
    .description(
      "Adds the dependency to package.json, enables the editor plugin in tsconfig.json if the project's " +
        "TypeScript supports plugins, and writes a small example service. Preserves existing settings and " +
        "comments. Running it again changes nothing.",
    )
    .argument("[folder]", "the folder that contains package.json", ".")
    .option("--example <folder>", "folder for the example (default: src/notes, or notes if there is no src)")
    .option("--no-example", "do not write the example")
    .option("--dry-run", "list the changes without writing them")
    .examples("riven init --dry-run", "riven init", "riven init --example services/notes")
    .performs(init);
}

function init(folder: string, options: InitCommandOptions, { io }: Context): Outcome {
  const path = existingFolder(folder, io.cwd);
  const standard = existsSync(join(path, "src")) ? "src/notes" : "notes";
  const example = options.example === false ? undefined : (options.example ?? standard);
  const { changes, hasPlugins, keepsDecorators } = planInit(path, { example, version: io.version });
  const dryRun = options.dryRun === true;
  if (!dryRun) writeFiles(changes, path);
  const place = (file: string): string => displayPath(join(path, file), io.cwd);
  const width = Math.max(...changes.map((change) => place(change.path).length));
  const lines = changes.map((change) => `${place(change.path).padEnd(width)}  ${change.description}`);
  const text =
    changes.length === 0
      ? "Riven is already set up. Nothing was changed."
      : [dryRun ? "Would write:" : "Wrote:", ...lines.map((line) => `  ${line}`)].join("\n");
  const application = changes.find((change) => /\/app\.m?ts$/.test(change.path));
  const isInstalled = folderWith("node_modules/riven", path) !== undefined;
  const needsInstall = !isInstalled || changes.some((change) => change.path === "package.json");
  const steps: Step[] = needsInstall ? [["npm install", ""]] : [];
  if (application !== undefined) steps.push(...exampleSteps(place(application.path), path));
  const next = dryRun || changes.length === 0 ? "" : renderSteps(steps) + editorStep(hasPlugins);
  const result = { dryRun, written: changes.map((change) => place(change.path)) };
  return { text: text + next + (keepsDecorators ? KEEPS_DECORATORS : ""), result };
}

const KEEPS_DECORATORS =
  "\n\nCompiling:\n  With the target esnext, tsc leaves decorators in its output, and Node cannot run them.\n" +
  '  To run that output, set "target": "es2024" and "lib": ["esnext"] in tsconfig.json.';

type Step = readonly [command: string, purpose: string];

function exampleSteps(application: string, project: string): readonly Step[] {
  const steps: Step[] = [];
  if (folderWith("node_modules/tsx", project) === undefined) steps.push(["npm install --save-dev tsx", ""]);
  steps.push([`npx riven check ${posix.dirname(application)}`, "see by which key the class is partitioned"]);
  steps.push([`npx tsx ${application}`, "build and verify it, and run it on all cores"]);
  return steps;
}

function renderSteps(steps: readonly Step[]): string {
  if (steps.length === 0) return "";
  const width = Math.max(...steps.map(([command]) => command.length));
  const lines = steps.map(([command, purpose]) => `  ${command.padEnd(width)}  ${purpose}`.trimEnd());
  return `\n\nNext:\n${lines.join("\n")}`;
}

/**
 * Describes the editor setup that remains manual: VS Code runs a workspace's TypeScript only with the user's consent.
 */
function editorStep(hasPlugins: boolean): string {
  const lines = hasPlugins
    ? [
        "VS Code shows Riven's diagnostics only when it uses the project's TypeScript. Open a source file and choose",
        '"Allow" when it asks, or run "TypeScript: Select TypeScript Version" and choose "Use Workspace Version".',
      ]
    : [
        "The editor plugin needs TypeScript 5.9 or 6 in this project: install it, and run riven init again.",
        "The language server works with any version; see node_modules/riven/docs/guides/editors.md.",
      ];
  return `\n\nEditor:\n${lines.map((line) => `  ${line}`).join("\n")}`;
}
