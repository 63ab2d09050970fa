/**
 * Divides the messages of an activation that every partition runs, so that the node sends each once. With `pvalues`
 * partitioned and `ballot` replicated:
 *
 * ```ts
 * from.rejected({ ballot: this.ballot });         // The same everywhere, so only the first partition sends it.
 * from.promise({ pvalues: [...this.pvalues] });   // Sealed: each sends a fragment, and the receiver merges them.
 * for (const [, entry] of this.pvalues) entry.client.retry({}); // Each sends those of its own entries.
 * ```
 */
import { APPLICATION_PORT } from "../../../../decorators/conventions.ts";
import type { CoordinationContext } from "../../../host/interfaces/participant.ts";
import type { Sending, SendPolicy } from "../../../host/interfaces/step.ts";
import type { ReplicatedSendRoute } from "../../../wire/routing/routingTable.ts";
import type { DeployedHandler } from "../../../system/deployment.ts";

const SEND_WHOLE: Sending = { leaves: true };

/** An activation has one reply. A partition that has failed may have counted fewer messages than the others. */
const REPLY_ORDINAL = 1;

/**
 * @param round A number of the activation on which all partitions agree.
 * @returns undefined if this partition sends all of its messages whole.
 */
export function createSendPolicy(
  context: CoordinationContext,
  partitions: number,
  handler: DeployedHandler,
  round: number,
): SendPolicy | undefined {
  if (partitions === 1 || handler.replicated?.perEntry === true) return undefined;
  const { partition } = context.instance;
  const sends = (handler.broadcast ?? handler.replicated)?.sends;
  let sealedMessages = 0;
  const share = (send: ReplicatedSendRoute | undefined, ordinal?: number): Sending => {
    if (send === "each") return SEND_WHOLE;
    if (send === undefined) return { leaves: partition === 0 };
    const position = { epoch: context.incarnation(), round, ordinal: ordinal ?? ++sealedMessages };
    return { leaves: true, fragment: { ...position, partition, partitions, by: handler.name } };
  };
  return {
    // Each partition logs for itself, and a round may emit or call a handle only once for each entry.
    ofMessage: (role, message) => (role === APPLICATION_PORT ? SEND_WHOLE : share(sends?.[`${role}.${message}`])),
    // A rejection is a fragment too, because one partition alone may be unable to send its share.
    ofReply: () => share(sends?.["reply"], REPLY_ORDINAL),
  };
}
