import { isDate } from "../wire/codec/dates.ts";
import { walkReferences } from "../state/walkReferences.ts";
import { classNameOf, classOf, isInstance, kindOf } from "../wire/codec/plainData.ts";
import { isBound } from "../../decorators/binding.ts";
import { alternativesOf, type Definitions, type Schema } from "../../decorators/schema.ts";

/**
 * Tests whether a copy of a constructor argument would behave like the argument. That excludes closures, which would keep
 * the original, and `#` members, accessors of its own and cycles.
 */
export function isCopyable(value: unknown, ancestors: readonly object[] = []): boolean {
  if (typeof value !== "object" || value === null) return typeof value !== "function";
  if (isDate(value) || isBound(value) || ArrayBuffer.isView(value)) return true;
  const kind = kindOf(value);
  if (ancestors.includes(value) || (kind === "other" && (!isInstance(value) || value instanceof Error))) return false;
  const isPart = (part: unknown): boolean => isCopyable(part, [...ancestors, value]);
  if (kind === "map" || kind === "set") return [...(value as Map<unknown, unknown>).entries()].flat().every(isPart);
  return (
    !hasHashMembers(classOf(value)) &&
    Object.getOwnPropertySymbols(value).length === 0 &&
    Object.values(Object.getOwnPropertyDescriptors(value)).every((one) => "value" in one && isPart(one.value))
  );
}

/** Returns the first of some class names of which a value holds an instance. */
export function findInstanceOf(names: readonly string[], root: unknown): string | undefined {
  const found = new Set<string>();
  if (names.length > 0)
    walkReferences(root, (value) => {
      for (let one = classOf(value); one !== undefined; one = classOf(one)) found.add(classNameOf(one));
    });
  return names.find((name) => found.has(name));
}

/** Only the source text of a class reveals such members. */
function hasHashMembers(prototype: object | undefined): boolean {
  if (prototype === undefined) return false;
  return /\.#[\p{ID_Start}$_]/u.test(String(prototype.constructor)) || hasHashMembers(classOf(prototype));
}

/**
 * Lists the instances in a value whose types the compiler does not analyse, such as the classes of libraries. No rewrite relies on
 * a copy of one, and the application may depend on its identity, as for a registry of metrics.
 */
export function findCollaborators(schema: Schema, root: unknown, definitions: Definitions): readonly object[] {
  const search = (declared: Schema, value: unknown, ancestors: readonly object[]): readonly object[] => {
    if (typeof value !== "object" || value === null || ancestors.includes(value)) return [];
    const members = alternativesOf(declared, definitions);
    const isAnalysed = members.some(({ kind }) => kind === "object" || kind === "unknown");
    if (
      !isAnalysed &&
      classOf(value) !== undefined &&
      isInstance(value) &&
      members.some(({ kind }) => kind === "opaque")
    )
      return [value];
    const [only, other] = members.filter(({ kind }) => kind === "object" || kind === "array" || kind === "unknown");
    const inside = (part: Schema, one: unknown): readonly object[] => search(part, one, [...ancestors, value]);
    if (other !== undefined) return [];
    if (only?.kind === "array") return Array.isArray(value) ? value.flatMap((one) => inside(only.element, one)) : [];
    return only?.kind === "object"
      ? only.properties.flatMap((one) => inside(one.schema, Reflect.get(value, one.name)))
      : [];
  };
  return search(schema, root, []);
}
