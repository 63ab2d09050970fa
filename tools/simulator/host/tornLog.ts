/**
 * Lays out the bytes on disk after a crash, and reads them with the runtime's log reader.
 *
 * All unsynced records are being written when the process crashes. Some reach the disk intact, and the next may be
 * torn. The bytes after the tear may be the disk's old content or later records, because disks do not write sectors in
 * order.
 */
import {
  encodeLogRecords,
  firstKindOf,
  HEADER_BYTES,
  type LogRecord,
  readLog,
  type Segment,
  SEGMENT_HEAD,
} from "../../../runtime/index.ts";

/** The bytes that follow the written prefix of a torn record. */
export type Tail = "nothing" | "zeros" | "noise" | "later records";

/** Describes a partially written record. */
export interface Tear {
  /** The number of its bytes that reached the disk. */
  readonly bytes: number;
  readonly tail: Tail;
}

interface StoredRecord {
  readonly record: Uint8Array;
  /** True if the record supersedes all earlier ones. Such a record begins a segment. */
  readonly snapshot: boolean;
}

/** Consecutive recovered records. `before` is the log position of the first. */
export interface RecoveredLog {
  readonly before: number;
  readonly records: readonly Uint8Array[];
}

export function sizeOnDisk({ record, snapshot }: StoredRecord): number {
  return (snapshot ? SEGMENT_HEAD.length : 0) + HEADER_BYTES + record.length;
}

/**
 * Returns the segments of a log after a crash.
 *
 * @param entries The complete log.
 * @param stable The number of entries on stable storage.
 * @param survivors The number of entries that reached the disk intact.
 */
export function layOutTorn(
  entries: readonly StoredRecord[],
  stable: number,
  survivors: number,
  tear: Tear | undefined,
): readonly Segment[] {
  const last = entries.findLastIndex(({ snapshot }, index) => snapshot && index < stable);
  const segments: { readonly first: number; readonly pieces: Buffer[] }[] = [];
  for (let index = Math.max(last, 0); index < entries.length; index++) {
    const entry = entries[index];
    if (entry === undefined || (index > survivors && entry.snapshot)) break;
    const begins = segments.length === 0 || entry.snapshot;
    if (begins && (index < survivors || tear !== undefined)) segments.push({ first: index + 1, pieces: [] });
    const bytes = encodeEntry(entry, index + 1, stable, begins);
    const pieces = segments.at(-1)?.pieces ?? [];
    if (index < survivors) pieces.push(bytes);
    else if (tear !== undefined && index === survivors) pieces.push(applyTear(bytes, tear));
    else if (tear?.tail === "later records") pieces.push(bytes);
    else break;
  }
  return segments.map(({ first, pieces }) => ({
    name: `segment ${String(first)}`,
    first,
    bytes: Buffer.concat(pieces),
  }));
}

/**
 * Recovers the records in `segments` with the runtime's log reader.
 *
 * @throws DamagedLogError if the reader misclassifies a torn write as corruption.
 */
export function readSegments(segments: readonly Segment[]): RecoveredLog {
  const snapshot = segments.findLastIndex((segment) => firstKindOf(segment) === "snapshot");
  const records: LogRecord[] = [];
  readLog(segments.slice(Math.max(snapshot, 0)), (record) => records.push(record));
  return { before: (records[0]?.sequence ?? 1) - 1, records: records.map(({ payload }) => payload) };
}

/** Encodes a record as if all unsynced records belonged to one write that began after the last sync. */
function encodeEntry({ record, snapshot }: StoredRecord, sequence: number, stable: number, begins: boolean): Buffer {
  const written: LogRecord = {
    kind: snapshot ? "snapshot" : "changes",
    sequence,
    durable: Math.min(sequence - 1, stable),
    payload: record,
  };
  const bytes = encodeLogRecords([written]);
  return begins ? Buffer.concat([SEGMENT_HEAD, bytes]) : bytes;
}

function applyTear(bytes: Buffer, { bytes: reached, tail }: Tear): Buffer {
  const prefix = bytes.subarray(0, reached);
  switch (tail) {
    case "nothing":
      return prefix;
    case "zeros":
    case "later records":
      return Buffer.concat([prefix, Buffer.alloc(bytes.length - prefix.length)]);
    case "noise":
      return Buffer.concat([prefix, Buffer.from(bytes.subarray(prefix.length).map((byte, index) => ~byte ^ index))]);
  }
}
