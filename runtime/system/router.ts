/**
 * Chooses the instance that receives a message. Hosts and applications share these rules.
 *
 *     plan(Leader, { collector: { moves: ["voted"], by: "id", into: 3 } });
 *     leader.voted({ id: "b1" }); // to the partition of `collector` that the hash of "b1" selects
 *     leader.propose(ballot);     // to `main`, which has only one
 *
 * A route without a key goes to the first partition, unless it rotates or leads to a front: the sender then spreads its
 * messages over all.
 */
import { partitionOfMessage } from "../wire/routing/partitionOf.ts";
import type { DeployedInstance, LogicalAddress } from "../wire/address.ts";
import type { DeployedHandler } from "./deployment.ts";
import type { ReferencedNode } from "./targets.ts";
import { followPath } from "../wire/routing/fieldPaths.ts";

/** Consecutive Fibonacci numbers, of which the larger is prime. */
const GOLDEN_RATIO = { step: 144, period: 233 };

export class Router {
  readonly #sender: DeployedInstance;
  /** The next partition of each component to which messages rotate, by the number of its first instance. */
  readonly #turns = new Map<number, number>();

  constructor(sender: DeployedInstance) {
    this.#sender = sender;
  }

  /**
   * Returns undefined if the target does not exist.
   *
   * @param isFragment The fragments of a message must meet, so they do not rotate.
   */
  destinationOf(
    target: Pick<ReferencedNode, "instances">,
    { component, key, rotates, onward }: DeployedHandler,
    payload: unknown,
    from: LogicalAddress,
    isFragment = false,
  ): DeployedInstance | undefined {
    const partitions = target.instances[component];
    if (partitions === undefined || partitions.length === 1) return partitions?.[0];
    if (key !== undefined) return partitions[partitionOfMessage(key, payload, from, partitions.length)];
    if (onward !== undefined) return partitions[this.#scatter(partitions)];
    return partitions[rotates === true && !isFragment ? this.#rotate(partitions) : 0];
  }

  /**
   * Spreads messages evenly, also every n-th one. In plain turns, a leader that alternates between a block and a vote
   * would send all blocks to one of two fronts.
   */
  #scatter(partitions: readonly DeployedInstance[]): number {
    const { step, period } = GOLDEN_RATIO;
    const position = (Math.abs(this.#rotate(partitions, period)) * step) % period;
    return Math.floor((position * partitions.length) / period);
  }

  /** Takes the next of a component's partitions. Senders begin at different ones. */
  #rotate(partitions: readonly DeployedInstance[], period = partitions.length): number {
    const component = partitions[0]?.number ?? 0;
    const turn = (this.#turns.get(component) ?? this.#sender.number) % period;
    this.#turns.set(component, turn + 1);
    return turn;
  }
}

export function findVariantProblem({ variant }: DeployedHandler, payload: unknown): string | undefined {
  if (variant === undefined || followPath(payload, variant.path) === variant.value) return undefined;
  return `payload.${variant.path.join(".")} names no variant`;
}
