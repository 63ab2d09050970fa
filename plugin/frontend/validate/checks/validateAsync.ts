import {
  Node,
  SyntaxKind,
  type ArrowFunction,
  type FunctionDeclaration,
  type FunctionExpression,
  type MethodDeclaration,
} from "ts-morph";
import { externalName } from "../../syntax/externalName.ts";
import { evaluatedIn } from "../../syntax/walk.ts";
import { checkEach, type Check, type Validator } from "../check.ts";

/** Reports code that could suspend a handler or outlive it (RVN101). */
export const validateAsync: Validator = (check) => {
  checkEach(check, "goes on later", (node, context) => {
    if (isFunction(node) && node.isAsync()) reportAsync(node, context);
    else if (Node.isNewExpression(node) || Node.isPropertyAccessExpression(node)) checkPromise(node, context);
  });
  for (const { method } of check.roles.flatMap(({ entries }) => entries)) {
    const star = method.getAsteriskToken();
    if (star === undefined) continue;
    check.report("RVN101", `\`${method.getName()}\` cannot be a generator`, star);
  }
};

type PossiblyAsync = MethodDeclaration | FunctionDeclaration | FunctionExpression | ArrowFunction;

function isFunction(node: Node): node is PossiblyAsync {
  return (
    Node.isMethodDeclaration(node) ||
    Node.isFunctionDeclaration(node) ||
    Node.isFunctionExpression(node) ||
    Node.isArrowFunction(node)
  );
}

function reportAsync(node: PossiblyAsync, { report }: Check): void {
  const name = Node.isArrowFunction(node) ? undefined : node.getName();
  const awaits = evaluatedIn(node).find((inner) => Node.isAwaitExpression(inner));
  const related =
    awaits === undefined ? [] : [{ message: "other messages could be handled during this wait", at: awaits }];
  const keyword = node.getFirstDescendantByKind(SyntaxKind.AsyncKeyword) ?? node;
  report(
    "RVN101",
    name === undefined ? "a role cannot use an async function" : `\`${name}\` cannot be async`,
    keyword,
    { related },
  );
}

function checkPromise(node: Node, { report }: Check): void {
  const target = Node.isNewExpression(node) ? node.getExpression() : node;
  const external = externalName(target);
  if (external?.module !== undefined || external?.path[0] !== "Promise") return;
  report("RVN101", "a role cannot use `Promise`", target);
}
