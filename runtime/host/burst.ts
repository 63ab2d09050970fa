/**
 * Feeds the activations of an instance from a *burst*: consecutive messages of a batch that differ only in their payloads,
 * and in the ids of their senders. The votes that an acceptor sends in one turn form one.
 *
 * The first message passes every stage of its process and its host. If its handler needs none of them, the same holds for
 * the others, so each of those is only checked against its type, if it comes from a client, and counted on its channel.
 */
import type { Channels } from "./interfaces/coordinationPart.ts";
import type { InstanceEvent } from "./interfaces/instanceEvent.ts";
import type { References } from "../system/references.ts";
import type { DeployedNode } from "../wire/address.ts";
import type { Arrival } from "../wire/arrival.ts";
import type { Message } from "../wire/message.ts";
import type { EventSource } from "./activations.ts";
import type { ClientInput } from "./clientInput.ts";
import type { Outbox } from "./outbox.ts";

export interface BurstParts {
  readonly references: References;
  readonly outbox: Outbox;
  readonly channels: Channels | undefined;
}

export class Burst implements EventSource {
  /** The number of messages after the first that the burst has taken. */
  taken = 0;
  readonly #parts: BurstParts;
  readonly #arrival: Arrival;
  readonly #input: ClientInput | undefined;
  readonly #message: Message;
  readonly #limit: number;
  #sender: DeployedNode;

  /**
   * @param first The message that `arrival` has just returned. The burst overwrites it with each of the others.
   * @param limit The most messages that may follow it.
   * @param input Present if the first message had to be validated.
   */
  constructor(parts: BurstParts, first: Message, arrival: Arrival, limit: number, input: ClientInput | undefined) {
    this.#parts = parts;
    this.#arrival = arrival;
    this.#input = input;
    this.#message = first;
    this.#sender = first.from;
    this.#limit = limit;
  }

  /** Leaves a message that it refuses in the batch. That one then passes every stage, and one of them reports it. */
  advance(event: InstanceEvent): boolean {
    const message = this.#message;
    const { references, outbox, channels } = this.#parts;
    if (this.taken === this.#limit || outbox.isFull || !this.#arrival.peek(message)) return false;
    if (message.from !== this.#sender) {
      this.#sender = message.from;
      event.from = references.find(message.from);
      if (event.from === undefined) return false;
    }
    if (this.#input !== undefined) {
      if (this.#input.findProblem(message) !== undefined) return false;
      event.setPayload(message);
    }
    // This counts the previous message. The host counts the last.
    if (message.stream !== undefined) channels?.noteHandled(message);
    this.#arrival.skip();
    this.taken++;
    return true;
  }
}
