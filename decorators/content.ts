/** Copies classes and constants, for the decorators, the loader and the runtime, which compares the copies. */
import { HIDDEN } from "./ambient.ts";
import type { Content } from "./constants.ts";

/** The tests of `util.types`. The decorators compile without Node's declarations, and with those of ES2022. */
type TypeTests = Record<`is${"Date" | "Map" | "ModuleNamespaceObject" | "Proxy" | "Set"}`, (value: unknown) => boolean>;
const { process } = globalThis as { process?: { getBuiltinModule?(id: string): { types: TypeTests } } };
const { isError } = Error as unknown as { isError: (value: unknown) => boolean };

/** Absent in a browser, where nothing is recorded. */
export const types = process?.getBuiltinModule?.("node:util").types;

/** @param keysOf Lists the properties that count. */
export function contentOf(
  object: object,
  keysOf: (object: object) => readonly PropertyKey[] = Object.getOwnPropertyNames,
): Content {
  const items = itemsOf(object);
  if (items !== undefined) return { names: [], values: items, prototype: null };
  const describe = (key: PropertyKey): TypedPropertyDescriptor<unknown> | undefined =>
    Object.getOwnPropertyDescriptor(object, key);
  const isContent = (name: string): boolean => !name.startsWith(HIDDEN) && (name !== "stack" || !isError(object));
  const properties = keysOf(object).flatMap((key) =>
    isContent(String(key)) ? { name: String(key), ...describe(key) } : [],
  );
  const paired = properties.filter(({ get, set }) => get !== undefined && set !== undefined);
  return {
    names: [...properties, ...paired].map(({ name }) => name),
    values: [...properties.map(({ get, set, value }) => get ?? set ?? value), ...paired.map(({ set }) => set)],
    prototype: Reflect.getPrototypeOf(object),
  };
}

function itemsOf(object: object): readonly unknown[] | undefined {
  if (Array.isArray(object)) return Object.values<unknown>(object).concat(object.length);
  if (types?.isMap(object)) return [...Map.prototype.entries.call(object)].flat() as unknown[];
  if (types?.isSet(object)) return [...Set.prototype.values.call(object)] as unknown[];
  return types?.isDate(object) ? [Date.prototype.getTime.call(object)] : undefined;
}
