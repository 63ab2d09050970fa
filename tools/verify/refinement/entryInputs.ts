/**
 * Gives each iteration of a loop over entries the inputs that it had on its partition. The names of timers and requests
 * are inputs. Each partition draws them in the order of its own entries, and the original interleaves those orders.
 *
 * The original may draw any values, so every assignment is legitimate, and a wrong one can only make a replay fail. The
 * first guess matches draws by the cell that was accessed before them. A loop over a copy, such as `[...keys]`, may
 * access none. Whole iterations, and then single inputs, are swapped for as long as that takes the replay further. So
 * are the names of equal timers that several cuts of one activation start.
 */
import { isDeepStrictEqual } from "node:util";
import type { Activation, RecordedInput, SimulatedRun, Step } from "../../simulator/index.ts";
import { isPerEntry } from "../replication.ts";
import type { ReplayEvidence } from "./evidence.ts";
import { hasCuts, type ReplayAction } from "./replayOriginal.ts";

/** Bounds the time that is spent on a run that has no witness. */
const MAX_REPLAYS = 400;

/** Returns the replay that gets furthest. */
export function replayWithBestInputs<T extends { readonly evidence: ReplayEvidence }>(
  run: SimulatedRun,
  actions: readonly ReplayAction[],
  replay: (actions: readonly ReplayAction[]) => T,
): T {
  let best = replay(actions);
  let candidates = candidatesOf(run, best.evidence);
  for (let count = 0; count < MAX_REPLAYS && best.evidence.problem !== undefined; count++) {
    const { done, value } = candidates.next();
    if (done === true) break;
    const next = replay(value);
    if (progressOf(next.evidence) <= progressOf(best.evidence)) continue;
    best = next;
    candidates = candidatesOf(run, best.evidence);
  }
  return best;
}

/** Counts the activations that were replayed. The last one counts for more if fewer of its messages differ. */
function progressOf({ problem, steps, difference }: ReplayEvidence): number {
  if (problem === undefined) return Infinity;
  return steps.size + (difference?.kind === "messages" ? 1 / (2 + difference.extra.length) : difference ? 0.6 : 0.8);
}

/** Other inputs for one activation. */
interface Swap {
  readonly activation: Activation;
  readonly before: readonly RecordedInput[];
  readonly after: readonly RecordedInput[];
}

/**
 * Lists the actions of a failed replay with some inputs swapped. If a timer's callback has failed, the swaps that move
 * that timer come first. A loop over n entries has about n of those, and n² others.
 */
function* candidatesOf(run: SimulatedRun, evidence: ReplayEvidence): Generator<readonly ReplayAction[], undefined> {
  const cause = [...evidence.steps.keys()].at(-1)?.cause;
  const timer = cause?.kind === "timer" ? cause.timer?.key : undefined;
  const positionOfTimer = (inputs: readonly RecordedInput[]): number =>
    inputs.findIndex(({ kind, value }) => kind === "name" && value === timer);
  const movesTimer = ({ before, after }: Swap): boolean => positionOfTimer(before) !== positionOfTimer(after);
  const apply = ({ activation, after }: Swap): readonly ReplayAction[] =>
    evidence.actions.map((action) =>
      action.kind === "activation" && action.activation === activation ? { ...action, inputs: after } : action,
    );
  if (timer !== undefined) for (const swap of swapsOf(run, evidence)) if (movesTimer(swap)) yield apply(swap);
  for (const swap of swapsOf(run, evidence)) if (!movesTimer(swap)) yield apply(swap);
}

/** Lists the swaps of a failed replay, beginning with the latest loop. */
function* swapsOf({ deployment }: SimulatedRun, { steps }: ReplayEvidence): Generator<Swap, undefined> {
  for (const [activation, step] of [...steps].reverse()) {
    const isLoop = isPerEntry(deployment, activation);
    const { node, fragments, lostForwards } = activation;
    if (!isLoop && !(hasCuts(deployment, node.role) && fragments.length + lostForwards > 1)) continue;
    const areAlike = (i: number, j: number): boolean =>
      step.inputs[i]?.kind !== "origin" && isDeepStrictEqual(step.inputs[i]?.named, step.inputs[j]?.named);
    const before = step.inputs.map(({ kind, value }) => ({ kind, value }));
    const renamed = isLoop ? withMatchedRequests(activation, step, before) : before;
    if (!isDeepStrictEqual(renamed, before)) yield { activation, before, after: renamed };
    for (const after of isLoop ? withIterationsSwapped(before) : []) yield { activation, before, after };
    for (const [i, input] of before.entries()) {
      for (const [j, other] of before.slice(0, i).entries())
        if (input.kind === other.kind && (isLoop || areAlike(i, j)))
          yield { activation, before, after: exchange(before, [i], [j]) };
    }
  }
}

/**
 * Swaps all inputs of two iterations. With `void this.retry(id, Math.random())`, where `retry` sets a timer, neither the
 * right draw nor the right timer alone would take the replay further.
 *
 * The inputs do not say where an iteration begins, so this assumes that all iterations draw alike.
 */
function* withIterationsSwapped(inputs: readonly RecordedInput[]): Generator<readonly RecordedInput[], undefined> {
  const kinds = [...new Set(inputs.map(({ kind }) => kind))];
  const positionsByKind = kinds.map((kind) => [...inputs.keys()].filter((i) => inputs[i]?.kind === kind));
  for (let iterations = Math.floor(inputs.length / 2); iterations >= 2; iterations--) {
    const repeated = positionsByKind.filter(({ length }) => length % iterations === 0);
    const positionsOf = (iteration: number): readonly number[] =>
      repeated.flatMap((positions) => {
        const share = positions.length / iterations;
        return positions.slice(iteration * share, (iteration + 1) * share);
      });
    // An iteration with one input is covered by the single swaps.
    if (positionsOf(0).length < 2) continue;
    for (let later = 1; later < iterations; later++)
      for (let earlier = 0; earlier < later; earlier++)
        yield exchange(inputs, positionsOf(earlier), positionsOf(later));
  }
}

function exchange<T>(items: readonly T[], these: readonly number[], those: readonly number[]): readonly T[] {
  const [from, to] = [
    [...these, ...those],
    [...those, ...these],
  ];
  return items.map((item, position) => items[to[from.indexOf(position)] ?? position] ?? item);
}

/** Gives each request the name of an equal one of the rewritten system. Single swaps would not sort a long loop in time. */
function withMatchedRequests(
  { fragments }: Activation,
  original: Step,
  inputs: readonly RecordedInput[],
): readonly RecordedInput[] {
  const unmatched = fragments.flatMap(({ sent }) => sent);
  const renamed = [...inputs];
  const indexOf = (id: string | undefined): number => renamed.findIndex(({ value }) => String(value) === id);
  const requests = original.sent.map((message) => [indexOf(message.ask?.id), message] as const);
  for (const [i, { destination, handler, payload }] of requests) {
    const found = unmatched.findIndex(
      (one) => one.to.id === destination.id && one.handler === handler && Buffer.compare(one.payload, payload) === 0,
    );
    const j = found < 0 ? -1 : indexOf(unmatched.splice(found, 1)[0]?.ask?.id);
    const [one, other] = [renamed[i], renamed[j]];
    if (one !== undefined && one.kind === other?.kind) [renamed[i], renamed[j]] = [other, one];
  }
  return renamed;
}
