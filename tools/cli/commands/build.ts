import { join } from "node:path";
import { Option } from "commander";
import { compileCached } from "../../build/compilation.ts";
import { testableIn, testOnThreads } from "../../build/testOnThreads.ts";
import { jobForBuild } from "../../build/verificationJob.ts";
import { verifyOutput } from "../../build/verifyOutput.ts";
import {
  compareEmitted,
  type CompileResult,
  describePlan,
  describeServices,
  describeThreadsOnly,
  type Difference,
  OUTPUT_FOLDER,
  relativePath,
  writeEmitted,
} from "../../../plugin/internal.ts";
import { count, wrap } from "../../../plugin/diagnostics/index.ts";
import { recordChecked } from "../../../plugin/link/checkedApplication.ts";
import type { RivenCommand } from "../command.ts";
import { compilerProgress, type Context } from "../context.ts";
import { existingFolder, displayPath, explainWriteErrors } from "../folder.ts";
import { buildApplications } from "../inPlace/buildApplications.ts";
import { withApplications } from "../inPlace/withApplications.ts";
import type { Outcome } from "../outcome.ts";
import { describeTests } from "../verify/describeTests.ts";
import { describeInvariantRuns, describeVerification } from "../verify/describeVerification.ts";

interface BuildOptions {
  readonly check?: true;
  readonly watch?: true;
  readonly verify: boolean;
}

const NOT_TESTED = "not tested: --no-verify skipped the test on threads.";

export function declare(command: RivenCommand): void {
  command
    .description(
      "Applies the plan, tests the result against the original protocol in the simulator, and writes one " +
        "TypeScript file per component, the routing table and source maps to rewritten/ in the protocol's folder. " +
        "A plain service is tested on real threads instead. Without a plan, only the invariants are tested. " +
        "Writes nothing if the static checker refuses a step or the verifier finds a counterexample.",
    )
    .folderArgument()
    .option("--check", "write nothing, and fail if rewritten/ is out of date")
    .option("--no-verify", "skip the test against the original, and the invariants")
    .addOption(
      new Option("--watch", "rebuild whenever the protocol, its plan or their imports change").conflicts([
        "check",
        "json",
      ]),
    )
    .examples("riven build voting", "riven build voting --check", "riven build voting --watch")
    .performs((folder: string, options: BuildOptions, context: Context) =>
      withApplications(folder, context, buildApplications, () => build(folder, options, context)),
    );
}

async function build(folder: string, options: BuildOptions, context: Context): Promise<Outcome> {
  const path = existingFolder(folder, context.io.cwd);
  const write = (compiled: CompileResult): Outcome => verifyAndWrite(path, compiled, options, context);
  if (options.watch === true) {
    const { watchAndBuild } = await import("../watch/watchAndBuild.ts");
    return watchAndBuild(path, write, context);
  }
  const begun = Date.now();
  const compiled = compileCached(path, compilerProgress(context)).built();
  // The compiler emits nothing for an application that configures a package of its threads.
  if (compiled.files.length > 0 && options.check !== true) recordChecked(path, begun);
  return write(compiled);
}

function verifyAndWrite(path: string, compiled: CompileResult, options: BuildOptions, context: Context): Outcome {
  const onStart = (): void =>
    context.progress(
      compiled.plans.length > 0
        ? "verifying the rewritten protocol against the original ..."
        : "checking the invariants ...",
    );
  const verified = options.verify ? verifyOutput(compiled, onStart) : undefined;
  const tested = options.verify
    ? testOnThreads(compiled, (name) => context.progress(`testing ${name} on threads ...`))
    : [];
  const diagnostics = [compiled, verified, ...tested].flatMap((step) => step?.diagnostics ?? []);
  const outcome = writeOrCompare(path, { ...compiled, diagnostics }, options.check === true, context);
  const job = jobForBuild(compiled);
  const describe = job?.onlyInvariants ? describeInvariantRuns : describeVerification;
  const { text, result } = job === undefined ? { text: "", result: null } : describe(verified, context);
  const isBuilt = compiled.files.length > 0 && diagnostics.every(({ severity }) => severity !== "error");
  const restarts =
    isBuilt && compiled.plans.length > 0 ? describePlan(compiled.rewrite).map((role) => role.restarts) : [];
  const services = isBuilt ? [...describeServices(compiled), ...describeThreadsOnly(compiled.services)] : [];
  // The threads of a service always restart together.
  const summary = (services.length > 0 ? services : restarts).map((line) => wrap(line, "")).join("\n");
  const tests = describeTests(tested, displayPath(path, context.io.cwd), context.colours);
  const isSkipped = !options.verify && testableIn(compiled).length > 0;
  const parts = [text, isSkipped ? NOT_TESTED : tests.text, summary, outcome.text];
  return {
    ...outcome,
    text: parts.filter((part) => part !== "").join("\n\n"),
    result: {
      ...outcome.result,
      verification: result,
      restarts,
      ...(tested.length > 0 && { tests: tests.result }),
    },
  };
}

function writeOrCompare(
  path: string,
  { root, diagnostics, files }: CompileResult,
  checkOnly: boolean,
  { io }: Context,
): Outcome {
  const about = { diagnostics, root };
  if (diagnostics.some(({ severity }) => severity === "error")) {
    return { ...about, text: "Nothing was written.", result: { written: [], removed: [], outOfDate: [] } };
  }
  const folderBelowRoot = relativePath(root, join(path, OUTPUT_FOLDER));
  const place = (file: string): string => displayPath(join(root, file), io.cwd);
  if (checkOnly) {
    const differences = compareEmitted(root, folderBelowRoot, files).map((one) => ({ ...one, path: place(one.path) }));
    const text =
      differences.length === 0 ? upToDate(files.length) : staleOutput(differences, displayPath(path, io.cwd));
    const outOfDate = differences.map((one) => one.path);
    return { ...about, text, result: { written: [], removed: [], outOfDate }, failed: outOfDate.length > 0 };
  }
  const report = explainWriteErrors(io.cwd, () => writeEmitted(root, folderBelowRoot, files));
  const [written, removed] = [report.written.map(place), report.removed.map(place)];
  const lines = [...written.map((file) => `wrote   ${file}`), ...removed.map((file) => `removed ${file}`)];
  const text = lines.length === 0 ? upToDate(files.length) : lines.join("\n");
  return { ...about, text, result: { written, removed, outOfDate: [] } };
}

function upToDate(files: number): string {
  return `${count(files, "file")}, all up to date.`;
}

function staleOutput(differences: readonly Difference[], folder: string): string {
  return [
    "The generated files are out of date:",
    ...differences.map(({ kind, path }) => `  ${kind.padEnd(7)} ${path}`),
    `Run riven build ${folder}.`,
  ].join("\n");
}
