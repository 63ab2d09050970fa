/**
 * Reads the segments of a log after a crash. Unsynced writes may survive in any form: whole or partial records, zeros,
 * or later records without earlier ones. Recovery drops everything from the first unreadable record on. However, if a
 * later record proves that the unreadable one was durable, the crash did not cause the damage. The log is then refused,
 * because truncating it would silently lose acknowledged writes.
 */
import { HEADER_BYTES, readLogRecord, type LogRecord } from "./logRecord.ts";

/** The magic bytes at the start of every segment: the format's name and version. */
export const SEGMENT_HEAD = Buffer.from("RIVNLOG1", "latin1");

export interface Segment {
  /** The name used in error messages. */
  readonly name: string;
  /** The sequence number of its first record. */
  readonly first: number;
  readonly bytes: Buffer;
}

export interface LogReading {
  readonly records: readonly LogRecord[];
  /** The end of the valid records; any later bytes are a torn write. Undefined when there are no segments. */
  readonly end: { readonly segment: Segment; readonly offset: number } | undefined;
}

/** Thrown when a log's files are missing, altered, or belong to another log. */
export class DamagedLogError extends Error {
  override readonly name = "DamagedLogError";
}

/** Returns the result of `read`, or the {@link DamagedLogError} that it throws. */
export function catchDamage<T>(read: () => T): T | DamagedLogError {
  try {
    return read();
  } catch (error) {
    if (error instanceof DamagedLogError) return error;
    throw error;
  }
}

/** Tests whether a segment begins with a snapshot, which supersedes all earlier segments. */
export function beginsWithSnapshot({ bytes, first }: Segment): boolean {
  const record = hasHead(bytes) ? readLogRecord(bytes, SEGMENT_HEAD.length) : undefined;
  return record?.isSnapshot === true && record.sequence === first;
}

/**
 * Reads the valid records of a log.
 *
 * @param segments In order. The first must be the log's oldest segment, or begin with a snapshot.
 * @throws DamagedLogError when durable records are missing or altered.
 */
export function readLog(segments: readonly Segment[]): LogReading {
  const records: LogRecord[] = [];
  let end: LogReading["end"];
  const [oldest] = segments;
  if (oldest !== undefined && oldest.first !== 1 && !beginsWithSnapshot(oldest)) {
    throw new DamagedLogError(
      `${oldest.name} is the oldest file of the log, and does not begin with a snapshot: files are missing.`,
    );
  }
  for (const [index, segment] of segments.entries()) {
    const sequence = (records.at(-1)?.sequence ?? segment.first - 1) + 1;
    if (segment.first !== sequence) {
      throw new DamagedLogError(
        `The log goes from record ${String(sequence - 1)} to ${segment.name}: a file is missing.`,
      );
    }
    const offset = readSegment(segment, records);
    if (offset === segment.bytes.length && offset > 0) {
      end = { segment, offset };
      continue;
    }
    const lost = (records.at(-1)?.sequence ?? segment.first - 1) + 1;
    const rest = [{ ...segment, bytes: segment.bytes.subarray(offset) }, ...segments.slice(index + 1)];
    if (rest.some(({ bytes }) => provesDurable(bytes, lost))) {
      throw damagedAt(segment, offset, lost);
    }
    return offset === 0 ? { records, end } : { records, end: { segment, offset } };
  }
  return { records, end };
}

/**
 * Checks the prefix of a segment that is known to be on stable storage, which no crash can have torn.
 *
 * @throws DamagedLogError when that prefix is altered or truncated.
 */
export function checkDurableBytes(segment: Segment, durableBytes: number): void {
  const records: LogRecord[] = [];
  const offset = readSegment(segment, records);
  if (offset < durableBytes) throw damagedAt(segment, offset, segment.first + records.length);
}

function damagedAt({ name }: Segment, offset: number, record: number): DamagedLogError {
  return new DamagedLogError(
    `${name} is damaged at byte ${String(offset)}: record ${String(record)} was on stable storage, and cannot be read.`,
  );
}

/** Appends a segment's records to `records`. Returns the offset of their end, or 0 if the segment has no header. */
function readSegment({ first, bytes }: Segment, records: LogRecord[]): number {
  if (!hasHead(bytes)) return 0;
  let offset = SEGMENT_HEAD.length;
  for (let sequence = first; ; sequence++) {
    const record = readLogRecord(bytes, offset);
    if (record?.sequence !== sequence) return offset;
    records.push(record);
    offset += HEADER_BYTES + record.payload.length;
  }
}

function hasHead(bytes: Buffer): boolean {
  return bytes.subarray(0, SEGMENT_HEAD.length).equals(SEGMENT_HEAD);
}

/** Tests whether a record at any offset in `bytes` was written after record `sequence` became durable. */
function provesDurable(bytes: Buffer, sequence: number): boolean {
  for (let start = 0; start + HEADER_BYTES <= bytes.length; start++) {
    const plausible = bytes.readUIntBE(start + 9, 6);
    if (plausible <= sequence || bytes.readUInt32BE(start + 4) > bytes.length - start - HEADER_BYTES) continue;
    const record = readLogRecord(bytes, start);
    if (record !== undefined && record.durable >= sequence) return true;
  }
  return false;
}
