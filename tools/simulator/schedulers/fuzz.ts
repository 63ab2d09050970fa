/**
 * Coverage-guided fuzzing, after M. Zalewski, "Technical whitepaper for afl-fuzz", 2014. Inputs that reach new coverage
 * join a corpus, and later inputs are mutations of it.
 */
import type { SimulatedRun } from "../trace/run.ts";
import { drawBytes } from "./bytesScheduler.ts";
import { pick, streamsOf, type Draw } from "./streams.ts";

export interface FuzzedRun {
  /** The features that the run covered, such as those from {@link edgesOf}. */
  readonly coverage: Iterable<string>;
  readonly isFailure: boolean;
}

export interface FuzzOptions {
  readonly seed: number;
  /** The maximum number of runs. */
  readonly runs: number;
  /**
   * The length of fresh inputs, in bytes.
   *
   * @defaultValue 512
   */
  readonly length?: number;
  /** Runs one input. It must be deterministic. */
  readonly run: (bytes: Uint8Array) => FuzzedRun;
}

export interface FuzzResult {
  /** The first input whose run failed. */
  readonly failing: Uint8Array | undefined;
  readonly runs: number;
  /** The inputs that reached new coverage. */
  readonly corpus: readonly Uint8Array[];
  /** The number of distinct features covered. */
  readonly covered: number;
}

/** One input in this many is random rather than a mutation. */
const FRESH = 8;

/**
 * Fuzzes `run` until a run fails or the maximum number of runs is reached.
 *
 * @example
 * const { failing } = fuzz({
 *   seed: 1,
 *   runs: 1000,
 *   run(bytes) {
 *     const run = simulate({ deployment, operations: 4, scheduler: bytesScheduler(bytes) });
 *     return { coverage: edgesOf(run), isFailure: run.problems.length > 0 };
 *   },
 * });
 */
export function fuzz({ seed, runs: maxRuns, length = 512, run }: FuzzOptions): FuzzResult {
  const draw = streamsOf(seed).strategy;
  const corpus: Uint8Array[] = [];
  const covered = new Set<string>();
  for (let runs = 1; runs <= maxRuns; runs++) {
    const bytes = corpus.length === 0 || draw(FRESH) === 0 ? drawBytes(draw, length) : mutate(draw, corpus);
    const { coverage, isFailure } = run(bytes);
    const before = covered.size;
    for (const feature of coverage) covered.add(feature);
    if (covered.size > before) corpus.push(bytes);
    if (isFailure) return { failing: bytes, runs, corpus, covered: covered.size };
  }
  return { failing: undefined, runs: maxRuns, corpus, covered: covered.size };
}

type Mutation = (draw: Draw, bytes: Uint8Array, corpus: readonly Uint8Array[]) => Uint8Array;

const MUTATIONS: readonly Mutation[] = [
  function overwrite(draw, bytes) {
    const changed = Uint8Array.from(bytes);
    for (let i = draw(8); i >= 0 && bytes.length > 0; i--) changed[draw(bytes.length)] = draw(256);
    return changed;
  },
  function clear(draw, bytes) {
    const from = draw(bytes.length + 1);
    return Uint8Array.from(bytes).fill(0, from, from + 1 + draw(32));
  },
  function splice(draw, bytes, corpus) {
    const other = pick(draw, corpus);
    const at = draw(Math.min(bytes.length, other.length) + 1);
    return Uint8Array.from([...bytes.subarray(0, at), ...other.subarray(at)]);
  },
  function truncate(draw, bytes) {
    return bytes.slice(0, draw(bytes.length + 1));
  },
  function lengthen(draw, bytes) {
    return Uint8Array.from([...bytes, ...drawBytes(draw, 1 + draw(64))]);
  },
];

/** Mutates an input from the corpus. It favours recent inputs, which have been tried least. */
function mutate(draw: Draw, corpus: readonly Uint8Array[]): Uint8Array {
  const recent = draw(2) === 0 ? corpus.slice(-8) : corpus;
  let bytes = pick(draw, recent);
  for (let i = draw(3); i >= 0; i--) bytes = pick(draw, MUTATIONS)(draw, bytes, corpus);
  return bytes;
}

/**
 * Returns the coverage of a run: the pairs of handlers that ran consecutively on one instance.
 *
 * @example
 * const covered = edgesOf(simulate(options)).size;
 */
export function edgesOf({ activations }: SimulatedRun): ReadonlySet<string> {
  const edges = new Set<string>();
  const previous = new Map<number, string>();
  const fragments = activations.flatMap(({ fragments }) => fragments).sort((a, b) => a.at - b.at);
  for (const { instance, handler, accesses, sent } of fragments) {
    const feature = `${instance.role}.${instance.component} ${handler} ${String(sent.length)} ${String(accesses.length)}`;
    edges.add(`${previous.get(instance.number) ?? ""} > ${feature}`);
    previous.set(instance.number, feature);
  }
  return edges;
}
