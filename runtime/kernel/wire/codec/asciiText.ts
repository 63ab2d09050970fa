/**
 * Decodes short ASCII strings. Each length has a generated function that builds the string in one call, because V8 must
 * flatten a concatenated string when it becomes a key, as ids do.
 *
 *     @On() get(m: { key: string }) { return this.values.get(m.key); }
 *
 * The key `"user-42"` is decoded here. `"Zoë"` is not ASCII, and is left to the UTF-8 decoder.
 */
import { compile } from "./compile.ts";

const LONGEST_AT_ONCE = 32;

/** Decodes `length` bytes at `start`. Returns undefined if any of them is not ASCII. */
export function asciiText(source: Uint8Array, start: number, length: number): string | undefined {
  const read = READERS[length];
  return read === undefined ? fromUnits(source, start, length) : read(source, start);
}

function fromUnits(source: Uint8Array, start: number, length: number): string | undefined {
  const units = new Array<number>(length);
  for (let i = 0; i < length; i++) {
    const byte = source[start + i] ?? 0;
    if (byte >= 0x80) return undefined;
    units[i] = byte;
  }
  return String.fromCharCode(...units);
}

type AsciiReader = (source: Uint8Array, position: number) => string | undefined;

const READERS: readonly (AsciiReader | undefined)[] = Array.from({ length: LONGEST_AT_ONCE + 1 }, (_, length) => {
  const units = Array.from({ length }, (_unit, index) => `u${String(index)}`);
  const reads = units.map((unit, index) => `${unit} = source[position + ${String(index)}]`);
  return compile(
    "ascii",
    { fromCharCode: String.fromCharCode },
    length === 0
      ? '() => ""'
      : `(source, position) => {
          const ${reads.join(", ")};
          return (${units.join(" | ")}) < 0x80 ? fromCharCode(${units.join(", ")}) : undefined;
        }`,
  ) as AsciiReader | undefined;
});
