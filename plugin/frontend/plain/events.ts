/**
 * Checks the events of a service. A listener runs later, on the application's thread, where its exception is uncaught.
 * Refused, because the plain class would throw into the method:
 *
 *     this.emit("error", error);
 *     try { this.emit("placed", id); } catch { this.orders.delete(id); }
 */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { hasModifier, isAccess, isAssignment, isUpdate } from "../desugar/nodes.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { isAssigned, unwrapped } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import { membersOf } from "../types/typeKinds.ts";
import { defers } from "./currentArgument.ts";
import type { ServiceFacts } from "./facts.ts";
import { isThenable } from "./handleCalls.ts";
import { isDropped, parametersOf } from "./keys/uses.ts";
import { accessedName } from "./pointsTo/evaluate.ts";
import { isCode } from "./serviceClass.ts";

const ERROR = "error";

/** A `try` with its `catch`, or a promise with the callback of its `catch`. */
interface Guard {
  readonly guarded: ts.Node;
  readonly handler: ts.Node;
}

export function checkEvents(facts: ServiceFacts): readonly Diagnostic[] {
  const sends = facts
    .effects("send", "call")
    .filter(({ objects }) => [...objects].some((object) => facts.isService(object)));
  const events = new Set(sends.map(({ node }) => node));
  if (events.size === 0) return [];
  const errors = [...events]
    .flatMap((call) => (ts.isCallExpression(call) ? call.arguments.slice(0, 1) : []))
    .filter((name) => mayBeError(facts, name, new Set()))
    .map((name) => createDiagnostic("RVN199", 'a service cannot emit "error"', spanOf(name, facts.service.open.root)));
  return [...errors, ...findUnreachableCatches(facts, events)];
}

/** Goes by the type, and behind a `string` by the constants, the arguments of helpers, and the fixed parts of a text. */
function mayBeError(facts: ServiceFacts, written: ts.Expression, seen: Set<ts.Node>): boolean {
  const { checker } = facts.service.open;
  const node = unwrapped(written);
  const declared = checker.getTypeAtLocation(node);
  const admits = (type: ts.Type): boolean =>
    type.isStringLiteral()
      ? type.value === ERROR
      : type.isIntersection() || checker.isTypeAssignableTo(checker.getStringLiteralType(ERROR), type);
  if (seen.has(node) || !membersOf(checker.getBaseConstraintOfType(declared) ?? declared).some(admits)) return false;
  seen.add(node);
  const next = (inner: ts.Expression | undefined): boolean => inner === undefined || mayBeError(facts, inner, seen);
  if (ts.isConditionalExpression(node)) return next(node.whenTrue) || next(node.whenFalse);
  if (ts.isTemplateExpression(node) || isConcatenation(node))
    return textsIn(node).every((text) => ERROR.includes(text));
  const declaration = ts.isIdentifier(node) ? facts.pointsTo.variables.meaningOf(node) : undefined;
  if (typeof declaration !== "object") return true;
  if (ts.isVariableDeclaration(declaration) && declaration.parent.flags & ts.NodeFlags.Const)
    return next(declaration.initializer);
  if (!ts.isParameter(declaration) || declaration.dotDotDotToken !== undefined) return true;
  const code = declaration.parent;
  const assigns = (use: ts.Node): boolean =>
    ts.isIdentifier(use) && isAssigned(use) && facts.pointsTo.variables.meaningOf(use) === declaration;
  if (facts.service.methods.values().some((method) => method === code) || nodesIn(code).some(assigns)) return true;
  const index = parametersOf(code).indexOf(declaration);
  return facts.callersOf(code).some((call) => {
    const isDirect = ts.isCallExpression(call) && checker.getResolvedSignature(call)?.declaration === code;
    return (
      !isDirect || call.arguments.some(ts.isSpreadElement) || next(call.arguments[index] ?? declaration.initializer)
    );
  });
}

function isConcatenation(node: ts.Node): node is ts.BinaryExpression {
  return ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusToken;
}

/** Lists the fixed parts of a text. */
function textsIn(node: ts.Node): readonly string[] {
  if (ts.isTemplateExpression(node))
    return [node.head, ...node.templateSpans.map(({ literal }) => literal)].map(({ text }) => text);
  if (isConcatenation(node)) return [node.left, node.right].flatMap(textsIn);
  return ts.isStringLiteralLike(node) ? [node.text] : [];
}

/** Finds each `catch` that would act on the exception of a listener. */
function findUnreachableCatches(facts: ServiceFacts, events: ReadonlySet<ts.Node>): readonly Diagnostic[] {
  const { checker, root } = facts.service.open;
  const { callees } = facts.pointsTo.heap;
  /** The code of the project that a call runs is examined by itself. */
  const mayThrow = (node: ts.Node): boolean => {
    if (ts.isThrowStatement(node) || ts.isAwaitExpression(node) || node.kind === ts.SyntaxKind.AwaitKeyword)
      return true;
    if (events.has(node) || callees.has(node)) return false;
    if (ts.isNewExpression(node)) return !isErrorType(checker, checker.getTypeAtLocation(node));
    if (!ts.isCallExpression(node)) return false;
    const callee = unwrapped(node.expression);
    const receivers = isAccess(callee) ? facts.valuesOf(callee.expression) : [];
    return receivers.length === 0 || receivers.some(({ kind }) => kind !== "builtin");
  };

  const nodes = new Set([...new Set(callees.values().flatMap((called) => called))].flatMap((code) => nodesIn(code)));
  const unseen = [...nodes].flatMap(guardsAt).flatMap(({ guarded, handler }) => {
    const inside = throwingInto(facts, guarded);
    const send = inside.find((node) => events.has(node));
    if (send === undefined) return [];
    // A `try` around one call is meant for that call, although an argument such as `JSON.stringify(state)` may throw too.
    const isOnlyStatement = ts.isBlock(guarded) && guarded.statements.every((statement) => statement === send.parent);
    const isMeantForIt = ts.isBlock(guarded) && (isOnlyStatement || !inside.some(mayThrow));
    return isMeantForIt || !onlyReports(facts, handler) ? [[send, handler] as const] : [];
  });
  return [...new Map(unseen)].map(([send, handler]) =>
    createDiagnostic("RVN196", "no `catch` can see the exception of a listener", spanOf(send, root), {
      label: "this runs later, on the application's thread",
      related: [{ span: spanOf(handler.getFirstToken() ?? handler, root), message: "this would handle its exception" }],
      help: "move this call out of the `try`. If the `catch` is meant for it, take a callback as a handle, and await its call; or catch the exception in the listener, and call a method of the service from there.",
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
      const isTimer = defers(facts, node) && !membersOf(checker.getTypeAtLocation(node)).some(isThenable);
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
