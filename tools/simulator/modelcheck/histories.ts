/** Interns histories of external events, so that a state can refer to its history by number. */
import type { ExternalEvent } from "../../../runtime/index.ts";
import { type Reaction, printEvent } from "./automaton.ts";
import { canonicalText } from "./canonicalText.ts";
import { PairTable } from "./pairTable.ts";
import { Interned } from "./interned.ts";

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

/** The number of the empty history. */
const NO_HISTORY = 0;

/**
 * Numbers the histories, or their summaries. Full histories form a trie: each is an earlier history followed by one
 * event.
 */
export class Histories {
  readonly #mode: "recorded" | "omitted" | HistorySummary;
  readonly #afterReaction = new PairTable();
  readonly #events = new Interned(printEvent);
  readonly #summaries = new Interned(canonicalText);
  readonly #longer = new PairTable();
  readonly #before: number[] = [NO_HISTORY];
  readonly #last: number[] = [-1];

  constructor(mode: "recorded" | "omitted" | HistorySummary) {
    this.#mode = mode;
    if (typeof mode === "object") this.#summaries.numberOf(mode.initial);
  }

  get size(): number {
    return Math.max(this.#before.length, this.#summaries.values.length);
  }

  get bytes(): number {
    const tables = this.#longer.bytes + this.#afterReaction.bytes;
    return tables + 16 * this.#before.length + 400 * this.#summaries.values.length;
  }

  /** Returns the number of the history that extends `history` by the events of a reaction. */
  after(history: number, { number, events }: Reaction): number {
    const mode = this.#mode;
    if (mode === "omitted" || events.length === 0) return history;
    const known = this.#afterReaction.get(history, number);
    if (known >= 0) return known;
    const next =
      mode === "recorded"
        ? events.reduce((earlier, event) => this.#append(earlier, event), history)
        : this.#summaries.numberOf(
            events.reduce((earlier, event) => mode.after(earlier, event), this.#summaries.values[history]),
          );
    this.#afterReaction.add(history, number, next);
    return next;
  }

  /** @throws HistoryError unless full histories are recorded. */
  eventsOf(history: number): readonly ExternalEvent[] {
    if (this.#mode !== "recorded")
      throw new HistoryError('The history is omitted from states. Set history: "recorded" to read it.');
    const events: ExternalEvent[] = [];
    for (let at = history; at !== NO_HISTORY; at = this.#before[at] ?? NO_HISTORY) {
      const event = this.#events.values[this.#last[at] ?? -1];
      if (event !== undefined) events.push(event);
    }
    return events.reverse();
  }

  #append(history: number, event: ExternalEvent): number {
    const number = this.#events.numberOf(event);
    const known = this.#longer.get(history, number);
    if (known >= 0) return known;
    const created = this.#before.length;
    this.#before.push(history);
    this.#last.push(number);
    this.#longer.add(history, number, created);
    return created;
  }
}
