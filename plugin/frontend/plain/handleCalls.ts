/**
 * A call into the application is awaited, unless the source declares it a sink. Accepted:
 *
 *     await this.db.run(sql);
 *     sink(socket).send(text);
 *
 * Refused, because a failure stops the plain method here, but would reach a thread after it has gone on:
 *
 *     this.db.run(sql); this.totals.set(id, total);
 *
 * Argument. Each call of a handle or a port is a request. An `await` turns its rejection into the exception that a direct
 * call would have thrown at the same place. `sink` discards the failure with and without Riven.
 */
import { ts } from "ts-morph";
import type { HandleSchema } from "../../../decorators/schema.ts";
import { handlesIn } from "../../../decorators/schemaTests.ts";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic, Edit, Fix } from "../../diagnostics/diagnostic.ts";
import { spanOf, spanOfOffsets } from "../syntax/source/spanOf.ts";
import { hasModifier, isAccess, isPath } from "../desugar/nodes.ts";
import { importNames } from "../propose/sourceStyle.ts";
import { isIgnored } from "../read/readEvents.ts";
import { isWrapper, unwrapped } from "../syntax/references.ts";
import { functionAround } from "../syntax/walk.ts";
import { handleOf } from "../types/handleOf.ts";
import { membersOf } from "../types/typeKinds.ts";
import { operandsOf } from "./currentArgument.ts";
import type { ServiceFacts } from "./facts.ts";
import { encloses, isDropped } from "./keys/uses.ts";
import { accessedName } from "./pointsTo/evaluate.ts";
import { reachableFrom, type AbstractObject, type SideEffect } from "./pointsTo/heap.ts";

const { AmpersandAmpersandToken, BarBarToken, QuestionQuestionToken, CommaToken } = ts.SyntaxKind;
const YIELDING_RIGHT = new Set([AmpersandAmpersandToken, BarBarToken, QuestionQuestionToken, CommaToken]);

const ONE_METHOD = "give the handle one method that does all of it and returns a promise, and await that call";
const AS_SINK = "If a failure may be discarded, as for a socket, call it through `sink`";

export function checkHandleCalls(facts: ServiceFacts): readonly Diagnostic[] {
  const sends = facts.effects("send", "call").filter(({ objects }) => [...objects].some(isHandle));
  return [...sends.flatMap((send) => checkCall(facts, send, sends) ?? []), ...checkPassed(facts), ...checkSinks(facts)];
}

export function isHandle({ kind }: AbstractObject): boolean {
  return kind === "handle";
}

function checkCall(facts: ServiceFacts, send: SideEffect, all: readonly SideEffect[]): Diagnostic | undefined {
  const { checker, root } = facts.service.open;
  const { node, objects } = send;
  // In `setTimeout(done)`, the library makes the call.
  const passed = operandWith(facts, node, (value) => objects.has(value));
  const results = passed ? resultsOf(checker.getTypeAtLocation(passed)) : [checker.getTypeAtLocation(node)];
  const isPromise = results
    .flatMap(membersOf)
    .every((type) => isThenable(type) || type.flags === ts.TypeFlags.Undefined);
  if (isPromise && results.some((type) => membersOf(type).some(isThenable))) {
    const dropped = passed && !isContinuation(node) ? ignoredBy(passed, checker) : whereDropped(facts, node, new Set());
    return dropped && reportDropped(facts, dropped, passed === undefined || isContinuation(node));
  }
  if (passed === undefined ? isAwaited(facts, node, new Set()) : isContinuation(node)) return undefined;
  const code = functionAround(node);
  const isOneOfSeveral = all.some(
    (other) => other !== send && functionAround(other.node) === code && !other.objects.isDisjointFrom(objects),
  );
  const loop = ts.findAncestor(node, (outer) => outer === code || ts.isIterationStatement(outer, false));
  let help = "make the function `async`, and await the call";
  if (isOneOfSeveral) help = `other calls could run between these if each were awaited, so ${ONE_METHOD}`;
  else if (loop !== code || code === undefined || !hasModifier(code, ts.SyntaxKind.AsyncKeyword))
    help += `. If nothing may come between it and the code around it, as in a transaction, ${ONE_METHOD}`;
  else help = "await the call";
  return createDiagnostic("RVN197", "this call into the application is not awaited", spanOf(passed ?? node, root), {
    scenario: ["if it throws, the plain method stops. On a thread the method would go on, and its call would resolve."],
    help: passed
      ? `call it in a function of your own, and await it there. ${AS_SINK}: \`() => sink(handle)()\`.`
      : `${help}. ${AS_SINK}.`,
    fixes: passed ? [] : [...awaitLast(facts, node, isOneOfSeveral), ...callThroughSink(facts, node)],
  });
}

function operandWith(
  facts: ServiceFacts,
  call: ts.Node,
  test: (value: AbstractObject) => boolean,
): ts.Expression | undefined {
  return operandsOf(call).find((operand) => facts.valuesOf(operand).some(test));
}

export function isThenable(type: ts.Type): boolean {
  return type.getProperty("then") !== undefined;
}

function resultsOf(type: ts.Type | undefined): readonly ts.Type[] {
  return (type?.getNonNullableType().getCallSignatures() ?? []).map((signature) => signature.getReturnType());
}

/** Returns a callback if its caller takes no result. */
function ignoredBy(callback: ts.Expression, checker: ts.TypeChecker): ts.Node | undefined {
  const results = resultsOf(checker.getContextualType(callback));
  return results.length > 0 && results.every(({ flags }) => flags & ts.TypeFlags.Void) ? callback : undefined;
}

function methodOf(call: ts.Node): string | undefined {
  const callee = ts.isCallExpression(call) ? unwrapped(call.expression) : undefined;
  return callee && isAccess(callee) ? accessedName(callee) : undefined;
}

/** An exception of its callback rejects the promise that such a call returns, and so does a rejection. */
function isContinuation(call: ts.Node): boolean {
  return ["then", "catch", "finally"].includes(methodOf(call) ?? "");
}

/** Returns the outermost expression whose value is that of a node, whenever the node is evaluated. */
function outermost(node: ts.Node): ts.Node {
  const { parent } = node;
  const isBranch = ts.isConditionalExpression(parent) && parent.condition !== node;
  const isLast =
    ts.isBinaryExpression(parent) && parent.right === node && YIELDING_RIGHT.has(parent.operatorToken.kind);
  return isWrapper(parent) || isBranch || isLast ? outermost(parent) : node;
}

/** Returns the function whose result an expression is. */
function returning(value: ts.Node): ts.Node | undefined {
  const { parent } = value;
  return ts.isReturnStatement(parent) || ts.isArrowFunction(parent) ? functionAround(value) : undefined;
}

/** Tests whether the rejection of a call would appear wherever its exception would. */
function isAwaited(facts: ServiceFacts, call: ts.Node, seen: Set<ts.Node>): boolean {
  const value = outermost(call);
  if (ts.isAwaitExpression(value.parent)) return true;
  const code = returning(value);
  const guard = ts.findAncestor(value, (node) => ts.isTryStatement(node) && encloses(node.tryBlock, value));
  if (code === undefined || (guard !== undefined && encloses(code, guard))) return false;
  if (hasModifier(code, ts.SyntaxKind.AsyncKeyword) || seen.has(code)) return true;
  seen.add(code);
  const callers = facts.callersOf(code);
  // The runtime awaits the result of a method that the application has called.
  if (callers.length === 0) return facts.service.methods.values().some((method) => method === code);
  return callers.every((caller) =>
    operandWith(facts, caller, ({ node }) => node === code) === undefined
      ? ts.isCallExpression(caller) && isAwaited(facts, caller, seen)
      : isContinuation(caller),
  );
}

/** Follows a promise through chains and results, to a place that drops it without a handler for its rejection. */
function whereDropped(facts: ServiceFacts, call: ts.Node, seen: Set<ts.Node>): ts.Node | undefined {
  const isHandled = ts.isCallExpression(call) && call.arguments.length > (methodOf(call) === "catch" ? 0 : 1);
  if (seen.has(call) || (isContinuation(call) && isHandled)) return undefined;
  seen.add(call);
  const value = outermost(call);
  const { parent } = value;
  if (isAccess(parent) && isContinuation(parent.parent)) return whereDropped(facts, parent.parent, seen);
  if (isDropped(call, facts.service.open.checker)) return call;
  const code = returning(value);
  if (code === undefined || hasModifier(code, ts.SyntaxKind.AsyncKeyword)) return undefined;
  return facts
    .callersOf(code)
    .filter((caller) => isContinuation(caller) || !operandWith(facts, caller, ({ node }) => node === code))
    .map((caller) => whereDropped(facts, caller, seen))
    .find((dropped) => dropped !== undefined);
}

function reportDropped(facts: ServiceFacts, node: ts.Node, isCall: boolean): Diagnostic {
  const handler = ".catch((error: unknown) => console.error(error))";
  return createDiagnostic(
    "RVN197",
    "this drops the promise of a call into the application",
    spanOf(node, facts.service.open.root),
    {
      scenario: ["if it fails, the plain class throws or ends the process. A thread would only log that."],
      help: "await the call, or handle its failure with `catch`.",
      fixes: isCall ? [{ title: "Log the failure", edits: [editOf(facts, node, node.end, node.end, handler)] }] : [],
    },
  );
}

/** Code that is not read awaits no `void` method. */
function checkPassed(facts: ServiceFacts): readonly Diagnostic[] {
  const { checker, root } = facts.service.open;
  const parameters = [facts.parameters.ofConstructor, ...facts.parameters.ofMethods.values()].flat();
  const typesOf = ({ node }: AbstractObject): readonly HandleSchema[] => {
    const described = parameters.find((parameter) => parameter.node === node)?.described;
    return described ? handlesIn(described) : [handleOf(checker.getTypeAtLocation(node), checker) ?? {}];
  };
  const hasVoidMethod = (object: AbstractObject): boolean =>
    isHandle(object) && typesOf(object).some((methods) => Object.values(methods).includes("void"));
  const calls = new Set(facts.effects("foreign", "call").map(({ node }) => node));
  return [...calls]
    .flatMap(operandsOf)
    .filter((operand) => {
      const isWritten = (object: AbstractObject): boolean => isHandle(object) || encloses(operand, object.node);
      return [...reachableFrom(facts.valuesOf(operand), isWritten)].some(hasVoidMethod);
    })
    .map((operand) =>
      createDiagnostic("RVN197", "this passes a handle to code that may not await its calls", spanOf(operand, root), {
        label: "Riven does not read the code that receives this",
        help: "pass `sink(handle)`, if a failure may be discarded. Or declare the handle's methods as returning promises.",
      }),
    );
}

/** The sink of a handle sends each call to the application, and returns nothing. */
function checkSinks(facts: ServiceFacts): readonly Diagnostic[] {
  const { open, isWhole } = facts.service;
  const { checker, root } = open;
  const wrapsHandle = ({ node, phase }: AbstractObject): boolean => {
    const operand = ts.isCallExpression(node) && phase !== "load" ? node.arguments[0] : undefined;
    if (operand === undefined || handleOf(checker.getTypeAtLocation(operand), checker) === undefined) return false;
    return phase === "call" ? facts.valuesOf(operand).some(isHandle) : isPath(operand) && isParameter(operand);
  };
  const isParameter = (path: ts.Node): boolean => {
    const declaration = checker.getSymbolAtLocation(path)?.valueDeclaration;
    const isBound = declaration !== undefined && (ts.isParameter(declaration) || ts.isBindingElement(declaration));
    return isBound || (isAccess(path) && isParameter(path.expression));
  };
  const callsIn = (phase: "construct" | "call"): readonly ts.Node[] =>
    facts.effects("sink", phase).flatMap(({ node, objects }) => ([...objects].some(wrapsHandle) ? node : []));
  const hasValue = (call: ts.Node): boolean => {
    const promise = membersOf(checker.getTypeAtLocation(call)).find(isThenable);
    const type = promise && checker.getAwaitedType(promise);
    return type !== undefined && membersOf(type).some(({ flags }) => (flags & ts.TypeFlags.VoidLike) === 0);
  };
  return [
    ...(isWhole ? [] : callsIn("construct")).map((node) =>
      createDiagnostic("RVN196", "each thread would make this call of the constructor", spanOf(node, root), {
        label: "every thread constructs an instance",
        help: "make the call in a method, or in the application.",
      }),
    ),
    ...callsIn("call")
      .filter((node) => hasValue(node) && !isIgnored(node, checker))
      .map((node) =>
        createDiagnostic("RVN197", "this uses the result of a call through a sink", spanOf(node, root), {
          label: "nothing flows back from a sink, whatever its type says",
          help: "await the call of the handle itself.",
        }),
      ),
  ];
}

export function editOf(facts: ServiceFacts, node: ts.Node, start: number, end: number, newText: string): Edit {
  return { span: spanOfOffsets(node.getSourceFile(), start, end, spanOf(node, facts.service.open.root).file), newText };
}

/** No code follows the last statement of an async function, so no other call can come between. */
function awaitLast(facts: ServiceFacts, call: ts.Node, isOneOfSeveral: boolean): readonly Fix[] {
  const [statement, code] = [call.parent, functionAround(call)];
  const body = statement.parent;
  const isLast = ts.isBlock(body) && body.parent === code && body.statements.at(-1) === statement;
  if (!isLast || isOneOfSeveral || !ts.isExpressionStatement(statement)) return [];
  const edits = [editOf(facts, call, call.getStart(), call.getStart(), "await ")];
  return hasModifier(body.parent, ts.SyntaxKind.AsyncKeyword) ? [{ title: "Await the call", edits }] : [];
}

function callThroughSink(facts: ServiceFacts, call: ts.Node): readonly Fix[] {
  if (!ts.isCallExpression(call)) return [];
  const callee = unwrapped(call.expression);
  const isMethod = isAccess(callee) && facts.valuesOf(callee.expression).some(isHandle);
  const [handle, user] = isMethod ? [callee.expression, callee] : [call.expression, call];
  const file = call.getSourceFile();
  const { checker } = facts.service.open;
  const known = checker.resolveName("sink", call, ts.SymbolFlags.Value | ts.SymbolFlags.Alias, false);
  const imported = known === undefined ? importNames(file, "riven", ["sink"]) : undefined;
  // The sink of an absent handle discards the call.
  const end = user.questionDotToken?.end ?? handle.end;
  const closing = user.questionDotToken && ts.isPropertyAccessExpression(user) ? ")." : ")";
  const edits = [
    ...(imported ? [editOf(facts, call, imported.span.start, imported.span.end, imported.newText)] : []),
    editOf(facts, call, handle.getStart(), handle.getStart(), "sink("),
    editOf(facts, call, handle.end, end, closing),
  ];
  return [{ title: "Call it through `sink`, if its failure may be discarded", edits, addsAssumption: true }];
}

export function exportFixes(facts: ServiceFacts, name: string, declaration: ts.Node): readonly Fix[] {
  const start = (ts.findAncestor(declaration, ts.isStatement) ?? declaration).getStart();
  return [{ title: `Export \`${name}\``, edits: [editOf(facts, declaration, start, start, "export ")] }];
}
