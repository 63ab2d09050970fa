/**
 * Remembers who knows the objects that promises have passed between activations, as long as they have nothing to do with the
 * state. Such objects need neither views nor comparisons, because no log holds them and no rollback can reach them.
 */
import { childrenOf } from "../state/walkReferences.ts";
import { isAlive, isContainer, Weak, type Group, type Holder } from "./holders.ts";

/** The part of `HeldState` that takes over. */
export interface Keeper {
  isState(container: object): boolean;
  /** Treats containers as state that some holders know. */
  takeOver(containers: readonly object[], holders: readonly Holder[]): void;
}

export class SharedValues {
  readonly #groups = new WeakMap<object, Group>();

  constructor(private readonly keeper: Keeper) {}

  /** Notes that a promise passes a value on, and returns false if that value counts as state. */
  pass(value: object, giver: Holder, receiver: Holder): boolean {
    const group = this.#groups.get(value) ?? this.#add({ members: [], holders: new Set() }, value);
    group.holders.add(giver);
    if (!this.#update(group)) return false;
    group.holders.add(receiver);
    for (const holder of group.holders) (holder.groups ??= new Set()).add(group);
    return true;
  }

  /** Catches up with what other activations have put into the values of a holder. */
  resume(holder: Holder): void {
    // A group that only this holder knows is updated when the next one receives it.
    for (const group of holder.groups ?? [])
      if (!this.#update(group) || group.holders.size < 2) holder.groups?.delete(group);
  }

  /** Hands over the group of a container that has entered the state, if it has one. */
  release(container: object): void {
    const group = this.#groups.get(container);
    if (group === undefined) return;
    const members = group.members.splice(0).flatMap((reference) => [reference.deref()].filter(isContainer));
    for (const member of members) this.#groups.delete(member);
    this.keeper.takeOver(members, [...group.holders].filter(isAlive));
    group.holders.clear();
  }

  #add(group: Group, member: object): Group {
    this.#groups.set(member, group);
    group.members.push(new Weak(member));
    return group;
  }

  /** Adds all that the members lead to. If that includes state, it releases the group and returns false. */
  #update(group: Group): boolean {
    let hasGaps = false;
    for (const reference of group.members) {
      const member = reference.deref();
      hasGaps ||= member === undefined;
      for (const child of member === undefined ? [] : childrenOf(member)) {
        if (!isContainer(child)) continue;
        const other = this.#groups.get(child);
        if (other === group) continue;
        if (other !== undefined) this.#merge(group, other);
        else if (!this.keeper.isState(child)) this.#add(group, child);
        else {
          this.release(member as object);
          return false;
        }
      }
    }
    if (hasGaps) group.members = group.members.filter((reference) => reference.deref() !== undefined);
    for (const holder of group.holders) if (!isAlive(holder)) group.holders.delete(holder);
    return true;
  }

  #merge(group: Group, other: Group): void {
    for (const reference of other.members.splice(0)) {
      const member = reference.deref();
      if (member !== undefined) this.#add(group, member);
    }
    for (const holder of other.holders) group.holders.add(holder);
    for (const holder of group.holders) (holder.groups ??= new Set()).add(group);
    other.holders.clear();
  }
}
