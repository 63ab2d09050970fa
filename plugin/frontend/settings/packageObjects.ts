/**
 * Keeps the objects that a package has made for the threads out of the application's hands. Each thread has its own
 * `export const markdown = new MarkdownIt()`, so the application may only compute with its copy:
 *
 *     const html = markdown.render(text);   // accepted
 *     markdown.disable("link");             // refused: a setting
 *     harden(markdown);                     // refused: no check could follow it
 *
 * An object is known by the declaration that holds it and by its type, so it does not matter which code has made it.
 */
import { ts } from "ts-morph";
import { isAccess, userOf } from "../desugar/nodes.ts";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { callOf, isAssigned, isReference, unwrapped } from "../syntax/references.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { isTested } from "./escapes.ts";
import { isDropped } from "./isSetting.ts";
import { declarationOf, originOf, packageDeclaring } from "./origins.ts";

/** By the variable or the field that holds it, the package of each object. */
export type PackageObjects = ReadonlyMap<ts.Node, string>;

/** @param used The declarations of the threads' modules whose values their results depend on. */
export function packageObjectsAmong(program: ts.Program, used: readonly ts.Node[]): PackageObjects {
  const checker = program.getTypeChecker();
  const objects = new Map<ts.Node, string>();
  for (const holder of used) {
    const value = valueOf(holder);
    if (value === undefined) continue;
    const origin = originOf(program, value);
    // The search for settings follows what a package itself exports.
    if (origin !== undefined && origin.madeBy === undefined) continue;
    const type = checker.getTypeAtLocation(ts.isExportAssignment(holder) ? value : holder).getNonNullableType();
    const name = packageOf(type) ?? origin?.package;
    if (name !== undefined && name !== RIVEN && isConfigurable(checker, type)) objects.set(holder, name);
  }
  return objects;
}

function valueOf(holder: ts.Node): ts.Expression | undefined {
  if (ts.isExportAssignment(holder)) return holder.expression;
  if (ts.isVariableDeclaration(holder))
    return ts.isIdentifier(holder.name) ? (holder.initializer ?? holder.name) : undefined;
  return ts.isPropertyDeclaration(holder) || ts.isPropertyAssignment(holder) ? holder.initializer : undefined;
}

function packageOf(type: ts.Type): string | undefined {
  const own = packageDeclaring((type.getSymbol() ?? type.aliasSymbol)?.declarations?.[0]);
  return own ?? type.getBaseTypes()?.flatMap((base) => packageOf(base) ?? [])[0];
}

/**
 * Does not hold for data, which the threads compare, for a schema, whose methods return changed copies, or for a value
 * such as a `Decimal`, which has only constant properties and makes others of its kind.
 */
function isConfigurable(checker: ts.TypeChecker, type: ts.Type): boolean {
  if ((type.flags & ts.TypeFlags.Any) !== 0) return true;
  if (type.getProperty("~standard") !== undefined) return false;
  const members = type.getProperties().flatMap(({ declarations = [] }) => declarations.slice(0, 1));
  const own = members.filter((member) => !isOfStandardLibrary(member));
  const signaturesOf = (member: ts.Node): readonly ts.Signature[] =>
    checker.getTypeAtLocation(member).getCallSignatures();
  const methods = own.flatMap(signaturesOf);
  const isConstant = (member: ts.Declaration): boolean =>
    signaturesOf(member).length > 0 || (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Readonly) !== 0;
  const isValue =
    methods.some((method) => method.getReturnType().getSymbol() === type.getSymbol()) &&
    !methods.some(isSetter) &&
    own.every(isConstant);
  return methods.length > 0 && !isValue;
}

function isSetter(signature: ts.Signature): boolean {
  const result = signature.declaration?.type?.kind;
  return result === ts.SyntaxKind.ThisType || result === ts.SyntaxKind.VoidKeyword;
}

/** Returns the declaration whose object an expression names. The names only spare the checker other members. */
export function holderNamedBy(program: ts.Program, objects: PackageObjects, node: ts.Node): ts.Node | undefined {
  const checker = program.getTypeChecker();
  const names = [...objects.keys()].map((holder) => ts.getNameOfDeclaration(holder as ts.Declaration)?.getText());
  let holder: ts.Node | undefined;
  if (ts.isPropertyAccessExpression(node) && names.includes(node.name.text))
    holder = resolveAlias(checker.getSymbolAtLocation(node.name), checker)?.valueDeclaration;
  else if (ts.isBindingElement(node) && names.includes((node.propertyName ?? node.name).getText())) {
    const property = checker.getTypeAtLocation(node.parent).getProperty((node.propertyName ?? node.name).getText());
    holder = resolveAlias(property, checker)?.valueDeclaration;
  } else if (ts.isIdentifier(node) && isReference(node)) holder = declarationOf(program, node);
  return holder !== undefined && holder !== node.parent && objects.has(holder) ? holder : undefined;
}

/**
 * Returns the expression by which a mention of an object changes it, or hands it or a part of it on.
 *
 * @param isOperation Holds for a call that the threads' own methods make too.
 */
export function findMisuse(
  checker: ts.TypeChecker,
  mention: ts.Node,
  isOperation: (call: ts.CallExpression) => boolean,
): ts.Node | undefined {
  const user = userOf(mention);
  const { parent } = user;
  if (isAssigned(user) || ts.isDeleteExpression(parent)) return parent;
  const call = callOf(user);
  if (call !== undefined)
    return ts.isCallExpression(call) && !isOperation(call) && isSetting(checker, call) ? call : undefined;
  if (isAccess(parent) && parent.expression === user) return findMisuse(checker, parent, isOperation);
  const isObject = (checker.getTypeAtLocation(mention).getNonNullableType().flags & PRIMITIVE) === 0;
  return isObject && !isTested(user) ? mention : undefined;
}

const { StringLike, NumberLike, BigIntLike, BooleanLike } = ts.TypeFlags;
const PRIMITIVE = StringLike | NumberLike | BigIntLike | BooleanLike;

/** With `void`, the author vouches for a call. */
function isSetting(checker: ts.TypeChecker, call: ts.CallExpression): boolean {
  if (ts.isVoidExpression(userOf(call).parent)) return false;
  const signature = checker.getResolvedSignature(call);
  const callee = unwrapped(call.expression);
  const receiver = isAccess(callee) ? checker.getTypeAtLocation(callee.expression).getSymbol() : undefined;
  const isChained = receiver !== undefined && signature?.getReturnType().getSymbol() === receiver;
  const isDeclaredSetter = signature !== undefined && isSetter(signature);
  return isDropped(call) || isChained || isDeclaredSetter;
}
