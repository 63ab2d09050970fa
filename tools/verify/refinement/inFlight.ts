/** The network of a replay: the messages that were sent and not yet consumed, identified by content. */
import { decodePayload, type LogicalAddress, printPayload, printLogical } from "../../../runtime/index.ts";
import { entry } from "../../collections.ts";

export interface Message {
  readonly from: LogicalAddress;
  readonly to: LogicalAddress;
  readonly handler: string;
  readonly payload: Uint8Array;
}

interface Sent {
  readonly at: number;
  readonly payload: Uint8Array;
}

export class InFlight {
  #sent = 0;
  /** By content, in sending order. */
  readonly #messages = new Map<string, Sent[]>();
  /** By sender and receiver: the send time of the last message consumed in FIFO order. */
  readonly #lastInOrder = new Map<string, number>();

  send({ payload }: Message, content: string): void {
    entry(this.#messages, content, () => []).push({ at: ++this.#sent, payload });
  }

  /** Returns the payload of the oldest message with this content. */
  peek(content: string): Uint8Array | undefined {
    return this.#messages.get(content)?.[0]?.payload;
  }

  /**
   * Consumes a message with this content, and returns false if there is none. With `inOrder`, the message must be newer
   * than the last one that the receiver consumed in order from this sender.
   */
  take(message: Message, content: string, inOrder: boolean): boolean {
    const sent = this.#messages.get(content) ?? [];
    const channel = `${printLogical(message.from)} > ${printLogical(message.to)}`;
    const index = inOrder ? sent.findIndex(({ at }) => at > (this.#lastInOrder.get(channel) ?? 0)) : 0;
    const [taken] = index < 0 ? [] : sent.splice(index, 1);
    if (taken === undefined) return false;
    if (inOrder) this.#lastInOrder.set(channel, taken.at);
    return true;
  }
}

/** `Leader/leader > Client/client-1.decided({ id: "b1" })` */
export function printMessage(message: Message, payload = printPayload(decodePayload(message.payload))): string {
  return `${printLogical(message.from)} > ${printLogical(message.to)}.${message.handler}(${payload})`;
}
