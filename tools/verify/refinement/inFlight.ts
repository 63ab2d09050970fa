/** The network of a replay: the messages that were sent and not yet consumed, identified by content. */
import { decodePayload, type LogicalAddress, printPayload } from "../../../runtime/index.ts";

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
    const sent = { at: ++this.#sent, payload };
    const known = this.#messages.get(content);
    if (known === undefined) this.#messages.set(content, [sent]);
    else known.push(sent);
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
    const channel = `${nameOf(message.from)} > ${nameOf(message.to)}`;
    const index = inOrder ? sent.findIndex(({ at }) => at > (this.#lastInOrder.get(channel) ?? 0)) : 0;
    const [taken] = index < 0 ? [] : sent.splice(index, 1);
    if (taken === undefined) return false;
    if (inOrder) this.#lastInOrder.set(channel, taken.at);
    return true;
  }
}

/** `Leader/leader > Client/client-1.decided({ id: "b1" })` */
export function printMessage(message: Message, payload = printPayload(decodePayload(message.payload))): string {
  return `${nameOf(message.from)} > ${nameOf(message.to)}.${message.handler}(${payload})`;
}

function nameOf({ role, id }: LogicalAddress): string {
  return `${role}/${id}`;
}
