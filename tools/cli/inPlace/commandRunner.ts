/** The runs of the user's command that `riven plan` needs: a profile, a recording with an edit, and timed runs. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { EditedFile } from "../../../plugin/internal.ts";
import { OVERLAY_VARIABLE } from "../../../plugin/loader/overlay.ts";
import { temporaryDirectory } from "../../../runtime/threads/index.ts";
import type { Context } from "../context.ts";
import { PROFILE_VARIABLE, type ProcessProfile } from "./processProfile.ts";
import { recordCommand, type RecordedRun } from "./recordCommand.ts";
import { ACTIVATION, runUserCommand, type CommandSettings } from "./runUserCommand.ts";

const PROFILER = "tools/cli/inPlace/profileProcess";

/** Further pairs of runs are made while they have taken less time than this. */
const PAIRS = { least: 3, most: 7, seconds: 30 };
const SLOW_MILLISECONDS = 60_000;
const KEPT_OUTPUT = 2000;

/** The plain command has failed, so nothing can be measured. */
export class FailedCommand extends Error {
  /** @param output The end of what it has printed. */
  constructor(
    message: string,
    readonly output: string,
  ) {
    super(message);
  }
}

export interface EditTrial {
  readonly recorded: RecordedRun;
  /** Of alternating runs. There are none unless the recorded run had hits, and neither failed nor refuted a claim. */
  readonly seconds: readonly { readonly plain: number; readonly edited: number }[];
  /** How a run with the edit has failed. */
  readonly failure: string | undefined;
}

export class CommandRunner {
  #output = "";

  constructor(
    private readonly command: readonly string[],
    private readonly context: Context,
    private readonly signal: AbortSignal,
  ) {}

  /** @throws FailedCommand */
  async profile(): Promise<readonly ProcessProfile[]> {
    const { advise, progress } = this.context;
    const line = this.command.join(" ");
    progress(`profiling ${line} ...`);
    const directory = temporaryDirectory("riven-profile-");
    const reminder = setTimeout(
      advise,
      SLOW_MILLISECONDS,
      `${line} is still running. Riven runs it about ten times, so it must end by itself. ` +
        "For a server, press Ctrl-C, and name a script that starts it, sends it some load and stops it.",
    );
    try {
      await this.#runPlain(PROFILER, { [PROFILE_VARIABLE]: directory.path });
      const texts = readdirSync(directory.path).map((name) => readFileSync(join(directory.path, name), "utf8"));
      return texts.map((text) => JSON.parse(text) as ProcessProfile);
    } finally {
      clearTimeout(reminder);
      directory.release();
    }
  }

  /** @throws FailedCommand */
  async try(files: readonly EditedFile[]): Promise<EditTrial> {
    const directory = temporaryDirectory("riven-overlay-");
    try {
      const overlay = join(directory.path, "overlay.json");
      writeFileSync(
        overlay,
        JSON.stringify(Object.fromEntries(files.map(({ path, after }) => [resolve(path), after]))),
      );
      const variables = { [OVERLAY_VARIABLE]: overlay };
      this.context.progress("testing the edit with the command's calls ...");
      // This run also fills the compiler's cache.
      const recorded = await recordCommand(this.command, this.#settings(variables));
      this.signal.throwIfAborted();
      const { failure, violations, functions } = recorded;
      const isSound = failure === undefined && violations.length === 0;
      const isUseful = isSound && functions.some(({ hits }) => hits > 0);
      return { recorded, ...(isUseful ? await this.#alternate(variables) : { seconds: [], failure }) };
    } finally {
      directory.release();
    }
  }

  /** The runs take turns, because the speed of a machine drifts. Both have the hook, so any earlier `Ahead` stays active. */
  async #alternate(variables: CommandSettings["variables"]): Promise<Omit<EditTrial, "recorded">> {
    const seconds: { plain: number; edited: number }[] = [];
    const deadline = performance.now() + PAIRS.seconds * 1000;
    while (seconds.length < PAIRS.least || (seconds.length < PAIRS.most && performance.now() < deadline)) {
      this.context.progress(`timing the command without and with the edit, round ${String(seconds.length + 1)} ...`);
      const plain = await this.#runPlain(ACTIVATION, {});
      const { seconds: edited, failure } = await this.#run(ACTIVATION, variables);
      if (failure !== undefined) return { seconds: [], failure };
      seconds.push({ plain, edited });
    }
    return { seconds, failure: undefined };
  }

  async #runPlain(preload: string, variables: CommandSettings["variables"]): Promise<number> {
    const { seconds, failure } = await this.#run(preload, variables);
    if (failure !== undefined) throw new FailedCommand(`${this.command.join(" ")} ${failure}`, this.#output);
    return seconds;
  }

  async #run(
    preload: string,
    variables: CommandSettings["variables"],
  ): Promise<{ readonly seconds: number; readonly failure: string | undefined }> {
    const start = performance.now();
    const failure = await runUserCommand(this.command, { ...this.#settings(variables), preload });
    this.signal.throwIfAborted();
    return { seconds: (performance.now() - start) / 1000, failure };
  }

  #settings(variables: CommandSettings["variables"]): Omit<CommandSettings, "preload"> {
    const { io, verbose } = this.context;
    this.#output = "";
    const write = (text: string): void => {
      this.#output = (this.#output + text).slice(-KEPT_OUTPUT);
      if (verbose) io.err(text);
    };
    return { cwd: io.cwd, variables, write, signal: this.signal };
  }
}
