/**
 * The messages by which the two ends of a stream report to each other. They end the batch of a turn, and so pass the gate
 * with the turn's other output.
 */
import { CHANNELS } from "../../../batches/batchFormat.ts";
import type { InternalChannel } from "../../../wire/routing/routingTable.ts";
import type { DeployedRole } from "../../../system/deployment.ts";
import { printInstance, type DeployedInstance } from "../../../wire/address.ts";
import { decodePayload } from "../../../wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../wire/codec/payloadEncoder.ts";
import { createMessage, type ForwardStream, type Message } from "../../../wire/message.ts";
import { ACKNOWLEDGEMENT, coordinationKind, WATERMARK, WATERMARK_PASSED } from "../../../wire/reservedHandlers.ts";

export interface ChannelReport {
  /** The other end of the stream. */
  readonly sibling: DeployedInstance;
  readonly channel: InternalChannel;
  /** The number of applied forwards, or the ticket of a parked message. */
  readonly count: number;
}

interface Applied extends ForwardStream {
  count: number;
  isReported: boolean;
  /** True between a coordinator and its partition. */
  readonly carriesRounds: boolean;
}

export class ChannelReports {
  readonly #instance: DeployedInstance;
  readonly #siblings: readonly DeployedInstance[];
  readonly #applied: Applied[] = [];
  #due: Message[] = [];

  constructor({ instances }: Pick<DeployedRole, "instances">, instance: DeployedInstance) {
    this.#instance = instance;
    this.#siblings = instances.get(instance.id)?.flat() ?? [];
  }

  /** Counts a message of a stream. */
  noteApplied({ channel, sender }: ForwardStream, { handler, round }: Message): void {
    for (const applied of this.#applied) {
      if (applied.sender !== sender || applied.channel !== channel) continue;
      applied.count++;
      applied.isReported = false;
      return;
    }
    const carriesRounds = round !== undefined || coordinationKind(handler) !== undefined;
    this.#applied.push({ channel, sender, count: 1, isReported: false, carriesRounds });
  }

  /**
   * Queues one cumulative acknowledgement for each stream that has advanced.
   *
   * @param isFull Withholds them, except on the streams of rounds. Those run in both directions, so a full coordinator
   *   and a full partition would wait for each other for ever.
   */
  acknowledge(isFull: boolean): void {
    for (const applied of this.#applied) {
      if (applied.isReported || (isFull && !applied.carriesRounds)) continue;
      applied.isReported = true;
      this.#add(ACKNOWLEDGEMENT, { ...applied, sibling: this.#siblingNumbered(applied.sender) });
    }
  }

  requestWatermark(request: ChannelReport): void {
    this.#add(WATERMARK, request);
  }

  /** The answer joins the stream, behind all forwards of earlier activations. */
  passWatermark(request: ChannelReport): void {
    this.#add(WATERMARK_PASSED, request, { channel: request.channel, sender: this.#instance.number });
  }

  take(): readonly Message[] {
    const due = this.#due;
    this.#due = [];
    return due;
  }

  /** Returns undefined for a malformed payload, which must not end the process. */
  read({ payload }: Message): ChannelReport | undefined {
    const [reporter, name, count] = readList(payload);
    const sibling = this.#siblings.find(({ number }) => number === reporter);
    const channel = CHANNELS.find((known) => known === name);
    if (sibling === undefined || channel === undefined || !Number.isSafeInteger(count)) return undefined;
    return { sibling, channel, count: count as number };
  }

  #add(handler: string, { sibling, channel, count }: ChannelReport, stream?: ForwardStream): void {
    const { number, node } = this.#instance;
    const payload = encodePayload([number, channel, count]);
    this.#due.push(createMessage({ destination: sibling, handler, from: node, payload, stream }));
  }

  #siblingNumbered(number: number): DeployedInstance {
    const sibling = this.#siblings.find((instance) => instance.number === number);
    if (sibling === undefined) throw new Error(`${printInstance(this.#instance)} has no sibling ${String(number)}.`);
    return sibling;
  }
}

function readList(payload: Uint8Array): readonly unknown[] {
  try {
    const list = decodePayload(payload);
    return Array.isArray(list) ? list : [];
  } catch {
    return [];
  }
}
