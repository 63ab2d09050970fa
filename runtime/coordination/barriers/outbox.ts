/**
 * The sending end of a logged channel, which lets one activation write durable state in two components. A forward
 * enters the sender's log in the same record as its activation's writes, and stays there until the receiver has stored
 * its effects. After a restart the sender repeats these forwards, and then releases the receiver (inbox.ts).
 */
import type { Method } from "../../kernel/system/componentObject.ts";
import { type RuntimeState, LOGGED, type WrittenForward, senderName } from "../../kernel/state/runtimeState.ts";
import { printInstance, type DeployedInstance } from "../../kernel/wire/address.ts";
import { encodePayload } from "../../kernel/wire/codec/payloadEncoder.ts";
import type { Outgoing } from "../../kernel/wire/message.ts";
import { coordinationHandler } from "../../kernel/wire/reservedHandlers.ts";
import type { CoordinationContext, Participant } from "../../kernel/parts/participant.ts";
import { WrittenEntries } from "./writtenEntries.ts";

/** Tells the receiver that a sender has repeated its logged forwards, and the last number that it has used. */
export interface Release {
  readonly sender: string;
  readonly sent: number;
}

export class Outbox implements Participant {
  readonly methods: ReadonlyMap<string, Method>;
  readonly startHandlers: readonly string[];
  readonly own: readonly RuntimeState[];
  readonly isStopped = false;
  readonly #context: CoordinationContext;
  readonly #receiver: DeployedInstance;
  readonly #written = new WrittenEntries<WrittenForward>(LOGGED.forwards, LOGGED.sent);
  /** The forwards of earlier incarnations, by number. */
  readonly #earlier = new Map<number, Outgoing>();
  /** The last number that belongs to a committed activation. */
  #committed = 0;
  #onSettled: (() => void) | undefined;

  /** @param receiver The index of the receiving component within the role. */
  constructor(context: CoordinationContext, receiver: number) {
    const { role, instance } = context;
    const destination = role.instances.get(instance.id)?.[receiver]?.[0];
    if (destination === undefined) throw new Error(`${printInstance(instance)} has no receiver for its forwards.`);
    this.#context = context;
    this.#receiver = destination;
    this.own = this.#written.states;
    const handler = coordinationHandler("release", destination.component);
    const release = (): void => {
      const payload = encodePayload({ sender: senderName(instance), sent: this.#written.last } satisfies Release);
      context.forward({ destination, handler, from: instance.node, payload, internal: true }, "acknowledged");
    };
    this.methods = new Map([[handler, release]]);
    this.startHandlers = [handler];
  }

  get decided(): number {
    return this.#written.last;
  }

  get repeats(): readonly number[] {
    return [...this.#earlier.keys()];
  }

  recover(): void {
    const { role, find } = this.#context;
    this.#committed = this.#written.last;
    for (const [round, [handler, senderRole, id, payload]] of this.#written.entries.toSorted(([a], [b]) => a - b)) {
      const from = find({ role: senderRole, id });
      // `inspectData` has checked that the receiver has applied a forward whose sender or handler is gone.
      if (from === undefined || role.handlers.get(handler)?.logged === undefined) this.#written.drop(round);
      else this.#earlier.set(round, { destination: this.#receiver, handler, from, payload, internal: true, round });
    }
  }

  repeat(round: number): void {
    const forward = this.#earlier.get(round);
    if (forward !== undefined) this.#context.run(forward.handler, () => this.#context.forward(forward, "acknowledged"));
  }

  /**
   * Numbers a forward of the running activation, and logs it.
   *
   * @param stamp Returns undefined if the channel suppresses the forward.
   */
  log(message: Outgoing, type: string, stamp: (numbered: Outgoing) => Outgoing | undefined): Outgoing | undefined {
    const { handler, from, payload } = message;
    const round = this.#written.last + 1;
    const stamped = stamp({ ...message, round });
    if (stamped !== undefined) this.#written.add(round, [handler, from.role, from.id, payload.slice(), type]);
    return stamped;
  }

  commit(): void {
    this.#committed = this.#written.last;
  }

  rollback(): void {
    this.#written.truncate(this.#committed);
  }

  acknowledged({ round }: Outgoing): void {
    if (round === undefined) return;
    this.#written.drop(round);
    if (round === this.#written.last) this.#onSettled?.();
  }

  /** Waits for the forwards so far. The instance keeps accepting messages. */
  settle(done: () => void): void {
    if (this.#written.entries.length === 0) done();
    else this.#onSettled = done;
  }
}
