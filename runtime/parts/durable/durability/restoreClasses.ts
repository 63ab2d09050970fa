/**
 * Gives replayed instances their classes. A start replays a log before it constructs the component, which alone knows
 * those classes, so the instances have stand-ins until then. A second replay would double the time and the memory.
 */
import { classNameOf, isMap } from "../../../wire/codec/plainData.ts";
import type { ContainerNumbers } from "./containerNumbers.ts";
import { isStandIn, type StoredClasses } from "./storedClasses.ts";

/** @throws Error when the state has an instance of a class that the component does not know. */
export function restoreClasses(
  fields: ReadonlyMap<string, unknown>,
  numbers: ContainerNumbers,
  classes: StoredClasses,
): void {
  // `walkReferences` would hold a Set of all containers, and a list of all entries.
  const seen = new Uint8Array(numbers.next);
  const path: Iterator<unknown, unknown>[] = [fields.values()];
  for (let parts = path.at(-1); parts !== undefined; parts = path.at(-1)) {
    const { done, value } = parts.next();
    if (done === true) path.pop();
    if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) continue;
    // Immutable values hold no instances, and have no positive number.
    const number = numbers.get(value) ?? 0;
    if (number <= 0 || seen[number] === 1) continue;
    seen[number] = 1;
    const prototype = Reflect.getPrototypeOf(value);
    if (isStandIn(prototype)) Object.setPrototypeOf(value, classes.prototypeOf(classNameOf(prototype)));
    path.push(isMap(value) ? value.values() : Object.values(value).values());
  }
}
