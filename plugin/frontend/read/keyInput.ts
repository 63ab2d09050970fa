import { ts } from "ts-morph";
import type { Schema, NamedSchema } from "../../../decorators/schema.ts";
import { alternativesOf } from "../../../decorators/schemaTests.ts";
import type { HandlerDeclaration } from "../../core/declarations.ts";
import { type TypeDescriber, named, unionOf } from "../types/describeType.ts";

/**
 * The message type of a key function merges the parameters of all public methods, and does not say which columns may
 * be missing.
 */
export function describeKeyInput(
  type: ts.Type,
  handler: string | undefined,
  all: readonly HandlerDeclaration[],
  checker: ts.TypeChecker,
  { describe, definitions }: TypeDescriber,
): Schema {
  const own = all.filter(({ name }) => name === handler);
  const inputs = (own.length > 0 ? own : all).flatMap((handler) => handler.variants ?? handler);
  const columns = inputs.flatMap(({ input }) =>
    typeof input === "object" && input.kind === "object" ? input.properties : [],
  );
  // The type of a plan cannot name listed parameters, so it admits any column.
  if (type.getStringIndexType() === checker.getAnyType()) {
    const payloads = inputs.flatMap(({ input }) => (typeof input === "object" ? input : []));
    return {
      kind: "object",
      properties: mergeColumns(payloads.flatMap((payload) => alternativesOf(payload, definitions()))),
    };
  }
  const merged = describe(type);
  const isMerged =
    (type.flags & ts.TypeFlags.Object) !== 0 && ((type as ts.ObjectType).objectFlags & ts.ObjectFlags.Mapped) !== 0;
  if (merged.kind === "reference" || (merged.kind !== "object" && !isMerged)) return merged;
  // The members of an array or an instance that some other method takes are no columns.
  const properties =
    merged.kind === "object"
      ? merged.properties
      : type
          .getProperties()
          .filter((symbol) => columns.some(({ name }) => name === symbol.name))
          .map((symbol) => named(symbol.name, describe(checker.getTypeOfSymbol(symbol)), false));
  const isOptional = (name: string): boolean =>
    columns.some((column) => column.name === name && column.optional === true);
  return {
    ...(merged.kind === "object" ? merged : { kind: "object" }),
    properties: properties.map(({ name, schema, optional }) =>
      named(name, schema, optional === true || isOptional(name)),
    ),
  };
}

/** Lists the properties of any of some payloads, each with all of its types. */
function mergeColumns(payloads: readonly Schema[]): readonly NamedSchema[] {
  const all = payloads.flatMap((payload) => (payload.kind === "object" ? payload.properties : []));
  return [...Map.groupBy(all, ({ name }) => name)].map(([name, namesakes]) =>
    named(
      name,
      unionOf(namesakes.map(({ schema }) => schema)),
      namesakes.some(({ optional }) => optional),
    ),
  );
}
