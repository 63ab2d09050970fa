import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { Option, type Command } from "commander";
import {
  checkLinearizability,
  describer,
  formatOf,
  HistoryError,
  operationsOf,
  readHistory,
  builtInModels,
  type CheckResult,
  type HistoryEvent,
  type HistoryFormat,
  type Operation,
} from "../../linearizability/index.ts";
import { withSharedOptions, type Context, type Run } from "../context.ts";
import { displayPath } from "../folder.ts";
import { drawVerdict } from "../linearizable/drawing.ts";
import { renderChecked } from "../linearizable/renderChecked.ts";
import { UsageError } from "../../usageError.ts";
import { wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";
import { checkTarget, writeFiles } from "../verify/outputs.ts";

interface LinearizableCommandOptions {
  readonly model: string;
  readonly format?: HistoryFormat;
  readonly independent?: true;
  readonly absentIsEmpty?: true;
  readonly failedCasAnswers?: true;
  readonly steps?: number;
  readonly megabytes?: number;
  readonly svg?: string;
}

export function declare(command: Command, run: Run): void {
  withSharedOptions(command)
    .description(
      "Reads a history (JSON Lines, Jepsen or Porcupine EDN, or a Jepsen log) and decides whether each " +
        "operation could have taken effect atomically between its invocation and its response.",
    )
    .argument("<file>", "the history file")
    .addOption(
      new Option("--model <name>", "the sequential model to check against")
        .choices(Object.keys(builtInModels))
        .makeOptionMandatory(),
    )
    .addOption(
      new Option("--format <format>", "file format (default: detected from the content)").choices([
        "json",
        "edn",
        "log",
      ]),
    )
    .option("--independent", "read values as [key value] pairs, as written by jepsen.independent")
    .option("--absent-is-empty", "in the kv model, a missing key reads as the empty string")
    .option("--failed-cas-answers", "treat a failed cas as having read a different value (default: as not executed)")
    .option("--steps <n>", "maximum number of model steps to search", wholeNumber(1))
    .option("--megabytes <n>", "memory limit for the cache of visited states", wholeNumber(1, 65_536))
    .option("--svg <file>", "draw the contradiction, or a linearization if the history is small")
    .addHelpText(
      "after",
      "\nExamples:\n  riven linearizable history.jsonl --model register\n" +
        "  riven linearizable history.edn --model register --independent\n" +
        "  riven linearizable etcd_000.log --model register --failed-cas-answers --svg etcd.svg",
    )
    .action((file: string, options: LinearizableCommandOptions) =>
      run(command, (context) => linearizable(file, options, context)),
    );
}

function linearizable(file: string, options: LinearizableCommandOptions, { io, colours, progress }: Context): Outcome {
  const path = resolve(io.cwd, file);
  const create = builtInModels[options.model];
  if (create === undefined) throw new Error(`There is no model ${options.model}.`);
  const { model, dialect } = create({
    absent: options.absentIsEmpty === true ? "" : null,
    failedCasAnswers: options.failedCasAnswers === true,
  });
  if (options.svg !== undefined) checkTarget(options.svg, io.cwd);
  const name = displayPath(path, io.cwd);
  const text = read(path, name);
  const format = options.format ?? formatOf(text);
  if (options.independent === true && format !== "edn")
    throw new UsageError(
      `--independent requires EDN, but ${name} is read as ${format}.`,
      "In JSON, put the key in each event.",
    );
  const operations = withHistoryErrors(name, () =>
    operationsOf(atLeastOne(readHistory(text, format, { independent: options.independent === true }), name), dialect),
  );
  const checked = checkLinearizability(operations, model, {
    budget: {
      ...(options.steps === undefined ? {} : { steps: options.steps }),
      ...(options.megabytes === undefined ? {} : { bytes: options.megabytes * 2 ** 20 }),
    },
    onProgress: ({ steps, placed, operations: all, partitionsDone, partitions }) =>
      progress(
        `${String(steps)} steps, partition ${String(partitionsDone + 1)} of ${String(partitions)}: ${String(placed)} of ${String(all)} ...`,
      ),
  });
  const picture = options.svg === undefined ? undefined : drawVerdict(checked, model);
  if (options.svg !== undefined && picture !== undefined)
    writeFiles([{ path: resolve(io.cwd, options.svg), text: picture }]);
  const drawn =
    options.svg === undefined
      ? []
      : [picture === undefined ? "Nothing was drawn: the history is too large." : `wrote ${options.svg}`];
  return {
    diagnostics: [],
    root: io.cwd,
    text: [renderChecked(checked, model, colours), ...drawn].join("\n\n"),
    result: resultOf(checked, describer(model)),
    failed: checked.verdict !== "linearizable",
  };
}

function read(path: string, name: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new UsageError(`${name} cannot be read: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** Rejects an empty history. It would pass vacuously, and usually means that the file has a different format. */
function* atLeastOne(events: Iterable<HistoryEvent>, name: string): Generator<HistoryEvent> {
  let none = true;
  for (const event of events) {
    none = false;
    yield event;
  }
  if (none)
    throw new UsageError(`There is no operation in ${name}.`, "Specify its format with --format: json, edn or log.");
}

function withHistoryErrors<T>(name: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (error instanceof HistoryError) throw new UsageError(`${name}: ${error.message}`);
    throw error;
  }
}

function resultOf(
  checked: CheckResult<unknown, unknown>,
  describe: (input: unknown, output: unknown) => string,
): object {
  const { verdict, effort } = checked;
  const plain = ({ process, input, output, invoked, returned }: Operation): object => ({
    process,
    operation: describe(input, output),
    invoked,
    returned: Number.isFinite(returned) ? returned : null,
  });
  switch (verdict) {
    case "linearizable":
      return { verdict, effort };
    case "budget exhausted":
      return { verdict, effort, undecided: checked.undecided.map(({ operations }) => operations.length) };
    case "violated": {
      const { witness, order, next } = checked.violation;
      return {
        verdict,
        effort,
        contradiction: witness.contradiction.map(plain),
        open: witness.open.map(plain),
        longestOrder: order.length,
        next: plain(next),
      };
    }
  }
}
