import type { Definitions, Schema } from "../../../../decorators/schema.ts";

/**
 * Returns the description of the first opaque type inside `schema`, or undefined if the schema describes all of its
 * values.
 */
export function findOpaque(schema: Schema, definitions: Definitions): string | undefined {
  // The set grows during the iteration, and holds each definition of a recursive type only once.
  const reached = new Set([schema]);
  for (const current of reached) {
    if (current.kind === "opaque" && current.stored === undefined) return current.type;
    for (const inner of innerSchemas(current, definitions)) if (inner !== undefined) reached.add(inner);
  }
  return undefined;
}

function innerSchemas(schema: Schema, definitions: Definitions): readonly (Schema | undefined)[] {
  switch (schema.kind) {
    case "reference":
      return [definitions[schema.name]];
    case "array":
    case "set":
      return [schema.element];
    case "map":
      return [schema.key, schema.value];
    case "union":
      return schema.members;
    case "lattice":
      return [schema.content];
    case "opaque":
      return [schema.stored];
    case "template":
      return schema.spans;
    case "tuple":
      return [...schema.elements, schema.rest?.element, ...(schema.rest?.trailing ?? [])];
    case "object":
      return [...schema.properties.map((property) => property.schema), schema.index?.key, schema.index?.value];
    case "unknown":
    case "string":
    case "number":
    case "bigint":
    case "boolean":
    case "null":
    case "undefined":
    case "literal":
    case "bigintLiteral":
    case "date":
    case "typedArray":
      return [];
  }
}
