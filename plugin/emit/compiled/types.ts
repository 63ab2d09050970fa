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

const CONTAINERS = new Set(["Map", "ReadonlyMap", "Set", "ReadonlySet"]);
const LEAVES = new Set(["Uint8Array", "Buffer", "Date"]);
/** A generic type can expand without end. */
const MAX_TYPES = 1000;

/** Tests whether the values of a type hold no function and no method of the author's, at any depth. */
export function isData(root: ts.Type, checker: ts.TypeChecker): boolean {
  const types = new Set([root]);
  for (const type of types) {
    const parts = partsOf(type, checker);
    if (parts === undefined || types.size > MAX_TYPES) return false;
    for (const part of parts) types.add(part);
  }
  return true;
}

/** Returns undefined for a function, and for a type that says nothing about its values. */
function partsOf(type: ts.Type, checker: ts.TypeChecker): readonly ts.Type[] | undefined {
  if (isPrimitive(type) || (type.flags & (ts.TypeFlags.Never | ts.TypeFlags.Void)) !== 0) return [];
  if (type.isUnionOrIntersection()) return type.isIntersection() && type.types.some(isPrimitive) ? [] : type.types;
  if ((type.flags & ts.TypeFlags.Object) === 0) return undefined;
  if (type.getCallSignatures().length + type.getConstructSignatures().length > 0) return undefined;
  const symbol = type.getSymbol();
  const name = symbol?.declarations?.every((one) => one.getSourceFile().isDeclarationFile) === true ? symbol.name : "";
  if (LEAVES.has(name)) return [];
  if (CONTAINERS.has(name) || checker.isArrayType(type) || checker.isTupleType(type))
    return checker.getTypeArguments(type as ts.TypeReference);
  const properties = type.getProperties();
  if (properties.some(({ flags }) => (flags & ts.SymbolFlags.Accessor) !== 0)) return undefined;
  return [
    ...properties.map((one) => checker.getTypeOfSymbol(one)),
    ...checker.getIndexInfosOfType(type).map((info) => info.type),
  ];
}
