/**
 * Follows the values that promises pass between activations. Their containers need neither views nor comparisons while
 * no field holds them. But they may refer to state, and any activation that knows one may store it while another still
 * has it in a local.
 *
 * Before its code runs, a holder *takes* every such container that it may know: it searches the container for new
 * parts, and leaves a note with the previous holder, which takes it back in the same way. Only the last holder can
 * therefore have changed a container, and nothing is searched while one holder runs alone.
 */
import { replaceKeys } from "./membraneSettle.ts";
import { childrenOf, isMutable } from "../../state/walkReferences.ts";
import { contentOf, put } from "./heldContent.ts";
import { isAlive, isContainer, leaderOf, merge, Weak, type SuspendedActivation } from "../async/holders.ts";
import { isCollection } from "../../wire/codec/plainData.ts";
import { isFixed } from "../../state/fixedObjects.ts";

/** The part of `HeldState` that shared values need. */
export interface ValueExposer {
  isState(container: object): boolean;
  /** Returns the form in which the running code must know a container, which counts as state from now on. */
  expose(container: object): unknown;
}

/** The holders that may know a container, newest first. The parts of a large value share one list. */
interface Sharers {
  readonly holder: SuspendedActivation;
  readonly older: Sharers | undefined;
  /** The number of additions after which the dead holders are removed. */
  readonly credit: number;
}

interface Share {
  sharers: Sharers;
  /** Absent for a container that cannot change, which no holder needs to take back. */
  readonly reference: WeakRef<object> | undefined;
}

/**
 * Holders that keep exchanging values have ever more to take back. They are merged once that amount has grown this
 * often.
 */
export const MAX_GROWTHS = 128;
const MIN_CREDIT = 8;

export class SharedValues {
  readonly #shares = new WeakMap<object, Share>();
  /** The most containers that each holder has taken back at once, and how often that number has grown. */
  readonly #peaks = new WeakMap<SuspendedActivation, { readonly size: number; readonly growths: number }>();

  constructor(private readonly exposer: ValueExposer) {}

  /** Returns what a reaction receives for a value that is no state. */
  pass(value: object, giver: SuspendedActivation, receiver: SuspendedActivation): unknown {
    return this.#take([value], receiver, giver)[0];
  }

  /**
   * Takes back the containers of a holder whose code is about to run.
   *
   * @returns true if the holder has been merged with others.
   */
  takeBack(holder: SuspendedActivation): boolean {
    const leader = leaderOf(holder);
    if (leader.taken === undefined) return false;
    const containers = leader.taken.flatMap((reference) => {
      const container = reference.deref();
      return container !== undefined && this.#shares.has(container) ? [container] : [];
    });
    leader.taken = undefined;
    const takers = this.#keepsGrowing(leader, containers.length)
      ? [...new Set(containers.flatMap((container) => this.#shares.get(container)?.sharers.holder ?? []))].filter(
          isAlive,
        )
      : [];
    this.#take(containers, holder, holder);
    if (takers.length === 0) return false;
    for (const taker of takers) merge(holder, taker);
    this.takeBack(holder);
    return true;
  }

  /** Forgets a container that has entered the state, and returns the holders that may know it. */
  release(container: object): readonly SuspendedActivation[] {
    const share = this.#shares.get(container);
    return this.#shares.delete(container) ? listAlive(share?.sharers) : [];
  }

  #keepsGrowing(holder: SuspendedActivation, size: number): boolean {
    const peak = this.#peaks.get(holder) ?? { size: MIN_CREDIT, growths: 0 };
    if (size <= peak.size) return false;
    this.#peaks.set(holder, { size, growths: peak.growths + 1 });
    return peak.growths >= MAX_GROWTHS && this.#peaks.delete(holder);
  }

  /**
   * Records a holder for each container inside some values, and replaces the parts that are state with their current
   * views.
   *
   * @param giver The holder of the values that have not been shared before.
   */
  #take(values: readonly object[], taker: SuspendedActivation, giver: SuspendedActivation): readonly unknown[] {
    const holder = leaderOf(taker);
    /** Each container that changes hands, with its previous holder, which alone knows its new parts. */
    const found: (readonly [object, SuspendedActivation])[] = [];
    const extended = new Map<Sharers | SuspendedActivation, Sharers>();
    const frozen = new Set<object>();
    // The state inside a revived holder's own values may have received views.
    const seen = taker.revival === undefined ? undefined : new Set<object>();
    const visit = (part: unknown, creator: SuspendedActivation): unknown => {
      if (!isContainer(part)) return part;
      if (this.exposer.isState(part) || this.#needsView(part, frozen)) return this.exposer.expose(part);
      let share = this.#shares.get(part);
      const previous = leaderOf(share?.sharers.holder ?? creator);
      if (previous === holder && (seen === undefined || seen.has(part))) return part;
      seen?.add(part);
      const before = share?.sharers ?? creator;
      const sharers = extended.get(before) ?? withHolder(share?.sharers ?? withHolder(undefined, previous), holder);
      extended.set(before, sharers);
      if (share !== undefined) share.sharers = sharers;
      else this.#shares.set(part, (share = { sharers, reference: isMutable(part) ? new Weak(part) : undefined }));
      const mayReturn = previous !== holder && (previous.mayRevive === true || isAlive(previous));
      if (mayReturn && share.reference !== undefined) (previous.taken ??= []).push(share.reference);
      found.push([part, previous]);
      return part;
    };
    const results = values.map((value) => visit(value, giver));
    for (const [container, previous] of found) {
      const formOf = (part: unknown): unknown => visit(part, previous);
      if ([...childrenOf(container)].every((part) => Object.is(formOf(part), part))) continue;
      for (const [key, part] of contentOf(container)) put(container, key, formOf(part));
      if (isCollection(container)) replaceKeys(container, formOf);
    }
    return results;
  }

  /**
   * Tests for a frozen container that holds state in an outdated form, which only a view of it can replace.
   *
   * @param current The frozen containers that have passed this test.
   */
  #needsView(root: object, current: Set<object>): boolean {
    if (!isFixed(root) || current.has(root)) return false;
    const found = new Set([root]);
    for (const container of found) {
      for (const child of [...childrenOf(container)].filter(isContainer)) {
        if (this.exposer.isState(child)) {
          if (this.exposer.expose(child) !== child) return true;
        } else if (isFixed(child) && !current.has(child)) found.add(child);
      }
    }
    for (const container of found) current.add(container);
    return false;
  }
}

function withHolder(sharers: Sharers | undefined, holder: SuspendedActivation): Sharers {
  const older = findOther(sharers, holder);
  if (older === undefined || older.credit > 0) return { holder, older, credit: (older?.credit ?? MIN_CREDIT) - 1 };
  const alive = listAlive(older).filter((sharer) => sharer !== holder);
  const credit = alive.length + MIN_CREDIT;
  const rest = alive.reduceRight<Sharers | undefined>(
    (list, sharer) => ({ holder: sharer, older: list, credit }),
    undefined,
  );
  return { holder, older: rest, credit };
}

/** Skips to the newest living holder other than `own`. */
function findOther(sharers: Sharers | undefined, own: SuspendedActivation): Sharers | undefined {
  let next = sharers;
  while (next !== undefined && (next.holder === own || !isAlive(next.holder))) next = next.older;
  return next;
}

function listAlive(sharers: Sharers | undefined): readonly SuspendedActivation[] {
  const all = new Set<SuspendedActivation>();
  for (let next = sharers; next !== undefined; next = next.older) all.add(next.holder);
  return [...all].filter(isAlive);
}
