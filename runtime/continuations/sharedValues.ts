/**
 * Follows the values that promises pass between activations. Their containers need neither views nor comparisons while no field
 * holds them. But they may refer to state, and any activation that knows one may store it while another still has it in a local.
 */
import { replaceKeys } from "../state/membraneSettle.ts";
import { childrenOf } from "../state/walkReferences.ts";
import { contentOf, isCollection, put } from "./heldContent.ts";
import { isAlive, isContainer, type Holder } from "./holders.ts";

/** The part of `HeldState` that shared values need. */
export interface Lender {
  isState(container: object): boolean;
  /** Returns the form in which the running code must know a container, which counts as state from now on. */
  lend(container: object): unknown;
}

/** The holders that may know a container, newest first. The parts of a large value share one list. */
interface Sharers {
  readonly holder: Holder;
  readonly older: Sharers | undefined;
  /** The number of additions after which the dead holders are removed. */
  readonly credit: number;
}

/** A holder searches only this many of its values again when it resumes. A worker would otherwise search all of its earlier jobs. */
const RECENT_VALUES = 16;
const MIN_CREDIT = 8;

export class SharedValues {
  readonly #sharers = new WeakMap<object, Sharers>();

  constructor(private readonly lender: Lender) {}

  /** Returns what a reaction receives for a value that is no state. */
  pass(value: object, giver: Holder, receiver: Holder): unknown {
    if (!this.#sharers.has(value)) this.#sharers.set(value, withHolder(undefined, giver));
    remember(receiver, value);
    // A holder stops searching a part that no other living holder knows, so it must register that part again.
    return this.#search(value, receiver, remember);
  }

  /** Catches up with what other activations have put into the values of a holder. */
  resume(holder: Holder): void {
    if (holder.shared === undefined) return;
    const others = new Set<object>();
    for (const value of holder.shared) this.#search(value, holder, () => others.add(value));
    holder.shared = [...others];
  }

  /** Forgets a container that has entered the state, and returns the holders that may know it. */
  release(container: object): readonly Holder[] {
    const sharers = this.#sharers.get(container);
    return this.#sharers.delete(container) ? listAlive(sharers) : [];
  }

  /**
   * Records a holder for each container inside a value, and replaces the parts that are state with their current views.
   *
   * @param onShared Receives the outermost parts that another living holder knows, each with the newest such holder.
   */
  #search(value: object, holder: Holder, onShared: (other: Holder, part: object) => void): unknown {
    const found = new Map<object, Sharers>();
    const extended = new Map<Sharers | undefined, Sharers>();
    const frozen = new Set<object>();
    const visit = (part: unknown, ofParent?: Sharers): unknown => {
      if (!isContainer(part) || found.has(part)) return part;
      if (this.lender.isState(part) || this.#needsView(part, frozen)) return this.lender.lend(part);
      const before = this.#sharers.get(part) ?? ofParent;
      const sharers = extended.get(before) ?? withHolder(before, holder);
      extended.set(before, sharers);
      const other = sharers.older?.holder;
      if (other !== undefined && other !== ofParent?.older?.holder) onShared(other, part);
      found.set(part, sharers);
      this.#sharers.set(part, sharers);
      return part;
    };
    const result = visit(value);
    for (const [container, sharers] of found) {
      const formOf = (part: unknown): unknown => visit(part, sharers);
      if ([...childrenOf(container)].every((part) => Object.is(formOf(part), part))) continue;
      for (const [key, part] of contentOf(container)) put(container, key, formOf(part));
      if (isCollection(container)) replaceKeys(container, formOf);
    }
    return result;
  }

  /**
   * Tests for a frozen container that holds state in an outdated form, which only a view of it can replace.
   *
   * @param current The frozen containers that have passed this test.
   */
  #needsView(root: object, current: Set<object>): boolean {
    if (!Object.isFrozen(root) || current.has(root)) return false;
    const found = new Set([root]);
    for (const container of found) {
      for (const child of [...childrenOf(container)].filter(isContainer)) {
        if (this.lender.isState(child)) {
          if (this.lender.lend(child) !== child) return true;
        } else if (Object.isFrozen(child) && !current.has(child)) found.add(child);
      }
    }
    for (const container of found) current.add(container);
    return false;
  }
}

function remember(holder: Holder, value: object): void {
  holder.shared = [...(holder.shared ?? []).filter((one) => one !== value), value].slice(-RECENT_VALUES);
}

function withHolder(sharers: Sharers | undefined, holder: Holder): Sharers {
  const older = findOther(sharers, holder);
  if (older === undefined || older.credit > 0) return { holder, older, credit: (older?.credit ?? MIN_CREDIT) - 1 };
  const alive = listAlive(older).filter((one) => one !== holder);
  const credit = alive.length + MIN_CREDIT;
  const rest = alive.reduceRight<Sharers | undefined>((list, one) => ({ holder: one, older: list, credit }), undefined);
  return { holder, older: rest, credit };
}

/** Skips to the newest living holder other than `own`. */
function findOther(sharers: Sharers | undefined, own: Holder): Sharers | undefined {
  let next = sharers;
  while (next !== undefined && (next.holder === own || !isAlive(next.holder))) next = next.older;
  return next;
}

function listAlive(sharers: Sharers | undefined): readonly Holder[] {
  const all = new Set<Holder>();
  for (let next = sharers; next !== undefined; next = next.older) all.add(next.holder);
  return [...all].filter(isAlive);
}
