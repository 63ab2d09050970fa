/**
 * Names the handlers that a coordinator and its partitions use on their ordered channels. These names cannot collide
 * with a protocol's handlers. The coordinated message itself uses its ordinary handler name.
 */

/**
 * The control messages of the barrier.
 *
 * - `prepare`: the coordinator asks a partition to handle nothing until this round's message arrives.
 * - `vote`: the partition confirms that it is frozen.
 * - `release`: the coordinator has retransmitted all decisions of earlier incarnations, so a restarted partition may
 *   begin to handle messages.
 */
export type CoordinationKind = "prepare" | "vote" | "release";

const PREFIX = "#";

/** @param component The partitioned component, not its coordinator. */
export function coordinationHandler(kind: CoordinationKind, component: string): string {
  return `${PREFIX}${kind} ${component}`;
}

/** Returns the kind of a coordination handler, or undefined for a protocol's handler. */
export function coordinationKind(handler: string): CoordinationKind | undefined {
  if (!handler.startsWith(PREFIX)) return undefined;
  return handler.slice(PREFIX.length).split(" ", 1)[0] as CoordinationKind;
}
