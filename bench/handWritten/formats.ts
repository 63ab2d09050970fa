/** The two wire formats that people write by hand: lines of JSON, and binary frames. */
import { StringDecoder } from "node:string_decoder";

export const FORMATS = ["json", "binary"] as const;
export type FormatName = (typeof FORMATS)[number];

/** Describes the messages of a protocol to both formats. */
export interface Messages<M> {
  readonly write: (message: M, writer: Writer) => void;
  readonly read: (reader: Reader) => M;
  /** Tests a value of any shape, since JSON promises none. */
  readonly isRequest: (value: unknown) => boolean;
}

/** Collects the messages of one turn, so that they take one write. */
export interface Batch<M> {
  add(message: M): void;
  /** Returns the encoded messages, and begins a new batch. */
  take(): string | Buffer;
}

export interface Format<M> {
  batch(): Batch<M>;
  /** Returns a function that takes the chunks of one stream, and throws if they are malformed. */
  decoder(receive: (message: M) => void): (chunk: Buffer) => void;
}

const LARGEST_MESSAGE = 16 * 1024 * 1024;
const LENGTH_BYTES = 4;

export function formatOf<M>(name: FormatName, messages: Messages<M>): Format<M> {
  return name === "json" ? jsonLines() : binaryFrames(messages);
}

function jsonLines<M>(): Format<M> {
  return {
    batch() {
      let text = "";
      return {
        add: (message) => void (text += `${JSON.stringify(message)}\n`),
        take() {
          const taken = text;
          text = "";
          return taken;
        },
      };
    },
    decoder(receive) {
      const utf8 = new StringDecoder();
      let rest = "";
      return (chunk) => {
        const lines = (rest + utf8.write(chunk)).split("\n");
        rest = lines.pop() ?? "";
        if (rest.length > LARGEST_MESSAGE) throw new RangeError("A line is too long.");
        for (const line of lines) receive(JSON.parse(line) as M);
      };
    },
  };
}

function binaryFrames<M>({ write, read }: Messages<M>): Format<M> {
  return {
    batch() {
      const writer = new Writer();
      return {
        add(message) {
          const start = writer.beginFrame();
          write(message, writer);
          writer.endFrame(start);
        },
        take: () => writer.take(),
      };
    },
    decoder(receive) {
      const reader = new Reader();
      return (chunk) => {
        reader.append(chunk);
        while (reader.nextFrame()) receive(read(reader));
      };
    },
  };
}

export class Writer {
  #bytes = Buffer.allocUnsafe(64 * 1024);
  #length = 0;

  beginFrame(): number {
    const start = this.#length;
    this.count(0);
    return start;
  }

  endFrame(start: number): void {
    this.#bytes.writeUInt32LE(this.#length - start - LENGTH_BYTES, start);
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  count(value: number): void {
    this.#reserve(LENGTH_BYTES);
    this.#length = this.#bytes.writeUInt32LE(value, this.#length);
  }

  number(value: number): void {
    this.#reserve(8);
    this.#length = this.#bytes.writeDoubleLE(value, this.#length);
  }

  /** Copies ASCII in a loop, which for short strings is faster than a call into Node. */
  string(text: string): void {
    const start = this.beginFrame();
    this.#reserve(3 * text.length);
    const bytes = this.#bytes;
    const first = this.#length;
    let copied = 0;
    for (; copied < text.length && text.charCodeAt(copied) < 0x80; copied++)
      bytes[first + copied] = text.charCodeAt(copied);
    this.#length += copied === text.length ? copied : bytes.write(text, first);
    this.endFrame(start);
  }

  /** Returns a copy, because a socket may keep it. */
  take(): Buffer {
    const taken = Buffer.from(this.#bytes.subarray(0, this.#length));
    this.#length = 0;
    return taken;
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * needed);
  }
}

/** Reads the values of one frame at a time. Its methods throw a RangeError at the end of the frame. */
export class Reader {
  #bytes: Buffer = Buffer.alloc(0);
  #position = 0;
  #end = 0;

  append(chunk: Buffer): void {
    const rest = this.#bytes.subarray(this.#end);
    this.#bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    this.#end = 0;
  }

  /** Returns false until the next frame is complete. */
  nextFrame(): boolean {
    const start = this.#end + LENGTH_BYTES;
    if (start > this.#bytes.length) return false;
    const length = this.#bytes.readUInt32LE(this.#end);
    if (length > LARGEST_MESSAGE) throw new RangeError("A frame is too long.");
    if (start + length > this.#bytes.length) return false;
    this.#position = start;
    this.#end = start + length;
    return true;
  }

  byte(): number {
    return this.#bytes.readUInt8(this.#advance(1));
  }

  count(): number {
    return this.#bytes.readUInt32LE(this.#advance(LENGTH_BYTES));
  }

  number(): number {
    return this.#bytes.readDoubleLE(this.#advance(8));
  }

  string(): string {
    const start = this.#advance(this.count());
    return this.#bytes.toString(undefined, start, this.#position);
  }

  #advance(count: number): number {
    const start = this.#position;
    this.#position += count;
    if (this.#position > this.#end) throw new RangeError("A message is cut short.");
    return start;
  }
}
