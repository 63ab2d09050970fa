/** Shrinks a failing run by shrinking its choices. The caller defines how to run a candidate and when it fails. */
import { mapValues } from "../../collections.ts";
import type { Choices, Concern } from "../../simulator/index.ts";

/** The result of running a candidate. */
export interface Trial {
  /** The choices that the run actually made: out-of-range choices are reduced and unused ones are dropped. */
  readonly choices: Choices;
  /** The size of the run, compared lexicographically. */
  readonly size: readonly number[];
}

export interface ShrinkChoicesOptions<T extends Trial> {
  /** Runs a candidate. Returns undefined if it does not fail in the expected way. */
  readonly runCandidate: (candidate: Choices) => T | undefined;
  /** A further condition, which is tested only for a candidate that would be the smallest so far. */
  readonly accepts?: (trial: T) => boolean;
  /** The maximum number of candidates. */
  readonly budget: number;
}

export interface ShrunkChoices<T extends Trial> {
  readonly smallest: T;
  readonly tried: number;
}

/** Faults are shrunk first, because removing them simplifies a run the most. */
const ORDER: readonly Concern[] = ["faults", "batches", "drivers", "workload", "network", "schedule"];

/**
 * Returns the smallest failing run that deleting and lowering choices can reach. The search is deterministic. The
 * result is known to fail and, unless the budget ran out, is a fixed point of shrinking.
 *
 * An exhausted list of choices yields zeros, and zero selects the first alternative, so a shorter list is a simpler
 * run.
 */
export function shrinkChoices<T extends Trial>(
  start: T,
  { runCandidate, accepts = () => true, budget }: ShrinkChoicesOptions<T>,
): ShrunkChoices<T> {
  let smallest = normalised(start);
  let tried = 0;
  const seen = new Set([print(smallest.choices)]);

  const improves = (candidate: Choices): boolean => {
    const choices = withoutTrailingZeros(candidate);
    const text = print(choices);
    if (tried >= budget || seen.has(text)) return false;
    seen.add(text);
    tried++;
    const found = runCandidate(choices);
    if (found === undefined) return false;
    const trial = normalised(found);
    seen.add(print(trial.choices));
    if (compareSizes(sizeOf(trial), sizeOf(smallest)) >= 0 || !accepts(trial)) return false;
    smallest = trial;
    return true;
  };

  for (let before: T | undefined; before !== smallest && tried < budget;) {
    before = smallest;
    for (const concern of ORDER) {
      const replaceBy = (list: readonly number[]): boolean => improves({ ...smallest.choices, [concern]: list });
      const current = (): readonly number[] => smallest.choices[concern];
      replaceBy([]);
      deleteChunks(current, replaceBy);
      clearChunks(current, replaceBy);
      lowerNumbers(current, replaceBy);
    }
  }
  return { smallest, tried };
}

type Current = () => readonly number[];
type Replace = (list: readonly number[]) => boolean;

/** Returns half the length, then a quarter, down to 1. */
function chunkSizes(length: number): readonly number[] {
  const sizes: number[] = [];
  for (let size = Math.floor(length / 2); size >= 1; size = Math.floor(size / 2)) sizes.push(size);
  return sizes.length > 0 ? sizes : [1];
}

export function deleteChunks<T>(current: () => readonly T[], replaceBy: (list: readonly T[]) => boolean): void {
  for (const size of chunkSizes(current().length)) {
    // Start at the end, where a deletion shifts the fewest choices.
    for (let from = current().length - size; from > -size; from -= size) {
      const list = current();
      const begin = Math.max(from, 0);
      if (begin < list.length) replaceBy([...list.slice(0, begin), ...list.slice(begin + size)]);
    }
  }
}

function clearChunks(current: Current, replaceBy: Replace): void {
  for (const size of chunkSizes(current().length)) {
    for (let from = 0; from < current().length; from += size) {
      const list = current();
      if (list.slice(from, from + size).some((choice) => choice !== 0))
        replaceBy(list.map((choice, i) => (i >= from && i < from + size ? 0 : choice)));
    }
  }
}

function lowerNumbers(current: Current, replaceBy: Replace): void {
  for (let index = 0; index < current().length; index++) {
    const value = (): number => current()[index] ?? 0;
    const lowerTo = (lower: number): boolean => replaceBy(current().map((choice, i) => (i === index ? lower : choice)));
    while (value() > 0 && (lowerTo(0) || lowerTo(Math.floor(value() / 2)) || lowerTo(value() - 1)));
  }
}

/** Drops trailing zeros, which an exhausted list yields anyway. */
function withoutTrailingZeros(choices: Choices): Choices {
  return mapValues(choices, (list) => list.slice(0, list.findLastIndex((choice) => choice !== 0) + 1)) as Choices;
}

function normalised<T extends Trial>(trial: T): T {
  return { ...trial, choices: withoutTrailingZeros(trial.choices) };
}

/** Every improvement decreases this vector lexicographically, so shrinking terminates. */
function sizeOf({ choices, size }: Trial): readonly number[] {
  const numbers = ORDER.flatMap((concern) => choices[concern]);
  return [...size, numbers.length, numbers.reduce((sum, choice) => sum + choice, 0)];
}

function compareSizes(a: readonly number[], b: readonly number[]): number {
  for (const [i, value] of a.entries()) {
    const difference = value - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

function print(choices: Choices): string {
  return ORDER.map((concern) => choices[concern].join(",")).join(";");
}
