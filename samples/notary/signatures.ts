/** Ed25519 signatures. They are deterministic, so `sign` and `verify` are pure, and a handler may call them. */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  sign as signBytes,
  verify as verifyBytes,
  type KeyObject,
} from "node:crypto";
import { pure } from "riven";

/** The prefix of a 32-byte private key in its standard encoding (RFC 8410). */
const PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

/** Signs a text with the private key of a secret. */
export const sign = pure(
  (secret: string, text: string): Uint8Array =>
    new Uint8Array(signBytes(null, Buffer.from(text), privateKeyOf(secret))),
);

/** Tests a signature, which may be missing, against a key from {@link publicKeyOf}. */
export const verify = pure(
  (publicKey: string, text: string, signature: Uint8Array | undefined): boolean =>
    signature !== undefined && verifyBytes(null, Buffer.from(text), parsePublicKey(publicKey), signature),
);

/** Returns the public key of a secret, in the PEM format. */
export function publicKeyOf(secret: string): string {
  return createPublicKey(privateKeyOf(secret)).export({ format: "pem", type: "spki" });
}

const privateKeyOf = cached((secret) => {
  const seed = createHash("sha256").update(secret).digest();
  return createPrivateKey({ key: Buffer.concat([PKCS8_PREFIX, seed]), format: "der", type: "pkcs8" });
});

const parsePublicKey = cached((pem) => createPublicKey(pem));

/** Creating a key takes several times as long as using it. */
function cached(create: (text: string) => KeyObject): (text: string) => KeyObject {
  const keys = new Map<string, KeyObject>();
  return (text) => {
    const key = keys.get(text) ?? create(text);
    keys.set(text, key);
    return key;
  };
}
