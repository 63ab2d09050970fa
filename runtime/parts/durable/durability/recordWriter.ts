/** Writes log records, in the format of durableRecord.ts, straight from the state and the undo log. */
import { contentOf, isLattice, type Lattice } from "../../../../decorators/lattice.ts";
import type { ChangeListener, FieldSlot, OverlaidCollection, StateActivity } from "../../../state/changes.ts";
import { rawOf, viewOf } from "../../../state/membraneViews.ts";
import { isImmutable } from "../../membrane/immutable.ts";
import { isNumeral } from "../../../state/properties.ts";
import type { RuntimeState } from "../../../state/runtimeState.ts";
import { SmallSet } from "../../membrane/smallSet.ts";
import { TrackedMap } from "../../membrane/trackedMap.ts";
import { isOwnAccessor } from "../../../state/walkReferences.ts";
import { TrackedSet } from "../../membrane/trackedSet.ts";
import type { Encoded } from "../../../wire/codec/block.ts";
import type { MessageCodec } from "../../../wire/codec/messageCodec.ts";
import { isDate } from "../../../wire/codec/dates.ts";
import { encodeItems, items } from "../../../wire/codec/payloadEncoder.ts";
import { PayloadError } from "../../../wire/codec/payloadError.ts";
import {
  classNameOf,
  classOf,
  isInstance,
  isMap,
  isSet,
  kindOf,
  type DataKind,
} from "../../../wire/codec/plainData.ts";
import { bytesOf, typedArrayTag } from "../../../wire/codec/typedArrays.ts";
import type { ContainerNumbers } from "./containerNumbers.ts";
import { CONTAINER, FIELDS, OPERATION, PIECE, SNAPSHOT } from "./durableRecord.ts";
import { FEW_ENTRIES, type LargeRecords } from "./largeRecords.ts";
import { SeenKeys } from "./seenKeys.ts";
import type { StoredClasses } from "./storedClasses.ts";
import { refuseNativePrivates, stateKeys } from "../../../state/hiddenProperties.ts";

/**
 * The depth at which the content of a container moves to a `fill`. Each level uses two of the codec's nesting levels.
 */
const DEEPEST = 32;

const NO_CONTAINERS: readonly object[] = [];

/** A container that was written incomplete. Once it is being filled, it has the keys that remain. */
interface Unfilled {
  readonly raw: object;
  keys?: Iterator<unknown>;
}

/**
 * A snapshot that is written in pieces while the state changes. It is a second log with its own numbers, which also
 * receives each change to a container that it has reached. Once no container is unfilled, both logs hold the same state.
 *
 * A change may insert a key that the snapshot has yet to reach. The order is still right at the end, because a live
 * iterator visits the remaining keys in their final order, and a `fill` moves each to the end.
 */
export interface SnapshotDraft {
  readonly numbers: ContainerNumbers;
  readonly unfilled: Unfilled[];
  readonly pieceBytes: number;
}

/** The state that records describe. */
export interface LoggedState {
  readonly slots: ReadonlyMap<string, FieldSlot>;
  readonly classes: StoredClasses;
  readonly largeRecords: LargeRecords;
  /** Learns the shapes of the immutable records. */
  readonly codec?: MessageCodec;
  /** All data is frozen. */
  readonly isFrozen?: true;
  /** Code may compare small frozen records by identity, so they are numbered like other containers. */
  readonly keepsAliases?: true;
}

/** Writes a piece of a snapshot or the changes of one activation, and numbers the containers that those make reachable. */
export class RecordWriter implements ChangeListener {
  /** The number of changes that have been written. */
  count = 0;
  readonly #state: LoggedState;
  readonly #draft: SnapshotDraft | undefined;
  readonly #numbers: ContainerNumbers;
  /** Containers from this number on are written whole by this writer, so their changes are redundant. */
  readonly #begun: number;
  /** False for a snapshot, whose numbers are never revoked. */
  #isActivation = false;
  #numbered: object[] | undefined;
  /** True when the activation may have changed an entry twice. */
  #mayRepeat = false;
  #seen: SeenKeys | undefined;
  /**
   * The keys that have changed since the first removal from each container. They are written after all removals, so
   * that a key that is removed and inserted many times does not repeat its value.
   */
  #reordered: Map<object, { readonly removed: SmallSet<unknown>; readonly written: Set<unknown> }> | undefined;
  #arrays: Map<unknown[], Set<number>> | undefined;
  #depth = 0;
  #enclosingLattices = 0;
  #unfilled: Unfilled[] | undefined;

  /** @param draft Leaves the containers that do not fit in this record to later ones. */
  constructor(state: LoggedState, numbers: ContainerNumbers, draft?: SnapshotDraft) {
    this.#state = state;
    this.#numbers = numbers;
    this.#begun = numbers.next;
    this.#draft = draft;
    this.#unfilled = draft?.unfilled;
  }

  /** @throws TypeError when a value cannot be stored. */
  snapshot(): Uint8Array {
    return encode(() => {
      items.array(3);
      items.value(SNAPSHOT);
      items.array(this.#state.slots.size);
      for (const [name, slot] of this.#state.slots) {
        items.array(2);
        items.value(name);
        this.#value(slot.value);
      }
      this.#finish(items.openArray());
    });
  }

  /** Continues a draft between two activations. */
  piece(): Uint8Array {
    return encode(() => {
      items.array(3);
      items.value(PIECE);
      this.#finish(items.openArray());
      items.array(0);
    });
  }

  /**
   * Returns the {@link count} changes of an activation as a series of items, which the caller must copy at once.
   *
   * @throws TypeError when a value cannot be stored. The caller must then call {@link forget}.
   */
  changes(activity: StateActivity, own: readonly Pick<RuntimeState, "report">[]): Encoded {
    try {
      return items.write(() => this.#writeChanges(activity, own));
    } catch (error) {
      throw asFault(error);
    }
  }

  #writeChanges({ changes, overlaid, bytes }: StateActivity, own: readonly Pick<RuntimeState, "report">[]): void {
    this.#isActivation = true;
    this.#mayRepeat = changes.length > 1;
    for (const change of changes) change.report(this);
    if (this.#reordered !== undefined) this.#writeReordered();
    for (const collection of overlaid) this.#overlay(collection);
    if (bytes.size > 0) for (const [raw, before] of bytes) this.#bytes(raw, before);
    for (const runtimeState of own) runtimeState.report(this);
    if (this.#arrays !== undefined) for (const [array, indexes] of this.#arrays) this.#writeElements(array, indexes);
    // The iterators of a draft must not see collections whose changes are still in their overlays.
    if (this.#draft === undefined && this.#unfilled !== undefined) this.#fillAll();
  }

  /** The containers to which {@link changes} has assigned numbers. */
  get numbered(): readonly object[] {
    return this.#numbered ?? NO_CONTAINERS;
  }

  /** Revokes the numbers that {@link changes} has assigned. */
  forget(): void {
    for (const container of this.numbered) this.#numbers.delete(container);
    this.#numbers.next = this.#begun;
  }

  field(slot: FieldSlot): void {
    if (this.#state.slots.get(slot.name) === slot && this.#isFirst(this.#state.slots, slot.name))
      this.#set(FIELDS, slot.name, slot.value);
  }

  entry(container: object, key: unknown): void {
    if (isMap(container)) this.#changeOfMap(container, key);
    else if (isSet(container)) this.#changeOfSet(container, key);
    else this.#changeOfRecord(container as Record<string, unknown>, key as string);
  }

  #changeOfMap(map: Map<unknown, unknown>, key: unknown): void {
    const number = this.#changed(map);
    if (number === undefined) return;
    const value = map.get(key);
    if ((value === undefined && !map.has(key)) || !this.#isFirst(map, key)) return;
    const view = viewOf(map);
    if (view instanceof TrackedMap && view.overlay?.removed.has(key) === true) return; // the overlay records the removal
    this.#set(number, key, value);
  }

  #changeOfSet(set: Set<unknown>, member: unknown): void {
    const number = this.#changed(set);
    if (number !== undefined && !this.#defer(set, member)) this.#keyed(number, OPERATION.add, member);
  }

  /** Preserves the order of changes, so that a property that was deleted and defined again comes last. */
  #changeOfRecord(record: Record<string, unknown>, name: string): void {
    const number = this.#changed(record);
    if (number === undefined || !this.#isFirst(record, name)) return;
    if (!isLiteral(record) && isDate(record)) return this.#set(number, name, record.getTime());
    const exists = Object.hasOwn(record, name);
    if (Array.isArray(record) && !isNumeral(name)) throw withNamedProperty("an array", name);
    if (this.#draft === undefined) this.#state.largeRecords.note(record, exists ? "add" : "delete", name);
    if (exists) this.#set(number, name, record[name]);
    else this.#keyed(number, OPERATION.remove, name);
  }

  removal(container: object, key: unknown): void {
    const number = this.#changed(container);
    if (number === undefined) return;
    if (this.#draft === undefined && this.#state.largeRecords.has(container))
      this.#state.largeRecords.note(container, "delete", String(key));
    if (!this.#mayRepeat) return this.#keyed(number, OPERATION.remove, key);
    this.#reordered ??= new Map();
    const keys = this.#reordered.get(container) ?? { removed: new SmallSet(), written: new Set() };
    this.#reordered.set(container, keys);
    if (!keys.removed.has(key)) this.#keyed(number, OPERATION.remove, key);
    keys.removed.add(key);
    keys.written.delete(key);
  }

  elements(array: unknown[], from: number, to: number): void {
    if (this.#changed(array) === undefined) return;
    this.#arrays ??= new Map();
    const indexes = this.#arrays.get(array) ?? new Set<number>();
    this.#arrays.set(array, indexes);
    // The new length accounts for the elements beyond it.
    for (let index = from; index < to && index < array.length; index++) indexes.add(index);
  }

  #writeReordered(): void {
    const reordered = this.#reordered ?? [];
    this.#reordered = this.#seen = undefined;
    for (const [container, { written }] of reordered) {
      for (const key of written) this.entry(container, key);
    }
  }

  #overlay({ raw, overlay }: OverlaidCollection): void {
    const number = this.#changed(raw);
    if (number === undefined || overlay === undefined) return;
    for (const key of overlay.removed.members) this.#keyed(number, OPERATION.remove, key);
    if (overlay.tail.size === 0) return;
    if (overlay.tail instanceof Map) for (const [key, value] of overlay.tail) this.#set(number, key, value);
    else for (const member of overlay.tail) this.#keyed(number, OPERATION.add, member);
  }

  #bytes(raw: Uint8Array, before: Uint8Array): void {
    const number = this.#changed(raw);
    if (number === undefined || raw.every((byte, index) => byte === before[index])) return;
    this.#change(number, OPERATION.bytes, 1);
    items.value(raw);
  }

  /** Fills containers until the record is full, and ends the list of changes. */
  #finish(opened: number): void {
    this.#fillAll();
    items.closeArray(opened, this.count);
  }

  #fillAll(): void {
    for (let next = this.#unfilled?.pop(); next !== undefined; next = this.#unfilled?.pop()) {
      if (!this.#fill(next)) this.#unfilled?.unshift(next);
      if (this.#exceeds(1)) break;
    }
  }

  /** Writes further entries of a container, and returns whether those were the last. */
  #fill(unfilled: Unfilled): boolean {
    const { raw } = unfilled;
    const content = collectionContentOf(raw);
    const keys = (unfilled.keys ??= content?.keys() ?? this.#keysOf(raw));
    const number = this.#numbers.get(raw) ?? FIELDS;
    if (Array.isArray(raw)) {
      this.#change(number, OPERATION.elements, 2);
      items.value(raw.length);
    } else this.#change(number, OPERATION.fill, 1);
    const opened = items.openArray();
    let [next, pairs] = [keys.next(), 0];
    for (; next.done !== true; next = keys.next()) {
      const key: unknown = next.value;
      if (content !== undefined) this.#pair(key, "get" in content ? content.get(key) : null);
      else if (Object.hasOwn(raw, key as string)) this.#property(raw, key as string);
      else continue;
      pairs++;
      if (this.#exceeds(1)) break;
    }
    items.closeArray(opened, 2 * pairs);
    return next.done === true;
  }

  /** An array needs no live iterator, because each new or moved element is logged with its index. */
  #keysOf(raw: object): Iterator<unknown> {
    if (Array.isArray(raw))
      return isDense(raw) ? Array.prototype.keys.call({ length: raw.length }) : indexesOf(raw).values();
    return this.#draft === undefined ? stateKeys(raw).values() : this.#state.largeRecords.iterate(raw);
  }

  #exceeds(pieces: number): boolean {
    return this.#draft !== undefined && items.size() > pieces * this.#draft.pieceBytes;
  }

  #writeElements(array: readonly unknown[], indexes: ReadonlySet<number>): void {
    const number = this.#numbers.get(array) ?? FIELDS;
    const present: number[] = [];
    for (const index of indexes) {
      if (index in array) present.push(index);
      else this.#keyed(number, OPERATION.remove, index);
    }
    this.#change(number, OPERATION.elements, 2);
    items.value(array.length);
    items.array(2 * present.length);
    for (const index of present) this.#pair(index, array[index]);
  }

  /** Begins a change. Its operands are the next items. */
  #change(number: number, operation: number, operands: number): void {
    this.count++;
    items.array(2 + operands);
    items.value(number);
    items.value(operation);
  }

  #keyed(number: number, operation: number, key: unknown): void {
    this.#change(number, operation, 1);
    items.value(primitive(key));
  }

  #set(number: number, key: unknown, value: unknown): void {
    this.#change(number, OPERATION.set, 2);
    this.#pair(key, value);
  }

  #pair(key: unknown, value: unknown): 2 {
    items.value(primitive(key));
    this.#value(value);
    return 2;
  }

  #single(value: unknown): 1 {
    this.#value(value);
    return 1;
  }

  #value(value: unknown): void {
    if (typeof value === "function" || typeof value === "symbol") throw notPlain(`a ${typeof value}`);
    if (typeof value !== "object" || value === null) return items.value(value);
    const raw = rawOf(value) ?? value;
    if (this.#state.keepsAliases !== true && isImmutable(raw))
      return this.#tagged(CONTAINER.unchanging, raw, this.#state.codec);
    if (isLattice(raw)) return this.#lattice(raw);
    // The undo log knows a typed array by its bytes.
    const identity = ArrayBuffer.isView(raw) ? bytesOf(raw) : raw;
    const number = this.#numbers.get(identity);
    if (number !== undefined) return this.#tagged(CONTAINER.known, number);
    this.#numbers.set(identity, this.#numbers.next++);
    if (this.#numbered !== undefined) this.#numbered.push(identity);
    else if (this.#isActivation) this.#numbered = [identity];
    if (!isLiteral(raw) && isDate(raw)) {
      refuseProperties(raw, "a Date");
      return this.#tagged(CONTAINER.date, raw.getTime());
    }
    items.array(2);
    this.#depth++;
    if (!this.#content(raw)) (this.#unfilled ??= []).push({ raw });
    this.#depth--;
  }

  /**
   * Writes the content of a lattice, whose class recovery takes from the field's initial value. The membrane has checked
   * the place of a value that a handler has stored, but not those of its parts.
   */
  #lattice(lattice: Lattice): void {
    if (this.#isActivation && this.#depth !== this.#enclosingLattices)
      throw notPlain(`a ${lattice.constructor.name} outside its own field or a GrowMap`);
    this.#enclosingLattices++;
    this.#value(contentOf(lattice));
    this.#enclosingLattices--;
  }

  #tagged(tag: number, content: unknown, codec?: MessageCodec): void {
    items.array(2);
    items.value(tag);
    items.value(content, codec);
  }

  /** Returns undefined for a record whose class, if it has one, recovery need not restore. */
  #classNameOf(raw: object): string | undefined {
    const prototype = classOf(raw);
    if (prototype === undefined) return undefined;
    refuseNativePrivates(raw);
    const name = this.#state.classes.nameOf(prototype);
    if (name !== undefined || kindOf(raw) === "record") return name;
    const unknown = classNameOf(prototype);
    throw new TypeError(
      `A durable field would hold an instance of ${unknown}, which recovery could not restore. ` +
        `List the class: @Durable({ classes: () => [${unknown}] }).`,
    );
  }

  /** Writes the tag of a container and its content, and returns whether that is complete. */
  #content(raw: object): boolean {
    switch (storedKindOf(raw)) {
      case "map":
        return this.#entries(raw as Map<unknown, unknown>);
      case "set":
        return this.#members(raw as Set<unknown>);
      case "array":
        return this.#array(raw as readonly unknown[]);
      case "record":
        return this.#record(raw);
      case "bytes":
        items.value(Buffer.isBuffer(raw) ? CONTAINER.buffer : CONTAINER.bytes);
        items.value(raw);
        return true;
      case "other":
        throw notPlain(`an instance of ${raw.constructor.name}`);
    }
  }

  #isDeferred(size: number): boolean {
    return this.#depth > DEEPEST || (this.#draft !== undefined && size > FEW_ENTRIES);
  }

  /**
   * Writes a tag and an array of items. A few large values may overfill a piece, which ends the array early.
   *
   * @param entries Undefined to leave all of them for later.
   * @param write Returns the number of items that it has written.
   */
  #list<T>(
    tag: number,
    entries: Iterable<T> | undefined,
    write: (entry: T) => number,
    head?: string | number,
  ): boolean {
    items.value(tag);
    const opened = items.openArray();
    let count = head === undefined ? 0 : 1;
    if (head !== undefined) items.value(head);
    let isComplete = entries !== undefined;
    for (const entry of entries ?? []) {
      isComplete = !this.#exceeds(2);
      if (!isComplete) break;
      count += write(entry);
    }
    items.closeArray(opened, count);
    return isComplete;
  }

  #entries(map: Map<unknown, unknown>): boolean {
    refuseProperties(map, "a Map");
    const entries = this.#isDeferred(map.size) ? undefined : currentEntries(map);
    return this.#list(CONTAINER.map, entries, ([key, value]) => this.#pair(key, value));
  }

  #members(set: Set<unknown>): boolean {
    refuseProperties(set, "a Set");
    const members = this.#draft !== undefined && set.size > FEW_ENTRIES ? undefined : membersOf(set);
    return this.#list(CONTAINER.set, members, (member) => this.#single(primitive(member)));
  }

  #array(array: readonly unknown[]): boolean {
    const isDeferred = this.#isDeferred(array.length);
    if (isDeferred || isDense(array))
      return this.#list(CONTAINER.array, isDeferred ? undefined : array, (element) => this.#single(element));
    return this.#list(CONTAINER.sparse, indexesOf(array), (index) => this.#pair(index, array[index]), array.length);
  }

  #record(record: object): boolean {
    const name = this.#classNameOf(record);
    const plain = Object.getPrototypeOf(record) === null ? CONTAINER.dictionary : CONTAINER.record;
    const all = this.#draft !== undefined && this.#state.largeRecords.has(record) ? undefined : stateKeys(record);
    const keys = all === undefined || this.#isDeferred(all.length) ? undefined : all;
    return this.#list(
      name === undefined ? plain : CONTAINER.instance,
      keys,
      (key) => this.#property(record, key),
      name,
    );
  }

  #property(record: object, name: string): number {
    if (isOwnAccessor(record, name)) throw notPlain(`the accessor ${name}, which only a class keeps after a restart`);
    return this.#pair(name, (record as Readonly<Record<string, unknown>>)[name]);
  }

  /** Returns the number of a container whose changes must be logged: it is durable, and older than this writer. */
  #changed(container: object): number | undefined {
    const number = this.#numbers.get(container);
    return number === undefined || number >= this.#begun ? undefined : number;
  }

  /** Returns false if the key must be written now, because nothing has been removed from its container. */
  #defer(container: object, key: unknown): boolean {
    return this.#reordered?.get(container)?.written.add(key) !== undefined;
  }

  /** Tests whether a key has been neither written nor deferred. */
  #isFirst(container: object, key: unknown): boolean {
    if (!this.#mayRepeat) return true;
    if (this.#defer(container, key)) return false;
    return (this.#seen ??= new SeenKeys()).add(container, key);
  }
}

/** Tests for an object whose enumerable properties are all of its content. */
export function isStorableRecord(value: object): boolean {
  return storedKindOf(value) === "record";
}

/** Is several times faster than the tests for the other kinds, which call into the engine. */
function isLiteral(value: object): boolean {
  return Object.getPrototypeOf(value) === Object.prototype;
}

function storedKindOf(value: object): DataKind {
  const kind = kindOf(value);
  if (kind !== "other") return kind;
  if (typedArrayTag(value) !== undefined) return "bytes";
  return isInstance(value) && !(value instanceof Error) ? "record" : kind;
}

/** Returns the current entries of a Map, or the members of a Set. Any other container has properties instead. */
function collectionContentOf(raw: object): ReturnType<typeof currentEntries> | Set<unknown> | undefined {
  if (isMap(raw)) return currentEntries(raw);
  return isSet(raw) ? raw : undefined;
}

function isDense(array: readonly unknown[]): boolean {
  let dense = 0;
  while (dense < array.length && dense in array) dense++;
  return dense === array.length && Object.values(array).length === dense;
}

/** Omits holes, because one assignment can create billions of them. Keeps a number that is no index, as in `row[-1]`. */
function indexesOf(array: readonly unknown[]): readonly number[] {
  return Object.keys(array).map((name) => {
    if (!isNumeral(name)) throw withNamedProperty("an array", name);
    return Number(name);
  });
}

function withNamedProperty(container: string, name: string): TypeError {
  return new TypeError(
    `A durable field would hold ${container} with the property ${name}, which a restart would drop. ` +
      "Store a copy without it, such as [...match], and keep that value in a record.",
  );
}

function refuseProperties(raw: object, description: string): void {
  for (const name in raw) if (Object.hasOwn(raw, name)) throw withNamedProperty(description, name);
}

/** Includes the running activation's uncommitted removals and insertions. */
function currentEntries(raw: Map<unknown, unknown>): ReadonlyMap<unknown, unknown> {
  const view = viewOf(raw);
  const isOverlaid = view instanceof TrackedMap && view.overlay !== undefined;
  return isOverlaid ? new Map(view.currentEntries()) : raw;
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

function encode(produce: () => void): Uint8Array {
  try {
    return encodeItems(produce);
  } catch (error) {
    throw asFault(error);
  }
}

/** Reports a refusal by the encoder as a fault of the durable state. */
function asFault(error: unknown): unknown {
  if (!(error instanceof PayloadError)) return error;
  return new TypeError(`A durable field or a journal would hold a value that cannot be stored. ${String(error)}`);
}
