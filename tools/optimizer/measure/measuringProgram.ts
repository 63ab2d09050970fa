/** Bundles a protocol with the measuring code, and runs each measurement in a fresh process. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { extname, join } from "node:path";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { bundleModules } from "../../cluster/supervisor/bundleModules.ts";
import { UsageError, withUsageErrors } from "../../usageError.ts";
import type { Answer, Job, Results, Workload } from "./measurements.ts";

const here = import.meta.url;
const MAIN = fileURLToPath(new URL(`./measureMain${extname(here)}`, here));

/** Ends a handler that never returns. */
const TIMEOUT_MINUTES = 10;

export interface ProgramOptions {
  readonly workload: Workload;
  readonly tsconfig: string | undefined;
  /** The generated and the compiled files by absolute path, and the one that exports the rewritten system, if any. */
  readonly rewritten?:
    { readonly overlay: { readonly [path: string]: string }; readonly module: string | undefined } | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface MeasuringProgram {
  /** A scratch directory. */
  readonly directory: string;
  readonly run: <J extends Job>(job: J) => Promise<Results[J["kind"]]>;
}

/** @throws UsageError when the protocol cannot be loaded or run, or its workload completes no command. */
export async function withMeasuringProgram<T>(
  options: ProgramOptions,
  use: (program: MeasuringProgram) => Promise<T>,
): Promise<T> {
  const { workload, tsconfig, rewritten, signal } = options;
  const temporary = temporaryDirectory("riven-plan-");
  const directory = temporary.path;
  try {
    const outfile = join(directory, "measure.mjs");
    const modules = [...workload.roleModules, workload.systemModule, rewritten?.module].filter(
      (path) => path !== undefined,
    );
    const imports = modules.map((path) => `${JSON.stringify(path)}: () => import(${JSON.stringify(path)})`);
    const entry = `import { runMeasurement } from ${JSON.stringify(MAIN)};
      const modules = { ${imports.join(", ")} };
      void runMeasurement((path) => modules[path]());`;
    await withUsageErrors(() => bundleModules({ entry, outfile, tsconfig, overlay: rewritten?.overlay ?? {} }));
    return await use({ directory, run: (job) => runJob(outfile, job, signal) });
  } finally {
    temporary.release();
  }
}

async function runJob<J extends Job>(
  program: string,
  job: J,
  signal: AbortSignal | undefined,
): Promise<Results[J["kind"]]> {
  signal?.throwIfAborted();
  // Work on other threads would not be charged to the handlers that cause it, and would lag on a busy machine.
  const child = spawn(process.execPath, ["--single-threaded", "--no-memory-reducer", program], {
    stdio: ["pipe", "ignore", "pipe", "pipe"],
    timeout: TIMEOUT_MINUTES * 60_000,
    killSignal: "SIGKILL",
    ...(signal && { signal }),
  });
  child.stdin?.on("error", () => undefined).end(JSON.stringify(job));
  const [output, errors] = await Promise.all([
    text(child.stdio[3] as Readable),
    text(child.stderr as Readable),
    once(child, "close"),
  ]);
  signal?.throwIfAborted();
  if (output === "") {
    const cause = /^(?:FATAL ERROR|# Fatal|\w*Error\b).*$/m.exec(errors)?.[0].trim();
    const end = child.signalCode ?? `exit code ${String(child.exitCode)}`;
    throw new UsageError(
      `The process that measures the protocol ended with ${end}${cause === undefined ? "." : `: ${cause}`}`,
    );
  }
  const answer = JSON.parse(output) as Answer;
  if ("result" in answer) return answer.result as Results[J["kind"]];
  if (!answer.isStalled) throw new UsageError(`The workload cannot be run: ${answer.error}`);
  throw new UsageError(
    `The workload cannot be profiled. ${answer.error}`,
    "A command completes when a handler of the client's driver returns the id that request() returned. Generated clients " +
      "complete one whenever they receive a message. Fix any problem that is named above, and check that the protocol reaches " +
      "its reply. docs/reference/system.md shows how to describe another workload in bench.ts.",
  );
}
