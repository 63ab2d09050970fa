import type * as zlib from "node:zlib";

let crc32: typeof zlib.crc32 | undefined;

/** Loading `node:zlib` takes a tenth of a thread's start, and few services pass bytes. */
export function checksumOfBytes(bytes: Uint8Array): number {
  return (crc32 ??= process.getBuiltinModule("node:zlib").crc32)(bytes);
}
