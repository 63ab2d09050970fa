/** Writes log records, in the format of durableRecord.ts, straight from the state and the undo log. */
import { contentOf, isLattice } from "../../../decorators/lattice.ts";
import type { ChangeListener, FieldSlot, OverlaidCollection, StateActivity } from "../../kernel/state/changes.ts";
import { isImmutable, rawOf, viewOf } from "../../kernel/state/membraneViews.ts";
import type { RuntimeState } from "../../kernel/state/runtimeState.ts";
import { SmallSet } from "../../kernel/state/smallSet.ts";
import { TrackedMap } from "../../kernel/state/trackedMap.ts";
import { isOwnAccessor } from "../../kernel/state/walkReferences.ts";
import { TrackedSet } from "../../kernel/state/trackedSet.ts";
import { isDate } from "../../kernel/wire/codec/dates.ts";
import { lastRead } from "../../kernel/wire/codec/lastRead.ts";
import { encodeItems, items } from "../../kernel/wire/codec/payloadEncoder.ts";
import { PayloadError } from "../../kernel/wire/codec/payloadError.ts";
import {
  classNameOf,
  classOf,
  isInstance,
  isMap,
  isSet,
  kindOf,
  type ObjectKind,
} from "../../kernel/wire/codec/plainData.ts";
import { bytesOf, typedArrayTag } from "../../kernel/wire/codec/typedArrays.ts";
import type { ContainerNumbers } from "./containerNumbers.ts";
import { CHANGES, CONTAINER, FIELDS, OPERATION, SNAPSHOT } from "./durableRecord.ts";
import type { JournalEntry } from "../../kernel/state/journals.ts";
import type { StoredClasses } from "./storedClasses.ts";
import { refuseNativePrivates, stateKeys } from "../../kernel/state/hiddenProperties.ts";

/**
 * The depth at which the content of a container moves to a `fill`. Each level uses two of the codec's nesting levels.
 */
const DEEPEST = 32;

/** Writes one record, and numbers the containers that the record makes reachable. */
export class RecordWriter implements ChangeListener {
  next: number;
  /** True if a snapshot has found a container that two fields may share. */
  isShared = false;
  /** In a snapshot, the containers before this number may belong to another field than the current one. */
  #fieldBegun = FIELDS;
  readonly #slots: ReadonlyMap<string, FieldSlot>;
  readonly #classes: StoredClasses;
  readonly #numbers: ContainerNumbers;
  /** Containers from this number on are written whole in this record, so their changes are redundant. */
  readonly #begun: number;
  /** Undefined for a snapshot, whose numbers are never revoked. */
  #numbered: object[] | undefined;
  /** The number of changes that have been written. */
  #count = 0;
  /** True when the activation may have changed an entry twice. */
  #mayRepeat = false;
  /** The keys already written, by container. Usually there are few. */
  #seen: Map<object, SmallSet<unknown>> | undefined;
  /**
   * The keys that have changed since the first removal from each container. They are written after all removals, so
   * that a key that is removed and inserted many times does not repeat its value.
   */
  #reordered: Map<object, { readonly removed: SmallSet<unknown>; readonly written: Set<unknown> }> | undefined;
  #arrays: Map<unknown[], Set<number>> | undefined;
  #depth = 0;
  /** Containers that were written empty, because they are nested deeply. */
  #unfilled: object[] | undefined;

  constructor(slots: ReadonlyMap<string, FieldSlot>, classes: StoredClasses, numbers: ContainerNumbers, next: number) {
    this.#slots = slots;
    this.#classes = classes;
    this.#numbers = numbers;
    this.next = next;
    this.#begun = next;
  }

  /** @throws TypeError when a value cannot be stored. */
  snapshot(): Uint8Array {
    return encode(() => {
      items.array(3);
      items.value(SNAPSHOT);
      items.array(this.#slots.size);
      for (const [name, slot] of this.#slots) {
        items.array(2);
        items.value(name);
        this.#fieldBegun = this.next;
        this.#value(slot.value);
      }
      this.#fieldBegun = Infinity; // A `fill` may belong to any field.
      this.#finish(items.openArray());
    });
  }

  /**
   * Returns undefined if nothing durable has changed.
   *
   * @throws TypeError when a value cannot be stored. The caller must then call {@link forget}.
   */
  changes(
    { changes, overlaid, bytes }: StateActivity,
    own: readonly RuntimeState[],
    journals: readonly JournalEntry[],
  ): Uint8Array | undefined {
    this.#numbered = [];
    this.#mayRepeat = changes.length > 1;
    const record = encode(() => {
      items.array(3);
      items.value(CHANGES);
      const opened = items.openArray();
      for (const change of changes) change.report(this);
      if (this.#reordered !== undefined) this.#writeReordered();
      for (const collection of overlaid) this.#overlay(collection);
      if (bytes.size > 0) for (const [raw, before] of bytes) this.#bytes(raw, before);
      for (const one of own) one.report(this);
      this.#finish(opened);
      items.array(journals.length);
      for (const entry of journals) items.value([entry.journal, entry.record]);
    });
    return this.#count + journals.length === 0 ? undefined : record;
  }

  /** The containers to which {@link changes} has assigned numbers. */
  get numbered(): readonly object[] {
    return this.#numbered ?? [];
  }

  /** Revokes the numbers that {@link changes} has assigned. */
  forget(): void {
    for (const container of this.numbered) this.#numbers.delete(container);
  }

  field(slot: FieldSlot): void {
    if (this.#slots.get(slot.name) === slot && this.#isFirst(this.#slots, slot.name))
      this.#set(FIELDS, slot.name, slot.value);
  }

  entry(map: Map<unknown, unknown>, key: unknown): void {
    const number = this.#changed(map);
    if (number === undefined || !map.has(key) || !this.#isFirst(map, key)) return;
    const view = viewOf(map);
    if (view instanceof TrackedMap && view.overlay?.removed.has(key) === true) return; // the overlay records the removal
    this.#set(number, key, map.get(key));
  }

  member(set: Set<unknown>, member: unknown): void {
    const number = this.#changed(set);
    if (number !== undefined && !this.#defer(set, member)) this.#keyed(number, OPERATION.add, member);
  }

  /** Preserves the order of changes, so that a property that was deleted and defined again comes last. */
  property(record: Record<string, unknown>, name: string): void {
    const number = this.#changed(record);
    if (number === undefined || !this.#isFirst(record, name)) return;
    if (isDate(record)) this.#set(number, name, record.getTime());
    else if (Object.hasOwn(record, name)) this.#set(number, name, record[name]);
    else this.#keyed(number, OPERATION.remove, name);
  }

  removal(container: object, key: unknown): void {
    const number = this.#changed(container);
    if (number === undefined) return;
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
      for (const key of written) {
        if (isMap(container)) this.entry(container, key);
        else if (isSet(container)) this.member(container, key);
        else this.property(container as Record<string, unknown>, key as string);
      }
    }
  }

  #overlay({ raw, overlay }: OverlaidCollection): void {
    const number = this.#changed(raw);
    if (number === undefined || overlay === undefined) return;
    for (const key of overlay.removed) this.#keyed(number, OPERATION.remove, key);
    if (overlay.tail instanceof Map) for (const [key, value] of overlay.tail) this.#set(number, key, value);
    else for (const member of overlay.tail) this.#keyed(number, OPERATION.add, member);
  }

  #bytes(raw: Uint8Array, before: Uint8Array): void {
    const number = this.#changed(raw);
    if (number === undefined || raw.every((byte, index) => byte === before[index])) return;
    this.#change(number, OPERATION.bytes, 1);
    items.value(raw);
  }

  /** Writes the deferred changes, and ends the list of changes. */
  #finish(opened: number): void {
    if (this.#arrays !== undefined) for (const [array, indexes] of this.#arrays) this.#writeElements(array, indexes);
    for (let raw = this.#unfilled?.pop(); raw !== undefined; raw = this.#unfilled?.pop()) {
      const kind = storedKindOf(raw);
      const name = kind === "record" ? this.#classNameOf(raw) : undefined;
      this.#change(this.#numbers.get(raw) ?? FIELDS, OPERATION.fill, name === undefined ? 2 : 3);
      this.#content(raw, kind, name, false);
    }
    items.closeArray(opened, this.#count);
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
    this.#count++;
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

  #pair(key: unknown, value: unknown): void {
    items.value(primitive(key));
    this.#value(value);
  }

  #value(value: unknown): void {
    if (typeof value === "function" || typeof value === "symbol") throw notPlain(`a ${typeof value}`);
    if (typeof value !== "object" || value === null) return items.value(value);
    const raw = rawOf(value) ?? value;
    if (isImmutable(raw)) return this.#tagged(CONTAINER.unchanging, raw);
    if (isLattice(raw)) return this.#value(contentOf(raw)); // the field's initial value supplies the class on recovery
    // The undo log knows a typed array by its bytes.
    const identity = ArrayBuffer.isView(raw) ? bytesOf(raw) : raw;
    const number = this.#numbers.get(identity);
    if (number !== undefined) {
      this.isShared ||= number < this.#fieldBegun;
      return this.#tagged(CONTAINER.known, number);
    }
    this.#numbers.set(identity, this.next++);
    this.#numbered?.push(identity);
    if (isDate(raw)) return this.#tagged(CONTAINER.date, raw.getTime());
    const kind = storedKindOf(raw);
    const name = kind === "record" ? this.#classNameOf(raw) : undefined;
    const isDeferred = this.#depth >= DEEPEST && (kind === "record" || kind === "map" || kind === "array");
    if (isDeferred) (this.#unfilled ??= []).push(raw);
    items.array(name === undefined ? 2 : 3);
    this.#depth++;
    this.#content(raw, kind, name, isDeferred);
    this.#depth--;
  }

  #tagged(tag: number, content: unknown): void {
    items.array(2);
    items.value(tag);
    items.value(content);
  }

  /** Returns undefined for a record whose class, if it has one, recovery need not restore. */
  #classNameOf(raw: object): string | undefined {
    const prototype = classOf(raw);
    if (prototype === undefined) return undefined;
    refuseNativePrivates(raw);
    const name = this.#classes.nameOf(prototype);
    if (name !== undefined || kindOf(raw) === "record") return name;
    const unknown = classNameOf(prototype);
    throw new TypeError(
      `A durable field would hold an instance of ${unknown}, which recovery could not restore. ` +
        `List the class: @Durable({ classes: () => [${unknown}] }).`,
    );
  }

  /** Writes the tag of a container, its content, and the name of its class if there is one. */
  #content(raw: object, kind: ObjectKind, name: string | undefined, isEmpty: boolean): void {
    switch (kind) {
      case "map":
        return this.#entries(isEmpty ? new Map() : currentEntries(raw as Map<unknown, unknown>));
      case "set":
        items.value(CONTAINER.set);
        return items.value(membersOf(raw as Set<unknown>).map(primitive));
      case "array":
        return this.#array(isEmpty ? [] : (raw as readonly unknown[]));
      case "record":
        return this.#record(raw as Record<string, unknown>, isEmpty ? [] : stateKeys(raw), name);
      case "bytes":
        items.value(Buffer.isBuffer(raw) ? CONTAINER.buffer : CONTAINER.bytes);
        return items.value(raw);
      case "other":
        throw notPlain(`an instance of ${raw.constructor.name}`);
    }
  }

  #entries(map: ReadonlyMap<unknown, unknown>): void {
    items.value(CONTAINER.map);
    items.array(2 * map.size);
    map.forEach((value, key) => this.#pair(key, value));
  }

  /**
   * Omits holes, because one assignment can create billions of them. Keeps a number that is no index, as in `row[-1]`.
   */
  #array(array: readonly unknown[]): void {
    if (array === lastRead.batch) return this.#batch(array.length);
    let dense = 0;
    while (dense < array.length && dense in array) dense++;
    if (dense === array.length && Object.values(array).length === dense) {
      items.value(CONTAINER.array);
      items.array(array.length);
      for (const element of array) this.#value(element);
      return;
    }
    const indexes = Object.keys(array).flatMap((name) => (String(Number(name)) === name ? [Number(name)] : []));
    items.value(CONTAINER.sparse);
    items.array(1 + 2 * indexes.length);
    items.value(array.length);
    for (const index of indexes) this.#pair(index, array[index]);
  }

  /** Writes the array of small records that has just arrived, without inspecting or encoding them again. */
  #batch(length: number): void {
    items.value(CONTAINER.array);
    items.array(length);
    for (let index = 0; index < length; index++) {
      items.array(2);
      items.value(CONTAINER.unchanging);
      items.encoded(lastRead.elements(index, index + 1));
    }
  }

  #record(record: Readonly<Record<string, unknown>>, properties: readonly string[], name: string | undefined): void {
    const plain = Object.getPrototypeOf(record) === null ? CONTAINER.dictionary : CONTAINER.record;
    items.value(name === undefined ? plain : CONTAINER.instance);
    items.array(2 * properties.length);
    for (const property of properties) {
      if (isOwnAccessor(record, property))
        throw notPlain(`the accessor ${property}, which only a class keeps after a restart`);
      this.#pair(property, record[property]);
    }
    if (name !== undefined) items.value(name);
  }

  /** Returns the number of a container whose changes must be logged: it is durable, and older than this record. */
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
    this.#seen ??= new Map();
    const keys = this.#seen.get(container) ?? new SmallSet();
    this.#seen.set(container, keys);
    const isFirst = !keys.has(key);
    if (isFirst) keys.add(key);
    return isFirst;
  }
}

/** Tests for an object whose enumerable properties are all of its content. */
export function isStorableRecord(value: object): boolean {
  return storedKindOf(value) === "record";
}

function storedKindOf(value: object): ObjectKind {
  const kind = kindOf(value);
  if (kind !== "other") return kind;
  return typedArrayTag(value) !== undefined
    ? "bytes"
    : isInstance(value) && !(value instanceof Error)
      ? "record"
      : kind;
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

/** Reports a refusal by the encoder as a fault of the durable state. */
function encode(produce: () => void): Uint8Array {
  try {
    return encodeItems(produce);
  } catch (error) {
    if (!(error instanceof PayloadError)) throw error;
    throw new TypeError(`A durable field or a journal would hold a value that cannot be stored. ${String(error)}`);
  }
}
