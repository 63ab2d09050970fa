import { weigh, type Outgoing, type Emit } from "../../kernel/wire/message.ts";

interface Held {
  readonly position: number;
  readonly messages: readonly Outgoing[];
  readonly activation: number;
}

interface Callback {
  readonly position: number;
  readonly call: () => void;
}

/**
 * Holds an activation's messages back until the records that it depends on are on stable storage. Messages to one
 * instance leave in activation order, so a message without dependencies never overtakes a held one to the same
 * destination.
 */
export class OutputGate {
  /** The weight of the held messages. */
  bytes = 0;
  readonly #emit: Emit;
  /**
   * Entries before {@link #released} have been sent. They are removed in bulk, to avoid shifting the array at every
   * sync.
   */
  #held: Held[] = [];
  #released = 0;
  /** The number of held messages, by {@link pathOf}. */
  readonly #destinations: (number | undefined)[] = [];
  #durable = 0;
  #callbacks: Callback[] = [];

  constructor(emit: Emit) {
    this.#emit = emit;
  }

  /** The number of activations whose messages are held. */
  get depth(): number {
    return this.#held.length - this.#released;
  }

  /** @param position The record that the messages wait for, or 0 for none. */
  pass(position: number, messages: readonly Outgoing[], activation: number): void {
    if (messages.length === 0) return;
    if (position <= this.#durable && !this.#followsHeld(messages)) {
      this.#emit(messages, activation);
      return;
    }
    this.#held.push({ position, messages, activation });
    this.#count(messages, 1);
  }

  /** Calls `call` once the records up to `position` are durable, which may be immediately. */
  whenDurable(position: number, call: () => void): void {
    if (position <= this.#durable) call();
    else this.#callbacks.push({ position, call });
  }

  /**
   * Records that all records up to `position` are durable, and releases the messages and calls that waited for them.
   */
  advance(position: number): void {
    this.#durable = position;
    for (let next = this.#held[this.#released]; next !== undefined; next = this.#held[this.#released]) {
      if (next.position > position) break;
      this.#released++;
      this.#count(next.messages, -1);
      this.#emit(next.messages, next.activation);
    }
    if (2 * this.#released > this.#held.length) {
      this.#held = this.#held.slice(this.#released);
      this.#released = 0;
    }
    if (this.#callbacks.length > 0) this.#callBack();
  }

  #callBack(): void {
    const callbacks = this.#callbacks;
    this.#callbacks = callbacks.filter(({ position }) => position > this.#durable);
    for (const { position, call } of callbacks) if (position <= this.#durable) call();
  }

  #followsHeld(messages: readonly Outgoing[]): boolean {
    return this.depth > 0 && messages.some((message) => (this.#destinations[pathOf(message)] ?? 0) > 0);
  }

  #count(messages: readonly Outgoing[], by: 1 | -1): void {
    for (const message of messages) {
      const path = pathOf(message);
      this.#destinations[path] = (this.#destinations[path] ?? 0) + by;
      this.bytes += by * weigh(message);
    }
  }
}

/**
 * Numbers the destinations whose messages keep one order: odd for a node, and even for an instance. A `put` to a
 * partition must not overtake a held `clear` to its coordinator.
 */
function pathOf({ destination: { isFenced, node, number }, stamp }: Outgoing): number {
  return isFenced === true && stamp === undefined ? 2 * node.number + 1 : 2 * number;
}
