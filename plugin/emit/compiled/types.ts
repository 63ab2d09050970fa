/** The questions that the allow-list asks about types. */
import { ts } from "ts-morph";

/** Tests for a `Ref` or a sender of forwards. Every method of such a value sends a message. */
export function isReferenceType(type: ts.Type): boolean {
  const alias = type.aliasSymbol;
  if (alias?.name !== "Ref" && alias?.name !== "Messages") return type.isUnion() && type.types.every(isReferenceType);
  const declaresPeers = (statement: ts.Statement): boolean =>
    ts.isFunctionDeclaration(statement) && statement.name?.text === "peers";
  return alias.declarations?.some((one) => one.getSourceFile().statements.some(declaresPeers)) === true;
}

/** The library's files are scripts that only declare, whereas those of packages are modules. */
export function isLanguageLibrary(file: ts.SourceFile): boolean {
  return file.isDeclarationFile && /(?:^|\/)lib\.[\w.]+\.d\.ts$/.test(file.fileName) && !ts.isExternalModule(file);
}

export function isPrimitive(type: ts.Type): boolean {
  const { StringLike, NumberLike, BigIntLike, BooleanLike, Null, Undefined } = ts.TypeFlags;
  if (type.isUnion()) return type.types.every(isPrimitive);
  return (type.flags & (StringLike | NumberLike | BigIntLike | BooleanLike | Null | Undefined)) !== 0;
}

/** Lists the string literals in a type. */
export function literalsOf(type: ts.Type): readonly string[] {
  if (type.isUnion()) return type.types.flatMap(literalsOf);
  return type.isStringLiteral() ? [type.value] : [];
}

export function isPrimitiveOrBytes(type: ts.Type): boolean {
  if (type.isUnion()) return type.types.every(isPrimitiveOrBytes);
  if (type.isIntersection()) return type.types.some(isPrimitiveOrBytes);
  const symbol = type.getSymbol();
  const name = symbol?.declarations?.every((one) => one.getSourceFile().isDeclarationFile) === true ? symbol.name : "";
  const isNothing = (type.flags & (ts.TypeFlags.Never | ts.TypeFlags.Void)) !== 0;
  return isNothing || isPrimitive(type) || name === "Uint8Array" || name === "Buffer";
}

/** Tests for a type with a signature, or one that says too little to exclude a function. */
export function mayBeFunction(type: ts.Type): boolean {
  if (type.isUnionOrIntersection()) return type.types.some(mayBeFunction);
  if (isPrimitive(type)) return false;
  const isObject = (type.flags & ts.TypeFlags.Object) !== 0;
  return !isObject || type.getCallSignatures().length > 0 || type.getProperties().every(({ name }) => name in Function);
}

/** Tests for a number, or for string literals. */
export function isListedKey(type: ts.Type): boolean {
  if (type.isUnion()) return type.types.every(isListedKey);
  return type.isStringLiteral() || (type.flags & ts.TypeFlags.NumberLike) !== 0;
}

/** The types of the library whose type arguments describe all that their objects hold. */
const CONTAINERS = /^(?:(?:Readonly)?(?:Array|Map|Set)|RegExp)$/;
/** Ends the search in a generic type that grows without bounds. */
const MAX_TYPES = 200;

/** Tests for a type whose values hold no function and no instance with methods, at any depth. */
export function isData(root: ts.Type, checker: ts.TypeChecker): boolean {
  // The set grows during the iteration.
  const types = new Set([root]);
  for (const type of types) {
    const parts = isPrimitiveOrBytes(type) ? [] : partsOf(type, checker);
    if (parts === undefined || types.size > MAX_TYPES) return false;
    for (const part of parts) types.add(part);
  }
  return true;
}

/** Returns undefined for a type that is not a container. */
function partsOf(type: ts.Type, checker: ts.TypeChecker): readonly ts.Type[] | undefined {
  if (type.isUnionOrIntersection()) return type.types;
  const isCallable = type.getCallSignatures().length + type.getConstructSignatures().length > 0;
  if ((type.flags & ts.TypeFlags.Object) === 0 || isCallable) return undefined;
  const symbol = type.getSymbol();
  const isOfLibrary = symbol?.declarations?.some((one) => isLanguageLibrary(one.getSourceFile())) === true;
  if (checker.isTupleType(type) || (isOfLibrary && CONTAINERS.test(symbol.name)))
    return symbol?.name === "RegExp" ? [] : checker.getTypeArguments(type as ts.TypeReference);
  const indexed = checker.getIndexInfosOfType(type).map((info) => info.type);
  return [...type.getProperties().map((one) => checker.getTypeOfSymbol(one)), ...indexed];
}
