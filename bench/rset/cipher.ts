/** Authenticated encryption with AES-256-GCM, repeated to give the benchmarks an adjustable cost. */
import { createCipheriv, createDecipheriv, createHash } from "node:crypto";
import { pure } from "riven";

export interface Cipher {
  /** The settings shared by all readers and writers. */
  readonly secret: string;
  /** The number of times each encryption and decryption is repeated, at least 1. */
  readonly rounds: number;
}

const ALGORITHM = "aes-256-gcm";
const TAG_BYTES = 16;

/**
 * Encrypts a text. The result has the text's length in bytes plus a 16-byte tag.
 *
 * @param label A name that is unique to this text, such as `request 7`.
 */
export const seal = pure((cipher: Cipher, label: string, text: string): Uint8Array => {
  try {
    return repeat(cipher, () => encrypt(cipher, label, text));
  } catch {
    return new Uint8Array(); // a call that may throw could not move to another component
  }
});

/** Decrypts a text. Returns undefined unless `seal` produced the bytes with the same label. */
export const unseal = pure((cipher: Cipher, label: string, sealed: Uint8Array): string | undefined => {
  try {
    return sealed.byteLength < TAG_BYTES ? undefined : repeat(cipher, () => decrypt(cipher, label, sealed));
  } catch {
    return undefined; // forged, or sealed under another label
  }
});

function encrypt(cipher: Cipher, label: string, text: string): Uint8Array {
  const encryption = createCipheriv(ALGORITHM, keyOf(cipher), nonceOf(label));
  const encrypted = encryption.update(text, "utf8");
  return new Uint8Array(Buffer.concat([encrypted, encryption.final(), encryption.getAuthTag()]));
}

function decrypt(cipher: Cipher, label: string, sealed: Uint8Array): string {
  const decryption = createDecipheriv(ALGORITHM, keyOf(cipher), nonceOf(label));
  decryption.setAuthTag(sealed.subarray(-TAG_BYTES));
  return decryption.update(sealed.subarray(0, -TAG_BYTES), undefined, "utf8") + decryption.final("utf8");
}

function repeat<T>({ rounds }: Cipher, work: () => T): T {
  let result = work();
  for (let round = 1; round < rounds; round++) result = work();
  return result;
}

function keyOf({ secret }: Cipher): Uint8Array {
  return createHash("sha256").update(secret).digest();
}

function nonceOf(label: string): Uint8Array {
  return createHash("sha256").update(label).digest().subarray(0, 12);
}
