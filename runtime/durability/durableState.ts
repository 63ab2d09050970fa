/** Encodes a component's durable fields as change records and snapshots, and restores them from those. */
import { contentOf, isLattice, reviveLattice } from "../../decorators/lattice.ts";
import { EncodingSite } from "../wire/codec/payloadEncoder.ts";
import { classNameOf, classOf, isInstance, kindOf } from "../wire/codec/plainData.ts";
import { CONTAINER, encodeRecord, FIELDS, OPERATION, type WrittenChange, type WrittenValue } from "./durableRecord.ts";
import { replayFields } from "./durableReplay.ts";
import { SmallSet } from "../state/smallSet.ts";
import { isImmutable } from "../state/immutable.ts";
import type { JournalEntry } from "./journals.ts";
import type { FieldSlot } from "../state/membraneFields.ts";
import type { ChangeListener, StateActivity } from "../state/membraneTracker.ts";
import type { RuntimeState } from "../state/runtimeState.ts";
import { rawOf, viewOf } from "../state/membraneViews.ts";
import type { TrackedCollection } from "../state/trackedCollection.ts";
import { TrackedMap } from "../state/trackedMap.ts";
import { TrackedSet } from "../state/trackedSet.ts";
import { ANY_CLASS, KnownClasses, type StoredClasses } from "./storedClasses.ts";
import { freezeDate, isDate } from "../wire/codec/dates.ts";
import { walkReferences } from "../state/walkReferences.ts";

/**
 * The limits of a log, in encoded bytes. Recovery reads a segment in one piece, which Node limits to 2 GiB, and decodes
 * no text longer than 512 MiB.
 */
export interface SizeLimits {
  readonly recordBytes: number;
  readonly snapshotBytes: number;
}

const SIZE_LIMITS: SizeLimits = { recordBytes: 256 * 2 ** 20, snapshotBytes: 2 ** 30 };
/**
 * The depth at which the content of a container moves to a `fill`. Each level uses two of the codec's nesting levels.
 */
const DEEPEST = 32;

export class DurableState {
  readonly names: readonly string[];
  readonly #own: readonly RuntimeState[];
  readonly #slots = new Map<string, FieldSlot>();
  readonly #place = new EncodingSite();
  #numbers = new WeakMap<object, number>();
  #next = FIELDS + 1;
  #activity: StateActivity | undefined;
  readonly #limits: SizeLimits;
  /** An upper bound on the size of a snapshot: the last measured size, plus all changes since. */
  #sizeBound = 0;
  #classes = ANY_CLASS;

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

  /** Durable fields that have no slot yet. */
  get missing(): readonly string[] {
    return this.names.filter((name) => !this.#slots.has(name));
  }

  /** Registers the slot of a field, if the field is durable. */
  adopt(slot: FieldSlot): void {
    if (this.names.includes(slot.name)) this.#slots.set(slot.name, slot);
  }

  /** Restricts instances to the listed classes and those of the fields' current values, which recovery can find again. */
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

  watch(activity: StateActivity): void {
    this.#activity = activity;
  }

  /** True when the running activation has changed any state, durable or not. */
  get wrote(): boolean {
    const { changes, overlaid, bytes } = this.#activity ?? NOTHING;
    return changes.length > 0 || overlaid.length > 0 || bytes.size > 0;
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

  #encode({ changes, overlaid, bytes }: StateActivity, journals: readonly JournalEntry[]): Uint8Array | undefined {
    if (changes.length + overlaid.length + bytes.size + journals.length + this.#own.length === 0) return undefined;
    const writer = new ChangeWriter(this.#slots, this.#classes, this.#numbers, this.#next, changes.length > 1);
    try {
      for (const change of changes) change.report(writer);
      for (const collection of overlaid) writer.overlay(collection);
      if (bytes.size > 0) for (const [raw, before] of bytes) writer.bytes(raw, before);
      for (const own of this.#own) own.report(writer);
      const written = writer.finish();
      if (written.length === 0 && journals.length === 0) return undefined;
      const record = encode(() => encodeRecord({ kind: "changes", changes: written, journals }, this.#place));
      this.#sizeBound = this.#checkSize(record.length);
      this.#next = writer.next;
      for (const own of this.#own) own.written();
      return record;
    } catch (error) {
      writer.forget();
      throw error;
    }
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
    return bound <= limits.snapshotBytes ? bound : this.#checked(this.#snapshot(new WeakMap()).record).length;
  }

  /** Encodes all durable fields, and renumbers the containers. It must be called between activations. */
  encodeSnapshot(): Uint8Array {
    this.#numbers = new WeakMap();
    const { record, next } = this.#snapshot(this.#numbers);
    this.#next = next;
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
    this.restore([this.#snapshot(new WeakMap()).record]);
  }

  #checked(snapshot: Uint8Array): Uint8Array {
    const { snapshotBytes } = this.#limits;
    if (snapshot.length <= snapshotBytes) return snapshot;
    throw tooLarge("The durable state of one instance", snapshot.length, snapshotBytes);
  }

  #snapshot(numbers: WeakMap<object, number>): { readonly record: Uint8Array; readonly next: number } {
    const writer = new ChangeWriter(this.#slots, this.#classes, numbers, FIELDS + 1, false);
    const fields = [...this.#slots].map(([name, slot]) => [name, writer.value(slot.value)] as const);
    const fills = writer.finish();
    return { record: encode(() => encodeRecord({ kind: "snapshot", fields, fills }, this.#place)), next: writer.next };
  }

  /**
   * Restores the fields from log records. A call to {@link encodeSnapshot} must follow, to number the containers.
   *
   * @param trim Removes, in place, the entries of a field's initial value that other partitions own, and returns
   *   whether there were any.
   * @throws Error when the records do not fit the class.
   */
  restore(records: readonly Uint8Array[], trim?: (field: string, initial: unknown) => boolean): void {
    const stored = replayFields(records, this.#classes);
    if (trim !== undefined && this.names.some((name) => !stored.has(name))) {
      const initial = replayFields([this.#snapshot(new WeakMap()).record], this.#classes);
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

/** Encodes changes to numbered containers, and numbers the containers that those changes make reachable. */
class ChangeWriter implements ChangeListener {
  next: number;
  readonly #slots: ReadonlyMap<string, FieldSlot>;
  readonly #classes: StoredClasses;
  readonly #numbers: WeakMap<object, number>;
  readonly #written: WrittenChange[] = [];
  /** Containers from this number on are written whole in this record, so their changes are redundant. */
  readonly #begun: number;
  readonly #numbered: object[] = [];
  /** True when the activation may have changed an entry twice. */
  readonly #mayRepeat: boolean;
  /** The keys already written, by container. Usually there are few. */
  #seen: Map<object, SmallSet<unknown>> | undefined;
  #arrays: Map<unknown[], Set<number>> | undefined;
  #depth = 0;
  /** Containers that were written empty, because they are nested deeply. */
  #unfilled: object[] | undefined;

  constructor(
    slots: ReadonlyMap<string, FieldSlot>,
    classes: StoredClasses,
    numbers: WeakMap<object, number>,
    next: number,
    mayRepeat: boolean,
  ) {
    this.#classes = classes;
    this.#slots = slots;
    this.#numbers = numbers;
    this.next = next;
    this.#begun = next;
    this.#mayRepeat = mayRepeat;
  }

  field(slot: FieldSlot): void {
    if (this.#slots.get(slot.name) !== slot || !this.#isFirst(this.#slots, slot.name)) return;
    this.#written.push([FIELDS, OPERATION.set, slot.name, this.value(slot.value)]);
  }

  entry(map: Map<unknown, unknown>, key: unknown): void {
    const number = this.#changed(map);
    if (number === undefined || !this.#isFirst(map, key)) return;
    const view = viewOf(map);
    if (view instanceof TrackedMap && view.overlay?.removed.has(key) === true) return; // the overlay records the removal
    this.#written.push([number, OPERATION.set, primitive(key), this.value(map.get(key))]);
  }

  member(set: Set<unknown>, member: unknown): void {
    const number = this.#changed(set);
    if (number !== undefined) this.#written.push([number, OPERATION.add, primitive(member)]);
  }

  /** Preserves the order of changes, so that a property that was deleted and defined again comes last. */
  property(record: Record<string, unknown>, name: string): void {
    const number = this.#changed(record);
    if (number === undefined) return;
    if (Object.hasOwn(record, name)) this.#written.push([number, OPERATION.set, name, this.value(record[name])]);
    else this.#written.push([number, OPERATION.remove, name]);
  }

  removal(record: Record<string, unknown>, name: string): void {
    const number = this.#changed(record);
    if (number !== undefined) this.#written.push([number, OPERATION.remove, name]);
  }

  elements(array: unknown[], from: number, to: number): void {
    if (this.#changed(array) === undefined) return;
    this.#arrays ??= new Map();
    const indexes = this.#arrays.get(array) ?? new Set<number>();
    this.#arrays.set(array, indexes);
    for (let index = from; index < to; index++) indexes.add(index);
  }

  overlay({ raw, overlay }: TrackedCollection): void {
    const number = this.#changed(raw);
    if (number === undefined || overlay === undefined) return;
    for (const key of overlay.removed) this.#written.push([number, OPERATION.remove, primitive(key)]);
    if (overlay.tail instanceof Map) {
      for (const [key, value] of overlay.tail)
        this.#written.push([number, OPERATION.set, primitive(key), this.value(value)]);
    } else {
      for (const member of overlay.tail) this.#written.push([number, OPERATION.add, primitive(member)]);
    }
  }

  bytes(raw: Uint8Array, before: Uint8Array): void {
    const number = this.#changed(raw);
    if (number === undefined || raw.every((byte, index) => byte === before[index])) return;
    this.#written.push([number, OPERATION.bytes, raw]);
  }

  finish(): readonly WrittenChange[] {
    if (this.#arrays !== undefined) for (const [array, indexes] of this.#arrays) this.#writeElements(array, indexes);
    for (let raw = this.#unfilled?.pop(); raw !== undefined; raw = this.#unfilled?.pop()) {
      this.#written.push([this.#numbers.get(raw) ?? FIELDS, OPERATION.fill, ...this.#content(raw)]);
    }
    return this.#written;
  }

  #writeElements(array: readonly unknown[], indexes: ReadonlySet<number>): void {
    const number = this.#numbers.get(array) ?? FIELDS;
    const elements: unknown[] = [];
    for (const index of indexes) {
      if (index in array) elements.push(index, this.value(array[index]));
      else if (index < array.length) this.#written.push([number, OPERATION.remove, index]);
    }
    this.#written.push([number, OPERATION.elements, array.length, elements]);
  }

  /** Revokes the numbers that this writer assigned. */
  forget(): void {
    for (const container of this.#numbered) this.#numbers.delete(container);
  }

  value(value: unknown): WrittenValue {
    if (typeof value === "function" || typeof value === "symbol") throw notPlain(`a ${typeof value}`);
    if (typeof value !== "object" || value === null) return value;
    const raw = rawOf(value) ?? value;
    if (isImmutable(raw)) return [CONTAINER.unchanging, raw];
    if (isDate(raw)) return [CONTAINER.unchanging, freezeDate(raw)];
    if (isLattice(raw)) return this.value(contentOf(raw)); // the field's initial value supplies the class on recovery
    const number = this.#numbers.get(raw);
    if (number !== undefined) return [CONTAINER.known, number];
    this.#numbers.set(raw, this.next++);
    this.#numbered.push(raw);
    const empty = this.#depth < DEEPEST ? undefined : this.#emptyFormOf(raw);
    if (empty !== undefined) {
      (this.#unfilled ??= []).push(raw);
      return empty;
    }
    this.#depth++;
    const content = this.#content(raw);
    this.#depth--;
    return content;
  }

  /** Returns undefined for a value that cannot contain other containers. */
  #emptyFormOf(raw: object): WrittenValue {
    if (isStorableRecord(raw)) return this.#record(raw, []);
    const kind = kindOf(raw);
    return kind === "map" || kind === "array" ? [CONTAINER[kind], []] : undefined;
  }

  #record(raw: object, properties: readonly unknown[]): WrittenContainer {
    const prototype = classOf(raw);
    const name = prototype && this.#classes.nameOf(prototype);
    if (name !== undefined) return [CONTAINER.instance, properties, name];
    if (prototype === undefined || kindOf(raw) === "record")
      return [Object.getPrototypeOf(raw) === null ? CONTAINER.dictionary : CONTAINER.record, properties];
    const unknown = classNameOf(prototype);
    throw new TypeError(
      `A durable field would hold an instance of ${unknown}, which recovery could not restore. ` +
        `List the class: @Durable({ classes: () => [${unknown}] }).`,
    );
  }

  #content(raw: object): WrittenContainer {
    const kind = isStorableRecord(raw) ? "record" : kindOf(raw);
    switch (kind) {
      case "map":
        return [CONTAINER.map, this.#entries(raw as Map<unknown, unknown>)];
      case "set":
        return [CONTAINER.set, membersOf(raw as Set<unknown>).map(primitive)];
      case "array":
        return this.#array(raw as readonly unknown[]);
      case "record":
        return this.#record(raw, this.#properties(raw as Record<string, unknown>));
      case "bytes":
        return [Buffer.isBuffer(raw) ? CONTAINER.buffer : CONTAINER.bytes, raw];
      case "other":
        throw notPlain(`an instance of ${raw.constructor.name}`);
    }
  }

  /** Omits holes, because one assignment can create billions of them. */
  #array(array: readonly unknown[]): readonly [kind: number, content: unknown] {
    let dense = 0;
    while (dense < array.length && dense in array) dense++;
    if (dense === array.length) return [CONTAINER.array, Array.from(array, (element) => this.value(element))];
    const indexes = Object.keys(array).map(Number).filter(Number.isInteger);
    return [CONTAINER.sparse, [array.length, ...indexes.flatMap((index) => [index, this.value(array[index])])]];
  }

  /** Returns alternating keys and values. */
  #entries(map: Map<unknown, unknown>): readonly unknown[] {
    const pairs: unknown[] = [];
    for (const [key, value] of entriesOf(map)) pairs.push(primitive(key), this.value(value));
    return pairs;
  }

  /** Returns alternating names and values. This is a hot path, so it avoids `Object.entries`. */
  #properties(record: Readonly<Record<string, unknown>>): readonly unknown[] {
    const pairs: unknown[] = [];
    for (const name of Object.keys(record)) pairs.push(name, this.value(record[name]));
    return pairs;
  }

  /** Returns the number of a container whose changes must be logged: it is durable, and older than this record. */
  #changed(container: object): number | undefined {
    const number = this.#numbers.get(container);
    return number === undefined || number >= this.#begun ? undefined : number;
  }

  #isFirst(container: object, key: unknown): boolean {
    if (!this.#mayRepeat) return true;
    this.#seen ??= new Map();
    const keys = this.#seen.get(container) ?? new SmallSet();
    this.#seen.set(container, keys);
    const isFirst = !keys.has(key);
    if (isFirst) keys.add(key);
    return isFirst;
  }
}

type WrittenContainer = readonly [kind: number, content: unknown, className?: string];

/** Tests for an object whose enumerable properties are all of its content. */
function isStorableRecord(value: object): boolean {
  return kindOf(value) === "record" || (isInstance(value) && !(value instanceof Error));
}

function tooLarge(subject: string, bytes: number, limit: number): RangeError {
  return new RangeError(`${subject} would take ${String(bytes)} bytes, and the limit is ${String(limit)}.`);
}

/** Lists the entries of a Map, including the running activation's uncommitted removals and insertions. */
function entriesOf(raw: Map<unknown, unknown>): readonly (readonly [unknown, unknown])[] {
  const view = viewOf(raw);
  return view instanceof TrackedMap ? view.currentKeys().map((key) => [key, view.peek(key)]) : [...raw];
}

function membersOf(raw: Set<unknown>): readonly unknown[] {
  const view = viewOf(raw);
  return view instanceof TrackedSet ? view.currentKeys() : [...raw];
}

function primitive(key: unknown): unknown {
  if (typeof key === "object" && key !== null) throw notPlain("an object as a key, or as a member of a Set");
  return key;
}

function notPlain(description: string): TypeError {
  return new TypeError(`A durable field would hold ${description}. Durable state is plain data, with primitive keys.`);
}

/** Reports a refusal by the encoder as a fault of the durable state. */
function encode(work: () => Uint8Array): Uint8Array {
  try {
    return work();
  } catch (error) {
    throw new TypeError(`A durable field or a journal would hold a value that cannot be stored. ${String(error)}`);
  }
}
