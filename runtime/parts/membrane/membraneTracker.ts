/** Maintains the undo log and the container views of one instance. */
import { isProxy } from "node:util/types";
import { isBound } from "../../../decorators/binding.ts";
import { INTL_CLASSES } from "../../../decorators/constants.ts";
import { contentOf, isLattice, latticeOver, type Lattice, type LatticeContent } from "../../../decorators/lattice.ts";
import { isCollection, isInstance, kindOf, type DataKind, isOfClass } from "../../wire/codec/plainData.ts";
import { bytesOf } from "../../wire/codec/typedArrays.ts";
import { SmallSet } from "./smallSet.ts";
import { type Change, FieldSlot, type OverlaidCollection, type RawCollection } from "../../state/changes.ts";
import type { IsolatedEntries } from "../../state/isolatedEntries.ts";
import type {
  AccessListener,
  CellStep,
  DeletionChecks,
  RestrictedLocation,
  StateGuard,
  TrackedState,
} from "../../state/membrane.ts";
import { replaceIn, type ParentLink } from "./parentLinks.ts";
import { settle, settleKeys } from "./membraneSettle.ts";
import {
  isPlainRecord,
  isView,
  quickViewOf,
  rawOf,
  rememberLattice,
  rememberView,
  viewOf,
} from "../../state/membraneViews.ts";
import { isImmutable } from "./immutable.ts";
import { TemporaryViews } from "./temporaryViews.ts";
import { OpenRecords } from "./openRecords.ts";
import { TrackedArray } from "./trackedArray.ts";
import { TrackedMap } from "./trackedMap.ts";
import { TrackedRecord } from "./trackedRecord.ts";
import { TrackedSet } from "./trackedSet.ts";
import { anchor, isConsole, needsAnchor, refuseUnanchorable, restrictAnchored } from "./anchoredInstance.ts";
import { isDate, TIME } from "../../wire/codec/dates.ts";
import { OPAQUE } from "../../../decorators/ambient.ts";

const FEW_CHANGES = 16;

const ONLY_PRIMITIVES =
  "A durable field that is declared as a primitive, or as a readonly Map or Set of primitives, cannot take an object. " +
  "Correct the value or the declaration.";

const COLLECTION_KINDS = new Map<unknown, DataKind>([
  [Map.prototype, "map"],
  [Set.prototype, "set"],
  [Array.prototype, "array"],
]);

const INTL_PROTOTYPES: ReadonlySet<unknown> = new Set(
  INTL_CLASSES.map((name) => (Reflect.get(Intl, name) as { readonly prototype: object }).prototype),
);

export class StateTracker implements TrackedState {
  /** The state fields by name, including those that a handler was the first to assign. */
  readonly slots = new Map<string, FieldSlot>();
  /** No function may be called between a write and the `push` of its change, because the stack could overflow there. */
  readonly changes: Change[] = [];
  /** Containers that this activation created and stored. */
  readonly fresh = new SmallSet<object>();
  /** Those of them that may have to be anchored, with their locations. */
  private readonly storedInstances: (ParentLink & { readonly value: object })[] = [];
  /** This activation's views of records and arrays. An open record is its own view. */
  readonly exposed = new TemporaryViews();
  private readonly opened = new OpenRecords();
  /** Cleared for the rest of an activation to make it use views for all records. */
  opensRecords = true;
  /** True if the initial state has a property that cannot be deleted. Only a view can refuse a deletion beside it. */
  hasFixedProperties = false;
  /** Knows the containers that the locals of continuations may hold, once there are any. */
  held: { expose(container: object): object | undefined } | undefined = undefined;
  /** Set when a handler stores a function. Only `held` resets it. */
  hasStoredCode = false;
  /** Learns of the new containers that code stores or receives, once the activation has resumed a continuation. */
  turns: { noteUse(container: object): void } | undefined = undefined;
  /**
   * If false, only the durable collections and the containers with a location have views. The durable fields must then
   * share no object with the other state.
   */
  isTracked = true;
  isOnlyObserved = false;
  /** The durable fields that hold only primitives, directly or in a collection. */
  primitiveSlots: readonly FieldSlot[] = [];
  /** Knows the durable containers, if their data is frozen. */
  frozen: { has(container: object): boolean } | undefined = undefined;
  /** Present if the state is tracked, and has isolated fields. */
  entries: IsolatedEntries | undefined = undefined;
  /** The role or component whose state this is. */
  instance: object | undefined = undefined;
  readonly overlaid: OverlaidCollection[] = [];
  readonly bytes = new Map<Uint8Array, Uint8Array>();
  /** Maps each regular expression that the activation has read to a copy, because `compile` changes one in place. */
  private patterns: Map<RegExp, RegExp> | undefined = undefined;
  /** The dates that the activation has read, with their times. Like open records, they are compared afterwards. */
  private readonly dates = new Map<Date, number>();
  readonly fieldDeletions: DeletionChecks = new Map();
  readonly deletions = { always: new Set<DeletionChecks>(), once: new Set<DeletionChecks>() };
  private readonly latticeContents = new WeakSet<object>();

  constructor(
    readonly guard?: StateGuard,
    readonly listener?: AccessListener,
  ) {}

  /** True if nothing awaits a check, a commit or a rollback, as after most activations of an untracked instance. */
  private get isUnused(): boolean {
    // Without tracking there are only fields and collections of primitives, unless a loan has restricted a record.
    const mayUseObjects = this.isTracked || !this.exposed.isEmpty || this.deletions.always.size !== 0;
    return this.changes.length === 0 && this.overlaid.length === 0 && !mayUseObjects;
  }

  begin(): void {
    if (this.isUnused) return;
    // An overlay that code outside an activation has left would absorb later removals, which no rollback would
    // undo.
    if (this.overlaid.length !== 0) for (const collection of this.overlaid) collection.applyOverlay();
    this.finish();
  }

  conclude(): void {
    if (this.isUnused) return;
    this.patterns?.forEach((before, pattern) => {
      if (String(pattern) !== String(before))
        throw new TypeError("A RegExp in the state cannot be changed. Assign a new one.");
      if (pattern.lastIndex !== before.lastIndex)
        throw new TypeError(
          `${String(pattern)} in the state cannot keep a position. Remove its flag g or y, or reset its lastIndex.`,
        );
    });
    this.closeRecords();
  }

  /** Appends the changes that no view has seen to the undo log. */
  closeRecords(): void {
    if (this.opened.size !== 0) this.opened.close(this);
    this.closeUnviewed();
  }

  /** Stays small, so that V8 inlines it where it does nothing. */
  private closeUnviewed(): void {
    const { always, once } = this.deletions;
    if (always.size + once.size !== 0) this.checkDeletions();
    if (this.dates.size !== 0) this.closeDates();
  }

  private checkDeletions(): void {
    const { always, once } = this.deletions;
    for (const checks of [...always, ...once]) for (const check of checks.values()) check();
  }

  private closeDates(): void {
    for (const [date, time] of this.dates) {
      if (Object.is(date.getTime(), time)) continue;
      this.record({ undo: () => date.setTime(time), report: (to) => to.entry(date, TIME) });
      this.dates.set(date, date.getTime());
      this.listener?.noteWriteOf(date, "value", date, false);
    }
  }

  private exposeDate(date: Date): object {
    this.dates.set(date, date.getTime());
    return this.exposed.remember(date, date);
  }

  /** Appends a change to the undo log. */
  record(change: Change): void {
    this.changes.push(change);
  }

  /** Registers a collection whose overlay must be applied or dropped when the activation ends. */
  recordOverlay(collection: OverlaidCollection): void {
    this.overlaid.push(collection);
  }

  /** Returns the handler's view of the value that `holder` stores under `key`. */
  expose(value: unknown, holder: object, key: CellStep, location?: RestrictedLocation): unknown {
    if (typeof value !== "object" || value === null) return value;
    if (!this.isTracked) return this.exposeUntracked(value, holder, location);
    this.listener?.noteHolder(value, holder, key);
    if (this.entries?.claim(value, holder) === true) return this.useEntry(value);
    if (this.fresh.size !== 0 && this.fresh.has(value)) return this.exposeFresh(value);
    if (this.guard?.followsReplicas === true) this.guard.follow(value, holder);
    const held = this.held?.expose(value);
    if (held !== undefined) return held;
    if (location?.holds(value) === true) return this.exposeAt(value, holder, location);
    return quickViewOf(value) ?? this.exposed.get(value) ?? this.exposeOther(value, holder, key);
  }

  /** Records that the running code may change an isolated entry. */
  useEntry(entry: object): object {
    this.entries?.used.add(entry);
    this.listener?.noteWriteOf(entry, "value", entry, false);
    return entry;
  }

  /** Returns the handler's view of a container of the state that it has not reached through a holder. */
  exposeAgain(value: object): unknown {
    if (this.fresh.has(value)) return this.exposeFresh(value);
    return (
      this.held?.expose(value) ??
      quickViewOf(value) ??
      this.exposed.get(value) ??
      this.exposeOther(value, value, undefined)
    );
  }

  private takesOnlyPrimitives(holder: object): boolean {
    for (const slot of this.primitiveSlots) if (slot === holder || slot.value === holder) return true;
    return false;
  }

  private exposeUntracked(value: object, holder: object, location: RestrictedLocation | undefined): object {
    // A lattice is a holder only while it is being wrapped.
    if (isLattice(holder)) return viewOf(value) ?? this.wrap(value, holder);
    const isPrimitiveField = this.takesOnlyPrimitives(holder);
    if (isPrimitiveField && !(holder instanceof FieldSlot && isCollection(value))) throw new TypeError(ONLY_PRIMITIVES);
    if (location?.holds(value) === true) return this.exposeAt(value, holder, location);
    return isPrimitiveField ? (viewOf(value) ?? this.wrap(value, holder)) : value;
  }

  private exposeFresh(value: object): object {
    this.turns?.noteUse(value);
    return value;
  }

  /** Exposes a container whose view reports to `location`. Such a record is never opened, which would hide its reads. */
  private exposeAt(value: object, holder: object, location: RestrictedLocation): object {
    const view = viewOf(value) ?? this.exposed.get(value) ?? this.wrap(value, holder, location);
    const inner = isLattice(value) ? viewOf(contentOf(value)) : view;
    if (inner instanceof TrackedMap || inner instanceof TrackedSet) inner.location = location;
    else restrictAnchored(view, location);
    return view;
  }

  /** Tests for frozen durable data that needs no view, and so is identical to what a package has kept. */
  isFrozenData(container: object): boolean {
    return this.listener === undefined && this.frozen?.has(container) === true && !isCollection(container);
  }

  /** Exposes a container that has no view in this activation yet. */
  private exposeOther(value: object, holder: object, key: CellStep): unknown {
    if (this.isFrozenData(value) || (this.listener === undefined && isImmutable(value))) return value;
    if (isPlainRecord(value)) {
      const mayOpenRecords = this.opensRecords && !this.hasFixedProperties && this.listener === undefined;
      // A lattice retains the view of its content across activations, so that record cannot be opened.
      const isOpen = mayOpenRecords && !isLattice(holder) && this.opened.open(value, this);
      return this.exposed.remember(value, isOpen ? value : TrackedRecord.proxyFor(value, this));
    }
    // A frozen container keeps the views with which it was created, and a getter returns views.
    const raw = rawOf(value);
    if (raw !== undefined && isProxy(value)) return this.expose(raw, holder, key);
    return viewOf(value) ?? this.wrap(value, holder);
  }

  /** Returns the raw value to store when a handler writes `value`, which may be a view. */
  adopt(value: unknown, holder: object, key: CellStep): unknown {
    const isPrimitive = value === null || (typeof value !== "object" && typeof value !== "function");
    if (isPrimitive) return value;
    // A client can cause this: `QUOTAS[m.tier]` is a function for "constructor". In the log, it would be a fault.
    if (this.takesOnlyPrimitives(holder)) throw new TypeError(ONLY_PRIMITIVES);
    if (typeof value === "function") this.hasStoredCode = true;
    if (typeof value !== "object" || !this.isTracked) return value;
    const raw = this.reclaim(value, holder, key);
    if (raw !== undefined) return raw;
    if (this.entries?.isIsolated(holder) === true) return this.adoptIsolated(value, holder, key);
    if (isLattice(value)) {
      this.checkPlacement(value, holder);
      return value;
    }
    this.listener?.noteHolder(value, holder, key); // a continuation may change it without having received it from the membrane
    this.fresh.add(this.exposeFresh(value));
    if (Object.getPrototypeOf(value) !== Object.prototype && isOfClass(value))
      this.storedInstances.push({ holder, key, value });
    return value;
  }

  /** Stores an entry, or a new Map of entries. Neither counts as fresh, because the commit must not search it. */
  private adoptIsolated(value: object, holder: object, key: CellStep): object {
    this.listener?.noteHolder(value, holder, key);
    if (this.entries?.claim(value, holder) === true) this.entries.used.add(value);
    return value;
  }

  /** Unwraps `value` and records `holder` as its parent. Returns undefined if the value is not yet in the state. */
  reclaim(value: object, holder: object, key: CellStep): object | undefined {
    const raw = rawOf(value) ?? (this.isOpen(value) ? value : undefined);
    if (raw !== undefined) this.listener?.noteHolder(raw, holder, key);
    return raw;
  }

  /** Tests whether this activation received the record without a proxy. */
  private isOpen(value: object): boolean {
    return this.exposed.get(value) === value;
  }

  commit(): void {
    if (this.isUnused) return;
    this.closeRecords();
    for (const collection of this.overlaid) collection.applyOverlay();
    if (this.fresh.size !== 0) settle(this.fresh.members, this);
    if (this.storedInstances.length !== 0) this.anchorStored();
    this.listener?.finish(this.bytes);
    this.finish();
  }

  /** Anchors a new instance if it has arrow members, and returns what must replace it. */
  anchorNew(value: object, holder: object, key: CellStep): object | undefined {
    if (this.entries?.claim(value, holder) === true || !needsAnchor(value)) return undefined;
    const raw = anchor(value, this);
    this.listener?.noteHolder(raw, holder, key);
    return raw;
  }

  private anchorStored(): void {
    for (const { holder, key, value } of this.storedInstances) {
      const raw = this.reclaim(value, holder, key) ?? this.anchorNew(value, holder, key);
      if (raw !== undefined) replaceIn(holder, key, value, raw);
    }
  }

  rollback(): void {
    if (this.opened.size !== 0) this.opened.restore();
    this.closeUnviewed();
    for (const collection of this.overlaid) collection.dropOverlay();
    const afterwards = new Map<object, () => void>();
    for (let change = this.changes.pop(); change !== undefined; change = this.changes.pop()) change.undo(afterwards);
    for (const work of afterwards.values()) work();
    // Byte arrays may overlap, and the earliest copy of a byte is the right one.
    for (const [bytes, before] of [...this.bytes].reverse()) bytes.set(before);
    for (const [pattern, before] of this.patterns ?? []) restorePattern(pattern, before);
    this.dates.clear();
    this.finish();
  }

  private finish(): void {
    this.closeRecords();
    if (this.dates.size !== 0) this.dates.clear();
    if (this.deletions.once.size !== 0) this.deletions.once.clear();
    // Popping preserves the array's capacity, whereas resetting its length releases it.
    if (this.changes.length > FEW_CHANGES) this.changes.length = 0;
    else while (this.changes.length !== 0) this.changes.pop();
    while (this.overlaid.length !== 0) this.overlaid.pop();
    if (this.fresh.size !== 0) this.fresh.clear();
    if (this.storedInstances.length !== 0) this.storedInstances.length = 0;
    this.exposed.clear();
    this.entries?.used.clear();
    this.listener?.finish();
    this.opensRecords = true;
    this.patterns = undefined;
    if (this.bytes.size !== 0) this.bytes.clear();
  }

  private wrap(value: object, holder: object, location?: RestrictedLocation): object {
    // The tests for the rarer kinds cost more than the view itself.
    const common = COLLECTION_KINDS.get(Object.getPrototypeOf(value));
    if (common !== undefined && !isView(value) && !isBound(value)) return this.createView(value, common, location);
    if (ArrayBuffer.isView(value)) return this.exposeBytes(value);
    if (value instanceof RegExp && this.patterns?.has(value) !== true)
      (this.patterns ??= new Map()).set(value, Object.assign(new RegExp(value), { lastIndex: value.lastIndex }));
    if (isLattice(value)) return this.wrapLattice(value, holder);
    const isOfRuntime = isBound(value) || OPAQUE in value || rawOf(value) !== undefined;
    if (isOfRuntime || isUnchanging(value) || isConsole(value)) return value;
    if (isDate(value)) return this.exposeDate(value);
    const kind = isInstance(value) ? "record" : kindOf(value);
    if (kind === "record") refuseUnanchorable(value);
    if (kind === "record" && this.anchorNew(value, holder, undefined) !== undefined) return value;
    return this.createView(value, kind, location);
  }

  private createView(value: object, kind: DataKind, location: RestrictedLocation | undefined): object {
    // The commit does not settle what lies inside a frozen container or a key.
    if (kind === "map" || kind === "set") settleKeys(value as RawCollection);
    switch (kind) {
      case "map":
        return this.keepView(value, new TrackedMap(value as Map<unknown, unknown>, this));
      case "set":
        return this.keepView(value, new TrackedSet(value as Set<unknown>, this));
      case "array":
        return this.exposed.remember(value, TrackedArray.proxyFor(value as unknown[], this, location));
      case "record":
        return this.exposed.remember(value, TrackedRecord.proxyFor(value as Record<string, unknown>, this, location));
      case "bytes":
      case "other":
        throw new TypeError(
          `The state holds an instance of ${value.constructor.name}, whose changes cannot be undone. Store its data instead.`,
        );
    }
  }

  private keepView(collection: object, view: object): object {
    // `this.counts[key] = 1` on a Map is opaque code, and the log would miss that property.
    if (this.frozen?.has(collection) === true) Object.preventExtensions(view);
    return rememberView(collection, view);
  }

  /** Builds a lattice over the view of its container, through which all of its accesses go. */
  private wrapLattice(lattice: Lattice, holder: object): object {
    this.checkPlacement(lattice, holder);
    const content = contentOf(lattice);
    this.latticeContents.add(content);
    return rememberLattice(lattice, latticeOver(lattice, this.expose(content, lattice, undefined) as LatticeContent));
  }

  /** Rejects a misplaced lattice. Recovery must know where lattices are before it restores anything. */
  private checkPlacement(lattice: Lattice, holder: object): void {
    if (holder instanceof FieldSlot ? holder.value === lattice : this.latticeContents.has(holder)) return;
    throw new TypeError(
      `A ${lattice.constructor.name} can be stored only in the field whose initialiser creates it, or in a GrowMap.`,
    );
  }

  /** Saves the content of a typed array, whose writes no view can see. */
  exposeBytes(array: ArrayBufferView): ArrayBufferView {
    this.listener?.noteReadOf(array, "value", array);
    const bytes = bytesOf(array);
    if (!this.bytes.has(bytes)) this.bytes.set(bytes, new Uint8Array(bytes)); // `Buffer.slice` would not copy
    return array;
  }
}

/**
 * Tests for stateless instances of standard classes, which count as configuration in a field that is never assigned.
 */
function isUnchanging(value: object): boolean {
  if (value instanceof RegExp) return true; // an activation that changes one fails
  const prototype = Object.getPrototypeOf(value) as { readonly constructor?: { readonly name: string } } | null;
  if (INTL_PROTOTYPES.has(prototype)) return true;
  const tag: unknown = prototype && Reflect.getOwnPropertyDescriptor(prototype, Symbol.toStringTag)?.value;
  if (typeof tag === "string" && tag.startsWith("Temporal.")) return true;
  return /^(TextEncoder|TextDecoder|\w*KeyObject)$/.test(prototype?.constructor?.name ?? "");
}

function restorePattern(pattern: RegExp, { source, flags, lastIndex }: RegExp): void {
  try {
    // oxlint-disable-next-line typescript/no-deprecated
    pattern.compile(source, flags).lastIndex = lastIndex;
  } catch {
    // A frozen expression takes the pattern, and then fails to reset its position.
  }
}
