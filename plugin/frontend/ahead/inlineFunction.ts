/** Executes statements partially. A test of the message becomes a guard, and a test of the state takes both branches. */
import { ts } from "ts-morph";
import { literalKey } from "../desugar/nodes.ts";
import { isMutated } from "../syntax/isMutated.ts";
import { nameOf, type Callee } from "./callGraph.ts";
import { assume, evaluate, readProperty } from "./evaluateExpression.ts";
import { countedLoop } from "./harmless.ts";
import { join, parenthesized, path, propertyOf, separated, type PartialRun, type Value } from "./partialRun.ts";

/** The number of calls that are inlined for one handler. */
const MAX_INLINED = 2000;
/** A function without pure calls is inlined only for its result, and only to this depth. */
const MAX_PLAIN_DEPTH = 3;

export function inlineFunction(run: PartialRun, callee: Callee, self: Value, operands: readonly Value[]): Value {
  const { frames, within, surroundings } = run;
  const callers = frames.map((frame) => frame.callee);
  const isPlain = (one: Callee): boolean => surroundings.graph.pureCallsIn(one).length === 0;
  const isTooDeep = isPlain(callee) && callers.filter(isPlain).length >= MAX_PLAIN_DEPTH;
  const knowsNothing = !ts.isExpression(callee) && [self, ...operands].every((value) => value === undefined);
  if (callers.includes(callee) || isTooDeep || knowsNothing || ++run.inlined > MAX_INLINED) return undefined;
  const results: Value[] = [];
  const before = new Set(run.variables.keys());
  frames.push({ callee, self, results });
  for (const [i, parameter] of callee.parameters.filter((one) => nameOf(one) !== "this").entries()) {
    if (parameter.dotDotDotToken) bind(run, parameter, join("[", separated(operands.slice(i)), "]"));
    else if (i < operands.length) bind(run, parameter, withDefault(run, parameter, operands[i]));
    else
      bind(
        run,
        parameter,
        parameter.initializer ? evaluate(run, parameter.initializer) : parameter.questionToken && path("undefined"),
      );
    if (self?.kind === "record" && ts.isParameterPropertyDeclaration(parameter, callee))
      self.fields.set(nameOf(parameter), parenthesized(operands[i]) ?? run.variables.get(parameter));
  }
  if (ts.isBlock(callee.body)) execute(run, callee.body);
  else results.push(evaluate(run, callee.body));
  frames.pop();
  // The caller also continues after an early return, so the function's guards and equalities end here.
  run.within = within;
  for (const name of run.variables.keys()) if (!before.has(name)) run.variables.delete(name);
  return results.length === 1 ? parenthesized(results[0]) : undefined;
}

type Binding = ts.VariableDeclaration | ts.ParameterDeclaration | ts.BindingElement;

function bind(run: PartialRun, declaration: Binding, computed: Value): void {
  const { graph } = run.surroundings;
  const { name } = declaration;
  const value = run.named(nameOf(declaration) || "parts", computed);
  if (ts.isIdentifier(name)) {
    // `const parts = []; parts.push(x)` has lost its content, whereas `m.seen = true` leaves most of a message intact.
    const isBuiltUp = computed?.kind === "known" && !computed.isPath && graph.writesOf(declaration).some(isMutated);
    run.variables.set(declaration, isBuiltUp ? undefined : value);
    return;
  }
  const isList = ts.isArrayBindingPattern(name);
  const taken: string[] = [];
  for (const [i, element] of name.elements.entries()) {
    if (!ts.isBindingElement(element)) continue;
    const key = isList ? String(i) : element.propertyName ? literalKey(element.propertyName) : nameOf(element);
    if (element.dotDotDotToken) {
      bind(
        run,
        element,
        isList ? join(value, `.slice(${String(i)})`) : join(`(({ ${taken.join("")}...rest }) => rest)(`, value, ")"),
      );
    } else if (key !== undefined) {
      const property = graph.checker.getTypeAtLocation(name).getProperty(key)?.valueDeclaration;
      bind(run, element, withDefault(run, element, readProperty(run, value, key, property)));
      taken.push(`${JSON.stringify(key)}: _${String(i)}, `);
    }
  }
}

function withDefault(run: PartialRun, { initializer }: Binding, value: Value): Value {
  if (initializer === undefined) return value;
  const given = run.named("given", value);
  return join(given, " === undefined ? ", evaluate(run, initializer), " : ", given) ?? given;
}

/** Returns false if the statement never completes normally. */
function execute(run: PartialRun, node: ts.Statement | undefined): boolean {
  if (node === undefined) return true;
  if (ts.isBlock(node)) return node.statements.every((statement) => execute(run, statement));
  if (ts.isIfStatement(node)) {
    evaluate(run, node.expression);
    const branch = (truth: boolean) => (): boolean => {
      assume(run, node.expression, truth);
      return execute(run, truth ? node.thenStatement : node.elseStatement);
    };
    return run.fork(branch(true), branch(false));
  }
  if (ts.isTryStatement(node)) {
    // An exception ends the predictor, so it follows only the path without one.
    const completes = execute(run, node.tryBlock) || node.catchClause !== undefined;
    return execute(run, node.finallyBlock) && completes;
  }
  if (ts.isVariableStatement(node))
    for (const one of node.declarationList.declarations)
      bind(run, one, one.initializer && evaluate(run, one.initializer));
  else if (ts.isExpressionStatement(node)) evaluate(run, node.expression);
  else if (ts.isReturnStatement(node))
    run.frames.at(-1)?.results.push(node.expression && evaluate(run, node.expression));
  else if (ts.isSwitchStatement(node)) executeSwitch(run, node);
  else if (ts.isLabeledStatement(node)) run.perhaps(() => execute(run, node.statement));
  else if (ts.isIterationStatement(node, false)) run.perhaps(() => executeLoop(run, node));
  return !ts.isReturnStatement(node) && !ts.isThrowStatement(node) && !ts.isBreakOrContinueStatement(node);
}

function executeSwitch(run: PartialRun, { expression, caseBlock: { clauses } }: ts.SwitchStatement): void {
  const subject = run.named("subject", evaluate(run, expression));
  const testOf = (clause: ts.CaseOrDefaultClause): Value =>
    ts.isCaseClause(clause)
      ? join(subject, " === ", evaluate(run, clause.expression))
      : join("!(", separated([path("false"), ...clauses.filter(ts.isCaseClause).map(testOf)], " || "), ")");
  const entries: Value[] = [];
  for (const clause of clauses) {
    entries.push(testOf(clause));
    run.perhaps(() => {
      run.guard(separated(entries, " || "));
      const fallsThrough = clause.statements.every((statement) => execute(run, statement));
      if (!fallsThrough) entries.length = 0;
    });
  }
}

/** The body of a loop over anything but a known collection runs once, with unknown variables. */
function executeLoop(run: PartialRun, loop: ts.IterationStatement): void {
  const { graph } = run.surroundings;
  const isInside = (write: ts.Node): boolean =>
    !isMutated(write) && ts.findAncestor(write, (one) => one === loop) !== undefined;
  for (const name of run.variables.keys())
    if (graph.writesOf(name as ts.Declaration).some(isInside)) run.variables.delete(name);
  const counted = ts.isForStatement(loop) ? countedLoop(graph, loop) : undefined;
  if (counted !== undefined) {
    const { counter, start, list } = counted;
    const length = propertyOf(evaluate(run, list), "length");
    bind(
      run,
      counter,
      run.loop(nameOf(counter), (i) => join("let ", i, ` = ${start}; `, i, " < ", length, "; ", i, "++")),
    );
  } else if (
    (ts.isForOfStatement(loop) || ts.isForInStatement(loop)) &&
    ts.isVariableDeclarationList(loop.initializer)
  ) {
    const list = join(ts.isForOfStatement(loop) ? " of " : " in ", evaluate(run, loop.expression));
    for (const one of loop.initializer.declarations)
      bind(
        run,
        one,
        run.loop(nameOf(one) || "item", (item) => join("const ", item, list)),
      );
  }
  execute(run, loop.statement);
}
