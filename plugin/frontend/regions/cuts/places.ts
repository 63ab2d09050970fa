/** Finds the code around a send that has the form of a tail or of a wait. */
import { ts } from "ts-morph";
import type { Cut } from "../../../model/effect.ts";
import { hasModifier } from "../../desugar/nodes.ts";
import { isWrapper } from "../../syntax/references.ts";
import { isNodeMember } from "../helpers.ts";
import { encloses } from "../locals.ts";
import { exitsOf, expressionsOf, isTail, hasAwait } from "../statements.ts";
import { ownNodesIn, type Executions } from "./executions.ts";

/** Consecutive statements of a method. Of the last statement of a wait, only `promise` belongs to it. */
export interface Place {
  readonly method: ts.MethodDeclaration;
  readonly block: ts.Block;
  readonly first: ts.Statement;
  readonly last: ts.Statement;
  readonly promise?: ts.Expression;
  readonly outcome: Cut["outcome"];
}

export function statementsOf({ block, first, last }: Place): readonly ts.Statement[] {
  return block.statements.filter(({ pos }) => first.pos <= pos && pos <= last.pos);
}

export function codeOf(place: Place): readonly ts.Node[] {
  return [...statementsOf(place).slice(0, -1), place.promise ?? place.last];
}

/** @param site A send, or a call that leads to one. */
export function placesAround(site: ts.Node, executions: Executions): readonly Place[] {
  const method = ts.findAncestor(site, ts.isMethodDeclaration);
  if (method?.body === undefined || !runsOnNode(method, executions)) return [];
  const blocks = ownNodesIn(method.body).filter(ts.isBlock).toReversed();
  return blocks.flatMap((block) => {
    const first = block.statements.find((statement) => encloses(statement, site));
    if (first === undefined) return [];
    const outcome = outcomeOf(method, executions);
    const tail = outcome && { method, block, first, last: block.statements.at(-1) ?? first, outcome };
    const waits = block.statements.slice(block.statements.indexOf(first)).flatMap((last) =>
      expressionsOf(last)
        .flatMap(ownNodesIn)
        .filter((node) => ts.isCallExpression(node) || ts.isNewExpression(node))
        .filter((call) => last !== first || encloses(call, site))
        .map((promise): Place => ({ method, block, first, last, promise, outcome: "returned" })),
    );
    return [...(tail ? [tail] : []), ...waits].filter((place) => isWellFormed(place, executions));
  });
}

/** A forward reaches its component through `this`, and its type cannot name the type parameters of a base class. */
function runsOnNode(method: ts.MethodDeclaration, executions: Executions): boolean {
  const { owner, checker } = executions.seen.context;
  const { parent } = method;
  return (
    isNodeMember(method, owner, checker) &&
    (parent === owner || (ts.isClassLike(parent) && parent.typeParameters === undefined)) &&
    executions.of(method).every((call) => call.constructs !== true && (call === executions.root || call.isOnNode))
  );
}

export function isWellFormed(place: Place, { seen }: Executions): boolean {
  const { first, last, promise } = place;
  const exits = codeOf(place).flatMap(exitsOf);
  if (promise === undefined) {
    const endsMethod = isTail(last) || ts.isReturnStatement(last) || ts.isThrowStatement(last);
    return endsMethod && !isInTry(first) && !exits.some(ts.isBreakOrContinueStatement);
  }
  if (exits.length > 0 || codeOf(place).some(hasAwait) || (first !== last && !isEvaluatedFirst(promise))) return false;
  const type = seen.types.at(promise);
  return !type.isUnion() && seen.context.checker.getAwaitedType(type) !== type && !ts.isOptionalChain(promise);
}

function isInTry(node: ts.Node): boolean {
  return ts.findAncestor(node, (one) => (ts.isFunctionLike(one) ? "quit" : ts.isTryStatement(one))) !== undefined;
}

/** Tests whether a statement begins by evaluating this expression, once. */
function isEvaluatedFirst(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isStatement(parent)) return !ts.isIterationStatement(parent, false) || ts.isForOfStatement(parent);
  const isAssignedToVariable =
    ts.isBinaryExpression(parent) &&
    parent.operatorToken.kind === ts.SyntaxKind.EqualsToken &&
    ts.isIdentifier(parent.left);
  const isFirst =
    parent.forEachChild((child) => child) === node || ts.isVariableDeclaration(parent) || isAssignedToVariable;
  return isFirst && isEvaluatedFirst(parent);
}

/** Finds what becomes of a method's result or exception. Returns undefined if code of the role may use it. */
function outcomeOf(
  method: ts.Node,
  executions: Executions,
  callees: readonly ts.Node[] = [],
): Cut["outcome"] | undefined {
  if (!ts.isMethodDeclaration(method) || method.body === undefined || callees.includes(method)) return undefined;
  const isAsync = hasModifier(method, ts.SyntaxKind.AsyncKeyword);
  const hasResult = ownNodesIn(method.body).some((node) => ts.isReturnStatement(node) && node.expression !== undefined);
  const outcomes = executions.of(method).map((trace) => {
    if (trace === executions.root) return "handler";
    const call = trace.callSite && executions.seen.context.nodeOf(trace.callSite);
    if (call === undefined || trace.viaLibrary === true) return undefined;
    const user = ts.isStatement(call) ? call : userOf(call);
    const isUnused = ts.isExpressionStatement(user) || ts.isVoidExpression(user);
    if (isUnused && isAsync && !hasAwait(user)) return "ignored";
    const isPassedOn = ts.isReturnStatement(user) || (isUnused && hasAwait(user) && isTail(user) && !hasResult);
    const caller = ts.findAncestor(user, ts.isFunctionLike);
    return isPassedOn && caller && !isInTry(user) ? outcomeOf(caller, executions, [...callees, method]) : undefined;
  });
  return new Set(outcomes).size === 1 ? outcomes[0] : undefined;
}

/** Returns the node that uses the value of an expression, awaited or not. */
export function userOf({ parent }: ts.Node): ts.Node {
  return isWrapper(parent) || ts.isAwaitExpression(parent) ? userOf(parent) : parent;
}
