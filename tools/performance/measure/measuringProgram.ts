/** Bundles a protocol with the measuring code, and runs each measurement in a fresh process. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { withoutPreloads } from "../../../decorators/nodeOptions.ts";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { bundleModules } from "../../../plugin/link/link.ts";
import { ownModule } from "../../../plugin/loader/ownModule.ts";
import { describeCrash } from "../../errorText.ts";
import { UsageError, withUsageErrors } from "../../usageError.ts";
import { nodeOn } from "./cores.ts";
import { FailedWorkload } from "./failedWorkload.ts";
import type { Job, Report, Results, Workload } from "./measurements.ts";
import type { Turns } from "./turns.ts";

const MAIN = ownModule("tools/performance/measure/measureMain");

/** Ends a handler that never returns. */
const TIMEOUT_MINUTES = 10;

export interface ProgramOptions {
  readonly workload: Workload;
  readonly tsconfig: string | undefined;
  /** The generated files by absolute path, and the one that exports the rewritten system, if any. */
  readonly rewritten?:
    { readonly overlay?: { readonly [path: string]: string }; readonly module: string | undefined } | undefined;
  /** Leaves the modules unbound. Decorators are inert, so the roles are then plain classes, which no host can run. */
  readonly isPlain?: boolean;
  readonly signal?: AbortSignal | undefined;
}

export interface MeasuringProgram {
  /** A scratch directory. */
  readonly directory: string;
  readonly run: <J extends Job>(job: J, options?: RunOptions) => Promise<Results[J["kind"]]>;
}

interface RunOptions {
  /** Pins the process. */
  readonly core?: number | undefined;
  readonly progress?: (text: string) => void;
  /** Required for a job that takes turns. */
  readonly turns?: Turns;
}

/** After a few idle seconds, V8's memory reducer would discard compiled code. */
const FLAGS: { readonly [Kind in Job["kind"]]: readonly string[] } = {
  // Work on other threads would not be charged to the handlers that cause it, and would lag on a busy machine.
  profile: ["--single-threaded", "--no-memory-reducer"],
  trial: [],
  record: [],
  replay: ["--no-memory-reducer"],
  calls: [],
  direct: [],
  methods: [],
  threads: [],
};

/** @throws UsageError when the protocol cannot be loaded or run, or its workload completes no command. */
export async function withMeasuringProgram<T>(
  options: ProgramOptions,
  use: (program: MeasuringProgram) => Promise<T>,
): Promise<T> {
  const { workload, tsconfig, rewritten, signal, isPlain = false } = options;
  const temporary = temporaryDirectory("riven-measure-");
  const directory = temporary.path;
  try {
    const outfile = join(directory, "measure.mjs");
    const modules = [...(workload.generated?.modules ?? []), workload.systemModule, rewritten?.module].filter(
      (path) => path !== undefined,
    );
    const imports = [...new Set(modules)].map(
      (path) => `${JSON.stringify(path)}: () => import(${JSON.stringify(path)})`,
    );
    const entry = `import { runMeasurement } from ${JSON.stringify(MAIN)};
      const modules = { ${imports.join(", ")} };
      void runMeasurement((path) => modules[path]());`;
    const overlay = rewritten?.overlay ?? {};
    await withUsageErrors(() =>
      bundleModules({ entry, outfile, tsconfig, overlay, binding: isPlain ? "none" : "host" }),
    );
    return await use({ directory, run: (job, given = {}) => runJob(outfile, job, given, signal) });
  } finally {
    temporary.release();
  }
}

async function runJob<J extends Job>(
  program: string,
  job: J,
  { core, progress, turns }: RunOptions,
  signal: AbortSignal | undefined,
): Promise<Results[J["kind"]]> {
  signal?.throwIfAborted();
  const child = spawn(...nodeOn(core, [...FLAGS[job.kind], program]), {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
    env: withoutPreloads(process.env),
    timeout: TIMEOUT_MINUTES * 60_000,
    killSignal: "SIGKILL",
    ...(signal && { signal }),
  });
  const answers: Extract<Report, { readonly result: unknown } | { readonly error: string }>[] = [];
  child.on("message", (report: Report) => {
    if ("progress" in report) return progress?.(report.progress);
    if ("wantsTurn" in report) return void turns?.take().then(() => child.send("go", () => undefined));
    answers.push(report);
    child.kill("SIGKILL");
  });
  child.send(job, () => undefined); // a child that has already ended is reported below
  const [errors] = await Promise.all([text(child.stderr as Readable), once(child, "exit")]);
  signal?.throwIfAborted();
  const [answer] = answers;
  if (answer === undefined) {
    const crash = describeCrash(child.signalCode, child.exitCode, errors);
    throw new UsageError(`The process that measures the protocol ${crash}`);
  }
  if ("result" in answer) return answer.result as Results[J["kind"]];
  if (!answer.isStalled) throw new UsageError(`The workload cannot be run: ${answer.error}`);
  throw new FailedWorkload(
    `The workload cannot be measured. ${answer.error}`,
    "A command completes when a handler of the client's driver returns the id that request() returned. Generated clients " +
      "complete one whenever they receive a message. Fix any problem that is named above, and check that the protocol reaches " +
      "its reply. docs/reference/system.md shows how to describe another workload in bench.ts.",
  );
}
