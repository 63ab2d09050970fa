import { ts, type ClassDeclaration } from "ts-morph";
import { lineageOf } from "../lineage.ts";
import { decoratorOf } from "./decoratorOf.ts";
import { roleDeclaration } from "./roleDeclarations.ts";

/** Tests whether a handler replies with its result: it has `@Ask`, or its external role lists it in `asks`. */
export function isAsk(role: ClassDeclaration, handler: string): boolean {
  if (roleDeclaration(role)?.asks.includes(handler) === true) return true;
  return lineageOf(role).classes.some((node) => {
    const method = node.getInstanceMethod(handler);
    return method !== undefined && decoratorOf(method, "Ask") !== undefined;
  });
}

/**
 * Returns the type of a reply, on which the analysis relies and against which the runtime validates it.
 *
 * @param isExact False if the method may return `null` or `undefined` whatever it declares, because the project lacks
 *   `strictNullChecks`. An external role's reply is input, and always has exactly its declared type.
 */
export function replyType(method: ts.Type, checker: ts.TypeChecker, isExact: boolean): ts.Type {
  const result = method.getCallSignatures()[0]?.getReturnType();
  const declared = (result && checker.getAwaitedType(result)) ?? checker.getUnknownType();
  return isExact
    ? declared
    : checker.getNullableType(checker.getNullableType(declared, ts.TypeFlags.Null), ts.TypeFlags.Undefined);
}
