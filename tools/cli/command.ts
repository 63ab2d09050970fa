/** Adds the conventions of Riven's commands to Commander. */
import { Command, InvalidArgumentError, Option } from "commander";
import { UsageError, withUsageErrors } from "../usageError.ts";
import type { Context } from "./context.ts";
import { wholeNumber, MAX_PARTITIONS } from "./numbers.ts";
import type { Outcome } from "./outcome.ts";

/** Receives a command's arguments, then its options, and then the {@link Context}. */
type Work = (...values: never[]) => Outcome | Promise<Outcome>;

/** Performs a command's work and prints its outcome. */
type Run = (command: Command, work: (context: Context) => ReturnType<Work>) => Promise<void>;

export class RivenCommand extends Command {
  #folderIndex: number | undefined;

  constructor(
    name: string | undefined,
    private readonly run: Run,
  ) {
    super(name);
  }

  override createCommand(name?: string): RivenCommand {
    return new RivenCommand(name, this.run);
  }

  folderArgument(): this {
    this.#folderIndex = this.registeredArguments.length;
    return this.argument("[folder]", "the protocol's folder (default: this one, or the only one below it)");
  }

  partitionsOption(description = "override the partition count of every partitioned component"): this {
    return this.option("--partitions <n>", description, wholeNumber(1, MAX_PARTITIONS));
  }

  dataOption(description: string): this {
    return this.option("--data <dir>", description, dataDirectory);
  }

  /** Adds an option that only docs/reference/cli.md describes. */
  tuningOption(flags: string, parse: (text: string) => number, standard?: number): this {
    return this.addOption(new Option(flags).argParser(parse).default(standard).hideHelp());
  }

  /** Rejects options that would be silently ignored without the flag `required`. */
  onlyWith(required: string, options: readonly string[]): this {
    return this.hook("preAction", () => {
      const given = options.find((option) => this.getOptionValueSource(option) === "cli");
      if (given !== undefined && this.getOptionValue(required) !== true)
        throw new UsageError(`--${given} requires --${required}.`);
    });
  }

  examples(...lines: readonly string[]): this {
    return this.addHelpText("after", ["\nExamples:", ...lines].join("\n  "));
  }

  /** Sets the action, and adds the options that control its output. */
  performs(work: Work): this {
    return this.option("--json", "print one JSON object instead of text (docs/reference/cli.md describes it)")
      .option("--no-color", "disable colors (implied by NO_COLOR, or if the output is not a terminal)")
      .option("--verbose", "log progress to standard error, and show why every rule refused a step")
      .action(() => {
        return this.run(this, async (context) => {
          const values = await this.#argumentsIn(context.io.cwd);
          return work(...([...values, this.opts(), context] as never[]));
        });
      });
  }

  async #argumentsIn(cwd: string): Promise<readonly unknown[]> {
    const values: readonly unknown[] = this.processedArgs;
    if (this.#folderIndex === undefined || values[this.#folderIndex] !== undefined) return values;
    const { defaultFolder } = await import("./folder.ts");
    return values.with(this.#folderIndex, defaultFolder(cwd));
  }

  /** Like {@link performs}, for work on processes and their files, whose plain errors are the user's to correct. */
  operates(work: Work): this {
    return this.performs((...values) => withUsageErrors(() => work(...values)));
  }
}

/** An empty path would mean the working directory. */
function dataDirectory(path: string): string {
  if (path !== "") return path;
  throw new InvalidArgumentError("The path is empty, perhaps because an environment variable is. Name a directory.");
}
