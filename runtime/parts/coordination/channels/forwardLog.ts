/**
 * The sending side of logged forwards; see state/loggedForwards.ts. It copies them from the batch into the log record of
 * their activations, sends them again after a restart, and drops them once they are acknowledged.
 */
import type { CoordinationContext, Participant } from "../../../host/interfaces/participant.ts";
import { type ChangeListener, FieldSlot } from "../../../state/changes.ts";
import {
  BlockWriter,
  FORWARDS,
  streamName,
  type StoredStream,
  type StoredStreams,
} from "../../../state/loggedForwards.ts";
import type { RecordState } from "../../../state/runtimeState.ts";
import type { Method } from "../../../system/componentObject.ts";
import type { DeployedComponent } from "../../../system/deployment.ts";
import type { DeployedInstance } from "../../../wire/address.ts";
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import type { Message } from "../../../wire/message.ts";
import { coordinationHandler, coordinationKind } from "../../../wire/reservedHandlers.ts";
import { PartitionGate } from "../barriers/partitionGate.ts";

/** The logged forwards to one instance. */
interface Stream {
  readonly receiver: DeployedInstance;
  readonly stored: StoredStream;
  readonly writer: BlockWriter;
  /** The last forward of earlier incarnations. */
  readonly recovered: number;
  /** The last forward that the receiver has on stable storage, as far as this incarnation knows. */
  stable: number;
  /** The keys of the blocks that the next record adds and removes. */
  added: readonly number[];
  dropped: readonly number[];
}

export class ForwardLog implements Participant, RecordState {
  /** Closes when the process settles, so that no input adds a forward. */
  readonly gate = new PartitionGate<Message>({ kindOf: () => "message", stopped: false });
  readonly methods: ReadonlyMap<string, Method>;
  readonly startHandlers: readonly string[];
  readonly slot: FieldSlot;
  readonly ofRecords = this;
  readonly allowsBursts = true;
  readonly #context: CoordinationContext;
  readonly #receivers: readonly DeployedInstance[];
  readonly #logged: ReadonlySet<string>;
  #streams: readonly Stream[] = [];
  /** By the number of the receiver. */
  readonly #byReceiver: (Stream | undefined)[] = [];
  #hasNew = false;
  #onSettled: (() => void) | undefined;

  constructor(context: CoordinationContext, receivers: readonly DeployedComponent[]) {
    const { role, instance } = context;
    const names = receivers.map(({ name }) => name);
    const release = coordinationHandler("release", names[0] ?? "");
    this.#context = context;
    this.#receivers = (role.instances.get(instance.id) ?? [])
      .flat()
      .filter(({ component }) => names.includes(component));
    this.#logged = new Set([...role.handlers.values()].filter(({ logged }) => logged).map(({ name }) => name));
    this.slot = new FieldSlot(
      FORWARDS,
      new Map(this.#receivers.map((receiver) => [streamName(receiver), { sent: 0, blocks: new Map() }])),
    );
    this.methods = new Map([[release, () => this.repeatAll()]]);
    this.startHandlers = [release];
  }

  get isStopped(): boolean {
    return this.gate.isStopped;
  }

  recover(): void {
    this.#streams = this.#receivers.map((receiver) => {
      const stored = (this.slot.value as StoredStreams).get(streamName(receiver));
      if (stored === undefined)
        throw new Error(`The log has no forwards to ${streamName(receiver)}. Run riven migrate.`);
      const writer = new BlockWriter(stored.sent);
      const stream = { receiver, stored, writer, recovered: stored.sent, stable: 0, added: [], dropped: [] };
      return (this.#byReceiver[receiver.number] = stream);
    });
  }

  /** Sends the blocks as they are. Only the receiver knows which of their forwards it has applied. */
  repeatAll(): void {
    const { role, instance, forward } = this.#context;
    for (const { receiver: destination, stored, recovered } of this.#streams) {
      const send = (kind: "repeat" | "release", payload: Uint8Array): void => {
        const handler = coordinationHandler(kind, destination.component);
        const stream = { channel: role.handlers.get(handler)?.channel ?? "ordered", sender: instance.number };
        forward({ destination, handler, from: instance.node, payload, stream });
      };
      for (const block of stored.blocks.values()) send("repeat", block);
      send("release", encodePayload(recovered));
    }
  }

  endActivation(): void {
    const { batch, sent } = this.#context.outbox;
    for (let index = batch.length - sent; index < batch.length; index++) {
      const message = batch[index] as Message;
      const stream = message.stream && this.#byReceiver[message.destination.number];
      if (stream === undefined || !this.#logged.has(message.handler)) continue;
      stream.writer.add(
        message.handler,
        message.from,
        message.block.attached === undefined ? message : message.payload,
      );
      this.#hasNew = true;
    }
  }

  acknowledged({ destination, handler }: Message): void {
    const stream = this.#byReceiver[destination.number];
    if (stream === undefined) return;
    if (this.#logged.has(handler)) stream.stable++;
    else if (coordinationKind(handler) === "release") stream.stable = stream.recovered;
    if (this.#onSettled !== undefined) this.#checkSettled();
  }

  /** Removals wait for a record that is written anyway, which saves a sync. */
  endRecord(hasOtherChanges: boolean): boolean {
    const isDue = this.#hasNew || hasOtherChanges || this.isStopped;
    if (!isDue) return false;
    this.#hasNew = false;
    for (const stream of this.#streams) {
      const { stored, writer, stable } = stream;
      const dropped: number[] = [];
      for (const last of stored.blocks.keys()) {
        if (last > stable) break;
        stored.blocks.delete(last);
        dropped.push(last);
      }
      stream.dropped = dropped;
      stream.added = writer.moveTo(stored);
    }
    return this.#streams.some(({ added, dropped }) => added.length + dropped.length > 0);
  }

  report(to: ChangeListener): void {
    for (const { stored, added, dropped } of this.#streams) {
      for (const last of dropped) to.removal(stored.blocks, last);
      for (const last of added) to.entry(stored.blocks, last);
      if (added.length > 0) to.entry(stored, "sent");
    }
  }

  /** Leaves no forward in the log, so that the next version need not understand one. */
  settle(done: () => void): void {
    this.gate.stop();
    this.#onSettled = done;
    this.#checkSettled();
  }

  #checkSettled(): void {
    const done = this.#onSettled;
    if (done === undefined || this.#streams.some(({ stable, writer }) => stable < writer.last)) return;
    this.#onSettled = undefined;
    // The end of this turn writes the removals.
    this.#context.run(this.startHandlers[0] ?? "", () => undefined);
    done();
  }
}
