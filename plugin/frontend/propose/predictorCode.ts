/** Moves code from a handler and its helpers into a predictor, where its variables may need other names, or imports. */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { withLineFeeds } from "../../loader/lines.ts";
import { cached } from "../../model/lookUp.ts";
import { nameOf, type CallGraph, type FunctionWithBody } from "../ahead/callGraph.ts";
import { isInside } from "../ahead/copyCode.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isNonPublic, thisContainer } from "../desugar/nodes.ts";
import { isReference, referencedSymbol } from "../syntax/references.ts";
import type { ExtractedPure } from "./extractPure.ts";
import { EditBlocker } from "./editBlocker.ts";
import { freshName, marginOf, specifierFrom, styleOf } from "./sourceStyle.ts";

/**
 * Text with references. A declaration stands for its variable, a function or a field for its `this`, and a call for the
 * pure function that replaces it.
 */
export type PredictorCode = readonly (string | ts.Node)[];

/** Returns undefined if the handler has no access to something that the code uses. */
export function copyWithReferences(
  graph: CallGraph,
  handler: ts.Node,
  functions: readonly ExtractedPure[],
  code: ts.Node,
): PredictorCode | undefined {
  const { text } = code.getSourceFile();
  const margin = `\n${marginOf(code)}`;
  const between = (start: number, end: number): string =>
    withLineFeeds(text.slice(start, end)).replaceAll(margin, "\n");
  const inaccessible: ts.Node[] = [];
  const copy = (node: ts.Node): PredictorCode => {
    const operands = functions.find(({ call }) => call === node)?.operands;
    if (operands !== undefined)
      return [node, "(", ...operands.flatMap((operand, i) => [i === 0 ? "" : ", ", ...copy(operand)]), ")"];
    if (node.kind === ts.SyntaxKind.SuperKeyword) inaccessible.push(node);
    if (node.kind === ts.SyntaxKind.ThisKeyword) {
      const owner = thisContainer(node);
      return [owner === undefined || isInside(owner, code) ? "this" : owner];
    }
    if (ts.isIdentifier(node)) return isReference(node) ? referenceTo(graph, node) : [node.text];
    if (ts.isPropertyAccessExpression(node) && isHiddenFrom(graph, node, handler)) {
      if (ts.isPrivateIdentifier(node.name)) inaccessible.push(node);
      const { quote } = styleOf(handler.getSourceFile());
      return [...copy(node.expression), `${node.questionDotToken ? "?." : ""}[${quote}${node.name.text}${quote}]`];
    }
    const pieces: (string | ts.Node)[] = [];
    let end = node.getStart();
    node.forEachChild((child) => {
      pieces.push(between(end, child.getStart()), ...copy(child));
      end = child.end;
    });
    return [...pieces, between(end, node.end)];
  };
  const pieces = copy(code);
  return inaccessible.length === 0 ? pieces : undefined;
}

function referenceTo({ checker }: CallGraph, name: ts.Identifier): PredictorCode {
  const { parent } = name;
  const [declaration] = ts.isParameter(parent) && parent.name === name ? [parent] : declarationsOf(checker, name);
  if (declaration === undefined || isOfStandardLibrary(declaration)) return [name.text];
  const isShorthand = ts.isBindingElement(parent)
    ? ts.isObjectBindingPattern(parent.parent) && parent.getFirstToken() === name
    : ts.isShorthandPropertyAssignment(parent);
  return isShorthand ? [`${name.text}${SHORTHAND}`, declaration] : [declaration];
}

function declarationsOf(checker: ts.TypeChecker, name: ts.Identifier): readonly ts.Node[] {
  return referencedSymbol(name, checker)?.declarations ?? [];
}

/** Follows the key in `{ vote }`, which is only printed if the variable has got another name. */
const SHORTHAND = "\0";

/** TypeScript lets any code read a private member in brackets. */
function isHiddenFrom(graph: CallGraph, access: ts.PropertyAccessExpression, handler: ts.Node): boolean {
  const member = graph.declarationOf(access);
  if (member === undefined) return false;
  const isHidden = ts.isPrivateIdentifier(access.name) || isNonPublic(member);
  return isHidden && !isInside(handler, ts.findAncestor(member, ts.isClassLike) ?? member);
}

export interface PrintedCode {
  readonly text: string;
  /** The names that the handler's module must import, by specifier. */
  readonly imports: ReadonlyMap<string, readonly string[]>;
}

/**
 * @param variables The declarations that the code itself has.
 * @throws EditBlocker if the code uses a variable that the predictor cannot get.
 */
export function printCode(
  graph: CallGraph,
  handler: FunctionWithBody,
  functions: readonly ExtractedPure[],
  code: PredictorCode,
  variables: ReadonlySet<ts.Node>,
): PrintedCode {
  const { checker } = graph;
  const file = handler.getSourceFile();
  const imports = new Map<string, string[]>();
  const names = new Map<ts.Node, string>([[selfOf(handler) ?? handler, "this"]]);
  const references = new Set(code.filter((piece) => typeof piece !== "string").filter((piece) => !names.has(piece)));
  for (const node of references) {
    if (variables.has(node)) continue;
    const name = functions.find(({ call }) => call === node)?.name ?? nameOf(node);
    names.set(node, name);
    const meaning: ts.SymbolFlags = ts.SymbolFlags.Value | ts.SymbolFlags.Type | ts.SymbolFlags.Alias;
    const visible = checker.resolveName(name, handler.parent, meaning, false)?.declarations ?? [];
    const isVisible = ts.isCallExpression(node)
      ? node.getSourceFile() === file
      : visible.some((other) => other === node || isSameImport(graph, other, node));
    if (isVisible) continue;
    const source = visible.length === 0 ? sourceOf(node, file) : undefined;
    if (source === undefined) throw new EditBlocker(`its operands come from \`${name}\`, which a predictor cannot get`);
    cached(imports, source.specifier, () => []).push(source.text ?? name);
  }
  for (const node of references)
    if (variables.has(node))
      names.set(
        node,
        freshName(nameOf(node), (name) => [...names.values()].includes(name)),
      );
  const text = code
    .map((piece) => (typeof piece === "string" ? piece : names.get(piece)))
    .join("")
    .replace(/([\w$]+)\0\1(?![\w$])/g, "$1")
    .replaceAll(SHORTHAND, ": ");
  return { text, imports };
}

/** Returns the reference for the `this` of a handler. */
export function selfOf(handler: FunctionWithBody): ts.Node | undefined {
  return thisContainer(handler.body);
}

function isSameImport(graph: CallGraph, first: ts.Declaration, second: ts.Node): boolean {
  const [a, b] = [first, second].map((node) => {
    const name = ts.getNameOfDeclaration(node as ts.Declaration);
    return name && graph.declarationOf(name);
  });
  return a !== undefined && a === b;
}

/** Returns the module from which `file` can import a name of another module, and the text in the braces. */
function sourceOf(
  node: ts.Node,
  file: ts.SourceFile,
): { readonly specifier: string; readonly text?: string } | undefined {
  const { fileName } = node.getSourceFile();
  if (ts.isImportSpecifier(node)) {
    const { text } = node.parent.parent.parent.moduleSpecifier as ts.StringLiteral;
    const relative = posix.relative(posix.dirname(file.fileName), posix.join(posix.dirname(fileName), text));
    const specifier = text.startsWith(".") ? relative.replace(/^(?!\.\.\/)/, "./") : text;
    return { specifier, text: `${node.parent.parent.phaseModifier === undefined ? "" : "type "}${node.getText()}` };
  }
  const isExported =
    ts.isCallExpression(node) || (ts.getCombinedModifierFlags(node as ts.Declaration) & ts.ModifierFlags.Export) !== 0;
  return isExported ? { specifier: specifierFrom(file, fileName) } : undefined;
}
