/**
 * Generates a fast test for the payloads of a busy handler, so that most messages skip the general validator.
 *
 *     @On() put(m: { key: string; tags: string[] }) { … }    // the test passes every valid payload
 *     @On() put(m: { key: string; tags: Set<string> }) { … } // it knows no Sets, and leaves all to the validator
 */
import type { ObjectSchema, Schema } from "../../../decorators/schema.ts";
import { compile } from "../wire/codec/compile.ts";

/** Bounds the generated code for a large type. */
const MAX_TESTS = 400;

/** Returns the source of an expression that tests `value`, which is itself source. */
type TestOf = (type: Schema, value: string) => string;

/**
 * Generates a quick test of a decoded message against its schema. It passes only values that the validator accepts as
 * messages, but knows only the commonest types. The validator decides about every other value.
 */
export function compileAcceptor(schema: Schema): (payload: unknown) => boolean {
  let budget = MAX_TESTS;
  const testOf: TestOf = (type, value) => (--budget < 0 ? "false" : (testOfKind(type, value, testOf) ?? "false"));
  const accepts = compile(
    "acceptor",
    { Array, Buffer, Object, Uint8Array },
    `(payload) => ${testOf(schema, "payload")}`,
  );
  return (accepts ?? (() => false)) as (payload: unknown) => boolean;
}

function testOfKind(type: Schema, value: string, testOf: TestOf): string | undefined {
  if (type.kind === "union")
    return `(${[...type.members.map((member) => testOf(member, value)), "false"].join(" || ")})`;
  if (type.kind === "literal")
    return `${value} === ${typeof type.value === "string" ? JSON.stringify(type.value) : String(type.value)}`;
  if (type.kind === "null" || type.kind === "undefined") return `${value} === ${type.kind}`;
  if (["string", "number", "boolean", "bigint"].includes(type.kind)) return `typeof ${value} === "${type.kind}"`;
  // A decoded array has no holes, which `every` would skip.
  if (type.kind === "array") return `(Array.isArray(${value}) && ${everyOf(value, type.element, testOf)})`;
  if (type.kind === "typedArray" && (type.name === "Uint8Array" || type.name === "Buffer")) {
    const hasLength = type.length === undefined ? "" : ` && ${value}.length === ${String(type.length)}`;
    return `(${value} instanceof ${type.name}${hasLength})`;
  }
  if (type.kind !== "object" || type.class !== undefined) return undefined;
  const content = type.index === undefined ? testOfProperties(type, value, testOf) : testOfIndex(type, value, testOf);
  const isObject = `typeof ${value} === "object" && ${value} !== null`;
  return content && `(${isObject} && Object.getPrototypeOf(${value}) === Object.prototype && ${content})`;
}

function testOfProperties({ properties }: ObjectSchema, value: string, testOf: TestOf): string | undefined {
  if (properties.some(({ name }) => name in Object.prototype)) return undefined;
  const parts = properties.map((property) => ({ ...property, part: `${value}[${JSON.stringify(property.name)}]` }));
  const tests = parts.map(({ schema, optional, part }) =>
    optional === true ? `(${part} === undefined || ${testOf(schema, part)})` : testOf(schema, part),
  );
  // Each defined value is an own property, so an equal count leaves no room for an undeclared one.
  const defined = ["0", ...parts.map(({ part }) => `(${part} === undefined ? 0 : 1)`)].join(" + ");
  return [...tests, `Object.keys(${value}).length === ${defined}`].join(" && ");
}

function testOfIndex({ properties, index }: ObjectSchema, value: string, testOf: TestOf): string | undefined {
  if (properties.length > 0 || index?.key.kind !== "string") return undefined;
  return everyOf(`Object.values(${value})`, index.value, testOf);
}

function everyOf(list: string, element: Schema, testOf: TestOf): string {
  return `${list}.every((element) => ${testOf(element, "element")})`;
}
