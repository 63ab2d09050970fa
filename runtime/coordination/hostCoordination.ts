import type { DeployedInstance } from "../wire/address.ts";

/**
 * The coordination state that a host exposes to its driver, which is the node runtime or the simulator. The driver
 * must:
 *
 * 1. Call {@link HostCoordination.repeat} for each of a coordinator's `repeats`. Each call is an activation that
 *    retransmits the commit of an earlier incarnation's round, and belongs to the protocol's activation of that round.
 * 2. Run the start handlers once {@link HostCoordination.isStopped} is false. Durable partitions start frozen. Their
 *    coordinator releases them from the runtime's start handler `#release …`, which belongs to no activation of the
 *    protocol. Timers do not fire on a frozen host: a periodic timer may skip a tick, and a one-shot timer fires later.
 * 3. Pass each arrival through `channels.accept`, and the result to `deliver`. After each delivery, deliver the result
 *    of `channels.takeWoken` before any other message. A frozen host queues its other arrivals in `channels.stopped`.
 *
 * Prepare, vote and commit are internal forwards of the activation whose message or timer reached the coordinator. Each
 * carries its `round`.
 *
 * The ends of a logged channel need the same from their driver. The sender acts as a coordinator whose rounds are its logged
 * forwards, and the receiver starts frozen like a durable partition.
 */
export interface HostCoordination {
  /** The partitions whose votes a coordinator needs. */
  readonly voters?: readonly DeployedInstance[];
  /** True while the partition is frozen, and handles only its coordinator's messages. */
  readonly isStopped: boolean;
  /** The rounds of earlier incarnations that a coordinator must retransmit, in order. */
  readonly repeats: readonly number[];
  /** Retransmits one of {@link repeats} in a separate activation. */
  repeat(round: number): void;
  /**
   * The number of rounds that all incarnations of a coordinator have decided. An activation that increments it has
   * decided the round of that number, and has logged the decision if the component is durable.
   */
  readonly decided: number;
}
