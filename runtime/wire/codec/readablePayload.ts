/**
 * For debugging: with `RIVEN_PAYLOADS=json`, what a process sends to others can be read with any tool that shows packets. A
 * payload is then JSON in place of CBOR, marked as RFC 8949 and IANA say (tag 262, embedded JSON), so that whoever gets it
 * understands both.
 */
import { FrameError } from "./frame.ts";
import { decodePayload } from "./payloadDecoder.ts";
import { encodePayload } from "./payloadEncoder.ts";
import { fromTaggedJson, toTaggedJson } from "./taggedJson.ts";

/** Tag 262, and the head of a byte string whose length has four bytes. */
const MARK = [0xd9, 0x01, 0x06, 0x5a] as const;
const HEAD_BYTES = MARK.length + 4;

const isWanted = process.env["RIVEN_PAYLOADS"] === "json";

/** A payload as it leaves this process. */
export const toWire: (payload: Uint8Array) => Uint8Array = isWanted ? toJson : (payload) => payload;

/** A payload as this process works with it. @throws FrameError when it is marked as JSON and is none. */
export function fromWire(bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== MARK[0] || MARK.some((byte, i) => bytes[i] !== byte)) return bytes;
  try {
    const text = Buffer.from(bytes.buffer, bytes.byteOffset + HEAD_BYTES, bytes.length - HEAD_BYTES).toString();
    return encodePayload(fromTaggedJson(JSON.parse(text)));
  } catch {
    throw new FrameError("a payload that is marked as JSON, and is none");
  }
}

/** What {@link toWire} does when JSON is wanted. A payload with NaN or a typed array, which JSON cannot express, stays CBOR. */
export function toJson(payload: Uint8Array): Uint8Array {
  const text = JSON.stringify(toTaggedJson(decodePayload(payload)));
  if (text.includes('{"$number":"NaN"}')) return payload;
  if (Buffer.compare(encodePayload(fromTaggedJson(JSON.parse(text))), payload) !== 0) return payload;
  const json = Buffer.from(text);
  const marked = Buffer.alloc(HEAD_BYTES + json.length);
  marked.set(MARK);
  marked.writeUInt32BE(json.length, MARK.length);
  marked.set(json, HEAD_BYTES);
  return marked;
}
