/** A recorded run together with the violation that it exhibits. */
import { type Activation, type SimulatedRun, withHostTraps } from "../../simulator/index.ts";
import type { Headline, Problem, Violation } from "../verdict.ts";
import type { VerifyOptions } from "../campaign/verifyOptions.ts";
import type { Diagram } from "./diagram/diagram.ts";
import { drawRun } from "./diagram/drawRun.ts";
import { describeKind } from "./observation/headline.ts";
import { observe } from "./observation/observe.ts";
import { RunReplayer, type RecordedRun, type RunSetup, type SystemUnderTest } from "./recordedRun.ts";
import { shrinkRun, stepsOf, type ShrinkOptions } from "./shrinkRun.ts";

export interface Counterexample extends RecordedRun {
  readonly problem: Problem;
}

export interface ShrunkCounterexample {
  readonly counterexample: Counterexample;
  readonly effort: ShrinkEffort;
}

export interface ShrinkEffort {
  /** The number of candidate runs. */
  readonly tried: number;
  /** The number of external events and fragments, before and after shrinking. */
  readonly stepsBefore: number;
  readonly stepsAfter: number;
}

export type ShrinkViolationOptions = VerifyOptions & ShrinkOptions;

/**
 * Shrinks the run of a violation to a small counterexample, if possible one that a client sees. The result is deterministic.
 *
 * @param options The options with which `verifySystem` found the violation, and a budget.
 * @throws Error if the run of the seed has no violation.
 * @example
 * ```ts
 * const [violation] = verifySystem({ system, rewritten }).violations;
 * const shrunk = violation && shrinkViolation({ system, rewritten, budget: 1000 }, violation);
 * ```
 */
export function shrinkViolation(
  options: ShrinkViolationOptions,
  { seed }: Pick<Violation, "seed">,
): ShrunkCounterexample {
  const shrunk = shrinkIfRepeatable(options, { seed });
  if (shrunk === undefined) throw new Error(`The run of seed ${String(seed)} has no violation.`);
  return shrunk;
}

/** Explains why a violation has no counterexample. */
export function asUnrepeatable(violation: Violation): Violation {
  return {
    ...violation,
    summary: `${violation.summary} The run could not be repeated, so some state outlives the nodes.`,
  };
}

/** Like {@link shrinkViolation}, but returns undefined if the run of the seed no longer fails. */
export function shrinkIfRepeatable(
  options: ShrinkViolationOptions,
  { seed }: Pick<Violation, "seed">,
): ShrunkCounterexample | undefined {
  const replayer = new RunReplayer(options);
  const failing = replayer.verify(replayer.setupOf(options, seed));
  if (failing.problem === undefined) return undefined;
  const { smallest, tried } = withHostTraps(() => shrinkRun(replayer, failing, options));
  const { setup, choices, problem, run } = smallest;
  return {
    counterexample: { setup, choices, problem: problem ?? failing.problem },
    effort: { tried, stepsBefore: stepsOf(failing.run), stepsAfter: stepsOf(run) },
  };
}

/** A replayed counterexample with its diagram. */
export interface ExplainedCounterexample {
  /** What the clients saw. */
  readonly headline: Headline;
  readonly problem: Problem;
  /** Undefined, like `diagram`, when a host call such as reading the clock aborted the run. */
  readonly run: SimulatedRun | undefined;
  readonly diagram: Diagram | undefined;
  /** The activations that the explanation mentions, by their numbers in the diagram. */
  readonly involved: ReadonlyMap<number, Activation>;
}

/**
 * Replays a counterexample and builds its diagram. Returns undefined if the run no longer fails.
 *
 * @throws Error if the setup does not match the system.
 * @example
 * ```ts
 * const { counterexample } = shrinkViolation({ system, rewritten, budget: 1000 }, violation);
 * console.log(explainCounterexample({ system, rewritten }, counterexample)?.problem.summary);
 * ```
 */
export function explainCounterexample(
  verified: SystemUnderTest,
  { setup, choices }: RecordedRun,
): ExplainedCounterexample | undefined {
  const replayer = new RunReplayer(verified);
  const outcome = replayer.verify(setup, choices);
  const { problem, run, evidence } = outcome;
  if (problem === undefined) return undefined;
  if (run === undefined)
    return { headline: { seen: describeKind(problem) }, problem, run, diagram: undefined, involved: new Map() };
  const original = replayer.original(setup);
  const title = `${verified.system.name}: ${problem.kind}`;
  const observation = observe(outcome, original);
  return { problem, run, ...drawRun({ title, run, original, problem, evidence, observation }) };
}

export interface ReplayOptions extends Pick<VerifyOptions, "system" | "rewritten">, RunSetup {
  /** The scheduler's choices for each concern, in order. Missing choices are 0. */
  readonly choices: Partial<RecordedRun["choices"]>;
}

export type ReplayVerdict =
  | { readonly verdict: "refines" }
  /** The run did not reach quiescence, so it was not checked. */
  | { readonly verdict: "bound reached" }
  | ({ readonly verdict: "counterexample" } & Pick<Problem, "kind" | "summary" | "trace">);

/**
 * Replays one recorded run and checks it against the original. Tests written by `riven verify --save-test` call this
 * function.
 *
 * @throws Error if the setup does not match the system.
 * @example
 * ```ts
 * const { setup, choices } = counterexample;
 * expect(replay({ system, rewritten, ...setup, choices })).toEqual({ verdict: "refines" });
 * ```
 */
export function replay({ system, rewritten, choices, ...setup }: ReplayOptions): ReplayVerdict {
  const { problem, run } = new RunReplayer({ system, rewritten }).verify(setup, choices);
  if (problem === undefined) return { verdict: run?.isQuiescent === false ? "bound reached" : "refines" };
  const { kind, summary, trace } = problem;
  return { verdict: "counterexample", kind, summary, trace };
}
