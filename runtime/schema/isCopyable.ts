/**
 * Decides whether each partition can get a copy of its own of a constructor argument, as in
 * `instances(Server, 1, new Limits())`.
 *
 * Copyable, because the instance is only data and a prototype:
 *
 *     class Limits { perUser = 3; allows(n: number) { return n < this.perUser; } }
 *
 * Not copyable, because the closure in the copy would still read the original:
 *
 *     class Limits { perUser = 3; allows = (n: number) => n < this.perUser; }
 */
import { isDate } from "../wire/codec/dates.ts";
import { walkReferences } from "../state/walkReferences.ts";
import { classNameOf, classOf, isInstance, kindOf } from "../wire/codec/plainData.ts";
import { isBound } from "../../decorators/binding.ts";
import type { Definitions, Schema } from "../../decorators/schema.ts";
import { alternativesOf } from "../../decorators/schemaTests.ts";
import { hasNativePrivates } from "../state/hiddenProperties.ts";

/**
 * Tests whether a copy of a constructor argument would behave like the argument. That excludes closures, which would
 * keep the original, and native `#` members, accessors of its own and cycles.
 */
export function isCopyable(value: unknown, ancestors: readonly object[] = []): boolean {
  if (typeof value !== "object" || value === null) return typeof value !== "function";
  if (isDate(value) || isBound(value) || ArrayBuffer.isView(value)) return true;
  const kind = kindOf(value);
  if (ancestors.includes(value)) return false;
  const hasHiddenContent = kind === "other" && (!isInstance(value) || value instanceof Error);
  if (hasHiddenContent) return false;
  const isPart = (part: unknown): boolean => isCopyable(part, [...ancestors, value]);
  if (kind === "map" || kind === "set") return [...(value as Map<unknown, unknown>).entries()].flat().every(isPart);
  return (
    !hasNativePrivates(value) &&
    Object.getOwnPropertySymbols(value).length === 0 &&
    Object.values(Object.getOwnPropertyDescriptors(value)).every(
      (property) => "value" in property && isPart(property.value),
    )
  );
}

/** Returns the first of some class names of which a value holds an instance. */
export function findInstanceOf(names: readonly string[], root: unknown): string | undefined {
  const found = new Set<string>();
  if (names.length > 0)
    walkReferences(root, (value) => {
      for (let prototype = classOf(value); prototype !== undefined; prototype = classOf(prototype))
        found.add(classNameOf(prototype));
    });
  return names.find((name) => found.has(name));
}

/**
 * Tests whether a path in a value has a type from a package, which the compiler does not analyse. No rewrite relies on
 * a copy of an instance there, and the application may depend on its identity, as for a registry of metrics.
 */
export function isOfPackageAt(schema: Schema, path: readonly PropertyKey[], definitions: Definitions): boolean {
  const members = alternativesOf(schema, definitions);
  const [name, ...rest] = path;
  if (name === undefined)
    return (
      members.some((member) => member.kind === "opaque" && member.isOfPackage === true) &&
      !members.some(({ kind }) => kind === "object" || kind === "unknown")
    );
  const parts = members.flatMap((member) => partsAt(member, name));
  return isOfPackageAt({ kind: "union", members: parts }, rest, definitions);
}

/** Lists the types that a part of a value may have. The parts of a map are named `key` and `value`. */
function partsAt(schema: Schema, name: PropertyKey): readonly Schema[] {
  switch (schema.kind) {
    case "unknown":
      return [schema];
    case "array":
    case "set":
      return [schema.element];
    case "map":
      return [name === "key" ? schema.key : schema.value];
    case "tuple": {
      const leading = typeof name === "symbol" ? undefined : schema.elements[Number(name)];
      if (leading !== undefined) return [leading];
      return schema.rest === undefined ? [] : [schema.rest.element, ...schema.rest.trailing];
    }
    case "object": {
      const part = schema.properties.find((property) => property.name === name)?.schema ?? schema.index?.value;
      return part === undefined ? [] : [part];
    }
    default:
      return [];
  }
}
