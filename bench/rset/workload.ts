/** The replicated set's client workload and encryption cost. */
import type { Cipher } from "./cipher.ts";

const secret = "what the clients and the leader of this sample share";

/** `RSET_ROUNDS` sets the cost of the leader's encryption. */
export const SERVER_CIPHER: Cipher = { secret, rounds: Number(process.env["RSET_ROUNDS"] ?? 20) };
/** Clients encrypt only once, so that they are not the bottleneck. */
export const CLIENT_CIPHER: Cipher = { secret, rounds: 1 };

/** Returns the element that a request inserts. */
export function elementOf(id: string): string {
  return `element of ${id}`;
}

/** Tests whether a client's n-th operation is a lookup rather than an insert. */
export function looksFor(n: number): boolean {
  return n % 8 === 3;
}
