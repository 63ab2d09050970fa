/**
 * The interfaces between a host, the state of its instance, and the ownership check. The *membrane* is the layer that
 * sees a handler's accesses to that state.
 *
 *     @On() add(m: { id: string }) { this.totals.set(m.id, 1); }
 *
 * The host calls `begin` of the `StateMembrane`, runs the handler on its `view`, and calls `conclude` and `commit`.
 * Meanwhile the membrane asks the `RestrictedLocation` of `totals`, which the `StateGuard` has supplied, whether this
 * partition may use the entry `m.id`.
 */
import type { Change, FieldSlot, OverlaidCollection, StateActivity } from "./changes.ts";

export type FieldValue = Readonly<Pick<FieldSlot, "name" | "value">>;

/** The state of an instance as its host sees it, whether it is tracked or not. */
export interface StateMembrane {
  /** The `this` of handlers. */
  readonly view: object;
  /** Starts an activation. Earlier changes can no longer be undone. */
  begin(): void;
  /** Collects the handler's changes after it has returned. The activation can still be rolled back. */
  conclude(): void;
  /** Makes the activation's changes permanent. */
  commit(): void;
  /** Undoes all changes since {@link begin}. */
  rollback(): void;
  /** Returns a field's value without recording a read. The caller must not modify it. */
  peek(field: string): unknown;
  /** Returns the container behind a view, which is faster to read. Absent if a listener must see each read. */
  readonly unwrap?: ((value: unknown) => unknown) | undefined;
  /** False if the volatile state is untracked, so that {@link rollback} cannot restore it. */
  readonly canUndo: boolean;
  /**
   * True once the running activation has used an entry in a way that {@link rollback} cannot undo either: the entry is
   * isolated, or has been removed from a Map or a Set that a continuation holds.
   */
  hasUsedEntry(): boolean;
  /**
   * Adds to the undo log what other code has changed in the records that it has looked up since the last activation.
   */
  closeRecords(): void;
  /** Lists the state fields. The caller must not modify them. */
  readonly fields: () => Iterable<FieldSlot>;
}

/** Restricts the accesses of handlers. Its methods, and those of its locations, throw to refuse one. */
export interface StateGuard {
  /** Returns undefined for a field without restrictions. */
  field(name: string): RestrictedLocation | undefined;
  /** True if {@link follow} must be called for every container that a handler receives. */
  readonly followsReplicas: boolean;
  /** Permits everything. Untracked state sets it between activations, where the runtime reads the same objects. */
  isIdle: boolean;
  follow(container: object, holder: object): void;
  /** Checks the changes of a handler that has returned. */
  conclude(activity: StateActivity): void;
}

/** A restricted location in the state. The membrane calls it before each access. */
export interface RestrictedLocation {
  /** The locations of the properties that have rules of their own. */
  readonly parts?: ReadonlyMap<unknown, RestrictedLocation | undefined>;
  /** What untracked state must report about the container at this location. By default it reports only assignments. */
  readonly restricts?: "writes" | "uses";
  /** Tests whether the running code may use the whole container. */
  permitsAll?(): boolean;
  /** Absent if any handler may read the location. */
  read?(value?: unknown): void;
  /** Checks an assignment or, without `next`, a deletion. */
  write(previous?: unknown, next?: unknown): void;
  /** Announces the container at this location, and returns whether its view must report to the methods below. */
  holds(container: object): boolean;
  /** Checks an access to the container's size, its order or all of its entries. */
  whole(): void;
  /**
   * Checks an access to one entry of the container, and returns the entry's location if it is restricted too.
   *
   * @param isName True if the container has converted the key to a string.
   */
  entry(key: unknown, isName: boolean): RestrictedLocation | undefined;
}

/** The part of `StateTracker` that the log reads. */
export interface TrackedState extends StateActivity {
  readonly bytes: Map<Uint8Array, Uint8Array>;
  readonly slots: ReadonlyMap<string, FieldSlot>;
  /** The containers that the running activation has created and stored. */
  readonly fresh: Iterable<object>;
  /** The views that it has received. */
  readonly exposed: { get(container: object): object | undefined };
  closeRecords(): void;
}

/** By property of one instance, a function that logs its deletion if there was one; see deletableProperties.ts. */
export type DeletionChecks = Map<string, () => void>;

/** The part of `StateTracker` to which views report. */
export interface ViewTracker {
  readonly listener?: AccessListener | undefined;
  /** True if only the listener needs views. They must then permit whatever the containers do. */
  readonly isOnlyObserved: boolean;
  readonly hasFixedProperties: boolean;
  readonly changes: Change[];
  /** The checks that follow every activation, and those that follow only the running one. */
  readonly deletions: { readonly always: Set<DeletionChecks>; readonly once: Set<DeletionChecks> };
  record(change: Change): void;
  recordOverlay(collection: OverlaidCollection): void;
  expose(value: unknown, holder: object, key: CellStep, location?: RestrictedLocation): unknown;
  adopt(value: unknown, holder: object, key: CellStep): unknown;
}

/** A key, index or property name. */
export type CellStep = string | number | bigint | boolean | null | undefined;

/**
 * The aspect of a cell that an access touches.
 *
 * - `value`: the value at the path, as in `map.get(k)`, `set.has(x)`, a field or a property.
 * - `size`: the number of entries of the collection at the path.
 * - `order`: the sequence of its entries. Iteration reads it; insertion, deletion and `clear` write it.
 */
export type CellAspect = "value" | "size" | "order";

/** The hooks through which the simulator sees each access to tracked state. A deployment has no listener. */
export interface AccessListener {
  /** Records that `holder`, which may be a field, stores a container under a key. */
  noteHolder(container: object, holder: object, key: CellStep): void;
  noteField(name: string, value: unknown): void;
  noteRead(container: object, key: unknown, value: unknown): void;
  noteWrite(container: object, key: unknown, value: unknown): void;
  /** Reports an assignment to a field, or to an entry that exists. */
  noteStore(previous: unknown, next: unknown, holder: object, key: unknown): void;
  /** Reports an added or deleted entry. */
  noteEntry(container: object, key: unknown, value: unknown, size: number): void;
  /** These two concern a container's size or order, or the content of a byte array or a date. */
  noteReadOf(container: object, aspect: CellAspect, value: unknown): void;
  noteWriteOf(container: object, aspect: CellAspect, value: unknown, commutes: boolean): void;
  /** Ends an activation. The byte arrays of one that commits may have changed. */
  finish(bytes?: StateActivity["bytes"]): void;
  /** Creates the view of a record or an array that {@link ViewTracker.isOnlyObserved}. */
  createView<T extends object>(raw: T, traps: ViewTraps<T>, tracker: ViewTracker): T;
}

/** The traps that report accesses. They ignore their target. */
export type ViewTraps<T extends object> = Required<
  Pick<ProxyHandler<T>, "get" | "set" | "has" | "ownKeys" | "getOwnPropertyDescriptor" | "deleteProperty">
>;
