import { Node, ts, type CallExpression, type Expression, type NewExpression } from "ts-morph";
import { printReason } from "../../../model/reason.ts";
import { canonicalName, findRow } from "../../../core/library/table.ts";
import { catalog } from "../../../diagnostics/catalog.ts";
import { explainOpaque } from "../../../diagnostics/explainOpaque.ts";
import { isSameSpan } from "../../../model/span.ts";
import { isPartitionedService } from "../../read/requestedChange.ts";
import { globalType } from "../../syntax/declarationOf.ts";
import { externalName } from "../../syntax/externalName.ts";
import { isErrorType } from "../../syntax/plainData.ts";
import { isAsk } from "../../syntax/riven/asks.ts";
import { rivenName } from "../../syntax/riven/rivenName.ts";
import { holdsPort, isRef, refTargets } from "../../syntax/riven/rivenTypes.ts";
import { quoteNode } from "../../syntax/source/quoteNode.ts";
import { spanOf } from "../../syntax/source/spanOf.ts";
import { checkEach, handlersOf, type Check, type LanguageCheck } from "../check.ts";
import { findPureCode } from "../liveCode.ts";
import { restrictionOn } from "../outsideWorld.ts";
import { reachesOnlySinks } from "../sinkCalls.ts";
import { validateErrorTests } from "./validateErrorTests.ts";
import { membersOf } from "../../types/typeKinds.ts";

/** Reports waits that the runtime cannot resume (RVN101), that have no reply (RVN171), or that outdate a test (RVN172). */
export const validateAsync: LanguageCheck = (check) => {
  checkEach(check, "waits for a send", (node, context) => {
    if (Node.isCallExpression(node)) checkAwaitedSend(node, context);
  });
  validateErrorTests(check);
  checkForeignPromises(check);
  checkCompletionCallbacks(check);
  const native = handlersOf(check, check.roles).flatMap(({ opaque }) => opaque.filter(({ isNative }) => isNative));
  for (const firstUse of new Map(native.toReversed().map((use) => [printReason(use.why), use])).values()) {
    const label = "this would run code outside the node";
    const { construct, fix, path } = explainOpaque(firstUse, label);
    check.report("RVN101", `a role cannot use ${construct}`, firstUse.span, {
      label,
      related: path.slice(0, -1).map(({ span }) => ({ message: "the cause is here", at: span })),
      help: `${fix}.`,
    });
  }
  for (const { staleCheck } of handlersOf(check, check.roles)) {
    if (staleCheck === undefined) continue;
    const { field, read, wait, write } = staleCheck;
    check.report("RVN172", `\`${field}\` may change between this test and the write that depends on it`, read, {
      related: [
        { message: "other messages are handled during this wait", at: wait },
        { message: "this write relies on the earlier test", at: write },
      ],
    });
  }
  for (const { method } of check.roles.flatMap(({ entries }) => entries)) {
    const star = method.getAsteriskToken();
    if (star === undefined) continue;
    check.report("RVN101", `\`${method.getName()}\` cannot be a generator`, star, {
      label: "nothing would resume this",
      help: "use an `async` handler, or continue in another handler.",
    });
  }
};

function checkAwaitedSend(node: CallExpression, { report }: Check): void {
  const [callee, parent] = [node.getExpression(), node.getParent()];
  const isAwaited = Node.isAwaitExpression(parent) || Node.isPropertyAccessExpression(parent);
  if (!isAwaited || !Node.isPropertyAccessExpression(callee) || !isSend(callee)) return;
  const name = callee.getName();
  if (refTargets(callee.getExpression().getType())?.every((role) => isAsk(role, name)) === false)
    report("RVN171", `\`${name}\` sends no reply to wait for`, node);
}

function isSend(callee: Expression): boolean {
  if (!Node.isPropertyAccessExpression(callee) && !Node.isElementAccessExpression(callee)) return false;
  return isRef(callee.getExpression().getType()) || holdsPort(callee.getExpression());
}

function checkForeignPromises(check: Check): void {
  const { find, checker, report } = check;
  const isCall = (node: Node): node is CallExpression | NewExpression =>
    Node.isCallExpression(node) || Node.isNewExpression(node);
  for (const call of find("is a foreign promise", (node) => isCall(node) && yieldsForeignPromise(node, checker)).filter(
    isCall,
  )) {
    // Other thenables, such as query builders, may start only when `then` is called, which a sink never does.
    const { symbol } = call.getType().getNonNullableType().compilerType;
    const isEager = symbol === globalType("Promise", checker);
    if (isEager && isDiscarded(call) && reachesOnlySinks(call, check)) continue;
    if (callsHandle(call, check)) continue;
    const callee = call.getExpression();
    report("RVN101", `${quoteNode(callee, "this function")} returns a promise from outside the protocol`, callee);
  }
}

/** The type of a handle may come from a package, but its promises are those of the runtime. */
function callsHandle(call: Node, check: Check): boolean {
  const services = check.roles.filter(({ role }) => isPartitionedService(check.open, role));
  const span = spanOf(call, check.open.root);
  return handlersOf(check, services)
    .flatMap(({ effects }) => effects)
    .some((effect) => effect.kind === "send" && isSameSpan(effect.span, span));
}

/**
 * Reports the callback style of a foreign promise. A `pure` function has promised to finish before it returns, and a
 * sink drops the callback.
 */
function checkCompletionCallbacks(check: Check): void {
  const { find, checker, open, report } = check;
  for (const call of find("passes a completion callback", (node) => passesCompletionCallback(node, checker))) {
    if (!Node.isCallExpression(call) || reachesOnlySinks(call, check) || findPureCode(check)(spanOf(call, open.root)))
      continue;
    const callee = call.getExpression();
    report("RVN101", `${quoteNode(callee, "this function")} may call back from outside the protocol`, callee, {
      label: "no message or timer of the protocol runs this callback",
      help: `${catalog.RVN101.help} If the function only computes, call its synchronous form in a \`pure\` function.`,
    });
  }
}

/**
 * Tests for a function without source that receives a callback whose first parameter is an error, as is Node's
 * convention for I/O.
 */
function passesCompletionCallback(node: Node, checker: ts.TypeChecker): boolean {
  if (!Node.isCallExpression(node)) return false;
  const declaration = checker.getResolvedSignature(node.compilerNode)?.declaration;
  if (declaration?.getSourceFile().isDeclarationFile !== true) return false;
  const signatures = (at: ts.Node | undefined): readonly ts.Signature[] =>
    at === undefined ? [] : membersOf(checker.getTypeAtLocation(at)).flatMap((type) => type.getCallSignatures());
  const takesError = (callback: ts.Signature): boolean => {
    const [first] = callback.parameters;
    // A function that uses the callback's result calls it before it returns.
    const { Void, Any, Unknown } = ts.TypeFlags;
    const isIgnored = membersOf(callback.getReturnType()).some(({ flags }) => flags & (Void | Any | Unknown));
    return (
      isIgnored &&
      first !== undefined &&
      membersOf(checker.getTypeOfSymbol(first)).some((type) => isErrorType(checker, type))
    );
  };
  const args = node.compilerNode.arguments;
  if (!signatures(declaration.parameters[args.length - 1]).some(takesError) || signatures(args.at(-1)).length === 0)
    return false;
  // A forbidden API has its own diagnostic.
  const name = externalName(node.getExpression());
  return name === undefined || restrictionOn(name) === undefined;
}

/** Tests for a function without source whose declared result is a promise, unless the runtime implements it. */
function yieldsForeignPromise(node: CallExpression | NewExpression, checker: ts.TypeChecker): boolean {
  const declaration = checker.getResolvedSignature(node.compilerNode)?.declaration;
  if (declaration === undefined || ts.isJSDocSignature(declaration)) return false;
  if (!declaration.getSourceFile().isDeclarationFile) return false;
  const declared = checker.getSignatureFromDeclaration(declaration)?.getReturnType();
  // A client such as ioredis computes the type from a mode. A generic function may only return the promise that it is
  // given.
  const isComputed =
    ((declared?.flags ?? 0) & (ts.TypeFlags.IndexedAccess | ts.TypeFlags.Conditional)) !== 0 &&
    declaration.typeParameters === undefined;
  const result = isComputed ? checker.getTypeAtLocation(node.compilerNode) : declared;
  const then = result?.getProperty("then");
  if (then === undefined || isSend(node.getExpression()) || rivenName(node.getExpression()) !== undefined) return false;
  if (checker.getTypeOfSymbol(then).getCallSignatures().length === 0) return false;
  const owner = ts.isInterfaceDeclaration(declaration.parent) ? declaration.parent.name.text : undefined;
  if (owner === "Promise" || owner === "PromiseLike" || owner === "PromiseConstructor") return false;
  const name = externalName(node.getExpression());
  const module = ts.findAncestor(declaration, ts.isModuleDeclaration)?.name.text ?? "";
  // The declaration also identifies a function that the project exports again.
  const member = ts.isFunctionDeclaration(declaration) ? declaration.name?.text : undefined;
  if (findRow(canonicalName(`${module}#${String(member)}`))?.class === "model") return false;
  // A forbidden API has its own diagnostic.
  return name === undefined || restrictionOn(name) === undefined;
}

function isDiscarded(promise: Node): boolean {
  const parent = promise.getParentOrThrow();
  if (Node.isPropertyAccessExpression(parent))
    return parent.getName() === "catch" && isDiscarded(parent.getParentOrThrow());
  return Node.isVoidExpression(parent) || Node.isExpressionStatement(parent);
}
