/**
 * The format of a record in a log segment. Sizes are in bytes, and numbers are big-endian:
 *
 *     checksum 4 · length 4 · kind 1 · sequence 6 · behind 4 · payload
 *
 * The checksum is the CRC-32 of the rest of the record. Records are numbered from 1. `behind` counts the latest
 * records, this one included, that were not known to be on stable storage when it was written. A readable record
 * therefore proves that all earlier ones were stable, which lets recovery distinguish a torn write from later
 * corruption.
 */
import { crc32 } from "node:zlib";

export const HEADER_BYTES = 19;

/** A kind's index is its number on the disk. `Storage` describes them. */
const KINDS = ["changes", "snapshot", "first piece", "piece", "last piece"] as const;
export type RecordKind = (typeof KINDS)[number];

export interface LogRecord {
  readonly kind: RecordKind;
  readonly sequence: number;
  /** All records up to this one were durable when this record was written. */
  readonly durable: number;
  readonly payload: Uint8Array;
}

export function encodeLogRecords(records: readonly LogRecord[]): Buffer {
  const total = records.reduce((sum, { payload }) => sum + HEADER_BYTES + payload.length, 0);
  const bytes = Buffer.allocUnsafe(total);
  let start = 0;
  for (const { kind, sequence, durable, payload } of records) {
    bytes.writeUInt32BE(payload.length, start + 4);
    bytes.writeUInt8(KINDS.indexOf(kind), start + 8);
    bytes.writeUIntBE(sequence, start + 9, 6);
    bytes.writeUInt32BE(sequence - durable, start + 15);
    bytes.set(payload, start + HEADER_BYTES);
    const end = start + HEADER_BYTES + payload.length;
    bytes.writeUInt32BE(crc32(bytes.subarray(start + 4, end)), start);
    start = end;
  }
  return bytes;
}

/** Reads the record at `start`, or returns undefined if it is incomplete or fails its checksum. */
export function readLogRecord(bytes: Buffer, start: number): LogRecord | undefined {
  if (bytes.length - start < HEADER_BYTES) return undefined;
  const end = start + HEADER_BYTES + bytes.readUInt32BE(start + 4);
  if (end > bytes.length) return undefined;
  if (crc32(bytes.subarray(start + 4, end)) !== bytes.readUInt32BE(start)) return undefined;
  const sequence = bytes.readUIntBE(start + 9, 6);
  return {
    kind: kindAt(bytes, start),
    sequence,
    durable: sequence - bytes.readUInt32BE(start + 15),
    payload: payloadAt(bytes, start),
  };
}

export function kindAt(bytes: Buffer, start: number): RecordKind {
  return KINDS[bytes.readUInt8(start + 8)] ?? "changes";
}

export function payloadAt(bytes: Buffer, start: number): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset + start + HEADER_BYTES, bytes.readUInt32BE(start + 4));
}
