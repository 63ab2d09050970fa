/** Encodes a component's durable fields as change records and snapshots, and restores them from those. */
import { isLattice, reviveLattice } from "../../../decorators/lattice.ts";
import type { DurableFields } from "../../kernel/parts/durablePart.ts";
import type { FieldDependencies } from "../../kernel/state/fieldDependencies.ts";
import { classOf } from "../../kernel/wire/codec/plainData.ts";
import { guardAliases } from "./aliases.ts";
import { FIELDS } from "./durableRecord.ts";
import { ContainerNumbers } from "./containerNumbers.ts";
import { replayFields } from "./durableReplay.ts";
import type { JournalEntry } from "../../kernel/state/journals.ts";
import { OverlappingBytes } from "./overlappingBytes.ts";
import { isStorableRecord, RecordWriter } from "./recordWriter.ts";
import type { Change, ChangeListener, FieldSlot, StateActivity } from "../../kernel/state/changes.ts";
import type { StateTracker } from "../../kernel/state/membraneTracker.ts";
import type { RuntimeState } from "../../kernel/state/runtimeState.ts";
import { ANY_CLASS, KnownClasses } from "./storedClasses.ts";
import { walkReferences } from "../../kernel/state/walkReferences.ts";

/**
 * The limits of a log, in encoded bytes. Recovery reads a segment in one piece, which Node limits to 2 GiB, and decodes
 * no text longer than 512 MiB.
 */
export interface SizeLimits {
  readonly recordBytes: number;
  readonly snapshotBytes: number;
}

const SIZE_LIMITS: SizeLimits = { recordBytes: 256 * 2 ** 20, snapshotBytes: 2 ** 30 };

export class DurableState implements DurableFields {
  readonly names: readonly string[];
  /** True if two fields may have shared a container at the last snapshot. */
  isShared = false;
  /** The containers that long-lived continuations have stored since the last snapshot. */
  charged = 0;
  onAdded: ((container: object) => void) | undefined;
  readonly #own: readonly RuntimeState[];
  readonly #slots = new Map<string, FieldSlot>();
  #numbers = new ContainerNumbers();
  #next = FIELDS + 1;
  #activity: StateActivity | undefined;
  readonly #limits: SizeLimits;
  /** An upper bound on the size of a snapshot: the last measured size, plus all changes since. */
  #sizeBound = 0;
  #classes = ANY_CLASS;
  readonly #finder = new DurableChangeFinder(this.#slots, (container) => this.has(container));

  /**
   * @param names The durable fields of the class.
   * @param own The runtime's entries in the same log.
   */
  constructor(names: readonly string[], own: readonly RuntimeState[] = [], limits = SIZE_LIMITS) {
    this.#limits = limits;
    this.names = names;
    this.#own = own;
    for (const { slot } of own) this.#slots.set(slot.name, slot);
  }

  get missing(): readonly string[] {
    return this.names.filter((name) => !this.#slots.has(name));
  }

  adopt(slot: FieldSlot): void {
    if (this.names.includes(slot.name)) this.#slots.set(slot.name, slot);
  }

  learnClasses(listed: readonly { readonly prototype: unknown }[]): void {
    const classes = new KnownClasses();
    for (const { prototype } of listed) classes.add(prototype as object);
    for (const slot of this.#slots.values()) {
      walkReferences(slot.value, (value) => {
        const prototype = typeof value === "object" && isStorableRecord(value) ? classOf(value) : undefined;
        if (prototype !== undefined) classes.add(prototype);
      });
    }
    this.#classes = classes;
  }

  /** Tests whether a durable field has held a container since the last snapshot. */
  has(container: object): boolean {
    return this.#numbers.get(container) !== undefined;
  }

  guardAliases(className: string, fields: ReadonlyMap<string, unknown>, hasContinuations?: boolean): void {
    guardAliases(className, fields, this, hasContinuations);
  }

  watch(tracker: StateTracker, dependencies: FieldDependencies): OverlappingBytes {
    this.#activity = tracker;
    return new OverlappingBytes(tracker, this.names, dependencies);
  }

  /** True when the running activation has changed any state, durable or not. */
  get wrote(): boolean {
    const { changes, overlaid, bytes } = this.#activity ?? NOTHING;
    return changes.length > 0 || overlaid.length > 0 || bytes.size > 0;
  }

  get isChangedFromOutside(): boolean {
    const { changes, overlaid, bytes } = this.#activity ?? NOTHING;
    if (changes.length === 0 && overlaid.length === 0 && bytes.size === 0) return false;
    return (
      this.#hasDurable(changes) ||
      overlaid.some(({ raw }) => this.has(raw)) ||
      [...bytes].some(([raw, before]) => this.has(raw) && Buffer.compare(raw, before) !== 0)
    );
  }

  /**
   * Encodes the running activation's changes and journal entries, or returns undefined if there are none. It must be
   * called after the handler returns and before the commit, so that an unstorable value fails the activation.
   *
   * @throws TypeError when a durable field would hold a value that cannot be stored.
   */
  encodeChanges(journals: readonly JournalEntry[]): Uint8Array | undefined {
    return this.#encode(this.#activity ?? NOTHING, journals);
  }

  /** Encodes the changes to the runtime's own entries, if any. These are logged even when the activation fails. */
  encodeOwn(): Uint8Array | undefined {
    return this.#encode(NOTHING, []);
  }

  #encode(activity: StateActivity, journals: readonly JournalEntry[]): Uint8Array | undefined {
    const { changes, overlaid, bytes } = activity;
    const others = journals.length + this.#own.length + overlaid.length + bytes.size;
    if (others === 0 && !this.#hasDurable(changes)) return undefined;
    const writer = new RecordWriter(this.#slots, this.#classes, this.#numbers, this.#next);
    try {
      const record = writer.changes(activity, this.#own, journals);
      if (record === undefined) return undefined;
      this.#sizeBound = this.#checkSize(record.length);
      this.#next = writer.next;
      if (this.onAdded !== undefined) writer.numbered.forEach(this.onAdded);
      for (const own of this.#own) own.written();
      return record;
    } catch (error) {
      writer.forget();
      throw error;
    }
  }

  /** Tests cheaply whether any of the changes is durable. Most activations of most components have none. */
  #hasDurable(changes: readonly Change[]): boolean {
    const finder = this.#finder;
    finder.isFound = false;
    for (const change of changes) change.report(finder);
    return finder.isFound;
  }

  /**
   * Fails an activation whose record, or whose resulting state, could be written but not read back.
   *
   * @returns the new bound on the size of a snapshot.
   */
  #checkSize(recordBytes: number): number {
    const limits = this.#limits;
    if (recordBytes > limits.recordBytes)
      throw tooLarge("The record of one activation", recordBytes, limits.recordBytes);
    const bound = this.#sizeBound + recordBytes;
    return bound <= limits.snapshotBytes ? bound : this.#checked(this.#trialSnapshot()).length;
  }

  /** Encodes all durable fields, and renumbers the containers. It must be called between activations. */
  encodeSnapshot(): Uint8Array {
    this.#numbers.isRetired = true;
    this.charged = 0;
    this.#numbers = new ContainerNumbers();
    const { record, writer } = this.#snapshot(this.#numbers);
    this.#next = writer.next;
    this.isShared = writer.isShared;
    this.#sizeBound = record.length;
    for (const own of this.#own) own.written();
    return record;
  }

  /** Encodes a snapshot of state that no activation has checked, and throws if it is too large to read back. */
  encodeCheckedSnapshot(): Uint8Array {
    return this.#checked(this.encodeSnapshot());
  }

  /** Replaces the value of every durable field with a deep copy. */
  copyFields(): void {
    this.restore([this.#trialSnapshot()]);
  }

  #checked(snapshot: Uint8Array): Uint8Array {
    const { snapshotBytes } = this.#limits;
    if (snapshot.length <= snapshotBytes) return snapshot;
    throw tooLarge("The durable state of one instance", snapshot.length, snapshotBytes);
  }

  /** Encodes a snapshot that the log does not receive. */
  #trialSnapshot(): Uint8Array {
    const numbers = new ContainerNumbers();
    try {
      return this.#snapshot(numbers).record;
    } finally {
      numbers.isRetired = true;
    }
  }

  #snapshot(numbers: ContainerNumbers): { readonly record: Uint8Array; readonly writer: RecordWriter } {
    const writer = new RecordWriter(this.#slots, this.#classes, numbers, FIELDS + 1);
    return { record: writer.snapshot(), writer };
  }

  /**
   * Restores the fields from log records. A call to {@link encodeSnapshot} must follow, to number the containers.
   *
   * @param trim Removes, in place, the entries of a field's initial value that other partitions own, and returns
   *   whether there were any.
   * @throws Error when the records do not fit the class.
   */
  restore(records: readonly Uint8Array[], trim?: (field: string, initial: unknown) => boolean, thaws = false): void {
    const stored = replayFields(records, this.#classes, thaws);
    if (trim !== undefined && this.names.some((name) => !stored.has(name))) {
      const initial = replayFields([this.#trialSnapshot()], this.#classes);
      for (const [name, value] of initial) if (!stored.has(name) && trim(name, value)) stored.set(name, value);
    }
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

const NOTHING: StateActivity = { changes: [], overlaid: [], bytes: new Map() };

class DurableChangeFinder implements ChangeListener {
  isFound = false;

  constructor(
    private readonly slots: ReadonlyMap<string, FieldSlot>,
    private readonly isNumbered: (container: object) => boolean,
  ) {}

  field(slot: FieldSlot): void {
    this.isFound ||= this.slots.has(slot.name);
  }

  readonly entry = (container: object): void => {
    this.isFound ||= this.isNumbered(container);
  };
  readonly member = this.entry;
  readonly property = this.entry;
  readonly removal = this.entry;
  readonly elements = this.entry;
}

function tooLarge(subject: string, bytes: number, limit: number): RangeError {
  return new RangeError(`${subject} would take ${String(bytes)} bytes, and the limit is ${String(limit)}.`);
}
