/** The hashes and random values of `node:crypto`, and the checksum of `node:zlib`. */
import { md5, sha1 } from "@noble/hashes/legacy.js";
import { sha256, sha512 } from "@noble/hashes/sha2.js";
import { shake256 } from "@noble/hashes/sha3.js";
import { Buffer } from "./buffer.ts";
import { unsupported, withStubs } from "./unsupported.ts";

const HASHES = new Map(Object.entries({ md5, sha1, sha256, sha512 }));

interface Hash {
  update(data: string | NodeJS.ArrayBufferView, encoding?: BufferEncoding): Hash;
  digest(encoding?: BufferEncoding): string | Uint8Array;
}

export function createHash(algorithm: string, { outputLength = 32 } = {}): Hash {
  const state =
    algorithm === "shake256"
      ? shake256.create({ dkLen: outputLength })
      : (HASHES.get(algorithm) ?? unsupported(`the hash ${algorithm}`)).create();
  return withStubs<Hash>("Hash", {
    update(data, encoding) {
      const view = typeof data === "string" ? Buffer.from(data, encoding) : data;
      if (!ArrayBuffer.isView(view)) throw new TypeError('The "data" argument must be a string or a view of bytes.');
      state.update(new Uint8Array(view.buffer, view.byteOffset, view.byteLength));
      return this;
    },
    digest(encoding) {
      const bytes = Buffer.from(state.digest());
      return encoding === undefined ? bytes : bytes.toString(encoding);
    },
  });
}

export function randomBytes(size: number): ReturnType<typeof Buffer.alloc> {
  return crypto.getRandomValues(Buffer.alloc(size));
}

export function randomUUID(): string {
  return randomBytes(16)
    .toString("hex")
    .replace(/(.{8})(.{4}).(.{3}).(.{3})/, "$1-$2-4$3-8$4-");
}

export function crc32(bytes: Uint8Array): number {
  let remainder = ~0;
  for (const byte of bytes) {
    remainder ^= byte;
    for (let bit = 0; bit < 8; bit++) remainder = (remainder >>> 1) ^ (remainder & 1 ? 0xedb88320 : 0);
  }
  return ~remainder >>> 0;
}
