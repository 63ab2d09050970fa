import { closeSync, fdatasync, openSync, writeSync } from "node:fs";
import { promisify } from "node:util";

const sync = promisify(fdatasync);

/**
 * A hand-written write-ahead log. With `grouped`, all pending records share a write and a sync; otherwise each has its
 * own.
 */
export class BareLog {
  readonly #file: number;
  readonly #grouped: boolean;
  #waiting: { readonly bytes: Uint8Array; readonly written: () => void }[] = [];
  #syncs = 0;
  #writing = false;

  constructor(path: string, grouped: boolean) {
    this.#file = openSync(path, "a");
    this.#grouped = grouped;
  }

  /** The number of completed syncs. */
  get syncs(): number {
    return this.#syncs;
  }

  /** Appends the bytes, and calls `written` once they are on stable storage. */
  append(bytes: Uint8Array, written: () => void): void {
    this.#waiting.push({ bytes, written });
    if (!this.#writing) void this.#write();
  }

  /** Closes the file. No record may be pending. */
  close(): void {
    closeSync(this.#file);
  }

  async #write(): Promise<void> {
    this.#writing = true;
    await Promise.resolve(); // lets other appends from this tick join the batch
    while (this.#waiting.length > 0) {
      const batch = this.#waiting.splice(0, this.#grouped ? this.#waiting.length : 1);
      writeSync(this.#file, Buffer.concat(batch.map(({ bytes }) => bytes)));
      await sync(this.#file);
      this.#syncs++;
      for (const { written } of batch) written();
    }
    this.#writing = false;
  }
}
