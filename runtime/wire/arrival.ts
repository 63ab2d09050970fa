/** The unit in which a process receives, postpones and acknowledges messages. */
import type { Caller, Message } from "./message.ts";

/** A batch of messages that has arrived. They are created only as they are handled. */
export interface Arrival {
  /** The number of messages that are left. */
  readonly size: number;
  /** False if no message has a reply or a deadline. */
  readonly hasRequests: boolean;
  /** Present if the batch has come over a link. */
  readonly caller: Caller | undefined;
  /** Returns undefined if no message is left. A malformed one is dropped with all that follow it. */
  next(): Message | undefined;
  /**
   * Lets `message`, which {@link next} has returned, describe the next one, if that differs only in its payload and in
   * the id of its sender. It may also return false, whatever follows.
   */
  peek(message: Message): boolean;
  /** Takes the message that {@link peek} has just shown. */
  skip(): void;
  /** Must be called once, when no message is left and all have been handled. */
  finish(): void;
}

/** Messages that exist already, such as those that a process sends to itself. */
export class MessageList implements Arrival {
  readonly caller: Caller | undefined;
  readonly #messages: readonly Message[];
  #position = 0;

  constructor(
    messages: readonly Message[],
    readonly finish: () => void = () => undefined,
    caller?: Caller,
  ) {
    this.#messages = messages;
    this.caller = caller;
  }

  get size(): number {
    return this.#messages.length - this.#position;
  }

  get hasRequests(): boolean {
    return this.#messages.some(({ ask, expires }) => (ask ?? expires) !== undefined);
  }

  next(): Message | undefined {
    return this.size > 0 ? this.#messages[this.#position++] : undefined;
  }

  /** Others may refer to these messages, so none is overwritten. */
  peek(): boolean {
    return false;
  }

  skip(): void {
    this.next();
  }
}

/** Takes all messages of a batch. The caller still has to finish it. */
export function takeMessages(arrival: Arrival): readonly Message[] {
  const messages: Message[] = [];
  for (let message = arrival.next(); message !== undefined; message = arrival.next()) messages.push(message);
  return messages;
}
