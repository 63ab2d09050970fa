/** The news that a link has lost messages. */
import type { DeployedInstance } from "./address.ts";

/** The end of a link. Messages that were on their way, in either direction, may be lost. */
export interface Reset {
  /** The instances of the peer. */
  readonly instances: readonly DeployedInstance[];
  /** `disconnected` means that one end has given up the link, as a server does with a slow client. */
  readonly reason: "restarted" | "disconnected";
  /** The ids of the requests that have not left, and wait for the next link. */
  readonly unsent: ReadonlySet<string | undefined>;
}

/** Words a reset for the error of a call. */
export function describeReset({ reason }: Reset): string {
  return reason === "restarted" ? "the node restarted" : "the link to the node was cut off";
}
