/** The state on which a borrowing handler runs once. It notices when the handler reaches beyond the loan. */
import type { LoanViews } from "../../../host/interfaces/membranePart.ts";
import type { BorrowingHost, LenderStorage } from "../../../host/interfaces/participant.ts";
import { mergeShares, shareOf } from "../../../wire/routing/shares.ts";
import type { ComponentRoute } from "../../../wire/routing/routingTable.ts";
import { FieldSlot } from "../../../state/changes.ts";
import type { RestrictedLocation } from "../../../state/membrane.ts";
import { isMutable, walkReferences } from "../../../state/walkReferences.ts";
import { depthOf, type Extent, type Lent, type LoanChanges } from "./messages.ts";
import { Copy, Withheld, type Names } from "./objectGraph.ts";
import { divide, unite } from "./partitionedField.ts";
import { isCollection, isObject } from "../../../wire/codec/plainData.ts";

/** The facts about a component that all of its loans share. */
export interface Lending {
  readonly route: ComponentRoute;
  readonly names: Names;
}

/** The part of a field that the handler lacked. */
export type Need = { readonly field: string } & ({ readonly key: unknown } | { readonly others: "keys" | "all" });

interface BorrowedField {
  readonly extent: Extent;
  readonly slot: FieldSlot;
  readonly lent: unknown;
  /** The form in which the handler receives `lent`: a view, if it is incomplete. */
  readonly shown: unknown;
  value: unknown;
}

const INCOMPLETE = new Error("The handler needs more of the state, and will run again.");

export class BorrowedState {
  /** This and `fault` outlast any `catch` in the handler. */
  need: Need | undefined;
  fault: Error | undefined;
  readonly #lending: Lending;
  readonly #storage: LenderStorage | undefined;
  readonly #partitions: readonly Copy[];
  readonly #replicas: Copy;
  readonly #fields = new Map<string, BorrowedField>();
  readonly #views: LoanViews;

  constructor(lending: Lending, extents: readonly Extent[], lent: readonly Lent[], host: BorrowingHost) {
    const { storage } = host;
    this.#views = host.createViews();
    this.#lending = lending;
    this.#storage = storage;
    this.#partitions = lent.map(({ own }) => new Copy(own, lending.names));
    this.#replicas = new Copy(lent[0]?.replicas ?? [], lending.names);
    for (const extent of extents) {
      const value = this.#unite(extent.field);
      const place = extent.others === "all" ? undefined : this.#placeFor(extent, value);
      // As in the original, `quotas.set(team, JSON.parse(text))` throws at once if the field takes only primitives.
      const slot = new FieldSlot(extent.field, value);
      if (storage?.primitives.includes(slot.name) === true)
        this.#views.primitiveSlots = [...this.#views.primitiveSlots, slot];
      const shown = this.#views.expose(value, slot, undefined, place);
      this.#fields.set(extent.field, { extent, slot, lent: value, shown, value: shown });
    }
  }

  read(field: string): unknown {
    return this.#require(field).value;
  }

  write(field: string, value: unknown): void {
    const borrowed = this.#require(field);
    if (borrowed.extent.others !== "all" && value !== borrowed.shown) this.#lack({ field, others: "all" });
    borrowed.value = this.#views.adopt(value, borrowed.slot, undefined);
  }

  /**
   * Returns the changes for each partition, or undefined if the handler has changed nothing.
   *
   * @throws TypeError when the partitions could not hold the new state.
   */
  packChanges(): readonly LoanChanges[] | undefined {
    this.#views.commit();
    const divided = new Set<object>();
    for (const borrowed of this.#fields.values()) {
      this.#divide(borrowed, (container) => {
        if (divided.has(container)) refuseAlias();
        divided.add(container);
      });
    }
    const checkCopied = this.#lending.route.copiesShared === true ? undefined : this.#createAliasCheck();
    const created: object[] = [];
    const onNew = (object: object): void => {
      if (divided.has(object)) refuseAlias();
      checkCopied?.(object);
      created.push(object);
    };
    const replicas = this.#replicas.packChanges(onNew);
    const changes = this.#partitions.map((copy) => ({ own: copy.packChanges(onNew), replicas }));
    this.#storage?.requireStorable(created);
    return replicas === undefined && changes.every(({ own }) => own === undefined) ? undefined : changes;
  }

  #unite(field: string): unknown {
    const { route } = this.#lending;
    const parts = this.#partitions.map(({ root }) => root[field]);
    const [depth, merge] = [depthOf(route, field), route.merges?.[field]];
    if (merge !== undefined) return mergeShares(merge, parts);
    if (depth === 0) return this.#holderOf(field)[field];
    return unite(field, parts, depth);
  }

  #divide(borrowed: BorrowedField, onDivided: (container: object) => void): void {
    const { route } = this.#lending;
    const { field } = borrowed.extent;
    const value = finalValueOf(borrowed);
    const roots = this.#partitions.map(({ root }) => root);
    const [depth, merge, owner] = [depthOf(route, field), route.merges?.[field], route.owners?.[field]];
    if (depth > 0 && owner !== undefined) {
      const parts = roots.map((root) => root[field] as object);
      divide({ field, depth, owner, onDivided }, value, parts);
    } else if (merge === undefined) this.#holderOf(field)[field] = value;
    else if (!Object.is(value, borrowed.lent)) {
      // Later additions would be rounded differently.
      if (merge === "sum" && Number.isFinite(value) && !Number.isSafeInteger(value))
        throw new TypeError(`it assigns ${String(value)} to ${field}, which must stay an integer`);
      for (const [i, root] of roots.entries()) root[field] = shareOf(merge, value, i);
    }
  }

  #holderOf(field: string): Record<string, unknown> {
    const isReplica = this.#lending.route.replicates?.includes(field) === true;
    return (isReplica ? this.#replicas : this.#partitions[0])?.root ?? {};
  }

  /** Refuses to copy a mutable object to a partition while another one has it too, as after `b.tags = a.tags`. */
  #createAliasCheck(): (object: object) => void {
    const copies = [this.#replicas, ...this.#partitions];
    const created = new Set<object>();
    let kept: Set<object> | undefined;
    const findKept = (): Set<object> => {
      const found = new Set<object>();
      for (const copy of copies) walkReferences(copy.root, (object) => copy.has(object) && found.add(object));
      return found;
    };
    return (object) => {
      if (!isMutable(object)) return;
      if (created.has(object)) refuseAlias();
      created.add(object);
      if (!copies.some((copy) => copy.has(object))) return;
      if ((kept ??= findKept()).has(object)) refuseAlias();
      if (this.#lending.route.continues !== undefined)
        throw new TypeError("it moves an object to another partition, and a timer or a suspended handler may hold it");
    };
  }

  #placeFor({ field, keys, others }: Extent, container: unknown): RestrictedLocation {
    const lent = new Set(isCollection(container) ? keys : keys.map(String));
    const place: RestrictedLocation = {
      write: () => undefined,
      holds: () => true,
      whole: () => (others === "nothing" ? this.#lack({ field, others: "keys" }) : undefined),
      entry: (key) => {
        if (lent.has(key)) return undefined;
        const need: Need = isObject(key) ? { field, others: "all" } : { field, key };
        if (others === "nothing") this.#lack(need);
        return { ...place, holds: (value) => value instanceof Withheld && this.#lack(need) };
      },
    };
    return place;
  }

  #require(field: string): BorrowedField {
    const borrowed = this.#fields.get(field);
    if (borrowed === undefined) throw (this.fault ??= new TypeError(`the routing table does not lend it ${field}`));
    return borrowed;
  }

  #lack(need: Need): never {
    this.need ??= need;
    throw INCOMPLETE;
  }
}

function finalValueOf({ lent, shown, value }: BorrowedField): unknown {
  return Object.is(value, shown) ? lent : value;
}

function refuseAlias(): never {
  throw new TypeError("it stores one object in several partitions, whose copies could then differ");
}
