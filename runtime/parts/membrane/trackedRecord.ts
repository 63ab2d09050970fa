/** The view of a record or of an instance of a class in the state. */
import { classOf, VIEWED } from "../../wire/codec/plainData.ts";
import { type Change, type ChangeListener, Inserted } from "../../state/changes.ts";
import type { RestrictedLocation, ViewTracker } from "../../state/membrane.ts";
import { inheritsFrom } from "../../state/membraneViews.ts";
import { isStack, printable } from "../../state/plainView.ts";
import { isOwnAccessor } from "../../state/walkReferences.ts";
import { define, indexOf, type RawRecord } from "../../state/properties.ts";

export class Overwritten implements Change {
  constructor(
    private readonly record: RawRecord,
    private readonly name: string,
    private readonly previous: unknown,
  ) {}

  undo(): void {
    // Only the value is restored, because the property may be sealed or hidden. What an accessor reads has its own
    // entry.
    const { record, name, previous } = this;
    if (!isOwnAccessor(record, name)) Reflect.defineProperty(record, name, { value: previous });
  }

  report(to: ChangeListener): void {
    to.entry(this.record, this.name);
  }
}

/**
 * The positions at which a rollback puts the deleted properties of a record back. Saving the order at each deletion would
 * take linear time. From its first deletion on, a large record therefore ranks its names in the order of their
 * insertion.
 */
interface NameList {
  /** It lacks the names that a closure has inserted without the view. */
  readonly ranks: Map<string, number>;
  /** The number of names at the time of the listing. */
  readonly listed: number;
  next: number;
  /** The names that a rollback has appended to the record, and has yet to move. */
  readonly restored: Set<string>;
}

const SLACK = 32;
/** A record with no more names is listed anew at each deletion. */
const FEW_NAMES = 16;

let lists: WeakMap<object, NameList> | undefined;

/** Tests whether a record has a list. Code should then receive it with a view, which sees each insertion. */
export function hasNameList(record: object): boolean {
  return lists?.has(record) === true;
}

function listNames(record: object): NameList {
  const ranks = new Map(Object.keys(record).map((name, rank) => [name, rank]));
  return { ranks, listed: ranks.size, next: ranks.size, restored: new Set() };
}

function noteName(record: object, name: string): void {
  const list = lists?.get(record);
  if (list === undefined) return;
  list.ranks.set(name, list.next++);
  // The list keeps the names that a rollback or a closure has removed, so most of it may be obsolete by now.
  if (list.next > 2 * list.listed + SLACK) lists?.delete(record);
}

/** Discards all lists. Call it before code runs that may hold a listed record without its view. */
export function forgetNameLists(): void {
  lists = undefined;
}

/** Moves the restored properties to their positions. The others keep their order, whether or not the list knows them. */
function restoreOrder(record: object, { ranks, listed, restored }: NameList): void {
  lists?.delete(record);
  if (restored.size === 0 || !Object.isExtensible(record)) return; // a `pure` function has frozen its result
  let reached = 0;
  // The engine sorts the indices, whatever their ranks.
  const names = Object.keys(record).filter((name) => indexOf(name) < 0);
  const positions = names.map((name) => {
    // A name without a rank is newer than the listing.
    const rank = ranks.get(name) ?? listed - 0.5;
    return { name, rank: restored.has(name) ? rank : (reached = Math.max(reached, rank)) };
  });
  restored.clear();
  for (const { name } of positions.sort((a, b) => a.rank - b.rank)) {
    const property = Object.getOwnPropertyDescriptor(record, name);
    if (property !== undefined && Reflect.deleteProperty(record, name)) Reflect.defineProperty(record, name, property);
  }
}

/** Create it before the deletion. */
class Deleted implements Change {
  private readonly property: PropertyDescriptor;
  private readonly list: NameList;
  private readonly rank: number;
  private readonly isFirst: boolean;

  constructor(
    private readonly record: RawRecord,
    private readonly name: string,
  ) {
    this.property = Object.getOwnPropertyDescriptor(record, name) ?? {};
    const known = lists?.get(record);
    this.list = known?.ranks.has(name) === true ? known : listNames(record);
    this.isFirst = this.list !== known;
    this.rank = this.list.ranks.get(name) ?? 0;
    this.list.ranks.delete(name);
    if (this.list.ranks.size < FEW_NAMES) lists?.delete(record);
    else if (this.isFirst) (lists ??= new WeakMap()).set(record, this.list);
  }

  undo(afterwards: Map<object, () => void>): void {
    const { record, name, list } = this;
    Reflect.defineProperty(record, name, this.property);
    list.ranks.set(name, this.rank);
    list.restored.add(name);
    // Earlier deletions have their ranks in another list.
    if (this.isFirst) restoreOrder(record, list);
    else afterwards.set(record, () => restoreOrder(record, list));
  }

  report(to: ChangeListener): void {
    to.removal(this.record, this.name);
  }
}

/** Any combination of added, deleted and overwritten properties. */
export class Restructured implements Change {
  /** @param content The previous content, as alternating names and values. */
  constructor(
    private readonly record: RawRecord,
    private readonly content: readonly unknown[],
  ) {}

  undo(): void {
    restoreRecord(this.record, this.content);
  }

  /** Reports every old property as removed and every current one as written, which reproduces their order. */
  report(to: ChangeListener): void {
    for (let at = 0; at < this.content.length; at += 2) to.removal(this.record, String(this.content[at]));
    for (const name of Object.keys(this.record)) to.entry(this.record, name);
  }
}

/** Replaces a record's properties with `content`, a list of alternating names and values. */
export function restoreRecord(record: RawRecord, content: readonly unknown[]): void {
  const properties = new Map(Object.entries(Object.getOwnPropertyDescriptors(record)));
  // The properties that are still in their positions stay, because a fixed one could not move with the others.
  const names = Object.keys(record);
  const moved = names.findIndex((name, at) => name !== content[2 * at]);
  if (moved >= 0) for (const name of names.slice(moved)) Reflect.deleteProperty(record, name);
  for (let at = 0; at < content.length; at += 2) {
    const name = String(content[at]);
    const property = properties.get(name);
    const value = content[at + 1];
    if (property === undefined) define(record, name, value);
    else Reflect.defineProperty(record, name, "value" in property ? { ...property, value } : property);
  }
}

/** The getters that the membrane has put in place of methods. A copy of an instance may inherit them. */
export const methodGetters = new WeakSet<object>();

export function isAccessor(object: object | null, name: string): boolean {
  if (object === null || name === "__proto__") return false;
  const property = Object.getOwnPropertyDescriptor(object, name);
  if (property === undefined) return isAccessor(Object.getPrototypeOf(object) as object | null, name);
  return !("value" in property) && !methodGetters.has(Reflect.get(property, "get") as object);
}

/** Tests for an extensible record or instance with a listed property that cannot be deleted. */
export function hasFixedProperty(value: object): boolean {
  if (!Object.isExtensible(value) || Array.isArray(value) || ArrayBuffer.isView(value)) return false;
  return Object.keys(value).some((name) => Object.getOwnPropertyDescriptor(value, name)?.configurable === false);
}

export const CANNOT_FREEZE =
  "An object in the state cannot be frozen or sealed, because that cannot be rolled back. Freeze a copy instead.";

/** The traps for the changes that the undo log cannot hold. */
export const REFUSING_TRAPS: ProxyHandler<object> = {
  defineProperty(): never {
    throw new TypeError("Object.defineProperty on the state cannot be rolled back. Assign the property instead.");
  },
  setPrototypeOf(): never {
    throw new TypeError("A change of prototype in the state cannot be rolled back. Store a new object instead.");
  },
  preventExtensions(): never {
    throw new TypeError(CANNOT_FREEZE);
  },
};

/** All proxies with one prototype can share one target, because no trap modifies it. */
const STAND_IN = printable<RawRecord>({});
const standIns = new WeakMap<object, RawRecord>();

function standInFor(raw: RawRecord): RawRecord {
  const prototype = Object.getPrototypeOf(raw) as object | null;
  if (prototype === Object.prototype) return STAND_IN;
  const standIn = standIns.get(prototype ?? STAND_IN) ?? printable(Object.create(prototype) as RawRecord);
  standIns.set(prototype ?? STAND_IN, standIn);
  return standIn;
}

/**
 * The proxy's traps. The target is a placeholder, because a proxy of a frozen record could not return views of its
 * properties.
 */
export class TrackedRecord implements ProxyHandler<RawRecord> {
  /** The prototype of an instance. Its accessors must run on the view. */
  private readonly members: object | undefined;
  /** Undefined if another view calls these traps. */
  private proxy: RawRecord | undefined = undefined;

  constructor(
    private readonly raw: RawRecord,
    private readonly tracker: ViewTracker,
    public location: RestrictedLocation | undefined,
  ) {
    this.members = classOf(raw);
  }

  static proxyFor(raw: RawRecord, tracker: ViewTracker, location?: RestrictedLocation): RawRecord {
    const traps = new TrackedRecord(raw, tracker, location);
    traps.proxy =
      (tracker.isOnlyObserved ? tracker.listener?.createView(raw, traps, tracker) : undefined) ??
      new Proxy(standInFor(raw), traps);
    return traps.proxy;
  }

  get(_target: RawRecord, name: string | symbol, view?: object): unknown {
    const { raw, tracker } = this;
    if (name === VIEWED) return inheritsFrom(view, this.proxy) ? undefined : raw;
    if (typeof name === "symbol")
      return name === Symbol.toStringTag && Error.isError(raw) ? "Error" : Reflect.get(raw, name, view);
    if (this.isMember(name)) return Reflect.get(raw, name, view);
    const location = this.locationToRead(name);
    const value: unknown = Reflect.get(raw, name, isStack(raw, name) ? raw : view);
    if (tracker.listener === undefined && (typeof value !== "object" || value === null)) return value;
    const isOwn = Object.hasOwn(raw, name);
    tracker.listener?.noteRead(raw, name, isOwn ? value : undefined);
    return isOwn ? tracker.expose(value, raw, name, location) : value;
  }

  has(_target: RawRecord, name: string | symbol): boolean {
    const { raw, tracker } = this;
    if (typeof name === "string") this.locationToRead(name);
    if (typeof name === "string")
      tracker.listener?.noteRead(raw, name, Object.hasOwn(raw, name) ? raw[name] : undefined);
    return Reflect.has(raw, name);
  }

  ownKeys(): (string | symbol)[] {
    const { raw, tracker } = this;
    this.location?.whole();
    tracker.listener?.noteReadOf(raw, "order", Object.keys(raw));
    return Reflect.ownKeys(raw);
  }

  getOwnPropertyDescriptor(target: RawRecord, name: string | symbol): PropertyDescriptor | undefined {
    const { raw } = this;
    if (typeof name === "string") this.locationToRead(name);
    const property = Object.getOwnPropertyDescriptor(raw, name);
    if (property === undefined) return undefined;
    // The target lacks the property, so the engine accepts only a configurable one.
    property.configurable = true;
    if ("value" in property) property.value = this.get(target, name);
    return property;
  }

  set(_target: RawRecord, name: string | symbol, value: unknown, view?: object): boolean {
    if (inheritsFrom(view, this.proxy)) return Reflect.set(this.raw, name, value, view);
    if (typeof name === "symbol") throw new TypeError(`A record in the state cannot have a property ${String(name)}.`);
    const { raw, tracker } = this;
    if (this.isMember(name) ? isAccessor(raw, name) : isOwnAccessor(raw, name))
      return Reflect.set(raw, name, value, isStack(raw, name) ? raw : view);
    this.location?.entry(name, true)?.write(Object.hasOwn(raw, name) ? raw[name] : undefined, value);
    const next = tracker.adopt(value, raw, name);
    return Object.hasOwn(raw, name) ? this.overwrite(name, next) : this.insert(name, next);
  }

  deleteProperty(_target: RawRecord, name: string | symbol): boolean {
    const { raw, tracker } = this;
    if (typeof name === "symbol") return Reflect.deleteProperty(raw, name);
    this.location?.entry(name, true)?.write();
    // Deleting an absent property changes nothing, but still observes its absence.
    tracker.listener?.noteRead(raw, name, Object.hasOwn(raw, name) ? raw[name] : undefined);
    if (!Object.hasOwn(raw, name)) return Reflect.deleteProperty(raw, name);
    // No rollback could add the property again, or put it back before a fixed one.
    if (!Object.isExtensible(raw) || (tracker.hasFixedProperties && hasFixedProperty(raw))) return false;
    const change = new Deleted(raw, name);
    if (!Reflect.deleteProperty(raw, name)) return false;
    tracker.changes.push(change);
    this.noteEntry(name, undefined);
    return true;
  }

  private isMember(name: string): boolean {
    if (this.members === undefined || name === "__proto__") return false;
    return !Object.hasOwn(this.raw, name) && name in this.members;
  }

  /** Checks a read. An inherited member, such as `hasOwnProperty`, is not an entry. */
  private locationToRead(name: string): RestrictedLocation | undefined {
    if (this.location === undefined || (name in Object.prototype && !Object.hasOwn(this.raw, name))) return undefined;
    const location = this.location.entry(name, true);
    location?.read?.(Object.getOwnPropertyDescriptor(this.raw, name)?.value);
    return location;
  }

  private insert(name: string, next: unknown): boolean {
    const change = new Inserted(this.raw, name);
    if (!Object.isExtensible(this.raw) || !define(this.raw, name, next)) return false;
    this.tracker.changes.push(change);
    noteName(this.raw, name);
    this.noteEntry(name, next);
    return true;
  }

  private overwrite(name: string, next: unknown): boolean {
    const { raw, tracker } = this;
    const previous = raw[name];
    if (!Object.is(previous, next)) {
      const change = new Overwritten(raw, name, previous);
      if (!Reflect.set(raw, name, next)) return false;
      tracker.changes.push(change);
    } else if (Object.isFrozen(raw)) {
      return false;
    }
    tracker.listener?.noteStore(previous, next, raw, name);
    return true;
  }

  /** Reports an added or deleted property. */
  private noteEntry(name: string, value: unknown): void {
    this.tracker.listener?.noteEntry(this.raw, name, value, Object.keys(this.raw).length);
  }
}
Object.assign(TrackedRecord.prototype, REFUSING_TRAPS);
