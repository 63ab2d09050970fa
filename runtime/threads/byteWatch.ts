/** Finds the changes of typed arrays by their checksums, because the language cannot freeze one. */
import { crc32 } from "node:zlib";

interface Watched {
  /** Another view of the same bytes, so that the application's can be collected. */
  readonly bytes: Uint8Array;
  readonly checksum: number;
  readonly origin: string;
}

/** Each search compares all new arrays, and on average this many bytes of the older ones. */
const BYTES_PER_SEARCH = 2048;
/** The cost of beginning a checksum, in bytes. */
const OVERHEAD = 512;

export class ByteWatch {
  readonly #new = new Set<Watched>();
  /** In the order of their last comparison. */
  readonly #old = new Set<Watched>();
  #credit = 0;
  #changed: string | undefined;
  readonly #collected = new FinalizationRegistry<Watched>((watched) => {
    if (this.#new.delete(watched) || this.#old.delete(watched)) this.#isIntact(watched);
  });

  watch(value: ArrayBufferView | ArrayBufferLike, origin: string): void {
    const bytes = ArrayBuffer.isView(value)
      ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
      : new Uint8Array(value);
    const watched = { bytes, checksum: crc32(bytes), origin };
    this.#new.add(watched);
    this.#collected.register(value, watched);
  }

  /** Returns the origin of an array that has changed. It then forgets all arrays, so that one mistake is reported once. */
  findChange(): string | undefined {
    if (this.#old.size > 0) this.#compareOld();
    if (this.#new.size > 0) {
      for (const watched of this.#new) if (this.#isIntact(watched)) this.#old.add(watched);
      this.#new.clear();
    }
    const origin = this.#changed;
    this.#changed = undefined;
    if (origin !== undefined) this.#old.clear();
    return origin;
  }

  #compareOld(): void {
    this.#credit += BYTES_PER_SEARCH;
    let remaining = this.#old.size;
    for (const watched of this.#old) {
      const cost = watched.bytes.length + OVERHEAD;
      if (remaining-- === 0) break;
      if (cost > this.#credit) return;
      this.#credit -= cost;
      this.#old.delete(watched);
      if (this.#isIntact(watched)) this.#old.add(watched);
    }
    this.#credit = 0;
  }

  /** An array that was transferred is empty, which is no write. */
  #isIntact({ bytes, checksum, origin }: Watched): boolean {
    const isIntact = bytes.length === 0 || crc32(bytes) === checksum;
    if (!isIntact) this.#changed ??= origin;
    return isIntact;
  }
}
