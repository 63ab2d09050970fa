/** Reads an element whose index is known to be in bounds. */
export function at(array: Int32Array | Uint32Array | Uint8Array | Float64Array, index: number): number {
  return array[index] ?? 0;
}

/** Copies an array into one of twice the length. Returns undefined if the allocation fails. */
export function doubled<Kind extends Int32Array | Uint32Array>(array: Kind): Kind | undefined {
  try {
    const Constructor = array.constructor as new (length: number) => Kind;
    const larger = new Constructor(2 * array.length);
    larger.set(array);
    return larger;
  } catch (error) {
    // // Engines report a failed allocation as a RangeError.
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
