/** Finds the changes of typed arrays by their checksums, because the language cannot freeze one, and those of long arrays of doubles. */
import { checksumOfBytes } from "../system/checksumOfBytes.ts";

interface Watched {
  /** Another view of the same bytes, so that the application's can be collected. An array is kept until its first search. */
  content: Uint8Array | readonly number[] | WeakRef<readonly number[]>;
  readonly size: number;
  readonly checksum: number;
  readonly origin: string;
}

/** Each search compares all new arrays, and on average this many bytes of the older ones. */
const BYTES_PER_SEARCH = 1024;
/** The cost of beginning a checksum, in bytes. */
const OVERHEAD = 256;
const MOST_NEW = 1024;

export class ByteWatch {
  readonly #new = new Set<Watched>();
  readonly #old = new Set<Watched>();
  /** The older arrays are compared in turn. */
  #cursor = this.#old.values();
  /** Is negative after a long array, which the following searches pay for. */
  #credit = 0;
  #changed: string | undefined;
  readonly #collected = new FinalizationRegistry<Watched>((watched) => {
    if (this.#new.delete(watched) || this.#old.delete(watched)) this.#compare(watched);
  });

  watch(value: ArrayBufferView | ArrayBufferLike, origin: string): void {
    const bytes = ArrayBuffer.isView(value)
      ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
      : new Uint8Array(value);
    const watched = { content: bytes, size: bytes.length, checksum: checksumOfBytes(bytes), origin };
    this.#new.add(watched);
    this.#collected.register(value, watched);
  }

  watchNumbers(numbers: readonly number[], origin: string): void {
    this.#new.add({ content: numbers, size: 8 * numbers.length, checksum: checksumOf(numbers), origin });
    // A service may only emit, so that no call begins a search.
    if (this.#new.size > MOST_NEW) this.#ageNew();
  }

  /** Returns the origin of an array that has changed. It then forgets all arrays, so that one bug is reported once. */
  findChange(): string | undefined {
    if (this.#old.size > 0) this.#compareOld();
    if (this.#new.size > 0) this.#ageNew();
    const origin = this.#changed;
    this.#changed = undefined;
    if (origin !== undefined) this.#old.clear();
    return origin;
  }

  #ageNew(): void {
    for (const watched of this.#new) {
      this.#compare(watched);
      this.#old.add(watched);
      const { content } = watched;
      if (!Array.isArray(content)) continue;
      watched.content = new WeakRef(content);
      this.#collected.register(content, watched);
    }
    this.#new.clear();
  }

  #compareOld(): void {
    this.#credit = Math.min(this.#credit, 0) + BYTES_PER_SEARCH;
    for (let remaining = this.#old.size; remaining > 0 && this.#credit > 0; remaining--) {
      const watched = this.#cursor.next().value ?? (this.#cursor = this.#old.values()).next().value;
      if (watched === undefined) return;
      this.#credit -= watched.size + OVERHEAD;
      this.#compare(watched);
    }
  }

  /** An array that was transferred is empty, which is no write. */
  #compare({ content, checksum, origin }: Watched): void {
    const held = content instanceof WeakRef ? content.deref() : content;
    if (held === undefined || (held instanceof Uint8Array && held.length === 0)) return;
    if ((held instanceof Uint8Array ? checksumOfBytes(held) : checksumOf(held)) !== checksum) this.#changed ??= origin;
  }
}

const double = new Float64Array(1);
const halves = new Int32Array(double.buffer);

/** Each step is a bijection, so a change of one half of one element always shows. It reads as `writeArray` does. */
function checksumOf(numbers: readonly unknown[]): number {
  let checksum = numbers.length;
  for (let index = 0; index < numbers.length; index++) {
    const element = numbers.at(index);
    if (typeof element !== "number") return NaN;
    double[0] = element;
    checksum = Math.imul(checksum ^ (halves[0] as number), 0x01000193);
    checksum = Math.imul(checksum ^ (halves[1] as number), 0x01000193);
    checksum ^= checksum >>> 15;
  }
  return checksum;
}
