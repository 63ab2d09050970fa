/**
 * Freezes a part of a constant, in a thread of Riven's own. A class stays writable, because a read-only method would make
 * `this.close = this.close.bind(this)` throw.
 */
import { types } from "node:util";
import { ambient } from "../../../decorators/ambient.ts";
import { MUTATORS } from "../../../decorators/constants.ts";
import { isCode, KEEP_CONSTANT, type Part } from "./part.ts";

export function freeze({ object, onlyMethods, nameOf }: Part): void {
  const refuse = (): never => {
    throw new TypeError(`${nameOf([])} is frozen, because a rewritten system relies on it. ${KEEP_CONSTANT}`);
  };
  if (!onlyMethods) ambient.modules?.refusals.set(object, refuse);
  if (isCode(object)) return;
  // `Object.freeze` alone stops neither `set` of a map nor `setTime` of a date.
  for (const name of MUTATORS.get(classWithSlots(object) ?? "") ?? [])
    Reflect.defineProperty(object, name, { value: refuse });
  Object.freeze(object);
}

function classWithSlots(object: object): string | undefined {
  if (types.isMap(object)) return "Map";
  if (types.isSet(object)) return "Set";
  return types.isDate(object) ? "Date" : undefined;
}
