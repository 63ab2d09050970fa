/**
 * Checks at run time that each activation touches only what the routing table gives to its instance. The compiler has
 * proved that it does, so a violation reveals a defect in the compiler, or code that breaks one of its assumptions.
 *
 * Fields, and containers above the routing key, have a {@link RestrictedLocation} that sees each access before it
 * happens. The entries below the key have none, and cost nothing. A constant container may be stored anywhere, so
 * writes to those are found by identity, in the undo log, which only a tracked instance has.
 *
 * In a partition that is routed by `m.user`:
 *
 *     this.hits.set(m.user, count);    // permitted
 *     this.hits.get(m.friend);         // stops the instance, if another partition owns that key
 */
import { isBound } from "../../decorators/binding.ts";
import { containerOf, contentOf, isLattice } from "../../decorators/lattice.ts";
import type { HandlerPermissions } from "./interfaces/step.ts";
import { locateField } from "../wire/routing/fieldPaths.ts";
import { ownerOf } from "../wire/routing/ownerOf.ts";
import { partitionOf } from "../wire/routing/partitionOf.ts";
import type { KeyedState, KeyValue, RoleRoutes, StateShare } from "../wire/routing/routingTable.ts";
import { type StateActivity, listenToTargets } from "../state/changes.ts";
import { hasVisibleKeys, isOrdinaryProperty } from "../state/checkedFields.ts";
import type { FieldValue, RestrictedLocation, StateGuard } from "../state/membrane.ts";
import { rawOf } from "../state/membraneViews.ts";
import { isDeletedByClass } from "../state/properties.ts";
import { walkReferences, entriesOf, isContainer } from "../state/walkReferences.ts";
import type { DeployedRole } from "../system/deployment.ts";
import type { DeployedInstance } from "../wire/address.ts";
import { coordinationKind } from "../wire/reservedHandlers.ts";
import { isPausedInDebugger } from "./debugger.ts";
import { OwnershipError, printKey } from "./ownershipError.ts";

type Rule = StateShare | "replica" | "lent" | "constant" | { readonly component: string };

const NO_KEY = Symbol("no key");

export class OwnershipCheck implements StateGuard {
  /** The first violation. Only an escalation resets it, so it outlasts any `catch` in the handler. */
  violation: OwnershipError | undefined;
  followsReplicas = false;
  isIdle = false;
  /** Changes whenever a key that was approved earlier must be checked again. */
  epoch = 0;
  scope: HandlerPermissions;

  readonly instance: DeployedInstance;
  readonly #routes: RoleRoutes;
  readonly #partitions: number;
  readonly #rules = new Map<string, Rule>();
  readonly #timers = new Map<string, RestrictedLocation | undefined>();
  readonly #fields = new Map<string, RestrictedLocation | undefined>();
  /** The containers inside constants and replicas. */
  readonly #readOnly = new WeakMap<object, RestrictedLocation>();
  #hasReadOnly = false;
  readonly #checkWrite = (container: object): void => this.#readOnly.get(container)?.write();
  /** An assignment to a field is checked when it happens. */
  readonly #writes = listenToTargets(this.#checkWrite, () => undefined);
  /** Containers that this activation stored above the routing key. Until it ends, it fills them unobserved. */
  readonly #inserted: (readonly [KeyedPlace, object])[] = [];
  /** The last routing key that was found to belong to this partition. */
  #owned: unknown = NO_KEY;

  constructor(routes: RoleRoutes, role: DeployedRole, instance: DeployedInstance) {
    this.instance = instance;
    this.#routes = routes;
    const own = routes.components[instance.component];
    this.#partitions = own?.partitions ?? 1;
    for (const [component, { state = {}, replicates = [] }] of Object.entries(routes.components))
      for (const path of [...Object.keys(state), ...replicates]) this.#rules.set(path, { component });
    for (const [path, share] of Object.entries(own?.state ?? {})) this.#rules.set(path, share);
    for (const path of own?.replicates ?? []) this.#rules.set(path, "replica");
    for (const path of own?.lent ?? []) this.#rules.set(path, "lent");
    for (const { component, trigger } of role.timers.values()) {
      if (trigger.kind !== "after") continue;
      const rule = component === instance.component ? (lookUp(own?.timers, trigger.timer) ?? "whole") : { component };
      this.#timers.set(trigger.timer, this.#placeFor(`the timer ${trigger.timer}`, rule));
    }
    this.scope = this.scopeOf("");
  }

  scopeOf(handler: string): HandlerPermissions {
    const { components, handlers, timers } = this.#routes;
    const own = components[this.instance.component];
    const message = lookUp(handlers, handler);
    // A drawn id shares the partition of the routing key, but differs from it. A function that is stored under one may
    // use both.
    const related = own?.continues === undefined ? [message] : Object.values(handlers);
    const hasSecondKey = related.some((route) => route?.draws !== undefined && route.component === message?.component);
    const escalates = message?.escalates !== undefined;
    // The runtime's own handlers lend the state, and apply the changes of loans.
    const isRuntime = coordinationKind(handler) !== undefined;
    return {
      handler,
      escalatesAt: escalates ? Object.keys(message.borrows ?? {}) : [],
      key: hasSecondKey || escalates ? undefined : message?.key,
      isMessage: message !== undefined,
      isReplicated: (message ?? lookUp(timers, handler))?.replicated !== undefined,
      iterates: lookUp(own?.iterates, handler) ?? [],
      unchecked: isRuntime ? [...this.#rules.keys()] : (lookUp(own?.unchecked, handler) ?? []),
    };
  }

  /** Elsewhere the check only repeats a proof, but for these messages it decides which ones escalate. */
  needsViews(instance: object): boolean {
    return Object.values(this.#routes.handlers).some(({ component, escalates, borrows = {} }) => {
      if (component !== this.instance.component || escalates === undefined) return false;
      return escalates === "anywhere" || !Object.keys(borrows).every((path) => this.#seesWithoutViews(instance, path));
    });
  }

  /** Tests whether untracked state reports each access that may escalate to a field, before it happens. */
  #seesWithoutViews(instance: object, path: string): boolean {
    const rule = this.#rules.get(path);
    if (rule === "whole") return true;
    const [holder, name] = locateField(instance, path);
    const hasParts = [...this.#rules.keys()].some((other) => other.startsWith(`${path}.`));
    if (hasParts || !isOrdinaryProperty(holder, name) || isDeletedByClass(holder, name)) return false;
    const isKeyed = typeof rule === "object" && "at" in rule;
    // Any code may delete an optional property of a helper object.
    if (!isKeyed) return holder === instance;
    return Math.max(...rule.at) === 0 && hasVisibleKeys(Reflect.get(holder, name));
  }

  /** Registers the containers that the constant fields hold. It must be called before the first activation. */
  protect(fields: Iterable<FieldValue>): void {
    const roots = [...fields].flatMap(({ name, value }) => withParts(this.field(name), value));
    // A constant may refer to a helper object with state, whose own rules apply.
    const helpers = new Set(roots.flatMap(([place, value]) => (place instanceof RecordPlace ? [value] : [])));
    for (const [place, value] of roots) if (place instanceof ConstantPlace) this.#protect(place, value, helpers);
  }

  /**
   * Registers the objects that several partitioned entries share. It must be called while all initial entries are
   * present.
   */
  protectShared(fields: Iterable<FieldValue>): void {
    const roots = [...fields].flatMap(({ name, value }) => withParts(this.field(name), value));
    // The value of a field has the rules of that field.
    const [seen, values] = [new Set<object>(), new Set(roots.map(([, value]) => value))];
    for (const [place, value] of roots) {
      if (!(place instanceof KeyedPlace)) continue;
      for (const entry of place.entriesIn(value)) {
        const own = new Set<object>();
        walkReferences(entry, (object) => own.add(object), values);
        for (const object of own) {
          if (seen.has(object) && !values.has(object)) this.#markReadOnly(object, new SharedPlace(this, place.field));
          seen.add(object);
        }
      }
    }
  }

  begin(scope: HandlerPermissions, _payload: unknown, _from: { readonly id: string } | undefined): void {
    this.scope = scope;
    if (this.#inserted.length !== 0) this.#inserted.length = 0;
  }

  /** Returns a function that restores the scope of the running code, for its continuations. */
  save(): () => void {
    const { scope } = this;
    return () => {
      for (const [place, container] of this.#inserted.splice(0)) place.checkContent(container);
      this.epoch++;
      this.scope = scope;
    };
  }

  field(name: string): RestrictedLocation | undefined {
    if (!this.#fields.has(name)) this.#fields.set(name, this.#placeAt(name, "constant"));
    return this.#fields.get(name);
  }

  /** Checks that the running activation may set or clear a timer. */
  timer(name: string, key: string | undefined): void {
    const place = this.#timers.get(name);
    if (place instanceof KeyedPlace) place.entry(key, true);
    else place?.write();
  }

  follow(container: object, holder: object): void {
    const place = this.#readOnly.get(holder);
    if (place instanceof ReplicaPlace) this.markReplica(container, place);
  }

  markReplica(container: object, place: RestrictedLocation): void {
    this.followsReplicas = this.#hasReadOnly = true;
    this.#readOnly.set(container, place);
    if (isLattice(container)) this.#readOnly.set(contentOf(container), place);
  }

  noteInsertion(place: KeyedPlace, container: object): void {
    this.#inserted.push([place, container]);
  }

  conclude({ changes, overlaid, bytes }: StateActivity): void {
    if (this.#inserted.length !== 0) for (const [place, container] of this.#inserted) place.checkContent(container);
    if (!this.#hasReadOnly) return;
    for (const change of changes) change.report(this.#writes);
    for (const { raw } of overlaid) this.#checkWrite(raw);
    if (bytes.size === 0) return;
    for (const [raw, before] of bytes) if (raw.some((byte, index) => byte !== before[index])) this.#checkWrite(raw);
  }

  /** Tests whether the running activation may access the entries that a routing key owns. */
  owns(key: unknown): boolean {
    if (key === this.#owned) return true;
    const isOwned = partitionOf(key as KeyValue, this.#partitions) === this.instance.partition;
    if (isOwned) this.#owned = key;
    return isOwned;
  }

  /**
   * Tests whether the running activation may access the entries whose owner cannot be computed; see
   * `partitionOfMessage`.
   */
  get ownsKeyless(): boolean {
    return this.instance.partition === 0;
  }

  /** Says why {@link owns} refuses a routing key. */
  explain(key: KeyValue): string {
    return `which belongs to partition ${String(partitionOf(key, this.#partitions))}`;
  }

  /**
   * Records a violation and ends the handler, unless the table exempts the handler's use of the field. A debugger is
   * exempt too, so that it can show `this.entries.size`.
   *
   * @param did The predicate of a sentence about the handler.
   */
  refuse(field: string, keys: readonly unknown[], did: string): void {
    const { handler } = this.scope;
    if (this.exempts(field) || isPausedInDebugger()) return;
    throw (this.violation ??= new OwnershipError({ instance: this.instance, handler, field, keys }, did));
  }

  exempts(field: string): boolean {
    return this.isIdle || lists(this.scope.unchecked, field);
  }

  /** Builds the place of a field or of a property below it. A rule also covers what lies below its path. */
  #placeAt(path: string, inherited: Rule): RestrictedLocation | undefined {
    const rule = this.#rules.get(path) ?? inherited;
    const below = [...this.#rules.keys()].filter((other) => other.startsWith(`${path}.`));
    const place = this.#placeFor(path, rule);
    if (below.length === 0) return place;
    const names = new Set(below.map((other) => other.slice(path.length + 1).replace(/\..*/s, "")));
    const properties = new Map([...names].map((name) => [name, this.#placeAt(`${path}.${name}`, rule)]));
    return new RecordPlace(properties, place);
  }

  #placeFor(path: string, rule: Rule): RestrictedLocation | undefined {
    switch (rule) {
      case "whole":
        return undefined;
      case "first":
        return new FirstPartitionPlace(this, path);
      case "replica":
        return new ReplicaPlace(this, path);
      case "lent":
        return new LentPlace(this, path);
      case "constant":
        return new ConstantPlace(this, path);
      default:
        if (!("at" in rule)) return new ForeignPlace(this, path, rule.component);
        return new KeyedPlace(this, path, rule);
    }
  }

  #markReadOnly(container: object, place: RestrictedLocation): void {
    this.#hasReadOnly = true;
    this.#readOnly.set(container, place);
  }

  #protect(place: RestrictedLocation, root: unknown, helpers: ReadonlySet<unknown>): void {
    const pending = [root];
    while (pending.length > 0) {
      const value = containerOf(pending.pop());
      if (typeof value !== "object" || value === null) continue;
      const isData = !isBound(value) && !helpers.has(value);
      if (!isData || this.#readOnly.has(value)) continue;
      this.#markReadOnly(value, place);
      if (isContainer(value)) for (const [, inner] of entriesOf(value)) pending.push(inner);
    }
  }
}

/** Lists a value with its place, and likewise the properties of a record whose properties have rules of their own. */
function withParts(
  place: RestrictedLocation | undefined,
  value: unknown,
): readonly (readonly [RestrictedLocation | undefined, unknown])[] {
  if (!(place instanceof RecordPlace) || !isContainer(value)) return [[place, value]];
  return [
    [place, value],
    ...[...entriesOf(value)].flatMap(([name, part]) => withParts(place.entry(name, true, true), part)),
  ];
}

/** A place whose rule is the same for everything below it, so that its containers need no place. */
abstract class UniformPlace implements RestrictedLocation {
  constructor(
    protected readonly check: OwnershipCheck,
    protected readonly field: string,
  ) {}

  abstract write(): void;

  whole(): void {
    return undefined;
  }

  holds(_container: object): boolean {
    return false;
  }

  entry(): RestrictedLocation | undefined {
    return this;
  }
}

class ConstantPlace extends UniformPlace {
  override write(): void {
    this.check.refuse(this.field, [], `wrote to ${this.field}, which is constant`);
  }
}

class SharedPlace extends UniformPlace {
  override write(): void {
    this.check.refuse(this.field, [], `wrote to an object that several entries of ${this.field} share`);
  }
}

class ReplicaPlace extends UniformPlace {
  readonly restricts = "writes";

  override write(previous?: unknown, next?: unknown): void {
    const { isReplicated, escalatesAt } = this.check.scope;
    if (isReplicated) return;
    // `this.ballot = Math.max(this.ballot, m.ballot)` escalates only when the ballot rises.
    if (next !== undefined && Object.is(previous, next) && escalatesAt.includes(this.field)) return;
    this.check.refuse(this.field, [], `wrote to the replica of ${this.field}, but does not run on all partitions`);
  }

  override holds(container: object): boolean {
    this.check.markReplica(container, this);
    return false;
  }
}

/**
 * A place that restricts reads too. Code may fetch its container without using it, as `const { a, b } = this.tables`
 * does, because the compiler counts that as no access. Bytes are an exception, because no view would see their use.
 */
abstract class ExclusivePlace extends UniformPlace {
  readonly restricts = "uses";

  permitsAll(): boolean {
    return this.check.exempts(this.field);
  }

  read(value?: unknown): void {
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) this.write();
  }

  override holds(): boolean {
    return true;
  }

  override whole(): void {
    this.write();
  }

  override entry(): RestrictedLocation | undefined {
    this.write();
    return undefined;
  }
}

class FirstPartitionPlace extends ExclusivePlace {
  override permitsAll(): boolean {
    const { scope, instance } = this.check;
    const isFirstTimer = !scope.isMessage && !scope.isReplicated && instance.partition === 0;
    return isFirstTimer || super.permitsAll();
  }

  override write(): void {
    if (this.permitsAll()) return;
    const did = `accessed ${this.field}, which is not partitioned by a key and belongs to the timers of the first partition`;
    this.check.refuse(this.field, [], did);
  }
}

class LentPlace extends ExclusivePlace {
  override write(): void {
    this.check.refuse(this.field, [], `accessed ${this.field}, which only loans may use`);
  }
}

class ForeignPlace extends ExclusivePlace {
  constructor(
    check: OwnershipCheck,
    field: string,
    private readonly component: string,
  ) {
    super(check, field);
  }

  override write(): void {
    this.check.refuse(this.field, [], `accessed ${this.field}, which belongs to the component ${this.component}`);
  }
}

/** A record whose properties have rules of their own. */
class RecordPlace implements RestrictedLocation {
  /** @param rest The place of the other properties. */
  constructor(
    readonly parts: ReadonlyMap<unknown, RestrictedLocation | undefined>,
    private readonly rest: RestrictedLocation | undefined,
  ) {}

  write(): void {
    for (const place of [this.rest, ...this.parts.values()]) place?.write();
  }

  /** Listing the names is harmless. Reading a value is an access to an entry. */
  whole(): void {
    this.rest?.whole();
  }

  holds(): boolean {
    return true;
  }

  /** @param isQuiet Does not count as an access. */
  entry(name: unknown, isName: boolean, isQuiet = false): RestrictedLocation | undefined {
    if (this.parts.has(name)) return this.parts.get(name);
    return isQuiet ? this.rest : this.rest?.entry(name, isName);
  }
}

/** A partitioned container, or a container inside it that lies above the last key that determines the owner. */
class KeyedPlace implements RestrictedLocation {
  readonly restricts = "uses";
  readonly #depth: number;
  /** True if the key in this container is the routing key itself. */
  readonly #isDirect: boolean;
  #approved: unknown = NO_KEY;
  #approvedIn = 0;

  /**
   * @param outer The keys that lead to this container.
   * @param areNames Says for each of those keys whether it is a property name.
   */
  constructor(
    private readonly check: OwnershipCheck,
    readonly field: string,
    private readonly share: KeyedState,
    private readonly outer: readonly unknown[] = [],
    private readonly areNames: readonly boolean[] = [],
  ) {
    this.#depth = Math.max(...share.at) + 1;
    this.#isDirect = share.owner === undefined && share.at.length === 1;
  }

  /** Each partition creates the outer containers for itself, but must not replace or delete one. */
  write(previous?: unknown, next?: unknown): void {
    const mayCreate = this.outer.length > 0;
    if (!mayCreate || previous !== undefined || !isContainer(next)) {
      if (!isContainer(next) || (rawOf(next) ?? next) !== previous) this.whole();
    } else this.check.noteInsertion(this, next);
  }

  permitsAll(): boolean {
    return lists(this.check.scope.iterates, this.field) || this.check.exempts(this.field);
  }

  whole(): void {
    const { check, field, outer } = this;
    if (this.permitsAll()) return;
    check.refuse(
      field,
      outer,
      `accessed ${printEntry(field, outer)} as a whole, although each partition has only a part`,
    );
  }

  holds(): boolean {
    return true;
  }

  entry(key: unknown, isName: boolean): RestrictedLocation | undefined {
    const { check } = this;
    if (key === this.#approved && check.epoch === this.#approvedIn) return undefined;
    if (this.outer.length + 1 < this.#depth)
      return new KeyedPlace(check, this.field, this.share, [...this.outer, key], [...this.areNames, isName]);
    const isScalar = typeof key === "string" || typeof key === "number";
    if (this.#isDirect && isScalar && check.owns(key)) return undefined;
    this.#checkEntry(key, isName);
    return undefined;
  }

  /** Lists the values below the last key that determines their owner. */
  entriesIn(value: unknown, depth = this.#depth): readonly unknown[] {
    if (depth === 0) return [value];
    const container = containerOf(value);
    return isContainer(container)
      ? [...entriesOf(container)].flatMap(([, inner]) => this.entriesIn(inner, depth - 1))
      : [];
  }

  /** Checks the keys of a container that was filled before it had a view. */
  checkContent(value: object): void {
    const container = containerOf(value);
    if (!isContainer(container)) return;
    const isName = !(container instanceof Map || container instanceof Set);
    for (const [key, inner] of entriesOf(container)) {
      const place = this.entry(key, isName);
      if (place instanceof KeyedPlace && isContainer(inner)) place.checkContent(inner);
    }
  }

  #checkEntry(key: unknown, isName: boolean): void {
    const { check, field, share } = this;
    if (share.owner === "unknown") return;
    const keys = this.outer.length === 0 ? [key] : [...this.outer, key];
    if (this.#isOwned(keys) || readingsOf(keys, [...this.areNames, isName]).some((reading) => this.#isOwned(reading))) {
      this.#approved = key;
      this.#approvedIn = check.epoch;
      return;
    }
    let reason = "which no routing key owns";
    try {
      reason = check.explain(ownerOf(share, keys));
    } catch {
      // The entry has no owner.
    }
    check.refuse(field, keys, `accessed ${printEntry(field, keys)}, ${reason}`);
  }

  #isOwned(keys: readonly unknown[]): boolean {
    try {
      return this.check.owns(ownerOf(this.share, keys));
    } catch {
      return this.check.ownsKeyless && !keys.some((key) => typeof key === "object" && key !== null);
    }
  }
}

/**
 * Lists the keys that a handler may have used. A record converts its keys to strings, but the routing hash does not.
 */
function readingsOf(keys: readonly unknown[], areNames: readonly boolean[]): readonly (readonly unknown[])[] {
  return keys.reduce<readonly (readonly unknown[])[]>(
    (prefixes, key, index) => {
      const values = areNames[index] === true && typeof key === "string" ? valuesNamed(key) : [key];
      return prefixes.flatMap((prefix) => values.map((value) => [...prefix, value]));
    },
    [[]],
  );
}

function valuesNamed(name: string): readonly unknown[] {
  const candidates = [Number(name), /^-?\d+$/.test(name) ? BigInt(name) : 0n, true, false, null, undefined];
  return [...candidates.filter((value) => String(value) === name), name];
}

/** Most lists of exemptions are empty, and `includes` is a call into the engine. */
function lists(fields: readonly string[], field: string): boolean {
  return fields.length > 0 && fields.includes(field);
}

function printEntry(field: string, keys: readonly unknown[]): string {
  return field + keys.map((key) => `[${printKey(key)}]`).join("");
}

function lookUp<T>(record: { readonly [name: string]: T } | undefined, name: string): T | undefined {
  return record !== undefined && Object.hasOwn(record, name) ? record[name] : undefined;
}
