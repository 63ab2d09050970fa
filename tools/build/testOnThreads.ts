/** Tests the plain services of a compilation on real threads, each in a child process, and caches the passes. */
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createDiagnostic, type Diagnostic, isDisabled } from "../../plugin/diagnostics/index.ts";
import { type CompileResult, type ProvedService, printPlainModule, provedAmong } from "../../plugin/internal.ts";
import { ownModule } from "../../plugin/loader/ownModule.ts";
import { abbreviate, LONGEST_SENTENCE } from "../verify/abbreviate.ts";
import type { ThreadTestJob, ThreadTestReport } from "../verify/threads/job.ts";
import { adviseRebuild } from "./adviseRebuild.ts";
import { recordingsOfService } from "./recordedTests.ts";
import { spawnJob } from "./spawnJob.ts";
import { openEntry } from "./verificationCache.ts";

const MAIN = ownModule("tools/verify/threads/threadTestMain");
/** Each call has a limit of its own. This one catches a module that never loads. */
const TIMEOUT_MINUTES = 1;
const CALLS_SHOWN = 6;

export interface TestedService {
  readonly name: string;
  /** Absent if there was nothing to run. */
  readonly report?: ThreadTestReport;
  readonly cached: boolean;
  /** The output must not be written if any of these is an error. */
  readonly diagnostics: readonly Diagnostic[];
}

/** @param onStart Called before a process starts, on a cache miss. */
export function testOnThreads(compiled: CompileResult, onStart?: (name: string) => void): readonly TestedService[] {
  return testableIn(compiled).map((service) => {
    const { name, span, plain, promised } = service;
    const recordings = recordingsOfService(compiled.folder, name, plain);
    const [file, module] = [join(compiled.root, span.file), printPlainModule(plain, "module", name)];
    const job: ThreadTestJob = { name, file, module, recordings, generates: promised.length === 0 };
    if (recordings.length === 0 && !job.generates) return { name, cached: false, diagnostics: [] };
    const entry = openEntry<ThreadTestReport>(compiled.folder, `threads-${name}`, job);
    if (entry.pass === undefined) onStart?.(name);
    const report = entry.pass ?? spawnTest(job);
    const found = adviseRebuild(diagnose(report, service), compiled, report.inputs);
    if (entry.pass === undefined && found.length === 0) entry.store(report);
    const diagnostics = found.filter((diagnostic) => !isDisabled(diagnostic, compiled.comments));
    return { name, report, cached: entry.pass !== undefined, diagnostics };
  });
}

/** A class that stays whole runs on one thread anyway. */
export function testableIn({ services, files }: CompileResult): readonly ProvedService[] {
  return files.length === 0 ? [] : provedAmong(services).filter(({ plain }) => plain.isWhole !== true);
}

function spawnTest(job: ThreadTestJob): ThreadTestReport {
  using scratch = mkdtempDisposableSync(join(tmpdir(), "riven-test-"));
  const report = spawnJob([MAIN, scratch.path], job, "The test", TIMEOUT_MINUTES) as ThreadTestReport | string;
  return typeof report === "string"
    ? { inputs: [], recorded: 0, generated: 0, neverReturned: [], failure: report }
    : report;
}

function diagnose({ difference, failure }: ThreadTestReport, service: ProvedService): readonly Diagnostic[] {
  const { name, nameSpan, promised } = service;
  const note = (text: string): string => abbreviate(text, LONGEST_SENTENCE);
  if (difference !== undefined) {
    const { method, calls, onOne, onTwo } = difference;
    const omitted = calls.length > CALLS_SHOWN ? [`${String(calls.length - CALLS_SHOWN)} other calls`] : [];
    return [
      createDiagnostic("RVN432", `\`${name}.${method}\` answers differently on two threads than on one`, nameSpan, {
        label: "a test on real threads has found this",
        scenario: [
          `the calls were ${[...omitted, ...calls.slice(-CALLS_SHOWN).map(note)].join(", ")}.`,
          note(`on one thread, the last one ${onOne}.`),
          note(`on two threads, it ${onTwo}.`),
        ],
        help:
          promised.length === 0
            ? "if the method relies on `pure` or `sink`, correct the declaration that is false. If none is, please report a bug."
            : "keys share state through the code that `isolated` covers. Keep that state under the key, or in the application.",
      }),
    ];
  }
  if (failure === undefined) return [];
  return [
    createDiagnostic("RVN435", `the test of \`${name}\` on threads is incomplete`, nameSpan, {
      label: "this service did not start",
      scenario: [note(failure)],
      help: "correct what the note reports. If the constructor has rejected generated arguments, give its parameters defaults.",
    }),
  ];
}
