/**
 * Makes a component survive crashes. Each activation that changes durable fields or journals appends one record to the
 * write-ahead log, and its messages wait until the records that they depend on are stable. Activations continue during
 * a sync, and their records share the next one (group commit).
 */
import type { Storage, ActivationLog } from "../../kernel/parts/durablePart.ts";
import type { Description, Rank } from "../../kernel/wire/description.ts";
import { decodeRecord } from "./durableRecord.ts";
import { DurableState } from "./durableState.ts";
import { FieldDependencies } from "../../kernel/state/fieldDependencies.ts";
import type { Journals } from "../../kernel/state/journals.ts";
import { FieldSlot } from "../../kernel/state/changes.ts";
import type { Outgoing, Emit } from "../../kernel/wire/message.ts";
import { OutputGate } from "./outputGate.ts";
import type { RuntimeState } from "../../kernel/state/runtimeState.ts";

/** A snapshot is due when the records since the last one exceed both this multiple of its size and `SNAPSHOT_BYTES`. */
const SNAPSHOT_FACTOR = 2;
const SNAPSHOT_BYTES = 4 * 1024 * 1024;
/** A container that a continuation keeps comparing counts as a record of this size. */
const HELD_BYTES = 2048;

export class Durability implements ActivationLog {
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

  get held(): number {
    return this.#gate.depth;
  }

  recover(trim?: (field: string, initial: unknown) => boolean, thaws = false): boolean {
    const records = this.#storage.recover();
    this.state.restore(records, trim, thaws);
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

  timerFired(): void {
    this.dependencies.touch(this.#timers);
  }

  timerChanged(): void {
    this.dependencies.touch(this.#timers);
    this.#wrote = true;
  }

  continued(): void {
    this.dependencies.shared = true;
    this.timerChanged();
  }

  release(messages: readonly Outgoing[], activation: number): void {
    this.#gate.pass(this.#dependsOn, messages, activation);
  }

  rollback(): void {
    this.#journals.end();
    this.#dependsOn = Math.max(this.#floor, this.dependencies.position);
    const record = this.state.encodeOwn();
    if (record !== undefined) this.#dependsOn = this.#append(record);
  }

  prepare(): void {
    this.#record = this.state.encodeChanges(this.#journals.end());
    if (this.state.wrote) this.#wrote = true;
  }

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

  whenStable(activation: number, call: () => void, about?: Description): void {
    this.#gate.whenDurable(this.#dependsOn, activation, call, about);
  }

  fence(): void {
    this.#floor = Math.max(this.#floor, this.#dependsOn);
  }

  get activations(): readonly number[] {
    return this.#gate.activations;
  }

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
