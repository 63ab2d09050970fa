/**
 * Implements `RIVEN_PAYLOADS=json`, which sends payloads as JSON so that they are readable in a packet capture. CBOR
 * tag 262 (embedded JSON) marks them, so every receiver accepts both forms.
 */
import { FrameError } from "./frame.ts";
import { decodePayload } from "./payloadDecoder.ts";
import { encodePayload } from "./payloadEncoder.ts";
import { fromTaggedJson, TaggedJsonError, toTaggedJson } from "./taggedJson.ts";

/** Tag 262, followed by the head of a byte string with a four-byte length. */
const MARK = [0xd9, 0x01, 0x06, 0x5a] as const;
const HEAD_BYTES = MARK.length + 4;

const sendsJson = process.env["RIVEN_PAYLOADS"] === "json";

/** Converts a CBOR payload to the configured wire form. */
export const toWire: (payload: Uint8Array) => Uint8Array = sendsJson ? toJson : (payload) => payload;

/**
 * Converts a received payload to CBOR.
 *
 * @throws FrameError when it is tagged as JSON but is invalid.
 */
export function fromWire(bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== MARK[0] || MARK.some((byte, i) => bytes[i] !== byte)) return bytes;
  try {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset + HEAD_BYTES, bytes.length - HEAD_BYTES).toString();
    return encodePayload(fromTaggedJson(JSON.parse(text)));
  } catch {
    throw new FrameError("a payload that is tagged as JSON but is invalid");
  }
}

/**
 * Converts a payload to tagged JSON. A payload that would not round-trip, such as one with NaN or a typed array,
 * remains CBOR.
 */
export function toJson(payload: Uint8Array): Uint8Array {
  const text = JSON.stringify(toTaggedJson(decodePayload(payload)));
  try {
    if (Buffer.compare(encodePayload(fromTaggedJson(JSON.parse(text))), payload) !== 0) return payload;
  } catch (error) {
    if (error instanceof TaggedJsonError) return payload;
    throw error;
  }
  const json = Buffer.from(text);
  const marked = Buffer.alloc(HEAD_BYTES + json.length);
  marked.set(MARK);
  marked.writeUInt32BE(json.length, MARK.length);
  marked.set(json, HEAD_BYTES);
  return marked;
}
