/** Splits a byte stream into UTF-8 lines of bounded length. */
export interface LineEvents {
  readonly onLine: (line: string) => void;
  /** Called for a line that is too long or not UTF-8. Reading continues with the next line. */
  readonly onInvalidLine: (problem: string) => void;
}

const NEWLINE = 0x0a;
const utf8 = new TextDecoder("utf-8", { fatal: true });

export class LineReader {
  readonly #maxBytes: number;
  readonly #events: LineEvents;
  #chunks: Uint8Array[] = [];
  #held = 0;
  /** True while the rest of an overlong line is being discarded. */
  #skipping = false;

  constructor(maxBytes: number, events: LineEvents) {
    this.#maxBytes = maxBytes;
    this.#events = events;
  }

  push(bytes: Uint8Array): void {
    let start = 0;
    for (let end = bytes.indexOf(NEWLINE); end >= 0; end = bytes.indexOf(NEWLINE, start)) {
      this.#hold(bytes.subarray(start, end));
      this.#finish();
      start = end + 1;
    }
    this.#hold(bytes.subarray(start));
  }

  #hold(chunk: Uint8Array): void {
    if (this.#skipping || chunk.length === 0) return;
    if (this.#held + chunk.length <= this.#maxBytes) {
      this.#held += chunk.length;
      this.#chunks.push(chunk);
      return;
    }
    this.#skipping = true;
    this.#chunks = [];
    this.#held = 0;
  }

  #finish(): void {
    const line = Buffer.concat(this.#chunks);
    const isTooLong = this.#skipping;
    this.#chunks = [];
    this.#held = 0;
    this.#skipping = false;
    if (isTooLong) {
      this.#events.onInvalidLine(`the line is longer than ${String(this.#maxBytes)} bytes`);
      return;
    }
    let text: string;
    try {
      text = utf8.decode(line);
    } catch {
      this.#events.onInvalidLine("the line is not UTF-8");
      return;
    }
    if (text.trim() !== "") this.#events.onLine(text);
  }
}
