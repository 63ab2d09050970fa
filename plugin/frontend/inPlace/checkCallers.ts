/**
 * Refuses the direct callers that rely on a handler running at once:
 *
 *     socket.on("vote", (vote) => tally.onVote(vote));   // accepted: the vote only seems to arrive later
 *     tally.onVote(vote); send(tally.count);             // refused: it would send the old count
 *
 * Tests are exempt, because they may run without the plugin, and fail by themselves if they run with it.
 */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isCallee, type CallGraph } from "../ahead/callGraph.ts";
import { isInside } from "../ahead/copyCode.ts";
import { isPrimitive } from "../ahead/topLevelValues.ts";
import { hasModifier, isAccess, isNonPublic, isThisOrSuper } from "../desugar/nodes.ts";
import { callOf, isAssigned, isWrapper, unwrapped } from "../syntax/references.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { childrenOf, nodesIn } from "../syntax/walk.ts";
import type { AheadProject } from "./application.ts";
import { callsOf, evaluatedBy, pathFromHandler, runsInHandler } from "./callSites.ts";
import { FRESH, holdsWatched } from "./freshness.ts";
import { mayShareField, usesWrittenVariable } from "./handlerState.ts";
import type { AheadHandler } from "./readHandlers.ts";
import { WriteSearch } from "./writeSearch.ts";

interface Reliance {
  readonly what: string;
  readonly node: ts.Node;
  readonly label: string;
}

const TEST_FILE = /(?:^|\/)(?:tests?|__tests__)\/|\.(?:test|spec)\.\w+$/;

export function isTestFile(root: string, { fileName }: Pick<ts.SourceFile, "fileName">): boolean {
  return TEST_FILE.test(relativePath(root, fileName));
}

export function checkCallers(application: AheadProject, handlers: readonly AheadHandler[]): readonly Diagnostic[] {
  const { root } = application.open;
  const calls = new Map(handlers.map((handler) => [handler, callsOf(application, handler.declaration)]));
  const queued = new Set([...calls.values()].flat());
  const codes = new Set(handlers.flatMap(({ code }) => code ?? []));
  const isNested = (call: ts.CallExpression): boolean => runsInHandler(application, call, codes, new Set());
  return [...calls].flatMap(([handler, own]) => [
    ...(own.length > 0 && own.every(isNested) ? warnOfIdlePredictor(handler, root) : []),
    ...refuseOvertaking(application, handler, own, codes),
    ...own.flatMap((call) => {
      if (isTestFile(root, call.getSourceFile()) || isNested(call)) return [];
      const reliance = findReliance(application.graph, handler, call, queued);
      if (reliance === undefined) return [];
      const message = `a caller of \`${handler.name}\` ${reliance.what}`;
      return createDiagnostic("RVN271", message, spanOf(call.expression, root), {
        related: [{ message: reliance.label, span: spanOf(reliance.node, root) }],
      });
    }),
  ]);
}

/**
 * Refuses a handler that others call both before and after an `await`. The first kind of call runs at once, and the second
 * joins the queue, so a later call could overtake an earlier one.
 */
function refuseOvertaking(
  application: AheadProject,
  { name, returnsPromise }: AheadHandler,
  calls: readonly ts.CallExpression[],
  handlers: ReadonlySet<ts.Node>,
): readonly Diagnostic[] {
  const { root } = application.open;
  const sends = calls.filter((call) => !isTestFile(root, call.getSourceFile()) && !(returnsPromise && isAwaited(call)));
  const [late] = sends.flatMap((call) => pathFromHandler(application, call, handlers, true, new Set()) ?? []);
  const [early] = sends.flatMap((call) => pathFromHandler(application, call, handlers, false, new Set()) ?? []);
  if (late === undefined || early === undefined) return [];
  return [
    createDiagnostic(
      "RVN271",
      `handlers call \`${name}\` both before and after an \`await\``,
      spanOf(late.expression, root),
      {
        label: "this call joins the queue",
        related: [
          {
            message: "a later call from here would run at once, and overtake it",
            span: spanOf(early.expression, root),
          },
        ],
        help: "let the handlers call an undecorated function with the same body, or defer each of their calls with `setImmediate`.",
      },
    ),
  ];
}

/** Code outside the project may call a public method. */
function warnOfIdlePredictor({ name, predictor, declaration }: AheadHandler, root: string): readonly Diagnostic[] {
  if (predictor === undefined || !isNonPublic(declaration as ts.Declaration | undefined)) return [];
  const span = spanOf(predictor.getFirstToken() ?? predictor, root);
  const label = "only other handlers call it, and such a call runs at once";
  const help = "give the outer handler the predictor.";
  return [createDiagnostic("RVN276", `the predictor of \`${name}\` never runs`, span, { label, help })];
}

function findReliance(
  graph: CallGraph,
  { returnsPromise, code }: AheadHandler,
  call: ts.CallExpression,
  queued: ReadonlySet<ts.Node>,
): Reliance | undefined {
  const caller = ts.findAncestor(call, isCallee) ?? call.getSourceFile();
  const target = unwrapped(call.expression);
  const instance = isAccess(target) ? unwrapped(target.expression) : undefined;
  const isUse = (node: ts.Node): boolean => {
    if (instance === undefined) return code !== undefined && usesWrittenVariable(graph, node, code, queued);
    if (!usesInstance(graph, node, instance, queued)) return false;
    // A class may keep other things beside the handler's state, such as the buffer of its transport.
    return !isThisOrSuper(instance) || code === undefined || mayShareField(graph, node, code);
  };
  const later = nodesAfter(call, caller);
  if (returnsPromise && isAwaited(call)) {
    // Code that awaits no I/O is atomic, and a delay would let other calls in.
    const isOwn = instance === undefined || isThisOrSuper(instance);
    const hasRead = isOwn && evaluatedBy(caller).some((node) => node.end <= call.pos && isUse(node));
    const use = hasRead ? later.find(isUse) : undefined;
    return (
      use && {
        what: "uses its state before and after it waits",
        node: use,
        label: "other calls may have run by now",
      }
    );
  }
  const neverThrows = code !== undefined && hasModifier(code, ts.SyntaxKind.AsyncKeyword);
  const guard = neverThrows ? undefined : catchAround(call, caller);
  if (guard !== undefined) return { what: "catches its exceptions", node: guard, label: "this would catch nothing" };
  const pause = later.find(ts.isAwaitExpression);
  const beforePause = pause === undefined ? later : later.slice(0, later.indexOf(pause) + nodesIn(pause).length);
  const use = beforePause.find(isUse);
  if (use !== undefined) return { what: "then uses its state", node: use, label: "the handler has not run yet" };
  const change = findChangeOfArgument(graph, call, caller, returnsPromise ? beforePause : later);
  return change && { what: "then changes an argument", node: change, label: "the handler would see this change" };
}

/** Lists the nodes of a function that may be evaluated after a call. Those of a loop's next iteration come last. */
function nodesAfter(call: ts.Node, caller: ts.Node): readonly ts.Node[] {
  const after: ts.Node[] = [];
  for (let child = call; child !== caller; child = child.parent) {
    const { parent } = child;
    if (ts.isReturnStatement(parent) || ts.isThrowStatement(parent)) break;
    const siblings = childrenOf(parent);
    const following = isAlternative(child) ? [] : siblings.slice(siblings.indexOf(child) + 1);
    const exit = following.findIndex((node) => ts.isReturnStatement(node) || ts.isThrowStatement(node));
    after.push(...(exit < 0 ? following : following.slice(0, exit + 1)));
    if (exit >= 0) break;
    if (ts.isIterationStatement(parent, false)) after.push(...repeatedPartsOf(parent));
  }
  const evaluated = new Set(evaluatedBy(caller));
  return after.flatMap((node) => nodesIn(node)).filter((node) => evaluated.has(node) && !isInside(node, call));
}

/** Tests for a branch that excludes its later siblings. */
function isAlternative(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isCaseClause(node))
    return nodesIn(node).some((part) => ts.isBreakStatement(part) || ts.isReturnStatement(part));
  if (ts.isIfStatement(parent)) return parent.thenStatement === node;
  return ts.isConditionalExpression(parent) && parent.whenTrue === node;
}

function repeatedPartsOf(loop: ts.IterationStatement): readonly ts.Node[] {
  if (ts.isForStatement(loop)) return [loop.incrementor ?? [], loop.condition ?? [], loop.statement].flat();
  return ts.isWhileStatement(loop) ? [loop.expression, loop.statement] : [loop.statement];
}

/** Tests whether the caller does nothing more until the promise of a call has settled. */
function isAwaited(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isAwaitExpression(parent)) return true;
  const isChained = isAccess(parent) || (ts.isCallExpression(parent) && parent.expression === node);
  return (isWrapper(parent) || isChained) && isAwaited(parent);
}

function catchAround(call: ts.Node, caller: ts.Node): ts.Node | undefined {
  for (let child = call; child !== caller; child = child.parent) {
    const { parent } = child;
    const isGuarded = ts.isTryStatement(parent) && parent.tryBlock === child;
    if (isGuarded && parent.catchClause !== undefined) return parent.catchClause.getFirstToken();
  }
  return undefined;
}

/** Tests for the instance, except as the receiver of another queued call, which keeps its place in the order. */
function usesInstance(graph: CallGraph, node: ts.Node, instance: ts.Expression, queued: ReadonlySet<ts.Node>): boolean {
  // `return this` only lets calls be chained.
  if (
    !isSameValue(graph, node, instance) ||
    (node.kind === ts.SyntaxKind.ThisKeyword && ts.isReturnStatement(node.parent))
  )
    return false;
  const call = isAccess(node.parent) ? callOf(node.parent) : undefined;
  return call === undefined || !queued.has(call);
}

function isSameValue(graph: CallGraph, first: ts.Node, second: ts.Node): boolean {
  if (isThisOrSuper(first) && isThisOrSuper(second)) return true;
  if (first.kind !== second.kind) return false;
  if (ts.isPropertyAccessExpression(first) && ts.isPropertyAccessExpression(second))
    return (
      first.name.text === second.name.text &&
      isSameValue(graph, unwrapped(first.expression), unwrapped(second.expression))
    );
  if (ts.isElementAccessExpression(first) && ts.isElementAccessExpression(second))
    return isSameValue(graph, unwrapped(first.expression), unwrapped(second.expression));
  const isRead = ts.isIdentifier(first) && !isAssigned(first) && !ts.isVariableDeclaration(first.parent);
  return isRead && graph.declarationOf(first) === graph.declarationOf(second);
}

function findChangeOfArgument(
  graph: CallGraph,
  call: ts.CallExpression,
  caller: ts.Node,
  later: readonly ts.Node[],
): ts.Node | undefined {
  const objects = call.arguments
    .flatMap(objectsIn)
    .filter((node) => !isPrimitive(graph.checker.getTypeAtLocation(node)));
  const variables = new Set(objects.filter(ts.isIdentifier).map((name) => graph.declarationOf(name)));
  // Each iteration has its own variables.
  const isOfThisIteration = (node: ts.Node): boolean =>
    node.pos >= call.end || [...variables].some((variable) => variable && !isInside(variable, commonLoop(node, call)));
  const search = new WriteSearch<never>(graph, {
    isWatched: (declaration) => declaration !== undefined && variables.has(declaration as ts.Declaration),
    enters: holdsWatched,
  });
  const statements = later.filter(
    (node) => ts.isExpressionStatement(node) && isInside(node, caller) && isOfThisIteration(node),
  );
  const writes = statements
    .filter((node) => !isInside(call, node))
    .flatMap((code) => search.find({ code, receiver: FRESH, parameters: [FRESH] }) ?? []);
  // Giving the variable another object leaves the argument as it is.
  const found = writes.find(({ node }) => !ts.isIdentifier(node));
  return found && (found.calls[0] ?? found.node);
}

/** Lists the expressions whose objects an argument holds: `vote` in `{ vote }`, and `bytes` in `bytes.subarray(4)`. */
function objectsIn(argument: ts.Node): readonly ts.Node[] {
  if (isWrapper(argument) || isAccess(argument)) return objectsIn(argument.expression);
  if (ts.isPropertyAssignment(argument)) return objectsIn(argument.initializer);
  if (ts.isShorthandPropertyAssignment(argument)) return [argument.name];
  if (ts.isObjectLiteralExpression(argument)) return argument.properties.flatMap(objectsIn);
  if (ts.isArrayLiteralExpression(argument)) return argument.elements.flatMap(objectsIn);
  const method = ts.isCallExpression(argument) ? argument.expression : undefined;
  const isView = method && ts.isPropertyAccessExpression(method) && method.name.text === "subarray";
  return isView === true ? objectsIn(method) : [argument];
}

function commonLoop(node: ts.Node, call: ts.Node): ts.Node {
  return ts.findAncestor(node, (loop) => ts.isIterationStatement(loop, false) && isInside(call, loop)) ?? node;
}
