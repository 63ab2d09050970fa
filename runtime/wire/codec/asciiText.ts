/**
 * Short text from bytes. For each length there is a function that makes it from as many characters at once: text that is put
 * together from pieces is copied when it becomes a key, and ids do.
 */
import { compile } from "./learnedShapes.ts";

const LONGEST_AT_ONCE = 32;

/** The text of `length` bytes from `start` on; undefined when one of them is not ASCII. */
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
    { fromCharCode: String.fromCharCode },
    length === 0
      ? '() => ""'
      : `(source, position) => {
          const ${reads.join(", ")};
          return (${units.join(" | ")}) < 0x80 ? fromCharCode(${units.join(", ")}) : undefined;
        }`,
  ) as AsciiReader | undefined;
});
