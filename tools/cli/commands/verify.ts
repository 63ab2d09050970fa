import { Option, type Command } from "commander";
import type { RewrittenSystem } from "../../../runtime/index.ts";
import { findUnstableRoute } from "../../build/verifyOutput.ts";
import type { UnstableRoute } from "../../verify/worker/routingStability.ts";
import {
  skipsInvariants,
  SCHEDULERS,
  mergeReach,
  shrinkViolation,
  verifySystem,
  WORKLOADS,
  type SchedulerName,
  type Problem,
  type Verification,
  type VerifyOptions,
  type Violation,
  type Workload,
  type WorkloadName,
} from "../../verify/index.ts";
import { withSharedOptions, type Context, type Run } from "../context.ts";
import { existingFolder, displayPath } from "../folder.ts";
import { loadProbedWorkloads, type ProtocolSource } from "../loadModules.ts";
import { UsageError, withUsageErrors } from "../../usageError.ts";
import { MAX_CLIENTS, MAX_OPERATIONS, MAX_PARTITIONS, wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";
import { checkOutputs, type OutputOptions } from "../verify/outputs.ts";
import { SKIPPED_INVARIANTS } from "../verify/renderReach.ts";
import { renderUnstableRoute, renderVerification } from "../verify/renderVerification.ts";
import { replayFile } from "../verify/replayFile.ts";
import { reportCounterexample, type Report } from "../verify/reportCounterexample.ts";
import { runExactVerification } from "../verify/verifyExactly.ts";

interface VerifyCommandOptions extends OutputOptions {
  readonly seeds: number;
  readonly seed?: number;
  readonly workload?: WorkloadName;
  readonly clients?: number;
  readonly operations?: number;
  readonly partitions?: number;
  readonly faults?: boolean | undefined;
  readonly scheduler?: SchedulerName;
  readonly exact?: true;
  readonly crashes?: number;
  readonly seconds: number;
  readonly shrink: number;
  readonly replay?: string;
}

/** A saved counterexample already determines these options. */
const CONFLICTS_WITH_REPLAY = [
  "workload",
  "seeds",
  "seed",
  "clients",
  "operations",
  "partitions",
  "faults",
  "scheduler",
  "shrink",
  "exact",
  "crashes",
  "seconds",
];

/** These options apply only to sampled runs. */
const CONFLICTS_WITH_EXACT = ["seeds", "seed", "faults", "scheduler", "shrink", "save", "saveTest", "svg"];

export function declare(command: Command, run: Run): void {
  withSharedOptions(command)
    .description(
      "Runs the rewritten protocol in a simulator that delivers messages in any order, and replays the original against " +
        "each run to check refinement. The verifier is independent of the static analysis. It shrinks a counterexample " +
        "and shows it beside the original's run.",
    )
    .argument(
      "[folder]",
      "the protocol's folder (default: the working directory, or the folder that the --replay file names)",
    )
    .option("--seeds <n>", "number of runs of the first workload; the others get fewer", wholeNumber(1), 1000)
    .addOption(
      new Option(
        "--workload <name>",
        "use only these clients: those of run.ts, or generated ones with ordinary values, boundary values or long runs (default: all)",
      ).choices(WORKLOADS),
    )
    .addOption(
      new Option("--seed <n>", "run only this seed, for example to reproduce a violation")
        .argParser(wholeNumber(0))
        .conflicts("seeds"),
    )
    .option("--clients <n>", "number of clients (default: from run.ts)", wholeNumber(1, MAX_CLIENTS))
    .option("--operations <n>", "operations per client (default: from run.ts)", wholeNumber(1, MAX_OPERATIONS))
    .option(
      "--partitions <n>",
      "partitions per partitioned component (default: from the plan)",
      wholeNumber(1, MAX_PARTITIONS),
    )
    .option("--faults", "inject message loss, crashes and restarts (default: from run.ts)")
    .option("--no-faults", "inject no faults")
    .addOption(
      new Option("--scheduler <name>", "use this scheduler for every run (default: a portfolio)")
        .choices(SCHEDULERS)
        .hideHelp(),
    )
    .addOption(
      new Option("--exact", "model check small configurations instead of sampling schedules").conflicts(
        CONFLICTS_WITH_EXACT,
      ),
    )
    .option("--crashes <n>", "with --exact: maximum number of node crashes and restarts", wholeNumber(0, MAX_CRASHES))
    .option("--seconds <n>", "with --exact: time limit in seconds", wholeNumber(1), 60)
    .addOption(
      new Option("--shrink <n>", "maximum number of runs for shrinking a counterexample")
        .argParser(wholeNumber(0))
        .default(1000)
        .hideHelp(),
    )
    .option("--save <file>", "write the counterexample to a file that --replay reads")
    .option("--save-test <file>", "write a Jest test that fails while the counterexample reproduces")
    .option("--svg <file>", "write a diagram of both runs")
    .addOption(new Option("--replay <file>", "replay a saved counterexample").conflicts(CONFLICTS_WITH_REPLAY))
    .addHelpText("after", EXAMPLES)
    .action((folder: string | undefined, options: VerifyCommandOptions) =>
      run(command, (context) => {
        if (options.exact !== true) checkOnlyWithExact(command);
        return options.replay !== undefined
          ? replayFile(options.replay, folder, options, context)
          : options.exact === true
            ? runExactVerification(folder ?? ".", options, context)
            : verify(folder ?? ".", options, context);
      }),
    );
}

function checkOnlyWithExact(command: Command): void {
  for (const option of ["crashes", "seconds"])
    if (command.getOptionValueSource(option) === "cli") throw new UsageError(`--${option} requires --exact.`);
}

const EXAMPLES = `
Examples:
  riven verify voting
  riven verify voting --seed 17
  riven verify voting --workload boundary
  riven verify twopc --faults --seeds 5000
  riven verify voting --exact --clients 2 --operations 1
  riven verify voting --save lost-vote.json --svg lost-vote.svg
  riven verify --replay lost-vote.json --save-test lost-vote.test.ts

--save, --save-test and --svg write a file only if there is a counterexample.`;

async function verify(folder: string, options: VerifyCommandOptions, context: Context): Promise<Outcome> {
  const { io, colours, progress } = context;
  checkOutputs(options, io.cwd);
  const path = existingFolder(folder, io.cwd);
  const { workloads, source, rewritten, counter } = await loadProbedWorkloads(path, io, options.workload);
  const [first, ...others] = workloads;
  const { seed, clients, operations, partitions, faults, scheduler } = options;
  const settings = { rewritten, clients, operations, partitions, faults, scheduler };
  const verified: VerifiedWorkload[] = [];
  let reported = performance.now();
  const verifyWith = ({ name, system }: Workload, withFaults = faults): Promise<VerifiedWorkload> =>
    withUsageErrors(() => ({
      name,
      system,
      faults: withFaults,
      ...verifySystem({
        ...settings,
        faults: withFaults,
        system,
        ...(verified.length > 0 && { maxSteps: FURTHER_STEPS }),
        ...(seed === undefined
          ? { seeds: Math.ceil(options.seeds * shareOf(name, verified.length === 0)) }
          : { seeds: 1, firstSeed: seed }),
        onProgress: ({ done, seeds }) => {
          if (done % PROGRESS_STEP !== 0 && performance.now() < reported + PROGRESS_MILLISECONDS) return;
          reported = performance.now();
          progress(`${String(done)} of ${String(seeds)} runs (${name} workload) ...`);
        },
      }),
    }));

  const primary = await verifyWith(first);
  verified.push(primary);
  // A seed identifies one run of one workload.
  const continues = (): boolean => seed === undefined && verified.every(({ violations }) => violations.length === 0);
  for (const workload of others) if (continues()) verified.push(await verifyWith(workload));
  // A build gives generated clients faults, whatever run.ts says.
  const generated = workloads.find(({ name, system }) => name === "generated" && system.simulation?.faults === false);
  if (generated !== undefined && faults === undefined && continues()) verified.push(await verifyWith(generated, true));
  const refuted = verified.find(({ violations }) => violations.length > 0);
  const exercising =
    primary.verdict === "nothing exercised" ? verified.find((one) => one.verdict === "refines") : undefined;
  const decisive = refuted ?? exercising ?? primary;
  const { verdict, violations, coverage, name: workload, system } = decisive;
  const [violation] = violations;
  const report =
    violation &&
    explain(
      violation,
      { ...settings, system, faults: decisive.faults },
      { ...options, folder: path, workload },
      context,
    );
  const explained = violation && report ? [{ ...violation, ...withoutCycleTrace(report.problem) }] : violations;
  const unstable =
    refuted === undefined && seed === undefined ? checkRouting(path, source, rewritten, context) : undefined;
  const reach = { ...verified.map((one) => one.reach).reduce(mergeReach), branches: counter?.branches };
  const caveats = verified
    .flatMap((one) => one.caveats)
    .filter(
      (caveat, i, all) =>
        all.findIndex(({ kind, handler }) => kind === caveat.kind && handler === caveat.handler) === i,
    );
  const isUnchecked = verdict === "refines" && options.workload === undefined && skipsInvariants(workloads);
  const command = commandFor(displayPath(path, io.cwd), {
    ...options,
    faults: decisive.faults,
    ...(workload !== first.name && { workload }),
  });
  const further = verified.filter((one) => one !== decisive);
  const endedEarly = verified.some((one) => one.endedEarly);
  return {
    diagnostics: [],
    root: io.cwd,
    text:
      unstable === undefined
        ? renderVerification(
            { verdict, violations: explained, coverage, reach, caveats, endedEarly, further },
            system.name,
            command,
            colours,
            report?.text,
          ) + (isUnchecked ? `\n${SKIPPED_INVARIANTS}` : "")
        : renderUnstableRoute(unstable, colours),
    result: {
      verdict: unstable === undefined ? verdict : "counterexample",
      workload,
      violations,
      coverage,
      counterexample: report?.result ?? null,
      unstableRoute: unstable ?? null,
      reach,
      caveats,
      endedEarly,
      workloads: verified.map((one) => ({ name: one.name, verdict: one.verdict, runs: one.coverage.runs })),
    },
    failed: verdict !== "refines" || unstable !== undefined || reach.rejected !== undefined,
  };
}

type VerifiedWorkload = Workload & Verification & Pick<VerifyCommandOptions, "faults">;

/** Returns the number of a workload's runs for each of `--seeds`. */
function shareOf(name: WorkloadName, isFirst: boolean): number {
  if (isFirst) return 1;
  return name === "long" ? 1 / 100 : 1 / 4;
}

/** Shrinks a violation, renders it, and writes the files that the options ask for. */
function explain(
  violation: Violation,
  verified: VerifyOptions & { readonly rewritten: RewrittenSystem },
  options: VerifyCommandOptions & { readonly folder: string; readonly workload: WorkloadName },
  context: Context,
): Report | undefined {
  const shrunk = shrinkViolation(
    {
      ...verified,
      budget: options.shrink,
      onShrink: ({ tried, budget, steps }) =>
        context.progress(
          `shrinking the counterexample: ${String(steps)} steps, ${String(tried)} of ${String(budget)} runs ...`,
        ),
    },
    violation,
  );
  return reportCounterexample(
    { ...options, system: verified.system, rewritten: verified.rewritten, ...shrunk },
    context,
  );
}

function checkRouting(
  folder: string,
  source: ProtocolSource | undefined,
  { routing }: RewrittenSystem,
  { progress }: Context,
): UnstableRoute | undefined {
  const routes = Object.values(routing.roles).flatMap(({ handlers }) => Object.values(handlers));
  if (source === undefined || routes.every(({ key }) => key === undefined)) return undefined;
  progress("loading the routing table again under another clock and seed ...");
  return findUnstableRoute(folder, source.spec, source.modules);
}

/** Drops the trace of a cycle, because the diagram already explains each edge. */
function withoutCycleTrace(problem: Problem): Problem {
  return problem.kind === "cycle" ? { ...problem, trace: [] } : problem;
}

/** Returns the command that reproduces a run, without its `--seed`. */
function commandFor(folder: string, options: VerifyCommandOptions): string {
  const { faults, clients, operations, partitions, scheduler, workload } = options;
  const settings = Object.entries({ workload, clients, operations, partitions, scheduler });
  return [
    `riven verify ${folder}`,
    ...(faults === undefined ? [] : [faults ? "--faults" : "--no-faults"]),
    ...settings.flatMap(([name, value]) => (value === undefined ? [] : [`--${name} ${String(value)}`])),
  ].join(" ");
}

/** Progress is reported after this many runs, or after this time if runs are slow. */
const [PROGRESS_STEP, PROGRESS_MILLISECONDS] = [50, 2000];
/** The step limit for workloads after the first. Generated clients may provoke endless exchanges. */
const FURTHER_STEPS = 6000;
/** With more crashes, the state space is too large to explore. */
const MAX_CRASHES = 10;
