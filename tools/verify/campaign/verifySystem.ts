/**
 * The second judge of a rewrite, independent of the static analysis: runs the rewritten system in the simulator, and
 * finds for each run the run of the original that it is, or the reason why there is none.
 */
import { withHostTraps, type FaultOptions, type Flaws } from "../../simulator/index.ts";
import type { RewrittenSystem, SystemDefinition } from "../../../runtime/index.ts";
import { CoverageCounter, isIdle } from "./coverage.ts";
import { simulateAndVerify } from "./simulateAndVerify.ts";
import { planRuns } from "./plannedRun.ts";
import type { SchedulerName } from "../portfolio.ts";
import { ReachCounter } from "../reach.ts";
import type { Caveat, Coverage, SeedVerdict, Verification, Verdict, Violation } from "../verdict.ts";

export interface VerifyOptions {
  readonly system: SystemDefinition;
  /** Absent: the system is verified as its own rewrite. */
  readonly rewritten?: RewrittenSystem | undefined;
  /** How many seeds, from `firstSeed` on; 1,000 unless said. */
  readonly seeds?: number | undefined;
  /** 1 unless said. With `seeds: 1`, the seed of a violation shows it again. */
  readonly firstSeed?: number | undefined;
  /** Unless said, what the system's `simulation` says, and 2 unless it does. */
  readonly clients?: number | undefined;
  /** Of each client. Unless said, what the system's `simulation` says, and 4 unless it does. */
  readonly operations?: number | undefined;
  /**
   * Whether messages are lost, and nodes crash and come back; unless said, what the system's `simulation` says, and not
   * unless it does.
   */
  readonly faults?: FaultOptions | undefined;
  /** Who decides in each run; unless said, a portfolio: the seed says who. */
  readonly scheduler?: SchedulerName | "portfolio" | undefined;
  /** After so many steps a run is cut off when it has not come to rest; 100,000 unless said. */
  readonly maxSteps?: number | undefined;
  /** What the machinery does wrong. Tests have it caught. */
  readonly flaws?: Flaws | undefined;
  /** Of every partitioned component; what the routing table says unless said. */
  readonly partitions?: number | undefined;
  /** After so many violations no more seeds are tried; 1 unless said. */
  readonly stopAfter?: number | undefined;
  /** Whether to count in how many states the nodes were, which takes up to a quarter longer; not unless said. */
  readonly countStates?: boolean | undefined;
  /** No further seed is tried once the runs have taken this many steps together. @defaultValue Infinity */
  readonly budget?: number | undefined;
  /** No further seed is tried after this time. @defaultValue Infinity */
  readonly milliseconds?: number | undefined;
  /** No further seed is tried after this many runs with a runaway activation. @defaultValue 3 */
  readonly maxRunaways?: number | undefined;
  /** Called after each seed. */
  readonly onProgress?: ((progress: VerifyProgress) => void) | undefined;
}

export interface VerifyProgress {
  /** Seeds that have been tried, and how many there are. */
  readonly done: number;
  readonly seeds: number;
  readonly violations: number;
}

/** Each run that the watchdog interrupts takes seconds, so a protocol that keeps running away is given up. */
const MOST_RUNAWAYS = 3;
/** Constructing the nodes of a run costs about as much as this many steps, and counts against the budget. */
const SETUP_STEPS = 10;

/**
 * Verifies that a rewritten system refines the original, on so many simulated runs.
 *
 * @throws Error when the rewritten system does not fit the original.
 */
export function verifySystem(options: VerifyOptions): Verification {
  const count = options.seeds ?? 1000;
  const firstSeed = options.firstSeed ?? 1;
  const plan = planRuns(options);
  const { original } = plan;
  const counter = new CoverageCounter(plan.deployment, options.countStates === true);
  const reached = new ReachCounter(plan.deployment);
  const violations: Violation[] = [];
  const caveats: Caveat[] = [];
  const seeds: { seed: number; verdict: SeedVerdict }[] = [];
  let [runaways, steps] = [0, 0];

  const verifySeed = (seed: number): SeedVerdict => {
    const scheduler = plan.schedulerOf(seed);
    const outcome = simulateAndVerify(() => plan.planRun(seed).simulation, { original, states: counter.states });
    const { run, verdict, problem, caveat } = outcome;
    if (outcome.ranAway) runaways++;
    steps += SETUP_STEPS + (run?.steps ?? 0);
    if (problem !== undefined) violations.push({ ...problem, seed, scheduler, runs: seeds.length + 1 });
    if (
      caveat !== undefined &&
      !caveats.some(({ kind, handler }) => kind === caveat.kind && handler === caveat.handler)
    )
      caveats.push({ ...caveat, seed });
    if (run === undefined) return problem === undefined ? "idle" : "violated";
    if (!run.isQuiescent) {
      counter.addUnfinished(run, scheduler);
      return "unfinished";
    }
    const idle = verdict === undefined || isIdle(run);
    counter.add(run, scheduler, verdict ?? { conflictingActivations: 0, neededWitness: false }, idle);
    if (verdict !== undefined) reached.add(run);
    return problem !== undefined ? "violated" : idle ? "idle" : "refines";
  };

  const { stopAfter = 1, budget = Infinity, milliseconds = Infinity, maxRunaways = MOST_RUNAWAYS } = options;
  const deadline = performance.now() + milliseconds;
  const wantsMore = (): boolean => seeds.length < count && violations.length < stopAfter && steps < budget;
  withHostTraps(() => {
    while (wantsMore() && runaways < maxRunaways && performance.now() < deadline) {
      const seed = firstSeed + seeds.length;
      seeds.push({ seed, verdict: verifySeed(seed) });
      options.onProgress?.({ done: seeds.length, seeds: count, violations: violations.length });
    }
  });
  const { coverage } = counter;
  return {
    verdict: verdictOf(violations, coverage),
    violations,
    caveats,
    coverage,
    reach: reached.reach,
    endedEarly: wantsMore(),
    seeds,
  };
}

function verdictOf(violations: readonly Violation[], { runs, idleRuns, unfinishedRuns }: Coverage): Verdict {
  if (violations.length > 0) return "counterexample";
  if (unfinishedRuns > 0) return "bound reached";
  return runs === idleRuns ? "nothing exercised" : "refines";
}
