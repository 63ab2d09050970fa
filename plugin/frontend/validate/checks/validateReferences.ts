import { Node, SyntaxKind, type ClassDeclaration, type Type } from "ts-morph";
import type { Fix } from "../../../diagnostics/diagnostic.ts";
import { isSameSpan } from "../../../model/span.ts";
import { rivenName } from "../../syntax/riven/rivenName.ts";
import { isRef, refTargets } from "../../syntax/riven/rivenTypes.ts";
import { spanBetween, spanOf } from "../../syntax/source/spanOf.ts";
import { checkEach, handlersOf, type Check, type Validator } from "../check.ts";

const EQUALITIES: ReadonlySet<SyntaxKind> = new Set([
  SyntaxKind.EqualsEqualsEqualsToken,
  SyntaxKind.ExclamationEqualsEqualsToken,
  SyntaxKind.EqualsEqualsToken,
  SyntaxKind.ExclamationEqualsToken,
]);

/** Methods that look for an element with `===` or SameValueZero. */
const SEARCHES: ReadonlySet<string> = new Set(["includes", "indexOf", "lastIndexOf"]);

/** Reports comparisons of `Ref`s (RVN124). Two `Ref`s to one node need not be the same object. */
export const validateReferences: Validator = (check) => {
  checkEach(check, "compares references", checkNode);
};

/** Reports the first message to each class that is no role of the protocol (RVN191). */
export const validateReceivers: Validator = ({ find, ask, roles, report }) => {
  const isReceiver = (node: Node): boolean => {
    const access = node.getParent();
    const isCalled =
      Node.isPropertyAccessExpression(access) &&
      access.getExpression() === node &&
      Node.isCallExpression(access.getParent());
    return isCalled && ask(node, "is a Ref", () => isRef(node.getType()));
  };
  const known = new Set(roles.flatMap(({ classes }) => classes.map((one) => one.getName())));
  const question = `may refer to a class other than ${[...known].join()}`;
  const strangers = (node: Node): readonly ClassDeclaration[] =>
    refTargets(node.getType())?.filter((one) => !known.has(one.getName())) ?? [];
  const sends = find("receives a message", isReceiver).filter((node) =>
    ask(node, question, () => strangers(node).length > 0),
  );
  for (const [target, node] of new Map(
    sends.toReversed().flatMap((node) => strangers(node).map((one) => [one, node] as const)),
  ))
    report("RVN191", `\`${String(target.getName())}\` is not a role of this protocol`, node, {
      related: [
        {
          message: "this class lies outside the protocol's folder, or lacks `@Role`",
          at: target.getNameNode() ?? target,
        },
      ],
    });
};

const BINDINGS: ReadonlySet<string | undefined> = new Set(["self", "peer", "peers", "timers", "journal"]);

/** Reports the calls of `self()` and its kin that a handler reaches (RVN189). The analysis gives up at each of them. */
export const validateBindings: Validator = (check) => {
  const reached = handlersOf(check, check.roles).flatMap(({ opaque }) => opaque);
  if (reached.length === 0) return;
  const nameOf = (node: Node): string | undefined =>
    Node.isCallExpression(node) ? rivenName(node.getExpression()) : undefined;
  for (const call of check.find("calls a binding", (node) => BINDINGS.has(nameOf(node)))) {
    if (reached.some(({ span }) => isSameSpan(span, spanOf(call, check.open.root))))
      check.report("RVN189", `a handler cannot call \`${String(nameOf(call))}()\``, call);
  }
};

function checkNode(node: Node, check: Check): void {
  const isReference = (one: Node): boolean => check.ask(one, "is a Ref", () => isRef(one.getType()));
  if (Node.isBinaryExpression(node) && EQUALITIES.has(node.getOperatorToken().getKind())) {
    if ([node.getLeft(), node.getRight()].every(isReference))
      report(node, pairFixes(node.getLeft(), node.getRight(), check), check);
  } else if (Node.isSwitchStatement(node) && isReference(node.getExpression())) {
    report(node.getExpression(), [], check);
  } else if (Node.isCallExpression(node)) {
    const callee = node.getExpression();
    const [first, second] = node.getArguments();
    if (!Node.isPropertyAccessExpression(callee) || first === undefined) return;
    if (callee.getText() === "Object.is" && second !== undefined) {
      if ([first, second].every(isReference)) report(node, pairFixes(first, second, check), check);
    } else if (SEARCHES.has(callee.getName()) && isReference(first)) report(node, [], check);
  }
}

/** Offers to compare the ids of two `Ref`s. */
function pairFixes(left: Node, right: Node, check: Check): readonly Fix[] {
  const edits = [left, right].map((side) => {
    const end = side.getEnd();
    const access = isOptional(side.getType()) ? "?.id" : ".id";
    return { span: spanBetween(side.getSourceFile(), end, end, check.open.root), newText: access };
  });
  const isSimple = [left, right].every(isPostfix);
  return isSimple ? [{ title: "Compare the ids", edits }] : [];
}

function report(node: Node, fixes: readonly Fix[], check: Check): void {
  check.report("RVN124", "cannot compare `Ref` values by identity", node, { fixes });
}

function isOptional(type: Type): boolean {
  return type.isUnion() && type.getUnionTypes().some((part) => part.isUndefined() || part.isNull());
}

/** Tests whether `.id` can be appended to an expression without parentheses. */
function isPostfix(node: Node): boolean {
  return (
    Node.isIdentifier(node) ||
    Node.isPropertyAccessExpression(node) ||
    Node.isElementAccessExpression(node) ||
    Node.isCallExpression(node) ||
    Node.isParenthesizedExpression(node) ||
    Node.isNonNullExpression(node)
  );
}
