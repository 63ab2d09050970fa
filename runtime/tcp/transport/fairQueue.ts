import type { Message } from "../../wire/message.ts";

/** Keeps a flood of empty messages bounded too. */
const ENTRY_BYTES = 256;

/** Messages that wait for credit. Their senders take turns, and the messages of one sender keep their order. */
export class FairQueue {
  size = 0;
  /** The total size of the messages. */
  bytes = 0;
  /** In the order of the senders' turns. */
  readonly #queues = new Map<Message["from"], Set<Message>>();

  add(message: Message): void {
    this.#queues.set(message.from, (this.#queues.get(message.from) ?? new Set<Message>()).add(message));
    this.size += 1;
    this.bytes += ENTRY_BYTES + message.size;
  }

  /** Returns false if the message is not waiting. */
  delete(message: Message): boolean {
    const queue = this.#queues.get(message.from);
    if (queue?.delete(message) !== true) return false;
    if (queue.size === 0) this.#queues.delete(message.from);
    this.size -= 1;
    this.bytes -= ENTRY_BYTES + message.size;
    return true;
  }

  get messages(): readonly Message[] {
    return [...this.#queues.values()].flatMap((queue) => [...queue]);
  }

  /** Removes up to `limit` messages, in turns, until their payloads fill `room` bytes. */
  take(limit = Infinity, room = Infinity): readonly Message[] {
    const taken: Message[] = [];
    let bytes = 0;
    // A new iterator of a set steps over all deleted members, so each sender keeps one.
    const cursors = new Map<Set<Message>, Iterator<Message, undefined>>();
    for (const [sender, queue] of this.#queues) {
      if (taken.length >= limit || bytes >= room) break;
      const cursor = cursors.get(queue) ?? queue.values();
      cursors.set(queue, cursor);
      const message = cursor.next().value as Message;
      taken.push(message);
      bytes += message.size;
      this.delete(message);
      if (this.#queues.delete(sender)) this.#queues.set(sender, queue);
    }
    return taken;
  }
}
