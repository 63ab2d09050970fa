/**
 * The coordinator's side of loans. A loan is one round of the barrier: each partition freezes and votes with copies, the
 * handler runs here, and its changes are the decision. The input would not do, because after a crash some partitions
 * have moved on. A handler that reaches beyond its copies is abandoned, and the frozen partitions vote again with more.
 *
 * τ is the instant at which the handler runs to its end, when every partition is frozen.
 *
 * - Conflict order: any other activation ran before its partition voted, or runs after the commit. A partition takes
 *   part in no other round in between (partitionGate.ts).
 * - Causal and external order: the message arrived before τ, and no output leaves until the decision is stable.
 * - Channel order: a partition that is frozen, or has escalated a message, keeps its queue in order.
 */
import type { BorrowingHost, CoordinationContext, LoanInput } from "../../kernel/parts/participant.ts";
import { locateField } from "../../kernel/routing/fieldPaths.ts";
import type { LoanExtent } from "../../kernel/routing/routingTable.ts";
import type { DeployedComponent } from "../../kernel/system/deployment.ts";
import { describeError } from "../../kernel/system/errors.ts";
import { printLogical } from "../../kernel/wire/address.ts";
import { decodePayload } from "../../kernel/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../kernel/wire/codec/payloadEncoder.ts";
import { BorrowedState, type Lending, type Need } from "./borrowedState.ts";
import { depthOf, namesOf, requireWithinLimit } from "./messages.ts";
import type { Extent, Lent, LoanCommit, LoanRequest, LoanVote } from "./messages.ts";
import type { Graph } from "./objectGraph.ts";
import { isObject } from "../../kernel/wire/codec/plainData.ts";

/** Asking for one more entry takes about as long as copying this many. */
const ENTRIES_PER_TRIP = 64;
const MIN_TRIPS = 3;
const MAX_TRIPS = 256;

/** The coordinator's actions. Both are called in an activation. */
interface Rounds {
  ask(kind: "lend" | "widen", request: LoanRequest): void;
  /** @param commits The encoded {@link LoanCommit} of each partition. */
  decide(round: number, commits: readonly Uint8Array[]): void;
}

interface Loan {
  readonly round: number;
  readonly input: LoanInput;
  /** The partition that has escalated the message. */
  readonly waiting: number | undefined;
  extents: readonly Extent[];
  votes: LoanVote[];
  trips: number;
}

export class Borrower {
  readonly #context: CoordinationContext;
  readonly #component: DeployedComponent;
  readonly #rounds: Rounds;
  readonly #lending: Lending;
  readonly #loans = new Map<number, Loan>();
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

  begin(round: number, input: LoanInput, waiting?: number): void {
    const { route, loans } = this.#component;
    const extents = Object.entries(loans.get(input.handler) ?? {}).map(([field, extent]): Extent => {
      const isWhole = extent === "whole" || depthOf(route, field) === 0;
      return { field, keys: isWhole ? [] : listKeys(extent, input), others: isWhole ? "all" : "nothing" };
    });
    this.#loans.set(round, { round, input, waiting, extents, votes: [], trips: 0 });
    this.#rounds.ask("lend", { round, extents });
  }

  vote(vote: LoanVote): void {
    this.#loans.get(vote.round)?.votes.push(vote);
  }

  /** Runs the handler of a round that has all of its votes. It must be called between activations. */
  proceed(round: number): void {
    const loan = this.#loans.get(round);
    if (loan?.votes.length !== this.#component.partitions) return;
    const { input } = loan;
    const votes = loan.votes.splice(0).sort((a, b) => a.partition - b.partition);
    const unchecked = this.#component.route.unchecked?.[input.handler] ?? [];
    this.#unchecked = unchecked.filter((field) => loan.extents.every((extent) => extent.field !== field));
    let lent: readonly Lent[] = [];
    this.#host?.run(input, {
      prepare: () =>
        this.#explaining(input, () => {
          lent = decodeVotes(votes);
          this.#state = new BorrowedState(this.#lending, loan.extents, lent, this.#host?.storage);
        }),
      isAbandoned: () => this.#state?.need !== undefined,
      conclude: (isSuspended) => this.#explaining(input, () => this.#conclude(loan, isSuspended)),
    });
    const need = this.#state?.need;
    this.#state = undefined;
    if (!this.#loans.has(round)) return;
    this.#context.run(input.handler, () => {
      if (need === undefined) this.#decide(loan, this.#encodeCommits(loan, []));
      else this.#widen(loan, need, sizeOf(lent, need.field));
    });
  }

  #conclude(loan: Loan, isSuspended: boolean): void {
    const state = this.#state;
    if (state === undefined) return;
    if (state.fault !== undefined) throw state.fault;
    if (isSuspended) throw new TypeError("it waits for a promise, a reply or a timer");
    const commits = this.#encodeCommits(loan, state.packChanges());
    requireWithinLimit(commits);
    this.#decide(loan, commits);
  }

  #encodeCommits({ waiting }: Loan, changes: readonly (readonly Graph[])[]): readonly Uint8Array[] {
    return Array.from({ length: this.#component.partitions }, (_, partition) =>
      encodePayload({ changes: changes[partition] ?? [], endsEscalation: partition === waiting } satisfies LoanCommit),
    );
  }

  #decide({ round }: Loan, commits: readonly Uint8Array[]): void {
    this.#loans.delete(round);
    this.#rounds.decide(round, commits);
  }

  /** Asks for single entries until those trips have cost as much as the whole field would. */
  #widen(loan: Loan, need: Need, size: number): void {
    const isNested = depthOf(this.#component.route, need.field) > 1;
    const widen = (extent: Extent): Extent => {
      if ("others" in need) return { ...extent, others: isNested ? "all" : need.others };
      // Each trip repeats the list of keys, if there is one.
      const affordable = extent.others === "keys" ? 0 : Math.min(size / ENTRIES_PER_TRIP, MAX_TRIPS);
      if (loan.trips < MIN_TRIPS + affordable) return { ...extent, keys: [...extent.keys, need.key] };
      return { ...extent, others: "all" };
    };
    loan.extents = loan.extents.map((extent) => (extent.field === need.field ? widen(extent) : extent));
    loan.trips++;
    this.#rounds.ask("widen", { round: loan.round, extents: loan.extents });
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

function listKeys(extent: LoanExtent, { payload, from }: LoanInput): readonly unknown[] {
  if (typeof extent !== "function") return [];
  try {
    return [...extent(decodePayload(payload) as never, from)].filter((key) => Object(key) !== key);
  } catch {
    return []; // The handler may test the message before it computes a key.
  }
}

function decodeVotes(votes: readonly LoanVote[]): readonly Lent[] {
  const parts = votes.map(({ lent }) => {
    if (isObject(lent)) return lent;
    throw new TypeError(lent);
  });
  requireWithinLimit(parts);
  return parts.map((part) => decodePayload(part) as Lent);
}

function sizeOf(lent: readonly Lent[], field: string): number {
  return lent.reduce((sum, { sizes }) => sum + (sizes[field] ?? 0), 0);
}
