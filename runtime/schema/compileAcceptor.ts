import type { Schema } from "../../decorators/schema.ts";
import { compile } from "../wire/codec/learnedShapes.ts";

/** Bounds the generated code for a large type. */
const MAX_TESTS = 400;

/**
 * Generates a quick test of a decoded message against its schema. It passes only values that the validator accepts as
 * messages, but knows only records, unions and primitives. The validator decides about every other value.
 */
export function compileAcceptor(schema: Schema): (payload: unknown) => boolean {
  let budget = MAX_TESTS;
  const testOf = (type: Schema, value: string): string => {
    if (--budget < 0) return "false";
    if (type.kind === "union") return `(${[...type.members.map((one) => testOf(one, value)), "false"].join(" || ")})`;
    if (type.kind === "literal")
      return `${value} === ${typeof type.value === "string" ? JSON.stringify(type.value) : String(type.value)}`;
    if (type.kind === "null" || type.kind === "undefined") return `${value} === ${type.kind}`;
    if (["string", "number", "boolean", "bigint"].includes(type.kind)) return `typeof ${value} === "${type.kind}"`;
    if (type.kind !== "object" || type.class !== undefined || type.index !== undefined) return "false";
    if (type.properties.some(({ name }) => name in Object.prototype)) return "false";
    const parts = type.properties.map((one) => ({ ...one, part: `${value}[${JSON.stringify(one.name)}]` }));
    const tests = parts.map(({ schema: inner, optional, part }) =>
      optional === true ? `(${part} === undefined || ${testOf(inner, part)})` : testOf(inner, part),
    );
    // Each defined value is an own property, so an equal count leaves no room for an undeclared one.
    const defined = ["0", ...parts.map(({ part }) => `(${part} === undefined ? 0 : 1)`)].join(" + ");
    const isExact = `Object.getPrototypeOf(${value}) === Object.prototype && Object.keys(${value}).length === ${defined}`;
    return `(${[`typeof ${value} === "object" && ${value} !== null`, ...tests, isExact].join(" && ")})`;
  };
  const accepts = compile({ Object }, `(payload) => ${testOf(schema, "payload")}`);
  return (accepts ?? (() => false)) as (payload: unknown) => boolean;
}
