/**
 * Makes a component survive crashes. Each activation that changes durable fields or journals appends one record to the
 * write-ahead log, and its messages wait until the records that they depend on are stable. Activations continue during
 * a sync, and their records share the next one (group commit).
 */
import type { Storage } from "../storage/storage.ts";
import type { Description, Rank } from "../wire/description.ts";
import { decodeRecord } from "./durableRecord.ts";
import { DurableState } from "./durableState.ts";
import { FieldDependencies } from "../state/fieldDependencies.ts";
import type { Journals } from "./journals.ts";
import { FieldSlot } from "../state/membraneFields.ts";
import type { Outgoing } from "../wire/message.ts";
import { OutputGate, type Emit } from "./outputGate.ts";
import type { RuntimeState } from "../state/runtimeState.ts";

/** A snapshot is due when the records since the last one exceed both this multiple of its size and `SNAPSHOT_BYTES`. */
const SNAPSHOT_FACTOR = 2;
const SNAPSHOT_BYTES = 4 * 1024 * 1024;
/** A container that a continuation keeps comparing counts as a record of this size. */
const HELD_BYTES = 2048;

export class Durability {
  readonly state: DurableState;
  readonly dependencies = new FieldDependencies();
  readonly #storage: Storage;
  readonly #journals: Journals;
  readonly #gate: OutputGate;
  /** The number of records that this incarnation has appended. */
  #position = 0;
  #snapshotBytes = 0;
  #bytesSince = 0;
  /** The record of the running activation. */
  #record: Uint8Array | undefined;
  #wrote = false;
  #keepsEarlier = false;
  /** The last record that the latest activation depends on, whether it succeeded or failed. */
  #dependsOn = 0;
  /** The last record that every further activation depends on. */
  #floor = FIRST;
  /** Pending timers count as state: a timer's activation depends on the activation that set it. */
  readonly #timers = new FieldSlot("timers", undefined);

  /**
   * @param fields The durable fields of the class.
   * @param own The runtime's entries in the same log.
   */
  constructor(
    fields: readonly string[],
    storage: Storage,
    journals: Journals,
    emit: Emit,
    own: readonly RuntimeState[] = [],
  ) {
    this.state = new DurableState(fields, own);
    this.#storage = storage;
    this.#journals = journals;
    this.#gate = new OutputGate(emit);
  }

  /** The number of activations whose messages are held back. */
  get held(): number {
    return this.#gate.depth;
  }

  /**
   * Restores the fields from the log, and writes a snapshot as the first record of this incarnation. Every output waits
   * for that snapshot, because the recovered records may never have been synced.
   *
   * @param trim See {@link DurableState.restore}.
   * @returns whether an earlier incarnation left any records.
   * @throws Error when the log is damaged, or does not fit the class.
   */
  recover(trim?: (field: string, initial: unknown) => boolean): boolean {
    const records = this.#storage.recover();
    this.state.restore(records, trim);
    // The journal may have moved to another component, or have been removed from the class. Its records stay.
    this.#keepsEarlier =
      this.#journals.exist || [...(this.#storage.earlier?.() ?? []), ...records.slice(1)].some(hasJournalEntries);
    this.#takeSnapshot();
    // The log restores the aliases that earlier activations created.
    this.dependencies.shared ||= records.length > 0 && this.state.isShared;
    return records.length > 0;
  }

  begin(): void {
    this.#journals.begin();
    this.dependencies.begin();
    this.#wrote = false;
  }

  /** Records that the running activation handles a one-shot timer. */
  timerFired(): void {
    this.dependencies.touch(this.#timers);
  }

  /** Records that the running activation sets or clears a one-shot timer. */
  timerChanged(): void {
    this.dependencies.touch(this.#timers);
    this.#wrote = true;
  }

  /**
   * Records that the running activation leaves a continuation behind, or resumes one. Its locals may refer to any field,
   * and carry what its earlier activations read, so it depends on all of them.
   */
  continued(): void {
    this.dependencies.shared = true;
    this.timerChanged();
  }

  /** Releases the rejection of an activation that was rolled back, once the state that it read is stable. */
  release(messages: readonly Outgoing[], activation: number): void {
    this.#gate.pass(this.#dependsOn, messages, activation);
  }

  /** Discards the changes of a failed activation. Changes to the runtime's own entries are still logged. */
  rollback(): void {
    this.#journals.end();
    this.#dependsOn = Math.max(this.#floor, this.dependencies.position);
    const record = this.state.encodeOwn();
    if (record !== undefined) this.#dependsOn = this.#append(record);
  }

  /**
   * Encodes the changes of a handler that has returned.
   *
   * @throws TypeError when a value cannot be stored. The caller must then roll the activation back.
   */
  prepare(): void {
    this.#record = this.state.encodeChanges(this.#journals.end());
    if (this.state.wrote) this.#wrote = true;
  }

  /** Appends the prepared record, and releases the activation's messages once their dependencies are stable. */
  commit(messages: readonly Outgoing[], activation: number): void {
    const record = this.#record;
    let position = Math.max(this.#floor, this.dependencies.position);
    if (record !== undefined) {
      this.#record = undefined;
      position = this.#append(record);
    }
    this.#dependsOn = position;
    if (this.#wrote) this.dependencies.advance(position);
    if (this.dependencies.areUnknown) this.fence();
    this.#gate.pass(position, messages, activation);
    const bytes = this.#bytesSince + HELD_BYTES * this.state.charged;
    if (bytes > Math.max(SNAPSHOT_BYTES, SNAPSHOT_FACTOR * this.#snapshotBytes)) this.#takeSnapshot();
  }

  /**
   * Calls `call` once every record that the latest activation depends on is stable.
   *
   * @param activation The number of the latest activation.
   * @param about Distinguishes this call from others in a description.
   */
  whenStable(activation: number, call: () => void, about?: Description): void {
    this.#gate.whenDurable(this.#dependsOn, activation, call, about);
  }

  /** Makes all later activations wait for the records that the latest one depends on, whatever they read. */
  fence(): void {
    this.#floor = Math.max(this.#floor, this.#dependsOn);
  }

  /** The activations that wait for a sync. */
  get activations(): readonly number[] {
    return this.#gate.activations;
  }

  /**
   * Describes the state between activations, excluding the log's content. Positions are relative to the last stable
   * record, because no output waits for an earlier one. The time of the next snapshot is omitted, because a snapshot
   * changes no value.
   *
   * @param fields All fields, durable or not.
   */
  describe(fields: Iterable<FieldSlot>, rank: Rank): Description {
    const distanceOf = (position: number): number => this.#gate.distanceTo(position);
    return [
      [...fields].map(({ name, position }) => [name, distanceOf(position)]),
      distanceOf(this.#position),
      distanceOf(this.#floor),
      distanceOf(this.#timers.position),
      distanceOf(this.dependencies.latest),
      this.dependencies.shared,
      this.#gate.describe(rank),
    ];
  }

  #takeSnapshot(): void {
    const snapshot = this.state.encodeSnapshot();
    this.#storage.snapshot(snapshot, { keepEarlier: this.#keepsEarlier });
    this.#snapshotBytes = snapshot.length;
    this.#bytesSince = 0;
    this.#advance();
  }

  #append(record: Uint8Array): number {
    this.#storage.append(record);
    this.#bytesSince += record.length;
    return this.#advance();
  }

  /** Counts an appended record, requests a sync for it, and returns its position. */
  #advance(): number {
    const position = ++this.#position;
    this.#storage.sync(() => {
      this.#gate.advance(position);
    });
    return position;
  }
}

function hasJournalEntries(bytes: Uint8Array): boolean {
  const record = decodeRecord(bytes);
  return record.kind === "changes" && record.journals.length > 0;
}

/** The position of the snapshot with which each incarnation begins. */
const FIRST = 1;
