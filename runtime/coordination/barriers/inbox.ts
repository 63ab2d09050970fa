/**
 * The receiving end of logged channels (outbox.ts). It logs the number of each forward in the same record as its
 * effects, and skips a forward that an earlier incarnation has applied. After a start it handles nothing else until
 * every sender has repeated its logged forwards, so no message finds an interrupted activation half applied.
 */
import type { Method } from "../../kernel/system/componentObject.ts";
import { FieldSlot } from "../../kernel/state/changes.ts";
import { type RuntimeState, LOGGED, senderName } from "../../kernel/state/runtimeState.ts";
import type { DeployedInstance } from "../../kernel/wire/address.ts";
import type { Incoming } from "../../kernel/wire/message.ts";
import { coordinationHandler, coordinationKind } from "../../kernel/wire/reservedHandlers.ts";
import type { Release } from "./outbox.ts";
import type { CoordinationContext, Participant } from "../../kernel/parts/participant.ts";
import { PartitionGate, type Arrival } from "./partitionGate.ts";

const nothing: Method = () => undefined;

export class Inbox implements Participant {
  readonly gate = new PartitionGate<Incoming>({
    kindOf: (message) => this.#classify(message),
    stopped: true,
    bytesOf: ({ payload }) => payload.length,
  });
  readonly methods: ReadonlyMap<string, Method>;
  readonly own: readonly RuntimeState[];
  /** The names of the senders, by instance number. */
  readonly #names: ReadonlyMap<number, string>;
  /** The senders whose release has not arrived. Their forwards are repeats. */
  readonly #repeating: Set<number>;
  #unreleased: number;
  readonly #applied = new FieldSlot(LOGGED.applied, {});
  /** The sender whose number the next record must hold. */
  #changed: string | undefined;

  constructor({ instance, onDisagreement }: CoordinationContext, senders: readonly DeployedInstance[]) {
    this.#names = new Map(senders.map((sender) => [sender.number, senderName(sender)]));
    this.#repeating = new Set(this.#names.keys());
    this.#unreleased = senders.length;
    const release = (payload: unknown): void => {
      const { sender, sent } = payload as Release;
      const applied = this.#numbers[sender] ?? 0;
      // The sender would reuse numbers, and its new forwards would be skipped.
      if (applied > sent)
        onDisagreement(`has applied ${String(applied)} forwards of ${sender}, which has sent ${String(sent)}`);
      else if (--this.#unreleased === 0) this.gate.release();
    };
    this.methods = new Map([[coordinationHandler("release", instance.component), release]]);
    this.own = [
      {
        slot: this.#applied,
        report: (to) => {
          if (this.#changed !== undefined) to.entry(this.#numbers, this.#changed);
        },
        written: () => {
          this.#changed = undefined;
        },
      },
    ];
  }

  get isStopped(): boolean {
    return this.gate.isStopped;
  }

  /** A forward that fails counts as applied, as it does on any ordered channel. */
  begin({ round, stamp }: Incoming, method: Method): Method {
    const sender = stamp && this.#names.get(stamp.sender);
    if (round === undefined || sender === undefined) return method;
    if (round <= (this.#numbers[sender] ?? 0)) return nothing;
    this.#numbers[sender] = round;
    this.#changed = sender;
    return method;
  }

  settle(done: () => void): void {
    done();
  }

  /** The gate sees each forward in its sender's order, and before the forwards ahead of it have been handled. */
  #classify({ handler, stamp }: Incoming): Arrival {
    if (stamp === undefined || !this.#repeating.has(stamp.sender)) return "message";
    if (coordinationKind(handler) === "release") this.#repeating.delete(stamp.sender);
    return "order";
  }

  get #numbers(): Record<string, number> {
    return this.#applied.value as Record<string, number>;
  }
}
