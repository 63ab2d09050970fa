/** The limits on the payloads of each kind of sender. */
import { limitedTo, type ClassTests, type PayloadRules } from "../wire/codec/payloadRules.ts";
import { MAX_FORWARD_BYTES, MAX_PAYLOAD_BYTES } from "../wire/message.ts";

/** An external payload leaves room for the values that a server adds when it sends it on. */
const SIZE_LIMITS = { external: MAX_PAYLOAD_BYTES / 2, server: MAX_PAYLOAD_BYTES, forward: MAX_FORWARD_BYTES };

/** The rules for each kind of message. `answer` is the reply of a port or of a client. */
export type SenderRules = { readonly [kind in keyof typeof SIZE_LIMITS | "answer"]: PayloadRules };

/**
 * Any message of a server may reach a caller, so its classes must be known to be plain. The application's own classes,
 * such as its validated requests and its rows, may have decorators that hide nothing.
 */
export function senderRulesOf({ isPlain, hides, isInput }: ClassTests): SenderRules {
  return {
    server: limitedTo(SIZE_LIMITS.server, isPlain),
    external: limitedTo(SIZE_LIMITS.external, isInput),
    answer: limitedTo(SIZE_LIMITS.server, isInput),
    forward: limitedTo(SIZE_LIMITS.forward, (prototype) => !hides(prototype)),
  };
}

export function findSizeProblem(length: number, kind: keyof typeof SIZE_LIMITS): string | undefined {
  if (length <= SIZE_LIMITS.external) return undefined; // the smallest limit, which spares nearly all a lookup by name
  const limit = SIZE_LIMITS[kind];
  return length <= limit ? undefined : `it has ${String(length)} bytes, and the limit is ${String(limit)}`;
}
