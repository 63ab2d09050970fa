/**
 * Orders the inputs that all partitions of a component must apply. Each input is one round of two-phase commit. This is
 * a pure state machine, without network or storage.
 *
 * An input gets the next round number, and every partition is asked to vote. A partition that has voted is frozen until
 * the coordinator's commit arrives. Once all have voted, all are frozen, and the input is decided. Partitions receive
 * rounds and vote in order, so inputs are decided in round order although many may be in flight.
 */
import { Queue } from "../../../wire/queue.ts";

export interface DecidedRound<Input> {
  readonly round: number;
  readonly input: Input;
}

interface Ballot<Input> {
  readonly round: number;
  readonly input: Input;
  readonly missing: Set<number>;
}

export class Coordinator<Input> {
  readonly #partitions: number;
  /** The undecided rounds, in order. */
  readonly #open = new Queue<Ballot<Input>>();
  #last: number;

  /** @param decided The number of rounds that earlier incarnations decided. */
  constructor(partitions: number, decided = 0) {
    this.#partitions = partitions;
    this.#last = decided;
  }

  /** The number of inputs that wait for votes. */
  get inFlight(): number {
    return this.#open.size;
  }

  /** The number of inputs decided by all incarnations. */
  get decided(): number {
    return this.#last - this.#open.size;
  }

  /** Starts a round for an input, and returns its number. The caller must ask every partition to vote. */
  begin(input: Input): number {
    const round = ++this.#last;
    this.#open.push({
      round,
      input,
      missing: new Set(Array.from({ length: this.#partitions }, (_, partition) => partition)),
    });
    return round;
  }

  /**
   * Records a partition's vote, and returns the decision if that vote was the last. The caller must then send the
   * decision to every partition. Voting is idempotent.
   *
   * @throws Error when the round does not exist, or would be decided before an earlier one.
   */
  vote(round: number, partition: number): DecidedRound<Input> | undefined {
    if (round <= this.decided) return undefined;
    const first = this.#open.at(0);
    const ballot = this.#open.at(round - (first?.round ?? round));
    if (ballot === undefined)
      throw new Error(`Received a vote for round ${String(round)}, but there is no such round.`);
    ballot.missing.delete(partition);
    if (ballot.missing.size > 0) return undefined;
    if (ballot !== first)
      throw new Error(`Round ${String(round)} would be decided before round ${String(first?.round)}.`);
    this.#open.delete(ballot);
    return { round, input: ballot.input };
  }
}
