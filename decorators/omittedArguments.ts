/** Leaves those parts out of the arguments of a constructor that the analysis cannot follow. */
import { alternativesOf, isPlainSchema } from "./schemaTests.ts";
import type { Schema, NamedSchema, Definitions, Omitted } from "./schema.ts";

/**
 * Narrows the types of a constructor's parameters. The compiler analyses, and a rewritten system admits, only the
 * result. The two may name different parts of a recursive type, so the result must not depend on where the references
 * are.
 */
export function omitting(
  omitted: Omitted | undefined,
  all: readonly NamedSchema[],
  definitions: Definitions,
): readonly NamedSchema[] {
  if (omitted === undefined) return all;
  const bounded = all.map((one) => ({ ...one, schema: withOneWrapper(one.schema, definitions, []) }));
  return omitted === "wrappers" ? bounded : withDefaults(omitted, bounded, definitions, 0);
}

/** The paths of a recursive type multiply with their length, so deeper parts keep their declared types. */
const MAX_NESTING = 4;

/**
 * A class that both implements and holds the interface of a store, as a logging store does, makes the type recursive,
 * so that the store has no fixed path. Returns the type with at most one such wrapper, or the same object if that
 * changes nothing.
 *
 * @param around The classes of the enclosing objects.
 */
function withOneWrapper(schema: Schema, definitions: Definitions, around: readonly (string | undefined)[]): Schema {
  if (around.length === MAX_NESTING) return schema;
  const all = alternativesOf(schema, definitions);
  const classOf = (one: Schema): string | undefined => (one.kind === "object" ? one.class : undefined);
  const stores = all.filter((one) => classOf(one) !== undefined && partsOf(one, definitions).some(isCollection));
  const holdsAnother = (one: Schema): boolean =>
    partsOf(one, definitions).some(
      (part) => classOf(part) !== classOf(one) && stores.map(classOf).includes(classOf(part)),
    );
  const wrappers = stores.filter(holdsAnother);
  const isInside = wrappers.length < stores.length && wrappers.some((one) => around.includes(classOf(one)));
  const members = all.flatMap((one): Schema | [] => {
    if (isInside && wrappers.includes(one)) return [];
    if (one.kind !== "object") return one;
    const properties = one.properties.map((part) => {
      const inner = withOneWrapper(part.schema, definitions, [...around, one.class]);
      return inner === part.schema ? part : { ...part, schema: inner };
    });
    return properties.every((part, i) => part === one.properties[i]) ? one : { ...one, properties };
  });
  return all.every((one, i) => one === members[i]) ? schema : { kind: "union", members };
}

/** Lists a type, and the types that its properties lead to. */
function partsOf(schema: Schema, definitions: Definitions): readonly Schema[] {
  const parts = new Set([schema]);
  for (const part of parts)
    for (const property of part.kind === "object" ? part.properties : [])
      for (const alternative of alternativesOf(property.schema, definitions)) parts.add(alternative);
  return [...parts];
}

function isCollection(schema: Schema): boolean {
  return ["map", "set", "array"].includes(schema.kind) || (schema.kind === "object" && schema.index !== undefined);
}

/**
 * Requires the absence of each optional parameter or property that would hold an omitted value, so that its default
 * applies.
 */
function withDefaults(
  omitted: "code" | "instances",
  all: readonly NamedSchema[],
  definitions: Definitions,
  depth: number,
): readonly NamedSchema[] {
  const isKept = (schema: Schema): boolean => isPlainSchema(schema, definitions, omitted === "code");
  return all.map((one) => {
    if (isKept(one.schema)) return one;
    const [only, other] = alternativesOf(one.schema, definitions);
    const schema =
      only?.kind === "object" && only.class === undefined && other === undefined && depth < MAX_NESTING
        ? { ...only, properties: withDefaults(omitted, only.properties, definitions, depth + 1) }
        : one.schema;
    return { ...one, schema: one.optional === true && !isKept(schema) ? { kind: "undefined" } : schema };
  });
}
