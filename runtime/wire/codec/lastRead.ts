/**
 * The small records of the payload that was decoded last, and where their bytes are. Handlers pass on, and store, much of what
 * they get: nothing in such a record can have changed, so its bytes are copied instead of being made again. Only that payload
 * is remembered, so records that are kept hold on to no bytes. What a foreign encoder has spelled longer than ours
 * would is passed on as it came, and means the same.
 */

/** A record is small when it has no more properties than this, those of the records in it included. */
export const FEW_PROPERTIES = 24;
/** Every record that is written is looked for among them. */
const MOST_RECORDS = 8;
/** From here on one call copies faster than a loop. */
const SHORT_COPY = 48;

const NO_RECORD = {};

class LastRead {
  #source: Uint8Array = new Uint8Array(0);
  #count = 0;
  readonly #records = Array.from({ length: MOST_RECORDS }, (): object => NO_RECORD);
  readonly #starts = new Uint32Array(MOST_RECORDS);
  readonly #ends = new Uint32Array(MOST_RECORDS);

  /** Another payload is being decoded. */
  begin(source: Uint8Array): void {
    this.#source = source;
    this.#count = 0;
  }

  /** @param record small, frozen, and with nothing in it but such records and primitives other than undefined */
  add(record: object, start: number, end: number): void {
    if (this.#count === MOST_RECORDS) return;
    this.#records[this.#count] = record;
    this.#starts[this.#count] = start;
    this.#ends[this.#count++] = end;
  }

  /** Which of them a value is; -1 when it is none. */
  indexOf(value: object): number {
    let index = this.#count - 1;
    while (index >= 0 && this.#records[index] !== value) index--;
    return index;
  }

  /** How many bytes one of them has. */
  lengthOf(index: number): number {
    return (this.#ends[index] ?? 0) - (this.#starts[index] ?? 0);
  }

  /** Copies the bytes of one of them. */
  copy(index: number, target: Uint8Array, position: number): void {
    const source = this.#source;
    const start = this.#starts[index] ?? 0;
    const length = this.lengthOf(index);
    if (length > SHORT_COPY) target.set(source.subarray(start, start + length), position);
    else for (let i = 0; i < length; i++) target[position + i] = source[start + i] ?? 0;
  }
}

export const lastRead = new LastRead();
