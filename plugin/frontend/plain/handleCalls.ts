/** Checks the calls of listeners and of the void methods of handles, which run later, on the application's thread. */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { hasModifier, isAccess, isAssignment, isUpdate } from "../desugar/nodes.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { isWrapper, unwrapped } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn, returnedBy } from "../syntax/walk.ts";
import { membersOf } from "../types/typeKinds.ts";
import type { ServiceFacts } from "./facts.ts";
import { isDropped } from "./keys/uses.ts";
import { accessedName } from "./pointsTo/evaluate.ts";
import { isCode } from "./serviceClass.ts";

/** A `try` with its `catch`, or a promise with the callback of its `catch`. */
interface Guard {
  readonly guarded: ts.Node;
  readonly handler: ts.Node;
}

function isAwaited({ parent }: ts.Node): boolean {
  return isWrapper(parent) ? isAwaited(parent) : ts.isAwaitExpression(parent);
}

function mayBePromise(node: ts.Node, checker: ts.TypeChecker): boolean {
  return membersOf(checker.getTypeAtLocation(node)).some((type) => type.getProperty("then") !== undefined);
}

function sendsOf(facts: ServiceFacts): readonly ts.Node[] {
  return facts
    .effects("send", "call")
    .filter(({ objects }) => [...objects].some(({ name }) => name !== "port"))
    .map(({ node }) => node);
}

function functionsOf(facts: ServiceFacts): readonly ts.Node[] {
  return [...new Set([...facts.pointsTo.heap.callees.values()].flatMap((called) => [...called]))];
}

/** Finds each `catch` that would act on the exception of such a call. These are errors for a hosted service too. */
export function findUnreachableCatches(facts: ServiceFacts): readonly Diagnostic[] {
  const { checker, root } = facts.service.open;
  const { callees } = facts.pointsTo.heap;
  const sends = new Set(sendsOf(facts));
  if (sends.size === 0) return [];

  /** A call that the method waits for passes its exception on. */
  const isOneWay = (node: ts.Node): boolean => {
    if (!sends.has(node) || isAwaited(node) || defers(facts, node)) return false;
    if (!mayBePromise(node, checker)) return true;
    const mayBeVoid = membersOf(checker.getTypeAtLocation(node)).some(({ flags }) => flags & ts.TypeFlags.Void);
    return mayBeVoid && isDropped(node, checker);
  };
  /** The code of the project that a call runs is examined by itself. */
  const mayThrow = (node: ts.Node): boolean => {
    if (ts.isThrowStatement(node) || ts.isAwaitExpression(node) || node.kind === ts.SyntaxKind.AwaitKeyword)
      return true;
    if (sends.has(node) || callees.has(node)) return false;
    if (ts.isNewExpression(node)) return !isErrorType(checker, checker.getTypeAtLocation(node));
    if (!ts.isCallExpression(node)) return false;
    const callee = unwrapped(node.expression);
    const receivers = isAccess(callee) ? facts.valuesOf(callee.expression) : [];
    return receivers.length === 0 || receivers.some(({ kind }) => kind !== "builtin");
  };

  const isOfHandle = (node: ts.Node): boolean =>
    facts.pointsTo.heap.effects
      .get(node)
      ?.every(({ kind, objects }) => kind !== "send" || [...objects].every((object) => object.kind === "handle")) ===
    true;

  const nodes = new Set(functionsOf(facts).flatMap((code) => nodesIn(code)));
  const unseen = [...nodes].flatMap(guardsAt).flatMap(({ guarded, handler }) => {
    const inside = throwingInto(facts, guarded);
    const send = inside.find(isOneWay);
    if (send === undefined) return [];
    // A `try` around one call is meant for that call, although an argument such as `JSON.stringify(state)` may throw too.
    const isOnlyStatement = ts.isBlock(guarded) && guarded.statements.every((statement) => statement === send.parent);
    const isMeantForIt = ts.isBlock(guarded) && (isOnlyStatement || !inside.some(mayThrow));
    // The application logs a handle's exception, which is all that such a `catch` does. A listener's would end the process.
    const isReplaced = inside.filter(isOneWay).every(isOfHandle) && !nodesIn(handler).some(ts.isThrowStatement);
    return (isMeantForIt && !isReplaced) || !onlyReports(facts, handler) ? [[send, handler] as const] : [];
  });
  return [...new Map(unseen)].map(([send, handler]) =>
    createDiagnostic("RVN196", "no `catch` can see the exception of a listener or a handle", spanOf(send, root), {
      label: "this runs later, on the application's thread",
      related: [{ span: spanOf(handler.getFirstToken() ?? handler, root), message: "this would handle its exception" }],
      help: "move this call out of the `try`. If the `catch` is meant for it, declare the handle's method as returning a promise, and await it; or catch the exception in the application, and call a method of the service from there. If a log of it is enough, put the handle's call in a `try` of its own, whose `catch` only logs.",
    }),
  );
}

function guardsAt(node: ts.Node): readonly Guard[] {
  if (ts.isTryStatement(node))
    return node.catchClause ? [{ guarded: node.tryBlock, handler: node.catchClause.block }] : [];
  if (!ts.isCallExpression(node) || !isAccess(node.expression)) return [];
  const name = accessedName(node.expression);
  const callback = name === "catch" || name === "then" ? node.arguments[name === "catch" ? 0 : 1] : undefined;
  return callback ? [{ guarded: node.expression.expression, handler: callback }] : [];
}

function defers(facts: ServiceFacts, node: ts.Node): boolean {
  return facts.pointsTo.heap.effects.get(node)?.some(({ kind }) => kind === "defer") === true;
}

/** Lists the nodes whose exceptions may leave some code. Those of a timer, or of a promise that it drops, do not. */
function throwingInto(facts: ServiceFacts, root: ts.Node): readonly ts.Node[] {
  const { checker } = facts.service.open;
  const found = new Set([root]);
  for (const node of found) {
    const isSwallowed =
      ts.isTryStatement(node) && node.catchClause && !nodesIn(node.catchClause).some(ts.isThrowStatement);
    ts.forEachChild(node, (child) => {
      if (!ts.isFunctionLike(child) && !(isSwallowed === true && child === node.tryBlock)) found.add(child);
    });
    for (const code of facts.pointsTo.heap.callees.get(node) ?? []) {
      const isLater = defers(facts, node) || hasModifier(code, ts.SyntaxKind.AsyncKeyword);
      const isTimer = defers(facts, node) && !mayBePromise(node, checker);
      if (!isTimer && !(isLater && isDropped(node, checker))) found.add(code);
    }
  }
  return [...found];
}

/**
 * Tests for a handler that only logs, or throws again. It changes no state and makes no result, and the exception that it
 * misses is reported in the application, so nothing is lost in silence.
 */
function onlyReports(facts: ServiceFacts, handler: ts.Node): boolean {
  const next = (node: ts.Node | undefined): boolean => node === undefined || onlyReports(facts, node);
  const { checker } = facts.service.open;
  // The callback of a promise's `catch`.
  if (ts.isCallExpression(handler.parent))
    return facts
      .valuesOf(handler)
      .every(({ kind, node }) => (kind === "function" ? isCode(node) && next(node.body) : kind !== "handle"));
  if (ts.isBlock(handler)) return handler.statements.every(next);
  if (ts.isExpressionStatement(handler) || ts.isVoidExpression(handler)) return next(handler.expression);
  if (ts.isReturnStatement(handler)) return next(handler.expression);
  if (ts.isIfStatement(handler))
    return isInert(facts, handler.expression) && next(handler.thenStatement) && next(handler.elseStatement);
  if (!isInert(facts, handler)) return false;
  if (ts.isThrowStatement(handler) || ts.isVariableStatement(handler) || ts.isContinueStatement(handler)) return true;
  const isEmpty = (checker.getTypeAtLocation(handler).flags & ts.TypeFlags.VoidLike) !== 0;
  return ts.isCallExpression(handler) ? isEmpty || isDropped(handler, checker) : ts.isIdentifier(handler) && isEmpty;
}

/** A package's function counts as a logger here. If it is none, the proof asks for `isolated`. */
function isInert(facts: ServiceFacts, code: ts.Node): boolean {
  const assigns = (node: ts.Node): boolean => isAssignment(node) || isUpdate(node);
  return (
    !facts.codeRunBy(code).some((run) => nodesIn(run).some(assigns)) &&
    !facts.effectsOf(code).some(({ kind, objects }) => kind === "send" || (kind === "write" && objects.size > 0))
  );
}

/** Finds the void calls that a hosted service waits for. Its analysis assumes that they suspend nothing. */
export function findAwaitedVoidCalls(facts: ServiceFacts): readonly Diagnostic[] {
  const { open, methods } = facts.service;
  const { checker, root } = open;
  const { callees } = facts.pointsTo.heap;
  const continuations = facts
    .effects("defer", "call")
    .flatMap(({ node }) => (mayBePromise(node, checker) ? [...(callees.get(node) ?? [])] : []));
  const asynchronous = functionsOf(facts).filter((code) => hasModifier(code, ts.SyntaxKind.AsyncKeyword));
  const waiting = [...methods.values(), ...continuations, ...asynchronous].filter(isCode);
  const returned = new Set<ts.Node>(waiting.flatMap(returnedBy).map(unwrapped));
  return facts
    .effects("send", "call")
    .filter(({ objects }) => [...objects].some(({ kind, name }) => kind === "handle" && name !== "port"))
    .filter(({ node }) => !mayBePromise(node, checker) && (isAwaited(node) || returned.has(node)))
    .map(({ node }) =>
      createDiagnostic("RVN196", "this service cannot wait for a handle's void method", spanOf(node, root), {
        label: "the result of this call is awaited or returned",
        help: "declare the handle's method as returning a promise, or make the call a statement of its own.",
      }),
    );
}
