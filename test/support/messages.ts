/** Creates the messages that tests pass to hosts. */
import { UNLISTED, type DeployedInstance, type LogicalAddress } from "../../runtime/wire/address.ts";
import { encodePayload } from "../../runtime/wire/codec/payloadEncoder.ts";
import { createMessage, type Extensions, type Message } from "../../runtime/wire/message.ts";

/** Encodes a message. A host looks up a sender that has no number by its role and id. */
export function messageTo(
  destination: DeployedInstance,
  handler: string,
  from: LogicalAddress,
  value: unknown,
  extensions: Extensions = {},
): Message {
  const sender = "number" in from ? (from as Message["from"]) : { ...from, number: UNLISTED };
  return createMessage({ destination, handler, from: sender, payload: encodePayload(value), ...extensions });
}
