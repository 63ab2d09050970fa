/**
 * The changes of an activation, which the write-ahead log and the ownership check read.
 *
 *     @On() put(m: { key: string; value: string }) { this.values.set(m.key, m.value); }
 *
 * For a new key in tracked state, this handler adds one `Inserted` to the undo log. The change can report its entry,
 * which the write-ahead log then stores, or undo itself after a fault of the runtime.
 */
import { isCollection } from "../wire/codec/plainData.ts";

/** The storage behind a field's accessor. */
export class FieldSlot {
  constructor(
    readonly name: string,
    public value: unknown,
  ) {}
}

/** An entry of the undo log. Changes are undone in reverse order. */
export interface Change {
  /** @param afterwards Receives work that is needed once for a container, when all changes have been undone. */
  undo(afterwards: Map<object, () => void>): void;
  /** Reports the changed location. The listener reads the new value from the state. */
  report(to: ChangeListener): void;
}

export interface ChangeListener {
  field(slot: FieldSlot): void;
  /** Reports an entry of a Map, a member of a Set, or a property of a record. */
  entry(container: object, key: unknown): void;
  /** Reports a deleted property, entry or member. If it exists, it was re-added at the end. */
  removal(container: object, key: unknown): void;
  /** Reports the elements in `[from, to)`. The length may also have changed. */
  elements(array: unknown[], from: number, to: number): void;
}

/** Creates a listener that learns only which container or field each change concerns. */
export function listenToTargets(
  onContainer: (container: object) => void,
  onField: (slot: FieldSlot) => void,
): ChangeListener {
  return { field: onField, entry: onContainer, removal: onContainer, elements: onContainer };
}

/** A new entry, member or property. */
export class Inserted implements Change {
  constructor(
    private readonly container: object,
    private readonly key: unknown,
  ) {}

  undo(): void {
    if (isCollection(this.container)) this.container.delete(this.key);
    else Reflect.deleteProperty(this.container, this.key as string);
  }

  report(to: ChangeListener): void {
    to.entry(this.container, this.key);
  }
}

/** The changes that the running activation has made so far. */
export interface StateActivity {
  readonly changes: readonly Change[];
  /** Collections with pending removals and subsequent insertions. */
  readonly overlaid: readonly OverlaidCollection[];
  /** Maps each byte array that the activation could modify to its previous content. */
  readonly bytes: ReadonlyMap<Uint8Array, Uint8Array>;
}

export const NO_ACTIVITY: StateActivity = { changes: [], overlaid: [], bytes: new Map() };

/** The view of a Map or a Set, which defers removals until the commit. */
export interface OverlaidCollection {
  readonly raw: RawCollection;
  readonly overlay:
    { readonly removed: { readonly members: readonly unknown[] }; readonly tail: RawCollection } | undefined;
  currentEntries(): (readonly [unknown, unknown])[];
  applyOverlay(): void;
  dropOverlay(): void;
}

export type RawCollection = Map<unknown, unknown> | Set<unknown>;
