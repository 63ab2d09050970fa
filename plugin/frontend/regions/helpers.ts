/** Recognises the methods of a role, and counts the places that call them. */
import { ts } from "ts-morph";
import type { Region } from "../../model/effect.ts";
import { memoise } from "../../model/term.ts";
import { baseOf, hasModifier } from "../desugar/nodes.ts";
import { nodesIn } from "../syntax/walk.ts";

/** Tests whether a node is an instance member of the role or of a base class, so that `this` is the node. */
export function isNodeMember(node: ts.Node | undefined, owner: ts.ClassDeclaration, checker: ts.TypeChecker): boolean {
  if (node === undefined || !ts.isClassElement(node) || hasModifier(node, ts.SyntaxKind.StaticKeyword)) return false;
  return node.parent === owner || lineage(owner, checker).some((base) => base === node.parent);
}

/** Describes a function that is a method of the role. */
export function helperOf(node: ts.Node, owner: ts.ClassDeclaration, checker: ts.TypeChecker): Region["helper"] {
  if (!ts.isMethodDeclaration(node) || !ts.isMemberName(node.name) || !isNodeMember(node, owner, checker))
    return undefined;
  const { text: name } = node.name;
  const classes = lineage(owner, checker);
  const isMember = (declaration: ts.Node): boolean => classes.some((declared) => declared === declaration.parent);
  const refersToIt = (use: ts.Node): boolean =>
    !ts.isPropertyAccessExpression(use.parent) ||
    use.parent.expression.kind === ts.SyntaxKind.ThisKeyword ||
    checker.getSymbolAtLocation(use)?.declarations?.some(isMember) !== false;
  return { name, callSites: classes.flatMap(accessesIn).filter((use) => use.text === name && refersToIt(use)).length };
}

/** Counts the call sites of each method. They are all that the regions of a handler say about code that it does not run. */
export function countCallSites(owner: ts.ClassDeclaration, checker: ts.TypeChecker): readonly number[] {
  return owner.members.map((member) => helperOf(member, owner, checker)?.callSites ?? 0);
}

/** Lists a class and then its base classes. */
export function lineage(node: ts.ClassLikeDeclaration, checker: ts.TypeChecker): readonly ts.ClassLikeDeclaration[] {
  const classes = [node];
  for (const derived of classes) {
    const base = baseOf(derived);
    const declaration = base && checker.getTypeAtLocation(base).getSymbol()?.valueDeclaration;
    if (declaration !== undefined && ts.isClassLike(declaration) && !classes.includes(declaration))
      classes.push(declaration);
  }
  return classes;
}

/** Lists the names in `a.name`, `a["name"]` and `const { name } = a`. */
const accessesIn = memoise((root: ts.Node) =>
  nodesIn(root)
    .flatMap((node) => keyOf(node) ?? [])
    .filter((key) => ts.isMemberName(key) || ts.isStringLiteralLike(key)),
);

function keyOf(node: ts.Node): ts.Node | undefined {
  if (ts.isPropertyAccessExpression(node)) return node.name;
  if (ts.isElementAccessExpression(node)) return node.argumentExpression;
  return ts.isBindingElement(node) && ts.isObjectBindingPattern(node.parent)
    ? (node.propertyName ?? node.name)
    : undefined;
}
