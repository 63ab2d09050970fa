/** The sockets of a hand-written process. Everything that it sends in one turn takes one write to each peer. */
import type { Socket } from "node:net";
import type { Batch, Format } from "./formats.ts";

export type Send<M> = (message: M) => void;

/** Beyond this many unsent bytes to a peer, the process reads no requests. */
const MOST_UNSENT_BYTES = 4 * 1024 * 1024;

/** Sockets that receive the same messages, which are therefore encoded once. */
interface Destination<M> {
  readonly sockets: readonly Socket[];
  readonly batch: Batch<M>;
  isDue: boolean;
}

export class Network<M> {
  readonly counters = { messages: 0, writes: 0 };
  readonly #format: Format<M>;
  readonly #beforeWrites: () => void;
  readonly #clients = new Set<Socket>();
  readonly #congested = new Set<Socket>();
  #due: Destination<M>[] = [];

  /** @param beforeWrites Runs at the end of a turn. A log syncs there, before any message tells of its records. */
  constructor(format: Format<M>, beforeWrites: () => void = () => undefined) {
    this.#format = format;
    this.#beforeWrites = beforeWrites;
  }

  sender(sockets: readonly Socket[]): Send<M> {
    const destination = { sockets, batch: this.#format.batch(), isDue: false };
    return (message) => {
      destination.batch.add(message);
      this.counters.messages += sockets.length;
      if (destination.isDue) return;
      destination.isDue = true;
      if (this.#due.push(destination) === 1) setImmediate(() => this.#flush());
    };
  }

  /** Closes the connection if its input is malformed, or if `receive` throws. */
  read(socket: Socket, receive: (message: M) => void): void {
    const decode = this.#format.decoder(receive);
    socket.on("error", () => socket.destroy());
    socket.on("data", (chunk: Buffer) => {
      try {
        decode(chunk);
      } catch {
        socket.destroy();
      }
    });
  }

  /** Like {@link read}, but pauses while a peer is congested. */
  readClient(socket: Socket, receive: (message: M) => void): void {
    this.#clients.add(socket.once("close", () => this.#clients.delete(socket)));
    this.read(socket, receive);
  }

  #flush(): void {
    this.#beforeWrites();
    const due = this.#due;
    this.#due = [];
    for (const destination of due) {
      destination.isDue = false;
      const encoded = destination.batch.take();
      const bytes = typeof encoded === "string" ? Buffer.from(encoded) : encoded;
      for (const socket of destination.sockets) this.#write(socket, bytes);
    }
  }

  #write(socket: Socket, bytes: Buffer): void {
    this.counters.writes++;
    socket.write(bytes);
    if (socket.writableLength <= MOST_UNSENT_BYTES || this.#congested.has(socket)) return;
    this.#congested.add(socket);
    for (const client of this.#clients) client.pause();
    const relieve = (): void => {
      this.#congested.delete(socket.off("drain", relieve).off("close", relieve));
      if (this.#congested.size === 0) for (const client of this.#clients) client.resume();
    };
    socket.on("drain", relieve).on("close", relieve);
  }
}
