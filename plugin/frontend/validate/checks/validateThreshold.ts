import { Node, SyntaxKind, type BinaryExpression, type Expression, type IfStatement } from "ts-morph";
import { withoutAssertions } from "../../syntax/literalOf.ts";
import { sendAt } from "../../syntax/riven/sends.ts";
import { someNode, walk } from "../../syntax/walk.ts";
import type { Check, Validator } from "../check.ts";
import { functionBehind, type Origin, type Origins } from "../origins.ts";
import { quoteNode } from "../../syntax/source/quoteNode.ts";

/**
 * Reports `voters.add(from.id)` followed by `if (voters.size === n) decide()` when nothing records the decision
 * (RVN132). A duplicate of the last message leaves the size unchanged and repeats the decision.
 */
export const validateThreshold: Validator = (check) => {
  for (const node of check.find("compares a size", comparesSize)) {
    if (Node.isIfStatement(node)) checkIf(node, check);
  }
};

function comparesSize(node: Node): boolean {
  const conditions = Node.isIfStatement(node) ? conjuncts(node.getExpression()) : [];
  return conditions.some((condition) => Node.isBinaryExpression(condition) && comparedSize(condition) !== undefined);
}

function checkIf(statement: IfStatement, { ask, origins, mutations, report }: Check): void {
  const conditions = conjuncts(statement.getExpression());
  for (const condition of conditions) {
    const size = Node.isBinaryExpression(condition) ? comparedSize(condition) : undefined;
    if (size === undefined || !Node.isBinaryExpression(condition)) continue;
    const counted = origins.of(size.getExpression()).filter(({ kind, isCopy }) => kind === "state" && !isCopy);
    const addition = earlierAddition(statement, counted, origins, mutations);
    if (addition === undefined) continue;
    const consequences = isInequality(condition) ? afterwards(statement) : [statement.getThenStatement()];
    const others = conditions.filter((other) => other !== condition);
    const bodies = withCalled(consequences);
    const sends = bodies.some((body) => someNode(body, (node) => sendAt(node, ask) !== undefined));
    const remembers = bodies.some((body) =>
      mutations.in(body).some((mutation) => changesState(mutation.target, origins)),
    );
    if (!sends || remembers || others.some(asksState) || isGuarded(statement)) continue;
    const name = quoteNode(size.getExpression(), "a collection");
    report("RVN132", `a duplicate message triggers the threshold on ${name} again`, condition, {
      related: [{ message: "a duplicate leaves the size unchanged", at: addition }],
    });
  }
}

function conjuncts(condition: Expression): readonly Expression[] {
  const bare = withoutAssertions(condition);
  const isAnd =
    Node.isBinaryExpression(bare) && bare.getOperatorToken().getKind() === SyntaxKind.AmpersandAmpersandToken;
  return isAnd ? [...conjuncts(bare.getLeft()), ...conjuncts(bare.getRight())] : [bare];
}

const EQUALITIES: ReadonlySet<string> = new Set(["===", "==", "!==", "!="]);

function isInequality(comparison: BinaryExpression): boolean {
  return comparison.getOperatorToken().getText().startsWith("!");
}

/** Finds `voters.size` on either side of `voters.size === n`. */
function comparedSize(comparison: BinaryExpression): ReturnType<typeof sizeOf> {
  if (!EQUALITIES.has(comparison.getOperatorToken().getText())) return undefined;
  const sides = [comparison.getLeft(), comparison.getRight()];
  if (sides.some((side) => side.getText() === "0")) return undefined; // a collection is never empty after an addition
  return sides.map(sizeOf).find((size) => size !== undefined);
}

function sizeOf(expression: Expression) {
  const isSize = Node.isPropertyAccessExpression(expression) && expression.getName() === "size";
  return isSize ? expression : undefined;
}

/** Finds an earlier call in the same function that adds to the same collection. */
function earlierAddition(
  statement: IfStatement,
  counted: readonly Origin[],
  origins: Origins,
  mutations: Check["mutations"],
): Node | undefined {
  const scope = statement.getFirstAncestor((node) => Node.isFunctionLikeDeclaration(node));
  if (scope === undefined || counted.length === 0) return undefined;
  return mutations.in(scope).find(({ node, target, what }) => {
    if (!/\.(add|set)$/.test(what) || node.getStart() > statement.getThenStatement().getStart()) return false;
    return origins.of(target).some((origin) => counted.some((other) => isSamePlace(origin, other)));
  })?.node;
}

function isSamePlace(a: Origin, b: Origin): boolean {
  return a.root === b.root && a.path.length === b.path.length && a.path.every((step, i) => step === b.path[i]);
}

/** Lists the statements that run when `if (size !== n) return;` does not return. */
function afterwards(statement: IfStatement): readonly Node[] {
  const otherwise = statement.getElseStatement();
  const later = exits(statement) ? statement.getNextSiblings() : [];
  return otherwise === undefined ? later : [otherwise, ...later];
}

function exits(statement: IfStatement): boolean {
  const then = statement.getThenStatement();
  const last = Node.isBlock(then) ? then.getStatements().at(-1) : then;
  return Node.isReturnStatement(last) || Node.isThrowStatement(last) || Node.isContinueStatement(last);
}

/** Returns the statements and the bodies of the helpers that they call. */
function withCalled(statements: readonly Node[]): readonly Node[] {
  const bodies = new Set(statements);
  for (const body of bodies) {
    walk(body, (node) => {
      const called = Node.isCallExpression(node) ? functionBehind(node.getExpression()) : undefined;
      if (called !== undefined) bodies.add(called);
    });
  }
  return [...bodies];
}

function changesState(target: Expression, origins: Origins): boolean {
  return origins.of(target).some(({ kind, isCopy }) => kind === "state" && !isCopy);
}

/** Tests whether an enclosing condition or an earlier guard clause consults state. */
function isGuarded(statement: IfStatement): boolean {
  for (let node: Node = statement; !Node.isFunctionLikeDeclaration(node);) {
    const parent = node.getParent();
    if (parent === undefined) return false;
    if (Node.isIfStatement(parent) && parent.getExpression() !== node && asksState(parent.getExpression())) return true;
    const returned = node
      .getPreviousSiblings()
      .some((earlier) => Node.isIfStatement(earlier) && exits(earlier) && asksState(earlier.getExpression()));
    if (returned) return true;
    node = parent;
  }
  return false;
}

function asksState(condition: Node): boolean {
  return someNode(
    condition,
    (node) => Node.isThisExpression(node) || (Node.isPropertyAccessExpression(node) && node.getName() === "has"),
  );
}
