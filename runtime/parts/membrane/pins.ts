/** A *pin* records the form in which continuations know a container of the state, and which of them may hold it. */
import { isAlive, leaderOf, Weak, type SuspendedActivation } from "../async/holders.ts";
import { isDate } from "../../wire/codec/dates.ts";

export interface Pin {
  /** The object by which continuations know the container, which may be the container itself. */
  view: object;
  /** Refers to the container in the lists of all holders. */
  reference?: WeakRef<object>;
  /** Oldest first. It may repeat a holder, and list dead ones. */
  holders: SuspendedActivation[];
  /**
   * The length at which `holders` is pruned. Every pending timer may hold one record, so most changes must not visit
   * them all.
   */
  limit: number;
  /** The holders that know the container itself and are no longer listed, but may revive. */
  dormant?: WeakSet<SuspendedActivation>;
  /**
   * The only holder, while it may use the container unwatched. Otherwise a loop would compare all its results in each
   * iteration.
   */
  owner?: SuspendedActivation | undefined;
}

export const MIN_LIMIT = 8;

/** Also forgets dead holders. Only a commit may do that, because a rollback revives the holder of a cleared timer. */
export function addHolders(pin: Pin, added: readonly SuspendedActivation[]): void {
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
export function retire(pin: Pin, holders: readonly SuspendedActivation[]): void {
  for (const holder of holders) if (holder.mayRevive === true) (pin.dormant ??= new WeakSet()).add(holder);
}

/** Makes some holders watch a container when they resume. */
export function list(container: object, pin: Pin | undefined, holders: readonly SuspendedActivation[]): void {
  if (holders.length === 0) return;
  const cannotChange = !ArrayBuffer.isView(container) && !isDate(container) && Object.isFrozen(container);
  if (cannotChange) return;
  const reference = pin === undefined ? new Weak(container) : (pin.reference ??= new Weak(container));
  for (const holder of holders) leaderOf(holder).held.push(reference);
}
