/**
 * Converts the arguments of a service that are not sent as they are: handles, and those of a rest parameter.
 *
 *     constructor(log: Logger, { db, limits }: Dependencies) // `log` and `db` are handles, and `limits` is copied
 */
import type { HandleSchema, NamedSchema } from "./schema.ts";

/** @param index The position of the argument that is or holds the handle. */
type Replace = (value: unknown, handle: HandleSchema, index: number, name: string, record?: object) => unknown;

/** A record is replaced by one that keeps its prototype and its getters, so that its copy is refused for those. */
export function replaceHandles(declared: readonly NamedSchema[], values: readonly unknown[], by: Replace): unknown[] {
  return values.map((value, index) => replaceIn(value, declared[index], index, by));
}

function replaceIn(
  value: unknown,
  declared: NamedSchema | undefined,
  index: number,
  replace: Replace,
  record?: object,
): unknown {
  if (declared?.handle !== undefined) return replace(value, declared.handle, index, declared.name, record);
  if (declared?.parts === undefined || typeof value !== "object" || value === null) return value;
  const properties: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(value);
  for (const part of declared.parts.filter(({ name }) => name in value)) {
    const replaced = replaceIn(Reflect.get(value, part.name), part, index, replace, value);
    properties[part.name] = { value: replaced, enumerable: true, writable: true, configurable: true };
  }
  return Object.create(Reflect.getPrototypeOf(value), properties);
}

/** Returns one value for each parameter. That of a rest parameter is an array. */
export function gatherRest(parameters: readonly NamedSchema[], values: readonly unknown[]): readonly unknown[] {
  if (parameters.at(-1)?.isRest !== true) return values.slice(0, parameters.length);
  return parameters.map(({ isRest }, index) => (isRest ? values.slice(index) : values[index]));
}

/** Reverses {@link gatherRest}. */
export function spreadRest(parameters: readonly NamedSchema[], values: readonly unknown[]): readonly unknown[] {
  return values.flatMap((value, index) => (parameters[index]?.isRest ? value : [value]));
}
