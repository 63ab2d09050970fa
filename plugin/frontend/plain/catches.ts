/** Finds each `catch` that waits for the exception of a listener or a handle, which is thrown on another thread. */
import { ts } from "ts-morph";
import { createDiagnostic } from "../../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { isAccess } from "../desugar/nodes.ts";
import { isErrorType } from "../syntax/plainData.ts";
import { unwrapped } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { nodesIn } from "../syntax/walk.ts";
import type { ServiceFacts } from "./facts.ts";

/** These are errors, because the exception would not arrive in a hosted service either. */
export function findUnreachableCatches(facts: ServiceFacts): readonly Diagnostic[] {
  const { checker, root } = facts.service.open;
  const { callees } = facts.pointsTo.heap;
  const sends = new Set(
    facts
      .effects("send", "call")
      .filter(({ objects }) => [...objects].some(({ name }) => name !== "port"))
      .map(({ node }) => node),
  );
  if (sends.size === 0) return [];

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
  const statements = new Set([...functions].flatMap((code) => nodesIn(code).filter(ts.isTryStatement)));
  return [...statements].flatMap(({ tryBlock, catchClause }) => {
    const nodes = catchClause ? facts.codeRunBy(tryBlock).flatMap((code) => nodesIn(code)) : [];
    const send = nodes.find((node) => sends.has(node));
    if (send === undefined) return [];
    // A `try` around one call is meant for that call, although an argument such as `JSON.stringify(state)` may throw too.
    const isOnlyStatement = tryBlock.statements.length === 1 && tryBlock.statements[0] === send.parent;
    if (!isOnlyStatement && nodes.some(mayThrow)) return [];
    return createDiagnostic(
      "RVN196",
      "no `catch` can see the exception of a listener or a handle",
      spanOf(send, root),
      {
        label: "this runs later, on the application's thread",
        help: "declare the handle's method as returning a promise, and await it. Or remove the `try`, catch the exception in the application, and call a method of the service from there.",
      },
    );
  });
}
