/** Decides by its type whether the codec reproduces a value that a forward would carry. */
import type { Expression } from "ts-morph";
import { notPlain } from "../syntax/plainData.ts";
import { isScalar } from "./shapes.ts";

/** The codec encodes all of them, although messages and state may hold only `Uint8Array`. */
const TYPED_ARRAYS: ReadonlySet<string> = new Set([
  ...["Int8Array", "Int16Array", "Int32Array", "BigInt64Array"],
  ...["Uint8Array", "Uint8ClampedArray", "Uint16Array", "Uint32Array", "BigUint64Array"],
  ...["Float16Array", "Float32Array", "Float64Array"],
]);

/** Names the part of a value that the codec would refuse or change, such as `a DataView`; undefined when there is none. */
export function unencodablePart(value: Expression): string | undefined {
  const type = value.getType();
  const found = isScalar(type) ? undefined : notPlain(type, value, TYPED_ARRAYS);
  if (found === undefined || isUsedAsBytes(value)) return undefined;
  return found.path.length === 0 ? found.what : `a value with ${found.what} in it`;
}

/** A `Buffer` arrives as a `Uint8Array`, which makes no difference where a `Uint8Array` is expected. */
function isUsedAsBytes(value: Expression): boolean {
  return value.getContextualType()?.getNonNullableType().getSymbol()?.getName() === "Uint8Array";
}
