/**
 * Writes the predictor of a handler: the part of its code that leads to some pure calls. It calls a helper that only
 * reads, and inlines any other:
 *
 *     onBlock(bytes) {                                function (bytes) {
 *       const block = decode(bytes);                    const block = decode(bytes);
 *       this.received++;                                for (const vote of block.votes) {
 *       block.votes.forEach((v) => this.count(v));        pureVerify(this.keys[vote.voter], vote);
 *     }                                                 }
 *     count(vote) { if (verify(this.keys[…], vote)) … } }
 *
 * Unlike the predictors of a front, which suggestPredictors.ts writes, it may use the state. It may be wrong, because the
 * compiler checks the result, and a wrong prediction only costs time.
 */
import { ts } from "ts-morph";
import { isError } from "../../diagnostics/diagnostic.ts";
import { memoise } from "../../model/term.ts";
import { isCallee, type FunctionWithBody } from "../ahead/callGraph.ts";
import { isInside } from "../ahead/copyCode.ts";
import { leaves } from "../ahead/suggestPredictors.ts";
import { isAssignment, isPath } from "../desugar/nodes.ts";
import { contains } from "../syntax/contains.ts";
import type { AheadProject } from "../inPlace/application.ts";
import { checkPredictor } from "../inPlace/checkPredictor.ts";
import { boundNames, isAssigned, isReference, unwrapped } from "../syntax/references.ts";
import { childrenOf, nodesIn } from "../syntax/walk.ts";
import type { ExtractedPure } from "./extractPure.ts";
import { ownerOf, type CallRoutes } from "./hotCalls.ts";
import { EditBlocker } from "./editBlocker.ts";
import { copyWithReferences, type PredictorCode } from "./predictorCode.ts";
import { styleOf, type SourceStyle } from "./sourceStyle.ts";
import { hasTrait } from "../../../decorators/builtIns.ts";
import { builtInNameOf } from "../syntax/builtInName.ts";

/** Each method returns statements, or nothing if they would make no pure call. */
export class PredictorWriter {
  /** The variables that the written code declares. */
  readonly variables = new Set<ts.Node>();
  readonly #style: SourceStyle;
  readonly #entered: ts.Node[] = [];
  #loops = 0;

  constructor(
    private readonly application: AheadProject,
    private readonly handler: FunctionWithBody,
    private readonly functions: readonly ExtractedPure[],
    private readonly routes: CallRoutes,
  ) {
    this.#style = styleOf(handler.getSourceFile());
  }

  /** @throws EditBlocker */
  write(): PredictorCode {
    return this.#slice(this.handler.body);
  }

  /** Copies the parameters of the handler. A legacy decorator cannot infer their types. */
  parameters(declarations: readonly ts.ParameterDeclaration[], body: PredictorCode, areTyped: boolean): PredictorCode {
    return declarations.flatMap((parameter, i) => {
      const { dotDotDotToken, name, questionToken, type, initializer } = parameter;
      return [
        `${i === 0 ? "" : ", "}${dotDotDotToken === undefined ? "" : "..."}`,
        ...(uses(body, name)
          ? this.#copy(name)
          : [`_${ts.isIdentifier(name) ? name.text.replace(/^_/, "") : String(i)}`]),
        ...(areTyped && type ? [questionToken === undefined ? ": " : "?: ", ...this.#copy(type)] : []),
        ...(initializer === undefined ? [] : [" = ", ...this.#copy(initializer)]),
      ];
    });
  }

  #slice(node: ts.Node | undefined): PredictorCode {
    if (node === undefined || !this.#leadsOn(node)) return [];
    if (ts.isBlock(node) || ts.isCaseOrDefaultClause(node)) return this.#statements(node.statements);
    if (ts.isIfStatement(node)) return this.#branch(node.expression, node.thenStatement, node.elseStatement);
    if (ts.isConditionalExpression(node)) return this.#branch(node.condition, node.whenTrue, node.whenFalse);
    if (ts.isSwitchStatement(node)) return this.#cases(node);
    if (ts.isIterationStatement(node, false) && this.#leadsOn(node.statement)) return this.#loop(node);
    return ts.isCallExpression(node) ? this.#call(node) : this.#children(node);
  }

  #children(node: ts.Node): PredictorCode {
    return childrenOf(node).flatMap((child) => this.#slice(child));
  }

  /** Goes backwards, because the later statements decide which of the earlier ones are needed. */
  #statements(statements: readonly ts.Statement[]): PredictorCode {
    let code: PredictorCode = [];
    for (const statement of statements.toReversed()) {
      const definitions = this.#definitionsIn(statement).filter(({ name }) => uses(code, name));
      for (const { name, value } of definitions.toReversed())
        code = [...this.#define(name, this.#copy(value)), ...code];
      if (definitions.length === 0) code = [...this.#slice(statement), ...this.#exit(statement, code), ...code];
    }
    return code;
  }

  /** Lists the variables that get their only value in a statement, as in `try { vote = decode(bytes); } catch { … }`. */
  #definitionsIn(statement: ts.Statement): readonly { readonly name: ts.BindingName; readonly value: ts.Node }[] {
    const { graph } = this.application;
    const assignments = (name: ts.Node): number =>
      graph.writesOf(name.parent as ts.Declaration).filter(isAssigned).length;
    if (ts.isTryStatement(statement) && !this.#leadsOn(statement))
      return statement.tryBlock.statements.flatMap((inner) => this.#definitionsIn(inner));
    if (ts.isVariableStatement(statement))
      return statement.declarationList.declarations.flatMap(({ name, initializer: value }) =>
        value === undefined || boundNames(name).some((bound) => assignments(bound) > 0) ? [] : [{ name, value }],
      );
    if (!ts.isExpressionStatement(statement) || !isAssignment(statement.expression)) return [];
    const { left, right } = statement.expression;
    const variable = ts.isIdentifier(left) ? graph.declarationOf(left) : undefined;
    const isUnset = variable && ts.isVariableDeclaration(variable) && variable.initializer === undefined;
    const isOnly = isUnset && ownerOf(variable) === ownerOf(left) && assignments(variable.name) === 1;
    return isOnly ? [{ name: variable.name, value: right }] : [];
  }

  #define(name: ts.BindingName, value: PredictorCode): PredictorCode {
    return this.#line(["const ", ...this.#copy(name), " = ", ...value]);
  }

  /** Keeps `if (key === undefined) return;`, without which the later code would not type-check. */
  #exit(statement: ts.Statement, later: PredictorCode): PredictorCode {
    if (!ts.isIfStatement(statement) || statement.elseStatement !== undefined) return [];
    if (later.length === 0 || !leaves(statement.thenStatement)) return [];
    const { checker } = this.application.graph;
    const test = this.#readable(statement.expression);
    const words = later.flatMap((piece) => (typeof piece === "string" ? piece.split(/[^\w$]+/) : []));
    const mayNarrow = (node: ts.Node): boolean => {
      const isUsed = ts.isIdentifier(node) && (isReference(node) || words.includes(node.text));
      const symbol = isUsed ? checker.getSymbolAtLocation(node) : undefined;
      const type = symbol && checker.getTypeOfSymbol(symbol);
      return type?.isUnion() === true && (type.flags & ts.TypeFlags.Boolean) === 0;
    };
    const isRelated = test?.every((piece) => typeof piece === "string" || later.includes(piece) || !ownerOf(piece));
    if (test === undefined || !isRelated || !contains(statement.expression, mayNarrow)) return [];
    return this.#line(["if (", ...test, this.#loops === 0 ? ") return" : ") continue"]);
  }

  #branch(condition: ts.Expression, ifTrue: ts.Node, ifFalse: ts.Node | undefined): PredictorCode {
    const [first, second] = [this.#slice(ifTrue), this.#slice(ifFalse)];
    const test = this.#optional(condition);
    if (test === undefined) return [...this.#slice(condition), ...first, ...second];
    return [...this.#block(["if (", ...test, ")"], first), ...this.#block(["if (!(", ...test, "))"], second)];
  }

  #cases({ expression, caseBlock: { clauses } }: ts.SwitchStatement): PredictorCode {
    const tested = this.#optional(expression);
    return clauses.flatMap((clause, i) => {
      const isAlone = ts.isCaseClause(clause) && clauses[i - 1]?.statements.length !== 0;
      const label = isAlone ? this.#optional(clause.expression) : undefined;
      const body = this.#slice(clause);
      return tested && label ? this.#block(["if (", ...tested, " === ", ...label, ")"], body) : body;
    });
  }

  #loop(loop: ts.IterationStatement): PredictorCode {
    const head = this.#headOf(loop);
    return head === undefined ? this.#slice(loop.statement) : this.#block(head, this.#iteration(loop.statement));
  }

  /** Only its body ends a loop without a list or a counter, so the predictor makes the first iteration of that. */
  #headOf(loop: ts.IterationStatement): PredictorCode | undefined {
    if (ts.isForOfStatement(loop))
      return ["for (", ...this.#copy(loop.initializer), " of ", ...this.#copy(loop.expression), ")"];
    if (!ts.isForStatement(loop) || loop.condition === undefined || loop.incrementor === undefined) return undefined;
    const start = loop.initializer === undefined ? [] : this.#copy(loop.initializer);
    return ["for (", ...start, "; ", ...this.#copy(loop.condition), "; ", ...this.#copy(loop.incrementor), ")"];
  }

  #iteration(body: ts.Node): PredictorCode {
    this.#loops++;
    const code = this.#slice(body);
    this.#loops--;
    return code;
  }

  #call(call: ts.CallExpression): PredictorCode {
    if (this.functions.some((each) => each.call === call)) return this.#line(this.#copy(call));
    const callee = this.routes.get(call);
    if (callee === undefined) return this.#elementLoop(call) ?? this.#children(call);
    if (callee === this.handler || this.#entered.includes(callee)) return [];
    const whole = this.#isStraight(callee, []) && !this.#hasEffect(call) ? this.#tryCopy(call) : undefined;
    return whole === undefined ? this.#inline(call, callee) : this.#line(whole);
  }

  #elementLoop({ expression: method, arguments: [callback] }: ts.CallExpression): PredictorCode | undefined {
    if (!ts.isPropertyAccessExpression(method) || callback === undefined || !isCallee(callback)) return undefined;
    const declaration = this.application.graph.declarationOf(method);
    const [element, index] = callback.parameters;
    const isLoop = hasTrait(builtInNameOf(declaration) ?? "", "visits") && !method.name.text.startsWith("reduce");
    const body = isLoop ? this.#iteration(callback.body) : [];
    if (element === undefined || body.length === 0) return undefined;
    const [list, name] = [this.#copy(method.expression), this.#copy(element.name)];
    const head =
      index !== undefined && uses(body, index.name)
        ? ["[", ...this.#copy(index.name), ", ", ...name, "] of ", ...list, ".entries()"]
        : [...name, " of ", ...list];
    return this.#block(["for (const ", ...head, ")"], body);
  }

  #inline(call: ts.CallExpression, callee: FunctionWithBody): PredictorCode {
    this.#entered.push(callee);
    let code = this.#slice(callee.body);
    this.#entered.pop();
    const parameters = callee.parameters.filter(({ name }) => name.getText() !== "this");
    for (const [i, parameter] of [...parameters.entries()].toReversed()) {
      const argument = call.arguments[i] ?? parameter.initializer;
      if (!uses(code, parameter.name) || parameter.dotDotDotToken !== undefined) continue;
      const value = argument === undefined ? ["undefined"] : this.#copy(argument);
      const isShort = ts.isIdentifier(parameter.name) && (argument === undefined || isPath(argument));
      code = isShort ? substitute(code, parameter, value) : [...this.#define(parameter.name, value), ...code];
    }
    const target = unwrapped(call.expression);
    // The `this` of an arrow function in a field is that of the field.
    const self = ts.isArrowFunction(callee) ? callee.parent : callee;
    if (!code.includes(self) || !ts.isPropertyAccessExpression(target)) return code;
    const isSuper = target.expression.kind === ts.SyntaxKind.SuperKeyword;
    return substitute(code, self, isSuper ? [ownerOf(call) ?? self] : this.#copy(target.expression));
  }

  /** Only the predictor's own text goes on after a pure call whose result is not known, or after an `await`. */
  #isStraight(code: FunctionWithBody, callers: readonly ts.Node[]): boolean {
    const nodes = nodesIn(code.body);
    const steps = nodes.filter((node) => this.#isStep(node));
    const repeats = (node: ts.Node): boolean => ts.isIterationStatement(node, false) || isCallee(node);
    return steps.every((step) => {
      const callee = this.routes.get(step as ts.CallExpression);
      const isLate = nodes.some((node) => ts.isAwaitExpression(node) && node.end <= step.end && node !== step.parent);
      if (isLate || ts.findAncestor(step, repeats) !== code || callers.includes(code)) return false;
      return callee === undefined || this.#isStraight(callee, [...callers, code]);
    });
  }

  #isStep(node: ts.Node): boolean {
    return this.routes.has(node as ts.CallExpression) || this.functions.some(({ call }) => call === node);
  }

  #leadsOn(node: ts.Node): boolean {
    return contains(node, (inner) => this.#isStep(inner));
  }

  readonly #hasEffect = memoise((code: ts.Node): boolean =>
    checkPredictor(this.application, { name: "", predictor: code }, []).diagnostics.some(isError),
  );

  /** Copies a condition, unless the predictor cannot evaluate it. It then makes the calls regardless. */
  #optional(code: ts.Node): PredictorCode | undefined {
    const copy = this.#readable(code);
    const isKnown = (piece: string | ts.Node): boolean => {
      if (typeof piece === "string" || !isInside(piece, ownerOf(code) ?? code)) return true;
      const root = ts.isBindingElement(piece) ? ts.walkUpBindingElementsAndPatterns(piece) : piece;
      if (!ts.isVariableDeclaration(root) || ts.isForOfStatement(root.parent.parent)) return true;
      const isConstant = (ts.getCombinedNodeFlags(root) & ts.NodeFlags.Const) !== 0;
      return isConstant && root.initializer !== undefined && this.#optional(root.initializer) !== undefined;
    };
    return copy?.every(isKnown) === true ? copy : undefined;
  }

  #readable(code: ts.Node): PredictorCode | undefined {
    return this.#leadsOn(code) || this.#hasEffect(code) ? undefined : this.#tryCopy(code);
  }

  #tryCopy(code: ts.Node): PredictorCode | undefined {
    const names = nodesIn(code).filter(ts.isIdentifier);
    for (const name of names) if (isDeclaredBy(name)) this.variables.add(name.parent);
    return copyWithReferences(this.application.graph, this.handler, this.functions, code);
  }

  #copy(code: ts.Node): PredictorCode {
    const copy = this.#tryCopy(code);
    if (copy === undefined)
      throw new EditBlocker("its operands come from `super`, or from a `#` member of another class");
    return copy;
  }

  #line(code: PredictorCode): PredictorCode {
    return ["\n", ...code, this.#style.end];
  }

  #block(head: PredictorCode, body: PredictorCode): PredictorCode {
    const indented = body.map((piece) =>
      typeof piece === "string" ? piece.replaceAll("\n", `\n${this.#style.indent}`) : piece,
    );
    return body.length === 0 ? [] : ["\n", ...head, " {", ...indented, "\n}"];
  }
}

export function uses(code: PredictorCode, pattern: ts.BindingName): boolean {
  return boundNames(pattern).some(({ parent }) => code.includes(parent));
}

function substitute(code: PredictorCode, variable: ts.Node, value: PredictorCode): PredictorCode {
  return code.flatMap((piece) => (piece === variable ? value : [piece]));
}

function isDeclaredBy(name: ts.Identifier): boolean {
  const { parent } = name;
  const isVariable = ts.isVariableDeclaration(parent) || ts.isParameter(parent) || ts.isBindingElement(parent);
  return isVariable && parent.name === name;
}
