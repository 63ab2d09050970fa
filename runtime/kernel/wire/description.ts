/**
 * A canonical form of runtime state for model checking. Two instances with equal descriptions behave identically from
 * then on.
 */
import { printLogical } from "./address.ts";
import type { Incoming, Outgoing } from "./message.ts";

export type Description = string | number | bigint | boolean | null | undefined | readonly Description[];

/**
 * Maps an activation number to its rank among the activations that are still awaited. Only their relative order
 * matters, so ranks make equivalent states compare equal.
 */
export type Rank = (activation: number) => number;

/** Serializes every property of a message that can affect its receiver. */
export function describeMessage(message: Incoming | Outgoing): string {
  const { handler, from, payload, stamp, round, fragment, ask } = message;
  const fragments = "fragmentsOf" in message ? message.fragmentsOf?.map(describeMessage) : undefined;
  return JSON.stringify([
    handler,
    printLogical(from),
    Buffer.from(payload.buffer, payload.byteOffset, payload.length).toString("latin1"),
    stamp === undefined ? 0 : [stamp.channel, stamp.sender, stamp.sequence],
    round ?? 0,
    fragment === undefined
      ? 0
      : [fragment.epoch, fragment.round, fragment.ordinal, fragment.partition, fragment.partitions, fragment.by],
    fragments ?? 0,
    "destination" in message ? message.destination.number : -1,
    ...(ask === undefined ? [] : [ask.component, ask.partition, ask.id]),
  ]);
}
