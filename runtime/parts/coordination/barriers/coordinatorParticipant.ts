/** Connects a {@link Coordinator} to its host: handles inputs and votes, sends forwards, and logs decisions. */
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import type { Method } from "../../../system/componentObject.ts";
import type { Message, ReplyAddress } from "../../../wire/message.ts";
import type { Cause } from "../../../wire/cause.ts";
import type { RuntimeState } from "../../../state/runtimeState.ts";
import { NodeReference } from "../../../system/references.ts";
import { printInstance, type DeployedInstance, type DeployedNode } from "../../../wire/address.ts";
import type { BorrowingHost, CoordinationContext, Participant } from "../../../host/interfaces/participant.ts";
import type { InstanceEvent } from "../../../host/interfaces/instanceEvent.ts";
import { forLog } from "../../../wire/codec/copyPayload.ts";
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import { Borrower } from "../loans/borrower.ts";
import type { Loan } from "../loans/loanRound.ts";
import { splitIntoPieces } from "../loans/pieces.ts";
import type { Escalation, LoanVote } from "../loans/messages.ts";
import { Coordinator, type DecidedRound } from "./coordinator.ts";
import { coordinationHandler, coordinationKind } from "../../../wire/reservedHandlers.ts";
import { Queue } from "../../../wire/queue.ts";
import { WrittenEntries } from "./writtenEntries.ts";

/** A message, the firing of a timer, whose payload is `undefined`, or the commits of a loan. */
interface Input {
  readonly handler: string;
  readonly from: DeployedNode;
  readonly payload: Uint8Array;
  /** Present on a request. The log omits it, so a round that is repeated after a crash does not reply twice. */
  readonly ask?: ReplyAddress | undefined;
  readonly cause?: Cause | undefined;
  /** The time of the decision, if the handler reads the clock. */
  readonly clock?: number | undefined;
}

type Call = Pick<Input, "ask" | "cause">;

export class CoordinatorParticipant implements Participant {
  readonly methods: ReadonlyMap<string, Method>;
  readonly startHandlers: readonly string[];
  readonly own: readonly RuntimeState[];
  readonly passesOn = true;
  readonly isStopped = false;
  repeats: readonly number[] = [];
  readonly #context: CoordinationContext;
  readonly voters: readonly DeployedInstance[];
  /** The name of the coordinated component. */
  readonly #component: string;
  readonly #written = new WrittenEntries();
  readonly #borrower: Borrower | undefined;
  #coordinator: Coordinator<Input>;
  /** The oldest undecided loan, and the inputs behind it. The partitions must see those in this order. */
  readonly #waiting = new Queue<Loan | DecidedRound<Input>>(({ input }) => input.payload.length);
  /** The periodic handlers that have a loan in that queue. */
  readonly #ticking = new Set<string>();
  /** Commits have consecutive numbers of their own, because a loan that changes nothing has no commit. */
  committed = 0;
  /** The last round that each partition has stored. A decision stays in the log until all have. */
  readonly #stable: number[];
  /** No earlier round is in the log. */
  #oldest = 1;
  /** Set once the coordinator has stopped accepting inputs. */
  #onSettled: (() => void) | undefined;

  /** @param component The index of the coordinated component within the role. */
  constructor(context: CoordinationContext, component: number) {
    const { role, instance } = context;
    this.#context = context;
    const coordinated = role.components[component] ?? fail(instance, "the coordinated component does not exist");
    const { name, durable, loans } = coordinated;
    this.#component = name;
    if (loans.size > 0) {
      this.#borrower = new Borrower(context, coordinated, {
        ask: (kind, request) => this.#broadcast(coordinationHandler(kind, name), encodePayload(request), request.round),
        decide: (round, commits) => this.#decideLoan(round, commits),
        resume: (round, end) => this.#broadcast(coordinationHandler("resume", name), encodePayload(end), round),
      });
    }
    this.voters = role.instances.get(instance.id)?.[component] ?? [];
    this.#coordinator = new Coordinator(this.voters.length);
    this.#stable = this.voters.map(() => 0);
    const inputs = [...role.handlers.values()].filter(({ replicated }) => replicated?.component === component);
    const release = coordinationHandler("release", name);
    this.methods = new Map<string, Method>([
      ...inputs.map(({ name: handler }): [string, Method] => [handler, this.#input(handler)]),
      ...[...loans.keys()].map((handler): [string, Method] => [handler, this.#input(handler)]),
      [coordinationHandler("escalate", name), this.#escalated()],
      [coordinationHandler("vote", name), (payload) => this.#vote(payload as Vote | LoanVote)],
      [release, () => this.#release(release)],
    ]);
    const isDurable = durable.length > 0;
    this.own = isDurable ? this.#written.states : [];
    this.startHandlers = isDurable ? [release] : [];
  }

  get decided(): number {
    return this.#coordinator.decided;
  }

  get begun(): number {
    return this.decided + this.#coordinator.inFlight;
  }

  /** The weight of the inputs that wait, which exerts back-pressure on clients. */
  get backlog(): number {
    return this.#waiting.weight;
  }

  get due(): number | undefined {
    return this.#borrower?.awaitsVotes === false ? this.#waiting.at(0)?.round : undefined;
  }

  advance(): void {
    const oldest = this.#waiting.at(0);
    if (oldest === undefined) return;
    if (!("extents" in oldest)) {
      this.#waiting.delete(oldest);
      this.#context.run(oldest.input.handler, () => this.#prepare(oldest));
    } else if (this.#borrower?.advance(oldest, this.#laterLoans()) === true) {
      this.#waiting.delete(oldest);
      this.#ticking.delete(oldest.input.handler);
      oldest.input.cause?.release();
      this.#checkSettled();
    }
  }

  *#laterLoans(): Iterable<Loan> {
    for (let index = 1; ; index++) {
      const next = this.#waiting.at(index);
      if (next === undefined || !("extents" in next)) return;
      yield next;
    }
  }

  attach(host: BorrowingHost): void {
    this.#borrower?.attach(host);
  }

  recover(): void {
    // `inspectData` has checked that every partition has applied a decision whose sender or handler is gone.
    for (const [round] of this.#written.entries) if (this.#inputOf(round) === undefined) this.#written.drop(round);
    this.repeats = this.#written.entries.map(([round]) => round).sort((a, b) => a - b);
    this.#oldest = this.repeats[0] ?? this.#written.last + 1;
    this.#coordinator = new Coordinator(this.voters.length, this.#written.last);
    this.committed = this.#written.last;
  }

  #inputOf(round: number): Input | undefined {
    const written = this.#written.get(round);
    if (written === undefined) return undefined;
    const [handler, role, id, payload, clock] = written;
    const from = this.#context.find({ role, id });
    return from !== undefined && this.methods.has(handler) ? { handler, from, payload, clock } : undefined;
  }

  repeat(round: number): void {
    const input = this.#inputOf(round) ?? fail(this.#context.instance, `round ${String(round)} is no longer stored`);
    this.#context.run(input.handler, () => this.#commit({ round, input }));
  }

  acknowledged({ handler, round, destination }: Message): void {
    const isCommit = (coordinationKind(handler) ?? "commit") === "commit";
    if (round === undefined || this.own.length === 0 || !isCommit) return;
    this.#stable[destination.partition] = Math.max(round, this.#stable[destination.partition] ?? 0);
    const everywhere = Math.min(...this.#stable);
    while (this.#oldest <= everywhere) this.#written.drop(this.#oldest++);
    this.#checkSettled();
  }

  settle(done: () => void): void {
    this.#onSettled = done;
    this.#checkSettled();
  }

  #release(handler: string): void {
    const release: Release = { round: this.committed, recoveries: this.#context.recoveries().length };
    this.#broadcast(handler, encodePayload(release), undefined);
  }

  #checkSettled(): void {
    const done = this.#onSettled;
    if (done === undefined) return;
    if (this.own.length > 0 && this.#coordinator.inFlight + this.#written.entries.length > 0) return;
    this.#onSettled = () => undefined;
    // Removals normally share the record of the next decision. None will follow, so an empty activation writes them.
    if (this.#written.flush()) this.#context.run(coordinationHandler("release", this.#component), () => undefined);
    done();
  }

  /** An input takes the address of its reply and its cause along, so that the partitions can answer it. */
  begin(message: Message, event: InstanceEvent): void {
    event.method = this.#methodFor(message, event.method);
  }

  #methodFor(message: Message, method: Method): Method {
    const { handler, ask, cause } = message;
    if (coordinationKind(handler) === "escalate") return this.#escalated(message);
    const isBare = ask === undefined && cause === undefined;
    return isBare || coordinationKind(handler) !== undefined ? method : this.#input(handler, message);
  }

  #escalated(call?: Call): Method {
    return (escalation, from) => {
      const { handler, payload, partition } = escalation as Escalation;
      this.#input(handler, call, partition).call(this, payload, from);
    };
  }

  /** @param escalatedBy The partition that has escalated the message. */
  #input(handler: string, { ask, cause }: Call = {}, escalatedBy?: number): Method {
    return (payload, from) => {
      // A sweep of a large collection may take longer than its period. As in the original, its ticks do not pile up.
      if (this.#onSettled !== undefined || this.#ticking.has(handler)) return;
      const sender = from === undefined ? this.#context.instance.node : NodeReference.targetOf(from).node;
      const input: Input = {
        handler,
        from: sender ?? this.#context.instance.node,
        payload: payload instanceof Uint8Array ? new Uint8Array(payload) : encodePayload(undefined),
        ask,
        cause: cause?.hold(),
      };
      const round = this.#coordinator.begin(input);
      const isLoan = this.#context.role.handlers.get(handler)?.replicated === undefined;
      if (isLoan && from === undefined) this.#ticking.add(handler);
      if (isLoan) this.#waiting.push({ round, input, escalatedBy, extents: this.#borrower?.extentsOf(input) ?? [] });
      else if (this.#waiting.size > 0) this.#waiting.push({ round, input });
      else this.#prepare({ round, input });
    };
  }

  #prepare({ round, input }: DecidedRound<Input>): void {
    // The release has told the partitions to stay frozen for a recovery handler.
    if (this.#context.role.timers.get(input.handler)?.trigger.kind === "recover")
      for (const { partition } of this.voters) this.#vote({ round, partition });
    else this.#broadcast(coordinationHandler("prepare", this.#component), encodePayload({ round }), round);
  }

  #vote(vote: Vote | LoanVote): void {
    if ("lent" in vote) return this.#borrower?.vote(vote);
    const decided = this.#coordinator.vote(vote.round, vote.partition);
    if (decided !== undefined) this.#decide(decided.input);
  }

  #decideLoan(round: number, commits: readonly Uint8Array[] | undefined): void {
    for (const { partition } of this.voters) this.#coordinator.vote(round, partition);
    if (commits === undefined) return this.#context.onDecided();
    const handler = coordinationHandler("commit", this.#component);
    this.#context.logsLoan();
    this.#decide({ handler, from: this.#context.instance.node, payload: encodePayload(commits).slice() });
  }

  #decide(decided: Input): void {
    const round = ++this.committed;
    const { handler, from, payload } = decided;
    const readsClock = this.#context.role.handlers.get(handler)?.replicated?.readsClock === true;
    const clock = readsClock ? this.#context.readClock() : undefined;
    const input = { ...decided, clock };
    if (this.own.length > 0) {
      const written = [handler, from.role, from.id, forLog(payload)] as const;
      this.#written.add(round, clock === undefined ? [...written] : [...written, clock]);
    }
    this.#context.onDecided();
    this.#commit({ round, input });
  }

  #commit({ round, input }: DecidedRound<Input>): void {
    const { handler, from, payload, clock } = input;
    if (clock !== undefined && this.#context.role.handlers.get(handler)?.replicated?.readsClock === true)
      this.#broadcast(coordinationHandler("clock", this.#component), encodePayload({ clock }), round);
    if (coordinationKind(handler) === "commit") this.#commitLoan(round, decodePayload(payload) as Uint8Array[]);
    else this.#broadcast(handler, payload, round, from, input);
    input.cause?.release();
  }

  /** Sends each partition its changes. The commit has the last piece, so that one activation applies them all. */
  #commitLoan(round: number, commits: readonly Uint8Array[]): void {
    const { instance, forward } = this.#context;
    for (const destination of this.voters) {
      const pieces = splitIntoPieces(commits[destination.partition] ?? new Uint8Array());
      for (const [index, piece] of pieces.entries()) {
        const handler = coordinationHandler(index === pieces.length - 1 ? "commit" : "piece", this.#component);
        forward({ destination, handler, from: instance.node, payload: encodePayload(piece), round });
      }
    }
  }

  #broadcast(
    handler: string,
    payload: Uint8Array,
    round: number | undefined,
    from: DeployedNode = this.#context.instance.node,
    { ask, cause }: Call = {},
  ): void {
    for (const destination of this.voters) {
      const call = { ...(ask && { ask }), ...(cause && { cause: cause.hold() }) };
      this.#context.forward({ destination, handler, from, payload, round, ...call });
    }
  }
}

export interface Release {
  readonly round: number;
  /** The number of rounds that follow without a prepare, one for each recovery handler. */
  readonly recoveries: number;
}

export interface Vote {
  readonly round: number;
  readonly partition: number;
}

function fail(instance: DeployedInstance, reason: string): never {
  throw new Error(`${printInstance(instance)}: ${reason}.`);
}
