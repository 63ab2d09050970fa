/** An in-memory write-ahead log. The caller decides when syncs complete, and a crash may lose any unsynced suffix. */
import type { Storage } from "../../../runtime/index.ts";
import { layOutTorn, readSegments, sizeOnDisk, type RecoveredLog, type Tear } from "./tornLog.ts";

interface Entry<Owner> {
  readonly record: Uint8Array;
  /** True if the record supersedes all earlier ones. */
  readonly snapshot: boolean;
  readonly owner: Owner;
}

interface Waiter {
  readonly position: number;
  readonly done: () => void;
}

/** `Owner` identifies the activation that wrote a record. */
export class SimulatedStorage<Owner> implements Storage {
  /** The owner of subsequently appended records. */
  owner: Owner;
  /** While true, no sync can complete. */
  isBusy = false;
  #entries: Entry<Owner>[] = [];
  #waiters: Waiter[] = [];
  #stable = 0;

  constructor(owner: Owner) {
    this.owner = owner;
  }

  /** The number of records. A log position is the number of records that precede it. */
  get length(): number {
    return this.#entries.length;
  }

  /** The number of records on stable storage. */
  get stable(): number {
    return this.#stable;
  }

  append(record: Uint8Array): void {
    this.#entries.push({ record, snapshot: false, owner: this.owner });
  }

  snapshot(record: Uint8Array): void {
    this.#entries.push({ record, snapshot: true, owner: this.owner });
  }

  sync(done: () => void): void {
    this.#waiters.push({ position: this.length, done });
  }

  recover(): readonly Uint8Array[] {
    const from = this.#entries.findLastIndex(({ snapshot }) => snapshot);
    return this.#entries.slice(Math.max(from, 0)).map(({ record }) => record);
  }

  /** True if a sync has been requested and has not completed. */
  get isAwaited(): boolean {
    return this.#waiters.length > 0;
  }

  /** True if there are {@link syncPoints}. */
  get mayEndSync(): boolean {
    return (
      !this.isBusy && (this.length > this.#stable || this.#waiters.some(({ position }) => position > this.#stable))
    );
  }

  /** The positions at which the next sync may complete: each requested position, and the end of the log. */
  get syncPoints(): readonly number[] {
    if (this.isBusy) return [];
    const points = [...this.#waiters.map(({ position }) => position), this.length];
    return [...new Set(points)].filter((point) => point > this.#stable);
  }

  /** Makes the log stable up to `position`, and notifies the waiters that this satisfies. */
  endSync(position: number): void {
    this.#stable = Math.max(this.#stable, position);
    this.notifyWaiters(this.#stable);
  }

  /** Runs the callbacks of all syncs that were requested at or before `position`. */
  notifyWaiters(position: number): void {
    const covered = this.#waiters.filter((waiter) => waiter.position <= position);
    this.#waiters = this.#waiters.filter((waiter) => waiter.position > position);
    for (const { done } of covered) done();
  }

  recordsFrom(position: number): readonly Uint8Array[] {
    return this.#entries.slice(position).map(({ record }) => record);
  }

  /** Returns the size on disk of the record after the first `survivors`, or 0 if there is none. */
  bytesAfter(survivors: number): number {
    const next = this.#entries[survivors];
    return next === undefined ? 0 : sizeOnDisk(next);
  }

  /**
   * Simulates a crash. The stable records survive, as do unsynced ones up to a total of `survivors`. `tear` leaves a
   * prefix of the next record on disk, which the runtime's real log reader must then discard.
   *
   * Pending sync callbacks never run. All surviving records become stable, because recovery syncs them.
   */
  crash(survivors: number, tear?: Tear): void {
    const whole = Math.max(this.#stable, Math.min(this.length, survivors));
    if (whole > this.#stable || tear !== undefined) {
      const segments = layOutTorn(this.#entries, this.#stable, whole, tear);
      this.#adopt(readSegments(segments));
    } else {
      this.#entries.length = whole; // The log ends at its last sync.
    }
    this.#stable = this.length;
    this.#waiters = [];
  }

  #adopt({ before, records }: RecoveredLog): void {
    this.#entries.length = before + records.length;
    for (const [index, record] of records.entries()) {
      const entry = this.#entries[before + index];
      if (entry !== undefined) this.#entries[before + index] = { ...entry, record };
    }
  }

  get entries(): readonly Entry<Owner>[] {
    return this.#entries;
  }

  /** Replaces the log with stable entries. The process must be down. */
  load(entries: readonly Entry<Owner>[]): void {
    this.#entries = [...entries];
    this.#stable = entries.length;
  }

  get owners(): readonly Owner[] {
    return this.#entries.map(({ owner }) => owner);
  }
}
