/** Checks the files of a log against its manifest, and reads its records with one segment in memory at a time. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { listSegment, readManifest, segmentName, type ListedSegment } from "./logManifest.ts";
import { kindAt, payloadAt, HEADER_BYTES, type RecordKind } from "./logRecord.ts";
import {
  catchDamage,
  checkDurableBytes,
  DamagedLogError,
  firstKindOf,
  readLog,
  SEGMENT_HEAD,
  type Segment,
} from "./readLog.ts";
import { readIntoOneBuffer, type ReadFile } from "./reusedBuffer.ts";

const SEGMENT_NAME = /^(\d{15})\.log$/;

/** Iterates the last complete snapshot and the changes after it. Each iteration reads the files again. */
export class StoredLog implements Iterable<Uint8Array> {
  /** The valid part of each segment. Any further bytes or segments are a torn write. */
  readonly segments: readonly ListedSegment[];
  /** The sequence number of the last record. */
  readonly last: number;
  readonly #directory: string;
  /** The indexes of the segments that begin with the first and with the last record of the snapshot. */
  #begun: number | undefined;
  #completed: number | undefined;

  /**
   * The log may be in use; an incomplete write is ignored.
   *
   * @param checksAll Also checks the segments before the snapshot.
   * @throws DamagedLogError when the log is missing, or durable records are missing or altered.
   */
  constructor(directory: string, checksAll = true) {
    this.#directory = directory;
    const listed = readManifest(directory).segments;
    const present = listSegments(directory);
    const missing = listed.find(({ first }) => !present.includes(first));
    if (missing !== undefined) throw new DamagedLogError(`${join(directory, segmentName(missing.first))} is missing.`);
    // A crash can leave segments that the manifest no longer lists, and one that it does not list yet.
    const later = present.filter((first) => first > (listed.at(-1)?.first ?? 0));
    const all = [...listed, ...later.map((first) => listSegment(first, new Uint8Array()))];
    const read = readIntoOneBuffer();
    let whole = Math.max(0, listed.length - 1);
    for (const [index, expected] of [...all.entries()].reverse()) {
      if (this.#begun !== undefined && !checksAll) break;
      const segment = this.#readChecked(expected, read);
      if (this.#begun !== undefined) continue;
      if (segment.bytes.length > expected.bytes) whole = Math.min(whole, index);
      const kind = firstKindOf(segment);
      if (kind === "snapshot" || kind === "last piece") this.#completed ??= index;
      if (kind === "snapshot" || (kind === "first piece" && this.#completed !== undefined)) this.#begun = index;
      else if (index === 0 && expected.first !== 1) {
        throw new DamagedLogError(
          `${segment.name} is the oldest file of the log, and does not begin with a snapshot: files are missing.`,
        );
      }
    }
    // The hashes vouch for the whole segments, so only the others need their checksums.
    const { valid, last } = readLog(all.slice(whole).map(({ first }) => this.#read(first)));
    this.segments = [...all.slice(0, whole), ...valid.map(({ first, bytes }) => listSegment(first, bytes))];
    this.last = last;
  }

  [Symbol.iterator](): Iterator<Uint8Array> {
    return this.#iterate();
  }

  /** Iterates the same records with less memory. Each is valid only until the next is requested. */
  transient(): Iterable<Uint8Array> {
    const read = readIntoOneBuffer();
    return { [Symbol.iterator]: () => this.#iterate(read) };
  }

  *#iterate(read?: ReadFile): Iterator<Uint8Array> {
    const completed = this.#completed ?? 0;
    yield* this.#select(this.segments.slice(this.#begun, completed), ["first piece", "piece"], read);
    yield* this.#select(this.segments.slice(completed), ["snapshot", "last piece", "changes"], read);
  }

  /** Iterates the changes that the snapshot has superseded, if the log has retained them. */
  earlier(): Iterable<Uint8Array> {
    return (this.#begun ?? 0) === 0 ? [] : this.#select(this.segments.slice(0, this.#completed), ["changes"]);
  }

  *#select(segments: readonly ListedSegment[], kinds: readonly RecordKind[], read?: ReadFile): Iterable<Uint8Array> {
    for (const { first, bytes: end } of segments) {
      const { bytes } = this.#read(first, read);
      for (let offset = SEGMENT_HEAD.length; offset < end;) {
        const payload = payloadAt(bytes, offset);
        if (kinds.includes(kindAt(bytes, offset))) yield payload;
        offset += HEADER_BYTES + payload.length;
      }
    }
  }

  #readChecked({ first, bytes, hash }: ListedSegment, read: ReadFile): Segment {
    const segment = this.#read(first, read);
    if (listSegment(first, segment.bytes.subarray(0, bytes)).hash === hash) return segment;
    checkDurableBytes(segment, bytes);
    throw new DamagedLogError(`${segment.name} is not the file that the manifest lists.`);
  }

  #read(first: number, read: ReadFile = readFileSync): Segment {
    const name = join(this.#directory, segmentName(first));
    return { name, first, bytes: read(name) };
  }
}

/** Returns undefined for an instance that has no log. See {@link StoredLog}. */
export function findLog(directory: string): StoredLog | undefined {
  if (!existsSync(directory)) return undefined;
  // A running log may have overwritten its reserve of zeros during the read, which then looks like damage.
  const log = catchDamage(() => new StoredLog(directory));
  return log instanceof DamagedLogError ? new StoredLog(directory) : log;
}

/** Lists the first sequence number of each segment, in order. */
export function listSegments(directory: string): readonly number[] {
  return readdirSync(directory)
    .flatMap((name) => SEGMENT_NAME.exec(name)?.[1] ?? [])
    .map(Number)
    .sort((a, b) => a - b);
}
