/** A write-ahead log with group commit: the records of one turn take one write and one sync. */
import { closeSync, existsSync, fdatasyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Batch, Format } from "./formats.ts";

const COMPACT_AFTER_BYTES = 64 * 1024 * 1024;

export class Log<M> {
  readonly #path: string;
  readonly #format: Format<M>;
  readonly #batch: Batch<M>;
  #file: number | undefined;
  #length = 0;

  constructor(path: string, format: Format<M>) {
    this.#path = path;
    this.#format = format;
    this.#batch = format.batch();
  }

  /** Returns the records of an earlier run, without one that a crash has cut short. */
  recover(): readonly M[] {
    const records: M[] = [];
    if (existsSync(this.#path)) this.#format.decoder((record) => records.push(record))(readFileSync(this.#path));
    return records;
  }

  append(record: M): void {
    this.#batch.add(record);
  }

  /** @param snapshot Lists records that can replace all those so far. */
  sync(snapshot: () => readonly M[]): void {
    const records = this.#batch.take();
    if (this.#file === undefined || this.#length > COMPACT_AFTER_BYTES) this.#replace(snapshot());
    else if (records.length > 0) this.#write(this.#file, records);
  }

  #write(file: number, records: string | Buffer): void {
    writeFileSync(file, records);
    fdatasyncSync(file);
    this.#length += records.length;
  }

  #replace(records: readonly M[]): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = openSync(`${this.#path}.new`, "w");
    this.#length = 0;
    for (const record of records) this.#batch.add(record);
    this.#write(this.#file, this.#batch.take());
    renameSync(`${this.#path}.new`, this.#path);
    const directory = openSync(dirname(this.#path), "r");
    fdatasyncSync(directory);
    closeSync(directory);
  }
}
