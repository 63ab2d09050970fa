import { basename, resolve } from "node:path";
import { Option } from "commander";
import { countDiagnostics, sourceFiles } from "../../../plugin/diagnostics/index.ts";
import { compile, findPredictedPlan, readPrediction } from "../../../plugin/internal.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { displayPath, checkTarget, writeOutput } from "../folder.ts";
import { wholeNumber } from "../numbers.ts";
import { UsageError } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";
import { requireComponents } from "../plainServices.ts";
import { builtPage } from "../../viz/builtPage.ts";
import { fillPage } from "../../viz/fillPage.ts";
import { computeLayout } from "../../viz/layout/computeLayout.ts";
import type { View } from "../../viz/layout/scene.ts";
import { toMermaid } from "../../viz/mermaid.ts";
import { openFile } from "../../viz/openFile.ts";
import { describePicture } from "../../viz/picture/describePicture.ts";
import type { Forecast, Picture } from "../../viz/picture/picture.ts";
import { folderOf, recordRequestedRun, type RunOptions } from "../viz/recordRequestedRun.ts";

const FORMATS = ["html", "svg", "mermaid"] as const;

interface VizOptions extends RunOptions {
  readonly out?: string;
  readonly open?: true;
  readonly format: (typeof FORMATS)[number];
  readonly view: View;
  readonly json?: true;
}

export function declare(command: RivenCommand): void {
  command
    .description(
      "Writes a self-contained HTML page that shows the roles, their components and partitions, the messages " +
        "between them, the justification for each rewrite, and any refused steps. SVG and Mermaid output are " +
        "available for documents.",
    )
    .argument(
      "[folder]",
      "the protocol's folder (default: the folder named in the --replay file, or the working directory)",
    )
    .option("--out <file>", "output file (default: <folder>.html for html, otherwise standard output)")
    .option("--open", "open the page in the browser")
    .addOption(new Option("--format <format>", "output format").choices(FORMATS).default("html"))
    .addOption(
      new Option("--view <view>", "the view to draw in SVG or Mermaid output")
        .choices(["before", "after"])
        .default("after"),
    )
    .option("--run", "include a simulated run of the rewritten protocol")
    .addOption(new Option("--replay <file>", "include a counterexample saved by riven verify --save").conflicts("run"))
    .option("--seed <n>", "seed for --run", wholeNumber(0), 1)
    .option("--clients <n>", "number of clients for --run", wholeNumber(1, 16), 2)
    .option("--operations <n>", "operations per client for --run", wholeNumber(1, 16), 1)
    .partitionsOption("partition count of every partitioned component for --run")
    .option("--faults", "inject message loss, crashes and restarts into --run")
    .onlyWith("run", ["seed", "clients", "operations", "partitions", "faults"])
    .examples(
      "riven viz voting --open",
      "riven viz voting --out docs/voting.html",
      "riven viz voting --run --seed 7 --open",
      "riven viz --replay lost-vote.json --open",
      "riven viz voting --format svg --view before --out docs/before.svg",
      "riven viz voting --format mermaid",
    )
    .performs(show);
}

async function show(folder: string | undefined, options: VizOptions, { io, progress }: Context): Promise<Outcome> {
  if ((options.run ?? options.replay) !== undefined && options.format !== "html" && options.json !== true)
    throw new UsageError("Only the HTML page can show a run.", `Remove --format ${options.format}.`);
  const path = folderOf(folder, options, io);
  const name = basename(path);
  // With --json, a file is written only if --out names one.
  const file = options.out ?? (options.format === "html" && options.json !== true ? `${name}.html` : undefined);
  if (file !== undefined) checkTarget(file, io.cwd);
  progress("analyzing the protocol ...");
  // SVG and Mermaid output show neither the possible rewrites nor the generated code.
  const isDetailed = options.format === "html" || options.json === true;
  const compiled = compile(path, { explore: isDetailed, emit: isDetailed });
  const { root, protocol, diagnostics } = compiled;
  if (compiled.services !== undefined) requireComponents(compiled, io);
  if (protocol.roles.length === 0) return { diagnostics, root, text: "", result: null };
  const names = { name, folder: displayPath(path, io.cwd), file: sourceFiles(root, path).name };
  const described = describePicture(compiled, names);
  const picture = {
    ...described,
    run: await recordRequestedRun(path, options, io),
    forecast: forecastOf(path, described),
  };
  progress("drawing ...");
  // The JSON output needs no layout, so it works without Graphviz.
  const text = file === undefined && options.json === true ? "" : await draw(picture, options);
  if (file === undefined) return { text: text.trimEnd(), result: { picture, written: null } };
  const syntax = options.format === "mermaid" ? "mermaid" : "markup";
  writeOutput([{ path: resolve(io.cwd, file), text, syntax }], io.cwd);
  const opened = options.open !== true || (await openFile(resolve(io.cwd, file)));
  const lines = [
    `wrote ${displayPath(resolve(io.cwd, file), io.cwd)}`,
    ...(opened ? [] : ["Could not launch a browser. Open the file manually."]),
    // Only count the diagnostics: `check` prints them, and the page shows the errors.
    ...(diagnostics.length === 0
      ? []
      : [`${countDiagnostics(diagnostics)}; riven check ${displayPath(path, io.cwd)} shows them.`]),
  ];
  return { text: lines.join("\n"), result: { picture, written: displayPath(resolve(io.cwd, file), io.cwd) } };
}

function forecastOf(folder: string, { cards, roles }: Picture): Forecast | undefined {
  const prediction = readPrediction(folder);
  if (prediction === undefined) return undefined;
  const components = cards
    .filter(({ role }) => roles.some(({ name, external }) => name === role && !external))
    .map(({ role, component, partitions }) => ({ role, name: component, partitions }));
  return { curve: prediction.curve, best: prediction.best, shown: findPredictedPlan(prediction, components) ?? null };
}

async function draw(picture: Picture, { format, view }: VizOptions): Promise<string> {
  if (format === "mermaid") return toMermaid(picture, view);
  const { page, renderStill } = builtPage();
  const layouts = await computeLayout(picture);
  return format === "svg" ? renderStill(picture, layouts, view) : fillPage(page, picture, layouts);
}
