/** Finds the code that runs while a module loads. */
import { ts } from "ts-morph";
import { isRivenCall, type Program } from "./program.ts";
import { baseOf, computedNameOf, isStatic, visitEvaluated } from "./syntax.ts";

const Kind = ts.SyntaxKind;

/** The syntax that only creates or names a value. Any other may run code, if only a getter or a conversion. */
const INERT: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.VariableDeclaration, Kind.PropertyDeclaration, Kind.ExportAssignment, Kind.ArrayLiteralExpression],
  ...[Kind.ObjectLiteralExpression, Kind.PropertyAssignment, Kind.ShorthandPropertyAssignment],
  ...[Kind.ParenthesizedExpression, Kind.AsExpression, Kind.SatisfiesExpression],
]);

/** Lists the parts of a module that may run code when it is loaded. The analysis follows its decorators. */
export function initializationOf(file: ts.SourceFile, program: Program): readonly ts.Node[] {
  const parts = file.statements.flatMap((statement): readonly ts.Node[] => {
    if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
    if (!ts.isClassDeclaration(statement)) return [statement];
    const members = statement.members.map((member) => (isStatic(member) ? member : computedNameOf(member)));
    return [baseOf(statement), ...members].filter((part) => part !== undefined);
  });
  const acting = new Set<ts.Node>();
  // The list grows during the iteration.
  for (const part of parts) {
    visitEvaluated(part, (node) => {
      if (isRivenCall(node, program)) parts.push(...node.arguments);
      else if (ts.isFunctionLike(node) ? computedNameOf(node) : !ts.isToken(node) && !INERT.has(node.kind))
        acting.add(part);
      return !isRivenCall(node, program) && !ts.isFunctionLike(node);
    });
  }
  return [...acting];
}
