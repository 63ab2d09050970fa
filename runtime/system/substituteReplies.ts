/** The payloads that take the place of a reply which no handler can send. */
import { encodePayload } from "../wire/codec/payloadEncoder.ts";
import { errorClassesOf, rejectionOf } from "./errors.ts";
import { oversizedReply } from "./replies.ts";

/** Returns the payload that stands for a reply whose fragments together are too large. */
export function encodeOversizedReply(): Uint8Array {
  return encodePayload(rejectionOf(oversizedReply(), errorClassesOf([], [])));
}

/** Returns the payload that stands for a reply that was dropped. Its request fails with `OutcomeUnknown`. */
export function encodeLostReply(reason: string): Uint8Array {
  return encodePayload({ lost: reason });
}
