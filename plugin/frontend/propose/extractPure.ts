/**
 * Turns a call into the call of a new `pure` function. The callee stays as it is, and the operands are the largest parts
 * of the call that are plain data and depend on local variables or on `this`:
 *
 *     verifyVote(vote)                            const pureVerifyVote = pure(verifyVote);
 *     Key.from(this.key).verify(hash(vote))       const pureVerify = pure((key: string, hash: Buffer) => Key.from(key).verify(hash));
 *     this.wallet.verify(vote)                    refused, because a worker cannot get the wallet
 */
import { ts } from "ts-morph";
import { withLineFeeds } from "../../loader/lines.ts";
import type { Edit } from "../../diagnostics/diagnostic.ts";
import { functionOf, isCallee, isTopLevel, type CallGraph } from "../ahead/callGraph.ts";
import { isInside } from "../ahead/copyCode.ts";
import { isAccess, isThisOrSuper } from "../desugar/nodes.ts";
import { contains } from "../syntax/contains.ts";
import type { AheadProject } from "../inPlace/application.ts";
import { findUncopyable } from "../inPlace/checkOperands.ts";
import { callOf, isAssigned, isReference } from "../syntax/references.ts";
import { calledName, ownerOf } from "./hotCalls.ts";
import { EditBlocker } from "./editBlocker.ts";
import { freshName, marginOf, replaceRange, specifierFrom, styleOf } from "./sourceStyle.ts";

export interface ExtractedPure {
  readonly call: ts.CallExpression;
  readonly name: string;
  readonly operands: readonly ts.Node[];
  /** The statement that declares it. */
  readonly declaration: string;
  /** The edits inside the calling function. */
  readonly edits: readonly Edit[];
}

const LINE_WIDTH = 100;

/** @throws EditBlocker */
export function extractPure(
  application: AheadProject,
  hot: ts.CallExpression,
  taken: readonly string[],
): ExtractedPure {
  const { graph } = application;
  const call = withPlainResult(graph.checker, hot);
  const file = call.getSourceFile();
  const { end, indent } = styleOf(file);
  const called = calledName(call).replace(/^[#_]/, "") || "call";
  const name = freshName(
    `pure${called.charAt(0).toUpperCase()}${called.slice(1)}`,
    (word) => taken.includes(word) || file.text.includes(word),
  );
  if (canBeWrapped(graph, call)) {
    const declaration = `const ${name} = pure(${call.expression.getText()})${end}`;
    const edits = [replaceRange(file, call.expression.getStart(), call.expression.end, name)];
    return { call, name, operands: call.arguments, declaration, edits };
  }
  const body = new FunctionBody(application, call);
  const copy = withLineFeeds(body.textOf(call, false));
  const text = onOneLine(copy) ?? copy.replaceAll(`\n${marginOf(call)}`, `\n${indent}`);
  const operands = [...body.operands.values()].map(({ node }) => node);
  const parameters = [...body.operands.values()].map(({ name, node }) => `${name}: ${typeText(graph.checker, node)}`);
  const head = `const ${name} = pure((${parameters.join(", ")}) =>`;
  const fits = head.length + text.length < LINE_WIDTH && !text.includes("\n");
  const edits = [
    ...body.moved.map((statement) => replaceRange(file, statement.pos, statement.end, "")),
    replaceRange(file, call.getStart(), call.end, `${name}(${operands.map((node) => node.getText()).join(", ")})`),
  ];
  return { call, name, operands, declaration: `${head}${fits ? " " : `\n${indent}`}${text})${end}`, edits };
}

/** A call may have been broken into lines for its operands. A comment, a template or a block needs its own lines. */
function onOneLine(text: string): string | undefined {
  const line = text.replace(/(?<=[([])\n\s*|,?\n\s*(?=[)\]])|\n\s*(?=\.\w)/g, "").replace(/\n\s*/g, " ");
  return line.length > LINE_WIDTH || /[/`{\\]/.test(text) ? undefined : line;
}

/** Extends `Key.from(bytes)` to `Key.from(bytes).verify(vote)`. */
function withPlainResult(checker: ts.TypeChecker, call: ts.CallExpression): ts.CallExpression {
  const type = checker.getTypeAtLocation(call);
  const uncopyable = findUncopyable(checker, checker.getAwaitedType(type) ?? type, false);
  if (uncopyable === undefined) return call;
  const next = ts.isPropertyAccessExpression(call.parent) ? callOf(call.parent) : undefined;
  if (next !== undefined && ts.isCallExpression(next)) return withPlainResult(checker, next);
  throw new EditBlocker(`its result holds a \`${checker.typeToString(uncopyable)}\`, which is not plain data`);
}

/** Tests whether `pure(callee)` has the callee's type, and can precede the caller. */
function canBeWrapped(graph: CallGraph, call: ts.CallExpression): boolean {
  const { checker } = graph;
  const callee = ts.isIdentifier(call.expression) ? graph.declarationOf(call.expression) : undefined;
  const [signature, overload] = checker.getTypeAtLocation(call.expression).getCallSignatures();
  if (callee === undefined || !isTopLevel(callee) || functionOf(callee) === undefined) return false;
  const isLater = callee.getSourceFile() === call.getSourceFile() && callee.end > call.pos;
  const isFixed = ts.isFunctionDeclaration(callee) || (!isLater && graph.writesOf(callee).length === 0);
  const isSimple = overload === undefined && signature?.typeParameters === undefined;
  return isFixed && isSimple && call.arguments.every((argument) => isPlain(checker, argument));
}

function isPlain(checker: ts.TypeChecker, node: ts.Node): boolean {
  const type = checker.getTypeAtLocation(node);
  // The type of `this` is a type parameter.
  return findUncopyable(checker, checker.getBaseConstraintOfType(type) ?? type, true) === undefined;
}

/** Copies a call, with parameters in place of its operands. */
class FunctionBody {
  /** By their text, in the order of evaluation. */
  readonly operands = new Map<string, { readonly name: string; readonly node: ts.Node }>();
  /** The declarations whose values have become a part of the body. */
  readonly moved: ts.Node[] = [];

  constructor(
    private readonly application: AheadProject,
    private readonly call: ts.CallExpression,
  ) {}

  /** @param isLazy True if the code may not run, so that the caller must not evaluate its parts in advance. */
  textOf(node: ts.Node, isLazy: boolean): string {
    if (!contains(node, (part) => this.#isLocal(part))) return node.getText();
    if (isAssigned(node) || ts.isAwaitExpression(node)) throw new EditBlocker("it assigns or awaits something");
    if (ts.isShorthandPropertyAssignment(node)) {
      const value = this.textOf(node.name, isLazy);
      return value === node.name.text ? value : `${node.name.text}: ${value}`;
    }
    if (this.#isOperand(node, isLazy)) return this.#parameterFor(node);
    if (this.#isLocal(node)) return this.#inlined(node, isLazy);
    const mayBeSkipped = isLazy || isCallee(node) || isConditional(node);
    const { text } = node.getSourceFile();
    let [copy, end] = ["", node.getStart()];
    node.forEachChild((child) => {
      copy += text.slice(end, child.getStart()) + this.textOf(child, mayBeSkipped);
      end = child.end;
    });
    return copy + text.slice(end, node.end);
  }

  /** Tests for a value that the top of the module lacks, or that changes. */
  #isLocal(node: ts.Node): boolean {
    const { graph } = this.application;
    if (isThisOrSuper(node)) return true;
    const declaration = ts.isIdentifier(node) && isReference(node) ? graph.declarationOf(node) : undefined;
    if (declaration === undefined || !graph.isOwn(declaration) || isInside(declaration, this.call)) return false;
    return ownerOf(declaration) !== undefined || graph.writesOf(declaration).length > 0;
  }

  #isOperand(node: ts.Node, isLazy: boolean): boolean {
    const isValue = ts.isExpression(node) && !ts.isSpreadElement(node) && callOf(node) === undefined;
    const isEarly = !isLazy || this.#isLocal(node);
    if (node === this.call) return false;
    return isValue && isEarly && isPlain(this.application.graph.checker, node);
  }

  #parameterFor(node: ts.Node): string {
    const key = contains(node, ts.isCallOrNewExpression) ? String(node.pos) : node.getText();
    const known = this.operands.get(key);
    if (known !== undefined) return known.name;
    const { checker } = this.application.graph;
    const isTaken = (word: string): boolean =>
      [...this.operands.values()].some(({ name }) => name === word) ||
      checker.resolveName(word, node.getSourceFile(), ts.SymbolFlags.Value, true) !== undefined;
    const name = freshName(wordFor(node), isTaken);
    this.operands.set(key, { name, node });
    return name;
  }

  /** Moves the value of `const key = Key.from(bytes)` into the body, if nothing else uses the constant. */
  #inlined(use: ts.Node, isLazy: boolean): string {
    const { graph, usesOf } = this.application;
    const variable = ts.isIdentifier(use) ? graph.declarationOf(use) : undefined;
    const value = variable && ts.isVariableDeclaration(variable) ? variable.initializer : undefined;
    const list = value?.parent.parent as ts.VariableDeclarationList | undefined;
    const isNear = list?.parent.parent === ts.findAncestor(this.call, ts.isBlock) && list?.declarations.length === 1;
    const isOnlyUse = value !== undefined && usesOf(value.parent).length === 1;
    if (!isOnlyUse || isLazy || !isNear)
      throw new EditBlocker(`it needs \`${use.getText()}\`, which is not plain data`);
    this.moved.push(list.parent);
    const text = this.textOf(value, false);
    return ts.isLeftHandSideExpression(value) ? text : `(${text})`;
  }
}

function isConditional(node: ts.Node): boolean {
  const { AmpersandAmpersandToken, BarBarToken, QuestionQuestionToken } = ts.SyntaxKind;
  const operator = ts.isBinaryExpression(node) ? node.operatorToken.kind : undefined;
  const isLogical = [AmpersandAmpersandToken, BarBarToken, QuestionQuestionToken].some((kind) => kind === operator);
  return isLogical || ts.isConditionalExpression(node) || ts.isOptionalChain(node);
}

/** Returns `signature` for `Buffer.from(this.signature, "hex")`. */
function wordFor(node: ts.Node): string {
  if (ts.isIdentifier(node)) return node.text;
  const word = ts.isPropertyAccessExpression(node) ? node.name.text.replace("#", "") : "value";
  if (ts.isCallOrNewExpression(node)) return wordFor(node.arguments?.[0] ?? node.expression);
  if (isAccess(node) && !ts.isPropertyAccessExpression(node)) return wordFor(node.expression);
  const scanner = ts.createScanner(ts.ScriptTarget.Latest, true, undefined, word);
  scanner.scan();
  return scanner.isReservedWord() ? "value" : word;
}

function typeText(checker: ts.TypeChecker, node: ts.Node): string {
  const file = node.getSourceFile();
  const type = checker.getTypeAtLocation(node);
  const flags: ts.TypeFormatFlags = ts.TypeFormatFlags.NoTruncation | ts.TypeFormatFlags.UseFullyQualifiedType;
  const text = checker.typeToString(type.isUnion() ? type : checker.getBaseTypeOfLiteralType(type), file, flags);
  // Before TypeScript 5.7, which the project may use, buffers had no type parameter.
  const buffers = file.text.includes("<ArrayBuffer>")
    ? /<ArrayBufferLike>/g
    : /(?<=Array|Buffer)<ArrayBuffer(?:Like)?>/g;
  return text
    .replace(buffers, "")
    .replace(/import\("(\/[^"]*)"[^)]*\)/g, (_, path: string) => `import("${specifierFrom(file, path)}")`);
}
