/** Finds the code around a send that has the form of a tail. */
import { ts } from "ts-morph";
import type { Cut } from "../../../model/effect.ts";
import { hasModifier, userOf } from "../../desugar/nodes.ts";
import { nodesIn } from "../../syntax/walk.ts";
import { isNodeMember } from "../helpers.ts";
import { encloses } from "../locals.ts";
import { exitsOf, isTail, hasAwait } from "../statements.ts";
import type { Executions } from "./executions.ts";

/** The statements from `first` to the end of a block of a method. */
export interface BlockSuffix {
  readonly method: ts.MethodDeclaration;
  readonly block: ts.Block;
  readonly first: ts.Statement;
  readonly last: ts.Statement;
  readonly outcome: Cut["outcome"];
}

export function statementsOf({ block, first, last }: BlockSuffix): readonly ts.Statement[] {
  return block.statements.filter(({ pos }) => first.pos <= pos && pos <= last.pos);
}

/** @param site A send, or a call that leads to one. */
export function suffixesAround(site: ts.Node, executions: Executions): readonly BlockSuffix[] {
  const method = ts.findAncestor(site, ts.isMethodDeclaration);
  if (method?.body === undefined || !runsOnNode(method, executions)) return [];
  const outcome = outcomeOf(method, executions);
  if (outcome === undefined) return [];
  const blocks = ownNodesIn(method.body).filter(ts.isBlock).toReversed();
  return blocks.flatMap((block) => {
    const first = block.statements.find((statement) => encloses(statement, site));
    if (first === undefined) return [];
    const suffix = { method, block, first, last: block.statements.at(-1) ?? first, outcome };
    return isWellFormed(suffix) ? [suffix] : [];
  });
}

/** A forward reaches its component through `this`, and its type cannot name the type parameters of a base class. */
function runsOnNode(method: ts.MethodDeclaration, executions: Executions): boolean {
  const { owner, checker } = executions.seen.context;
  const { parent } = method;
  if (!isNodeMember(method, owner, checker)) return false;
  const canNameItsTypes = parent === owner || (ts.isClassLike(parent) && parent.typeParameters === undefined);
  if (!canNameItsTypes) return false;
  return executions.of(method).every((call) => call.constructs !== true && (call === executions.root || call.isOnNode));
}

export function isWellFormed(suffix: BlockSuffix): boolean {
  const { first, last } = suffix;
  const exits = statementsOf(suffix).flatMap(exitsOf);
  const endsMethod = isTail(last) || ts.isReturnStatement(last) || ts.isThrowStatement(last);
  return endsMethod && !isInTry(first) && !exits.some(ts.isBreakOrContinueStatement);
}

function isInTry(node: ts.Node): boolean {
  return (
    ts.findAncestor(node, (ancestor) => (ts.isFunctionLike(ancestor) ? "quit" : ts.isTryStatement(ancestor))) !==
    undefined
  );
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
    const user = ts.isStatement(call) ? call : userOf(call).parent;
    const isUnused = ts.isExpressionStatement(user) || ts.isVoidExpression(user);
    if (isUnused && isAsync && !hasAwait(user)) return "ignored";
    const isAwaitedLast = isUnused && hasAwait(user) && isTail(user);
    const isPassedOn = ts.isReturnStatement(user) || (isAwaitedLast && !hasResult);
    const caller = ts.findAncestor(user, ts.isFunctionLike);
    return isPassedOn && caller && !isInTry(user) ? outcomeOf(caller, executions, [...callees, method]) : undefined;
  });
  return new Set(outcomes).size === 1 ? outcomes[0] : undefined;
}

/** Lists a node and its descendants outside types and nested functions. */
function ownNodesIn(root: ts.Node): readonly ts.Node[] {
  return nodesIn(root, (node) => !ts.isFunctionLike(node));
}
