/**
 * Gives each iteration of a loop over entries the inputs that it had on its partition. The names of timers and requests
 * are inputs. Each partition draws them in the order of its own entries, and the original interleaves those orders.
 *
 * The original may draw any values, so every assignment is legitimate, and a wrong one can only make a replay fail. The
 * first guess matches draws by the cell that was accessed before them. A loop over a copy, such as `[...keys]`, may
 * access none. Inputs are then swapped for as long as that takes the replay further. So are the names of equal
 * timers that several cuts of one activation start.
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
  let candidates = swapsOf(run, best.evidence);
  for (let count = 0; count < MAX_REPLAYS && best.evidence.problem !== undefined; count++) {
    const { done, value } = candidates.next();
    if (done === true) break;
    const next = replay(value);
    if (progressOf(next.evidence) <= progressOf(best.evidence)) continue;
    best = next;
    candidates = swapsOf(run, best.evidence);
  }
  return best;
}

/** Counts the activations that were replayed. The last one counts for more if fewer of its messages differ. */
function progressOf({ problem, steps, difference }: ReplayEvidence): number {
  if (problem === undefined) return Infinity;
  return steps.size + (difference?.kind === "messages" ? 1 / (2 + difference.extra.length) : difference ? 0.6 : 0.8);
}

/** Lists the actions of a failed replay with two inputs swapped, beginning with the latest loop. */
function* swapsOf(
  { deployment }: SimulatedRun,
  { actions, steps }: ReplayEvidence,
): Generator<readonly ReplayAction[], undefined> {
  const giving = (activation: Activation, inputs: readonly RecordedInput[]): readonly ReplayAction[] =>
    actions.map((one) => (one.kind === "activation" && one.activation === activation ? { ...one, inputs } : one));
  for (const [activation, step] of [...steps].reverse()) {
    const isLoop = isPerEntry(deployment, activation);
    const { node, fragments, lostForwards } = activation;
    if (!isLoop && !(hasCuts(deployment, node.role) && fragments.length + lostForwards > 1)) continue;
    const areAlike = (i: number, j: number): boolean =>
      step.inputs[i]?.kind !== "origin" && isDeepStrictEqual(step.inputs[i]?.named, step.inputs[j]?.named);
    const inputs = step.inputs.map(({ kind, value }) => ({ kind, value }));
    const renamed = isLoop ? withMatchedRequests(activation, step, inputs) : inputs;
    if (!isDeepStrictEqual(renamed, inputs)) yield giving(activation, renamed);
    for (const [i, one] of inputs.entries()) {
      for (const [j, other] of inputs.slice(0, i).entries())
        if (one.kind === other.kind && (isLoop || areAlike(i, j)))
          yield giving(activation, inputs.with(i, other).with(j, one));
    }
  }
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
