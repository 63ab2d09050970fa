import { generateKeyPairSync, sign, verify, type KeyObject } from "node:crypto";
import { pure } from "riven";
import { idOf, type Message, type Proposal, type Signed, type Vote } from "./messages.ts";

/** @param scheme `ed25519`, or the name of a curve for ECDSA, such as `secp384r1`. */
export function createKeys(scheme: string): { publicKey: KeyObject; privateKey: KeyObject } {
  return scheme === "ed25519" ? generateKeyPairSync("ed25519") : generateKeyPairSync("ec", { namedCurve: scheme });
}

export function signed<Content extends Proposal | Vote>(key: KeyObject, content: Content): Signed<Content> {
  return { ...content, signature: sign(hashOf(key), bytesOf(content), key).toString("base64") };
}

export const isAuthentic = pure((key: KeyObject, message: Message): boolean =>
  verify(hashOf(key), bytesOf(message), key, Buffer.from(message.signature, "base64")),
);

function bytesOf(content: Proposal | Vote): Buffer {
  const subject = content.type === "proposal" ? [idOf(content.block), content.validRound] : [content.blockId];
  return Buffer.from(JSON.stringify([content.type, content.height, content.round, content.from, ...subject]));
}

function hashOf(key: KeyObject): string | null {
  return key.asymmetricKeyType === "ed25519" ? null : "sha384";
}
