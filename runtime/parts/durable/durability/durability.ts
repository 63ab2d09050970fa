/**
 * Makes a component survive crashes. The activations of a turn collect their changes to durable fields and journals in
 * one record of the write-ahead log, and their messages wait until all records so far are stable. Turns continue during
 * a sync, and their records share the next one (group commit).
 */
import type { Storage, ActivationLog } from "../../../host/interfaces/durablePart.ts";
import { CHANGES, journalEntriesOf, PIECE, takeRecord } from "./durableRecord.ts";
import { DurableState, SIZE_LIMITS, type SizeLimits } from "./durableState.ts";
import type { Journals } from "../../../state/journals.ts";
import type { RecordState, RuntimeState } from "../../../state/runtimeState.ts";

/** A snapshot advances by at least this multiple of the changes, so that no load keeps it from ending. */
const PACE = 2;
/** A container that a continuation keeps comparing counts as a record of this size. */
const HELD_BYTES = 2048;
/**
 * After `this.old = this.young`, the original logs a reference, whereas a loan may log all entries. Its record holds no
 * text that the partitions cannot decode, so only the 2 GiB that Node reads from one file limit it.
 */
const LOAN_RECORD_BYTES = 2 ** 31 - 2 ** 26;

export class Durability implements ActivationLog {
  readonly state: DurableState;
  readonly #storage: Storage;
  readonly #journals: Journals;
  readonly #ofRecords: RecordState | undefined;
  /** The turns whose records are not stable yet, oldest first. */
  readonly #waiting: { readonly position: number; readonly release: () => void }[] = [];
  #stable = 0;
  /** The number of records that this incarnation has appended. */
  #position = 0;
  #snapshotBytes = 0;
  #bytesSince = 0;
  readonly #limits: SizeLimits;
  /** The bytes by which the unfinished snapshot is behind its pace, and its pieces that are not stable yet. */
  #owedBytes = 0;
  #unsyncedPieces = 0;
  /** False if the latest activation has not committed. After a violation, the runtime's entries are ahead of the log. */
  #hasCommitted = false;
  #logsLoan = false;
  #keepsEarlier = false;

  constructor(
    fields: readonly string[],
    storage: Storage,
    journals: Journals,
    own: readonly RuntimeState[] = [],
    ofRecords?: RecordState,
    limits = SIZE_LIMITS,
  ) {
    this.state = new DurableState(fields, own, limits);
    if (ofRecords !== undefined) this.state.adoptOwn(ofRecords.slot);
    this.#ofRecords = ofRecords;
    this.#limits = limits;
    this.#storage = storage;
    this.#journals = journals;
  }

  recover(trim?: (field: string, initial: unknown) => boolean, thaws = false): boolean {
    const replay = this.state.restore(this.#storage.recover(), trim, thaws);
    // The journal may have moved to another component, or have been removed from the class. Its records stay.
    this.#keepsEarlier =
      this.#journals.exist ||
      replay.hasJournalEntries ||
      Iterator.from(this.#storage.earlier?.() ?? []).some((record) => journalEntriesOf(record).length > 0);
    [this.#snapshotBytes, this.#bytesSince] = [replay.snapshotBytes, replay.bytesSince];
    const hasPast = replay.snapshotBytes > 0;
    if (hasPast) this.#append(this.state.encodeMissing(replay.fields));
    else this.#appendSnapshot(this.state.encodeSnapshot());
    this.state.freezeFields();
    return hasPast;
  }

  begin(): void {
    this.#hasCommitted = false;
    this.#journals.begin();
    this.#logsLoan = false;
  }

  logsLoan(): void {
    this.#logsLoan = true;
  }

  rollback(): void {
    this.#journals.rollback();
    this.state.addOwnChanges();
    this.#ofRecords?.endActivation();
  }

  prepare(): void {
    this.state.addChanges(this.#journals.addedBytes, this.#logsLoan ? LOAN_RECORD_BYTES : this.#limits.recordBytes);
    this.#journals.commit();
  }

  commit(): void {
    this.state.freezeStored();
    this.#hasCommitted = true;
    this.#ofRecords?.endActivation();
    const unwritten = this.#unwrittenBytes();
    const bytes = this.#bytesSince + unwritten + HELD_BYTES * this.state.charged;
    if (unwritten > this.#limits.pieceBytes) this.#endRecord();
    if (this.state.isDrafting) this.#continueSnapshot();
    else if (bytes > this.#limits.dueBytes && bytes > this.#snapshotBytes) this.#beginSnapshot();
  }

  endTurn(release: () => void): void {
    this.#endRecord();
    if (this.#stable === this.#position && this.#waiting.length === 0) release();
    else this.#waiting.push({ position: this.#position, release });
  }

  peekRecord(): Uint8Array | undefined {
    this.#completeRecord();
    if (this.#unwrittenBytes() === 0) return undefined;
    return takeRecord(CHANGES, this.state.changes.copy(), this.#journals.entries.copy());
  }

  #unwrittenBytes(): number {
    return this.state.changes.size + this.#journals.entries.size;
  }

  #completeRecord(): void {
    this.#journals.rollback(); // After a violation of ownership, the host neither commits nor rolls back.
    if (this.#ofRecords?.endRecord(this.#unwrittenBytes() > 0) === true) this.state.addReported(this.#ofRecords);
  }

  /** Appends the changes and journal entries of the activations since the last record, if there are any. */
  #endRecord(): void {
    this.#completeRecord();
    if (this.#unwrittenBytes() > 0) this.#append(takeRecord(CHANGES, this.state.changes, this.#journals.entries));
  }

  #beginSnapshot(): void {
    this.#endRecord();
    const first = this.#storage.piece === undefined ? this.state.encodeSnapshot() : this.state.encodePiece();
    this.#snapshotBytes = this.#owedBytes = 0;
    if (this.state.isDrafting) this.#appendPiece(first, "first piece");
    else this.#appendSnapshot(first);
  }

  /** Writes one piece for each sync, so that requests run in between, and more only to keep the pace. */
  #continueSnapshot(): void {
    const isDue = (): boolean => this.state.isDrafting && (this.#unsyncedPieces === 0 || this.#owedBytes > 0);
    while (isDue()) {
      this.#endRecord();
      this.#appendPiece(this.state.encodePiece(), this.state.isDrafting ? "piece" : "last piece");
    }
  }

  #appendPiece(piece: Uint8Array, kind: "first piece" | "piece" | "last piece"): void {
    this.#storage.piece?.(piece, kind, { keepEarlier: this.#keepsEarlier });
    this.#snapshotBytes += piece.length;
    this.#owedBytes -= piece.length;
    this.#bytesSince = 0;
    this.#unsyncedPieces++;
    this.#storage.sync(() => {
      this.#unsyncedPieces--;
      if (this.#hasCommitted && !this.state.hasStrayWrites()) this.#continueSnapshot();
    });
  }

  #appendSnapshot(snapshot: Uint8Array): void {
    this.#storage.snapshot(snapshot, { keepEarlier: this.#keepsEarlier });
    this.#snapshotBytes = snapshot.length;
    this.#bytesSince = 0;
    this.#advance();
  }

  #append(record: Uint8Array): void {
    this.#storage.append(record);
    this.#bytesSince += record.length;
    if (this.state.isDrafting) this.#owedBytes += PACE * record.length;
    if (this.state.draftChanges.count > 0) {
      const draftChanges = takeRecord(PIECE, this.state.draftChanges);
      this.#storage.piece?.(draftChanges, "piece", { keepEarlier: this.#keepsEarlier });
      this.#snapshotBytes += draftChanges.length;
    }
    this.#advance();
  }

  /** Counts an appended record, and requests a sync for it. */
  #advance(): void {
    const position = ++this.#position;
    this.#storage.sync(() => {
      this.#stable = position;
      while ((this.#waiting[0]?.position ?? Infinity) <= position) this.#waiting.shift()?.release();
    });
  }
}
