/**
 * Tracks the state that the locals of continuations may hold across a suspension.
 *
 * A view reports its accesses in any activation, so it only has to keep its identity. But an activation uses the
 * containers that it creates, and small records, without a view. While a continuation may hold such a container, every
 * handler receives the container itself, and its content is compared before and after.
 *
 * The invariant is that all running code knows a container in one form. For the values of promises, see
 * sharedValues.ts.
 */
import type { HeldValues } from "../../host/interfaces/asyncPart.ts";
import type { ContainerLog } from "../../host/interfaces/durablePart.ts";
import type { StateTracker } from "./membraneTracker.ts";
import { replaceKeys } from "./membraneSettle.ts";
import { keyOf, rawOf, viewOf } from "../../state/membraneViews.ts";
import { forgetNameLists } from "./trackedRecord.ts";
import type { CellStep } from "../../state/membrane.ts";
import { needsAnchor } from "./anchoredInstance.ts";
import { childrenOf, mayCapture } from "../../state/walkReferences.ts";
import { isFrozenCollection } from "../../wire/codec/frozenCollections.ts";
import { holdsNothing, mayHideLocals, type Captures } from "../async/captures.ts";
import { contentOf, forEachEntry, put, Replaced, watchRemovals, type Content } from "./heldContent.ts";
import { FEW_SHARED, isAlive, isContainer, leaderOf, merge, type SuspendedActivation } from "../async/holders.ts";
import { IdleContainers } from "./idleContainers.ts";
import { addHolders, list, MIN_LIMIT, retire, type Pin } from "./pins.ts";
import { SharedValues } from "./sharedValues.ts";
import { HolderTurns } from "./holderTurns.ts";
import { isCollection, isObject } from "../../wire/codec/plainData.ts";

/** The containers of a holder with more than these count as idle. */
export const FEW_HELD = 32;
/** Comparing an exposed container takes about as long as comparing this many idle ones. */
const IDLE_PER_LENT = 20;

export class HeldState implements HeldValues {
  /** The most work of an activation since this was reset, in exposed containers that it has compared. */
  work = 0;
  readonly #tracker: StateTracker;
  readonly #pins = new WeakMap<object, Pin>();
  /** The containers that the running activation may change unseen, with their earlier content. */
  readonly #watched = new Map<object, Content>();
  /** Those of them whose children have not been exposed yet. A list may be too deep for recursion. */
  readonly #unexposed: object[] = [];
  /** The holder whose code is running, if it has revived. */
  #revived: SuspendedActivation | undefined;
  /** True if the running activation has run the code of any such holder. */
  #hasRevived = false;
  /** A continuation is never rolled back, so its changes matter only to a log or a listener. */
  readonly #needsChanges: boolean;
  readonly #shared = new SharedValues({
    isState: (container) => this.#isState(container),
    expose: (container) => this.#exposeDetached(container, []),
  });

  readonly #idle = new IdleContainers((child, container, key) => this.#exposeChild(child, container, key));
  #hasIdle = false;
  /** Defined from the first switch of an activation, which can then only commit. */
  #turns: HolderTurns | undefined;
  /** Tests for a removal from each Map or Set that the running activation has watched. */
  readonly #removals: (() => boolean)[] = [];
  readonly #log: ContainerLog | undefined;

  constructor(tracker: StateTracker, log?: ContainerLog) {
    this.#log = log;
    this.#tracker = tracker;
    this.#needsChanges = tracker.listener !== undefined || log !== undefined;
  }

  begin(): void {
    if (this.#removals.length > 0) this.#removals.length = 0;
  }

  /** Tests whether the running activation has removed an entry from a collection over which a loop may be suspended. */
  hasRemovedEntry(): boolean {
    return this.#removals.length > 0 && this.#removals.some((hasLostEntry) => hasLostEntry());
  }

  /** Returns the object by which a continuation knows a container, if one may hold it. */
  expose(container: object): object | undefined {
    if (this.#turns !== undefined && this.#tracker.exposed.get(container) === container) this.#turns.noteUse(container);
    const pin = this.#pins.get(container);
    if (pin === undefined) return undefined;
    if (pin.owner !== undefined) this.#disown(container);
    if (
      this.#revived !== undefined &&
      [this.#revived, leaderOf(this.#revived)].some((holder) => pin.dormant?.has(holder))
    ) {
      this.#watch(container);
      return container;
    }
    if (pin.view === container && pin.holders.findLast(isAlive) === undefined) return undefined;
    if (pin.view === container) this.#watch(container);
    return pin.view;
  }

  /**
   * Prepares for the code of a holder. A revived one may know a container itself, although the others know its view.
   *
   * @param resumes False if the holder has run in this activation already.
   */
  switchTo(holder: SuspendedActivation, resumes: boolean, previous?: SuspendedActivation): void {
    (this.#turns ??= this.#startTurns(previous)).switchTo(holder);
    this.#revived = holder.revival === undefined ? undefined : holder;
    if (resumes) this.#tracker.opensRecords = false; // a timer that scans a collection would otherwise hold all of its entries
    if (resumes) for (const entry of holder.entries ?? []) this.#tracker.useEntry(entry);
    if (resumes && holder.revival !== undefined) this.#revive(holder);
    if (!this.#shared.takeBack(holder) && !resumes) return;
    this.#idle.resume(leaderOf(holder), this.#hasRevived);
    if (this.#hasIdle && !this.#hasRevived) this.#joinOpeners(holder, this.#turns);
    const leader = leaderOf(holder);
    const seen = new Set<object>();
    leader.held = leader.held.filter((reference) => {
      const container = reference.deref();
      if (container === undefined || seen.has(container) || this.#idle.openedBy(container) === leader) return false;
      const owner = this.#pins.get(container)?.owner;
      return (owner === undefined || leaderOf(owner) !== leader) && seen.add(container);
    });
    const { listener, exposed, fresh } = this.#tracker;
    const holdsMany = leader.idle !== undefined || seen.size > FEW_HELD;
    if (holdsMany && listener === undefined && !this.#hasRevived) {
      this.#hasIdle = true;
      const unused = [...seen].filter((container) => exposed.get(container) === undefined && !fresh.has(container));
      leader.held = [];
      for (const container of this.#idle.add(leader, unused).keys()) seen.delete(container);
      for (const container of seen) list(container, this.#pins.get(container), [leader]);
    }
    for (const container of seen) this.#watch(container);
  }

  /**
   * Merges a holder with those that have opened many of its containers, which would otherwise be exposed whenever both
   * run.
   */
  #joinOpeners(holder: SuspendedActivation, turns: HolderTurns): void {
    const held = new Set(leaderOf(holder).held.flatMap((reference) => reference.deref() ?? []));
    const openers = [...held].flatMap((container) => this.#idle.openedBy(container) ?? []);
    if (openers.length > FEW_SHARED) for (const opener of new Set(openers)) turns.merge(opener);
  }

  /** @param first The holder that has used everything so far. A handler without promises and timers has none. */
  #startTurns(first: SuspendedActivation = { pending: 0, held: [] }): HolderTurns {
    const tracker = this.#tracker;
    const turns = new HolderTurns(first, (container) => this.#hasView(container));
    for (const container of this.#listOpen()) turns.noteUse(container);
    tracker.held = this;
    return (tracker.turns = turns);
  }

  /** Lists the containers that the activation has stored, or has received without a view. */
  #listOpen(): readonly object[] {
    const open = [...this.#tracker.fresh].filter(isContainer);
    this.#tracker.exposed.forEach((container, view) => view === container && open.push(container));
    return open;
  }

  #revive(holder: SuspendedActivation): void {
    holder.revival = "resumed";
    this.#hasRevived = true;
    forgetNameLists();
    if (holder.leader !== undefined) merge(holder, holder.leader); // a leader forgets its dead followers
    // These containers may have entered the state while the holder counted as dead.
    for (const reference of leaderOf(holder).taken ?? []) {
      const container = reference.deref();
      const pin = container && this.#pins.get(container);
      if (container === undefined || pin === undefined) continue;
      retire(pin, [holder]);
      list(container, pin, [holder]);
    }
  }

  /**
   * Returns what a reaction receives for a value that has waited in a promise. The value, or parts of it, may have
   * entered the state since, and handlers may by now know them by views.
   *
   * @param giver The activation that settled the promise. No other one can know a part of the value that has no pin.
   */
  receive(value: object, giver: SuspendedActivation, receiver: SuspendedActivation): unknown {
    if ((giver === receiver && giver.revival === undefined) || !isContainer(value)) return value;
    if (giver.isInitial === true || this.#isState(value)) return this.#exposeDetached(value, [giver]);
    return this.#shared.pass(value, giver, receiver);
  }

  /** Turns the changes to the watched containers into entries of the undo log, and removes the views from them. */
  close(): void {
    if (this.#hasIdle) this.#closeIdle();
    if (this.#watched.size === 0) return;
    const tracker = this.#tracker;
    const watched = [...this.#watched];
    this.work = Math.max(this.work, watched.length);
    this.#watched.clear();
    const changes = watched.flatMap(([container, before]) => {
      const order = before.keys();
      let isSame = true as boolean;
      forEachEntry(container, (value, key) => {
        if ((isContainer(key) || mayHideLocals(key)) && !before.has(key)) tracker.adopt(key, container, undefined);
        const held = withoutView(before.get(key));
        const isKept = Object.is(withoutView(value), held);
        const raw = isKept ? held : tracker.adopt(value, container, key as CellStep);
        if (!Object.is(raw, value)) put(container, key, raw);
        const next = order.next();
        isSame &&= isKept && next.done !== true && Object.is(next.value, key);
      });
      return isSame && order.next().done === true ? [] : [new Replaced(container, before)];
    });
    for (const change of changes) tracker.record(change);
    const { listener } = tracker;
    if (listener === undefined) return;
    // Any entry may have been read.
    for (const [container, before] of watched)
      for (const [key, value] of before) listener.noteRead(container, key, value);
    for (const change of changes) change.observe(listener);
  }

  /**
   * An idle container that the log does not know, and that has one holder, needs no comparison until it is exposed or
   * logged.
   */
  #closeIdle(): void {
    this.#exposeUsed();
    const pairs = new Map<SuspendedActivation, number>();
    const handOver = (container: object): boolean => {
      if (this.#log?.has(container) === true) return false;
      const pin = this.#pins.get(container);
      const owner = pin?.holders.find(isAlive);
      if (pin === undefined || owner === undefined) return false;
      const other = pin.holders.findLast((holder) => isAlive(holder) && leaderOf(holder) !== leaderOf(owner));
      if (other === undefined) pin.owner = owner;
      else if (pairs.set(other, (pairs.get(other) ?? 0) + 1).get(other) === FEW_SHARED) merge(owner, other);
      return other === undefined;
    };
    this.work = Math.max(this.work, this.#idle.close(handOver) / IDLE_PER_LENT);
    if (this.#log === undefined) return;
    this.#log.onAdded ??= (container) => this.#disown(container);
  }

  /**
   * Exposes the idle containers that have been changed or stored again, so that the commit does not take them for new
   * ones.
   */
  #exposeUsed(): void {
    const { fresh } = this.#tracker;
    const found = new Set([...this.#listOpen(), ...(this.#turns?.passed ?? []), ...this.#idle.listChanged()]);
    for (const container of found) for (const child of childrenOf(container)) if (isContainer(child)) found.add(child);
    const created = [...fresh].filter((container) => !this.#idle.isOpen(container));
    fresh.clear();
    for (const container of created) fresh.add(container);
    for (const container of found) if (this.#idle.isOpen(container)) this.#watch(container);
  }

  #disown(container: object): void {
    const owner = this.#pins.get(container)?.owner;
    if (owner !== undefined) this.#claim(container, [owner]);
  }

  /**
   * Lets the activations that have just run keep everything that they received or stored. Call it before the commit.
   */
  keepFor(ran: readonly SuspendedActivation[]): void {
    const holders = ran.some((holder) => holder.leader !== undefined) ? [...new Set(ran.map(leaderOf))] : ran;
    const tracker = this.#tracker;
    const turns = this.#turns;
    this.#turns = tracker.turns = undefined;
    const alive = holders.filter(isAlive);
    // A worker that requests only wake would otherwise collect all of their entries.
    const worker = tracker.bytes.size === 0 ? alive.find(({ idle }) => idle !== undefined) : undefined;
    const ofWorker = worker && turns?.knownTo(worker);
    const others = alive.filter((holder) => holder !== worker);
    // A dead holder must not keep its idle containers in memory.
    for (const holder of holders) if (!isAlive(holder)) this.#idle.resume(holder, true);
    const dormant = holders.filter((holder) => !isAlive(holder) && holder.mayRevive === true);
    const hasRevived = this.#hasRevived;
    [this.#revived, this.#hasRevived] = [undefined, false];
    const stored = new Set(tracker.fresh);
    if (turns !== undefined)
      for (const passed of turns.passed) if (tracker.exposed.get(passed) === undefined) stored.add(passed);
    const pin = (container: object, view: object): void => {
      const known = this.#pins.get(container);
      // Other continuations know the view, and the revived holder has listed the container already.
      const isKnownByView = known !== undefined && known.view !== view;
      if (hasRevived && view === container && isKnownByView) return;
      const current = known ?? this.#createPin(container, view);
      if (current.view !== view) retire(current, current.holders.splice(0));
      current.view = view;
      if (view !== container) return;
      const knowing = ofWorker?.has(container) === false ? others : alive;
      const owner = !this.#needsChanges && knowing.length === 1 ? knowing[0] : undefined;
      addHolders(current, knowing);
      retire(current, dormant);
      const isOwned =
        owner !== undefined &&
        current.holders.every((holder) => leaderOf(holder) === owner || !isAlive(holder)) &&
        !this.#holdsViews(container);
      current.owner = isOwned ? owner : undefined;
      list(container, current, dormant);
      if (!isOwned) list(container, current, knowing);
    };
    for (const container of stored) {
      tracker.hasStoredCode ||= mayHideLocals(container);
      if (!isContainer(container)) continue;
      // The commit turns an instance with arrow members into a view.
      if (!needsAnchor(container)) pin(container, container);
      tracker.hasStoredCode ||= mayCapture(container);
      for (const [key, value] of contentOf(container)) {
        tracker.hasStoredCode ||= mayHideLocals(key) || mayHideLocals(value);
        if (isContainer(key) && tracker.exposed.get(key) === undefined) stored.add(key);
        if (!isContainer(value) || tracker.exposed.get(value) !== undefined || tracker.isFrozenData(value)) continue;
        tracker.listener?.noteHolder(value, container, key as CellStep);
        stored.add(value);
      }
    }
    if (this.#log !== undefined && this.#hasIdle && alive.length > 0) this.#log.charged += stored.size;
    this.#hasIdle = false;
    tracker.exposed.forEach(pin);
    for (const bytes of tracker.bytes.keys()) pin(bytes, bytes);
    // A timer of an entry changes it without passing its Map. A fault there is fatal anyway, so only a listener cares.
    if (tracker.entries !== undefined && tracker.listener !== undefined)
      for (const holder of ran) holder.entries = [...tracker.entries.used];
    if (tracker.hasStoredCode) for (const holder of ran) holder.storesCode = true;
    tracker.hasStoredCode = false;
  }

  /** Tests whether a timer can run apart from its creator. The verifier orders the two by their common origin. */
  mayDetach(creator: SuspendedActivation, captures: Captures): boolean {
    const { listener, instance } = this.#tracker;
    return listener === undefined && creator.storesCode !== true && holdsNothing(captures, instance);
  }

  /** Tests whether code must receive some child of a container in another form than the state holds. */
  #holdsViews(container: object): boolean {
    for (const child of childrenOf(container)) {
      if (!isObject(child)) continue;
      if (rawOf(child) !== undefined || this.#hasView(child) || needsAnchor(child)) return true;
    }
    return false;
  }

  #hasView(container: object): boolean {
    const form = this.#tracker.exposed.get(container) ?? viewOf(container) ?? this.#pins.get(container)?.view;
    return form !== undefined && form !== container;
  }

  #isState(container: object): boolean {
    return (this.#pins.get(container) ?? this.#tracker.exposed.get(container) ?? viewOf(container)) !== undefined;
  }

  /** Exposes a container that the running code has not reached through a field. */
  #exposeDetached(container: object, holders: readonly SuspendedActivation[]): unknown {
    this.#claim(container, holders);
    return this.#tracker.exposeAgain(container);
  }

  /** The first holders of a container are those to which promises have passed it. */
  #createPin(container: object, view: object): Pin {
    const pin = { view, holders: [...this.#shared.release(container)], limit: MIN_LIMIT };
    if (view === container) list(container, pin, pin.holders);
    this.#pins.set(container, pin);
    this.#tracker.held = this;
    return pin;
  }

  /** Pins the containers inside `root` that only some holders have known so far. */
  #claim(root: object, holders: readonly SuspendedActivation[]): void {
    const tracker = this.#tracker;
    const found = new Set([root]);
    for (const container of found) {
      const known = this.#pins.get(container);
      if (known === undefined) {
        if (tracker.exposed.get(container) !== undefined || viewOf(container) !== undefined) continue;
        if (!needsAnchor(container)) this.#createPin(container, container).holders.push(...holders);
      } else if (container === root && known.owner !== undefined) {
        if (this.#turns?.hasRun(known.owner) === true) this.#turns.noteUse(container, known.owner);
        [holders, known.owner] = [[known.owner], undefined];
      } else continue;
      if (!needsAnchor(container)) list(container, known, holders);
      for (const child of childrenOf(container)) if (isContainer(child)) found.add(child);
    }
  }

  /** Saves the content of a container, and replaces its children with what a handler would receive for them. */
  #watch(container: object): void {
    const tracker = this.#tracker;
    this.#turns?.noteUse(container);
    if (ArrayBuffer.isView(container)) return void tracker.exposeBytes(container);
    if (tracker.exposed.get(container) !== undefined || tracker.fresh.has(container)) return;
    tracker.exposed.remember(container, container);
    if (this.#unexposed.push(container) > 1) return;
    try {
      for (const next of this.#unexposed) this.#exposeChildren(next);
    } finally {
      this.#unexposed.length = 0;
    }
  }

  #exposeChild(child: unknown, container: object, key: unknown): unknown {
    return isContainer(child) ? this.#tracker.expose(child, container, key as CellStep) : child;
  }

  #exposeChildren(container: object): void {
    const expose = (child: unknown, key?: unknown): unknown => this.#exposeChild(child, container, key);
    const [holder, earlier] = this.#idle.remove(container) ?? [];
    if (earlier !== undefined) {
      if (isCollection(container)) this.#removals.push(watchRemovals(container));
      // The container has its views already, and its holder may have changed it.
      this.#watched.set(container, earlier);
      earlier.forEach(expose);
      return this.#turns?.noteUse(container, holder);
    }
    // A view stays a key afterwards, because each replacement restarts the suspended loops over the collection.
    if (isCollection(container) && !isFrozenCollection(container)) replaceKeys(container, (key) => expose(keyOf(key)));
    if (isCollection(container)) this.#removals.push(watchRemovals(container));
    const content = contentOf(container);
    this.#watched.set(container, content);
    for (const [key, value] of content) {
      const view = expose(value, key);
      if (!Object.is(view, value)) put(container, key, view);
    }
  }
}

function withoutView(value: unknown): unknown {
  return isObject(value) ? (rawOf(value) ?? value) : value;
}
