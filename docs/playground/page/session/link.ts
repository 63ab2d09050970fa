/** Converts between files and the text that holds them in a link: JSON, with gzip, in base64url. */
import type { Files } from "../../engine/api.ts";
import { PROTOCOL } from "./example.ts";

/** Bounds the JSON, because a short link can expand a thousandfold. */
const MAX_BYTES = 256 * 1024;
const MAX_FILES = 12;
const TOO_LARGE = `it holds more than ${String(MAX_BYTES / 1024)} kB of code`;

/** @throws Error with the reason as a clause, if `decodeFiles` would refuse the result. */
export async function encodeFiles(files: Files): Promise<string> {
  const json = new Blob([JSON.stringify(files)]);
  if (json.size > MAX_BYTES) throw new Error(TOO_LARGE);
  const packed = await new Response(json.stream().pipeThrough(new CompressionStream("gzip"))).arrayBuffer();
  const binary = Array.from(new Uint8Array(packed), (byte) => String.fromCharCode(byte)).join("");
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** @throws Error with the reason as a clause. */
export async function decodeFiles(text: string): Promise<Files> {
  const files = await unpack(text).catch((error: unknown) => {
    throw error instanceof RangeError ? error : new Error("it is damaged or incomplete");
  });
  if (!isProtocolFolder(files)) throw new Error("it does not hold the files of a protocol");
  return files;
}

async function unpack(text: string): Promise<unknown> {
  const bytes = Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), (sign) => sign.charCodeAt(0));
  if (bytes.length > MAX_BYTES) throw new RangeError(TOO_LARGE);
  const unpacked = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  const reader = unpacked.pipeThrough(new TextDecoderStream()).getReader();
  let json = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    json += chunk.value;
    if (json.length > MAX_BYTES) throw new RangeError(TOO_LARGE);
  }
  return JSON.parse(json);
}

/** Tests for a few TypeScript files in one folder, which is all that the page can show. */
function isProtocolFolder(value: unknown): value is Files {
  if (typeof value !== "object" || value === null || !(PROTOCOL in value)) return false;
  const files = Object.entries(value);
  return (
    files.length <= MAX_FILES &&
    files.every(([name, text]) => /^\w[\w.-]{0,40}\.ts$/.test(name) && typeof text === "string")
  );
}
