/** Interns histories of external events, so that a state can refer to its history by number. */
import type { ExternalEvent } from "../../../runtime/index.ts";
import { type Reaction, printEvent } from "./automaton.ts";
import { canonicalText } from "./canonicalText.ts";
import { PairTable } from "./pairTable.ts";

/**
 * An abstraction of histories, for systems whose full histories produce too many states. States that differ only in
 * histories with equal summaries are merged. `History` must be immutable plain data.
 */
export interface HistorySummary<History = unknown> {
  readonly initial: History;
  /**
   * Returns the summary after `event`. It is a method so that any summary is assignable to `HistorySummary<unknown>`.
   */
  after(history: History, event: ExternalEvent): History;
}

/** Reports that an invariant read a history that is not recorded. */
export class HistoryError extends Error {
  override readonly name = "HistoryError";
}

export interface Histories {
  readonly size: number;
  readonly bytes: number;
  /** Returns the number of the history that extends `history` by the events of `reaction`. */
  after(history: number, reaction: Reaction): number;
  /** @throws HistoryError unless full histories are recorded. */
  eventsOf(history: number): readonly ExternalEvent[];
}

/** The number of the empty history. */
export const NO_HISTORY = 0;

export class OmittedHistories implements Histories {
  readonly size = 1;
  readonly bytes = 0;

  after(): number {
    return NO_HISTORY;
  }

  eventsOf(): readonly ExternalEvent[] {
    throw new HistoryError('The history is omitted from states. Set history: "recorded" to read it.');
  }
}

/** Stores full histories as a trie: each history is an earlier history followed by one event. */
export class RecordedHistories implements Histories {
  readonly #longer = new PairTable();
  readonly #afterReaction = new PairTable();
  readonly #eventNumbers = new Map<string, number>();
  readonly #events: ExternalEvent[] = [];
  readonly #before: number[] = [NO_HISTORY];
  readonly #last: number[] = [-1];

  get size(): number {
    return this.#before.length;
  }

  get bytes(): number {
    return this.#longer.bytes + this.#afterReaction.bytes + 16 * this.#before.length;
  }

  after(history: number, reaction: Reaction): number {
    if (reaction.events.length === 0) return history;
    const known = this.#afterReaction.get(history, reaction.number);
    if (known >= 0) return known;
    const longer = reaction.events.reduce((earlier, event) => this.#append(earlier, event), history);
    this.#afterReaction.add(history, reaction.number, longer);
    return longer;
  }

  eventsOf(history: number): readonly ExternalEvent[] {
    const events: ExternalEvent[] = [];
    for (let at = history; at !== NO_HISTORY; at = this.#before[at] ?? NO_HISTORY) {
      const event = this.#events[this.#last[at] ?? -1];
      if (event !== undefined) events.push(event);
    }
    return events.reverse();
  }

  #append(history: number, event: ExternalEvent): number {
    const number = this.#numberOf(event);
    const known = this.#longer.get(history, number);
    if (known >= 0) return known;
    const created = this.#before.length;
    this.#before.push(history);
    this.#last.push(number);
    this.#longer.add(history, number, created);
    return created;
  }

  #numberOf(event: ExternalEvent): number {
    const text = printEvent(event);
    const known = this.#eventNumbers.get(text);
    if (known !== undefined) return known;
    this.#eventNumbers.set(text, this.#events.length);
    return this.#events.push(event) - 1;
  }
}

export class SummarisedHistories<History> implements Histories {
  readonly #summary: HistorySummary<History>;
  readonly #after = new PairTable();
  readonly #numbers = new Map<string, number>();
  readonly #histories: History[] = [];

  constructor(summary: HistorySummary<History>) {
    this.#summary = summary;
    this.#numberOf(summary.initial);
  }

  get size(): number {
    return this.#histories.length;
  }

  get bytes(): number {
    return this.#after.bytes + 400 * this.#histories.length;
  }

  after(history: number, reaction: Reaction): number {
    if (reaction.events.length === 0) return history;
    const known = this.#after.get(history, reaction.number);
    if (known >= 0) return known;
    const before = this.#histories[history] ?? this.#summary.initial;
    const next = this.#numberOf(
      reaction.events.reduce((earlier, event) => this.#summary.after(earlier, event), before),
    );
    this.#after.add(history, reaction.number, next);
    return next;
  }

  eventsOf(): readonly ExternalEvent[] {
    throw new HistoryError("States contain only a summary of the history.");
  }

  #numberOf(history: History): number {
    const text = canonicalText(history);
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    this.#numbers.set(text, this.#histories.length);
    return this.#histories.push(history) - 1;
  }
}
