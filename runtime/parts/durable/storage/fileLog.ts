/** The write-ahead log of one instance: segment files and a manifest in a dedicated directory. */
import { randomUUID, type Hash } from "node:crypto";
import { closeSync, fdatasync, fsyncSync, ftruncateSync, openSync, readFileSync, rmSync, writeSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { diskFiles } from "./fileOperations.ts";
import {
  hashSegment,
  hasManifest,
  printHash,
  readManifest,
  segmentName,
  writeManifest,
  type ListedSegment,
  type LogManifest,
} from "./logManifest.ts";
import { encodeLogRecords, type RecordKind } from "./logRecord.ts";
import { SEGMENT_BYTES, SEGMENT_HEAD } from "./readLog.ts";
import { withSpareDescriptor } from "./spareDescriptors.ts";
import { listSegments, StoredLog } from "./storedLog.ts";
import type { SnapshotOptions, Storage, LogEvents } from "../../../host/interfaces/durablePart.ts";

export interface FileLogOptions extends LogEvents {
  /** The size at which a new segment begins. @defaultValue 8 MiB */
  readonly segmentBytes?: number;
  /** The log as it is now, if it has been checked already. */
  readonly stored?: StoredLog | undefined;
}

interface Entry {
  readonly payload: Uint8Array;
  readonly kind: RecordKind;
  readonly options?: SnapshotOptions;
}

interface Waiter {
  /** The last record that had been appended when the sync was requested. */
  readonly sequence: number;
  readonly done: () => void;
}

/** The segment being written. The manifest must not list it while a sync is running. */
interface OpenSegment {
  readonly file: number;
  readonly first: number;
  bytes: number;
  readonly hash: Hash;
  /** The size of the file, with the zeros that follow its records. */
  fileBytes: number;
}

/** The longest time the manifest may lag behind acknowledged records. An update per record would triple the syncs. */
const MANIFEST_LAG_MILLISECONDS = 1000;
/**
 * A sync takes nearly twice as long if the file has grown, because the file system must then also commit its size. A
 * busy segment therefore grows by these zeros, which later records overwrite. Recovery takes them for a torn write.
 */
const RESERVE = new Uint8Array(256 * 1024);
/** A segment gets no reserve below this size, and no write above it does, since few of those would fit. */
const SMALL_BYTES = 32 * 1024;
const sync = promisify(fdatasync);

/**
 * Uses group commit: one write and one sync cover all records appended before the sync began, and later records share
 * the next one. A write starts only after the previous sync has finished, and a segment only after the previous segment
 * is durable. Recovery relies on both.
 */
export class FileLog implements Storage {
  readonly counters = { records: 0, syncs: 0 };
  readonly #directory: string;
  readonly #options: FileLogOptions;
  readonly #identity: Omit<LogManifest, "segments">;
  /** Set while the manifest lags behind. */
  #manifestTimer: NodeJS.Timeout | undefined;
  #isManifestDue = false;
  #entries: Entry[] = [];
  #waiters: Waiter[] = [];
  #segment: OpenSegment | undefined;
  /** The segments before the open one that the log still needs. */
  #closed: ListedSegment[] = [];
  /** The sequence numbers of the last appended record and of the last durable one. */
  #appended = 0;
  #durable = 0;
  /** Set while entries are being written. */
  #writing: Promise<void> | undefined;
  #stored: StoredLog | undefined;
  /** The sequence number at which the latest snapshot begins. */
  #snapshotBegun = 0;
  /** No record waits for the removal of superseded segments. */
  #removing: Promise<unknown> | undefined;
  #failed = false;
  #isClosing = false;

  /** @throws Error when the directory cannot be created, or the manifest is missing or damaged. */
  constructor(directory: string, options: FileLogOptions) {
    this.#directory = directory;
    this.#options = options;
    diskFiles.makeDirectory(directory);
    const isNew = !hasManifest(directory) && listSegments(directory).length === 0;
    const before = isNew ? undefined : readManifest(directory);
    this.#identity = { id: randomUUID(), previous: before?.id };
    writeManifest(diskFiles, directory, { ...this.#identity, segments: before?.segments ?? [] });
  }

  /**
   * Reads the log, and truncates a tail that a crash has torn.
   *
   * @throws DamagedLogError when durable records are missing or altered.
   */
  recover(): Iterable<Uint8Array> {
    const stored = (this.#stored = this.#options.stored ?? new StoredLog(this.#directory, false));
    const end = stored.segments.at(-1);
    for (const path of this.#findSegments((first) => first > (end?.first ?? 0))) rmSync(path);
    this.#closed = stored.segments.slice(0, -1);
    if (end !== undefined) this.#reopen(end);
    this.#appended = this.#durable = stored.last;
    return stored;
  }

  earlier(): Iterable<Uint8Array> {
    return this.#stored?.earlier() ?? [];
  }

  append(payload: Uint8Array): void {
    this.#enqueue({ payload, kind: "changes" });
  }

  snapshot(payload: Uint8Array, options: SnapshotOptions): void {
    this.#enqueue({ payload, kind: "snapshot", options });
  }

  piece(payload: Uint8Array, kind: RecordKind, options: SnapshotOptions): void {
    this.#enqueue({ payload, kind, options });
  }

  sync(done: () => void): void {
    if (this.#isClosing) return;
    this.#waiters.push({ sequence: this.#appended, done });
    // Deferring the write lets the other records of the current task join the batch.
    this.#writing ??= Promise.resolve().then(() => this.#write());
  }

  get isSyncing(): boolean {
    return this.#writing !== undefined;
  }

  /** Waits until the syncs that were requested have finished, or one has failed. */
  async idle(): Promise<void> {
    await this.#writing;
  }

  /**
   * Syncs all appended records, seals the log, and closes its files. Later records are neither written nor
   * acknowledged, as after a crash, because a new segment would replace the sealed one in the manifest.
   */
  async close(): Promise<void> {
    this.sync(() => undefined);
    this.#isClosing = true;
    await this.#writing;
    await this.#removing;
    const segment = this.#segment;
    if (segment === undefined) return;
    this.#segment = undefined;
    if (!this.#failed) await dropReserve(segment).catch((error: unknown) => this.#fail(error));
    closeSync(segment.file);
    this.#updateManifest(segment);
  }

  /** Waits for a running sync, because on a stalled disk the update would block the process, which could not say why. */
  #catchUpManifest(segment: OpenSegment): void {
    if (this.isSyncing) this.#isManifestDue = true;
    else this.#updateManifest(segment);
  }

  #updateManifest(segment: OpenSegment): void {
    try {
      if (!this.#failed) this.#writeManifest(segment);
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    this.#failed = true;
    this.#options.onFailure(new Error(`The log in ${this.#directory} cannot be written: ${String(error)}`));
  }

  /** Must be called only when the segment's name is on stable storage. */
  #writeManifest(segment: OpenSegment): void {
    this.#cancelManifestTimer();
    const segments = [...this.#closed, listOpenSegment(segment)];
    writeManifest(diskFiles, this.#directory, { ...this.#identity, segments });
  }

  #cancelManifestTimer(): void {
    clearTimeout(this.#manifestTimer);
    this.#manifestTimer = undefined;
    this.#isManifestDue = false;
  }

  #enqueue(entry: Entry): void {
    if (this.#isClosing) return;
    this.#appended++;
    this.#entries.push(entry);
  }

  async #write(): Promise<void> {
    while (this.#waiters.length > 0) {
      const batch = this.#nextBatch();
      try {
        if (batch.length > 0) await this.#writeBatch(batch);
      } catch (error) {
        // After a failed sync the disk's content is unknown, and a retry could falsely succeed. The instance must stop.
        this.#fail(error);
      }
      if (this.#isManifestDue && this.#segment !== undefined) this.#updateManifest(this.#segment);
      if (this.#failed) return; // `#writing` stays set, which blocks further writes
      const waiting = this.#waiters.findIndex(({ sequence }) => sequence > this.#durable);
      const served = this.#waiters.splice(0, waiting < 0 ? this.#waiters.length : waiting);
      for (const { done } of served) done();
    }
    this.#writing = undefined;
  }

  /**
   * Ends a batch before a record that begins a segment, and at the size of a segment.
   */
  #nextBatch(): readonly Entry[] {
    let bytes = 0;
    const next = this.#entries.findIndex(({ payload, kind }, index) => {
      bytes += payload.length;
      return index > 0 && (beginsSegment(kind) || bytes > SEGMENT_BYTES);
    });
    return this.#entries.splice(0, next < 0 ? this.#entries.length : next);
  }

  async #writeBatch(batch: readonly Entry[]): Promise<void> {
    const durable = this.#durable;
    const bytes = encodeLogRecords(
      batch.map(({ payload, kind }, index) => ({ kind, sequence: durable + 1 + index, durable, payload })),
    );
    const { kind, options } = batch[0] as Entry;
    if (kind === "snapshot" || kind === "first piece") this.#snapshotBegun = durable + 1;
    const dropsEarlier = (kind === "snapshot" || kind === "last piece") && options?.keepEarlier === false;
    const open = this.#segment;
    const { segmentBytes = SEGMENT_BYTES } = this.#options;
    const isFull = open === undefined || open.bytes >= segmentBytes;
    const begins = isFull || beginsSegment(kind);
    // A crash may have torn the first record of the open segment, which then has the name that a new one would get.
    const continues = open !== undefined && (!begins || open.first === durable + 1);
    if (open !== undefined && !continues) await dropReserve(open);
    const segment = continues ? open : this.#begin(durable + 1);
    extend(segment, bytes, segmentBytes); // reaches only the page cache, so it blocks briefly
    const begun = performance.now();
    const syncing = sync(segment.file);
    segment.hash.update(bytes);
    await syncing;
    this.#options.onSync?.(performance.now() - begun);
    if (dropsEarlier) this.#closed = this.#closed.filter(({ first }) => first >= this.#snapshotBegun);
    // After a crash, the manifest may lack the reopened segment.
    if (begins || this.counters.syncs === 0) {
      diskFiles.syncDirectory(this.#directory);
      this.#writeManifest(segment);
    } else {
      this.#manifestTimer ??= setTimeout(() => this.#catchUpManifest(segment), MANIFEST_LAG_MILLISECONDS).unref();
    }
    this.#durable += batch.length;
    this.counters.records += batch.length;
    this.counters.syncs++;
    if (dropsEarlier) this.#removing = this.#removeSuperseded().catch((error: unknown) => this.#fail(error));
  }

  /** Removes one file at a time, which leaves threads for the syncs. */
  async #removeSuperseded(): Promise<void> {
    const paths = this.#findSegments((first) => first < this.#snapshotBegun);
    await this.#removing;
    for (const path of paths) await rm(path, { force: true });
  }

  /** Opens a new segment whose first record is `first`. */
  #begin(first: number): OpenSegment {
    this.#cancelManifestTimer();
    const previous = this.#segment;
    this.#segment = undefined;
    if (previous !== undefined) {
      closeSync(previous.file);
      this.#closed.push(listOpenSegment(previous));
    }
    const file = withSpareDescriptor(() => openSync(join(this.#directory, segmentName(first)), "wx"));
    writeAll(file, SEGMENT_HEAD, 0);
    const bytes = SEGMENT_HEAD.length;
    this.#segment = { file, first, bytes, fileBytes: bytes, hash: hashSegment(SEGMENT_HEAD) };
    return this.#segment;
  }

  /** Truncates a segment at `end`, and opens it for appending. */
  #reopen({ first, bytes: end }: ListedSegment): void {
    const path = join(this.#directory, segmentName(first));
    const file = openSync(path, "r+");
    ftruncateSync(file, end);
    fsyncSync(file);
    diskFiles.syncDirectory(this.#directory);
    this.#segment = { file, first, bytes: end, fileBytes: end, hash: hashSegment(readFileSync(path)) };
  }

  #findSegments(test: (first: number) => boolean): readonly string[] {
    return withSpareDescriptor(() => listSegments(this.#directory))
      .filter(test)
      .map((first) => join(this.#directory, segmentName(first)));
  }
}

/** Recovery finds both ends of a snapshot by the first records of the segments. */
function beginsSegment(kind: RecordKind): boolean {
  return kind !== "changes" && kind !== "piece";
}

function listOpenSegment({ first, bytes, hash }: OpenSegment): ListedSegment {
  return { first, bytes, hash: printHash(hash) };
}

/** Writes records after those of a segment, and renews its reserve up to `limit` if they have used that up. */
function extend(segment: OpenSegment, records: Uint8Array, limit: number): void {
  writeAll(segment.file, records, segment.bytes);
  segment.bytes += records.length;
  if (segment.bytes <= segment.fileBytes) return;
  const isWorthwhile = segment.bytes > SMALL_BYTES && records.length < SMALL_BYTES;
  const zeros = RESERVE.subarray(0, isWorthwhile ? Math.max(0, limit - segment.bytes) : 0);
  writeAll(segment.file, zeros, segment.bytes);
  segment.fileBytes = segment.bytes + zeros.length;
}

/** Must finish before the next segment begins, whose records would make the zeros look like damage. */
async function dropReserve(segment: OpenSegment): Promise<void> {
  if (segment.fileBytes === segment.bytes) return;
  ftruncateSync(segment.file, segment.bytes);
  segment.fileBytes = segment.bytes;
  await sync(segment.file);
}

function writeAll(file: number, bytes: Uint8Array, position: number): void {
  for (let written = 0; written < bytes.length;)
    written += writeSync(file, bytes, written, bytes.length - written, position + written);
}
