/** `riven verify` for plain services, which are tested on real threads, with the recorded calls of a command if there is one. */
import type { PlainMethod, PlainService } from "../../../decorators/plainService.ts";
import { count, isError } from "../../../plugin/diagnostics/index.ts";
import type { CompileResult } from "../../../plugin/internal.ts";
import {
  type Handles,
  readRecording,
  type RecordedSignatures,
  RECORDED_METHODS_VARIABLE,
  RECORDING_VARIABLE,
  recordingsOf,
} from "../../../runtime/recording/index.ts";
import { temporaryDirectory } from "../../../runtime/threads/index.ts";
import { keepRecordings, testableIn, testOnThreads } from "../../build/testOnThreads.ts";
import type { Context } from "../context.ts";
import { displayPath } from "../folder.ts";
import { runUserCommand } from "../inPlace/runUserCommand.ts";
import type { Outcome } from "../outcome.ts";
import { describeTests, verdictOf } from "./describeTests.ts";

const PRELOAD = "runtime/recording/recordServices";

export function testPlainServices(compiled: CompileResult, { io, colours, progress }: Context): Outcome {
  const tested = testOnThreads(compiled, (name) => progress(`testing ${name} on threads ...`));
  const { text, result } = describeTests(tested, displayPath(compiled.folder, io.cwd), colours);
  const diagnostics = tested.flatMap((service) => service.diagnostics);
  const failed = diagnostics.some(isError) || tested.some((service) => verdictOf(service) !== "tested");
  return { diagnostics, root: compiled.root, text, result: { tests: result }, failed };
}

export async function recordAndTest(
  compiled: CompileResult,
  command: readonly string[],
  context: Context,
): Promise<Outcome> {
  const { io, advise } = context;
  const services = testableIn(compiled);
  const line = command.join(" ");
  if (command.length > 0) advise(`Recording ${line}`);
  const directory = temporaryDirectory("riven-recording-");
  try {
    const methods = Object.fromEntries(services.map(({ name, plain }) => [name, signaturesOf(plain)]));
    const variables = { [RECORDING_VARIABLE]: directory.path, [RECORDED_METHODS_VARIABLE]: JSON.stringify(methods) };
    const failure = await runUserCommand(command, { cwd: io.cwd, variables, preload: PRELOAD, write: io.err });
    const notTested = (why: string): Outcome => ({
      text: `not tested: ${line} ${why}.`,
      result: { tests: [] },
      failed: true,
    });
    if (failure !== undefined) return notTested(failure);
    const entries = readRecording(directory.path);
    const lines = services.flatMap(({ name }) => {
      const recordings = recordingsOf(name, entries);
      if (recordings.length === 0) return [];
      const kept = keepRecordings(compiled.folder, name, recordings);
      return [`${name}: recorded ${count(recordings.length, "instance")}, and kept ${String(kept)} for later builds.`];
    });
    if (lines.length === 0) return notTested("has called no method of a service's class");
    const outcome = testPlainServices(compiled, context);
    return { ...outcome, text: [...lines, outcome.text].join("\n").trimEnd() };
  } finally {
    directory.release();
  }
}

function signaturesOf(service: PlainService): RecordedSignatures {
  const handlesOf = ({ parameters }: Pick<PlainMethod, "parameters">): Handles =>
    parameters.map(({ handle }) => handle ?? null);
  const methods = Object.entries(service.methods).map(([name, method]) => [name, handlesOf(method)] as const);
  return { parameters: handlesOf(service), methods: Object.fromEntries(methods) };
}
