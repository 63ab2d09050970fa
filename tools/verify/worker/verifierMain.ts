/**
 * The verifier's process: reads a job from standard input, and writes the report to file descriptor 3. Its argument is
 * a file in a scratch folder.
 */
import { writeFileSync } from "node:fs";
import { json } from "node:stream/consumers";
import { tuneV8ForShortRuns } from "../../tuneV8.ts";
import { recordActivations } from "./fatalActivations.ts";
import type { VerificationJob } from "./job.ts";
import { runJob } from "./runJob.ts";

tuneV8ForShortRuns();

// A handler that logs would do so thousands of times.
for (const method of ["log", "info", "debug", "warn", "error", "trace"] as const) console[method] = () => undefined;

const job = (await json(process.stdin)) as VerificationJob;
const [, , activationFile = ""] = process.argv;
recordActivations(activationFile, job.fatal ?? []);
const report = await runJob(job, `${activationFile}.mjs`);
writeFileSync(3, JSON.stringify(report));
// The author's modules may have left timers or sockets open.
process.exit(0);
