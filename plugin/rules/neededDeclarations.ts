/**
 * Compares the reorderings that messageOrder.ts has found with the plan's `network`, and lists what that lacks.
 *
 * With `by: "id"`, two `counted` take different paths only if their ids differ, so this is accepted with
 * `{ unordered: "Log.counted", unlessSame: "id" }`:
 *
 *     @On() add(m: { id: string }) { this.log.counted({ id: m.id, by: m.user }); }
 *
 * It is refused with `unlessSame: "by"`, because two messages with equal `by` may still take different paths.
 */
import { keyPathsOf, type Equalities } from "../analysis/paths/commutation.ts";
import { productOf, type NamedMessage } from "../analysis/paths/messages.ts";
import { covers, printMessageType, type UnorderedMessages, type UnorderedPair } from "../model/unorderedMessages.ts";

/** Two places in the code whose messages may change places, although their order may matter. */
export interface Reordering<Cause> {
  /** Lists the messages that each place may send or receive. */
  readonly messages: () => readonly [readonly NamedMessage[], readonly NamedMessage[]];
  /** Yields nothing if the equalities keep the two in order. */
  readonly causesGiven: (equalities: Equalities) => Generator<Cause>;
}

/** A reordering of two named messages that no entry permits. */
export interface Undeclared<Cause> {
  readonly pair: readonly [NamedMessage, NamedMessage];
  readonly cause: Cause;
  /** Yields `cause` and all others. */
  readonly causes: () => Generator<Cause>;
  /** Tests whether the two keep their order if they also agree in these columns. */
  readonly isKeptBy: (columns: readonly string[]) => boolean;
}

/** Two messages must keep their order only if no entry permits otherwise, so they agree in the columns of all entries. */
export function* undeclaredOf<Cause>(
  { messages, causesGiven }: Reordering<Cause>,
  declared: readonly UnorderedMessages[],
): Generator<Undeclared<Cause>> {
  const [unconditional] = causesGiven([]);
  if (unconditional === undefined) return;
  const pairs = productOf(...messages());
  if (pairs.length === 0) throw new Error("Two messages that may change places have no names.");
  for (const pair of pairs) {
    const entries = declared.filter((entry) => covers(entry, ...pair));
    if (entries.some(({ unlessSame }) => unlessSame === undefined)) continue;
    const same = entries.flatMap(({ unlessSame = [] }) => unlessSame);
    const causesWith = (columns: readonly string[]): Generator<Cause> =>
      causesGiven([...same, ...columns].map((column) => [pair[0].valueOf(column), pair[1].valueOf(column)]));
    const [cause] = same.length === 0 ? [unconditional] : causesWith([]);
    if (cause === undefined) continue;
    yield {
      pair,
      cause,
      causes: () => causesWith([]),
      isKeptBy: (columns) => causesWith(columns).next().done === true,
    };
  }
}

/** Finds, for each pair of names, a minimal set of columns that keeps the order at all of its places, if there is one. */
export function narrowestPairs<Cause>(
  all: readonly Undeclared<Cause>[],
): ReadonlyMap<Undeclared<Cause>, UnorderedPair> {
  const namesOf = ({ pair }: Undeclared<Cause>): UnorderedPair["names"] => {
    const [a, b] = [printMessageType(pair[0]), printMessageType(pair[1])];
    return a < b ? [a, b] : [b, a];
  };
  const needed = new Map<Undeclared<Cause>, UnorderedPair>();
  for (const places of Map.groupBy(all, (place) => namesOf(place).join()).values()) {
    const [first] = places;
    if (first === undefined) continue;
    const suffice = (columns: readonly string[]): boolean => places.every(({ isKeptBy }) => isKeptBy(columns));
    const [a, b] = first.pair;
    const common = keyPathsOf(a.handler).filter((column) => keyPathsOf(b.handler).includes(column));
    let key = common.length > 0 && suffice(common) ? common : [];
    for (const column of key.toReversed()) {
      const fewer = key.filter((other) => other !== column);
      if (suffice(fewer)) key = fewer;
    }
    const pair = { names: namesOf(first), key };
    for (const place of places) needed.set(place, pair);
  }
  return needed;
}
