/** Encodes a component's durable fields as change records and snapshots, and restores them from those. */
import { isLattice, reviveLattice } from "../../../../decorators/lattice.ts";
import type { DurableFields } from "../../../host/interfaces/durablePart.ts";
import { ItemList } from "../../../state/itemList.ts";
import { MessageCodec } from "../../../wire/codec/messageCodec.ts";
import { items } from "../../../wire/codec/payloadEncoder.ts";
import { guardAliases } from "./aliases.ts";
import { CHANGES, takeRecord } from "./durableRecord.ts";
import { ContainerNumbers } from "./containerNumbers.ts";
import { DurableReplay, replayFields } from "./durableReplay.ts";
import { freezeField, requireFreezable } from "./frozenData.ts";
import { inspectedReplays, takeOnce } from "./inspectedLogs.ts";
import { LargeRecords } from "./largeRecords.ts";
import { OverlappingBytes } from "./overlappingBytes.ts";
import { RecordWriter, type SnapshotDraft, type LoggedState } from "./recordWriter.ts";
import {
  type Change,
  type FieldSlot,
  type OverlaidCollection,
  type StateActivity,
  listenToTargets,
  NO_ACTIVITY,
} from "../../../state/changes.ts";
import type { TrackedState } from "../../../state/membrane.ts";
import type { RecordState, RuntimeState } from "../../../state/runtimeState.ts";
import { restoreClasses } from "./restoreClasses.ts";
import { findRestorableClasses } from "./storageCheck.ts";
import { ANY_CLASS } from "./storedClasses.ts";

/** The limits of a log, in encoded bytes. */
export interface SizeLimits {
  /** The most that one activation may store. Recovery decodes no text longer than 512 MiB. */
  readonly recordBytes: number;
  /** A piece of a snapshot ends with the entry that exceeds this, and a record of changes with the activation. */
  readonly pieceBytes: number;
  /** A snapshot is due when the records since the last one exceed both its size and this. */
  readonly dueBytes: number;
}

export const SIZE_LIMITS: SizeLimits = { recordBytes: 256 * 2 ** 20, pieceBytes: 64 * 2 ** 10, dueBytes: 4 * 2 ** 20 };

export class DurableState implements DurableFields {
  readonly names: readonly string[];
  /** The changes that no record holds yet. They must be taken before a snapshot is begun or continued. */
  readonly changes = new ItemList();
  /** The same changes, as the unfinished snapshot needs them. */
  readonly draftChanges = new ItemList();
  /** The containers that long-lived continuations have stored since the last snapshot. */
  charged = 0;
  onAdded: ((container: object) => void) | undefined;
  readonly #own: readonly RuntimeState[];
  readonly #slots = new Map<string, FieldSlot>();
  #numbers = new ContainerNumbers();
  #draft: SnapshotDraft | undefined;
  #activity: TrackedState | undefined;
  readonly #limits: SizeLimits;
  #logged: LoggedState = {
    slots: this.#slots,
    classes: ANY_CLASS,
    largeRecords: new LargeRecords(),
    codec: new MessageCodec(),
  };
  /** The containers that the running activation has stored. Defined after recovery, if the data is frozen. */
  #toFreeze: readonly object[] | undefined;
  #hasFoundDurable = false;
  readonly #finder = listenToTargets(
    (container) => (this.#hasFoundDurable ||= this.has(container)),
    (slot) => (this.#hasFoundDurable ||= this.#slots.has(slot.name)),
  );

  /**
   * @param names The durable fields of the class.
   * @param own The runtime's entries in the same log.
   */
  constructor(names: readonly string[], own: readonly RuntimeState[] = [], limits = SIZE_LIMITS) {
    this.#limits = limits;
    this.names = names;
    this.#own = own;
    for (const { slot } of own) this.adoptOwn(slot);
  }

  /** Registers an entry of the runtime. */
  adoptOwn(slot: FieldSlot): void {
    this.#slots.set(slot.name, slot);
  }

  get missing(): readonly string[] {
    return this.names.filter((name) => !this.#slots.has(name));
  }

  adopt(slot: FieldSlot): void {
    if (this.names.includes(slot.name)) this.#slots.set(slot.name, slot);
  }

  learnClasses(listed: readonly { readonly prototype: unknown }[]): void {
    const initial = [...this.#slots.values()].map(({ value }) => value);
    const classes = findRestorableClasses(listed, initial);
    this.#logged = { ...this.#logged, classes };
  }

  freezeData(frozen: readonly string[]): void {
    const mutable = this.names.find((name) => !frozen.includes(name));
    if (mutable !== undefined)
      throw new Error(
        `Opaque code could change the durable field ${mutable} unseen (RVN195). Run riven check for the fixes.`,
      );
    this.#logged = { ...this.#logged, isFrozen: true, keepsAliases: true };
  }

  keepAliases(): void {
    this.#logged = { ...this.#logged, keepsAliases: true };
  }

  /** Freezes the initial and the recovered data. The log must have numbered it, which is slower for a frozen object. */
  freezeFields(): void {
    if (this.#logged.isFrozen !== true) return;
    for (const name of this.names) freezeField(this.#slots.get(name)?.value);
    this.#toFreeze = NO_CONTAINERS;
  }

  /** Freezes what an activation has stored. By its commit, containers have replaced the views inside that data. */
  freezeStored(): void {
    if (this.#toFreeze === undefined) return;
    for (const container of this.#toFreeze) Object.freeze(container);
    this.#toFreeze = NO_CONTAINERS;
  }

  /** Tests whether a durable field has held a container since the last snapshot. */
  has(container: object): boolean {
    return this.#numbers.get(container) !== undefined;
  }

  guardAliases(className: string, fields: ReadonlyMap<string, unknown>, hasContinuations?: boolean): void {
    guardAliases(className, fields, this, hasContinuations, this.#logged.isFrozen);
  }

  watch(tracker: TrackedState): OverlappingBytes {
    this.#activity = tracker;
    return new OverlappingBytes(tracker, this.names);
  }

  get isChangedFromOutside(): boolean {
    const activity = this.#activity ?? NO_ACTIVITY;
    const { changes, overlaid, bytes } = activity;
    return changes.length + overlaid.length + bytes.size > 0 && this.#changesDurable(activity);
  }

  /** Its closure would make {@link isChangedFromOutside} allocate a context for every activation. */
  #changesDurable({ changes, overlaid, bytes }: StateActivity): boolean {
    return (
      this.#hasDurable(changes) ||
      overlaid.some(this.#isDurableCollection) ||
      [...bytes].some(([raw, before]) => this.has(raw) && Buffer.compare(raw, before) !== 0)
    );
  }

  /**
   * Adds the running activation's changes to {@link changes}. It must be called after the handler returns and before
   * the commit, so that an unstorable value fails the activation.
   *
   * @param journalBytes The size of the activation's journal entries, which counts towards the limit.
   * @throws TypeError when a durable field would hold a value that cannot be stored. Nothing has been added then.
   */
  addChanges(journalBytes = 0, limit = this.#limits.recordBytes): void {
    const activity = this.#activity ?? NO_ACTIVITY;
    if (this.#mayBeDurable(activity)) this.#add(activity, journalBytes, limit);
    else if (journalBytes > limit) throw tooLarge(journalBytes, limit);
  }

  /** Adds the changes to the runtime's own entries, if any. These are logged even when the activation fails. */
  addOwnChanges(): void {
    this.#add(NO_ACTIVITY, 0, this.#limits.recordBytes);
  }

  /** Adds the changes to an entry that is stored once for each record. No handler can reach it, so it is not frozen. */
  addReported(state: RecordState): void {
    const write = (writer: RecordWriter, list: ItemList): void => {
      list.append(writer.changes(NO_ACTIVITY, [state]), writer.count);
      items.discard();
    };
    write(new RecordWriter(this.#logged, this.#numbers), this.changes);
    this.#logged.largeRecords.commit();
    if (this.#draft !== undefined) write(this.#writerOf(this.#draft), this.draftChanges);
  }

  #add(activity: StateActivity, journalBytes: number, limit: number): void {
    const writer = new RecordWriter(this.#logged, this.#numbers);
    try {
      const encoded = writer.changes(activity, this.#own);
      const bytes = encoded.end - encoded.start + journalBytes;
      if (bytes > limit) throw tooLarge(bytes, limit);
      if (writer.count === 0) return;
      if (this.#toFreeze !== undefined) {
        for (const container of writer.numbered) requireFreezable(container);
        this.#toFreeze = writer.numbered;
      }
      this.changes.append(encoded, writer.count);
      items.discard();
    } catch (error) {
      writer.forget();
      this.#logged.largeRecords.rollback();
      throw error;
    }
    this.#logged.largeRecords.commit(writer.numbered);
    if (this.#draft !== undefined) this.#addToDraft(activity, this.#writerOf(this.#draft));
    if (this.onAdded !== undefined) writer.numbered.forEach(this.onAdded);
    for (const own of this.#own) own.written();
  }

  #addToDraft(activity: StateActivity, writer: RecordWriter): void {
    const encoded = writer.changes(activity, this.#own);
    this.draftChanges.append(encoded, writer.count);
    items.discard();
  }

  /** Tests cheaply whether an activation needs a writer. Most activations of most components do not. */
  #mayBeDurable({ changes, overlaid, bytes }: StateActivity): boolean {
    if (bytes.size > 0 || (changes.length > 0 && this.#hasDurable(changes))) return true;
    if (overlaid.length > 0 && overlaid.some(this.#isDurableCollection)) return true;
    return this.#own.length > 0 && this.#hasOwnChanges();
  }

  readonly #isDurableCollection = ({ raw }: OverlaidCollection): boolean => this.has(raw);

  #hasOwnChanges(): boolean {
    this.#hasFoundDurable = false;
    for (const own of this.#own) own.report(this.#finder);
    return this.#hasFoundDurable;
  }

  #hasDurable(changes: readonly Change[]): boolean {
    this.#hasFoundDurable = false;
    for (const change of changes) change.report(this.#finder);
    return this.#hasFoundDurable;
  }

  /** True from the first piece of a snapshot until its last. */
  get isDrafting(): boolean {
    return this.#draft !== undefined;
  }

  /** Between two activations, tests whether a piece would hold a stray write, which the next activation undoes. */
  hasStrayWrites(): boolean {
    this.#activity?.closeRecords();
    return this.isChangedFromOutside;
  }

  /** Begins or continues a snapshot between activations. Its last piece renumbers the containers. */
  encodePiece(pieceBytes = this.#limits.pieceBytes): Uint8Array {
    const isFirst = this.#draft === undefined;
    const draft = (this.#draft ??= { numbers: new ContainerNumbers(), unfilled: [], pieceBytes });
    this.#numbers.successor = draft.numbers;
    const record = isFirst ? this.#writerOf(draft).snapshot() : this.#writerOf(draft).piece();
    if (draft.unfilled.length === 0) this.#renumber(draft.numbers);
    return record;
  }

  /** Encodes a snapshot as one record. */
  encodeSnapshot(): Uint8Array {
    return this.encodePiece(Infinity);
  }

  /** Encodes the record with which an incarnation continues a log. It adds the fields that the log lacks. */
  encodeMissing(stored: ReadonlyMap<string, unknown>): Uint8Array {
    const missing = [...this.#slots.values()].filter(({ name }) => !stored.has(name));
    const changes = missing.map((slot): Change => ({ undo: () => undefined, report: (to) => to.field(slot) }));
    this.#add({ ...NO_ACTIVITY, changes }, 0, this.#limits.recordBytes);
    return takeRecord(CHANGES, this.changes);
  }

  /** Replaces the value of every durable field with a deep copy. */
  copyFields(): void {
    this.#assign(this.#copies());
  }

  /**
   * Restores the fields from log records. The next record must come from {@link encodeMissing}, or be a snapshot.
   *
   * @param trim Removes, in place, the entries of a field's initial value that other partitions own, and returns
   *   whether there were any.
   * @throws Error when the records do not fit the class.
   */
  restore(
    records: Iterable<Uint8Array>,
    trim?: (field: string, initial: unknown) => boolean,
    thaws = false,
  ): DurableReplay {
    const inspected = takeOnce(inspectedReplays, records);
    const numbers = inspected?.numbers ?? new ContainerNumbers();
    const replay = inspected ?? new DurableReplay(records, this.#logged.classes, thaws, numbers);
    const stored = replay.fields;
    if (inspected?.hasInstances === true) restoreClasses(stored, numbers, this.#logged.classes);
    if (trim !== undefined && this.names.some((name) => !stored.has(name)))
      this.#assign([...this.#copies()].filter(([name, value]) => !stored.has(name) && trim(name, value)));
    this.#assign(stored);
    // The changes to an initial value do not apply to the stored one.
    for (const own of this.#own) own.written();
    this.#renumber(numbers);
    this.#logged = { ...this.#logged, largeRecords: replay.largeRecords };
    return replay;
  }

  #writerOf(draft: SnapshotDraft): RecordWriter {
    return new RecordWriter(this.#logged, draft.numbers, draft);
  }

  #renumber(numbers: ContainerNumbers): void {
    this.#numbers.retire();
    this.#numbers = numbers;
    this.#draft = undefined;
    this.charged = 0;
  }

  #copies(): ReadonlyMap<string, unknown> {
    const numbers = new ContainerNumbers();
    try {
      return replayFields([new RecordWriter(this.#logged, numbers).snapshot()], this.#logged.classes);
    } finally {
      numbers.retire();
    }
  }

  #assign(stored: Iterable<readonly [string, unknown]>): void {
    for (const [name, value] of stored) {
      const slot = this.#slots.get(name);
      if (slot === undefined) {
        throw new Error(`The stored state has a durable field ${name}, and the class has none of that name.`);
      }
      const initial = slot.value;
      const holdsLattice = typeof initial === "object" && initial !== null && isLattice(initial);
      slot.value = holdsLattice ? reviveLattice(initial, value) : value;
    }
  }
}

const NO_CONTAINERS: readonly object[] = [];

function tooLarge(bytes: number, limit: number): RangeError {
  return new RangeError(
    `The record of one activation would take ${String(bytes)} bytes, and the limit is ${String(limit)}.`,
  );
}
