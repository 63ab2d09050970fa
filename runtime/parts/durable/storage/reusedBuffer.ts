import { closeSync, fstatSync, openSync, readSync } from "node:fs";

export type ReadFile = (path: string) => Buffer;

/**
 * Returns a function whose result is valid only until its next call. With a new buffer for each file, V8 would let many
 * accumulate before it frees one, and the process would keep that memory.
 */
export function readIntoOneBuffer(): ReadFile {
  let buffer = Buffer.alloc(0);
  return (path) => {
    const file = openSync(path, "r");
    try {
      const { size } = fstatSync(file);
      // The margin covers the next segments, whose sizes differ a little.
      if (size > buffer.length) buffer = Buffer.allocUnsafeSlow(size + Math.min(size, 2 ** 20));
      let length = 0;
      while (length < size) {
        const bytes = readSync(file, buffer, length, size - length, length);
        if (bytes === 0) break;
        length += bytes;
      }
      return buffer.subarray(0, length);
    } finally {
      closeSync(file);
    }
  };
}
