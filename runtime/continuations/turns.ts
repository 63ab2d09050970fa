/**
 * Follows the holders that take turns in one activation. One of them may put a new object into a container without a view, and
 * the next may take it out again, as with a queue. No comparison would then show that both know the object.
 */
import { childrenOf } from "../state/walkReferences.ts";
import { isContainer, leaderOf, type Holder } from "./holders.ts";

export class Turns {
  /** The new objects that a container of the state has held between two turns. */
  readonly passed = new Set<object>();
  /** The containers that each holder may have changed unseen. */
  readonly #used = new Map<Holder, Set<object>>();
  /** Those that have held another container between two turns. No object can have passed through the rest. */
  readonly #parents = new Set<object>();
  #current: Holder | undefined;

  /** @param classify Tells a new object from a container that the activation uses without a view, and from other state. */
  constructor(private readonly classify: (container: object) => "new" | "open" | "closed") {}

  /** Ends the turn of the running holder. */
  switchTo(holder: Holder | undefined): void {
    const used = this.#current && this.#used.get(leaderOf(this.#current));
    if (used !== undefined) for (const container of this.search(used)) used.add(container);
    this.#current = holder;
  }

  noteUse(container: object, holder = this.#current): void {
    if (holder === undefined) return;
    const leader = leaderOf(holder);
    this.#used.set(leader, (this.#used.get(leader) ?? new Set<object>()).add(container));
  }

  /** Returns what only other holders have used, unless they may have passed objects to this one. Call it after the last turn. */
  unknownTo(holder: Holder): ReadonlySet<object> | undefined {
    const list = (isOwn: boolean): readonly object[] =>
      [...this.#used].flatMap(([one, used]) => ((leaderOf(one) === holder) === isOwn ? [...used] : []));
    const others = new Set(list(false));
    return list(true).some((one) => others.delete(one) && this.#parents.has(one)) ? undefined : others;
  }

  /** Adds the new objects inside some containers to {@link passed}, and returns everything that it has searched. */
  search(roots: Iterable<object>): ReadonlySet<object> {
    const found = new Set(roots);
    for (const container of found) {
      const kind = isContainer(container) ? this.classify(container) : "closed";
      if (kind === "new") this.passed.add(container);
      const children = kind === "closed" ? [] : [...childrenOf(container)].filter(isContainer);
      if (children.length > 0) this.#parents.add(container);
      for (const child of children) found.add(child);
    }
    return found;
  }
}
