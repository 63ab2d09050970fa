/** Refuses operands and results whose types have no copy, so that every call would be computed in place. */
import { ts } from "ts-morph";
import { TYPED_ARRAYS } from "../../../decorators/constants.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { nameOf } from "../ahead/callGraph.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isPrimitive } from "../ahead/topLevelValues.ts";
import { callOf } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { isCallableType, membersOf } from "../types/typeKinds.ts";
import type { AheadProject } from "./application.ts";
import { isPromise } from "./readHandlers.ts";

const VALUES: ReadonlySet<string> = new Set([...TYPED_ARRAYS, "Buffer", "Date"]);
const CONTAINERS = /^(?:Readonly)?(?:Array|Map|Set)$/;

/** @param uses The names by which predictors call the function. A parameter of a wide type may get an instance there. */
export function checkOperands(
  { open }: AheadProject,
  declaration: ts.VariableDeclaration,
  uses: readonly ts.Node[],
): readonly Diagnostic[] {
  const { checker, root } = open;
  const name = nameOf(declaration);
  const [signature] = checker.getTypeAtLocation(declaration).getCallSignatures();
  if (signature === undefined) return [];
  const parameters = signature.parameters.flatMap((parameter) => {
    const type = checker.getTypeOfSymbol(parameter);
    return checker.isTupleType(type) ? checker.getTypeArguments(type as ts.TypeReference) : [type];
  });
  const given = uses
    .flatMap((use) => callOf(use) ?? [])
    .filter(ts.isCallExpression)
    .flatMap((call) => [...call.arguments]);
  const result = checker.getAwaitedType(signature.getReturnType()) ?? signature.getReturnType();
  const [refused] = [
    ...parameters.map((type) => ({
      what: "an operand",
      node: declaration.name,
      type: findUncopyable(checker, type, true),
    })),
    ...given.map((node) => ({
      what: "an operand",
      node,
      type: findUncopyable(checker, checker.getTypeAtLocation(node), true),
    })),
    { what: "the result", node: declaration.name, type: findUncopyable(checker, result, false) },
  ].filter(({ type }) => type !== undefined);
  if (refused?.type === undefined) return [];
  const label = `a worker cannot get a copy of \`${checker.typeToString(refused.type)}\``;
  return [
    createDiagnostic("RVN275", `${refused.what} of \`${name}\` is not plain data`, spanOf(refused.node, root), {
      label,
    }),
  ];
}

export function returnsPromise(checker: ts.TypeChecker, declaration: ts.Node): boolean {
  const [signature] = checker.getTypeAtLocation(declaration).getCallSignatures();
  return signature !== undefined && membersOf(signature.getReturnType()).every((type) => isPromise(checker, type));
}

/**
 * Returns a class or a function that every value of a type holds. For `any`, or a union with data, the values decide.
 *
 * @param isOperand True for a whole operand, which may also be a `KeyObject`.
 */
export function findUncopyable(checker: ts.TypeChecker, whole: ts.Type, isOperand: boolean): ts.Type | undefined {
  const seen = new Set<ts.Type>();
  const search = (type: ts.Type, mayBeKey: boolean): ts.Type | undefined => {
    if (isPrimitive(type) || seen.has(type)) return undefined;
    // Such as `this`. An instance may stand for an interface, so only a class or a method of the bound decides.
    if ((type.flags & ts.TypeFlags.TypeParameter) !== 0)
      return search(checker.getBaseConstraintOfType(type) ?? checker.getUnknownType(), mayBeKey);
    if (type.isUnion()) {
      const found = membersOf(type.getNonNullableType()).map((variant) => search(variant, mayBeKey));
      return found.includes(undefined) ? undefined : found[0];
    }
    if ((type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) === 0) return undefined;
    const symbol = type.getSymbol();
    const library = symbol?.declarations?.some(isOfStandardLibrary) === true ? symbol.name : "";
    const isBytes =
      type.getProperty("BYTES_PER_ELEMENT") !== undefined && ((symbol?.flags ?? 0) & ts.SymbolFlags.Class) === 0;
    const isKey = mayBeKey && library === "KeyObject";
    if (VALUES.has(library) || isBytes || isKey) return undefined;
    const isInstance = ((symbol?.flags ?? 0) & ts.SymbolFlags.Class) !== 0;
    if (isInstance || isCallableType(type)) return type;
    seen.add(type);
    const isList = CONTAINERS.test(library) || checker.isTupleType(type);
    if (isList) return first(checker.getTypeArguments(type as ts.TypeReference));
    const required = type.getProperties().filter(({ flags }) => (flags & ts.SymbolFlags.Optional) === 0);
    const inner = first(required.map((property) => checker.getTypeOfSymbol(property)));
    const isMethod = inner !== undefined && inner.getCallSignatures().length > 0;
    const found = isMethod ? type : (inner ?? first(checker.getIndexInfosOfType(type).map((index) => index.type)));
    if (found !== undefined) seen.delete(type);
    return found;
  };
  const first = (types: readonly ts.Type[]): ts.Type | undefined =>
    types
      .values()
      .map((type) => search(type, false))
      .find((found) => found !== undefined);
  return search(whole, isOperand);
}
