/** Finds the changes of typed arrays by their checksums, because the language cannot freeze one. */
import { crc32 } from "node:zlib";

interface Watched {
  /** Another view of the same bytes, so that the application's can be collected. */
  readonly bytes: Uint8Array;
  readonly checksum: number;
  readonly origin: string;
}

/** Each search compares all new arrays, and on average this many bytes of the older ones. */
const BYTES_PER_SEARCH = 1024;
/** The cost of beginning a checksum, in bytes. */
const OVERHEAD = 256;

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
    const watched = { bytes, checksum: crc32(bytes), origin };
    this.#new.add(watched);
    this.#collected.register(value, watched);
  }

  /** Returns the origin of an array that has changed. It then forgets all arrays, so that one bug is reported once. */
  findChange(): string | undefined {
    if (this.#old.size > 0) this.#compareOld();
    if (this.#new.size > 0) {
      for (const watched of this.#new) {
        this.#compare(watched);
        this.#old.add(watched);
      }
      this.#new.clear();
    }
    const origin = this.#changed;
    this.#changed = undefined;
    if (origin !== undefined) this.#old.clear();
    return origin;
  }

  #compareOld(): void {
    this.#credit = Math.min(this.#credit, 0) + BYTES_PER_SEARCH;
    for (let remaining = this.#old.size; remaining > 0 && this.#credit > 0; remaining--) {
      const watched = this.#cursor.next().value ?? (this.#cursor = this.#old.values()).next().value;
      if (watched === undefined) return;
      this.#credit -= watched.bytes.length + OVERHEAD;
      this.#compare(watched);
    }
  }

  /** An array that was transferred is empty, which is no write. */
  #compare({ bytes, checksum, origin }: Watched): void {
    if (bytes.length > 0 && crc32(bytes) !== checksum) this.#changed ??= origin;
  }
}
