/**
 * Recognises a package's function that may search a collection by identity. Its code is unknown, but its signature
 * shows that it knows nothing else about the elements:
 *
 *     includes<T>(list: ArrayLike<T>, wanted: T): boolean;            // searches
 *     difference<T>(list: readonly T[], others: readonly T[]): T[];   // searches
 *     isEqual(a: unknown, b: unknown): boolean;                       // does not
 *     cheapest(prices: readonly Price[], limit: Price): Price;        // does not
 */
import { ts } from "ts-morph";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { membersOf } from "./typeKinds.ts";

/** An argument that is an element, or a collection of elements. */
export interface SearchOperand {
  readonly argument: ts.Expression;
  readonly isCollection: boolean;
}

export function isOfPackage(declaration: ts.Node | undefined): boolean {
  return declaration?.getSourceFile().isDeclarationFile === true && !isOfStandardLibrary(declaration);
}

/** Lists the arguments whose elements a call may compare with each other. It is empty for any other call. */
export function operandsOfSearch(call: ts.CallExpression, checker: ts.TypeChecker): readonly SearchOperand[] {
  const declaration = call.arguments.length > 1 ? checker.getResolvedSignature(call)?.declaration : undefined;
  if (declaration === undefined || ts.isJSDocSignature(declaration) || !isOfPackage(declaration)) return [];
  const operandsOf = (element: ts.Type): readonly SearchOperand[] =>
    call.arguments.flatMap((argument, index) => {
      const type = parameterType(declaration, index, checker);
      const members = type === undefined ? [] : membersOf(type).filter(({ flags }) => (flags & NULLISH) === 0);
      const isCollection = members.every((member) => elementsOf(member, checker).includes(element));
      const isElement = members.every((member) => member === element);
      return members.length > 0 && (isCollection || isElement) ? [{ argument, isCollection }] : [];
    });
  const candidates = (declaration.typeParameters ?? []).map((name) => operandsOf(checker.getTypeAtLocation(name)));
  return candidates.find((operands) => operands.length > 1 && operands.some(({ isCollection }) => isCollection)) ?? [];
}

const NULLISH = ts.TypeFlags.Null | ts.TypeFlags.Undefined;

function parameterType(
  { parameters }: ts.SignatureDeclaration,
  index: number,
  checker: ts.TypeChecker,
): ts.Type | undefined {
  const parameter = parameters[index] ?? parameters.at(-1);
  const type = parameter && checker.getTypeAtLocation(parameter);
  return parameter?.dotDotDotToken === undefined ? type : type?.getNumberIndexType();
}

/** Lists the types of the values of a list or a dictionary, or else the first type argument, as that of a Set. */
export function elementsOf(collection: ts.Type, checker: ts.TypeChecker): readonly ts.Type[] {
  const isReference = ((collection as Partial<ts.ObjectType>).objectFlags ?? 0) & ts.ObjectFlags.Reference;
  const isIterable = collection.getProperties().some(({ name }) => name.startsWith("__@iterator"));
  const [first] = isReference && isIterable ? checker.getTypeArguments(collection as ts.TypeReference) : [];
  const element = collection.getNumberIndexType() ?? collection.getStringIndexType() ?? first;
  return element === undefined ? [] : membersOf(element);
}
