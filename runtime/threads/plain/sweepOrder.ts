/**
 * Gives the application the events of a sweep in the order of the plain class. A thread's entries wait from the beginning of
 * its share until the shares of all threads have arrived, so no later event overtakes them. Every thread runs the same
 * sweeps in the same order, and waits for nothing in between.
 */
import { nextTurn } from "../../wire/asyncContext.ts";
import { END_OF_SWEEP, ROUND, type Entry } from "./entries.ts";
import { comparePositions, type RoundPosition } from "./sweepRuns.ts";

interface Round {
  readonly thread: number;
  readonly position: RoundPosition;
  readonly entries: Entry[];
}

export class SweepOrder {
  /** By thread: lists that alternate between ordinary entries and a share, which begins with a round. */
  readonly #waiting: Entry[][][];
  /** By thread. */
  readonly #isInSweep: boolean[] = [];
  readonly #deliver: (entries: readonly Entry[], thread: number) => void;
  #isScheduled = false;

  /** @param deliver May go on in microtasks. */
  constructor(threads: number, deliver: (entries: readonly Entry[], thread: number) => void) {
    this.#waiting = Array.from({ length: threads }, () => []);
    this.#deliver = deliver;
  }

  push(entries: readonly Entry[], thread: number): void {
    const lists = this.#waiting[thread] as Entry[][];
    for (const entry of entries) {
      const begins = entry.kind === ROUND && this.#isInSweep[thread] !== true;
      const last = lists.at(-1);
      if (begins || last === undefined || last.at(-1)?.kind === END_OF_SWEEP) lists.push([entry]);
      else last.push(entry);
      if (begins || entry.kind === END_OF_SWEEP) this.#isInSweep[thread] = begins;
    }
    if (!this.#isScheduled) this.#deliverNext();
  }

  readonly #deliverNext = (): void => {
    const waiting = this.#waiting;
    const thread = waiting.findIndex(([first]) => first !== undefined && first[0]?.kind !== ROUND);
    this.#isScheduled = false;
    if (thread < 0 && !waiting.every(([first]) => first?.at(-1)?.kind === END_OF_SWEEP)) return;
    const due = thread < 0 ? this.#takeRounds() : [{ thread, entries: waiting[thread]?.shift() ?? [] }];
    // A listener may throw.
    this.#isScheduled = waiting.some(({ length }) => length > 0);
    if (this.#isScheduled) nextTurn(this.#deliverNext);
    for (const round of due) this.#deliver(round.entries, round.thread);
  };

  #takeRounds(): readonly Round[] {
    const rounds: Round[] = [];
    for (const [thread, lists] of this.#waiting.entries())
      for (const entry of lists.shift() ?? [])
        if (entry.kind === ROUND)
          rounds.push({ thread, position: [entry.index, entry.number, entry.target], entries: [] });
        else if (entry.kind !== END_OF_SWEEP) rounds.at(-1)?.entries.push(entry);
    return rounds.sort((first, second) => comparePositions(first.position, second.position));
  }
}
