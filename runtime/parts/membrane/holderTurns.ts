/**
 * Follows the holders that take turns in one activation. One of them may put an object into a container without a view,
 * and the next may take it out again, as with a queue. No comparison would then show that both know the object.
 *
 * As with shared values, a container is searched only when it passes from one holder to another.
 */
import { childrenOf } from "../../state/walkReferences.ts";
import { FEW_SHARED, isContainer, leaderOf, merge, type SuspendedActivation } from "../async/holders.ts";

interface Usage {
  readonly known: Set<object>;
  /** The known containers that other holders have used since this one's last turn. */
  readonly taken: object[];
}

export class HolderTurns {
  /** The containers that have passed between holders. */
  readonly passed = new Set<object>();
  readonly #usages = new Map<SuspendedActivation, Usage>();
  readonly #last = new Map<object, SuspendedActivation>();
  #current: SuspendedActivation;

  /** @param hasView Tests for a container that no running code knows as itself. */
  constructor(
    first: SuspendedActivation,
    private readonly hasView: (container: object) => boolean,
  ) {
    this.#usageOf((this.#current = first));
  }

  switchTo(holder: SuspendedActivation): void {
    const taken = this.#usageOf((this.#current = holder)).taken.splice(0);
    const takers =
      taken.length > FEW_SHARED ? new Set(taken.flatMap((container) => this.#last.get(container) ?? [])) : [];
    for (const container of taken) this.noteUse(container);
    for (const taker of takers) this.merge(taker);
  }

  /** Merges another holder that has run with the running one. */
  merge(other: SuspendedActivation): void {
    const before = [this.#current, other].map(leaderOf);
    merge(this.#current, other);
    for (const holder of before) this.#usageOf(holder);
    this.switchTo(this.#current);
  }

  /**
   * Records that the running code has a container, and so everything inside it.
   *
   * @param from A holder that may have changed the container without having received it from the membrane.
   */
  noteUse(root: object, from?: SuspendedActivation): void {
    const current = this.#usageOf(this.#current);
    if (from !== undefined) this.#last.set(root, from);
    const pending: (readonly [object, SuspendedActivation])[] = [[root, this.#current]];
    for (const [container, creator] of pending) {
      const holder = this.#last.get(container) ?? creator;
      const previous = this.#usageOf(holder);
      this.#last.set(container, this.#current);
      current.known.add(container);
      if (previous === current) continue;
      this.passed.add(container);
      previous.known.add(container);
      previous.taken.push(container);
      for (const child of this.#childrenOf(container)) pending.push([child, holder]);
    }
  }

  hasRun(holder: SuspendedActivation): boolean {
    return this.#usages.has(leaderOf(holder));
  }

  /** Returns the containers of this activation that a holder may know. */
  knownTo(holder: SuspendedActivation): ReadonlySet<object> {
    const found = new Set(
      [...this.#usages].flatMap(([user, { known }]) => (leaderOf(user) === holder ? [...known] : [])),
    );
    for (const container of found) for (const child of this.#childrenOf(container)) found.add(child);
    return found;
  }

  #childrenOf(container: object): readonly object[] {
    return [...childrenOf(container)].filter(isContainer).filter((child) => !this.hasView(child));
  }

  #usageOf(holder: SuspendedActivation): Usage {
    const usage = this.#usages.get(leaderOf(holder)) ?? { known: new Set(), taken: [] };
    this.#usages.set(leaderOf(holder), usage);
    const beforeMerge = this.#usages.get(holder);
    if (beforeMerge === undefined || beforeMerge === usage) return usage;
    this.#usages.delete(holder);
    for (const container of beforeMerge.known) usage.known.add(container);
    for (const container of beforeMerge.taken) usage.taken.push(container);
    return usage;
  }
}
