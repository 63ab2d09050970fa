/** The facts that a wait needs besides those of a tail: what decides whether it suspends, and what it gives back. */
import { ts } from "ts-morph";
import type { CutBlocker } from "../../../model/effect.ts";
import { globalType } from "../../syntax/declarationOf.ts";
import { boundNames, callOf, isAssigned, isWrapper, unwrapped } from "../../syntax/references.ts";
import { isScalar } from "../../types/typeKinds.ts";
import { encloses, scopeOf } from "../locals.ts";
import { expressionsOf, hasAwait } from "../statements.ts";
import { isAwait, ownNodesIn, type Executions } from "./executions.ts";
import { userOf } from "./places.ts";

/** Returns the outermost literal that only holds a value, or the value itself. */
export function literalAround(node: ts.Node): ts.Node {
  const { parent } = node;
  const holds =
    isWrapper(parent) ||
    ts.isObjectLiteralExpression(parent) ||
    ts.isArrayLiteralExpression(parent) ||
    ts.isPropertyAssignment(parent) ||
    ts.isShorthandPropertyAssignment(parent) ||
    ts.isSpreadAssignment(parent);
  return holds ? literalAround(parent) : node;
}

/**
 * Tests whether a value cannot decide if a wait suspends: until a later activation, it only becomes a part of messages.
 * In `quorum(needed, peers.map((peer) => peer.accept({ slot })))`, that holds for `slot`, but not for `needed`.
 */
export function isOnlySent(node: ts.Node, code: readonly ts.Node[], executions: Executions, depth = 0): boolean {
  if (depth > MAX_DEPTH) return false;
  if (isScalar(executions.seen.types.at(node)) && runsLater(node, code, executions)) return true;
  if (isInQuietPayload(node, executions)) return true;
  const value = literalAround(node);
  const { parent } = value;
  const passes = (next: ts.Node): boolean => isOnlySent(next, code, executions, depth + 1);
  const binds = ({ name }: ts.VariableDeclaration | ts.ParameterDeclaration): boolean =>
    executions.eventsIn(name).every(({ kind }) => kind !== "throw") &&
    ownNodesIn(name).every((part) => !ts.isBindingElement(part) || part.initializer === undefined) &&
    boundNames(name).every((bound) => usesOf(bound, executions).every(passes));
  if (executions.eventsAt(parent, "throw").length > 0) return false;
  if (ts.isPropertyAccessExpression(parent)) return passes(parent);
  if (ts.isVariableDeclaration(parent)) return binds(parent);
  if (!ts.isCallExpression(parent) || parent.expression === value) return false;
  if (executions.eventsAt(parent, "effect").length > 0) return true;
  const [callee, other] = executions.calleesOf(parent);
  const isDirect =
    callee !== undefined && executions.seen.context.checker.getResolvedSignature(parent)?.declaration === callee;
  if (!isDirect || other !== undefined || !ts.isFunctionLike(callee) || parent.arguments.some(ts.isSpreadElement))
    return false;
  const parameters = callee.parameters.filter(({ name }) => !ts.isIdentifier(name) || name.text !== "this");
  const parameter = parameters[parent.arguments.findIndex((argument) => argument === value)];
  return parameter !== undefined && parameter.initializer === undefined && binds(parameter);
}

const MAX_DEPTH = 8;

/** Tests for a part of a message that is computed without an exception or a change, as in `{ previous: slot - 1 }`. */
function isInQuietPayload(node: ts.Node, executions: Executions): boolean {
  const payload = ts.findAncestor(node, (one) => {
    const { parent } = one;
    if (ts.isFunctionLike(one) || ts.isStatement(one)) return "quit";
    return ts.isCallExpression(parent) && parent.expression !== one && executions.eventsAt(parent, "effect").length > 0;
  });
  return (
    payload !== undefined &&
    executions.eventsAt(payload.parent, "throw").length === 0 &&
    executions.eventsIn(payload).every(({ kind }) => kind === "read") &&
    !ownNodesIn(payload).some(isAssigned)
  );
}

function usesOf(declared: ts.Identifier, { seen }: Executions): readonly ts.Identifier[] {
  const local = scopeOf(declared, seen.context.checker).locals.find(({ occurrences }) =>
    occurrences.includes(declared),
  );
  return local?.occurrences.filter((one) => one !== declared) ?? [];
}

/** Tests for code in the callback of a timer or a request, or after the `await` of a request. */
function runsLater(node: ts.Node, code: readonly ts.Node[], executions: Executions): boolean {
  const suspends = (expression: ts.Expression): boolean => {
    const call = unwrapped(expression);
    if (!ts.isCallExpression(call) || ts.isOptionalChain(call)) return false;
    if (executions.eventsAt(call, "continues").length > 0) return true;
    return ts.isPropertyAccessExpression(call.expression) && suspends(call.expression.expression);
  };
  const awaitsRequest = (statement: ts.Statement): boolean =>
    (ts.isVariableStatement(statement) || ts.isExpressionStatement(statement)) &&
    expressionsOf(statement).some((one) => ts.isAwaitExpression(one) && suspends(one.expression));
  const isLater = (one: ts.Node): boolean | "quit" => {
    const { parent } = one;
    // A declared function may be called above its declaration.
    if (code.includes(one) || ts.isFunctionDeclaration(one) || ts.isSourceFile(one)) return "quit";
    if (ts.isBlock(parent)) return parent.statements.some((before) => before.end <= one.pos && awaitsRequest(before));
    return ts.isFunctionLike(one) && ts.isCallExpression(parent) && suspends(parent);
  };
  return ts.findAncestor(node, isLater) !== undefined;
}

/**
 * Finds a reason why a copy of a wait's outcome may not do.
 *
 * @param nodes All code of the wait, with the functions that it calls.
 * @param writes True if that code may change an object that a continuation holds.
 */
export function findOutcomeBlocker(
  promise: ts.Expression,
  nodes: readonly ts.Node[],
  writes: boolean,
  executions: Executions,
): CutBlocker | undefined {
  const { seen } = executions;
  const { asOutcome } = seen.valueOf(promise);
  const foreign = asOutcome === "uncopyable" ? promise : nodes.find((node) => mayThrowUncopyable(node, executions));
  if (foreign !== undefined) return { kind: "outcome", span: seen.span(foreign) };
  const mayChange = asOutcome === "changes inside" || (asOutcome === "changes" && !isReadAtOnce(promise, executions));
  return writes && mayChange ? { kind: "changing outcome", span: seen.span(promise) } : undefined;
}

/** The runtime knows the built-in and the exported classes of errors, and copies only their properties. */
function mayThrowUncopyable(node: ts.Node, executions: Executions): boolean {
  const { seen } = executions;
  // The core treats the rejection of an awaited `Promise.all` as an exception, so the wait's own value lacks it.
  if (ts.isCallOrNewExpression(node) && originatesRejection(node, seen.context.checker))
    return seen.valueOf(node).asOutcome === "uncopyable";
  if (ts.isThrowStatement(node)) return seen.valueOf(unwrapped(node.expression)).asOutcome !== undefined;
  if (ts.isCallExpression(node))
    return executions.eventsAt(node, "throw").some((event) => event.kind === "throw" && event.site.isInPure === true);
  const created = ts.isNewExpression(node) ? seen.types.at(node) : undefined;
  const declaration = created?.getSymbol()?.valueDeclaration;
  if (declaration === undefined || !ts.isClassLike(declaration) || declaration.heritageClauses === undefined)
    return false;
  const isExported = (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.Export) !== 0;
  return !isExported || created?.getProperties().some(({ name }) => name.startsWith("#")) === true;
}

/** These functions of `Promise` reject only with the reasons of the promises that they receive. */
const COMBINATORS: ReadonlySet<string> = new Set(["resolve", "all", "allSettled", "race", "any"]);

/** Recognises `new Promise` and `Promise.reject`, whose reasons pass no `throw` statement. */
function originatesRejection(node: ts.CallExpression | ts.NewExpression, checker: ts.TypeChecker): boolean {
  const member = checker.getResolvedSignature(node)?.declaration;
  const statics = globalType("PromiseConstructor", checker);
  if (member === undefined || statics?.declarations?.some((one) => one === member.parent) !== true) return false;
  return !ts.isMethodSignature(member) || !COMBINATORS.has(member.name.getText());
}

/** These members of a collection yield nothing that follows its later changes. */
const READERS = new Set("length size at get has includes every some find filter map flatMap reduce slice".split(" "));

/**
 * Tests whether code only reads a collection in the activation that receives it. A hand-written quorum often resolves
 * with the list to which it goes on adding late replies.
 */
function isReadAtOnce(promise: ts.Expression, executions: Executions): boolean {
  const user = userOf(promise);
  if (!ts.isAwaitExpression(promise.parent)) return false;
  if (ts.isExpressionStatement(user)) return true;
  if (!ts.isVariableDeclaration(user) || !ts.isIdentifier(user.name)) return false;
  const later = ownNodesIn(user.parent.parent.parent).filter(({ pos }) => pos >= user.end);
  const followsAwait = (use: ts.Node): boolean =>
    later.some((one) =>
      ts.isIterationStatement(one, false) && encloses(one, use) ? hasAwait(one) : isAwait(one) && one.end <= use.pos,
    );
  // A callback with more parameters would receive the collection itself.
  const isNarrow = (argument: ts.Node): boolean =>
    !hasAwait(argument) &&
    executions.seen.types
      .at(argument)
      .getCallSignatures()
      .every(({ parameters }) => parameters.length <= 2);
  const reads = ({ parent }: ts.Node): boolean => {
    if (!ts.isPropertyAccessExpression(parent)) return ts.isSpreadElement(parent) || ts.isForOfStatement(parent);
    const call = callOf(parent);
    return (
      READERS.has(parent.name.text) &&
      (call === undefined || (ts.isCallExpression(call) && call.arguments.every(isNarrow)))
    );
  };
  return usesOf(user.name, executions).every((use) => later.includes(use) && reads(use) && !followsAwait(use));
}
