/** The part of the allow-list that needs neither symbols nor types. */
import { ts } from "ts-morph";
import { excerpt, refuse } from "./program.ts";

const Kind = ts.SyntaxKind;

/** The syntax that needs no check of its own. Tokens, such as operators, keywords and literals, are allowed too. */
const PLAIN: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[
    Kind.Block,
    Kind.EmptyStatement,
    Kind.ExpressionStatement,
    Kind.IfStatement,
    Kind.DoStatement,
    Kind.WhileStatement,
  ],
  ...[Kind.ForStatement, Kind.ForInStatement, Kind.ForOfStatement, Kind.ContinueStatement, Kind.BreakStatement],
  ...[
    Kind.ReturnStatement,
    Kind.SwitchStatement,
    Kind.CaseBlock,
    Kind.CaseClause,
    Kind.DefaultClause,
    Kind.CatchClause,
  ],
  ...[Kind.LabeledStatement, Kind.ThrowStatement, Kind.TryStatement, Kind.VariableStatement, Kind.VariableDeclaration],
  ...[Kind.VariableDeclarationList, Kind.ObjectBindingPattern, Kind.ArrayBindingPattern, Kind.Parameter],
  ...[Kind.FunctionDeclaration, Kind.FunctionExpression, Kind.ArrowFunction, Kind.MethodDeclaration, Kind.Constructor],
  ...[Kind.PropertyDeclaration, Kind.SemicolonClassElement, Kind.ArrayLiteralExpression, Kind.ObjectLiteralExpression],
  ...[Kind.SpreadAssignment, Kind.SpreadElement, Kind.OmittedExpression, Kind.ComputedPropertyName, Kind.NewExpression],
  ...[Kind.ParenthesizedExpression, Kind.TypeOfExpression, Kind.VoidExpression, Kind.DeleteExpression],
  ...[Kind.PrefixUnaryExpression, Kind.PostfixUnaryExpression, Kind.BinaryExpression, Kind.ConditionalExpression],
  ...[Kind.TemplateExpression, Kind.TemplateSpan, Kind.AsExpression, Kind.SatisfiesExpression, Kind.NonNullExpression],
  Kind.TypeAssertionExpression,
]);

/** Checks a node that names no variable and no member. */
export function checkSyntax(node: ts.Node): void {
  if (replacesInstance(node)) refuse("a constructor that returns a value", node);
  else if (ts.isAccessor(node) && ts.isClassDeclaration(node.parent)) return;
  else if (ts.isRegularExpressionLiteral(node) && /\/[a-z]*[gy][a-z]*$/.test(node.text) && !isArgument(node))
    refuse("a regular expression with a position", node);
  else if (node.kind === Kind.AsyncKeyword || node.kind === Kind.AwaitKeyword) refuse("asynchronous code", node);
  else if (node.kind === Kind.AsteriskToken && !ts.isBinaryExpression(node.parent)) refuse("a generator", node);
  else if (ts.isPrivateIdentifier(node) || node.kind === Kind.AccessorKeyword) refuse("a private name", node);
  else if (node.kind === Kind.ImportKeyword || (!ts.isToken(node) && !PLAIN.has(node.kind)))
    refuse(`the syntax \`${excerpt(node)}\``, node);
}

/** A subclass would define its fields on the returned object, which may be in the state. */
function replacesInstance(node: ts.Node): boolean {
  if (!ts.isReturnStatement(node) || node.expression === undefined) return false;
  return ts.findAncestor(node, ts.isFunctionLike)?.kind === Kind.Constructor;
}

function isArgument(node: ts.Expression): boolean {
  return ts.isCallExpression(node.parent) && node.parent.arguments.includes(node);
}
