import { Node } from "ts-morph";
import { checkEach, type Validator } from "../check.ts";

/** Reports members of a role that are selected at run time (RVN129). */
export const validateDynamicAccess: Validator = (check) => {
  checkEach(check, "chooses a member", (node, { ask, report }) => {
    if (!Node.isElementAccessExpression(node) || !Node.isThisExpression(node.getExpression())) return;
    const argument = node.getArgumentExpression();
    if (argument !== undefined && !ask(argument, "is a literal", () => argument.getType().isLiteral()))
      report("RVN129", "a member of `this` is selected at run time", node);
  });
};
