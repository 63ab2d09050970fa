/** Finds what the clients saw of a violation. It explains a verdict, and never decides one. */
import type { Deployment } from "../../../../runtime/index.ts";
import {
  type Activation,
  HostCallError,
  type Restart,
  type SimulatedRun,
  streamsOf,
  withHostTraps,
  withWatchdog,
} from "../../../simulator/index.ts";
import type { RunOutcome } from "../../campaign/simulateAndVerify.ts";
import type { Evidence } from "../../refinement/evidence.ts";
import { visibleRun } from "../../refinement/visibleRun.ts";
import type { ViolationKind } from "../../verdict.ts";
import { type HistoryDifference, type Ranking, type ReplayedHistory, replayHistory } from "./replayHistory.ts";

export type Observation =
  | HistoryDifference
  /** A run of the original has the same history, so only the nodes differ. */
  | { readonly kind: "same history" }
  /** The history was not compared. */
  | { readonly kind: "unknown" };

/** The other kinds end a run early, or are no difference from the original. */
const DIFFERENCES: readonly ViolationKind[] = ["cycle", "replay mismatch", "lost wake-up", "durability", "crash"];

/** The replays of one run may take this many activations together. */
const BUDGET = 600;
const RANDOM_ORDERS = 12;

/**
 * Replays the clients' messages on the original in several orders, because an answer to concurrent requests may be
 * right in only one. Unless an order has the same history, it returns the difference of the order that gets furthest.
 */
export function observe({ run, problem, evidence, ranAway }: RunOutcome, original: Deployment): Observation {
  const isDifference = problem !== undefined && DIFFERENCES.includes(problem.kind);
  // No single node of the original has the state of one whose partitions have restarted alone.
  if (!isDifference || ranAway || run?.isQuiescent !== true || run.shards.size > 0) return { kind: "unknown" };
  const visible = visibleRun(run);
  const affordable = Math.max(BUDGET / (visible.activations.length + 1), 3);
  const rankings = listRankings(visible, evidence).slice(0, affordable);
  try {
    return withHostTraps(() => withWatchdog(() => compareInOrders(visible, original, rankings), original));
  } catch (error) {
    if (error instanceof HostCallError) return { kind: "unknown" };
    throw error;
  }
}

export function isSeenByClient(observation: Observation): observation is HistoryDifference {
  return observation.kind !== "same history" && observation.kind !== "unknown";
}

function compareInOrders(run: SimulatedRun, original: Deployment, rankings: readonly Ranking[]): Observation {
  let furthest: ReplayedHistory | undefined;
  for (const ranking of rankings) {
    const replayed = replayHistory(run, original, ranking);
    // Another order might have had the same history, and would take as long.
    if (replayed === undefined) return { kind: "unknown" };
    if (replayed.difference === undefined) return { kind: "same history" };
    if (replayed.matched > (furthest?.matched ?? -1)) furthest = replayed;
  }
  return furthest?.difference ?? { kind: "unknown" };
}

/** Lists the orders to try, the most likely first: those of the run, those that delay one activation, and random ones. */
function listRankings({ activations, parked, restarts, steps }: SimulatedRun, evidence?: Evidence): readonly Ranking[] {
  const byFragment =
    (index: number): Ranking =>
    (event) =>
      "fragments" in event ? (event.fragments.at(index)?.at ?? steps) : event.at;
  const inOrder = (events: readonly (Activation | Restart)[]): Ranking => {
    const ranks = new Map(events.map((event, rank) => [event, rank]));
    return (event) => ranks.get(event) ?? events.length;
  };
  const replayed = (evidence?.kind === "replay" ? evidence.actions : []).flatMap<Activation | Restart>((action) => {
    if (action.kind === "external") return [];
    return action.kind === "restart" ? action.restart : action.activation;
  });
  const likeliest = replayed.length > 0 ? inOrder(replayed) : byFragment(0);
  const delaying =
    (delayed: Activation): Ranking =>
    (event) =>
      event === delayed ? Number.MAX_SAFE_INTEGER : likeliest(event);
  const random = Array.from({ length: RANDOM_ORDERS }, (_, seed): Ranking => {
    const { schedule } = streamsOf(seed);
    const events = [...activations, ...parked, ...restarts];
    const ranks = new Map(events.map((event) => [event, schedule(1000)]));
    return (event) => ranks.get(event) ?? 0;
  });
  return [likeliest, byFragment(-1), ...activations.map(delaying), ...random];
}
