/**
 * Tracks messages that are sent as one fragment per partition. Such a message exists once its last fragment is sent.
 */
import type { DeployedInstance, Message } from "../../../runtime/index.ts";
import type { LogicalMessage } from "./run.ts";

export interface SealedSend {
  /** By partition. */
  readonly fragments: Map<number, Message>;
  /** Defined once every partition has sent its fragment. */
  message: LogicalMessage | undefined;
}

export class SealedSends {
  readonly #sends = new Map<string, SealedSend>();

  /** Records a fragment, and returns the send that it belongs to. */
  add(outgoing: Message, origin: DeployedInstance): SealedSend {
    const name = nameOf(outgoing, origin);
    const known = this.#sends.get(name);
    const partition = outgoing.fragment?.partition ?? 0;
    // A second fragment from the same partition begins a separate message.
    const send =
      known === undefined || known.fragments.has(partition) ? { fragments: new Map(), message: undefined } : known;
    send.fragments.set(partition, outgoing);
    this.#sends.set(name, send);
    return send;
  }

  /** Returns the fragments in partition order, or undefined if some are missing. */
  complete(send: SealedSend): readonly Message[] | undefined {
    const fragments = [...send.fragments].sort(([a], [b]) => a - b).map(([, outgoing]) => outgoing);
    if (fragments.length < (fragments[0]?.fragment?.partitions ?? 1)) return undefined;
    return fragments;
  }
}

function nameOf({ destination, handler, fragment }: Message, { node, component }: DeployedInstance): string {
  const { epoch, round, ordinal, by } = fragment ?? { epoch: 0, round: 0, ordinal: 0, by: "" };
  return [node.number, component, epoch, round, by, ordinal, destination.number, handler].map(String).join(" ");
}
