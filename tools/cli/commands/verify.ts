import { Option, type Command } from "commander";
import type { RewrittenSystem } from "../../../runtime/index.ts";
import { findUnstableRoute } from "../../build/verifyOutput.ts";
import type { UnstableRoute } from "../../verify/worker/routingStability.ts";
import {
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
import { existingFolder, shown } from "../folder.ts";
import { loadRewritten, loadWorkloads, type ProtocolSource } from "../loadModules.ts";
import { UsageError, theUsersErrors } from "../../usageError.ts";
import { MAX_CLIENTS, MAX_OPERATIONS, MAX_PARTITIONS, wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";
import { checkOutputs, type OutputOptions } from "../verify/outputs.ts";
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
  readonly faults?: boolean;
  readonly scheduler?: SchedulerName;
  readonly exact?: true;
  readonly crashes?: number;
  readonly seconds: number;
  readonly shrink: number;
  readonly replay?: string;
}

/** What a kept run has already. */
const NOT_WITH_REPLAY = [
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

/** What is of single runs. */
const NOT_WITH_EXACT = ["seeds", "seed", "faults", "scheduler", "shrink", "save", "saveTest", "svg"];

export function declareVerify(program: Command, run: Run): void {
  withSharedOptions(program.command("verify"))
    .summary("check the rewritten protocol against the original, by running both")
    .description(
      "Runs the rewritten protocol in a simulator that delivers messages in any order, and replays the original against " +
        "each run. It takes nothing from the analysis: it is a second, independent judge. What it finds it makes as small " +
        "as it can, and shows beside what the original does.",
    )
    .argument(
      "[folder]",
      "the folder of the protocol; unless said, the working directory, or what the --replay file says",
    )
    .option(
      "--seeds <n>",
      "how many runs of the first workload; each other one gets a quarter as many",
      wholeNumber(1),
      1000,
    )
    .addOption(
      new Option(
        "--workload <name>",
        "use only these clients: those of run.ts, generated ones, or generated ones with boundary values (default: all)",
      ).choices(WORKLOADS),
    )
    .addOption(
      new Option("--seed <n>", "only the run of this seed, such as that of a violation")
        .argParser(wholeNumber(0))
        .conflicts("seeds"),
    )
    .option("--clients <n>", "how many clients; what run.ts says unless said", wholeNumber(1, MAX_CLIENTS))
    .option(
      "--operations <n>",
      "operations of each client; what run.ts says unless said",
      wholeNumber(1, MAX_OPERATIONS),
    )
    .option("--partitions <n>", "partitions of every partitioned component", wholeNumber(1, MAX_PARTITIONS))
    .option(
      "--faults",
      "lose messages, and crash nodes, or parts of them, which then come back; what run.ts says unless said",
    )
    .option("--no-faults", "nothing of the kind")
    .addOption(
      new Option("--scheduler <name>", "who decides in every run; unless said, each of them in turn").choices(
        SCHEDULERS,
      ),
    )
    .addOption(
      new Option("--exact", "all schedules of small configurations, instead of many of large ones").conflicts(
        NOT_WITH_EXACT,
      ),
    )
    .option("--crashes <n>", "with --exact: how often nodes may crash and come back", wholeNumber(0, MOST_CRASHES))
    .option("--seconds <n>", "with --exact: how long it may take", wholeNumber(1), 60)
    .option("--shrink <n>", "how many runs may be spent on making a counterexample small", wholeNumber(0), 1000)
    .option("--save <file>", "write the counterexample to a file that --replay reads")
    .option("--save-test <file>", "write a Jest test that fails as long as the counterexample does")
    .option("--svg <file>", "write a picture of both runs")
    .addOption(new Option("--replay <file>", "show a counterexample that was saved").conflicts(NOT_WITH_REPLAY))
    .addHelpText("after", EXAMPLES)
    .action((folder: string | undefined, options: VerifyCommandOptions, command: Command) =>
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
    if (command.getOptionValueSource(option) === "cli") throw new UsageError(`--${option} is for --exact.`);
}

const EXAMPLES = `
Examples:
  riven verify samples/voting
  riven verify samples/voting --seed 17
  riven verify samples/voting --workload boundary
  riven verify samples/twopc --faults --seeds 5000
  riven verify samples/voting --exact --clients 2 --operations 1
  riven verify samples/voting --save lost-vote.json --svg lost-vote.svg
  riven verify --replay lost-vote.json --save-test lost-vote.test.ts

A counterexample is written only when asked for, and only when there is one.`;

async function verify(folder: string, options: VerifyCommandOptions, context: Context): Promise<Outcome> {
  const { io, colours, progress } = context;
  checkOutputs(options, io.cwd);
  const path = existingFolder(folder, io.cwd);
  const { workloads, source } = await loadWorkloads(path, io, options.workload);
  const rewritten = await loadRewritten(path, io);
  const [first, ...others] = workloads;
  const { seed, clients, operations, partitions, faults, scheduler } = options;
  const settings = { rewritten, clients, operations, partitions, faults, scheduler };
  const verifyWith = ({ name, system }: Workload): Promise<VerifiedWorkload> =>
    theUsersErrors(() => ({
      name,
      system,
      ...verifySystem({
        ...settings,
        system,
        countStates: name === first.name,
        ...(name !== first.name && { maxSteps: FURTHER_STEPS }),
        ...(seed === undefined
          ? { seeds: name === first.name ? options.seeds : Math.ceil(options.seeds / 4) }
          : { seeds: 1, firstSeed: seed }),
        onProgress: ({ done, seeds }) => {
          if (done % PROGRESS_STEP === 0) progress(`${String(done)} of ${String(seeds)} runs (${name} workload) ...`);
        },
      }),
    }));

  const primary = await verifyWith(first);
  const verified = [primary];
  // A seed names one run of one workload.
  for (const workload of seed === undefined ? others : []) {
    if (verified.some(({ violations }) => violations.length > 0)) break;
    verified.push(await verifyWith(workload));
  }
  const refuted = verified.find(({ violations }) => violations.length > 0);
  const { verdict, violations, coverage, name: workload, system } = refuted ?? primary;
  const [violation] = violations;
  const report =
    violation && explain(violation, { ...settings, system }, { ...options, folder: path, workload }, context);
  const explained = violation && report ? [{ ...violation, ...inShort(report.problem) }] : violations;
  const unstable =
    refuted === undefined && seed === undefined ? checkRouting(path, source, rewritten, context) : undefined;
  const reach = verified.map((one) => one.reach).reduce(mergeReach);
  const caveats = verified
    .flatMap((one) => one.caveats)
    .filter(
      (caveat, i, all) =>
        all.findIndex(({ kind, handler }) => kind === caveat.kind && handler === caveat.handler) === i,
    );
  const command = commandFor(shown(path, io.cwd), { ...options, ...(workload !== first.name && { workload }) });
  const further = verified.slice(1);
  return {
    diagnostics: [],
    root: io.cwd,
    text:
      unstable === undefined
        ? renderVerification(
            { verdict, violations: explained, coverage, reach, caveats, further },
            system.name,
            command,
            colours,
            report?.text,
          )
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
      workloads: verified.map((one) => ({ name: one.name, verdict: one.verdict, runs: one.coverage.runs })),
    },
    failed: verdict !== "refines" || unstable !== undefined || reach.rejected !== undefined,
  };
}

type VerifiedWorkload = Workload & Verification;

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
          `making the counterexample smaller: ${String(steps)} steps, ${String(tried)} of ${String(budget)} runs ...`,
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

/** Why a cycle is one stands beside the diagram, by the numbers in it. */
function inShort(problem: Problem): Problem {
  return problem.kind === "cycle" ? { ...problem, trace: [] } : problem;
}

/** The command that shows a run again, less its seed. */
function commandFor(folder: string, options: VerifyCommandOptions): string {
  const { faults, clients, operations, partitions, scheduler, workload } = options;
  const settings = Object.entries({ workload, clients, operations, partitions, scheduler });
  return [
    `riven verify ${folder}`,
    ...(faults === undefined ? [] : [faults ? "--faults" : "--no-faults"]),
    ...settings.flatMap(([name, value]) => (value === undefined ? [] : [`--${name} ${String(value)}`])),
  ].join(" ");
}

const PROGRESS_STEP = 50;
/** Generated clients may provoke endless exchanges. Beside another workload, such runs are cut off early. */
const FURTHER_STEPS = 6000;
/** More take longer than anybody waits. */
const MOST_CRASHES = 10;
