/**
 * Derives the columns of a message from the schema against which the runtime validates it. The checker's view of the
 * same type would claim too much: for the checker, `{ id: string } | Record<string, string>` always has an `id`.
 */
import type { Definitions, Schema } from "../../../decorators/schema.ts";
import { alternativesOf } from "../../../decorators/schemaTests.ts";
import type { Column, Shape } from "../../model/protocol.ts";
import type { Primitive } from "../../model/term.ts";

/** The alternatives for a value, without unions and references. */
type Values = readonly Schema[];

const MAX_COLUMN_DEPTH = 4;
/** The parts of a collection are told apart to this depth. */
const MAX_SHAPE_DEPTH = 6;

const UNKNOWN: Schema = { kind: "unknown" };
const MISSING: Schema = { kind: "undefined" };
const OPAQUE: Shape = { kind: "opaque" };
const PRIMITIVES = ["string", "number", "bigint", "boolean"] as const;
const LISTED: readonly Schema["kind"][] = ["literal", "bigintLiteral", "boolean"];

/** Lists the properties that every alternative of a payload declares, including nested ones. */
export function columnsOf(payload: Schema, definitions: Definitions): readonly Omit<Column, "type">[] {
  const resolve = (schemas: readonly Schema[]): Values => [
    ...new Set(schemas.flatMap((schema) => alternativesOf(schema, definitions))),
  ];
  // A server may add properties to a record, so one that is not declared may hold anything.
  const at = (owners: Values, name: string): Values =>
    resolve(owners.flatMap((owner) => propertyOf(owner, name) ?? UNKNOWN));

  function columnsIn(owners: Values, path: readonly string[]): readonly Omit<Column, "type">[] {
    if (path.length >= MAX_COLUMN_DEPTH || !owners.every((owner) => owner.kind === "object")) return [];
    const isPartial = owners.length > 1 || owners.some(({ index }) => index !== undefined);
    const names = [...new Set(owners.flatMap(namesOf))];
    const common = names.filter((name) => owners.every((owner) => propertyOf(owner, name) !== undefined));
    return common.flatMap((name) => {
      const values = at(owners, name);
      // The number of a handle is no value of the method.
      if (owners.some(({ properties }) => properties.some((own) => own.name === name && own.handle !== undefined)))
        return [{ path: [name], keyable: false, optional: false, ...presenceOf(values), isHandle: true }];
      const column: Omit<Column, "type"> = {
        path: [...path, name],
        keyable: values.length > 0 && present(values).every(isPrimitive),
        optional: false,
        ...presenceOf(values),
        ...contentOf(present(values)),
        ...(isPartial && { partial: true }),
      };
      return [column, ...columnsIn(present(values), column.path)];
    });
  }

  function contentOf(values: Values): Partial<Column> {
    if (values.length === 0) return {};
    if (values.every(isList)) {
      const length = Math.min(...values.map((list) => (list.kind === "tuple" ? list.required : 0)));
      const positions = Array.from({ length }, (_, i) => commonPrimitive(at(values, String(i))).gives ?? null);
      return { collection: shapeOf(values, 0), ...(length > 0 && { positions }) };
    }
    if (values.every((value) => isTable(value, "string")))
      return { collection: shapeOf(values, 0), isDictionary: true };
    if (values.every((value) => isTable(value, "number"))) return { collection: shapeOf(values, 0) };
    return { ...commonPrimitive(values), ...(values.every(({ kind }) => LISTED.includes(kind)) && { listed: true }) };
  }

  function shapeOf(values: Values, depth: number): Shape {
    const shape = shapeOfPresent(present(values), depth);
    return shape.kind === "opaque" ? shape : { ...shape, ...presenceOf(values) };
  }

  function shapeOfPresent(values: Values, depth: number): Shape {
    if (values.length === 0) return OPAQUE;
    if (values.every(isAtomic)) return { kind: "scalar", ...commonPrimitive(values) };
    if (depth > MAX_SHAPE_DEPTH) return OPAQUE;
    const element = (): Shape => shapeOf(resolve(values.flatMap(elementsOf)), depth + 1);
    if (values.every((value) => value.kind === "set" && isKey(value.element))) return { kind: "set" };
    if (values.every(isMap)) return { kind: "map", value: element() };
    if (values.every(isRecord)) {
      const names = [...new Set(values.flatMap(namesOf))];
      const fields = names.map((name) => [name, shapeOf(at(values, name), depth + 1)] as const);
      return { kind: "record", fields: Object.fromEntries(fields) };
    }
    return values.every(isList) ? { kind: "array", value: element() } : OPAQUE;
  }

  function isMap(schema: Schema): boolean {
    return schema.kind === "map" ? isKey(schema.key) : isTable(schema, "string") || isTable(schema, "number");
  }

  /** An object has an identity, which no shape describes, so a `Set<{ id: string }>` is opaque. */
  function isKey(schema: Schema): boolean {
    return present(resolve([schema])).every(isPrimitive);
  }

  /** Tests for a `Record<string, T>` or a `Record<number, T>`. */
  function isTable(schema: Schema, key: "string" | "number"): boolean {
    const index = schema.kind === "object" && schema.properties.length === 0 ? schema.index : undefined;
    return index !== undefined && resolve([index.key]).some(({ kind }) => kind === key);
  }

  return columnsIn(present(resolve([payload])), []);
}

function present(values: Values): Values {
  return values.filter(({ kind }) => kind !== "undefined" && kind !== "null");
}

function presenceOf(values: Values): { readonly optional?: true; readonly orNull?: true } {
  if (values.some(({ kind }) => kind === "null")) return { optional: true, orNull: true };
  return values.some(({ kind }) => kind === "undefined") ? { optional: true } : {};
}

function commonPrimitive(values: Values): { readonly gives?: Primitive } {
  const [gives, ...others] = new Set(values.map(primitiveOf));
  return gives === undefined || others.length > 0 ? {} : { gives };
}

function primitiveOf(schema: Schema): Primitive | undefined {
  if (schema.kind === "template") return "string";
  if (schema.kind === "bigintLiteral") return "bigint";
  return PRIMITIVES.find((kind) => kind === (schema.kind === "literal" ? typeof schema.value : schema.kind));
}

function isPrimitive(schema: Schema): boolean {
  return primitiveOf(schema) !== undefined;
}

/** Tests for a value in which the analysis tells no parts apart. */
function isAtomic(schema: Schema): boolean {
  return isPrimitive(schema) || schema.kind === "date" || schema.kind === "typedArray";
}

function isList({ kind }: Schema): boolean {
  return kind === "array" || kind === "tuple";
}

/** A tuple counts as a record of its positions, unless it has a rest, as `[string, ...number[]]` does. */
function isRecord(schema: Schema): boolean {
  return schema.kind === "object" || (schema.kind === "tuple" && schema.rest === undefined);
}

function namesOf(schema: Schema): readonly string[] {
  if (schema.kind === "tuple") return Object.keys(schema.elements);
  return schema.kind === "object" ? schema.properties.map(({ name }) => name) : [];
}

/** Returns undefined unless the type declares the property, by its name or by an index signature. */
function propertyOf(schema: Schema, name: string): readonly Schema[] | undefined {
  if (schema.kind === "tuple") {
    const position = namesOf(schema).indexOf(name);
    const element = schema.elements[position];
    return element && (position < schema.required ? [element] : [element, MISSING]);
  }
  if (schema.kind !== "object") return undefined;
  const property = schema.properties.find((other) => other.name === name);
  if (property === undefined) return schema.index?.key.kind === "string" ? [schema.index.value, MISSING] : undefined;
  return property.optional === true ? [property.schema, MISSING] : [property.schema];
}

function elementsOf(schema: Schema): readonly Schema[] {
  if (schema.kind === "array") return [schema.element];
  if (schema.kind === "map") return [schema.value];
  if (schema.kind === "tuple")
    return [...schema.elements, ...(schema.rest ? [schema.rest.element, ...schema.rest.trailing] : [])];
  return [schema.kind === "object" && schema.index !== undefined ? schema.index.value : UNKNOWN];
}
