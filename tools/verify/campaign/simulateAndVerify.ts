/** Simulates one run of the rewritten system under the watchdog, and compares it with the original. */
import { allInvariants, type Deployment } from "../../../runtime/index.ts";
import { errorText } from "../../errorText.ts";
import {
  codeOf,
  HostCallError,
  isRunaway,
  notingPackageDraws,
  refusingPackageDraws,
  simulate,
  withHostTraps,
  withWatchdog,
  type SimulatedRun,
  type SimulationOptions,
} from "../../simulator/index.ts";
import { isRewritten } from "./coverage.ts";
import { findTimerBesideListener, findUnfiredTimer, packagesMayUseHost, suspectIsolation } from "./isolation.ts";
import { describeActivation } from "../describe.ts";
import type { Caveat, Problem } from "../verdict.ts";
import { verifyRun, type RunVerdict } from "../refinement/verifyRun.ts";
import type { Evidence } from "../refinement/evidence.ts";

export interface RunOutcome {
  /** Undefined when a host call, such as reading the clock, aborted the run. */
  readonly run: SimulatedRun | undefined;
  /** Undefined when the run was not compared with the original, or the comparison says nothing about the rewrite. */
  readonly verdict?: RunVerdict;
  readonly problem: Problem | undefined;
  /** Undefined when the problem was found before the activation order was built. */
  readonly evidence?: Evidence | undefined;
  readonly caveat?: Omit<Caveat, "seed"> | undefined;
  /** True if the watchdog ended an activation, which makes the run expensive to repeat. */
  readonly ranAway: boolean;
}

/** @param plan Creates the run's options with a fresh scheduler. It is called again if the watchdog repeats the run. */
export function simulateAndVerify(plan: () => SimulationOptions, original: Deployment): RunOutcome {
  const attempt = (): RunOutcome => attemptRun(plan, original);
  const { result: first, hasDrawn } = notingPackageDraws(attempt);
  if (!hasDrawn || first.problem === undefined || repeats(first, attempt)) return first;
  // A result depends on what a package has drawn. The refusal names that call.
  return refusingPackageDraws(attempt);
}

function repeats(first: RunOutcome, attempt: () => RunOutcome): boolean {
  const isSame = ({ run, problem }: RunOutcome): boolean =>
    run?.hash === first.run?.hash && problem?.summary === first.problem?.summary;
  return isSame(attempt()) && isSame(attempt());
}

function attemptRun(plan: () => SimulationOptions, original: Deployment): RunOutcome {
  try {
    const isLong = original.system.generated?.style === "long";
    return withHostTraps(() => withWatchdog(() => compare(simulate(plan()), original), original, isLong));
  } catch (error) {
    if (!(error instanceof HostCallError)) throw error;
    const { site, call } = error;
    const { deployment } = plan();
    // A role that runs as written makes the same call in the original, so the rewrite is not at fault.
    const runsAsWritten = site !== undefined && deployment.rewritten && !isRewritten(deployment, site);
    if (site !== undefined && (runsAsWritten || packagesMayUseHost(deployment.schema, site.role))) {
      const handler = `${site.role}.${site.handler}`;
      const summary = `${handler} calls ${call}, which a simulation cannot reproduce.`;
      return { run: undefined, problem: undefined, caveat: { kind: "host call", handler, summary }, ranAway: false };
    }
    return { run: undefined, problem: { kind: "crash", summary: error.message, trace: [] }, ranAway: false };
  }
}

/**
 * Like {@link simulateAndVerify}, but makes the processes share their modules from now on if separate copies fail or
 * differ. After `const BOOT = Date.now()`, not even the original would match its own replay.
 */
export function verifyRepeatably(plan: () => SimulationOptions, original: Deployment): RunOutcome {
  const code = codeOf(original);
  const attempt = (): RunOutcome => simulateAndVerify(plan, original);
  if (code?.reload === undefined) return attempt();
  let summary = "Two loads behave differently, as they do after drawing a random value or reading the clock.";
  try {
    const first = attempt();
    if (first.problem === undefined || repeats(first, attempt)) return first;
  } catch (error) {
    summary = errorText(error);
  }
  code.reload = undefined;
  return { run: undefined, problem: undefined, caveat: { kind: "loading", handler: "", summary }, ranAway: false };
}

function compare(run: SimulatedRun, original: Deployment): RunOutcome {
  const inRewritten = run.activations.find(({ fragments }) => fragments.some(ranAwayIn));
  const ranAway = inRewritten !== undefined;
  const timer = findTimerBesideListener(run);
  if (timer !== undefined) return { run, problem: timer, ranAway };
  if (!run.isQuiescent && run.violation === undefined) return { run, problem: undefined, ranAway };
  const attempts: Evidence[] = [];
  // Invariants and assumptions describe the author's clients. Generated clients send whatever the types allow.
  const isGenerated = original.system.generated !== undefined;
  const verdict = verifyRun(run, original, isGenerated ? [] : allInvariants(original.system), attempts);
  const { problem } = verdict;
  const replayed = attempts.flatMap((attempt) => (attempt.kind === "replay" ? [...attempt.steps] : []));
  const [unbounded] = replayed.find(([, step]) => ranAwayIn(step)) ?? [];
  if (unbounded !== undefined) {
    const handler = `${unbounded.node.role}.${unbounded.handler}`;
    const summary = describeActivation(run, unbounded, undefined, Infinity);
    return { run, problem: undefined, caveat: { kind: "runaway", handler, summary }, ranAway: true };
  }
  // A runaway may stop its instance, after which the run says nothing unless the original has ended that activation.
  // It cannot have caused a mismatch of an earlier activation, at which the replay has ended.
  const positionOf = (activation: unknown): number => run.activations.findIndex((other) => other === activation);
  const isEarlier = problem?.kind === "replay mismatch" && positionOf(replayed.at(-1)?.[0]) < positionOf(inRewritten);
  const isUnexplained = !isEarlier && !replayed.some(([activation]) => activation === inRewritten);
  if (ranAway && problem !== undefined && isUnexplained) return { run: undefined, problem: undefined, ranAway };
  if (isGenerated && problem?.kind === "assumption") {
    const caveat = { kind: "assumption", handler: problem.handler ?? "", summary: problem.summary } as const;
    return { run, problem: undefined, caveat, ranAway };
  }
  // An invariant fails in a replay that has matched the run.
  const summary = problem?.kind === "invariant" ? undefined : problem?.summary;
  const evidence = attempts.find((attempt) => attempt.problem?.summary === summary) ?? attempts[0];
  const explained = problem && suspectIsolation(problem, original.schema);
  return { run, verdict, problem: explained, evidence, caveat: findUnfiredTimer(run), ranAway };
}

function ranAwayIn({ failure }: { readonly failure: { readonly error: unknown } | undefined }): boolean {
  return isRunaway(failure?.error);
}
