/** The facts about a statement that follow from its syntax alone. */
import { ts } from "ts-morph";
import type { Region } from "../../model/effect.ts";
import { boundNames } from "../syntax/references.ts";
import { encloses } from "./locals.ts";

export function kindOf(node: ts.Node): Region["kind"] {
  if (ts.isBlock(node)) return "block";
  if (ts.isIfStatement(node) || ts.isSwitchStatement(node)) return "branch";
  return ts.isIterationStatement(node, false) ? "loop" : "statement";
}

/** Lists the expressions that a statement evaluates first, outside the statements in it. */
export function expressionsOf(node: ts.Node): readonly ts.Expression[] {
  if (ts.isVariableStatement(node)) return initializersOf(node.declarationList);
  if (ts.isForStatement(node))
    return [...initializersOf(node.initializer), ...(node.condition === undefined ? [] : [node.condition])];
  if (ts.isReturnStatement(node)) return node.expression === undefined ? [] : [node.expression];
  if (ts.isExpressionStatement(node) || ts.isThrowStatement(node)) return [node.expression];
  if (ts.isIfStatement(node) || ts.isSwitchStatement(node)) return [node.expression];
  if (ts.isForOfStatement(node) || ts.isForInStatement(node)) return [node.expression];
  if (ts.isWhileStatement(node) || ts.isDoStatement(node)) return [node.expression];
  return ts.isExpression(node) ? [node] : [];
}

function initializersOf(list: ts.Node | undefined): readonly ts.Expression[] {
  return declarationsOf(list).flatMap(({ initializer }) => initializer ?? []);
}

function declarationsOf(list: ts.Node | undefined): readonly ts.VariableDeclaration[] {
  return list !== undefined && ts.isVariableDeclarationList(list) ? list.declarations : [];
}

/** Lists the variables that a statement declares for later statements, or that a loop declares for its body. */
export function declaredBy(node: ts.Node): readonly string[] {
  if (ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node) || ts.isEnumDeclaration(node))
    return node.name === undefined ? [] : [node.name.text];
  const hasInitializer = ts.isForStatement(node) || ts.isForOfStatement(node) || ts.isForInStatement(node);
  const ofLoop = hasInitializer ? node.initializer : undefined;
  const list = ts.isVariableStatement(node) ? node.declarationList : ofLoop;
  return declarationsOf(list).flatMap(({ name }) => boundNames(name).map(({ text }) => text));
}

/**
 * Lists the `return`, `break`, `continue` and `throw` statements that leave a node, whether or not they are reachable.
 */
export function exitsOf(root: ts.Node): readonly ts.Statement[] {
  const exits: ts.Statement[] = [];
  const visit = (node: ts.Node): void => {
    if (ts.isReturnStatement(node) || ts.isThrowStatement(node) || ts.isBreakOrContinueStatement(node)) {
      const target = targetOf(node);
      if (target === undefined || !encloses(root, target)) exits.push(node);
    } else if (!ts.isExpression(node) && !ts.isFunctionLike(node) && !ts.isClassLike(node)) {
      ts.forEachChild(node, visit);
    }
  };
  visit(root);
  return exits;
}

/** Finds the statement of the same function at which a jump ends. */
function targetOf(jump: ts.ReturnStatement | ts.ThrowStatement | ts.BreakOrContinueStatement): ts.Node | undefined {
  if (ts.isReturnStatement(jump)) return undefined;
  return ts.findAncestor(jump, (node) => {
    if (ts.isFunctionLike(node)) return "quit";
    if (ts.isThrowStatement(jump))
      return ts.isTryStatement(node) && node.catchClause !== undefined && encloses(node.tryBlock, jump);
    if (jump.label !== undefined) return ts.isLabeledStatement(node) && node.label.text === jump.label.text;
    return ts.isIterationStatement(node, false) || (ts.isSwitchStatement(node) && ts.isBreakStatement(jump));
  });
}

/** Tests whether `node` is the next statement after `previous` in one block, apart from empty statements. */
export function follows(previous: ts.Node | undefined, node: ts.Node): boolean {
  const { parent } = node;
  if (previous?.parent !== parent || previous.end > node.pos) return false;
  if (!ts.isBlock(parent) && !ts.isCaseOrDefaultClause(parent)) return false;
  return parent.statements.every(
    (sibling) => sibling.end <= previous.end || sibling.pos >= node.pos || ts.isEmptyStatement(sibling),
  );
}

/** Tests whether the enclosing function ends with a statement. A clause of a `switch` may fall through. */
export function isTail(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isFunctionLike(parent)) return true;
  if (ts.isIfStatement(parent)) return isTail(parent);
  if (!ts.isBlock(parent)) return false;
  return (
    parent.statements.every((sibling) => sibling.end <= node.end || ts.isEmptyStatement(sibling)) && isTail(parent)
  );
}

/**
 * Finds the function or class member that binds `this` at a node. A computed name or a decorator runs outside its
 * member, and a function type sees the `this` around it, as an arrow function does.
 */
export function thisBinder(node: ts.Node): ts.Node | undefined {
  if (ts.isClassElement(node)) return node;
  if (ts.isFunctionLike(node) && !ts.isArrowFunction(node) && !ts.isTypeNode(node)) return node;
  if (ts.isSourceFile(node)) return undefined;
  const { parent } = node;
  if (ts.isDecorator(node)) return thisBinder(ts.isParameter(parent) ? parent.parent.parent : parent.parent);
  return thisBinder(ts.isComputedPropertyName(node) ? parent.parent : parent);
}

export function hasAwait(node: ts.Node): boolean {
  if (ts.isAwaitExpression(node) || node.kind === ts.SyntaxKind.AwaitKeyword) return true;
  return !ts.isFunctionLike(node) && node.forEachChild(hasAwait) === true;
}
