/**
 * The coordinator's side of loans. In a round of the barrier, each partition freezes and votes with copies. The handlers
 * of the waiting loans then run here in turn, and the changes of each are a decision. The input would not do, because
 * after a crash some partitions have moved on. A handler that reaches beyond the copies is abandoned, and the frozen
 * partitions vote again with more.
 *
 * τ is the instant at which a handler runs to its end, when every partition is frozen.
 *
 * - Conflict order: any other activation ran before its partition voted, or runs after the round. A partition takes
 *   part in no other round in between, and the copies receive the changes of each loan before the next one runs.
 * - Causal and external order: the message arrived before τ, and its output leaves afterwards.
 * - Channel order: loans run in the order of their arrival. A partition that is frozen, or has escalated a message,
 *   keeps its queue in order.
 *
 * A loan that changes nothing is not logged. Its output reveals only the votes, which have waited for the partitions'
 * logs, and the earlier decisions of its round, for which all later output of the coordinator waits.
 */
import type { BorrowingHost, CoordinationContext, LoanInput } from "../../../host/interfaces/participant.ts";
import { locateField } from "../../../wire/routing/fieldPaths.ts";
import type { RoutedLoanExtent } from "../../../wire/routing/routingTable.ts";
import type { DeployedComponent } from "../../../system/deployment.ts";
import { describeError } from "../../../system/errors.ts";
import { printLogical } from "../../../wire/address.ts";
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import { BorrowedState, type Lending, type Need } from "./borrowedState.ts";
import { LoanRound, type Loan } from "./loanRound.ts";
import { depthOf, namesOf, type Extent, type LoanEnd, type LoanRequest, type LoanVote } from "./messages.ts";
import { countBytes } from "./pieces.ts";

/** Asking for one more entry takes about as long as copying this many. */
const ENTRIES_PER_TRIP = 64;
const MIN_TRIPS = 3;
const MAX_TRIPS = 256;

/** A partition could not refuse the changes, so they must fit its record of a loan with room to spare. */
const MAX_LOGGED_BYTES = 2 ** 30;

/** The coordinator's actions. All are called in an activation. */
interface Rounds {
  ask(kind: "lend" | "widen", request: LoanRequest): void;
  /** @param commits The encoded `LoanChanges` of each partition, unless nothing has changed. */
  decide(round: number, commits: readonly Uint8Array[] | undefined): void;
  resume(round: number, end: LoanEnd): void;
}

export class Borrower {
  readonly #context: CoordinationContext;
  readonly #component: DeployedComponent;
  readonly #rounds: Rounds;
  readonly #lending: Lending;
  #round: LoanRound | undefined;
  #host: BorrowingHost | undefined;
  #state: BorrowedState | undefined;
  /** The fields outside the running loan that its handler only logs or counts in. */
  #unchecked: readonly string[] = [];

  constructor(context: CoordinationContext, component: DeployedComponent, rounds: Rounds) {
    const { route } = component;
    this.#context = context;
    this.#component = component;
    this.#rounds = rounds;
    this.#lending = { route, names: namesOf(context, component) };
  }

  /** Redirects the mutable fields of the host's object to the running loan. */
  attach(host: BorrowingHost): void {
    const { state = {}, replicates = [] } = this.#component.route;
    this.#host = host;
    const located = [...Object.keys(state), ...replicates].map(
      (field) => [field, ...locateField(host.object, field)] as const,
    );
    for (const [field, holder, name] of located) {
      let local: unknown = Reflect.get(holder, name);
      Object.defineProperty(holder, name, {
        get: () => (this.#unchecked.includes(field) ? local : this.#state?.read(field)),
        set: (value: unknown) => {
          if (this.#unchecked.includes(field)) local = value;
          else this.#state?.write(field, value);
        },
      });
    }
  }

  /** True while {@link advance} can do nothing. */
  get awaitsVotes(): boolean {
    return this.#round?.awaitsVotes === true;
  }

  /** Lists the state with which the loan of an input begins. */
  extentsOf(input: LoanInput): readonly Extent[] {
    const { route, loans } = this.#component;
    return Object.entries(loans.get(input.handler) ?? {}).map(([field, extent]): Extent => {
      const isPartitioned = depthOf(route, field) > 0;
      if (extent === "whole" || !isPartitioned) return { field, isPartitioned, keys: [], others: "all" };
      return { field, isPartitioned, keys: listKeys(extent, input), others: "nothing" };
    });
  }

  vote(vote: LoanVote): void {
    if (vote.round === this.#round?.number) this.#round.addVote(vote);
  }

  /**
   * Takes the next step of the oldest loan: asks for copies, or runs its handler. It must be called between activations.
   *
   * @param waiting The later loans, which may share a new round.
   * @returns true if the loan is over.
   */
  advance(loan: Loan, waiting: Iterable<Loan>): boolean {
    if (this.#round === undefined) {
      this.#round = new LoanRound(loan, waiting, this.#component.partitions);
      this.#ask("lend", this.#round, loan);
      return false;
    }
    const round = this.#round;
    if (round.failure !== undefined && round.isShared) {
      round.keepOnlyNext();
      this.#ask("widen", round, loan);
      return false;
    }
    const need = this.#run(round, loan);
    if (need !== undefined) {
      this.#widen(round, need);
      this.#ask("widen", round, loan);
      return false;
    }
    // After a fault, the activation has decided nothing.
    if (round.loans[0] === loan)
      this.#context.run(loan.input.handler, () => this.#finish(round, loan, undefined, round.continues(false)));
    return true;
  }

  #ask(kind: "lend" | "widen", round: LoanRound, { input }: Loan): void {
    round.expectVotes();
    this.#context.run(input.handler, () => this.#rounds.ask(kind, { round: round.number, extents: round.extents }));
  }

  /** Runs the handler, and returns what it lacked if it was abandoned. */
  #run(round: LoanRound, loan: Loan): Need | undefined {
    const { input } = loan;
    const isBorrowed = (field: string): boolean => loan.extents.some((extent) => extent.field === field);
    const extents = round.extents.filter(({ field }) => isBorrowed(field));
    this.#unchecked = (this.#component.route.unchecked?.[input.handler] ?? []).filter((field) => !isBorrowed(field));
    const host = this.#host;
    host?.run(input, {
      prepare: () =>
        this.#explaining(input, () => {
          this.#state = new BorrowedState(this.#lending, extents, round.copies(), host);
        }),
      isAbandoned: () => this.#state?.need !== undefined,
      conclude: (isSuspended) => this.#explaining(input, () => this.#conclude(round, loan, isSuspended)),
    });
    const need = this.#state?.need;
    this.#state = undefined;
    return need;
  }

  #conclude(round: LoanRound, loan: Loan, isSuspended: boolean): void {
    const state = this.#state;
    if (state === undefined) return;
    if (state.fault !== undefined) throw state.fault;
    if (isSuspended) throw new TypeError("it waits for a promise, a reply or a timer");
    const changes = state.packChanges();
    const commits = changes?.map((ofPartition) => encodePayload(ofPartition));
    if (this.#component.durable.length > 0 && countBytes(commits ?? []) > MAX_LOGGED_BYTES)
      throw new RangeError(`its changes exceed the ${String(MAX_LOGGED_BYTES)} bytes that one decision can log`);
    const continues = round.continues(changes !== undefined);
    if (continues && changes !== undefined) round.apply(changes, this.#lending.names);
    this.#finish(round, loan, commits, continues);
  }

  #finish(round: LoanRound, loan: Loan, commits: readonly Uint8Array[] | undefined, continues: boolean): void {
    round.shift();
    this.#rounds.decide(loan.round, commits);
    if (continues) return;
    this.#round = undefined;
    this.#rounds.resume(round.number, { escalators: round.escalators });
  }

  /** Asks for single entries until those trips have cost as much as the whole field would. */
  #widen(round: LoanRound, need: Need): void {
    const isNested = depthOf(this.#component.route, need.field) > 1;
    const widen = (extent: Extent): Extent => {
      if ("others" in need) return { ...extent, others: isNested ? "all" : need.others };
      // Each trip repeats the list of keys, if there is one.
      const affordable =
        extent.others === "keys" ? 0 : Math.min(round.sizeOf(need.field) / ENTRIES_PER_TRIP, MAX_TRIPS);
      if (round.trips < MIN_TRIPS + affordable) return { ...extent, keys: [...extent.keys, need.key] };
      return { ...extent, others: "all" };
    };
    round.extents = round.extents.map((extent) => (extent.field === need.field ? widen(extent) : extent));
    round.trips++;
  }

  #explaining({ handler }: LoanInput, step: () => void): void {
    try {
      step();
    } catch (cause) {
      const subject = `The loan of ${handler} at ${printLogical(this.#context.instance)}`;
      throw new Error(`${subject} has failed and changed nothing, because ${describeError(cause).message}.`, { cause });
    }
  }
}

function listKeys(extent: RoutedLoanExtent, { payload, from }: LoanInput): readonly unknown[] {
  if (typeof extent !== "function") return [];
  try {
    return [...extent(decodePayload(payload) as never, from)].filter((key) => Object(key) !== key);
  } catch {
    return []; // The handler may test the message before it computes a key.
  }
}
