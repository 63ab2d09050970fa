/** Splits a byte stream into UTF-8 lines of bounded length. */

/** A line, or the reason why it is skipped: it is too long, or not UTF-8. Reading continues with the next one. */
export type Line = string | { readonly problem: string };

const NEWLINE = 0x0a;
const utf8 = new TextDecoder("utf-8", { fatal: true });

export class LineReader {
  readonly #maxBytes: number;
  readonly #onLine: (line: Line) => void;
  #chunks: Uint8Array[] = [];
  /** The length of the line so far. The chunks of an overlong line are discarded. */
  #length = 0;

  constructor(maxBytes: number, onLine: (line: Line) => void) {
    this.#maxBytes = maxBytes;
    this.#onLine = onLine;
  }

  push(bytes: Uint8Array): void {
    let start = 0;
    for (let end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE, start)) {
      this.#hold(bytes.subarray(start, end));
      const line = this.#decode();
      this.#chunks = [];
      this.#length = 0;
      if (typeof line !== "string" || line.trim() !== "") this.#onLine(line);
      start = end + 1;
    }
    this.#hold(bytes.subarray(start));
  }

  #hold(chunk: Uint8Array): void {
    this.#length += chunk.length;
    if (this.#length > this.#maxBytes) this.#chunks = [];
    else if (chunk.length > 0) this.#chunks.push(chunk);
  }

  #decode(): Line {
    if (this.#length > this.#maxBytes) return { problem: `the line is longer than ${String(this.#maxBytes)} bytes` };
    try {
      return utf8.decode(Buffer.concat(this.#chunks));
    } catch {
      return { problem: "the line is not UTF-8" };
    }
  }
}
