/** The entries that decoupling in place adds to a recording. */
import { createHash, createPrivateKey, createPublicKey, createSecretKey, type KeyObject } from "node:crypto";
import { exportKey } from "../state/constants/digests.ts";
import type { EncodedOperands, PlacedComponent } from "./workerProtocol.ts";

type RecordedKey = readonly [index: number, type: KeyObject["type"], base64: string];

export interface RecordedOperands {
  readonly bytes: string;
  readonly keys: readonly RecordedKey[];
}

export type AheadEntry =
  | (PlacedComponent & { readonly kind: "component"; readonly id: string; readonly worker: string })
  /** A pure call, with the digest of its result. It has none if the call threw, or if the result is not plain data. */
  | {
      readonly kind: "pure";
      readonly component: string;
      readonly name: string;
      readonly operands: RecordedOperands;
      readonly result: string | null;
    }
  /** A claim that a call has refuted. The subject is a handler or a function. */
  | { readonly kind: "violation"; readonly subject: string; readonly problem: string }
  | { readonly kind: "handled"; readonly name: string }
  /** A pure call, with the reason why no worker had its result. */
  | { readonly kind: "computed"; readonly name: string; readonly miss: string | null };

export function digestOfText(text: string): string {
  // UTF-8 would give all lone surrogates the same bytes.
  return createHash("sha256").update(text, "utf16le").digest("base64url");
}

export function recordOperands([bytes, keys]: EncodedOperands): RecordedOperands {
  return {
    bytes: Buffer.from(bytes).toString("base64"),
    keys: keys.map(([index, key]) => [index, key.type, exportKey(key).toString("base64")]),
  };
}

export function restoreOperands({ bytes, keys }: RecordedOperands): EncodedOperands {
  const restored = keys.map(([index, type, text]) => [index, importKey(type, Buffer.from(text, "base64"))] as const);
  return [new Uint8Array(Buffer.from(bytes, "base64")), restored];
}

function importKey(type: KeyObject["type"], key: Buffer): KeyObject {
  if (type === "secret") return createSecretKey(key);
  if (type === "public") return createPublicKey({ key, format: "der", type: "spki" });
  return createPrivateKey({ key, format: "der", type: "pkcs8" });
}
