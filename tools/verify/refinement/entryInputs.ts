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

/** Exchanges the inputs at two lists of positions, pair by pair. */
type Swap = readonly [these: readonly number[], those: readonly number[]];

/** Lists the actions of a failed replay with some inputs swapped, beginning with the latest loop. */
function* candidatesOf(
  { deployment }: SimulatedRun,
  { actions, steps }: ReplayEvidence,
): Generator<readonly ReplayAction[], undefined> {
  const giving = (activation: Activation, inputs: readonly RecordedInput[]): readonly ReplayAction[] =>
    actions.map((action) =>
      action.kind === "activation" && action.activation === activation ? { ...action, inputs } : action,
    );
  const swappable = [...steps].reverse().flatMap(([activation, step]) => {
    const isLoop = isPerEntry(deployment, activation);
    const { node, fragments, lostForwards } = activation;
    const hasSeveralCuts = hasCuts(deployment, node.role) && fragments.length + lostForwards > 1;
    if (!isLoop && !hasSeveralCuts) return [];
    return [{ activation, step, isLoop, inputs: step.inputs.map(({ kind, value }) => ({ kind, value })) }];
  });

  // If a timer's callback has failed, the swaps that move that timer come first. A loop over n entries has about n of
  // those, and n² others.
  const cause = [...steps.keys()].at(-1)?.cause;
  const timer = cause?.kind === "timer" ? cause.timer?.key : undefined;
  const positionOfTimer = (inputs: readonly RecordedInput[]): number =>
    inputs.findIndex(({ kind, value }) => kind === "name" && value === timer);
  for (const { activation, step, isLoop, inputs } of swappable) {
    const position = positionOfTimer(inputs);
    if (position < 0) continue;
    for (const swap of swapsOf(step, isLoop))
      if (moves(swap, position)) yield giving(activation, exchange(inputs, swap));
  }

  for (const { activation, step, isLoop, inputs } of swappable) {
    const renamed = isLoop ? withMatchedRequests(activation, step, inputs) : inputs;
    if (!isDeepStrictEqual(renamed, inputs)) yield giving(activation, renamed);
    const position = positionOfTimer(inputs);
    for (const swap of swapsOf(step, isLoop))
      if (!moves(swap, position)) yield giving(activation, exchange(inputs, swap));
  }
}

function* swapsOf({ inputs }: Step, isLoop: boolean): Generator<Swap, undefined> {
  if (isLoop) yield* swapsOfIterations(inputs);
  for (const [i, input] of inputs.entries()) {
    for (const [j, other] of inputs.slice(0, i).entries()) {
      if (input.kind !== other.kind) continue;
      const areInterchangeable = isLoop || (input.kind !== "origin" && isDeepStrictEqual(input.named, other.named));
      if (areInterchangeable) yield [[i], [j]];
    }
  }
}

/**
 * Swaps all inputs of two iterations. With `void this.retry(id, Math.random())`, where `retry` sets a timer, neither the
 * right draw nor the right timer alone would take the replay further.
 *
 * The inputs do not say where an iteration begins, so this assumes that all iterations draw alike.
 */
function* swapsOfIterations(inputs: readonly RecordedInput[]): Generator<Swap, undefined> {
  const positionsByKind = [...Map.groupBy(inputs.keys(), (i) => inputs[i]?.kind).values()];
  for (let count = Math.floor(inputs.length / 2); count >= 2; count--) {
    const repeated = positionsByKind.filter(({ length }) => length % count === 0);
    // With one kind of input, single swaps make progress, and these would only use up the replays.
    if (repeated.length < 2) continue;
    const iterations = Array.from({ length: count }, (_, iteration) =>
      repeated.flatMap((positions) => {
        const share = positions.length / count;
        return positions.slice(iteration * share, (iteration + 1) * share);
      }),
    );
    for (const [i, later] of iterations.entries()) for (const earlier of iterations.slice(0, i)) yield [earlier, later];
  }
}

function moves([these, those]: Swap, position: number): boolean {
  return these.includes(position) || those.includes(position);
}

function exchange(inputs: readonly RecordedInput[], [these, those]: Swap): readonly RecordedInput[] {
  const from = [...these, ...those];
  const to = [...those, ...these];
  return inputs.map((input, position) => inputs[to[from.indexOf(position)] ?? position] ?? input);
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
