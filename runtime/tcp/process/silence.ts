/**
 * Decides when a running process is suspended. It then handles nothing and keeps its state, as a paused original does.
 *
 * A process reports only what it has observed itself. If it passed on a sibling's report, two siblings could keep each
 * other suspended after the cause had gone.
 */
import type { Trouble } from "../cluster/agreement.ts";
import { SILENCE_TICKS } from "../transport/link.ts";

export interface SiblingState {
  readonly name: string;
  /** Undefined unless the sibling is connected, and runs in the same view. */
  readonly report: Trouble | undefined;
  readonly silentTicks: number;
  /** True if this process cannot queue much more for the sibling. */
  readonly isBacklogged: boolean;
}

export interface LogState {
  readonly isSyncing: boolean;
  readonly counters: { readonly syncs: number };
}

/** Counts ticks instead of reading a clock, so that a process that was paused blames neither siblings nor disks. */
export class SilenceWatch {
  trouble: Trouble = {};
  /** The reason why the process is suspended, as a clause. */
  suspension: string | undefined;
  readonly #stopsTogether: boolean;
  readonly #absences = new Map<string, number>();
  readonly #waits = new Map<LogState, { readonly syncs: number; readonly ticks: number }>();

  constructor(stopsTogether: boolean) {
    this.#stopsTogether = stopsTogether;
  }

  /** @param elapsed The ticks since the last call. */
  observe(elapsed: number, siblings: readonly SiblingState[], logs: readonly LogState[]): void {
    const stalled = logs.filter((log) => this.#waitOf(log, elapsed) >= SILENCE_TICKS);
    const silent = siblings.filter(
      (sibling) => this.#absenceOf(sibling, elapsed) >= SILENCE_TICKS || sibling.report?.isStalled,
    );
    const missed = silent.find(({ isBacklogged }) => this.#stopsTogether || isBacklogged);
    this.trouble = { ...(stalled.length > 0 && { isStalled: true }), ...(missed && { misses: missed.name }) };
    this.suspension = stalled.length > 0 ? "its disk is stalled: a sync has taken over 3 s" : explain(missed, siblings);
  }

  #waitOf(log: LogState, elapsed: number): number {
    const before = this.#waits.get(log);
    const { syncs } = log.counters;
    const ticks = log.isSyncing && before?.syncs === syncs ? before.ticks + elapsed : 0;
    this.#waits.set(log, { syncs, ticks });
    return ticks;
  }

  /** A sibling that connects again and again without running is as absent as one that is not heard at all. */
  #absenceOf({ name, report, silentTicks }: SiblingState, elapsed: number): number {
    const ticks = Math.max(silentTicks, report === undefined ? (this.#absences.get(name) ?? 0) + elapsed : 0);
    this.#absences.set(name, ticks);
    return ticks;
  }
}

function explain(missed: SiblingState | undefined, siblings: readonly SiblingState[]): string | undefined {
  if (missed?.report?.isStalled === true) return `the disk of its sibling ${missed.name} is stalled`;
  if (missed !== undefined) return `its sibling ${missed.name} is silent`;
  // A leader must stop its heartbeats even if only the link between two of its helpers is cut.
  const waiting = siblings.find(({ report }) => report?.misses !== undefined);
  return waiting && `its sibling ${waiting.name} waits for ${waiting.report?.misses ?? ""}`;
}
