/** An explicit-state model checker for original and rewritten systems. */
import {
  deploy,
  type Deployment,
  type ExternalEvent,
  historyInvariants,
  type Invariant,
  type RewrittenSystem,
  type SnapshotInvariant,
  snapshotInvariants,
  type SystemDefinition,
} from "../../../runtime/index.ts";
import { withoutHostCalls } from "../host/hostCalls.ts";
import { HistoryError } from "./histories.ts";
import {
  BreadthFirst,
  type Bound,
  type Path,
  type SearchProgress,
  type StateCheck,
  type StepCheck,
} from "./breadthFirst.ts";
import { createWorld, type StateSpaceOptions } from "./options.ts";
import { eventsOf, type Step, type World } from "./world.ts";
import type { Snapshot } from "../../../runtime/index.ts";
import { nodesOf } from "../clusterSnapshot.ts";

export interface ModelCheckOptions extends StateSpaceOptions {
  /**
   * The rewrite to check.
   *
   * @defaultValue the original system
   */
  readonly rewritten?: RewrittenSystem | undefined;
  /**
   * The number of partitions of every partitioned component.
   *
   * @defaultValue the counts in the routing table
   */
  readonly partitions?: number | undefined;
  /**
   * The number of clients.
   *
   * @defaultValue the system's `simulation.clients`, or 2
   */
  readonly clients?: number | undefined;
  /**
   * The invariants to check in each state.
   *
   * A history invariant must also hold for incomplete histories, and requires `history: "recorded"`. A node invariant
   * cannot be checked on a rewritten system: between the fragments of an activation, the instances of a node do not
   * correspond to any state of the original.
   *
   * @defaultValue all applicable invariants of the system
   */
  readonly invariants?: readonly (Invariant | SnapshotInvariant)[] | undefined;
  /**
   * Determines whether a throwing handler or an unhandled message is a violation.
   *
   * @defaultValue "violations"
   */
  readonly failures?: "violations" | "tolerated" | undefined;
  readonly bound?: Bound | undefined;
  /**
   * Stores complete states instead of 64-bit fingerprints.
   *
   * @defaultValue false
   */
  readonly exact?: boolean | undefined;
  /** Called about once per second, and when the search ends. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

/** A progress report of {@link modelCheck}. `seconds` is the time since the search began. */
export interface Progress extends SearchProgress {
  readonly seconds: number;
  /** The rate since the previous report. */
  readonly statesPerSecond: number;
}

/** One transition of a counterexample. */
export interface TraceStep {
  readonly description: string;
  /** The events that external nodes observed in this transition. */
  readonly events: readonly ExternalEvent[];
}

/** A counterexample. */
export interface Violation {
  /** The name of the violated invariant, or a description of the failure. */
  readonly invariant: string;
  /** A shortest path from the initial state to the violation. */
  readonly trace: readonly TraceStep[];
}

/** The verdict and statistics of {@link modelCheck}. */
export interface ModelCheckResult {
  /** `bound reached` means that no visited state is a violation, but unvisited states remain. */
  readonly verdict: "exhausted" | "violated" | "bound reached";
  /** The bound that stopped the search, if any. */
  readonly bound: keyof Bound | undefined;
  /** The number of distinct states. */
  readonly distinct: number;
  /** The number of transitions out of the expanded states, plus one for the initial state. */
  readonly generated: number;
  /** The greatest distance of a state from the initial state, in transitions. */
  readonly depth: number;
  readonly violation: Violation | undefined;
  /** The number of terminal states with incomplete operations, and a shortest path to one. */
  readonly deadlocks: { readonly count: number; readonly trace: readonly TraceStep[] | undefined };
  /** The estimated probability that any two states shared a fingerprint. It is 0 with `exact: true`. */
  readonly collisionProbability: number;
  /** The number of distinct histories, or of their summaries. */
  readonly histories: number;
  readonly bytes: number;
  readonly seconds: number;
}

const PROGRESS_INTERVAL_MS = 1_000;
const TWO_TO_64 = 2 ** 64;

/**
 * Visits every reachable state of a system breadth first, within the limits of `options`, and checks the invariants in
 * each. The real classes run on the real runtime.
 *
 * A state consists of the local state of every instance, the history, and the messages in flight. These messages form a
 * multiset, except that messages to `@Fifo` handlers are ordered. Start handlers run first, and timers may fire at any
 * time.
 *
 * @throws HostCallError if a handler reads the clock, draws a random number or performs I/O.
 * @throws Error if the rewrite does not match the system, a class cannot be constructed or has hidden state, or an
 *   invariant is not applicable.
 * @example
 * const { verdict, violation } = modelCheck(lockServer, { clients: 2, bound: { states: 5_000_000 } });
 * if (verdict === "violated") console.log(violation?.trace.map(({ description }) => description));
 */
export function modelCheck(system: SystemDefinition, options: ModelCheckOptions = {}): ModelCheckResult {
  const { rewritten, partitions, clients = system.simulation?.clients ?? 2, onProgress, exact = false } = options;
  const deployment = deploy(system, { rewritten, partitions, clients });
  const { overHistories, overNodes } = invariantsFor(system, options);
  const world = createWorld(deployment, options, overNodes.length > 0);
  const inHistory = checkHistories(world, overHistories);
  const inNodes = checkNodes(deployment, world, overNodes);
  const checkState: StateCheck = (words) => inHistory(words) ?? inNodes(words);
  const checkStep: StepCheck = options.failures === "tolerated" ? () => undefined : findFailure;
  const search = new BreadthFirst(world, options.bound ?? {}, exact, checkState, checkStep);
  const startedAt = performance.now();
  let [before, at] = [0, 0];
  const report = (): number => {
    const { progress } = search;
    const seconds = (performance.now() - startedAt) / 1_000;
    onProgress?.({ ...progress, seconds, statesPerSecond: (progress.distinct - before) / (seconds - at) });
    [before, at] = [progress.distinct, seconds];
    return seconds;
  };
  withoutHostCalls(() => search.begin());
  while (!withoutHostCalls(() => search.run(PROGRESS_INTERVAL_MS))) report();
  const seconds = report();
  return { ...withoutHostCalls(() => summarise(world, search, exact)), seconds };
}

function summarise(world: World, search: BreadthFirst, exact: boolean): Omit<ModelCheckResult, "seconds"> {
  const { violation, reached, deadlocks } = search;
  const { distinct, generated, depth, bytes } = search.progress;
  return {
    verdict: violation !== undefined ? "violated" : reached !== undefined ? "bound reached" : "exhausted",
    bound: violation === undefined ? reached : undefined,
    distinct,
    generated,
    depth,
    violation: violation && { invariant: violation.problem, trace: retrace(world, violation.path) },
    deadlocks: { count: deadlocks.count, trace: deadlocks.path && retrace(world, deadlocks.path) },
    collisionProbability: exact ? 0 : (distinct * (generated - distinct)) / TWO_TO_64,
    histories: world.histories.size,
    bytes,
  };
}

/** Follows a path again to describe its transitions. */
function retrace(world: World, path: Path): readonly TraceStep[] {
  const trace: TraceStep[] = [];
  let words = new Uint32Array();
  const take = (next: Uint32Array, length: number, step: Step): void => {
    words = next.slice(0, length);
    trace.push({ description: step.describe(), events: eventsOf(step) });
  };
  world.visitInitial(take);
  for (const ordinal of path) {
    let count = 0;
    const from = words;
    world.visitSuccessors(from, (next, length, step) => {
      if (count++ === ordinal) take(next, length, step);
    });
  }
  return trace;
}

/** @throws Error if a requested invariant is not applicable. */
function invariantsFor(system: SystemDefinition, { rewritten, invariants, history = "recorded" }: ModelCheckOptions) {
  const overHistories =
    invariants?.filter((one) => "holds" in one) ?? (history === "recorded" ? historyInvariants(system) : []);
  const overNodes =
    invariants?.filter((one) => "always" in one) ?? (rewritten === undefined ? snapshotInvariants(system) : []);
  if (overNodes[0] !== undefined && rewritten !== undefined)
    throw new Error(`${overNodes[0].name} reads node state, so it cannot be checked on a rewritten system.`);
  if (overHistories[0] !== undefined && history !== "recorded")
    throw new Error(`${overHistories[0].name} reads the history, so it requires history: "recorded".`);
  return { overHistories, overNodes };
}

function checkHistories(world: World, invariants: readonly Invariant[]): StateCheck {
  const valid = new Set<number>();
  return (words) => {
    const history = world.historyOf(words);
    if (invariants.length === 0 || valid.has(history)) return undefined;
    const events = world.histories.eventsOf(history);
    const violated = invariants.find(({ holds }) => !holds(events));
    if (violated === undefined) valid.add(history);
    return violated?.name;
  };
}

function checkNodes(deployment: Deployment, world: World, invariants: readonly SnapshotInvariant[]): StateCheck {
  if (invariants.length === 0) return () => undefined;
  return (words) => {
    const snapshot: Snapshot = {
      all: (role) => nodesOf(deployment, role, (instance) => world.localState(words, instance).view),
      get history() {
        return world.histories.eventsOf(world.historyOf(words));
      },
    };
    for (const { name, always } of invariants) {
      try {
        if (!always(snapshot)) return name;
      } catch (error) {
        if (error instanceof HistoryError) throw error;
        return `${name}: ${String(error)}`;
      }
    }
    return undefined;
  };
}

function findFailure({ reactions }: Step): string | undefined {
  return reactions.find(({ failures }) => failures.length > 0)?.failures.join("; ");
}
