/** Connects a partition of a coordinated component to its host. */
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import type { DeployedComponent, DeployedHandler } from "../../../system/deployment.ts";
import type { Method } from "../../../system/componentObject.ts";
import { type ChangeListener, FieldSlot } from "../../../state/changes.ts";
import type { Message } from "../../../wire/message.ts";
import type { RuntimeState } from "../../../state/runtimeState.ts";
import { printInstance, type DeployedInstance, type LogicalAddress } from "../../../wire/address.ts";
import type { CoordinationContext, ConfirmedLevel, Participant } from "../../../host/interfaces/participant.ts";
import type { StepOutcome } from "../../../host/interfaces/step.ts";
import type { InstanceEvent } from "../../../host/interfaces/instanceEvent.ts";
import { createSendPolicy } from "./sendPolicy.ts";
import type { Release, Vote } from "./coordinatorParticipant.ts";
import { Lender } from "../loans/lender.ts";
import type { Escalation, LoanEnd, LoanRequest, LoanVote } from "../loans/messages.ts";
import { REPORT_DEFECT } from "../../../host/ownershipError.ts";
import { HandledLevels } from "./levels.ts";
import { PartitionGate, type ArrivalKind } from "./partitionGate.ts";
import { coordinationHandler, coordinationKind } from "../../../wire/reservedHandlers.ts";
import { containerOf } from "../../../../decorators/lattice.ts";

const nothing: Method = () => undefined;

export class PartitionParticipant implements Participant {
  readonly gate: PartitionGate<Message>;
  readonly methods: ReadonlyMap<string, Method>;
  readonly own: readonly RuntimeState[];
  readonly undoesFaults: boolean;
  readonly #context: CoordinationContext;
  readonly #partitions: number;
  readonly #coordinator: DeployedInstance;
  readonly #levels: HandledLevels;
  /** The last applied round. It is logged in the same record as that round's writes. */
  readonly #round = new FieldSlot("#round", 0);
  #writtenRound = 0;
  /** The reading for the next commit. Both arrive on one ordered channel. */
  #clock: number | undefined;
  /** The pieces that precede the commit of a loan. */
  #pieces: Uint8Array[] = [];

  /** @param coordinator The index of the coordinator's component within the role. */
  constructor(context: CoordinationContext, component: DeployedComponent, coordinator: number) {
    const { name, durable, partitions, loans } = component;
    const { role, instance } = context;
    const destination = role.instances.get(instance.id)?.[coordinator]?.[0];
    if (destination === undefined) throw new Error(`${printInstance(instance)} has no coordinator.`);
    this.#context = context;
    this.#partitions = partitions;
    this.#coordinator = destination;
    const handlers = [...role.handlers.values()].filter((handler) => loans.has(handler.name));
    this.#levels = new HandledLevels(handlers, context.peek);
    const isDurable = durable.length > 0;
    this.gate = new PartitionGate({
      kindOf: arrivalOf,
      stopped: isDurable,
      escalates: loans.size > 0,
      bytesOf: ({ size }) => size,
    });
    this.own = isDurable ? [this.#ownRound] : [];
    this.undoesFaults = isDurable;
    this.methods = new Map<string, Method>([
      [coordinationHandler("prepare", name), (payload) => this.#vote((payload as { round: number }).round)],
      ...(loans.size > 0 ? this.#loanMethods(new Lender(context, component)) : []),
      [
        coordinationHandler("clock", name),
        (payload) => {
          this.#clock = (payload as { clock: number }).clock;
        },
      ],
      [coordinationHandler("release", name), (payload) => this.#release(payload as Release)],
    ]);
  }

  get isStopped(): boolean {
    return this.gate.isStopped;
  }

  marksFor(sender: LogicalAddress): readonly ConfirmedLevel[] {
    return this.#levels.marksFor(sender);
  }

  refusalOf(message: Message): string | undefined {
    const { instance } = this.#context;
    const isDirect = message.round === undefined && this.#replicatedHandler(message) !== undefined;
    return isDirect ? `${printInstance(instance)} accepts it only from its coordinator` : undefined;
  }

  /**
   * Skips a commit that an earlier incarnation has applied. A handler that
   * fails does so on every partition, so its round still counts as applied, and is logged.
   */
  begin(message: Message, event: InstanceEvent): void {
    const { round } = message;
    const handler = round === undefined ? undefined : this.#replicatedHandler(message);
    if (handler === undefined || round === undefined) {
      event.method = this.#levels.observe(message.handler, event.method);
      return;
    }
    const clock = this.#clock;
    this.#clock = undefined;
    // A log that lacks earlier rounds must stay behind, so that the release exposes it.
    const lacksEarlierRounds = this.own.length > 0 && round > this.#last + 1;
    if (round <= this.#last || lacksEarlierRounds) {
      event.method = nothing;
      return;
    }
    this.#round.value = round;
    event.sendPolicy = createSendPolicy(this.#context, this.#partitions, handler, round);
    event.method = this.#commitMethod(handler, event.method, clock);
  }

  /** @param clock The coordinator's reading of `Date.now()`, if the handler uses one. */
  #commitMethod(handler: DeployedHandler, method: Method, clock: number | undefined): Method {
    const isRepeat = !this.gate.isReleased;
    if (isRepeat && handler.replicated?.repeats === false) return nothing;
    const { setClock, dropTimers } = this.#context;
    return function (this: object, ...args) {
      if (clock !== undefined) setClock(clock);
      try {
        return method.apply(this, args);
      } finally {
        // The round took effect before the crash, in which the original has lost its volatile state.
        if (isRepeat) {
          dropTimers();
          for (const field of handler.replicated?.clears ?? []) empty(this, field);
        }
      }
    };
  }

  end(message: Message, outcome: StepOutcome): void {
    const isFailure = outcome === "threw" || outcome === "undone";
    if (outcome === "abandoned") this.#escalate(message);
    if (message.round === undefined) {
      if (!isFailure) this.#levels.record(message.from, message.handler);
      return;
    }
    const fallen = this.#levels.findFallenField();
    if (fallen !== undefined) return this.#stop(`${fallen} has fallen, although senders rely on its growth`);
    if (this.#replicatedHandler(message) === undefined) return;
    const { instance, crash } = this.#context;
    this.#pieces = [];
    // A round of loans may have any number of commits, and ends with a message of its own.
    if (coordinationKind(message.handler) !== "commit") this.gate.applied();
    else if (isFailure)
      crash(new Error(`${printInstance(instance)} has stopped, because it cannot store the changes of a loan.`));
  }

  /** Passes on a message whose activation this partition has abandoned. */
  #escalate({ handler, from: sender, payload, ask, cause }: Message): void {
    const { instance, find, forward, run } = this.#context;
    if (this.#levels.isCovered(handler))
      return this.#stop(`${handler} has escalated, although its level rules that out`);
    const message = {
      destination: this.#coordinator,
      handler: coordinationHandler("escalate", instance.component),
      from: find(sender) ?? instance.node,
      payload: encodePayload({ handler, payload, partition: instance.partition } satisfies Escalation),
      ...(ask && { ask }),
      ...(cause && { cause: cause.hold() }),
    };
    this.gate.isEscalating = true;
    run(message.handler, () => forward(message));
  }

  #stop(problem: string): void {
    const { instance, crash } = this.#context;
    crash(new Error(`${printInstance(instance)} has stopped, because ${problem}. ${REPORT_DEFECT}`));
  }

  /** Returns immediately, because the coordinator tracks the pending rounds. */
  settle(done: () => void): void {
    done();
  }

  #replicatedHandler({ handler }: Message): DeployedHandler | undefined {
    const deployed = this.#context.role.handlers.get(handler);
    return deployed?.replicated === undefined ? undefined : deployed;
  }

  #loanMethods(lender: Lender): readonly (readonly [string, Method])[] {
    const { instance, logsLoan } = this.#context;
    const vote = this.#vote.bind(this);
    const addPiece = (piece: unknown): readonly Uint8Array[] => {
      this.#pieces.push(piece as Uint8Array);
      return this.#pieces;
    };
    const resume = (end: unknown): void => {
      if ((end as LoanEnd).escalators.includes(instance.partition)) this.gate.isEscalating = false;
      this.gate.applied();
    };
    function lend(this: object, payload: unknown): void {
      const { round, extents } = payload as LoanRequest;
      const pieces = lender.lend(this, extents);
      for (const [index, lent] of pieces.entries()) vote(round, { lent, isLast: index === pieces.length - 1 });
    }
    function commit(this: object, lastPiece: unknown): void {
      logsLoan();
      lender.apply(this, addPiece(lastPiece));
    }
    return [
      [coordinationHandler("lend", instance.component), lend],
      [coordinationHandler("widen", instance.component), lend],
      [coordinationHandler("piece", instance.component), (piece) => void addPiece(piece)],
      [coordinationHandler("commit", instance.component), commit],
      [coordinationHandler("resume", instance.component), resume],
    ];
  }

  #vote(round: number, copies?: Pick<LoanVote, "lent" | "isLast">): void {
    const { instance, forward } = this.#context;
    const [destination, handler] = [this.#coordinator, coordinationHandler("vote", instance.component)];
    // The vote passes the gate. A round that is repeated after a crash thus finds the entries that it found the first time,
    // and a loan reveals no entry that a crash could undo.
    const vote: Vote | LoanVote = { round, partition: instance.partition, ...copies };
    forward({ destination, handler, from: instance.node, payload: encodePayload(vote), round });
  }

  /**
   * Serves only at the coordinator's round. At any other, the replicated fields could differ from those of the other
   * partitions.
   */
  #release({ round, recoveries }: Release): void {
    if (this.#last === round) this.gate.release(recoveries);
    else {
      this.#context.onDisagreement(
        `has applied ${String(this.#last)} rounds, but its coordinator has decided ${String(round)}`,
      );
    }
  }

  get #last(): number {
    return this.#round.value as number;
  }

  readonly #ownRound: RuntimeState = {
    slot: this.#round,
    report: (to: ChangeListener) => {
      if (this.#last !== this.#writtenRound) to.field(this.#round);
    },
    written: () => {
      this.#writtenRound = this.#last;
    },
  };
}

function empty(instance: object, field: string): void {
  const value = field.split(".").reduce((holder, name) => Reflect.get(holder, name) as object, instance);
  const collection = containerOf(value) as object;
  if (collection instanceof Map || collection instanceof Set) collection.clear();
  else for (const name of Object.keys(collection)) Reflect.deleteProperty(collection, name);
}

function arrivalOf({ handler, round }: Message): ArrivalKind {
  const kind = coordinationKind(handler);
  if (kind === "prepare") return "prepare";
  if (kind === "lend") return "loan";
  return kind !== undefined || round !== undefined ? "order" : "message";
}
