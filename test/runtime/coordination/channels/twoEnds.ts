/** A sender and its receivers on a network that may drop, duplicate and reorder messages. */
import { ChannelReceiver, type Stamped } from "../../../../runtime/coordination/channels/channelReceiver.ts";
import { ChannelSender } from "../../../../runtime/coordination/channels/channelSender.ts";
import type { Acknowledgement, Stamp } from "../../../../runtime/kernel/wire/stamp.ts";
import type { Outgoing } from "../../../../runtime/kernel/wire/message.ts";
import type { DeployedInstance, DeployedNode } from "../../../../runtime/kernel/wire/address.ts";
import type { InternalChannel } from "../../../../runtime/kernel/routing/routingTable.ts";

const node: DeployedNode = { role: "Hub", id: "hub", number: 0 };

export function instance(number: number): DeployedInstance {
  return { role: "Hub", id: "hub", component: `part-${String(number)}`, partition: 0, number, node };
}

/** A message of an activation. `to` is an instance number, and 9 denotes an external node. */
export interface Sending {
  readonly to: number;
  readonly channel: InternalChannel | undefined;
  readonly bound: number | undefined;
}

export interface Activation {
  readonly ordinal: number;
  readonly messages: readonly Outgoing[];
  readonly suppressed: readonly Sending[];
}

export class TwoEnds {
  readonly left: { readonly message: Outgoing; readonly activation: number }[] = [];
  readonly sender = new ChannelSender(0, (messages, activation) => {
    for (const message of messages) {
      this.left.push({ message, activation });
      if (message.stamp !== undefined) this.forwards.push(message);
    }
  });
  readonly overflown: Stamp[] = [];
  readonly receivers = [1, 2].map(
    (number) => new ChannelReceiver(number, { onOverflow: (stamp) => this.overflown.push(stamp) }),
  );
  /** The messages in flight. A delivery may leave its message here to duplicate it. */
  forwards: Outgoing[] = [];
  acknowledgements: Acknowledgement[] = [];
  /** The forwards that each receiver applied, in order. */
  readonly applied: (readonly Outgoing[])[] = [[], []];
  /** Committed activations that wait for stable storage. */
  readonly unstable: Activation[] = [];
  readonly committed: Activation[] = [];
  readonly passed = new Set<number>();
  readonly sequences = new Map<string, number>();
  #ordinal = 0;

  activate(sendings: readonly Sending[]): Activation {
    const ordinal = ++this.#ordinal;
    const messages: Outgoing[] = [];
    const suppressed: Sending[] = [];
    for (const sending of sendings) {
      const message = this.#number(sending, ordinal);
      if (message === undefined) suppressed.push(sending);
      else messages.push(message);
    }
    const activation = { ordinal, messages, suppressed };
    this.committed.push(activation);
    this.unstable.push(activation);
    return activation;
  }

  /** Releases the oldest activation that waits for stable storage. */
  pass(): void {
    const activation = this.unstable.shift();
    if (activation === undefined) return;
    this.passed.add(activation.ordinal);
    this.sender.pass(activation.messages, activation.ordinal);
  }

  deliver(index: number, keep: boolean): void {
    const message = take(this.forwards, index, keep);
    if (message === undefined) return;
    const to = message.destination.number - 1;
    const applied = [...(this.applied[to] ?? [])];
    for (const next of this.receivers[to]?.accept(message as Stamped) ?? []) {
      applied.push(next as Outgoing);
      if (next.stamp !== undefined) this.receivers[to]?.applied(next.stamp);
    }
    this.applied[to] = applied;
  }

  endTurn(): void {
    for (const receiver of this.receivers) this.acknowledgements.push(...receiver.takeAcknowledgements());
  }

  deliverAcknowledgement(index: number, keep: boolean): void {
    const acknowledgement = take(this.acknowledgements, index, keep);
    if (acknowledgement !== undefined) this.sender.acknowledge(acknowledgement);
  }

  /** Simulates a reconnection. */
  reconnect(): void {
    this.forwards = [];
    this.acknowledgements = [];
    this.forwards.push(...this.sender.inFlight());
  }

  /** Runs without faults until quiescent. */
  heal(): void {
    while (this.unstable.length > 0) this.pass();
    for (let round = 0; this.sender.unacknowledged > 0; round++) {
      if (round > 100) throw new Error("The two ends do not come to rest.");
      this.reconnect();
      while (this.forwards.length > 0) this.deliver(0, false);
      this.endTurn();
      while (this.acknowledgements.length > 0) this.deliverAcknowledgement(0, false);
    }
  }

  /** Returns the sequence numbers that a receiver has applied on one stream. */
  appliedOn(to: number, channel: InternalChannel): readonly number[] {
    return (this.applied[to - 1] ?? []).flatMap(({ stamp }) => (stamp?.channel === channel ? [stamp.sequence] : []));
  }

  #number({ to, channel, bound }: Sending, ordinal: number): Outgoing | undefined {
    const message: Outgoing = {
      destination: instance(to),
      handler: "raise",
      from: node,
      payload: new Uint8Array(),
      internal: channel !== undefined,
    };
    return this.sender.number([{ ...message, channel, bound }], ordinal)[0];
  }
}

function take<T>(list: T[], index: number, keep: boolean): T | undefined {
  if (list.length === 0) return undefined;
  const at = index % list.length;
  return keep ? list[at] : list.splice(at, 1)[0];
}
