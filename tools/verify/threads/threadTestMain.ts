/**
 * The process that tests a plain service: reads a job from standard input, and writes the report to file descriptor 3.
 * Its argument is a scratch folder.
 */
import { writeFileSync } from "node:fs";
import { json } from "node:stream/consumers";
import { errorText } from "../../errorText.ts";
import { tuneV8ForShortRuns } from "../../tuneV8.ts";
import { compareThreads } from "./compareThreads.ts";
import type { ThreadTestJob, ThreadTestReport } from "./job.ts";
import { loadSubject } from "./loadSubject.ts";

tuneV8ForShortRuns();

// A stand-in answers with `undefined`, which may fail a sink or a listener.
process.on("uncaughtException", () => undefined);

const job = (await json(process.stdin)) as ThreadTestJob;
writeFileSync(3, JSON.stringify(await test(process.argv[2] ?? "")));
// A method may still be running.
process.exit(0);

async function test(folder: string): Promise<ThreadTestReport> {
  try {
    const { subject, inputs } = await loadSubject(job, folder);
    return { ...(await compareThreads(subject, job)), inputs };
  } catch (error) {
    return { inputs: [], recorded: 0, generated: 0, neverReturned: [], failure: errorText(error) };
  }
}
