/** Names the difference between two copies of a class, or of a part of a constant. */
import type { Content } from "../../../decorators/constants.ts";
import { contentOf } from "../../../decorators/content.ts";

export const KEEP_CONSTANT =
  "Pass a setting to the role's constructor, and keep data that changes in a field of the role.";
export const KEEP_METHOD = "Declare the member in the class, or pass a function to the role's constructor.";

/** An object on which a rewrite relies. */
export interface Part {
  readonly object: object;
  /** True for a class whose static fields may change. */
  readonly onlyMethods: boolean;
  /** It lies in an argument of a constructor, which may have another content at the next start. */
  readonly isArgument?: true;
  /** For example `LIMITS.plans.free of quota/protocol.ts`, for the path `["free"]` within `LIMITS.plans`. */
  readonly nameOf: (path: readonly string[]) => string;
}

/** Lists the content of an argument, which has only enumerable data, several times faster than `contentOf` does. */
export function contentOfData(object: object): Content {
  const prototype = Reflect.getPrototypeOf(object);
  if (prototype !== null && Reflect.getPrototypeOf(prototype) !== null) return contentOf(object);
  return { names: Object.keys(object), values: Object.values(object), prototype };
}

/** Tests for a class or a prototype. */
export function isCode(object: object): boolean {
  const owner: unknown = Object.getOwnPropertyDescriptor(object, "constructor")?.value;
  return typeof object === "function" || (typeof owner === "function" && owner.prototype === object);
}

/** Returns the name of a property that differs, no name for any other difference, or undefined. */
export function findChange(before: Content, now: Content, onlyMethods: boolean): readonly string[] | undefined {
  const change = onlyMethods ? findOtherMethod(before, now) : findOtherValue(before, now);
  return change ?? (before.prototype === now.prototype ? undefined : []);
}

function findOtherValue(before: Content, now: Content): readonly string[] | undefined {
  const longer = now.values.length > before.values.length ? now : before;
  const isSameAt = (index: number): boolean =>
    before.names[index] === now.names[index] && Object.is(before.values[index], now.values[index]);
  const index = longer.values.findIndex((_, position) => !isSameAt(position));
  if (index >= 0) return longer.names.slice(index, index + 1);
  return before.values.length === now.values.length ? undefined : [];
}

/** A new static method matters only if it hides one of the base class. */
function findOtherMethod(before: Content, now: Content): readonly string[] | undefined {
  const replaced = before.names.find((name, index) => {
    const member = before.values[index];
    const isSetter = before.names.indexOf(name) < index;
    const current = now.values[isSetter ? now.names.lastIndexOf(name) : now.names.indexOf(name)];
    return typeof member === "function" && member !== current;
  });
  const hides = (name: string, index: number): boolean =>
    typeof now.values[index] === "function" && !before.names.includes(name) && name in Object(now.prototype);
  const changed = replaced ?? now.names.find(hides);
  return changed === undefined ? undefined : [changed];
}
