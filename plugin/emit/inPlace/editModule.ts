/**
 * Activates `Ahead` and `pure` in a module. The edits keep every line, and the types of the author's code:
 *
 *     const isSigned = $rivenAhead.attach(pure(…), "isSigned", false, $rivenComponent());
 *
 *     @($rivenAhead.activate(Ahead, "Tally.onVote", false)(function (vote) { try { isSigned(vote); } catch {} }))
 *     onVote(vote: Vote): void { … }
 */
import MagicString from "magic-string";
import { ts } from "ts-morph";
import { isCallee, nameOf, type CallGraph } from "../../frontend/ahead/callGraph.ts";
import { isOfStandardLibrary } from "../../frontend/syntax/isOfStandardLibrary.ts";
import { hasModifier, isPath, isUnused } from "../../frontend/desugar/nodes.ts";
import { contains } from "../../frontend/syntax/contains.ts";
import { returnsPromise } from "../../frontend/inPlace/checkOperands.ts";
import type { CheckedService } from "../../frontend/inPlace/checkServices.ts";
import { importOf, type CompiledPure } from "../../frontend/inPlace/compiledPure.ts";
import { mayBePromise, type AheadHandler, type PredictorFunction } from "../../frontend/inPlace/readHandlers.ts";
import { nodesIn } from "../../frontend/syntax/walk.ts";

/** The function that returns the module's `PureComponent`. The linker appends it. */
export const COMPONENT_FUNCTION = "$rivenComponent";

export interface ModuleUses {
  readonly handlers: readonly AheadHandler[];
  readonly predictors: readonly PredictorFunction[];
  readonly functions: readonly ts.VariableDeclaration[];
  readonly compiled: readonly CompiledPure[];
  readonly services?: readonly CheckedService[];
}

export function editModule(graph: CallGraph, file: ts.SourceFile, uses: ModuleUses): { code: string; map: string } {
  const code = new MagicString(file.text);
  for (const declaration of uses.functions) {
    const isAsync = String(returnsPromise(graph.checker, declaration));
    wrap(
      code,
      declaration.initializer as ts.Node,
      "$rivenAhead.attach(",
      `, "${nameOf(declaration)}", ${isAsync}, ${COMPONENT_FUNCTION}())`,
    );
  }
  for (const { marker, name, returnsPromise } of uses.handlers) {
    if (ts.isDecorator(marker.parent)) wrap(code, marker, "(", ")");
    wrap(code, marker.expression, "$rivenAhead.activate(", `, ${JSON.stringify(name)}, ${String(returnsPromise)})`);
  }
  for (const { name, option, predictors } of uses.services ?? []) {
    const methods = JSON.stringify(predictors.map(({ method }) => method));
    wrap(code, option, "$rivenAhead.activateService(", `, ${JSON.stringify(name)}, ${methods})`);
  }
  for (const predictor of uses.predictors) editPredictor(graph, predictor, code);
  const imports = uses.compiled.map((pure, index) => {
    const { statement, value } = importOf(pure, index);
    return `${statement}$rivenAhead.attach(${value}, "${pure.name}", ${String(pure.isAsync)}, ${COMPONENT_FUNCTION}());`;
  });
  // The author's imports keep their order, and precede those of their packages here.
  const leading = file.statements.findIndex((statement) => !ts.isImportDeclaration(statement));
  code.prependRight(
    file.statements.at(leading)?.getStart() ?? 0,
    `import * as $rivenAhead from "riven/ahead";${imports.join("")}`,
  );
  const source = file.fileName.replace(/.*\//, "");
  return {
    code: code.toString(),
    map: code.generateMap({ source, includeContent: true, hires: "boundary" }).toString(),
  };
}

/** Edits outer nodes first, so that the texts nest. */
function wrap(code: MagicString, node: ts.Node, before: string, after: string): void {
  code.appendRight(node.getStart(), before).prependLeft(node.end, after);
}

/** A pure call throws until its result is known. These edits let the predictor go on to its other calls. */
function editPredictor(graph: CallGraph, predictor: PredictorFunction, code: MagicString): void {
  const { body } = predictor;
  const nodes = nodesIn(body);
  const edits = nodes.flatMap((node) => editsOf(graph, node, predictor));
  if (edits.some(({ before }) => before.includes("$prediction"))) {
    const declaration = "const $prediction = $rivenAhead.prediction();";
    if (ts.isBlock(body)) code.appendLeft(body.getStart() + 1, declaration);
    else wrap(code, body, `{ ${declaration} return `, "; }");
  }
  for (const { node, before, after } of edits) wrap(code, node, before, after);
}

interface Wrapping {
  readonly node: ts.Node;
  readonly before: string;
  readonly after: string;
}

function editsOf(graph: CallGraph, node: ts.Node, predictor: PredictorFunction): readonly Wrapping[] {
  if (isSkippable(graph, node)) return [{ node, before: "try { ", after: " } catch {}" }];
  if (!ts.isCallExpression(node) || ts.isOptionalChain(node)) return [];
  const { checker } = graph;
  const edits: Wrapping[] = [];
  if (mayBePromise(checker, node)) edits.push({ node, before: "$prediction.track(", after: ")" });
  const callee = node.expression;
  const declaration = graph.declarationOf(callee);
  const isOfLibrary = declaration !== undefined && isOfStandardLibrary(declaration);
  const mayRunLater =
    ts.findAncestor(node, isCallee) !== predictor || hasModifier(predictor, ts.SyntaxKind.AsyncKeyword);
  const receiver = ts.isPropertyAccessExpression(callee) ? callee.expression : undefined;
  const canBind = !isOfLibrary && isPath(callee) && !narrows(checker, node);
  if (mayRunLater && canBind)
    edits.push({
      node: callee,
      before: "$prediction.bind(",
      after: receiver === undefined ? ")" : `, ${pathText(receiver)})`,
    });
  const isDropped = isUnused(node) || node === predictor.body;
  const [callback] = node.arguments;
  const isCallback = callback !== undefined && checker.getTypeAtLocation(callback).getCallSignatures().length > 0;
  if (isOfLibrary && isDropped && isCallback)
    edits.push({ node: callback, before: "$prediction.proceed(", after: ")" });
  return edits;
}

/** Tests for a statement on which no later one depends: a dropped call, a block, or an iteration of a loop. */
function isSkippable({ checker }: CallGraph, node: ts.Node): boolean {
  if (!contains(node, ts.isCallExpression)) return false;
  const { parent } = node;
  if (ts.isIterationStatement(parent, false)) return parent.statement === node;
  if (ts.isBlock(node)) return ts.isBlock(parent);
  if (!ts.isExpressionStatement(node)) return false;
  const { expression } = node;
  const isAssignment =
    ts.isBinaryExpression(expression) && expression.operatorToken.kind >= ts.SyntaxKind.FirstAssignment;
  return !isAssignment && !(ts.isCallExpression(expression) && narrows(checker, expression));
}

/** TypeScript narrows by an assertion or a `never` only if it is called by its name, and not inside a `try`. */
function narrows(checker: ts.TypeChecker, call: ts.CallExpression): boolean {
  const signature = checker.getResolvedSignature(call);
  if (signature === undefined) return false;
  return (
    checker.getTypePredicateOfSignature(signature) !== undefined ||
    (signature.getReturnType().flags & ts.TypeFlags.Never) !== 0
  );
}

/** Prints a path on one line. */
function pathText(node: ts.Node): string {
  return ts.isPropertyAccessExpression(node) ? `${pathText(node.expression)}.${node.name.text}` : node.getText();
}
