/**
 * The types of a handler's payload and reply. They come from the role's member, which has the type arguments of the
 * base classes.
 */
import { ts, type ClassDeclaration } from "ts-morph";
import type { NamedSchema, Schema } from "../../../decorators/schema.ts";
import { memberType } from "./ownClasses.ts";
import { handleOf } from "./handleOf.ts";
import { parameterNames, takesHandles } from "./parameterNames.ts";
import { membersOf } from "./typeKinds.ts";
import { named, unionOf } from "./describeType.ts";

/** Describes the payload of a handler, or returns undefined if it takes none. */
export function describePayload(
  role: ClassDeclaration,
  handler: string,
  checker: ts.TypeChecker,
  describe: (type: ts.Type) => Schema,
): Schema | undefined {
  const parameters = handlerParameters(role, handler, checker);
  const names = parameterNames(role, handler);
  if (names === undefined) return parameters[0] && describe(checker.getTypeOfSymbol(parameters[0]));
  return describeParameters(names, parameters, checker, describe, takesHandles(role));
}

/** Describes a parameter that receives a handle, which is sent as a number. Returns undefined for any other type. */
export function describeHandle(
  name: string,
  type: ts.Type,
  isOptional: boolean,
  checker: ts.TypeChecker,
  describe: (type: ts.Type) => Schema,
): NamedSchema | undefined {
  const handle = handleOf(type, checker);
  if (handle === undefined) return undefined;
  const present = type.getNonNullableType();
  const replies = Object.keys(handle)
    .filter((method) => handle[method] === "promise")
    .map((method) => {
      const member = present.getProperty(method);
      return [
        method,
        describeReply(member ? checker.getTypeOfSymbol(member) : present, checker, describe, true),
      ] as const;
    });
  const parameter = named(name, { kind: "number" }, isOptional || membersOf(type).length > 1);
  return { ...parameter, handle, ...(replies.length > 0 && { replies: Object.fromEntries(replies) }) };
}

/** Describes the payload that carries separate arguments under the given names. */
export function describeParameters(
  names: readonly string[],
  parameters: readonly ts.Symbol[],
  checker: ts.TypeChecker,
  describe: (type: ts.Type) => Schema,
  admitsHandles = false,
): Schema {
  const properties = names.map((name, i) => {
    // An override may ignore the last arguments.
    if (parameters[i] === undefined) return named(name, { kind: "unknown" }, true);
    const [type, isOptional] = [checker.getTypeOfSymbol(parameters[i]), mayBeOmitted(parameters[i])];
    const handle = admitsHandles ? describeHandle(name, type, isOptional, checker, describe) : undefined;
    return handle ?? named(name, describe(type), isOptional);
  });
  return { kind: "object", properties };
}

export function handlerParameters(
  role: ClassDeclaration,
  handler: string,
  checker: ts.TypeChecker,
): readonly ts.Symbol[] {
  return memberType(role.compilerNode, handler, checker)?.getCallSignatures()[0]?.parameters ?? [];
}

/** Tests for a parameter that is optional or has a default, even if a required one follows it. */
function mayBeOmitted({ valueDeclaration: node }: ts.Symbol): boolean {
  return node !== undefined && ts.isParameter(node) && (node.questionToken ?? node.initializer) !== undefined;
}

/**
 * Describes a reply. The analysis relies on the description, and the runtime validates the reply against it.
 *
 * @param isExact False if the result and its parts may be `null` or `undefined` whatever the method declares, because
 *   the project lacks `strictNullChecks`. An external role's reply is input, and always has exactly its declared type.
 */
export function describeReply(
  method: ts.Type,
  checker: ts.TypeChecker,
  describe: (type: ts.Type) => Schema,
  isExact: boolean,
): Schema {
  const result = method.getCallSignatures()[0]?.getReturnType();
  const declared = describe((result && checker.getAwaitedType(result)) ?? checker.getUnknownType());
  return isExact ? declared : nullable(declared);
}

function nullable(schema: Schema): Schema {
  const members = (schema.kind === "union" ? schema.members : [schema]).map(withNullableParts);
  return (
    members.find(({ kind }) => kind === "unknown") ?? unionOf([...members, { kind: "null" }, { kind: "undefined" }])
  );
}

function withNullableParts(schema: Schema): Schema {
  switch (schema.kind) {
    case "array":
    case "set":
      return { ...schema, element: nullable(schema.element) };
    case "map":
      return { ...schema, key: nullable(schema.key), value: nullable(schema.value) };
    case "tuple": {
      const { elements, rest } = schema;
      const more = rest && { element: nullable(rest.element), trailing: rest.trailing.map(nullable) };
      return { ...schema, elements: elements.map(nullable), ...(more && { rest: more }) };
    }
    case "object": {
      const { properties, index } = schema;
      return {
        ...schema,
        properties: properties.map((property) => named(property.name, nullable(property.schema), true)),
        ...(index && { index: { ...index, value: nullable(index.value) } }),
      };
    }
    case "reference":
      // Payloads share the definition of a recursive type, and need it to be exact.
      return { kind: "unknown" };
    default:
      return schema;
  }
}
