/**
 * Reads the segments of a log after a crash. Unsynced writes may survive in any form: whole or partial records, zeros,
 * or later records without earlier ones. Recovery drops everything from the first unreadable record on. However, if a
 * later record proves that the unreadable one was durable, the crash did not cause the damage. The log is then refused,
 * because truncating it would silently lose acknowledged writes.
 */
import { HEADER_BYTES, readLogRecord, type LogRecord, type RecordKind } from "./logRecord.ts";

/** The magic bytes at the start of every segment: the format's name and version. */
export const SEGMENT_HEAD = Buffer.from("RIVNLOG1", "latin1");
/** The size at which a new segment begins. Recovery reads each in one piece. */
export const SEGMENT_BYTES = 8 * 1024 * 1024;

export interface Segment {
  /** The name used in error messages. */
  readonly name: string;
  /** The sequence number of its first record. */
  readonly first: number;
  readonly bytes: Buffer;
}

export interface LogReading {
  /** The segments, without the bytes of a torn write. */
  readonly valid: readonly Segment[];
  /** The sequence number of the last record. */
  readonly last: number;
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

/** Returns the kind of a segment's first record, unless that is torn. */
export function firstKindOf({ bytes, first }: Segment): RecordKind | undefined {
  const record = hasHead(bytes) ? readLogRecord(bytes, SEGMENT_HEAD.length) : undefined;
  return record?.sequence === first ? record.kind : undefined;
}

/**
 * Visits the valid records of the last segments of a log.
 *
 * @throws DamagedLogError when durable records are missing or altered.
 */
export function readLog(segments: readonly Segment[], visit?: (record: LogRecord) => void): LogReading {
  const valid: Segment[] = [];
  let last = (segments[0]?.first ?? 1) - 1;
  for (const [index, segment] of segments.entries()) {
    if (segment.first !== last + 1)
      throw new DamagedLogError(`The log goes from record ${String(last)} to ${segment.name}: a file is missing.`);
    const { offset, next } = readSegment(segment, visit);
    last = next - 1;
    if (offset > 0) valid.push({ ...segment, bytes: segment.bytes.subarray(0, offset) });
    if (offset > 0 && offset === segment.bytes.length) continue;
    const rest = [{ ...segment, bytes: segment.bytes.subarray(offset) }, ...segments.slice(index + 1)];
    if (rest.some(({ bytes }) => provesDurable(bytes, next))) throw damagedAt(segment, offset, next);
    break;
  }
  return { valid, last };
}

/**
 * Checks the prefix of a segment that is known to be on stable storage, which no crash can have torn.
 *
 * @throws DamagedLogError when that prefix is altered or truncated.
 */
export function checkDurableBytes(segment: Segment, durableBytes: number): void {
  const { offset, next } = readSegment(segment);
  if (offset < durableBytes) throw damagedAt(segment, offset, next);
}

function damagedAt({ name }: Segment, offset: number, record: number): DamagedLogError {
  return new DamagedLogError(
    `${name} is damaged at byte ${String(offset)}: record ${String(record)} was on stable storage, and cannot be read.`,
  );
}

/** Returns the end of the valid records, which is 0 if the segment has no header, and the next sequence number. */
function readSegment({ first, bytes }: Segment, visit?: (record: LogRecord) => void): { offset: number; next: number } {
  if (!hasHead(bytes)) return { offset: 0, next: first };
  let offset = SEGMENT_HEAD.length;
  for (let sequence = first; ; sequence++) {
    const record = readLogRecord(bytes, offset);
    if (record?.sequence !== sequence) return { offset, next: sequence };
    visit?.(record);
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
