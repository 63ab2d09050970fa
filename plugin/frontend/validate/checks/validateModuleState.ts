import { Node, type VariableDeclaration } from "ts-morph";
import { isEvaluated, symbolOf } from "../../syntax/declarationOf.ts";
import type { LanguageCheck } from "../check.ts";
import { isAtTop } from "../../read/roleCode.ts";

/** Reports mutable module variables that a role uses (RVN108). */
export const validateModuleState: LanguageCheck = ({ find, analysis, report }) => {
  const reported = new Set<Node>();
  const mentions = find("names a variable of a module", (candidate) => variableOfModule(candidate) !== undefined);
  for (const node of mentions) {
    const variable = variableOfModule(node);
    if (!Node.isIdentifier(node) || variable === undefined || reported.has(variable)) continue;
    const change = analysis.modifiedAt(variable.compilerNode);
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
