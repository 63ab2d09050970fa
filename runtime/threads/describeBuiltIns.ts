/**
 * Describes this thread's built-ins, so that a start can find one that only the application has changed.
 *
 *     Date.prototype.toJSON = function () { … }; // the threads would print other dates than the plain class
 *
 * An added method is harmless, because a thread that lacks it throws. The exception is `toJSON`, which no code names.
 */
import { isProxy } from "node:util/types";
import type { StartingValue } from "../state/constants/digests.ts";

export function describeBuiltIns(): readonly StartingValue[] {
  const classes = { Array, BigInt, Boolean, Date, Error, Map, Number, Object, RegExp, Set, String };
  const prototypes = Object.entries(classes).map(([name, { prototype }]) => [`${name}.prototype`, prototype] as const);
  return [["JSON", JSON] as const, ...prototypes].flatMap(([owner, object]) => {
    const properties = Object.entries(Object.getOwnPropertyDescriptors(object));
    const methods = properties.filter(([name, { value }]) => typeof value === "function" && name !== "constructor");
    return ["toJSON", ...methods.map(([name]) => name)].map((name) => ({
      name: `${owner}.${name}`,
      digest: String(isWritten(Reflect.get(object, name))),
    }));
  });
}

/** The language prescribes this ending for the text of a built-in, and forbids it for all other functions. */
function isWritten(method: unknown): boolean {
  // The mocks of `node:test` are proxies, which have that text too.
  if (isProxy(method)) return true;
  return typeof method === "function" && !Function.prototype.toString.call(method).endsWith("{ [native code] }");
}
