import { InvalidArgumentError, Option } from "commander";
import { isError, wrap } from "../../../plugin/diagnostics/index.ts";
import { hasRoles, hasService } from "../../../plugin/internal.ts";
import { findAheadModules } from "../../../plugin/loader/findAheadModules.ts";
import { findStaleBuild } from "../../build/adviseRebuild.ts";
import { compileCached } from "../../build/compilation.ts";
import { diagnoseRecording } from "../../build/recordedTests.ts";
import { testableIn } from "../../build/testOnThreads.ts";
import { findUnstableRoute } from "../../build/verifyOutput.ts";
import {
  exactReplay,
  verifyStages,
  totalsOf,
  type Stage,
  type VerifiedStage,
  MAX_STEPS,
} from "../../verify/campaign/campaign.ts";
import type { VerifyProgress } from "../../verify/campaign/verifyOptions.ts";
import { isRecorded, isWorkloadName } from "../../verify/campaign/workloadNames.ts";
import { shrinkIfRepeatable, asUnrepeatable } from "../../verify/counterexample/counterexample.ts";
import { describeKind } from "../../verify/counterexample/observation/headline.ts";
import type { ShrinkProgress } from "../../verify/counterexample/shrinkRun.ts";
import { comparedRuns } from "../../verify/verdict.ts";
import type { UnstableRoute } from "../../verify/worker/routingStability.ts";
import { type Violation, type Workload, type WorkloadName } from "../../verify/index.ts";
import type { RivenCommand } from "../command.ts";
import { compilerProgress, type Context } from "../context.ts";
import { existingFolder, displayPath } from "../folder.ts";
import { verifyCommand } from "../inPlace/verifyCommand.ts";
import { joinOutcomes, requireProtocol } from "../inPlace/withApplications.ts";
import { loadProbedWorkloads, type LoadedWorkloads } from "../loadModules.ts";
import { withUsageErrors } from "../../usageError.ts";
import { MAX_CLIENTS, MAX_OPERATIONS, wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";
import { checkOutputs, type OutputOptions } from "../verify/outputs.ts";
import {
  renderUnstableRoute,
  isInconclusive,
  renderVerification,
  renderViolation,
} from "../verify/renderVerification.ts";
import { replayFile } from "../verify/replayFile.ts";
import { reportCounterexample } from "../verify/reportCounterexample.ts";
import { recordAndVerify, testPlainServices } from "../verify/verifyWithCalls.ts";

interface VerifyCommandOptions extends OutputOptions {
  readonly seeds: number;
  readonly seed?: number;
  readonly workload?: WorkloadName;
  readonly clients?: number;
  readonly operations?: number;
  readonly partitions?: number;
  readonly faults?: boolean | undefined;
  readonly shrink: number;
  readonly replay?: string;
}

/** A saved counterexample already determines these options. */
const CONFLICTS_WITH_REPLAY = ["workload", "seeds", "seed", "clients", "operations", "partitions", "faults", "shrink"];

export function declare(command: RivenCommand): void {
  command
    .description(
      "Runs the rewritten protocol in a simulator that delivers messages in any order, and replays the original against " +
        "each run to check refinement. The verifier is independent of the static analysis. It shrinks a counterexample, " +
        "says what a client saw, and shows the activations that matter. --verbose shows all, with their code. " +
        "After --, it takes a command, such as your tests, records its calls for this and later builds, and tests the rewrite, plain services and the claims of Ahead and pure with them.",
    )
    .argument(
      "[folder]",
      "the protocol's folder (default: the working directory, or the folder that the --replay file names)",
    )
    .option("--seeds <n>", "number of runs of the first workload; the others get fewer", wholeNumber(1), 1000)
    .addOption(
      new Option(
        "--workload <name>",
        "use only these clients: declared (those of run.ts), generated, boundary, long, or a recorded test such as recorded-1 (default: all)",
      ).argParser(parseWorkload),
    )
    .addOption(
      new Option("--seed <n>", "run only this seed, for example to reproduce a violation")
        .argParser(wholeNumber(0))
        .conflicts("seeds"),
    )
    .option("--clients <n>", "number of clients (default: from run.ts)", wholeNumber(1, MAX_CLIENTS))
    .option("--operations <n>", "operations per client (default: from run.ts)", wholeNumber(1, MAX_OPERATIONS))
    .partitionsOption("partitions per partitioned component (default: from the plan)")
    .option("--faults", "inject message loss, crashes and restarts (default: from run.ts)")
    .option("--no-faults", "inject no faults")
    .tuningOption("--shrink <n>", wholeNumber(0), 1000)
    .option("--save <file>", "write the counterexample to a file that --replay reads")
    .option("--save-test <file>", "write a Jest test that fails while the counterexample reproduces")
    .option("--svg <file>", "write a diagram of both runs")
    .addOption(new Option("--replay <file>", "replay a saved counterexample").conflicts(CONFLICTS_WITH_REPLAY))
    .examples(
      "riven verify voting",
      "riven verify -- npm test",
      "riven verify voting --seed 17",
      "riven verify voting --workload boundary",
      "riven verify twopc --faults --seeds 5000",
      "riven verify voting --save lost-vote.json --svg lost-vote.svg",
      "riven verify --replay lost-vote.json --save-test lost-vote.test.ts",
    )
    .addHelpText("after", "\n--save, --save-test and --svg write a file only if there is a counterexample.")
    .performs((folder: string | undefined, options: VerifyCommandOptions, context: Context) => {
      if (context.userCommand !== undefined) return withCommand(folder ?? ".", context.userCommand, context);
      if (options.replay !== undefined) return replayFile(options.replay, folder, options, context);
      return sampleRuns(existingFolder(folder ?? ".", context.io.cwd), options, context);
    });
}

function parseWorkload(name: string): WorkloadName {
  if (isWorkloadName(name)) return name;
  throw new InvalidArgumentError("Allowed choices are declared, generated, boundary, long, recorded-1, recorded-2, ….");
}

async function withCommand(folder: string, command: readonly string[], context: Context): Promise<Outcome> {
  const path = existingFolder(folder, context.io.cwd);
  const compiled = hasRoles(path) ? compileCached(path, compilerProgress(context)).built() : undefined;
  if (compiled?.diagnostics.some(isError) === true)
    return { diagnostics: compiled.diagnostics, root: compiled.root, text: "", result: null };
  if (compiled === undefined || (compiled.plans.length === 0 && testableIn(compiled).length === 0))
    return verifyCommand(folder, command, context);
  const verified = await recordAndVerify(compiled, command, context);
  if (findAheadModules(path).length === 0) return verified;
  const inPlace = await verifyCommand(folder, command, context);
  // The command may be meant for the uses of Ahead alone.
  const isUncalled = verified.diagnostics === undefined && testableIn(compiled).length === 0;
  return joinOutcomes(inPlace, isUncalled ? { ...verified, failed: false } : verified);
}

async function sampleRuns(folder: string, options: VerifyCommandOptions, context: Context): Promise<Outcome> {
  const { io, colours } = context;
  checkOutputs(options, io.cwd);
  requireProtocol(folder, "verify");
  const built = hasService(folder) ? compileCached(folder).built() : undefined;
  // A service that runs on threads only has no components to simulate.
  if (built?.protocol.roles.length === 0 && testableIn(built).length > 0) return testPlainServices(built, context);
  const loaded = await loadProbedWorkloads(folder, io, options.workload);
  const stages = await withUsageErrors(() => verifyStages(listStages(loaded, options, context)));
  const counted = totalsOf(stages, options.workload === undefined ? loaded.workloads : []);
  const totals = {
    ...counted,
    ...(counted.reach && { reach: { ...counted.reach, branches: loaded.counter?.branches } }),
  };
  const refuted = stages.find(({ violations }) => violations.length > 0);
  const exercising = stages.find(({ coverage }) => comparedRuns(coverage) > 0);
  const unsettled = stages[0]?.verdict === "bound reached" ? stages[0] : undefined;
  const decisive = (refuted ?? unsettled ?? exercising ?? stages[0]) as VerifiedStage;
  const { name: workload, violations, coverage } = decisive;
  const { system, faults, clients } = decisive.options;
  const result = { ...totals, verdict: "counterexample", workload, violations, coverage, counterexample: null };

  if (violations[0] !== undefined) {
    const explained = explain(violations[0], decisive, folder, options, context);
    const command = commandFor(displayPath(folder, io.cwd), {
      ...options,
      ...(clients !== undefined && { clients }),
      ...(faults === true && { faults }),
      ...(workload !== loaded.workloads[0].name && { workload }),
    });
    const stale = loaded.compiled && findStaleBuild(loaded.compiled, loaded.inputs ?? []);
    const help = stale && [`note: ${stale.cause}`, `help: ${stale.help}`].map((line) => wrap(line, "", "      "));
    const details = [explained.text, help?.join("\n")].filter(Boolean).join("\n\n");
    const text = renderViolation(explained.violation, details, command, colours);
    return { text, result: { ...result, counterexample: explained.result }, failed: true };
  }
  const unstableRoute = options.seed === undefined ? checkRouting(folder, loaded, context) : undefined;
  if (unstableRoute !== undefined)
    return { text: renderUnstableRoute(unstableRoute, colours), result: { ...result, unstableRoute }, failed: true };

  const summary = { ...totals, coverage, further: stages.filter((stage) => stage !== decisive) };
  const failed = isInconclusive(summary);
  const reason = totals.unfinishedRuns > 0 ? "bound reached" : "nothing exercised";
  const text = renderVerification(summary, system.name, colours);
  const warnings = loaded.compiled && { diagnostics: diagnoseRecording(loaded.compiled), root: loaded.compiled.root };
  return { ...warnings, text, result: { ...result, verdict: failed ? reason : "refines" }, failed };
}

function listStages(
  { workloads, rewritten }: LoadedWorkloads,
  options: VerifyCommandOptions,
  { progress }: Context,
): readonly Stage[] {
  const { seed, clients, operations, partitions } = options;
  const settings = { rewritten, clients, operations, partitions, firstSeed: seed };
  let reported = performance.now();
  const stageOf = ({ name, system }: Workload, isFirst: boolean, faults = options.faults): Stage => {
    const seeds = seed === undefined ? Math.ceil(options.seeds * shareOf(name, isFirst, workloads)) : 1;
    const onProgress = ({ done }: VerifyProgress): void => {
      if (done % PROGRESS_STEP !== 0 && performance.now() < reported + PROGRESS_MILLISECONDS) return;
      reported = performance.now();
      progress(`${String(done)} of ${String(seeds)} runs (${name} workload) ...`);
    };
    return {
      name,
      options: { ...settings, system, faults, seeds, onProgress, maxSteps: isFirst ? undefined : MAX_STEPS },
    };
  };
  // A seed identifies one run of one workload.
  if (seed !== undefined) return [stageOf(workloads[0], true)];
  const stages = [
    ...workloads.map((workload, i) => stageOf(workload, i === 0)),
    ...workloads.filter(({ name }) => isRecorded(name)).map((workload) => exactReplay(workload, rewritten)),
  ];
  // A build gives generated clients faults, whatever run.ts says.
  const generated = workloads.find(({ name, system }) => name === "generated" && system.simulation?.faults === false);
  return generated === undefined || options.faults !== undefined
    ? stages
    : [...stages, stageOf(generated, false, true)];
}

/** Returns the number of a workload's runs for each of `--seeds`. */
function shareOf(name: WorkloadName, isFirst: boolean, workloads: readonly Workload[]): number {
  if (isFirst) return 1;
  if (isRecorded(name)) return 1 / 4 / workloads.filter((workload) => isRecorded(workload.name)).length;
  return name === "long" ? 1 / 100 : 1 / 4;
}

/** Shrinks a violation, renders it, and writes the files that the options ask for. */
function explain(violation: Violation, stage: Stage, folder: string, options: VerifyCommandOptions, context: Context) {
  const onShrink = ({ tried, budget, steps }: ShrinkProgress): void =>
    context.progress(
      `shrinking the counterexample: ${String(steps)} steps, ${String(tried)} of ${String(budget)} runs ...`,
    );
  const shrunk = shrinkIfRepeatable({ ...stage.options, budget: options.shrink, onShrink }, violation);
  const { system, rewritten } = stage.options;
  const report =
    shrunk && reportCounterexample({ folder, workload: stage.name, system, rewritten, ...shrunk }, options, context);
  if (report === undefined) {
    const headline = { seen: describeKind(violation) };
    return { violation: { ...asUnrepeatable(violation), headline }, text: "", result: null };
  }
  return { ...report, violation: { ...violation, ...report.problem } };
}

function checkRouting(
  folder: string,
  { source, rewritten }: LoadedWorkloads,
  { progress }: Context,
): UnstableRoute | undefined {
  const routes = Object.values(rewritten.routing.roles).flatMap(({ handlers }) => Object.values(handlers));
  if (source === undefined || routes.every(({ key }) => key === undefined)) return undefined;
  progress("loading the routing table again under another clock and seed ...");
  return findUnstableRoute(folder, source.spec, source.modules);
}

/** Returns the command that reproduces a run, without its `--seed`. */
function commandFor(folder: string, options: VerifyCommandOptions): string {
  const { faults, clients, operations, partitions, workload } = options;
  const settings = Object.entries({ workload, clients, operations, partitions });
  return [
    `riven verify ${folder}`,
    ...(faults === undefined ? [] : [faults ? "--faults" : "--no-faults"]),
    ...settings.flatMap(([name, value]) => (value === undefined ? [] : [`--${name} ${String(value)}`])),
  ].join(" ");
}

/** Progress is reported after this many runs, or after this time if runs are slow. */
const [PROGRESS_STEP, PROGRESS_MILLISECONDS] = [50, 2000];
