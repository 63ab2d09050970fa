import type { Definitions, Schema } from "../../../decorators/schema.ts";
import { findMismatch, kindOf } from "../../../runtime/index.ts";

/**
 * Copies plain data without the properties that its type does not declare, so that a generated client can send a part
 * of a reply to a handler of a narrower type. A value that fits several members of a union is unchanged.
 */
export function withoutUndeclared(schema: Schema, value: unknown, definitions: Definitions): unknown {
  if (typeof value !== "object" || value === null) return value;
  const within = (inner: Schema | undefined, child: unknown): unknown =>
    inner === undefined ? child : withoutUndeclared(inner, child, definitions);
  if (schema.kind === "reference") return within(definitions[schema.name], value);
  if (schema.kind === "typedArray" && schema.name === "Buffer" && value instanceof Uint8Array)
    return Buffer.from(value);
  if (schema.kind === "union") {
    const [member, another] = schema.members.filter((one) => findMismatch(one, value, definitions) === undefined);
    return another === undefined ? within(member, value) : value;
  }
  if (schema.kind === "array" && Array.isArray(value)) return value.map((element) => within(schema.element, element));
  if (schema.kind === "tuple" && Array.isArray(value)) {
    const { elements, rest } = schema;
    const firstTrailing = value.length - (rest?.trailing.length ?? 0);
    return value.map((element, at) =>
      within(rest?.trailing[at - firstTrailing] ?? elements[at] ?? rest?.element, element),
    );
  }
  if (schema.kind === "map" && value instanceof Map)
    return new Map([...value].map(([key, element]) => [key, within(schema.value, element)]));
  if (schema.kind !== "object" || kindOf(value) !== "record") return value;
  // Authors use `{}` for any value. Rejecting such an object is better than silently emptying it.
  if (schema.properties.length === 0 && schema.index === undefined) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, property]) => {
      const declared = schema.properties.find(({ name }) => name === key)?.schema ?? schema.index?.value;
      return declared === undefined ? [] : [[key, within(declared, property)]];
    }),
  );
}
