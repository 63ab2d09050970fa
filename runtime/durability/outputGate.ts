import { describeMessage, type Description, type Rank } from "../wire/description.ts";
import type { Outgoing } from "../wire/message.ts";

/** Takes the messages of an activation, and its ordinal among the activations of the host. */
export type Emit = (messages: readonly Outgoing[], activation: number) => void;

interface Held {
  readonly position: number;
  readonly messages: readonly Outgoing[];
  readonly activation: number;
}

interface Callback {
  readonly position: number;
  readonly activation: number;
  readonly call: () => void;
  readonly about: Description;
}

/**
 * Holds the messages of an activation back until the records that it depends on are on stable storage. Messages to one
 * instance leave in the order of the activations, so who depends on nothing overtakes nobody on the way to the same place.
 */
export class OutputGate {
  readonly #emit: Emit;
  /** Those before {@link #released} have left: records become durable by hundreds, and each time removing a few would move all others. */
  #held: Held[] = [];
  #released = 0;
  /** How many messages are held back, by the number of the instance that they go to. */
  readonly #destinations: (number | undefined)[] = [];
  #durable = 0;
  /** What waits for records, besides messages. */
  #callbacks: Callback[] = [];

  constructor(emit: Emit) {
    this.#emit = emit;
  }

  /** How many activations wait. */
  get depth(): number {
    return this.#held.length - this.#released;
  }

  /** @param position the record that the messages wait for; 0 for none */
  pass(position: number, messages: readonly Outgoing[], activation: number): void {
    if (messages.length === 0) return;
    if (position <= this.#durable && !this.#followsHeld(messages)) {
      this.#emit(messages, activation);
      return;
    }
    this.#held.push({ position, messages, activation });
    this.#count(messages, 1);
  }

  /**
   * Calls once the records up to this one are durable; at once when they are.
   *
   * @param activation on whose behalf
   * @param about tells the call from others
   */
  whenDurable(position: number, activation: number, call: () => void, about?: Description): void {
    if (position <= this.#durable) call();
    else this.#callbacks.push({ position, activation, call, about });
  }

  /** All records up to this one are durable. */
  advance(position: number): void {
    this.#durable = position;
    for (let next = this.#held[this.#released]; next !== undefined; next = this.#held[this.#released]) {
      if (next.position > position) break;
      this.#released++;
      this.#count(next.messages, -1);
      this.#emit(next.messages, next.activation);
    }
    if (2 * this.#released > this.#held.length) {
      this.#held = this.#waiting;
      this.#released = 0;
    }
    if (this.#callbacks.length > 0) this.#callBack();
  }

  /** How many records after the last durable one this is; 0 when it is durable. */
  distanceTo(position: number): number {
    return Math.max(0, position - this.#durable);
  }

  /** The activations that wait. */
  get activations(): readonly number[] {
    return [...this.#waiting, ...this.#callbacks].map(({ activation }) => activation);
  }

  describe(rank: Rank): Description {
    return [
      this.#waiting.map(({ position, messages, activation }) => [
        this.distanceTo(position),
        messages.map(describeMessage),
        rank(activation),
      ]),
      this.#callbacks.map(({ position, activation, about }) => [this.distanceTo(position), rank(activation), about]),
    ];
  }

  get #waiting(): Held[] {
    return this.#held.slice(this.#released);
  }

  #callBack(): void {
    const callbacks = this.#callbacks;
    this.#callbacks = callbacks.filter(({ position }) => position > this.#durable);
    for (const { position, call } of callbacks) if (position <= this.#durable) call();
  }

  #followsHeld(messages: readonly Outgoing[]): boolean {
    return this.depth > 0 && messages.some(({ destination }) => (this.#destinations[destination.number] ?? 0) > 0);
  }

  #count(messages: readonly Outgoing[], by: 1 | -1): void {
    for (const { destination } of messages) {
      this.#destinations[destination.number] = (this.#destinations[destination.number] ?? 0) + by;
    }
  }
}
