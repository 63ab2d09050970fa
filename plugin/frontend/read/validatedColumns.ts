/**
 * The runtime validates a message against a schema, which may admit more than the checker's view of the same type: for the checker,
 * `void` is not undefined, and an index signature in a union supplies every property. A column may claim only what the schema ensures.
 */
import { alternativesOf, type Definitions, type Schema } from "../../../decorators/schema.ts";
import type { Column, Shape } from "../../model/protocol.ts";

/** The alternatives for a value, without unions and references. */
type Values = readonly Schema[];

const UNKNOWN: Schema = { kind: "unknown" };
const MISSING: Schema = { kind: "undefined" };
const OPAQUE: Shape = { kind: "opaque" };

/** Removes from each column the facts that do not hold for every message that a schema admits. */
export function validatedColumns(
  columns: readonly Column[],
  payload: Schema,
  definitions: Definitions,
): readonly Column[] {
  const inside = (values: Values, select: (schema: Schema) => Values): Values => [
    ...new Set(
      present(values)
        .flatMap(select)
        .flatMap((one) => alternativesOf(one, definitions)),
    ),
  ];
  const at = (values: Values, name: string): Values => inside(values, (one) => propertyOf(one, name));
  const root = alternativesOf(payload, definitions);

  function weaken(shape: Shape, values: Values): Shape {
    if (shape.kind === "opaque") return shape;
    const own = { ...shape, ...presenceOf(values) };
    switch (own.kind) {
      case "scalar":
        return own.gives === undefined || allGive(values, own.gives) ? own : OPAQUE;
      case "array":
      case "map":
        return { ...own, value: weaken(own.value, inside(values, elementsOf)) };
      case "record": {
        const fields = Object.entries(own.fields).map(([name, one]) => [name, weaken(one, at(values, name))] as const);
        return { ...own, fields: Object.fromEntries(fields) };
      }
      case "set":
        return own;
    }
  }

  function positionsOf(values: Values): Column["positions"] {
    const lengths = present(values).map((one) => (one.kind === "tuple" ? one.required : 0));
    const length = Math.min(...lengths);
    if (lengths.length === 0 || length === 0) return undefined;
    return Array.from({ length }, (_, i) => {
      const elements = at(values, String(i));
      return (
        PRIMITIVES.find((kind) => elements.length > 0 && elements.every((one) => primitiveOf(one) === kind)) ?? null
      );
    });
  }

  return columns.map(({ gives, listed, collection, ...column }) => {
    const values = column.path.reduce(at, root);
    const parents = present(column.path.slice(0, -1).reduce(at, root));
    const isPartial = parents.length > 1 || parents.some((one) => one.kind === "object" && one.index !== undefined);
    const positions = positionsOf(values);
    return {
      ...column,
      ...(positions && { positions }),
      keyable: column.keyable && present(values).every((one) => primitiveOf(one) !== undefined),
      ...(gives && allGive(values, gives) && { gives }),
      ...(listed && present(values).every(({ kind }) => LISTED.includes(kind)) && { listed }),
      ...presenceOf(values),
      ...(isPartial && { partial: true }),
      ...(collection && { collection: weaken(collection, present(values)) }),
    };
  });
}

const PRIMITIVES = ["string", "number", "bigint", "boolean"] as const;
const LISTED: readonly Schema["kind"][] = ["literal", "bigintLiteral", "boolean"];

function present(values: Values): Values {
  return values.filter(({ kind }) => kind !== "undefined" && kind !== "null");
}

function presenceOf(values: Values): { readonly optional?: true; readonly orNull?: true } {
  if (values.some(({ kind }) => kind === "null")) return { optional: true, orNull: true };
  return values.some(({ kind }) => kind === "undefined") ? { optional: true } : {};
}

function allGive(values: Values, primitive: string): boolean {
  return present(values).every((one) => primitiveOf(one) === primitive);
}

function primitiveOf(schema: Schema): string | undefined {
  if (schema.kind === "literal") return typeof schema.value;
  if (schema.kind === "template") return "string";
  if (schema.kind === "bigintLiteral") return "bigint";
  return PRIMITIVES.find((kind) => kind === schema.kind);
}

function propertyOf(schema: Schema, name: string): Values {
  if (schema.kind === "object") {
    const property = schema.properties.find((one) => one.name === name);
    if (property === undefined) return [schema.index?.value ?? UNKNOWN, MISSING];
    return property.optional === true ? [property.schema, MISSING] : [property.schema];
  }
  const element = schema.kind === "tuple" && Number(name) < schema.required ? schema.elements[Number(name)] : undefined;
  if (element !== undefined) return [element];
  const isList = schema.kind === "tuple" || schema.kind === "array";
  if (isList && /^\d+$/.test(name)) return [...elementsOf(schema), MISSING];
  const hasLength = isList || schema.kind === "typedArray" || primitiveOf(schema) === "string";
  return hasLength && name === "length" ? [{ kind: "number" }] : [UNKNOWN, MISSING];
}

function elementsOf(schema: Schema): Values {
  if (schema.kind === "array") return [schema.element];
  if (schema.kind === "map") return [schema.value];
  if (schema.kind === "tuple")
    return [...schema.elements, ...(schema.rest ? [schema.rest.element, ...schema.rest.trailing] : [])];
  if (schema.kind !== "object" || schema.index === undefined) return [UNKNOWN];
  return [schema.index.value, ...schema.properties.map((one) => one.schema)];
}
