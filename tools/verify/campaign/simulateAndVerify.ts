/** Simulates one run of the rewritten system under the watchdog, and compares it with the original. */
import { allInvariants, type Deployment } from "../../../runtime/index.ts";
import {
  HostCallError,
  isRunaway,
  simulate,
  withHostTraps,
  withWatchdog,
  type Activation,
  type SimulatedRun,
  type SimulationOptions,
} from "../../simulator/index.ts";
import { isRewritten } from "./coverage.ts";
import { describeActivation } from "../describe.ts";
import type { DistinctStates } from "../refinement/distinctStates.ts";
import type { VerifierObserver } from "../refinement/verifierObserver.ts";
import type { Caveat, Problem } from "../verdict.ts";
import { verifyRun, type RunVerdict } from "../refinement/verifyRun.ts";

export interface RunOutcome {
  /** Undefined when a host call, such as reading the clock, aborted the run. */
  readonly run: SimulatedRun | undefined;
  /** Undefined when the run was not compared with the original, or the comparison says nothing about the rewrite. */
  readonly verdict?: RunVerdict;
  readonly problem: Problem | undefined;
  readonly caveat?: Omit<Caveat, "seed">;
  /** True if the watchdog ended an activation, which makes the run expensive to repeat. */
  readonly ranAway: boolean;
}

export interface SimulateAndVerifyOptions {
  readonly original: Deployment;
  readonly observer?: VerifierObserver | undefined;
  readonly states?: DistinctStates | undefined;
}

/** @param plan Creates the run's options with a fresh scheduler. It is called again if the watchdog repeats the run. */
export function simulateAndVerify(plan: () => SimulationOptions, options: SimulateAndVerifyOptions): RunOutcome {
  try {
    return withHostTraps(() => withWatchdog(() => compare(simulate(plan()), options), options.original));
  } catch (error) {
    if (!(error instanceof HostCallError)) throw error;
    const { site, call } = error;
    const { deployment } = plan();
    // A role that runs as written makes the same call in the original, so the rewrite is not at fault.
    if (site !== undefined && deployment.rewritten && !isRewritten(deployment, site)) {
      const handler = `${site.role}.${site.handler}`;
      const summary = `${handler} calls ${call}, which a simulation cannot reproduce.`;
      return { run: undefined, problem: undefined, caveat: { kind: "host call", handler, summary }, ranAway: false };
    }
    return { run: undefined, problem: { kind: "crash", summary: error.message, trace: [] }, ranAway: false };
  }
}

function compare(run: SimulatedRun, { original, observer, states }: SimulateAndVerifyOptions): RunOutcome {
  const inRewritten = run.activations.find(({ fragments }) => fragments.some(ranAwayIn));
  const ranAway = inRewritten !== undefined;
  if (!run.isQuiescent && run.violation === undefined) return { run, problem: undefined, ranAway };
  const inOriginal: Activation[] = [];
  const watching: VerifierObserver = {
    ...forwardTo(observer),
    onStep(activation, step) {
      if (ranAwayIn(step)) inOriginal.push(activation);
      observer?.onStep(activation, step);
    },
  };
  // Invariants and assumptions describe the author's clients. Generated clients send whatever the types allow.
  const isGenerated = original.system.generated !== undefined;
  const verdict = verifyRun(run, original, isGenerated ? [] : allInvariants(original.system), watching, states);
  const { problem } = verdict;
  const [unbounded] = inOriginal;
  if (unbounded !== undefined) {
    const handler = `${unbounded.node.role}.${unbounded.handler}`;
    const summary = describeActivation(run, unbounded, undefined, Infinity);
    return { run, problem: undefined, caveat: { kind: "runaway", handler, summary }, ranAway: true };
  }
  if (isGenerated && problem?.kind === "assumption") {
    const caveat = { kind: "assumption", handler: problem.handler ?? "", summary: problem.summary } as const;
    return { run, problem: undefined, caveat, ranAway };
  }
  return { run, verdict, problem, ranAway };
}

function ranAwayIn({ failure }: { readonly failure: { readonly error: unknown } | undefined }): boolean {
  return isRunaway(failure?.error);
}

function forwardTo(observer: VerifierObserver | undefined): VerifierObserver {
  return {
    onCycle: (...args) => observer?.onCycle(...args),
    onReplay: (actions) => observer?.onReplay(actions),
    onStep: (activation, step) => observer?.onStep(activation, step),
    onDifference: (difference) => observer?.onDifference(difference),
    onEnd: () => observer?.onEnd(),
    onReplayed: (problem) => observer?.onReplayed(problem),
  };
}
