/** `riven verify -- COMMAND` for roles and services, and the test of plain services on real threads. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { count, isError, wrap } from "../../../plugin/diagnostics/index.ts";
import type { CompileResult } from "../../../plugin/internal.ts";
import {
  readRecording,
  RECORDED_METHODS_VARIABLE,
  type TestRecording,
  RECORDING_VARIABLE,
  testsIn,
} from "../../../runtime/recording/index.ts";
import { temporaryDirectory } from "../../../runtime/threads/index.ts";
import { diagnoseRecording, fitTests, type SignaturesByRole, signaturesIn } from "../../build/recordedTests.ts";
import { RECORDING_FILE, selectTests, writeRecordingFile } from "../../build/recordingFile.ts";
import { testableIn, testOnThreads } from "../../build/testOnThreads.ts";
import { jobForOutput } from "../../build/verificationJob.ts";
import { verifyOutput } from "../../build/verifyOutput.ts";
import { total } from "../../collections.ts";
import { completesNothing } from "../../verify/completion.ts";
import type { Context } from "../context.ts";
import { displayPath, explainWriteErrors } from "../folder.ts";
import { runUserCommand } from "../inPlace/runUserCommand.ts";
import { joinOutcomes } from "../inPlace/withApplications.ts";
import type { Outcome } from "../outcome.ts";
import { describeTests } from "./describeTests.ts";
import { describeVerification } from "./describeVerification.ts";

const PRELOAD = "runtime/recording/recordCalls";

const NOTHING_RECORDED =
  "has made no call that a client could make on a plain class. Construct the class with new, testRole or service, or " +
  "start the system without its rewrite";

export function testPlainServices(compiled: CompileResult, { io, colours, progress }: Context): Outcome {
  const tested = testOnThreads(compiled, (name) => progress(`testing ${name} on threads ...`));
  const { text, result } = describeTests(tested, displayPath(compiled.folder, io.cwd), colours);
  const diagnostics = [...diagnoseRecording(compiled), ...tested.flatMap((service) => service.diagnostics)];
  const hasNoResult = testableIn(compiled).some(({ plain }, index) => {
    const report = tested[index]?.report;
    if (report === undefined || report.recorded + report.generated === 0) return true;
    return report.difference !== undefined || report.neverReturned.length === Object.keys(plain.methods).length;
  });
  const failed = diagnostics.some(isError) || hasNoResult;
  return { diagnostics, root: compiled.root, text, result: { tests: result }, failed };
}

/** Replaces the recording of a folder, and makes the tests of a build with it. */
export async function recordAndVerify(
  compiled: CompileResult,
  command: readonly string[],
  context: Context,
): Promise<Outcome> {
  const { io, advise } = context;
  const line = command.join(" ");
  if (command.length > 0) advise(`Recording ${line}`);
  const signatures = signaturesIn(compiled);
  const recorded = await record(command, signatures, context);
  // A test may pass a value of the wrong type on purpose.
  const { tests, misfits } = fitTests(typeof recorded === "string" ? [] : recorded, signatures);
  if (tests.length === 0) {
    const unfit = misfits[0] && `has made no call that fits the types. For example, ${misfits[0].slice(0, -1)}`;
    const why = typeof recorded === "string" ? recorded : (unfit ?? NOTHING_RECORDED);
    return { text: wrap(`not tested: ${line} ${why}.`), result: { tests: [] }, failed: true };
  }
  const kept = selectTests(tests);
  explainWriteErrors(io.cwd, () => writeRecordingFile(compiled.folder, kept));
  const calls = (some: readonly TestRecording[]): number => total(some, (test) => test.calls.length);
  const file = displayPath(join(compiled.folder, RECORDING_FILE), io.cwd);
  const summary = [
    `Recorded ${count(calls(tests), "call")}, and kept ${String(calls(kept))} for later builds in ${file}.`,
    "Git ignores that file, because it has their arguments and the answers of handles. Run this command in CI too.",
  ];
  const outcomes = [
    ...(jobForOutput(compiled) === undefined ? [] : [verifyRewrite(compiled, context)]),
    ...(testableIn(compiled).length === 0 ? [] : [testPlainServices(compiled, context)]),
  ];
  const outcome = outcomes.length === 0 ? { text: "", result: {} } : outcomes.reduce(joinOutcomes);
  return { ...outcome, text: [...summary.map((sentence) => wrap(sentence)), "", outcome.text].join("\n").trimEnd() };
}

/** Returns how the command has ended, unless it has succeeded. */
async function record(
  command: readonly string[],
  signatures: SignaturesByRole,
  { io }: Context,
): Promise<readonly TestRecording[] | string> {
  const directory = temporaryDirectory("riven-recording-");
  try {
    // The types of a large protocol exceed the limit of an environment variable.
    const methods = join(directory.path, "methods.json");
    writeFileSync(methods, JSON.stringify(Object.fromEntries(signatures)));
    const variables = { [RECORDING_VARIABLE]: directory.path, [RECORDED_METHODS_VARIABLE]: methods };
    const failure = await runUserCommand(command, { cwd: io.cwd, variables, preload: PRELOAD, write: io.err });
    return failure ?? testsIn(readRecording(directory.path));
  } finally {
    directory.release();
  }
}

function verifyRewrite(compiled: CompileResult, context: Context): Outcome {
  const verified = verifyOutput(compiled, () => context.progress("verifying the rewrite with the recorded calls ..."));
  const { diagnostics, report } = verified;
  const { text, result } = describeVerification(verified, context);
  const failed = diagnostics.some(isError) || report?.runs === 0 || completesNothing(report?.reach);
  return { diagnostics, root: compiled.root, text, result: { verification: result }, failed };
}
