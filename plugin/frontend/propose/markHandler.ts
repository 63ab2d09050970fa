/** Writes the edit that gives a function `Ahead` and a predictor, and the edit that declares the pure functions. */
import { ts } from "ts-morph";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import { isTopLevel, type CallGraph, type FunctionWithBody } from "../ahead/callGraph.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { hasModifier, isStatic } from "../desugar/nodes.ts";
import type { AheadProject } from "../inPlace/application.ts";
import { resultOfHandler } from "../inPlace/readHandlers.ts";
import { unwrapped } from "../syntax/references.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import type { ExtractedPure } from "./extractPure.ts";
import type { CallRoutes } from "./hotCalls.ts";
import { printCode, selfOf, type PredictorCode } from "./predictorCode.ts";
import { importNames, insertAfter, insertAt, marginOf, replaceRange, styleOf } from "./sourceStyle.ts";
import { PredictorWriter, uses } from "./writePredictor.ts";

/** Tests whether the form and the type of a function allow a delay. The checks then look at its callers. */
export function mayBeHandler({ graph, aheadCalls }: AheadProject, code: FunctionWithBody): boolean {
  if (aheadCalls.some((marker) => marker === code.parent || marker.parent.parent === code)) return false;
  const isWrappable = ts.isMethodDeclaration(code) || ts.isFunctionDeclaration(code) || ts.isExpression(code);
  if (!isWrappable || hasModifier(code, ts.SyntaxKind.DefaultKeyword)) return false;
  // The library calls the callback of `forEach` at once, and relies on that.
  const receiver = receiverOf(graph, code);
  if (receiver !== undefined && /\/lib\.[\w.]+\.d\.ts$/.test(receiver.getSourceFile().fileName)) return false;
  return resultOfHandler(graph.checker, code) !== "value" || mustBecomeAsync(graph, code);
}

/** A framework awaits what a route returns, so such a callback can return a promise instead of a value. */
export function mustBecomeAsync(graph: CallGraph, code: FunctionWithBody): boolean {
  const receiver = receiverOf(graph, code);
  const isOfPackage = receiver !== undefined && !graph.isOwn(receiver) && !isOfStandardLibrary(receiver);
  return (
    isOfPackage && ts.isExpressionStatement(code.parent.parent) && resultOfHandler(graph.checker, code) === "value"
  );
}

/** Returns the declaration of the function to which a callback is passed. */
function receiverOf(graph: CallGraph, { parent }: ts.Node): ts.Node | undefined {
  return ts.isCallOrNewExpression(parent) ? graph.declarationOf(unwrapped(parent.expression)) : undefined;
}

/**
 * Returns undefined if the pure calls do not depend on what the function receives, so that it handles no message.
 *
 * @throws EditBlocker
 */
export function editsFor(
  application: AheadProject,
  handler: FunctionWithBody,
  functions: readonly ExtractedPure[],
  routes: CallRoutes,
): readonly Edit[] | undefined {
  const { graph, open } = application;
  const file = handler.getSourceFile();
  const writer = new PredictorWriter(application, handler, functions, routes);
  const body = writer.write();
  const parameters = handler.parameters.filter(({ name }) => name.getText() !== "this");
  const count = parameters.findLastIndex(({ name }) => uses(body, name)) + 1;
  const usesThis = body.includes(selfOf(handler) ?? handler);
  if (count === 0 && !(usesThis && resultOfHandler(graph.checker, handler) === "promise")) return undefined;
  const isLegacy = open.program.getCompilerOptions().experimentalDecorators === true && ts.isClassLike(handler.parent);
  const list = writer.parameters(parameters.slice(0, count), body, isLegacy);
  const head = headOf(handler, list, body, isLegacy);
  const { text, imports } = printCode(graph, handler, functions, [...head, ...body], writer.variables);
  const margin = marginOf(handler);
  const predictor = `${text.replaceAll("\n", `\n${margin}${styleOf(file).indent}`)}\n${margin}}`;
  const imported = [...imports.values()].flat();
  const files = new Set([file, ...functions.map(({ call }) => call.getSourceFile())]);
  return [
    ...[...imports].map(([specifier, names]) => importNames(file, specifier, names)),
    ...[...files].flatMap((each) => importRiven(graph, each, each === file, functions)),
    ...functions.flatMap((each) => [declare(each, imported.includes(each.name)), ...each.edits]),
    ...wrap(graph, handler, predictor),
  ];
}

function headOf(
  handler: FunctionWithBody,
  parameters: PredictorCode,
  body: PredictorCode,
  isLegacy: boolean,
): PredictorCode {
  const usesThis = body.includes(selfOf(handler) ?? handler);
  const modifier = body.some((piece) => typeof piece === "string" && /^await\b/.test(piece)) ? "async " : "";
  if (!usesThis || ts.isArrowFunction(handler)) return [`${modifier}(`, ...parameters, ") => {"];
  // A legacy decorator does not know its class.
  const owner = isLegacy ? (handler.parent as ts.ClassLikeDeclaration).name?.text : undefined;
  const self = owner === undefined ? "" : `this: ${isStatic(handler) ? "typeof " : ""}${owner}`;
  return [`${modifier}function (${self}`, self !== "" && parameters.length > 0 ? ", " : "", ...parameters, ") {"];
}

function importRiven(
  { checker }: CallGraph,
  file: ts.SourceFile,
  hasHandler: boolean,
  functions: readonly ExtractedPure[],
): readonly Edit[] {
  const hasPure = functions.some(({ call }) => call.getSourceFile() === file);
  const names = [...(hasHandler ? ["Ahead"] : []), ...(hasPure ? ["pure"] : [])].filter(
    (name) => checker.resolveName(name, file, ts.SymbolFlags.Alias, true) === undefined,
  );
  return names.length === 0 ? [] : [importNames(file, RIVEN, names)];
}

function declare({ call, declaration }: ExtractedPure, isExported: boolean): Edit {
  const file = call.getSourceFile();
  const previous = file.statements.findLast((each) => each.end <= call.pos && !isOverload(each));
  return insertAfter(file, previous, `\n${isExported ? "export " : ""}${declaration}`);
}

/** Nothing may come between the signatures of an overloaded function and its body. */
function isOverload(statement: ts.Statement): boolean {
  return ts.isFunctionDeclaration(statement) && statement.body === undefined;
}

function wrap(graph: CallGraph, handler: FunctionWithBody, predictor: string): readonly Edit[] {
  const file = handler.getSourceFile();
  const start = handler.getStart();
  const { name } = handler;
  if (ts.isClassLike(handler.parent)) return [insertAt(file, start, `@Ahead(${predictor})\n${marginOf(handler)}`)];
  if (name === undefined || ts.isExpression(handler)) {
    const modifier = mustBecomeAsync(graph, handler) ? "async " : "";
    return [insertAt(file, start, `Ahead(${predictor}, ${modifier}`), insertAt(file, handler.end, ")")];
  }
  const isMethod = ts.isMethodDeclaration(handler);
  const exported = isTopLevel(handler) && hasModifier(handler, ts.SyntaxKind.ExportKeyword) ? "export " : "";
  const target = isMethod ? `${name.getText()}:` : `${exported}const ${name.getText()} =`;
  const modifier = hasModifier(handler, ts.SyntaxKind.AsyncKeyword) ? "async " : "";
  return [
    replaceRange(file, start, name.end, `${target} Ahead(${predictor}, ${modifier}function `),
    insertAt(file, handler.end, isMethod ? ")" : `)${styleOf(file).end}`),
  ];
}
