import { Node, type Identifier, type VariableDeclaration } from "ts-morph";
import { isEvaluated, symbolOf } from "../../syntax/declarationOf.ts";
import type { Validator } from "../check.ts";
import { isAtTop } from "../roleCode.ts";

/** Reports mutable module variables that a role uses (RVN108). */
export const validateModuleState: Validator = ({ find, mutated, report }) => {
  const reported = new Set<Node>();
  for (const node of find("names a variable of a module", (one) => variableOfModule(one) !== undefined)) {
    const variable = variableOfModule(node);
    if (!Node.isIdentifier(node) || variable === undefined || reported.has(variable)) continue;
    const mutation = mutated.get(variable);
    const change = mutation?.node ?? statefulUse(node, variable);
    if (change === undefined) continue;
    reported.add(variable);
    const message = `a role cannot use the mutable module variable \`${variable.getName()}\``;
    report("RVN108", message, node, {
      related: [
        { message: "declared here", at: variable.getNameNode() },
        { message: "modified here", at: change },
      ],
    });
  }
};

function variableOfModule(node: Node): VariableDeclaration | undefined {
  const variable = Node.isIdentifier(node) && isEvaluated(node) ? symbolOf(node)?.getValueDeclaration() : undefined;
  return Node.isVariableDeclaration(variable) && isAtTop(variable) ? variable : undefined;
}

/** A regular expression with the flag `g` or `y` updates its `lastIndex` on each match. */
function statefulUse(identifier: Identifier, variable: Node): Node | undefined {
  const initializer = Node.isVariableDeclaration(variable) ? variable.getInitializer() : undefined;
  if (!Node.isRegularExpressionLiteral(initializer) || !/[gy][a-z]*$/.test(initializer.getLiteralText()))
    return undefined;
  const parent = identifier.getParent();
  const isStateful = Node.isPropertyAccessExpression(parent) && ["test", "exec"].includes(parent.getName());
  return isStateful ? parent : undefined;
}
