/** The properties in which the loader exposes `#` fields and entries; see tools/loader/binding/exposeState.ts. */
import { ambient, HIDDEN } from "../../../decorators/ambient.ts";
import { classOf } from "../wire/codec/plainData.ts";

export function isHidden(object: object, name: string): boolean {
  return name.startsWith(HIDDEN) && classOf(object) !== undefined;
}

/** Lists the enumerable and the hidden properties of an object. */
export function stateKeys(object: object): readonly string[] {
  if (Array.isArray(object) || classOf(object) === undefined) return Object.keys(object);
  return Object.getOwnPropertyNames(object).filter(
    (name) => name.startsWith(HIDDEN) || Object.prototype.propertyIsEnumerable.call(object, name),
  );
}

/** Matches comments and strings, whose text is not code. A template may contain code. */
const NOT_CODE = /(`(?:\\.|[^`\\])*`)|\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'/g;
const PRIVATE_ACCESS = /\.#[\p{ID_Start}$_]|\b__(?:privateGet|classPrivateFieldGet)\b/u;
const usesPrivates = new WeakMap<object, boolean>();

/** Tests for `#` members that the loader has not lowered. Only the source text of a class reveals them. */
export function hasNativePrivates(object: object): boolean {
  const prototype = classOf(object);
  if (prototype === undefined) return false;
  const { constructor } = prototype;
  if (!usesPrivates.has(prototype))
    usesPrivates.set(prototype, PRIVATE_ACCESS.test(String(constructor).replaceAll(NOT_CODE, "$1")));
  const isNative = usesPrivates.get(prototype) === true && ambient.lowered?.has(constructor) !== true;
  return isNative || hasNativePrivates(prototype);
}

/** @throws TypeError when the log could miss a write to, or through, a `#` member of the object. */
export function refuseNativePrivates(object: object): void {
  if (!hasNativePrivates(object)) return;
  throw new TypeError(
    `The log cannot see the # members of ${object.constructor.name}. Declare the class at the top level of a module ` +
      "that Riven's loader loads, or use the private modifier.",
  );
}
