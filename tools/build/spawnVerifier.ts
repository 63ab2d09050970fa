/** Runs the verifier in a child process, and again without the messages that have ended it. */
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ownModule } from "../../plugin/loader/ownModule.ts";
import type { VerificationJob, VerificationReport } from "../verify/worker/job.ts";
import { describeTimeout, spawnJob } from "./spawnJob.ts";

const MAIN = ownModule("tools/verify/worker/verifierMain");

/**
 * The watchdog covers only handlers and constructors. This limit catches the rest, such as a module that never loads.
 */
const TIMEOUT_MINUTES = 5;
const SUBJECT = "The verifier";
const TIMED_OUT = describeTimeout(SUBJECT, TIMEOUT_MINUTES);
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
  const args = [`--max-old-space-size=${String(HEAP_MEGABYTES)}`, MAIN, activationFile];
  const fatal: string[] = [];
  for (;;) {
    writeFileSync(activationFile, "");
    const result = spawnJob(args, { ...job, fatal }, SUBJECT, TIMEOUT_MINUTES) as VerificationReport | string;
    const running = readFileSync(activationFile, "utf8").trim();
    if (typeof result !== "string" || running === "" || result === TIMED_OUT || fatal.push(running) > MAX_RESTARTS)
      return result;
  }
}
