/**
 * Tracks the state that the locals of continuations may hold across a suspension.
 *
 * A view reports its accesses in any activation, so it only has to keep its identity. But an activation uses the containers
 * that it creates, and small records, without a view. While a continuation may hold such a container, every handler
 * receives the container itself, and its content is compared before and after.
 */
import { isBound } from "../../decorators/binding.ts";
import type { Change, ChangeListener, StateTracker } from "../state/membraneTracker.ts";
import { replaceKeys } from "../state/membraneSettle.ts";
import { rawOf } from "../state/membraneViews.ts";
import { forgetNameLists } from "../state/trackedRecord.ts";
import type { CellStep } from "../state/stateObserver.ts";
import { needsAnchor } from "../state/anchoredInstance.ts";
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
    if (!this.#needsChanges) return;
    const seen = new Set<object>();
    holder.held = holder.held.filter((reference) => {
      const container = reference.deref();
      if (container === undefined || seen.has(container)) return false;
      seen.add(container);
      this.#watch(container);
      return true;
    });
  }

  /**
   * Returns what a reaction receives for a value that has waited in a promise. The value, or parts of it, may have entered
   * the state since, and handlers may by now know them by views.
   */
  receive(value: object): unknown {
    const tracker = this.#tracker;
    if (tracker.held === undefined) return value;
    if (this.#pins.has(value)) return tracker.lendAgain(value);
    const locals = new Set([value]);
    const lendPart = (part: unknown): unknown => {
      if (!isContainer(part)) return part;
      if (this.#pins.has(part)) return tracker.lendAgain(part);
      locals.add(part);
      return part;
    };
    for (const local of locals) {
      if (!isContainer(local) || Object.isFrozen(local)) continue;
      for (const [key, part] of contentOf(local)) {
        const lent = lendPart(part);
        if (!Object.is(lent, part)) put(local, key, lent);
      }
      if (local instanceof Map || local instanceof Set) replaceKeys(local, lendPart);
    }
    return value;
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
    const listing = this.#needsChanges ? [...alive, ...dormant] : [];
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
      if (!Object.isFrozen(container)) for (const { held } of listing) held.push(new Weak(container));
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

  /** Saves the content of a container, and replaces its children with what a handler would receive for them. */
  #watch(container: object): void {
    const tracker = this.#tracker;
    if (ArrayBuffer.isView(container)) return void tracker.lendBytes(container);
    const lent = tracker.lent.get(container);
    if (lent !== undefined || tracker.fresh.has(container)) return;
    const content = contentOf(container);
    this.#watched.set(container, content);
    tracker.lent.remember(container, container);
    if (container instanceof Set) return;
    for (const [key, value] of content) {
      const view = isContainer(value) ? tracker.lend(value, container, key as CellStep) : value;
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
    this.#length = Number(before.get("length"));
  }

  get isEmpty(): boolean {
    return this.#removed.length + this.#written.length === 0;
  }

  undo(): void {
    const { container } = this;
    if (container instanceof Map || container instanceof Set) container.clear();
    else for (const name of Object.keys(container)) Reflect.deleteProperty(container, name);
    for (const [key, value] of this.before) put(container, key, value);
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

function isAlive({ pending, revival }: Holder): boolean {
  return pending > 0 && revival !== "due";
}

/** Tests for an object whose content the membrane tracks, as opposed to its view. */
function isContainer(value: unknown): value is object {
  if (typeof value !== "object" || value === null || rawOf(value) !== undefined) return false;
  return !isBound(value) && (kindOf(value) !== "other" || isInstance(value));
}

/** Copies the entries of a container. An array has its length among them. */
function contentOf(container: object): Content {
  if (container instanceof Map) return new Map(container);
  if (container instanceof Set) return new Map([...container].map((member) => [member, true]));
  if (container instanceof Uint8Array) return new Map();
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
