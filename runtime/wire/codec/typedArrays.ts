/**
 * Typed arrays other than `Uint8Array`, as RFC 8746 encodes them: a tag over a byte string, little-endian like the
 * machine. The language lets no message or durable field declare one, but a forward, a loan or a value of the type
 * `unknown` may hold one.
 *
 *     const weights = Float32Array.from(m.values); // a local that a forward carries to another component
 *
 * It arrives as a `Float32Array`. An instance of a subclass has no tag, and is refused.
 */

interface TypedArrayClass {
  new (buffer: ArrayBuffer): ArrayBufferView;
  readonly BYTES_PER_ELEMENT: number;
}

const TAGS: ReadonlyMap<string, number> = new Map([
  ["Uint8ClampedArray", 68],
  ["Uint16Array", 69],
  ["Uint32Array", 70],
  ["BigUint64Array", 71],
  ["Int8Array", 72],
  ["Int16Array", 77],
  ["Int32Array", 78],
  ["BigInt64Array", 79],
  ["Float16Array", 84],
  ["Float32Array", 85],
  ["Float64Array", 86],
]);

const CLASSES = new Map([...TAGS].map(([name, tag]) => [tag, Reflect.get(globalThis, name) as TypedArrayClass]));

/** Returns the tag of a typed array; undefined for any other object, and for an instance of a subclass. */
export function typedArrayTag(value: object): number | undefined {
  if (!ArrayBuffer.isView(value)) return undefined;
  const { name } = value.constructor;
  return Reflect.get(value, Symbol.toStringTag) === name ? TAGS.get(name) : undefined;
}

const BYTES = new WeakMap<ArrayBufferView, Uint8Array>();

/** Returns the memory of a typed array as bytes. The result is the same object at each call. */
export function bytesOf(array: ArrayBufferView): Uint8Array {
  if (array instanceof Uint8Array) return array;
  const bytes = BYTES.get(array) ?? new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
  BYTES.set(array, bytes);
  return bytes;
}

/** Returns the class that a tag identifies, or undefined for any other tag. */
export function typedArrayClass(tag: number): TypedArrayClass | undefined {
  return CLASSES.get(tag);
}

export function anyOverlap(arrays: Iterable<Uint8Array>): boolean {
  const latest = new Map<ArrayBufferLike, Uint8Array>();
  const byOffset = [...arrays].filter(({ length }) => length > 0).sort((a, b) => a.byteOffset - b.byteOffset);
  for (const array of byOffset) {
    const before = latest.get(array.buffer);
    if (before !== undefined && overlap(before, array)) return true;
    latest.set(array.buffer, array);
  }
  return false;
}

export function overlap(a: Uint8Array, b: Uint8Array): boolean {
  const end = Math.min(a.byteOffset + a.length, b.byteOffset + b.length);
  return Math.max(a.byteOffset, b.byteOffset) < end && a.buffer === b.buffer;
}

export function holdsNaN(array: object): boolean {
  return (array instanceof Float32Array || array instanceof Float64Array) && array.includes(NaN);
}
