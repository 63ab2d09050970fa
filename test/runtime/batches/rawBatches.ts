/** Assembles batches byte by byte, so that they need not be well formed. */
import { BATCH_FRAME, ENTRY_HEADER_BYTES, NAME_ENTRY } from "../../../runtime/batches/batchFormat.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { frameOf } from "../../../runtime/tcp/transport/frames.ts";

export interface EntryHeader {
  readonly handler: number;
  readonly flags?: number;
  readonly to: number;
  readonly from: number;
}

/** @param parts The extensions, and then the payload. */
export function entry({ handler, flags = 0, to, from }: EntryHeader, ...parts: readonly Uint8Array[]): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(4), uint16s(handler, flags, to, from), ...parts]);
  bytes.writeUInt32LE(bytes.length);
  return bytes;
}

export function nameEntry(slot: number, role: string, id: string): Buffer {
  return entry({ handler: NAME_ENTRY, to: slot, from: 0 }, encodePayload([role, id]));
}

/** Returns a frame. By default, it announces all entries that are not names, and no requests. */
export function batch(
  entries: readonly Buffer[],
  { messages = entries.filter(isMessage).length, hasRequests = false } = {},
): Uint8Array {
  return frameOf(Uint8Array.of(BATCH_FRAME, Number(hasRequests)), uint16s(messages), Buffer.concat(entries));
}

export function uint16s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(2 * values.length);
  for (const [index, value] of values.entries()) bytes.writeUInt16LE(value, 2 * index);
  return bytes;
}

function isMessage(bytes: Buffer): boolean {
  return bytes.length < ENTRY_HEADER_BYTES || bytes.readUInt16LE(4) !== NAME_ENTRY;
}
