/** Chooses the incomplete handshake that makes room for a new one. */

export interface Contender {
  readonly host: string | undefined;
  /** A peer is `answered` once it has sent a valid opening of TLS, which needs no certificate. */
  readonly stage: "silent" | "answered" | "certified";
}

/**
 * Returns the oldest handshake of the busiest host in the most crowded stage, so that a flood displaces only itself.
 * Always choosing a silent one would let replayed openings displace every peer before its first byte.
 *
 * @param contenders Oldest first.
 */
export function chooseDisplaced<T extends Contender>(contenders: readonly T[]): T | undefined {
  const crowded = largestGroup(contenders, ({ stage }) => stage);
  return largestGroup(crowded, ({ host }) => host)[0];
}

export function largestGroup<T>(members: readonly T[], groupOf: (member: T) => unknown): readonly T[] {
  const groups = Map.groupBy(members, groupOf);
  const most = Math.max(...groups.values().map(({ length }) => length));
  return members.filter((member) => groups.get(groupOf(member))?.length === most);
}
