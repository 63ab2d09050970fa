/**
 * Writes the simple predictors. It keeps the pure calls of a handler whose operands come from the message, with the
 * tests and loops around them that need no state:
 *
 *     vote(m, from) {                                    (m, from) => {
 *       if (m.view !== this.view) return;                  for (const share of m.shares) {
 *       for (const share of m.shares)                        verify(from.id, share);
 *         if (verify(from.id, share)) this.count++;        }
 *     }                                                  }
 */
import { ts } from "ts-morph";
import { wordsIn, type Predictor, type Text } from "../../model/predictor.ts";
import { boundNames } from "../syntax/references.ts";
import { spanOf } from "../syntax/source/spanOf.ts";
import { childrenOf } from "../syntax/walk.ts";
import { isCallee, nameOf, type FunctionWithBody, type CallGraph } from "./callGraph.ts";
import { describePure } from "./capturedValues.ts";
import { copyCode, copyParameters, type CopiedCode, type CopyScope } from "./copyCode.ts";

const MAX_HELPER_DEPTH = 4;

/** @param methods The message handlers of a role. */
export function suggestPredictors(
  graph: CallGraph,
  root: string,
  methods: readonly ts.MethodDeclaration[],
): readonly Predictor[] {
  return methods.filter(isCallee).flatMap((method) => {
    if (graph.pureCallsIn(method).length === 0) return [];
    const slicer = new Slicer(graph, root, [method], new Set());
    for (const parameter of method.parameters) slicer.bind(parameter.name);
    const body = slicer.callsIn(method.body);
    if (body.length === 0) return [];
    const count = method.parameters.findLastIndex(({ name }) => uses(body, name)) + 1;
    const parameters = copyParameters(slicer.scope, method.parameters.slice(0, count));
    const functions = [...slicer.functions].flatMap((declaration) => describePure(graph, declaration, root) ?? []);
    const text = ["(", ...parameters, ") => ", ...block(body)];
    return [{ message: nameOf(method), span: spanOf(method.name, root), text, functions }];
  });
}

/** Slices the body of one function. Each method returns statements, or nothing if they would make no pure call. */
class Slicer {
  readonly scope: CopyScope;
  readonly #known = new Set<ts.Node>();

  /**
   * @param callers The functions that are being sliced, ending with this one.
   * @param functions Receives the pure functions of the calls that are kept.
   */
  constructor(
    graph: CallGraph,
    root: string,
    private readonly callers: readonly FunctionWithBody[],
    readonly functions: Set<ts.Node>,
  ) {
    this.scope = { graph, root, plan: undefined, isKnown: (variable) => this.#known.has(variable) };
  }

  /** Makes the variables of a pattern known, unless some code changes one. */
  bind(pattern: ts.BindingName): boolean {
    const variables = boundNames(pattern).map(({ parent }) => parent as ts.Declaration);
    if (variables.some((variable) => this.scope.graph.writesOf(variable).length > 0)) return false;
    if (this.#copy(pattern.parent, pattern) === undefined) return false;
    for (const variable of variables) this.#known.add(variable);
    return true;
  }

  /** Copies code that a front can run. The variables of `declaration` count as known. */
  #copy(declaration: ts.Node | undefined, code: ts.Node): CopiedCode | undefined {
    const isKnown = (variable: ts.Node): boolean => variable === declaration || this.#known.has(variable);
    const copied = copyCode({ ...this.scope, isKnown }, code);
    return "kind" in copied ? undefined : copied;
  }

  #evaluable(code: ts.Node | undefined): CopiedCode | undefined {
    return code && this.#copy(undefined, code);
  }

  #keep({ text, functions }: CopiedCode): Text {
    for (const declaration of functions) this.functions.add(declaration);
    return text;
  }

  callsIn(node: ts.Node | undefined): Text {
    if (node === undefined || ts.isTypeNode(node)) return [];
    if (ts.isBlock(node)) return this.#statements(node.statements);
    if (ts.isIfStatement(node))
      return this.#branch(node.expression, [node.thenStatement], statementsOf(node.elseStatement));
    if (ts.isForOfStatement(node)) return this.#loop(node);
    if (ts.isSwitchStatement(node)) return this.#cases(node);
    const whole = ts.isCallExpression(node) ? this.#evaluable(node) : undefined;
    if (whole !== undefined && whole.functions.length > 0) return [...this.#keep(whole), "; "];
    const inParts = this.#inChildren(node);
    return ts.isCallExpression(node) ? [...inParts, ...this.#inHelper(node)] : inParts;
  }

  #inChildren(node: ts.Node): Text {
    return childrenOf(node).flatMap((child) => scoped(this.callsIn(child)));
  }

  #statements([first, ...rest]: readonly ts.Statement[]): Text {
    if (first === undefined) return [];
    if (ts.isVariableStatement(first)) return this.#variables(first.declarationList.declarations, rest);
    if (ts.isIfStatement(first) && first.elseStatement === undefined && leaves(first.thenStatement))
      return this.#branch(first.expression, [first.thenStatement], rest);
    return [...scoped(this.callsIn(first)), ...this.#statements(rest)];
  }

  #variables([first, ...others]: readonly ts.VariableDeclaration[], rest: readonly ts.Statement[]): Text {
    if (first === undefined) return this.#statements(rest);
    const value = this.#evaluable(first.initializer);
    const isKnown = value !== undefined && this.bind(first.name);
    const later = this.#variables(others, rest);
    if (isKnown && uses(later, first.name)) return [...this.#define(first.name, value), ...later];
    return [...scoped(this.callsIn(first.initializer)), ...later];
  }

  #define(pattern: ts.BindingName, value: CopiedCode): Text {
    return ["const ", ...(this.#evaluable(pattern)?.text ?? []), " = ", ...this.#keep(value), "; "];
  }

  #branch(condition: ts.Expression, ifTrue: readonly ts.Statement[], ifFalse: readonly ts.Statement[]): Text {
    const [first, second] = [this.#statements(ifTrue), this.#statements(ifFalse)];
    const test = first.length + second.length === 0 ? undefined : this.#evaluable(condition);
    if (test === undefined) return [this.callsIn(condition), first, second].flatMap(scoped);
    if (first.length === 0) return ["if (!(", ...this.#keep(test), ")) ", ...block(second), " "];
    const otherwise = second.length === 0 ? [] : [" else ", ...block(second)];
    return ["if (", ...this.#keep(test), ") ", ...block(first), ...otherwise, " "];
  }

  #loop(loop: ts.ForOfStatement): Text {
    const [variable] = ts.isVariableDeclarationList(loop.initializer) ? loop.initializer.declarations : [];
    const list = this.#evaluable(loop.expression);
    if (variable === undefined || list === undefined || !this.bind(variable.name)) return this.#inChildren(loop);
    const body = this.callsIn(loop.statement);
    if (!uses(body, variable.name)) return [this.callsIn(loop.expression), body].flatMap(scoped);
    const pattern = this.#evaluable(variable.name)?.text ?? [];
    return ["for (const ", ...pattern, " of ", ...this.#keep(list), ") ", ...block(body), " "];
  }

  #cases(statement: ts.SwitchStatement): Text {
    const { clauses } = statement.caseBlock;
    const tested = this.#evaluable(statement.expression);
    const bodies = clauses.map(({ statements }) => this.#statements(statements));
    const labels = clauses.map((clause) => (ts.isCaseClause(clause) ? this.#evaluable(clause.expression) : undefined));
    const hasUnknownLabel = clauses.some((clause, i) => ts.isCaseClause(clause) && labels[i] === undefined);
    if (tested === undefined || hasUnknownLabel || bodies.every(({ length }) => length === 0))
      return [this.callsIn(statement.expression), ...bodies].flatMap(scoped);
    const cases = clauses.flatMap(({ statements }, i) => [
      ...(labels[i] === undefined ? ["default: "] : ["case ", ...labels[i].text, ": "]),
      ...(statements.length === 0 ? [] : [...scoped(bodies[i] ?? []), "break; "]),
    ]);
    return ["switch (", ...this.#keep(tested), ") ", ...block(cases), " "];
  }

  /** Inlines the one function that a call can run. */
  #inHelper(call: ts.CallExpression): Text {
    const { graph, root } = this.scope;
    const [callee, ...others] = graph.calleesOf(call);
    if (callee === undefined || others.length > 0 || call.arguments.some(ts.isSpreadElement)) return [];
    if (this.callers.length > MAX_HELPER_DEPTH || this.callers.includes(callee)) return [];
    if (graph.pureCallsIn(callee).length === 0) return [];
    const inner = new Slicer(graph, root, [...this.callers, callee], this.functions);
    const values = call.arguments.map((argument) => this.#evaluable(argument));
    const operands = values.flatMap((value) => value?.text ?? []);
    const defined = callee.parameters.flatMap(({ name, dotDotDotToken }, i) => {
      const value = values[i];
      const hasSameName = ts.isIdentifier(name) && name.text === call.arguments[i]?.getText();
      if (value === undefined || dotDotDotToken !== undefined) return [];
      // `const m = m.inner` would not see the outer variable.
      if (!hasSameName && uses(operands, name)) return [];
      const isBound = inner.bind(name);
      return isBound && !hasSameName ? [{ name, value }] : [];
    });
    const body = inner.callsIn(callee.body);
    const needed = defined.filter(({ name }) => uses(body, name));
    return scoped([...needed.flatMap(({ name, value }) => inner.#define(name, value)), ...body]);
  }
}

function statementsOf(statement: ts.Statement | undefined): readonly ts.Statement[] {
  return statement === undefined ? [] : [statement];
}

/** Tests whether a statement ends by skipping those that follow it. */
export function leaves(statement: ts.Statement): boolean {
  const last = ts.isBlock(statement) ? statement.statements.at(-1) : statement;
  if (last === undefined) return false;
  return ts.isReturnStatement(last) || ts.isThrowStatement(last) || ts.isBreakOrContinueStatement(last);
}

function uses(text: Text, pattern: ts.BindingName): boolean {
  const words = wordsIn(text);
  return boundNames(pattern).some((name) => words.includes(name.text));
}

function block(statements: Text): Text {
  return ["{ ", ...statements, "}"];
}

/** Keeps the constants of some statements from clashing with those of their neighbours. */
function scoped(statements: Text): Text {
  let depth = 0;
  for (const piece of statements) {
    if (piece === "const " && depth === 0) return [...block(statements), " "];
    depth += Number(piece === "{ ") - Number(piece === "}");
  }
  return statements;
}
