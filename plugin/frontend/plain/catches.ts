/** Finds each `catch` that waits for the exception of a listener or a handle, which is thrown on another thread. */
import { ts } from "ts-morph";
import { isAccess } from "../desugar/nodes.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { unwrapped } from "../syntax/references.ts";
import { nodesIn } from "../syntax/walk.ts";
import type { ServiceFacts } from "./facts.ts";
import type { Refusals } from "./refusals.ts";

export function checkCatches(facts: ServiceFacts, refusals: Refusals): void {
  const { checker } = facts.service.open;
  const { callees } = facts.pointsTo.heap;
  const sends = new Set(facts.effects("send", "call").map(({ node }) => node));
  if (sends.size === 0) return;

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

  const functions = new Set([...callees.values()].flatMap((called) => [...called]));
  for (const { tryBlock, catchClause } of new Set(
    [...functions].flatMap((code) => nodesIn(code).filter(ts.isTryStatement)),
  )) {
    const nodes = catchClause ? facts.codeRunBy(tryBlock).flatMap((code) => nodesIn(code)) : [];
    const send = nodes.find((node) => sends.has(node));
    if (send !== undefined && !nodes.some(mayThrow))
      refusals.report(tryBlock, "RVN196", "no `catch` can see the exception of a listener or a handle", send, {
        label: "this runs later, on the application's thread",
        help: "declare the handle's method as returning a promise, and await it. Or catch the exception in the application, and call a method of the service from there.",
      });
  }
}
