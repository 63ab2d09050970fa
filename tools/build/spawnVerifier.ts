/**
 * Runs the verifier in a child process. The author's code then cannot write to the build's output, end its process or
 * exhaust its memory, and Jest's synchronous transformer can wait for the result.
 */
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withoutPreloads } from "../../decorators/nodeOptions.ts";
import { ownLoader, ownModule } from "../../plugin/loader/ownModule.ts";
import { describeCrash } from "../errorText.ts";
import type { VerificationJob, VerificationReport } from "../verify/worker/job.ts";

const MAIN = ownModule("tools/verify/worker/verifierMain");

/**
 * The watchdog covers only handlers and constructors. This limit catches the rest, such as a module that never loads.
 */
const TIMEOUT_MINUTES = 5;
const TIMED_OUT = `The verifier did not end within ${String(TIMEOUT_MINUTES)} minutes.`;
/** A runaway allocation fills a small heap sooner. */
const HEAP_MEGABYTES = 1536;
/**
 * One fatal message ends two processes, one for the rewritten protocol and one for the original, in each of six
 * passes.
 */
const MAX_RESTARTS = 12;

/** Returns the report, or an error message if the process produced none. */
export function spawnVerifier(job: VerificationJob): VerificationReport | string {
  using directory = mkdtempDisposableSync(join(tmpdir(), "riven-verifier-"));
  const activationFile = join(directory.path, "activation");
  const fatal: string[] = [];
  for (;;) {
    writeFileSync(activationFile, "");
    const result = spawnOnce({ ...job, fatal }, activationFile);
    const running = readFileSync(activationFile, "utf8").trim();
    if (typeof result !== "string" || running === "" || result === TIMED_OUT || fatal.push(running) > MAX_RESTARTS)
      return result;
  }
}

function spawnOnce(job: VerificationJob, activationFile: string): VerificationReport | string {
  const { output, stderr, error, status, signal } = spawnSync(
    process.execPath,
    [...ownLoader(), `--max-old-space-size=${String(HEAP_MEGABYTES)}`, MAIN, activationFile],
    {
      input: JSON.stringify(job),
      stdio: ["pipe", "ignore", "pipe", "pipe"],
      env: withoutPreloads(process.env),
      encoding: "utf8",
      maxBuffer: Infinity,
      timeout: TIMEOUT_MINUTES * 60_000,
      killSignal: "SIGKILL",
    },
  );
  const text = (output as typeof output | null)?.[3] ?? "";
  if (status === 0 && text !== "") return JSON.parse(text) as VerificationReport;
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ETIMEDOUT") return TIMED_OUT;
  if (error !== undefined && status === null && signal === null)
    return `The verifier could not be started: ${error.message}`;
  return `The verifier's process ${describeCrash(signal, status, stderr)}`;
}
