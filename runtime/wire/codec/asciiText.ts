/**
 * Decodes short ASCII strings. Each length has a generated function that builds the string in one call, because V8 must
 * flatten a concatenated string when it becomes a key, as ids do.
 *
 *     @On() get(m: { key: string }) { return this.values.get(m.key); }
 *
 * The key `"user-42"` is decoded here. `"Zoë"` is not ASCII, and is left to the UTF-8 decoder.
 */
import { compile } from "./compile.ts";

/** The native decoder is faster for a longer string. */
const LONGEST = 32;

/** Returns undefined if any of the bytes is not ASCII. */
type AsciiReader = (source: Uint8Array, position: number) => string | undefined;

function sourceOfReader(length: number): string {
  if (length === 0) return '() => ""';
  const units = Array.from({ length }, (_, index) => `u${String(index)}`);
  const reads = units.map((unit, index) => `${unit} = source[position + ${String(index)}]`);
  return `(source, position) => {
    const ${reads.join(", ")};
    return (${units.join(" | ")}) < 0x80 ? fromCharCode(${units.join(", ")}) : undefined;
  }`;
}

/** Indexed by the length. */
export const ASCII_READERS = compile(
  "ascii",
  { fromCharCode: String.fromCharCode },
  `[${Array.from({ length: LONGEST + 1 }, (_, length) => sourceOfReader(length)).join(",\n")}]`,
) as readonly AsciiReader[];

/** Decodes `length` bytes at `start`. Returns undefined if any of them is not ASCII. */
export function asciiText(source: Uint8Array, start: number, length: number): string | undefined {
  if (length <= LONGEST) return ASCII_READERS[length]?.(source, start);
  const [first, rest] = [asciiText(source, start, LONGEST), asciiText(source, start + LONGEST, length - LONGEST)];
  return first === undefined || rest === undefined ? undefined : first + rest;
}
