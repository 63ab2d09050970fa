/**
 * The receiving side of logged forwards; see state/loggedForwards.ts. It stores their number with their effects. After a
 * start it runs only the forwards that the sender repeats, skips those that its log has, and then opens its gate.
 */
import type { CoordinationContext, Participant } from "../../../host/interfaces/participant.ts";
import { type ChangeListener, FieldSlot } from "../../../state/changes.ts";
import { APPLIED, type ForwardBlock, forwardsIn, type LoggedForward } from "../../../state/loggedForwards.ts";
import type { RecordState } from "../../../state/runtimeState.ts";
import type { Method } from "../../../system/componentObject.ts";
import type { Message } from "../../../wire/message.ts";
import { coordinationHandler } from "../../../wire/reservedHandlers.ts";
import { PartitionGate } from "../barriers/partitionGate.ts";

export class ForwardCount implements Participant, RecordState {
  /** The forwards of this incarnation follow the release in their stream. */
  readonly gate = new PartitionGate<Message>({
    kindOf: ({ stream }) => (stream === undefined ? "message" : "order"),
    stopped: true,
    bytesOf: ({ size }) => size,
  });
  readonly methods: ReadonlyMap<string, Method>;
  readonly slot = new FieldSlot(APPLIED, 0);
  readonly ofRecords = this;
  readonly allowsBursts = true;
  /** A restart would repeat a forward that has stopped the instance. */
  readonly undoesFaults = true;
  readonly #context: CoordinationContext;
  #applied = 0;
  /** True while the activations are those of logged forwards. */
  #counts = false;
  /** The repeated forwards that the log lacks, oldest last. */
  #missing: LoggedForward[] = [];

  constructor(context: CoordinationContext) {
    const { component } = context.instance;
    this.#context = context;
    this.methods = new Map<string, Method>([
      [coordinationHandler("repeat", component), (block) => this.#takeBlock(block as ForwardBlock)],
      [coordinationHandler("release", component), (sent) => this.#release(sent as number)],
    ]);
  }

  get isStopped(): boolean {
    return this.gate.isStopped;
  }

  recover(): void {
    this.#applied = this.slot.value as number;
  }

  begin({ handler }: Message): void {
    this.#counts = this.#context.role.handlers.get(handler)?.logged === true;
  }

  end(): void {
    this.#counts = false;
  }

  get due(): number | undefined {
    return this.#missing.at(-1)?.number;
  }

  advance(): void {
    const forward = this.#missing.pop();
    if (forward === undefined) return;
    this.#counts = true;
    this.#context.runSilently(forward.handler, forward.from, forward.payload);
    this.#counts = false;
  }

  /** A forward that has failed counts too, because it would fail again. */
  endActivation(): void {
    if (this.#counts) this.#applied++;
  }

  endRecord(): boolean {
    const hasChanged = this.slot.value !== this.#applied;
    this.slot.value = this.#applied;
    return hasChanged;
  }

  report(to: ChangeListener): void {
    to.field(this.slot);
  }

  /** Returns immediately, because the sender tracks the pending forwards. */
  settle(done: () => void): void {
    done();
  }

  /** A log that lacks earlier forwards must stay behind, so that the release exposes it. */
  #takeBlock(block: ForwardBlock): void {
    const [first] = block;
    if (first <= this.#applied + 1)
      this.#missing = forwardsIn(block)
        .slice(this.#applied + 1 - first)
        .reverse();
  }

  #release(sent: number): void {
    if (this.#applied === sent) return this.gate.release();
    this.#context.onDisagreement(
      `has applied ${String(this.#applied)} forwards, but their sender has logged ${String(sent)}`,
    );
  }
}
