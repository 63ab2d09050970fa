/** Reads and writes the fields of a thread's instance and of its helper objects, also those with `#` names. */
import { PRIVATE_FIELDS, type PrivateFields } from "../../../decorators/ambient.ts";

/** Returns undefined if a step of the path is missing. */
export function readPath(root: unknown, path: readonly string[]): unknown {
  let value = root;
  for (const name of path)
    value = value === undefined || value === null ? undefined : accessorsOf(value, name)[0](value);
  return value;
}

/** @throws Error when the field is private, and the project's compiler has hidden it. */
export function accessorsOf(object: object, name: string): PrivateFields[string] {
  if (!name.startsWith("#"))
    return [
      (owner): unknown => Reflect.get(Object(owner), name),
      (owner, value) => void Reflect.set(owner, name, value),
    ];
  for (let owner: object | null = object.constructor; owner !== null; owner = Reflect.getPrototypeOf(owner)) {
    const accessors = (Reflect.get(owner, PRIVATE_FIELDS) as PrivateFields | undefined)?.[name];
    if (accessors !== undefined) return accessors;
  }
  throw new Error(
    `Riven cannot reach the field ${name} of ${object.constructor.name}, because the project's compiler has replaced ` +
      "it. Declare it private, or compile for the target ES2022 or a later one.",
  );
}
