/**
 * The verifier, which is independent of the static analysis. It simulates the rewritten system and, for each run,
 * either constructs a witness (a run of the original with the same history) or reports a violation.
 */
import { codeOf, withHostTraps } from "../../simulator/index.ts";
import { CoverageCounter, isIdle } from "./coverage.ts";
import { findUntestedIsolation } from "./isolation.ts";
import { verifyRepeatably } from "./simulateAndVerify.ts";
import { planRuns } from "./plannedRun.ts";
import { ReachCounter } from "../reach.ts";
import {
  type Caveat,
  type Coverage,
  type Verification,
  type Verdict,
  type Violation,
  distinctCaveats,
} from "../verdict.ts";
import type { VerifyOptions } from "./verifyOptions.ts";

/** Each run that the watchdog interrupts takes seconds, so verification stops after a few. */
const MAX_RUNAWAYS = 3;
/** Constructing the nodes of a run costs about as much as this many steps, and counts against the budget. */
const SETUP_STEPS = 10;
/** Likewise for loading the modules of one process. */
const LOADING_STEPS = 20;

/**
 * Checks that a rewritten system refines the original in a series of simulated runs. This is what `riven verify` runs.
 *
 * @throws Error if the rewritten system does not match the original's roles.
 * @example
 * ```ts
 * import system from "./run.ts";
 * import rewritten from "./rewritten/index.ts";
 *
 * const { verdict, violations } = verifySystem({ system, rewritten, seeds: 200, faults: true });
 * if (verdict !== "refines") console.log(verdict, violations[0]?.summary);
 * ```
 */
export function verifySystem(options: VerifyOptions): Verification {
  const count = options.seeds ?? 1000;
  const firstSeed = options.firstSeed ?? 1;
  let plan = planRuns(options);
  const counter = new CoverageCounter(plan.deployment);
  const reached = new ReachCounter(plan.deployment);
  const violations: Violation[] = [];
  const caveats: Caveat[] = [];
  let done = 0;
  let [runaways, steps] = [0, 0];

  const verifySeed = (seed: number): void => {
    const outcome = verifyRepeatably(() => plan.planRun(seed), plan.original);
    const { run, verdict, problem, caveat } = outcome;
    if (outcome.ranAway) runaways++;
    steps += SETUP_STEPS + (run?.steps ?? 0);
    if (codeOf(options)?.reload !== undefined) steps += LOADING_STEPS * plan.deployment.instances.length;
    if (problem !== undefined) violations.push({ ...problem, seed, runs: done + 1 });
    if (caveat !== undefined) caveats.push({ ...caveat, seed });
    if (caveat?.kind === "loading") {
      plan = planRuns(options); // a node remembers the initial state of its first copy
      return verifySeed(seed);
    }
    if (run === undefined) return;
    if (!run.isQuiescent && run.violation === undefined) return counter.addUnfinished(run);
    const idle = verdict === undefined || isIdle(run);
    counter.add(run, verdict, idle);
    if (verdict !== undefined) reached.add(run);
  };

  const { stopAfter = 1, budget = Infinity, milliseconds = Infinity, maxRunaways = MAX_RUNAWAYS } = options;
  const deadline = performance.now() + milliseconds;
  const wantsMore = (): boolean => done < count && violations.length < stopAfter && steps < budget;
  withHostTraps(() => {
    while (wantsMore() && runaways < maxRunaways && performance.now() < deadline) {
      const seed = firstSeed + done;
      verifySeed(seed);
      done++;
      options.onProgress?.({ done, seeds: count, violations: violations.length });
    }
  });
  const untested = findUntestedIsolation(plan.original.schema, codeOf(options));
  if (untested !== undefined) caveats.push({ ...untested, seed: firstSeed });
  const { coverage } = counter;
  return {
    verdict: verdictOf(violations, coverage),
    violations,
    caveats: distinctCaveats(caveats),
    coverage,
    reach: reached.reach,
    endedEarly: wantsMore(),
  };
}

function verdictOf(violations: readonly Violation[], { runs, idleRuns, unfinishedRuns }: Coverage): Verdict {
  if (violations.length > 0) return "counterexample";
  if (unfinishedRuns > 0) return "bound reached";
  return runs === idleRuns ? "nothing exercised" : "refines";
}
