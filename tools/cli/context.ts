/** The context and output handling that all commands share. */
import type { Command } from "commander";
import {
  type Colours,
  coloursFor,
  diagnosticToJson,
  renderDiagnostics,
  sourceFiles,
  wrap,
} from "../../plugin/diagnostics/index.ts";
import type { CompileOptions, Pass } from "../../plugin/internal.ts";
import type { Io } from "./io.ts";
import { exitCodeOf, type Outcome } from "./outcome.ts";

interface SharedOptions {
  readonly json?: true;
  readonly color: boolean;
  readonly verbose?: true;
}

export interface Context {
  readonly io: Io;
  readonly colours: Colours;
  readonly verbose: boolean;
  /** The words after `--`, for the commands that run one of the user's. */
  readonly userCommand?: readonly string[] | undefined;
  /**
   * Reports progress: on one self-overwriting line of a terminal, occasionally in a log, or line by line with
   * --verbose.
   */
  readonly progress: (text: string) => void;
  /** Prints a paragraph to standard error at once, where it stays. */
  readonly advise: (text: string) => void;
  /** Prints an intermediate outcome of a long-running command. The command returns its final outcome instead. */
  readonly show: (outcome: Outcome) => void;
}

const ACTIVITIES: Readonly<Record<Pass, string>> = {
  openProject: "loading the project",
  provePlain: "checking the keys",
  readProtocol: "analyzing the roles",
  validateLanguage: "checking the language rules",
  readPlans: "reading the plan",
  inferRewrites: "searching for rewrites",
  applyPlans: "checking the plan",
  emitComponents: "generating the components",
  checkEmitted: "checking the generated components",
};

/** Returns the options with which a compilation reports its progress. */
export function compilerProgress({ progress, advise }: Context): CompileOptions {
  let fixes = 0;
  return {
    beforePass: (pass) => progress(`${ACTIVITIES[pass]} ...`),
    beforeHandler: (name) => progress(`analyzing ${name} ...`),
    whenSlow: advise,
    beforeFix: () => progress(`testing fix ${String((fixes += 1))} ...`),
  };
}

/** Performs a command and prints its outcome. Returns the exit code. */
export async function perform(
  command: Command,
  io: Io,
  work: (context: Context) => Outcome | Promise<Outcome>,
  userCommand?: readonly string[],
): Promise<number> {
  const options = command.opts<SharedOptions>();
  const colour = options.color && io.colour && options.json === undefined;
  const verbose = options.verbose === true;
  const line = progressLine(io, verbose);
  const show = ({ diagnostics = [], root = io.cwd, text }: Outcome): void => {
    line.end();
    const rendered = renderDiagnostics(diagnostics, sourceFiles(root, io.cwd), { colour, verbose });
    const parts = [rendered, text].filter((part) => part !== "");
    if (parts.length > 0) io.out(`${parts.join("\n\n")}\n`);
  };
  const advise = (text: string): void => {
    line.end();
    io.err(`${wrap(text)}\n\n`);
  };
  const context = { io, colours: coloursFor(colour), verbose, userCommand, progress: line.show, advise, show };
  const outcome = await Promise.resolve(context).then(work).finally(line.end);
  const code = exitCodeOf(outcome);
  if (options.json === true) {
    const sources = sourceFiles(outcome.root ?? io.cwd, io.cwd);
    const diagnostics = (outcome.diagnostics ?? []).map((diagnostic) => diagnosticToJson(diagnostic, sources.name));
    const report = {
      command: command.name(),
      ok: code === 0,
      exitCode: code,
      error: null,
      diagnostics,
      result: outcome.result,
    };
    io.out(`${JSON.stringify(report, undefined, 2)}\n`);
  } else {
    show(outcome);
  }
  return code;
}

interface ProgressLine {
  readonly show: (text: string) => void;
  readonly end: () => void;
}

/** The least time between two lines of progress in a log, such as that of a CI job. */
const QUIET_SECONDS = 20;
const CLEAR_LINE = "\r\u001b[2K";

function progressLine(io: Io, verbose: boolean): ProgressLine {
  if (verbose) return { show: (text) => io.err(`${text}\n`), end: () => undefined };
  if (!io.interactive) {
    let reported = 0;
    const show = (text: string): void => {
      const now = io.uptime?.() ?? 0;
      if (now < reported + QUIET_SECONDS) return;
      reported = now;
      io.err(`[${now.toFixed(0)} s] ${text}\n`);
    };
    return { show, end: () => undefined };
  }
  let drawn = false;
  return {
    show: (text) => {
      drawn = true;
      io.err(`${CLEAR_LINE}${text}`);
    },
    end: () => {
      if (drawn) io.err(CLEAR_LINE);
      drawn = false;
    },
  };
}
