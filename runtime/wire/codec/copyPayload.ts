import { decodeWritable } from "./payloadDecoder.ts";
import { encodePayload } from "./payloadEncoder.ts";

/** Returns the writable copy that a receiver would get. Unlike `structuredClone`, it keeps a `Buffer`. */
export function copyPayload(payload: unknown): unknown {
  return decodeWritable(encodePayload(payload));
}
