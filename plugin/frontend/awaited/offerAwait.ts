/** Writes the edits that make a caller wait for a promise. */
import { posix } from "node:path";
import { ts } from "ts-morph";
import type { Edit, Fix } from "../../diagnostics/diagnostic.ts";
import { emitsCommonJs } from "../config/compilerOptions.ts";
import { hasModifier, isAccess } from "../desugar/nodes.ts";
import type { OpenProject } from "../project/project.ts";
import { globalType } from "../syntax/declarationOf.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { spanOf } from "../syntax/source/spanOf.ts";

/**
 * A function may become `async` if it already returns a promise. For a callback, only the author knows whether its
 * caller needs it to finish at once, as `filter` and `forEach` do.
 */
export function offerAwait(open: OpenProject, checker: ts.TypeChecker, node: ts.Expression): readonly Fix[] {
  const awaited = addAwait(open, node);
  const owner = ts.findAncestor(node.parent, (outer) => ts.isFunctionLike(outer) || ts.isClassLike(outer));
  if (ts.findAncestor(node, (outer) => (outer === owner ? "quit" : ts.isParameter(outer)))) return [];
  const canWait = owner === undefined ? isModule(open, node) : hasModifier(owner, ts.SyntaxKind.AsyncKeyword);
  if (canWait) return [{ title: "Add `await`", edits: awaited }];
  const first = owner && placeOfAsync(owner);
  if (owner === undefined || first === undefined || !ts.isFunctionLike(owner)) return [];
  const fix = { title: "Add `async` and `await`", edits: [wrap(open, first, "async "), ...awaited] };
  if (owner.type !== undefined)
    return checker.getTypeFromTypeNode(owner.type).getSymbol() === globalType("Promise", checker) ? [fix] : [];
  return isHandler(checker, owner) ? [{ ...fix, addsAssumption: true }] : [];
}

function addAwait(open: OpenProject, node: ts.Expression): readonly Edit[] {
  const { parent } = node;
  if (ts.isShorthandPropertyAssignment(parent)) return [wrap(open, node, `${node.getText()}: await `)];
  const isOperand = (isAccess(parent) || ts.isCallOrNewExpression(parent)) && parent.expression === node;
  const isBase = ts.isBinaryExpression(parent) && parent.operatorToken.kind === ts.SyntaxKind.AsteriskAsteriskToken;
  const needsParentheses = isOperand || isBase || ts.isNonNullExpression(parent);
  if (!needsParentheses) return [wrap(open, node.getFirstToken() ?? node, "await ")];
  // After a line without a semicolon, the parenthesis would call that line's value.
  const statement = ts.findAncestor(node, ts.isExpressionStatement);
  const isFirst = statement?.getStart() === node.getStart() && !statement.getText().endsWith(";");
  const separator = isFirst && "statements" in statement.parent ? ";" : "";
  return [wrap(open, node, `${separator}(await `, ")")];
}

/** Replaces the node, because two fixes that insert `async` at one place would not be seen to overlap. */
function wrap({ root }: OpenProject, node: ts.Node, before: string, after = ""): Edit {
  return { span: spanOf(node, root), newText: before + node.getText() + after };
}

function placeOfAsync(owner: ts.Node): ts.Node | undefined {
  if ("asteriskToken" in owner && owner.asteriskToken !== undefined) return undefined;
  if (ts.isMethodDeclaration(owner)) return owner.name;
  if (ts.isArrowFunction(owner)) return owner.getFirstToken();
  return owner.getChildren().find(({ kind }) => kind === ts.SyntaxKind.FunctionKeyword);
}

/** Tests for a callback that Node or a package gets, and whose result is not declared to be a value. */
function isHandler(checker: ts.TypeChecker, owner: ts.SignatureDeclaration): boolean {
  const isCallback = ts.isArrowFunction(owner) || ts.isFunctionExpression(owner);
  const [signature] = (isCallback && checker.getContextualType(owner)?.getNonNullableType().getCallSignatures()) || [];
  const file = signature?.declaration?.getSourceFile();
  if (signature === undefined || file?.isDeclarationFile !== true) return false;
  const isOfLanguage = isOfStandardLibrary(file) && !file.fileName.includes("/@types/node/");
  const { Void, Any, Unknown } = ts.TypeFlags;
  return !isOfLanguage && (signature.getReturnType().flags & (Void | Any | Unknown)) !== 0;
}

function isModule({ program }: OpenProject, node: ts.Node): boolean {
  const { fileName } = node.getSourceFile();
  if (ts.findAncestor(node, ts.isModuleBlock) !== undefined || /\.c[jt]s$/.test(fileName)) return false;
  return /\.m[jt]s$/.test(fileName) || !emitsCommonJs(program.getCompilerOptions(), posix.dirname(fileName));
}
