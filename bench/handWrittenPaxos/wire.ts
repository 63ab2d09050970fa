/**
 * The wire format. Every message has a length, a kind, five numbers, a key and a value, so forwarding only copies
 * bytes. All messages to a peer from one event-loop iteration share one write.
 */
import { connect, type Socket } from "node:net";

export const KIND = { request: 0, propose: 1, accept: 2, accepted: 3, commit: 4, reply: 5, executed: 6, truncate: 7 };

/** Byte offsets within a message. */
export const AT = { kind: 4, slot: 5, ballot: 9, client: 13, sequence: 17, answered: 21, key: 25 } as const;
const BUFFER_BYTES = 1 << 20;

export interface Numbers {
  readonly slot?: number;
  readonly ballot?: number;
  readonly client?: number;
  readonly sequence?: number;
  readonly answered?: number;
}

/** A growable buffer of outgoing messages. */
export class OutBuffer {
  #bytes = Buffer.allocUnsafeSlow(BUFFER_BYTES);
  #length = 0;

  get isEmpty(): boolean {
    return this.#length === 0;
  }

  /** Appends a copy of `message` with a new kind and slot. */
  copy(message: Buffer, kind: number, slot: number): void {
    const start = this.#grow(message.length);
    for (let i = 0; i < message.length; i++) this.#bytes[start + i] = message[i] ?? 0; // faster than `set` for short messages
    this.#bytes[start + AT.kind] = kind;
    this.#bytes.writeUInt32LE(slot, start + AT.slot);
  }

  write(kind: number, numbers: Numbers, key = "", value = ""): void {
    const length = AT.key + 2 + key.length + value.length;
    const start = this.#grow(length);
    const bytes = this.#bytes;
    bytes.writeUInt32LE(length, start);
    bytes[start + AT.kind] = kind;
    bytes.writeUInt32LE(numbers.slot ?? 0, start + AT.slot);
    bytes.writeUInt32LE(numbers.ballot ?? 0, start + AT.ballot);
    bytes.writeUInt32LE(numbers.client ?? 0, start + AT.client);
    bytes.writeUInt32LE(numbers.sequence ?? 0, start + AT.sequence);
    bytes.writeUInt32LE(numbers.answered ?? 0, start + AT.answered);
    writeText(bytes, writeText(bytes, start + AT.key, key), value);
  }

  /** Returns the buffered bytes, which the caller then owns, and empties the buffer. */
  take(): Buffer {
    const taken = this.#bytes.subarray(0, this.#length);
    this.#bytes = Buffer.allocUnsafeSlow(BUFFER_BYTES);
    this.#length = 0;
    return taken;
  }

  #grow(length: number): number {
    const start = this.#length;
    this.#length += length;
    if (this.#length > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(2 * this.#length);
      this.#bytes.copy(larger, 0, 0, start);
      this.#bytes = larger;
    }
    return start;
  }
}

/** Writes a length-prefixed ASCII string of at most 255 characters, and returns the end position. */
function writeText(bytes: Buffer, position: number, text: string): number {
  bytes[position] = text.length;
  for (let i = 0; i < text.length; i++) bytes[position + 1 + i] = text.charCodeAt(i);
  return position + 1 + text.length;
}

export function readTexts(message: Buffer): readonly [key: string, value: string] {
  const key = AT.key + 1;
  const value = key + (message[AT.key] ?? 0) + 1;
  return [
    message.toString("latin1", key, value - 1),
    message.toString("latin1", value, value + (message[value - 1] ?? 0)),
  ];
}

/** Calls `onMessage` for each message on the socket. The buffer is valid only during the call. */
export function readMessages(socket: Socket, onMessage: (message: Buffer) => void): void {
  let rest: Buffer | undefined;
  socket.on("data", (arrived: Buffer) => {
    const bytes = rest === undefined ? arrived : Buffer.concat([rest, arrived]);
    let position = 0;
    while (bytes.length - position >= 4) {
      const end = position + bytes.readUInt32LE(position);
      if (end > bytes.length) break;
      onMessage(bytes.subarray(position, end));
      position = end;
    }
    rest = position < bytes.length ? bytes.subarray(position) : undefined;
  });
  socket.on("error", () => process.exit());
}

/** A send-only connection. */
export class Link {
  readonly out = new OutBuffer();
  readonly #socket: Socket;

  constructor(port: number) {
    this.#socket = connect({ host: "127.0.0.1", port, noDelay: true });
    this.#socket.on("error", () => process.exit());
  }

  send(bytes: Buffer): void {
    this.#socket.write(bytes);
  }
}
