/** The loans that share one freeze of the partitions, and the copies that the partitions have lent to them. */
import type { LoanInput } from "../../../host/interfaces/participant.ts";
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import type { Extent, Lent, LoanChanges, LoanVote } from "./messages.ts";
import { withChanges, type Names } from "./objectGraph.ts";
import { countBytes, joinPieces } from "./pieces.ts";

/** Each loan unpacks the copies of all, and keyed messages wait until the last has run. */
const MAX_LOANS = 16;
/** Larger copies are not worth unpacking for a loan that has not asked for them. */
const SMALL_BYTES = 64 * 1024;

export interface Loan {
  /** The number of its input at the coordinator. */
  readonly round: number;
  readonly input: LoanInput;
  /** The partition that has escalated the message. */
  readonly escalatedBy: number | undefined;
  /** The entries that the handler is expected to need. */
  readonly extents: readonly Extent[];
}

export class LoanRound {
  /** The first loan's number, which the requests and the votes carry. */
  readonly number: number;
  /** The loans that have yet to run, in the order of their arrival. */
  readonly loans: Loan[];
  /** The partitions that have escalated a loan which has run. */
  readonly escalators: number[] = [];
  extents: readonly Extent[];
  /** The number of times that the next loan has asked for more. */
  trips = 0;
  /** Why a partition could not lend its part. */
  failure: string | undefined;
  /** True if the extents are those of several loans. */
  isShared: boolean;
  readonly #partitions: number;
  #pieces: Uint8Array[][] = [];
  #missingVotes = 0;
  #bytes = 0;
  #lent: readonly Lent[] | undefined;

  /** @param waiting The loans behind the first, up to the next input that is no loan. */
  constructor(first: Loan, waiting: Iterable<Loan>, partitions: number) {
    this.number = first.round;
    this.loans = [first];
    this.#partitions = partitions;
    // The request lists the keys of all messages, and must fit one forward.
    let payloadBytes = first.input.payload.length;
    for (const loan of waiting) {
      payloadBytes += loan.input.payload.length;
      const fits = listsEntries(first.extents) ? haveOneHandler(first, loan) : !listsEntries(loan.extents);
      if (!fits || this.loans.length === MAX_LOANS || payloadBytes > SMALL_BYTES) break;
      this.loans.push(loan);
    }
    this.isShared = this.loans.length > 1;
    this.extents = uniteExtents(this.loans.flatMap(({ extents }) => extents));
  }

  get awaitsVotes(): boolean {
    return this.#missingVotes > 0;
  }

  /** Forgets the copies, because the partitions are about to be asked. */
  expectVotes(): void {
    this.#missingVotes = this.#partitions;
    this.#pieces = Array.from({ length: this.#partitions }, () => []);
    this.#lent = undefined;
    this.failure = undefined;
  }

  addVote({ partition, lent, isLast }: LoanVote): void {
    if (typeof lent === "string") this.failure = lent;
    else this.#pieces[partition]?.push(lent);
    if (isLast) this.#missingVotes--;
  }

  /**
   * Returns each partition's copies, with the changes of the earlier loans.
   *
   * @throws TypeError when a partition could not lend its part.
   */
  copies(): readonly Lent[] {
    if (this.failure !== undefined) throw new TypeError(this.failure);
    if (this.#lent === undefined) {
      this.#bytes = countBytes(this.#pieces.flat());
      this.#lent = this.#pieces.map((pieces) => decodePayload(joinPieces(pieces)) as Lent);
      this.#pieces = [];
    }
    return this.#lent;
  }

  /** Returns the number of entries that all partitions have in a field, whether they are lent or not. */
  sizeOf(field: string): number {
    return (this.#lent ?? []).reduce((sum, { sizes }) => sum + (sizes[field] ?? 0), 0);
  }

  /** Tests whether the copies should serve another loan after the running one. Otherwise that waits for a new round. */
  continues(hasChanged: boolean): boolean {
    const [running, next] = this.loans;
    if (running === undefined || next === undefined || this.#lent === undefined) return false;
    const isSmall = this.#bytes <= SMALL_BYTES && !listsEntries(this.extents);
    return isSmall || (!hasChanged && haveOneHandler(running, next));
  }

  /** Makes the copies equal to what the partitions would lend once they have stored the changes. */
  apply(changes: readonly LoanChanges[], names: Names): void {
    this.#lent = this.copies().map((lent, partition): Lent => {
      const { own, replicas } = changes[partition] ?? {};
      return {
        own: withChanges(lent.own, own, names),
        replicas: withChanges(lent.replicas, partition === 0 ? replicas : undefined, names),
        sizes: lent.sizes,
      };
    });
  }

  /** Removes the loan that has run. */
  shift(): void {
    const { escalatedBy } = this.loans.shift() ?? {};
    if (escalatedBy !== undefined) this.escalators.push(escalatedBy);
    this.trips = 0;
  }

  /** Leaves the later loans to another round, so that an entry which only they need cannot make the next one fail. */
  keepOnlyNext(): void {
    this.loans.length = 1;
    this.isShared = false;
    this.extents = this.loans[0]?.extents ?? [];
  }
}

function haveOneHandler(first: Loan, second: Loan): boolean {
  return first.input.handler === second.input.handler;
}

function listsEntries(extents: readonly Extent[]): boolean {
  return extents.some(({ isPartitioned, others }) => isPartitioned && others !== "nothing");
}

function uniteExtents(extents: readonly Extent[]): readonly Extent[] {
  const byField = new Map<string, Extent>();
  for (const extent of extents) {
    const earlier = byField.get(extent.field);
    // The loans of one round agree on `others`: they either have one handler, or list no entries.
    byField.set(extent.field, earlier === undefined ? extent : { ...earlier, keys: earlier.keys.concat(extent.keys) });
  }
  return [...byField.values()];
}
