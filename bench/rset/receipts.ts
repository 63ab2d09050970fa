/** The replicas' replies, for the variants in which replicas encrypt. */
import { unseal, type Cipher } from "./cipher.ts";

/** An encrypted number that a replica reports for a request. */
export interface Receipt {
  readonly replica: string;
  readonly sealed: Uint8Array;
}

/** Returns the encryption label of a receipt. */
export const receiptLabel = (replica: string, id: string): string => `receipt ${replica} ${id}`;

/** Returns the number in a receipt, or NaN if the receipt is not authentic. */
export function numberIn(cipher: Cipher, id: string, { replica, sealed }: Receipt): number {
  return Number(unseal(cipher, receiptLabel(replica, id), sealed) ?? "none");
}
