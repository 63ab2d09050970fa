/** Checks values against schemas. */
import type { Definitions, ObjectSchema, Schema, TupleSchema } from "../../decorators/schema.ts";
import { kindOf } from "../codec/plainData.ts";

/** The first place where a value departs from its schema. */
export interface Mismatch {
  /** Property names and indexes from the root; empty for the value itself. */
  readonly path: readonly (string | number)[];
  readonly expected: Schema;
  readonly found: unknown;
}

/**
 * Finds the first place where `value` does not have the type that `schema` describes. For a lattice, `value` is its
 * stored content.
 *
 * @returns undefined when the value has the type.
 * @example
 * findMismatch({ kind: "array", element: { kind: "string" } }, ["a", 1])?.path; // [1]
 */
export function findMismatch(schema: Schema, value: unknown, definitions: Definitions = {}): Mismatch | undefined {
  const unless = (matches: boolean): Mismatch | undefined =>
    matches ? undefined : { path: [], expected: schema, found: value };
  const kind = typeof value === "object" && value !== null ? kindOf(value) : undefined;
  switch (schema.kind) {
    case "unknown":
    case "opaque":
      return undefined;
    case "string":
    case "number":
    case "bigint":
    case "boolean":
    case "undefined":
      return unless(typeof value === schema.kind);
    case "null":
      return unless(value === null);
    case "literal":
      return unless(value === schema.value);
    case "bigintLiteral":
      return unless(value === BigInt(schema.digits));
    case "template":
      return unless(typeof value === "string" && new RegExp(`^${patternOf(schema)}$`, "s").test(value));
    case "typedArray":
      return unless(ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === schema.name);
    case "array":
    case "set":
      return kind === schema.kind
        ? inElements([...(value as Iterable<unknown>)], () => schema.element, definitions)
        : unless(false);
    case "tuple":
      return Array.isArray(value) && hasLength(schema, value.length)
        ? inElements(value, (index) => elementOf(schema, index, value.length), definitions)
        : unless(false);
    case "map": {
      const entry: Schema = { kind: "tuple", elements: [schema.key, schema.value], required: 2 };
      return kind === "map" ? inElements([...(value as Iterable<unknown>)], () => entry, definitions) : unless(false);
    }
    case "object":
      return kind === "record" ? inObject(schema, value as Record<string, unknown>, definitions) : unless(false);
    case "union":
      return unless(schema.members.some((member) => findMismatch(member, value, definitions) === undefined));
    case "lattice":
      return findMismatch(schema.content, value, definitions);
    case "reference": {
      const definition = definitions[schema.name];
      return definition === undefined ? unless(false) : findMismatch(definition, value, definitions);
    }
  }
}

function below(step: string | number, mismatch: Mismatch): Mismatch {
  return { ...mismatch, path: [step, ...mismatch.path] };
}

function inElements(
  values: readonly unknown[],
  schemaAt: (index: number) => Schema,
  definitions: Definitions,
): Mismatch | undefined {
  for (const [index, value] of values.entries()) {
    const mismatch = findMismatch(schemaAt(index), value, definitions);
    if (mismatch !== undefined) return below(index, mismatch);
  }
  return undefined;
}

function hasLength({ elements, required, rest }: TupleSchema, length: number): boolean {
  return rest === undefined
    ? length >= required && length <= elements.length
    : length >= required + rest.trailing.length;
}

function elementOf({ elements, rest }: TupleSchema, index: number, length: number): Schema {
  const trailing = rest?.trailing[index - (length - rest.trailing.length)];
  return trailing ?? elements[index] ?? rest?.element ?? { kind: "undefined" };
}

function inObject(
  { properties, index }: ObjectSchema,
  record: Readonly<Record<string, unknown>>,
  definitions: Definitions,
): Mismatch | undefined {
  for (const { name, schema, optional } of properties) {
    const value = Object.hasOwn(record, name) ? record[name] : undefined;
    const mismatch = optional === true && value === undefined ? undefined : findMismatch(schema, value, definitions);
    if (mismatch !== undefined) return below(name, mismatch);
  }
  if (index === undefined) return undefined;
  const keys = new RegExp(`^${patternOf(index.key)}$`, "s");
  for (const [name, value] of Object.entries(record)) {
    if (properties.some((property) => property.name === name)) continue;
    if (!keys.test(name)) return { path: [name], expected: index.key, found: name };
    const mismatch = findMismatch(index.value, value, definitions);
    if (mismatch !== undefined) return below(name, mismatch);
  }
  return undefined;
}

/** Returns the source of a regular expression for the strings that values of `schema` convert to. */
function patternOf(schema: Schema): string {
  switch (schema.kind) {
    case "template": {
      const spans = schema.spans.map(patternOf);
      return schema.texts.map((text, i) => text.replace(/[^\w\s]/g, "\\$&") + (spans[i] ?? "")).join("");
    }
    case "union":
      return `(?:${schema.members.map(patternOf).join("|")})`;
    case "number":
      return String.raw`(?:-?(?:\d+(?:\.\d+)?(?:e[+-]?\d+)?|Infinity)|NaN)`;
    case "bigint":
      return String.raw`-?\d+`;
    default:
      return ".*";
  }
}
