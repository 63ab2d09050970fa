/** The write-ahead log of one instance: segment files and a manifest in a dedicated directory. */
import { randomUUID, type Hash } from "node:crypto";
import {
  closeSync,
  existsSync,
  fdatasync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { diskFiles } from "./fileOperations.ts";
import {
  hashSegment,
  hasManifest,
  listSegment,
  printHash,
  readManifest,
  segmentName,
  writeManifest,
  type ListedSegment,
  type Manifest,
} from "./logManifest.ts";
import { encodeLogRecords } from "./logRecord.ts";
import {
  beginsWithSnapshot,
  checkDurableBytes,
  DamagedLogError,
  readLog,
  SEGMENT_HEAD,
  type Segment,
} from "./readLog.ts";
import type { SnapshotOptions, Storage, LogEvents } from "../../kernel/parts/durablePart.ts";

export interface FileLogOptions extends LogEvents {
  /** The size at which a new segment begins. @defaultValue 64 MiB */
  readonly segmentBytes?: number;
}

export interface LogCounters {
  records: number;
  syncs: number;
  bytes: number;
}

interface Entry {
  readonly payload: Uint8Array;
  /** Defined when the entry is a snapshot. */
  readonly snapshot?: SnapshotOptions;
}

interface Waiter {
  /** The last record that had been appended when the sync was requested. */
  readonly sequence: number;
  readonly done: () => void;
}

/** The segment being written. `bytes` and `hash` exclude a write whose sync has not finished. */
interface OpenSegment {
  readonly file: number;
  readonly first: number;
  bytes: number;
  readonly hash: Hash;
}

const SEGMENT_BYTES = 64 * 1024 * 1024;
/** The longest time the manifest may lag behind acknowledged records. An update per record would triple the syncs. */
const MANIFEST_LAG_MILLISECONDS = 1000;
const SEGMENT_NAME = /^(\d{15})\.log$/;
const sync = promisify(fdatasync);

/**
 * Uses group commit: one write and one sync cover all records appended before the sync began, and later records share
 * the next one. A write starts only after the previous sync has finished, and a segment only after the previous segment
 * is durable. Recovery relies on both.
 */
export class FileLog implements Storage {
  readonly counters: LogCounters = { records: 0, syncs: 0, bytes: 0 };
  readonly #directory: string;
  readonly #options: FileLogOptions;
  readonly #identity: Omit<Manifest, "segments">;
  /** Set while the manifest lags behind. */
  #manifestTimer: NodeJS.Timeout | undefined;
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
  recover(): readonly Uint8Array[] {
    const { needed, segments } = readSegments(this.#directory, "needed");
    const { records, end } = readLog(needed);
    const last = end?.segment.first ?? 0;
    this.#removeSegments((first) => first > last);
    this.#closed = segments.filter(({ first }) => first < last);
    if (end !== undefined) this.#reopen(end.segment, end.offset);
    this.#appended = records.at(-1)?.sequence ?? (end === undefined ? 0 : end.segment.first - 1);
    this.#durable = this.#appended;
    return records.map(({ payload }) => payload);
  }

  /** Returns the records before the last snapshot. Call it after {@link recover}. */
  earlier(): readonly Uint8Array[] {
    if (this.#closed.length === 0) return [];
    const { records } = readLog(readSegments(this.#directory, "all").needed);
    const snapshot = records.findLastIndex(({ isSnapshot }) => isSnapshot);
    return records.slice(0, Math.max(0, snapshot)).map(({ payload }) => payload);
  }

  append(payload: Uint8Array): void {
    this.#enqueue({ payload });
  }

  snapshot(payload: Uint8Array, snapshot: SnapshotOptions): void {
    this.#enqueue({ payload, snapshot });
  }

  sync(done: () => void): void {
    if (this.#isClosing) return;
    this.#waiters.push({ sequence: this.#appended, done });
    // Deferring the write lets the other records of the current task join the batch.
    this.#writing ??= Promise.resolve().then(() => this.#write());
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
    const segment = this.#segment;
    if (segment === undefined) return;
    this.#segment = undefined;
    closeSync(segment.file);
    this.#updateManifest(segment);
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
      if (this.#failed) return; // `#writing` stays set, which blocks further writes
      const waiting = this.#waiters.findIndex(({ sequence }) => sequence > this.#durable);
      const served = this.#waiters.splice(0, waiting < 0 ? this.#waiters.length : waiting);
      for (const { done } of served) done();
    }
    this.#writing = undefined;
  }

  /**
   * Ends a batch before a snapshot, which begins a segment, and at a size that keeps the segment readable in one piece.
   */
  #nextBatch(): readonly Entry[] {
    let bytes = 0;
    const next = this.#entries.findIndex(({ payload, snapshot }, index) => {
      bytes += payload.length;
      return index > 0 && (snapshot !== undefined || bytes > SEGMENT_BYTES);
    });
    return this.#entries.splice(0, next < 0 ? this.#entries.length : next);
  }

  async #writeBatch(batch: readonly Entry[]): Promise<void> {
    const durable = this.#durable;
    const bytes = encodeLogRecords(
      batch.map(({ payload, snapshot }, index) => ({
        isSnapshot: snapshot !== undefined,
        sequence: durable + 1 + index,
        durable,
        payload,
      })),
    );
    const snapshot = batch[0]?.snapshot;
    const open = this.#segment;
    const isFull = open === undefined || open.bytes >= (this.#options.segmentBytes ?? SEGMENT_BYTES);
    const begins = isFull || snapshot !== undefined;
    // A crash may have torn the first record of the open segment, which then has the name that a new one would get.
    const segment = open !== undefined && (!begins || open.first === durable + 1) ? open : this.#begin(durable + 1);
    writeAll(segment.file, bytes); // reaches only the page cache, so it blocks briefly
    const begun = performance.now();
    await sync(segment.file);
    this.#options.onSync?.(performance.now() - begun);
    segment.bytes += bytes.length;
    segment.hash.update(bytes);
    if (snapshot?.keepEarlier === false) this.#closed = [];
    if (begins) {
      diskFiles.syncDirectory(this.#directory);
      this.#writeManifest(segment);
    } else {
      this.#manifestTimer ??= setTimeout(() => this.#updateManifest(segment), MANIFEST_LAG_MILLISECONDS).unref();
    }
    this.#durable += batch.length;
    this.counters.records += batch.length;
    this.counters.bytes += bytes.length;
    this.counters.syncs++;
    if (snapshot?.keepEarlier === false) this.#removeSegments((first) => first < segment.first);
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
    const file = openSync(join(this.#directory, segmentName(first)), "wx");
    writeAll(file, SEGMENT_HEAD);
    this.#segment = { file, first, bytes: SEGMENT_HEAD.length, hash: hashSegment(SEGMENT_HEAD) };
    return this.#segment;
  }

  /** Truncates a segment at `end`, and opens it for appending. */
  #reopen({ name: path, first, bytes }: Segment, end: number): void {
    const file = openSync(path, "r+");
    ftruncateSync(file, end);
    fsyncSync(file);
    closeSync(file);
    diskFiles.syncDirectory(this.#directory);
    this.#segment = { file: openSync(path, "a"), first, bytes: end, hash: hashSegment(bytes.subarray(0, end)) };
  }

  #removeSegments(isRemoved: (first: number) => boolean): void {
    for (const first of listSegments(this.#directory).filter(isRemoved)) {
      rmSync(join(this.#directory, segmentName(first)));
    }
  }
}

function listOpenSegment({ first, bytes, hash }: OpenSegment): ListedSegment {
  return { first, bytes, hash: printHash(hash) };
}

/**
 * Reads all retained records, including those that snapshots have superseded. The log may be in use; an incomplete
 * write is ignored.
 *
 * @throws DamagedLogError when durable records are missing or altered.
 */
export function readWholeLog(directory: string): readonly Uint8Array[] {
  if (!existsSync(directory)) return [];
  return readLog(readSegments(directory, "all").needed).records.map(({ payload }) => payload);
}

/**
 * Checks every segment of a log without changing it, and returns the records that recovery would.
 *
 * @throws DamagedLogError when the log is missing, or durable records are missing or altered.
 */
export function inspectLog(directory: string): readonly Uint8Array[] {
  return readLog(readSegments(directory, "checkAll").needed).records.map(({ payload }) => payload);
}

/**
 * Reads segments, and checks them against the manifest.
 *
 * @param mode `needed` reads from the last snapshot on. `checkAll` also checks the earlier segments, one at a time.
 *   `all` returns every segment.
 */
function readSegments(
  directory: string,
  mode: "needed" | "checkAll" | "all",
): { readonly needed: readonly Segment[]; readonly segments: readonly ListedSegment[] } {
  const listed = readManifest(directory).segments;
  const present = new Set(listSegments(directory));
  const missing = listed.find(({ first }) => !present.has(first));
  if (missing !== undefined) throw new DamagedLogError(`${join(directory, segmentName(missing.first))} is missing.`);
  // A crash can leave segments that the manifest no longer lists, and one that it does not list yet.
  const later = [...present].filter((first) => first > (listed.at(-1)?.first ?? 0));
  const segments = [...listed, ...later.map((first) => listSegment(first, new Uint8Array()))];
  const needed: Segment[] = [];
  let isComplete = false;
  for (const [index, { first, bytes, hash }] of [...segments.entries()].reverse()) {
    if (isComplete && mode === "needed") break;
    const name = join(directory, segmentName(first));
    const segment = { name, first, bytes: readFileSync(name) };
    checkDurableBytes(segment, bytes);
    const whole = hashSegment(segment.bytes.subarray(0, bytes));
    if (printHash(whole) !== hash) throw new DamagedLogError(`${name} is not the file that the manifest lists.`);
    whole.update(segment.bytes.subarray(bytes));
    segments[index] = { first, bytes: segment.bytes.length, hash: printHash(whole) };
    if (!isComplete) needed.unshift(segment);
    isComplete ||= mode !== "all" && beginsWithSnapshot(segment);
  }
  return { needed, segments };
}

/** Lists the first sequence number of each segment, in order. */
function listSegments(directory: string): readonly number[] {
  return readdirSync(directory)
    .flatMap((name) => SEGMENT_NAME.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b);
}

function writeAll(file: number, bytes: Uint8Array): void {
  for (let written = 0; written < bytes.length;) written += writeSync(file, bytes, written);
}
