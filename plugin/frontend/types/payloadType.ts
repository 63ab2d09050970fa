/** The type of a handler's payload. It is that of the role's member, which has the type arguments of the base classes. */
import { ts, type ClassDeclaration } from "ts-morph";
import type { Schema } from "../../../decorators/schema.ts";
import { parameterNames } from "./parameterNames.ts";
import { named } from "./describeType.ts";

/** Describes the payload of a handler, or returns undefined if it takes none. */
export function describePayload(
  role: ClassDeclaration,
  handler: string,
  checker: ts.TypeChecker,
  describe: (type: ts.Type) => Schema,
): Schema | undefined {
  const member = checker.getTypeAtLocation(role.compilerNode).getProperty(handler);
  const parameters = (member && checker.getTypeOfSymbol(member).getCallSignatures()[0]?.parameters) ?? [];
  const schemaOf = (parameter: ts.Symbol): Schema => describe(checker.getTypeOfSymbol(parameter));
  const names = parameterNames(role, handler);
  if (names === undefined) return parameters[0] && schemaOf(parameters[0]);
  // An override may ignore the last arguments.
  const properties = names.map((name, i) =>
    parameters[i] === undefined
      ? named(name, { kind: "unknown" }, true)
      : named(name, schemaOf(parameters[i]), mayBeOmitted(parameters[i])),
  );
  return { kind: "object", properties };
}

/** Tests for a parameter that is optional or has a default, even if a required one follows it. */
export function mayBeOmitted({ valueDeclaration: node }: ts.Symbol): boolean {
  return node !== undefined && ts.isParameter(node) && (node.questionToken ?? node.initializer) !== undefined;
}
