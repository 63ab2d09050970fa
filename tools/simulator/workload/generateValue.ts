/**
 * Generates values from schemas. Choosing 0 every time gives the simplest value, so shrinking choices shrinks values.
 */
import type { Definitions, NamedSchema, Schema } from "../../../decorators/schema.ts";
import type { Choose } from "../../../runtime/index.ts";

export interface ValueSource {
  readonly choose: Choose;
  readonly definitions: Definitions;
  readonly string: () => string;
  readonly number: () => number;
  /** Returns the source for the value of a property. */
  readonly within?: (property: string) => ValueSource;
  /** The size of the outermost collection. */
  readonly size?: number | undefined;
  /** Offers an earlier value for a property, which must match the property's schema. */
  readonly recall?: (property: NamedSchema) => { readonly value: unknown } | undefined;
}

/** The schema describes no value that can be generated: it is `never`, opaque, or recursive without a base case. */
export class UninhabitedError extends Error {
  override readonly name = "UninhabitedError";
}

/** Most collections are short and not empty, because empty ones skip the code under test. */
const SIZES = [1, 0, 2, 2, 3, 4] as const;
/** Collections are empty and optional properties are absent below this depth, which ends recursive types. */
const SHALLOW = 4;
const DEEPEST = 24;

/**
 * Generates a value of the type that `schema` describes.
 *
 * @throws UninhabitedError when there is no such value.
 */
export function generateValue(schema: Schema, source: ValueSource, depth = 0): unknown {
  if (depth > DEEPEST) throw new UninhabitedError("The type has no finite value.");
  const { choose } = source;
  const nested = source.size === undefined ? source : { ...source, size: undefined };
  const inner = (child: Schema): unknown => generateValue(child, nested, depth + 1);
  const ofProperty = (property: NamedSchema): unknown =>
    generateValue(property.schema, source.within?.(property.name) ?? nested, depth + 1);
  const several = <T>(make: () => T): T[] =>
    Array.from({ length: depth < SHALLOW ? (source.size ?? pick(choose, SIZES)) : 0 }, make);
  const elements = (element: Schema): unknown[] => (isNever(element) ? [] : several(() => inner(element)));
  switch (schema.kind) {
    case "string":
      return source.string();
    case "number":
      return source.number();
    case "bigint":
      return toBigInt(source.number());
    case "boolean":
      return choose(2) === 1;
    case "null":
      return null;
    case "undefined":
      return undefined;
    case "literal":
      return schema.value;
    case "bigintLiteral":
      return BigInt(schema.digits);
    case "unknown":
      return inner(pick(choose, ANYTHING));
    case "template": {
      const spans = schema.spans.map((span) =>
        span.kind === "number" || span.kind === "bigint" ? choose(3) : source.string(),
      );
      return schema.texts.map((text, i) => `${text}${String(spans[i] ?? "")}`).join("");
    }
    case "date":
      return new Date(1000 * choose(4));
    case "typedArray": {
      const { length } = schema;
      if (schema.name === "Buffer")
        return length === undefined ? Buffer.from(source.string()) : Buffer.alloc(length, source.string());
      const TypedArray = Reflect.get(globalThis, schema.name) as new (values: readonly unknown[]) => object;
      const element = (): unknown => (schema.name.startsWith("Big") ? BigInt(choose(3)) : choose(3));
      return new TypedArray(length === undefined ? several(element) : Array.from({ length }, element));
    }
    case "array":
      return elements(schema.element);
    case "set":
      return new Set(elements(schema.element));
    case "map":
      return new Map(several(() => [inner(schema.key), inner(schema.value)] as const));
    case "tuple": {
      const { required, rest } = schema;
      const leading = schema.elements.slice(0, required + choose(schema.elements.length - required + 1)).map(inner);
      if (rest === undefined || leading.length < schema.elements.length) return leading;
      return [...leading, ...elements(rest.element), ...rest.trailing.map(inner)];
    }
    case "object": {
      if (schema.class !== undefined) throw new UninhabitedError(`An instance of ${schema.class} cannot be generated.`);
      const { index } = schema;
      const indexed =
        index === undefined || isNever(index.value)
          ? []
          : several(() => [String(inner(index.key)), inner(index.value)] as const);
      const declared = schema.properties
        .filter(
          (property) => property.optional !== true || (!isNever(property.schema) && depth < SHALLOW && choose(2) === 1),
        )
        .map(
          (property) => [property.name, (source.recall?.(property) ?? { value: ofProperty(property) }).value] as const,
        );
      const others = indexed.filter(
        ([key]) => key !== "__proto__" && !schema.properties.some(({ name }) => name === key),
      );
      return Object.fromEntries([...declared, ...others]);
    }
    case "union":
      return generateMember(schema.members, source, depth);
    case "reference":
      return inner(source.definitions[schema.name] ?? { kind: "union", members: [] });
    case "lattice":
      throw new UninhabitedError(`A ${schema.name} cannot be generated.`);
    case "opaque":
      throw new UninhabitedError(`A value of type ${schema.type} cannot be generated.`);
  }
}

/** Picks one of several alternatives, of which there is at least one. */
export function pick<T>(choose: Choose, alternatives: readonly T[]): T {
  return alternatives[choose(alternatives.length)] as T;
}

const ANYTHING: readonly Schema[] = [
  { kind: "string" },
  { kind: "number" },
  { kind: "null" },
  { kind: "array", element: { kind: "string" } },
  { kind: "object", properties: [{ name: "a", schema: { kind: "number" } }] },
];

/** Starts at a chosen member and moves on while members have no value. Deep in a value, it starts at the smallest. */
function generateMember(members: readonly Schema[], source: ValueSource, depth: number): unknown {
  const start = members.length > 0 && depth < SHALLOW ? source.choose(members.length) : undefined;
  const order =
    start === undefined
      ? members.toSorted((a, b) => weightOf(a) - weightOf(b))
      : [...members.slice(start), ...members.slice(0, start)];
  let failure = new UninhabitedError("The type never has no value.");
  for (const member of order) {
    try {
      return generateValue(member, source, depth);
    } catch (error) {
      if (!(error instanceof UninhabitedError)) throw error;
      failure = error;
    }
  }
  throw failure;
}

/** Counts the references in a schema: a member without any is a base case of its recursive type. */
function weightOf(schema: Schema): number {
  return JSON.stringify(schema).split('"kind":"reference"').length;
}

function isNever(schema: Schema): boolean {
  return schema.kind === "union" && schema.members.length === 0;
}

function toBigInt(value: number): bigint {
  return Number.isFinite(value) ? BigInt(Math.trunc(value)) : 0n;
}
