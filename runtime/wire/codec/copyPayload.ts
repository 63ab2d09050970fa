import { headOf, TAG, TAG_WITHOUT_PROTOTYPE } from "./heads.ts";
import { decodeWritable } from "./payloadDecoder.ts";
import { encodePayload } from "./payloadEncoder.ts";

/** Returns the writable copy that a receiver would get. Unlike `structuredClone`, it keeps a `Buffer`. */
export function copyPayload(payload: unknown): unknown {
  return decodeWritable(encodePayload(payload));
}

const MARK = Buffer.from(headOf(TAG, TAG_WITHOUT_PROTOTYPE));

/** Returns a payload without the tag for a missing prototype, which is no part of the log's format. */
export function forLog(payload: Uint8Array): Uint8Array {
  const mayBeMarked = Buffer.from(payload.buffer, payload.byteOffset, payload.length).includes(MARK);
  return mayBeMarked ? encodePayload(decodeWritable(payload)).slice() : payload;
}
