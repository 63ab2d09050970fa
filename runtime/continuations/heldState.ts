/**
 * Tracks the state that the locals of continuations may hold across a suspension.
 *
 * A view reports its accesses in any activation, so it only has to keep its identity. But an activation uses the containers
 * that it creates, and small records, without a view. While a continuation may hold such a container, every handler
 * receives the container itself, and its content is compared before and after.
 *
 * The invariant is that all running code knows a container in one form. An object that a promise passes to another activation
 * therefore counts as state from then on, even if no field holds it.
 */
import { isBound } from "../../decorators/binding.ts";
import type { Change, ChangeListener, StateTracker } from "../state/membraneTracker.ts";
import { replaceKeys } from "../state/membraneSettle.ts";
import { keyOf, rawOf, viewOf } from "../state/membraneViews.ts";
import { forgetNameLists } from "../state/trackedRecord.ts";
import type { CellStep } from "../state/stateObserver.ts";
import { needsAnchor } from "../state/anchoredInstance.ts";
import { childrenOf } from "../state/walkReferences.ts";
import { isDate } from "../wire/codec/dates.ts";
import { isFrozenCollection } from "../wire/codec/frozenCollections.ts";
import { isInstance, kindOf } from "../wire/codec/plainData.ts";

/** A suspended activation. */
export interface Holder {
  /** The number of reactions and timers that will run its code. Its locals are dead at 0, unless it revives. */
  readonly pending: number;
  /** True if it has created a timer, whose `refresh` runs the callback again even after it has fired. */
  readonly mayRevive?: boolean;
  /**
   * Set once it has revived. Handlers may have received views of its containers in the meantime, and an activation must not
   * receive a container in both forms. So the holder counts as dead until it resumes.
   */
  revival?: "due" | "resumed" | undefined;
  /** Weak references to the containers without views that its locals may refer to. An application's `lib` may lack `WeakRef`. */
  held: { deref(): object | undefined }[];
}

interface Pin {
  /** The object by which continuations know the container, which may be the container itself. */
  view: object;
  /** Oldest first. It may repeat a holder, and list dead ones. */
  holders: Holder[];
  /** The length at which `holders` is pruned. Every pending timer may hold one record, so most changes must not visit them all. */
  limit: number;
  /** The holders that know the container itself and are no longer listed, but may revive. */
  dormant?: WeakSet<Holder>;
  /** The only holder, while it may use the container unwatched. Otherwise a loop would compare all its results in each iteration. */
  owner?: Holder | undefined;
}

const MIN_LIMIT = 8;

type Content = ReadonlyMap<unknown, unknown>;

/** The simulator traps the global. A container that has been collected cannot change, so runs stay deterministic. */
const Weak = WeakRef;

export class HeldState {
  readonly #tracker: StateTracker;
  readonly #pins = new WeakMap<object, Pin>();
  /** The containers that the running activation may change unseen, with their earlier content. */
  readonly #watched = new Map<object, Content>();
  /** Those of them whose children have not been lent yet. A list may be too deep for recursion. */
  readonly #unlent: object[] = [];
  /** The holder whose code is running, if it has revived. */
  #revived: Holder | undefined;
  /** True if the running activation has run the code of any such holder. */
  #hasRevived = false;
  /** A continuation is never rolled back, so its changes matter only to a log, an observer or `@Forget`. */
  readonly #needsChanges: boolean;

  constructor(tracker: StateTracker) {
    this.#tracker = tracker;
    this.#needsChanges = tracker.tracksPaths || tracker.dependencies !== undefined;
  }

  /** Returns the object by which a continuation knows a container, if one may hold it. */
  lend(container: object): object | undefined {
    const pin = this.#pins.get(container);
    if (pin === undefined) return undefined;
    if (pin.owner !== undefined) this.#claim(container, [pin.owner]);
    if (this.#revived !== undefined && pin.dormant?.has(this.#revived) === true) {
      this.#watch(container);
      return container;
    }
    if (pin.view === container && pin.holders.findLast(isAlive) === undefined) return undefined;
    if (pin.view === container) this.#watch(container);
    return pin.view;
  }

  /** Notes whose code runs next. A revived holder may know a container itself, although the others know its view. */
  switchTo(holder: Holder): void {
    this.#revived = holder.revival === undefined ? undefined : holder;
  }

  /** Prepares for the code of a suspended activation. */
  resume(holder: Holder): void {
    this.#tracker.opensRecords = false; // a timer that scans a collection would otherwise hold all of its entries
    if (holder.revival !== undefined) {
      holder.revival = "resumed";
      this.#hasRevived = true;
      forgetNameLists();
    }
    const seen = new Set<object>();
    holder.held = holder.held.filter((reference) => {
      const container = reference.deref();
      const isDue = container !== undefined && !seen.has(container) && this.#pins.get(container)?.owner !== holder;
      return isDue && seen.add(container);
    });
    for (const container of seen) this.#watch(container);
  }

  /**
   * Returns what a reaction receives for a value that has waited in a promise. The value, or parts of it, may have entered
   * the state since, and handlers may by now know them by views.
   *
   * @param giver The activation that settled the promise. No other one can know a part of the value that has no pin.
   */
  receive(value: object, giver: Holder, receiver: Holder): unknown {
    if ((giver === receiver && giver.revival === undefined) || !isContainer(value)) return value;
    // Only a view can present the children of a frozen container in another form.
    this.#claim(value, Object.isFrozen(value) ? [giver] : [giver, receiver]);
    return this.#tracker.lendAgain(value);
  }

  /** Turns the changes to the watched containers into entries of the undo log, and removes the views from them. */
  close(): void {
    if (this.#watched.size === 0) return;
    const tracker = this.#tracker;
    const watched = [...this.#watched];
    this.#watched.clear();
    const changes = watched.flatMap(([container, before]) => {
      for (const [key, value] of contentOf(container)) {
        if (typeof value !== "object" || value === null || container instanceof Set) continue;
        const held = before.get(key);
        const raw = (rawOf(value) ?? value) === held ? held : tracker.adopt(value, container, key as CellStep);
        if (raw !== value) put(container, key, raw);
      }
      const change = new Replaced(container, before);
      return change.isEmpty ? [] : [change];
    });
    for (const change of changes) tracker.record(change);
    if (tracker.observer === undefined) return;
    // Any entry may have been read.
    for (const [container, before] of watched)
      for (const [key, value] of before) tracker.noteRead(container, key as CellStep, value);
    for (const change of changes) change.observe(tracker);
  }

  /** Lets the activations that have just run keep everything that they received or stored. Call it before the commit. */
  keepFor(holders: readonly Holder[]): void {
    const tracker = this.#tracker;
    const alive = holders.filter(isAlive);
    const dormant = holders.filter((one) => !isAlive(one) && one.mayRevive === true);
    // A holder that cannot resume needs no list.
    const listing = [...alive, ...dormant];
    const owner = !this.#needsChanges && holders.length === 1 ? alive[0] : undefined;
    const hasRevived = this.#hasRevived;
    [this.#revived, this.#hasRevived] = [undefined, false];
    const stored = new Set(tracker.fresh);
    const pin = (container: object, view: object): void => {
      const known = this.#pins.get(container);
      // Other continuations know the view, and the revived holder has listed the container already.
      if (hasRevived && view === container && known !== undefined && known.view !== view) return;
      const current = known ?? { view, holders: [], limit: MIN_LIMIT };
      if (current.view !== view) retire(current, current.holders.splice(0));
      current.view = view;
      this.#pins.set(container, current);
      tracker.held = this;
      if (view !== container) return;
      addHolders(current, alive);
      retire(current, dormant);
      const isOwned =
        owner !== undefined && current.holders.every((one) => one === owner) && !this.#holdsViews(container);
      current.owner = isOwned ? owner : undefined;
      if (!isOwned) list(container, listing);
    };
    for (const container of stored) {
      if (!isContainer(container)) continue;
      // The commit turns an instance with arrow members into a view.
      if (!needsAnchor(container)) pin(container, container);
      for (const [key, value] of contentOf(container)) {
        if (!isContainer(value) || tracker.lent.get(value) !== undefined) continue;
        if (tracker.tracksPaths) tracker.noteHolder(value, container, key as CellStep);
        stored.add(value);
      }
    }
    tracker.lent.forEach(pin);
    for (const bytes of tracker.bytes.keys()) pin(bytes, bytes);
  }

  /** Tests whether code must receive some child of a container in another form than the state holds. */
  #holdsViews(container: object): boolean {
    for (const child of childrenOf(container)) {
      if (!isObject(child)) continue;
      const other = rawOf(child) ?? this.#tracker.lent.get(child) ?? viewOf(child) ?? this.#pins.get(child)?.view;
      if ((other !== undefined && other !== child) || needsAnchor(child)) return true;
    }
    return false;
  }

  /** Pins the containers inside `root` that only some holders have known so far. */
  #claim(root: object, holders: readonly Holder[]): void {
    const tracker = this.#tracker;
    const found = new Set([root]);
    for (const container of found) {
      const known = this.#pins.get(container);
      if (known === undefined) {
        if (tracker.lent.get(container) !== undefined || viewOf(container) !== undefined) continue;
        if (!needsAnchor(container))
          this.#pins.set(container, { view: container, holders: [...holders], limit: MIN_LIMIT });
        tracker.held = this;
      } else if (container === root && known.owner !== undefined) {
        [holders, known.owner] = [[known.owner], undefined];
      } else continue;
      if (!needsAnchor(container)) list(container, holders);
      for (const child of childrenOf(container)) if (isContainer(child)) found.add(child);
    }
  }

  /** Saves the content of a container, and replaces its children with what a handler would receive for them. */
  #watch(container: object): void {
    const tracker = this.#tracker;
    if (ArrayBuffer.isView(container)) return void tracker.lendBytes(container);
    if (tracker.lent.get(container) !== undefined || tracker.fresh.has(container)) return;
    tracker.lent.remember(container, container);
    if (this.#unlent.push(container) > 1) return;
    try {
      for (const next of this.#unlent) this.#lendChildren(next);
    } finally {
      this.#unlent.length = 0;
    }
  }

  #lendChildren(container: object): void {
    const lend = (child: unknown, key?: unknown): unknown =>
      isContainer(child) || (isObject(child) && isDate(child))
        ? this.#tracker.lend(child, container, key as CellStep)
        : child;
    // A view stays a key afterwards, because each replacement restarts the suspended loops over the collection.
    if (isCollection(container) && !isFrozenCollection(container)) replaceKeys(container, (key) => lend(keyOf(key)));
    const content = contentOf(container);
    this.#watched.set(container, content);
    for (const [key, value] of content) {
      const view = lend(value, key);
      if (!Object.is(view, value)) put(container, key, view);
    }
  }
}

/** The difference between the earlier content of a container and its content now. */
class Replaced implements Change {
  readonly #removed: readonly unknown[];
  readonly #written: readonly unknown[];
  readonly #after: Content;
  readonly #length: number;

  constructor(
    private readonly container: object,
    private readonly before: Content,
  ) {
    const after = (this.#after = contentOf(container));
    const keys = [...after.keys()];
    const kept = [...before.keys()].filter((key) => after.has(key));
    const isInOrder = Array.isArray(container) || kept.every((key, index) => Object.is(key, keys[index]));
    this.#removed = [...before.keys()].filter((key) => !isInOrder || !after.has(key));
    this.#written = keys.filter((key) => !isInOrder || !before.has(key) || !Object.is(before.get(key), after.get(key)));
    this.#length = Array.isArray(container) ? Number(before.get("length")) : 0;
  }

  get isEmpty(): boolean {
    return this.#removed.length + this.#written.length === 0;
  }

  /** Leaves the entries before the first misplaced one where they are, because a suspended loop would visit them again. */
  undo(): void {
    const { container, before } = this;
    const expected = [...before.keys()];
    let kept = 0;
    for (const key of contentOf(container).keys()) {
      if (kept < expected.length && Object.is(key, expected[kept])) kept++;
      else if (isCollection(container)) container.delete(key);
      else Reflect.deleteProperty(container, key as PropertyKey);
    }
    for (const [key, value] of before) put(container, key, value);
  }

  report(to: ChangeListener): void {
    const { container } = this;
    if (Array.isArray(container)) {
      to.elements(container, this.#length, this.#length);
      for (const key of [...this.#removed, ...this.#written])
        if (typeof key === "number") to.elements(container, key, key + 1);
      return;
    }
    const record = container as Record<string, unknown>;
    for (const key of this.#removed) to.removal(container, key);
    for (const key of this.#written) {
      if (container instanceof Map) to.entry(container, key);
      else if (container instanceof Set) to.member(container, key);
      else to.property(record, key as string);
    }
  }

  /** Reports the writes as the container's view would have. */
  observe(tracker: StateTracker): void {
    const { container, before } = this;
    const isArray = Array.isArray(container);
    for (const key of new Set([...this.#removed, ...this.#written])) {
      if (isArray && key === "length") {
        tracker.noteWriteOf(container, "size", container.length, false);
        continue;
      }
      tracker.noteWrite(container, key as CellStep, this.#after.get(key));
      if (isArray || (before.has(key) && !this.#removed.includes(key))) continue;
      tracker.noteWriteOf(container, "size", this.#after.size, true);
      tracker.noteWriteOf(container, "order", key, false);
    }
  }
}

/** Also forgets dead holders. Only a commit may do that, because a rollback revives the holder of a cleared timer. */
function addHolders(pin: Pin, added: readonly Holder[]): void {
  retire(pin, pin.holders.splice(pin.holders.findLastIndex(isAlive) + 1));
  for (const holder of added) pin.holders.push(holder);
  if (pin.holders.length < pin.limit) return;
  retire(
    pin,
    pin.holders.filter((holder) => !isAlive(holder)),
  );
  pin.holders = [...new Set(pin.holders.filter(isAlive))];
  pin.limit = Math.max(MIN_LIMIT, 2 * pin.holders.length);
}

/** Remembers those of the unlisted holders that may revive. */
function retire(pin: Pin, holders: readonly Holder[]): void {
  for (const holder of holders) if (holder.mayRevive === true) (pin.dormant ??= new WeakSet()).add(holder);
}

/** Makes some holders watch a container when they resume. */
function list(container: object, holders: readonly Holder[]): void {
  if (!ArrayBuffer.isView(container) && Object.isFrozen(container)) return;
  for (const { held } of holders) held.push(new Weak(container));
}

function isAlive({ pending, revival }: Holder): boolean {
  return pending > 0 && revival !== "due";
}

/** Tests for an object whose content the membrane tracks, as opposed to its view. */
function isContainer(value: unknown): value is object {
  if (!isObject(value) || rawOf(value) !== undefined) return false;
  return !isBound(value) && (kindOf(value) !== "other" || isInstance(value) || ArrayBuffer.isView(value));
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

function isCollection(container: object): container is Map<unknown, unknown> | Set<unknown> {
  return container instanceof Map || container instanceof Set;
}

/** Copies the entries of a container. An array has its length among them. */
function contentOf(container: object): Content {
  if (container instanceof Map) return new Map(container);
  if (container instanceof Set) return new Map([...container].map((member) => [member, true]));
  if (ArrayBuffer.isView(container)) return new Map();
  if (!Array.isArray(container)) return new Map(Object.entries(container));
  const content = new Map<unknown, unknown>();
  container.forEach((element, index) => content.set(index, element));
  return content.set("length", container.length);
}

function put(container: object, key: unknown, value: unknown): void {
  if (isFrozenCollection(container)) return;
  if (container instanceof Map) container.set(key, value);
  else if (container instanceof Set) container.add(key);
  else Reflect.set(container, key as PropertyKey, value);
}
