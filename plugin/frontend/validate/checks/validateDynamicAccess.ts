import { Node, type ElementAccessExpression } from "ts-morph";
import { checkEach, type Check, type Validator } from "../check.ts";
import { quoteNode } from "../../syntax/source/quoteNode.ts";

/** Reports members that are selected at run time (RVN129). */
export const validateDynamicAccess: Validator = (check) => {
  checkEach(check, "chooses a member", (node, context) => {
    if (Node.isElementAccessExpression(node)) checkAccess(node, context);
  });
};

function checkAccess(node: ElementAccessExpression, { ask, report }: Check): void {
  const argument = node.getArgumentExpression();
  const object = node.getExpression();
  if (argument === undefined || !startsAtThis(object)) return;
  if (ask(argument, "is a literal", () => argument.getType().isLiteral())) return;
  if (Node.isThisExpression(object)) {
    report("RVN129", "a member of `this` is selected at run time", node);
    return;
  }
  const type = object.getType();
  const isIndexed = type.getStringIndexType() !== undefined || type.getNumberIndexType() !== undefined;
  const isRecord =
    type.isObject() && !type.isArray() && !type.isTuple() && type.getProperties().length > 0 && !isIndexed;
  if (isRecord) {
    report("RVN129", `a property of ${quoteNode(object, "a record")} is selected at run time`, node);
  }
}

function startsAtThis(node: Node): boolean {
  if (Node.isThisExpression(node)) return true;
  if (Node.isPropertyAccessExpression(node) || Node.isElementAccessExpression(node) || Node.isNonNullExpression(node)) {
    return startsAtThis(node.getExpression());
  }
  return false;
}
