/** Evaluates expressions as far as the message and the configuration determine them, and notes their pure calls. */
import { ts } from "ts-morph";
import { HIDDEN } from "../../../decorators/ambient.ts";
import { isAccess, isUpdate, literalKey } from "../desugar/nodes.ts";
import { isAssignmentOperator, isWrapper, unwrapped } from "../syntax/references.ts";
import { CHANGING } from "../syntax/isMutated.ts";
import { functionOf, isCallee, isTopLevel, nameOf, type Invocation } from "./callGraph.ts";
import { isCallable, isHarmlessCall, isHarmlessLibrary } from "./harmless.ts";
import { join, parenthesized, path, propertyOf, separated, type PartialRun, type Value } from "./partialRun.ts";
import { topLevelName } from "./topLevelNames.ts";

const Kind = ts.SyntaxKind;

/** These have no effect, and evaluate each of their operands once. */
const COPIED: ReadonlySet<ts.SyntaxKind> = new Set([
  ...[Kind.TemplateExpression, Kind.TemplateSpan, Kind.ArrayLiteralExpression, Kind.SpreadElement],
  ...[Kind.ElementAccessExpression, Kind.PrefixUnaryExpression, Kind.TypeOfExpression, Kind.VoidExpression],
  ...[Kind.TrueKeyword, Kind.FalseKeyword, Kind.NullKeyword, Kind.QuestionDotToken],
]);

/** The methods of a collection that pass each element and its key to a callback. */
const ITERATING = ["every", "some", "forEach", "map", "flatMap", "filter", "find", "findIndex", "reduce"];

export function evaluate(run: PartialRun, node: ts.Node): Value {
  const value = run.visible(evaluateAnew(run, node));
  run.evaluated.set(node, value);
  return value;
}

function evaluateAnew(run: PartialRun, node: ts.Node): Value {
  const self = run.frames.at(-1)?.self;
  if (node.kind === Kind.ThisKeyword || node.kind === Kind.SuperKeyword) return self;
  if (ts.isIdentifier(node)) return evaluateName(run, node);
  if (ts.isLiteralExpression(node) || ts.isTemplateLiteralToken(node)) return join(node.getText());
  if (ts.isParenthesizedExpression(node)) return parenthesized(evaluate(run, node.expression));
  if (isWrapper(node) || ts.isAwaitExpression(node)) return evaluate(run, node.expression);
  if (isCallee(node)) return { kind: "closure", callee: node, self };
  if (ts.isPropertyAccessExpression(node)) return evaluateProperty(run, node);
  if (ts.isObjectLiteralExpression(node)) return evaluateRecord(run, node);
  if (ts.isBinaryExpression(node)) return evaluateBinary(run, node);
  if (ts.isCallOrNewExpression(node)) return evaluateCall(run, node);
  if (isUpdate(node)) return assign(run, node.operand, undefined);
  if (ts.isConditionalExpression(node)) {
    const { condition, whenTrue, whenFalse } = node;
    const test = evaluate(run, condition);
    return join(
      test,
      " ? ",
      evaluateIf(run, condition, true, whenTrue),
      " : ",
      evaluateIf(run, condition, false, whenFalse),
    );
  }
  if (!COPIED.has(node.kind)) return undefined;
  const { text } = node.getSourceFile();
  const parts: (string | Value)[] = [];
  let end = node.getStart();
  ts.forEachChild(node, (child) => {
    parts.push(text.slice(end, child.getStart()), evaluate(run, child));
    end = child.end;
  });
  return join(...parts, text.slice(end, node.end));
}

function evaluateName(run: PartialRun, name: ts.Expression): Value {
  const { graph, isState } = run.surroundings;
  const declaration = graph.declarationOf(name);
  if (declaration === undefined) return name.getText() === "undefined" ? path("undefined") : undefined;
  if (!graph.isOwn(declaration)) return isHarmlessLibrary(declaration) ? libraryValue(run, declaration) : undefined;
  if (run.variables.has(declaration)) return run.variables.get(declaration);
  const callee = functionOf(declaration);
  if (callee !== undefined) return { kind: "closure", callee, self: undefined };
  if (!isTopLevel(declaration) || isState(declaration)) return undefined;
  const initializer = ts.isVariableDeclaration(declaration) ? declaration.initializer : undefined;
  if (initializer && ts.isLiteralExpression(initializer))
    return run.named(nameOf(declaration), evaluate(run, initializer));
  const value = importOf(run, declaration);
  if (value?.kind === "known" && graph.pure.has(declaration))
    return { kind: "pure", name: nameOf(declaration), text: value.text };
  return isCallable(graph, name) ? undefined : value;
}

function importOf(run: PartialRun, declaration: ts.Node): Value {
  const imported = topLevelName(run.surroundings.graph, declaration, run.surroundings.root);
  return imported && path(run.add({ kind: "import", name: imported.name, text: [], imported }));
}

function libraryValue(run: PartialRun, declaration: ts.Declaration): Value {
  const name = nameOf(declaration);
  const module = ts.findAncestor(declaration, ts.isModuleDeclaration)?.name;
  if (module === undefined || !ts.isStringLiteral(module)) return path(name);
  const imported = { name, file: module.text.replace(/^(node:)?/, "node:"), exportName: name, isExported: true };
  return path(run.add({ kind: "import", name, text: [], imported }));
}

function evaluateProperty(run: PartialRun, node: ts.PropertyAccessExpression): Value {
  const { graph, inline } = run.surroundings;
  const declaration = graph.declarationOf(node);
  if (declaration && ts.isEnumMember(declaration)) {
    const constant = graph.checker.getConstantValue(declaration);
    return constant === undefined ? undefined : join(JSON.stringify(constant));
  }
  if (declaration && isOfModule(declaration)) return evaluateName(run, node);
  const object = evaluate(run, node.expression);
  if (declaration && isCallee(declaration) && ts.isGetAccessor(declaration) && graph.isOwn(declaration))
    return inline(run, declaration, object, []);
  if (object?.kind === "known" && isCallable(graph, node)) return undefined;
  const value = readProperty(run, object, node.name.text, declaration, node.questionDotToken && "?.");
  const isField = declaration !== undefined && node.expression.kind === Kind.ThisKeyword;
  return value ?? (isField ? run.variables.get(declaration) : undefined);
}

/** Tests for a declaration that `namespace.name` takes from a module. */
function isOfModule(declaration: ts.Declaration): boolean {
  return isTopLevel(declaration) || ts.isFunctionDeclaration(declaration);
}

export function readProperty(
  run: PartialRun,
  object: Value,
  name: string,
  declaration?: ts.Declaration,
  dot?: string,
): Value {
  const isInitial = object?.kind === "known" && !run.usesMessage(object.text);
  if (isInitial && declaration && run.surroundings.isState(declaration)) return undefined;
  if (!isInitial || declaration === undefined || !name.startsWith("#")) return propertyOf(object, name, dot);
  // The loader keeps `#` fields in a record; see plugin/loader/binding/exposeState.ts.
  return propertyOf(propertyOf(object, HIDDEN + nameOf(declaration.parent)), `$${name.slice(1)}`);
}

function evaluateRecord(run: PartialRun, { properties }: ts.ObjectLiteralExpression): Value {
  const fields = new Map<string, Value>();
  let rest: Value;
  const parts = properties.map((property) => {
    if (ts.isSpreadAssignment(property))
      return join("...", (rest = run.named("spread", evaluate(run, property.expression))));
    const name = literalKey(property.name);
    const shorthand = ts.isShorthandPropertyAssignment(property) ? property.name : property;
    const value = evaluate(run, ts.isPropertyAssignment(property) ? property.initializer : shorthand);
    if (name === undefined || ts.isComputedPropertyName(property.name)) return undefined;
    fields.set(name, parenthesized(value));
    return join(`${property.name.getText()}: `, value);
  });
  return join("{ ", separated(parts), " }") ?? { kind: "record", fields, rest };
}

function evaluateBinary(run: PartialRun, { left, operatorToken: { kind }, right }: ts.BinaryExpression): Value {
  const first = evaluate(run, left);
  const isLogical = kind === Kind.AmpersandAmpersandToken || kind === Kind.BarBarToken;
  const second = isLogical ? evaluateIf(run, left, kind !== Kind.BarBarToken, right) : evaluate(run, right);
  // Code that looks inside `m.block && new Block(m.block)` expects the object.
  if (kind === Kind.AmpersandAmpersandToken && second?.kind === "record") return second;
  const operator = ts.tokenToString(kind) ?? "";
  if (!isAssignmentOperator(kind)) return kind === Kind.CommaToken ? second : join(first, ` ${operator} `, second);
  return assign(
    run,
    left,
    kind === Kind.EqualsToken ? second : join(first, ` ${operator.slice(0, -1)} `, parenthesized(second)),
  );
}

function assign(run: PartialRun, target: ts.Expression, computed: Value): Value {
  const value = run.named(ts.isIdentifier(target) ? target.text : "value", computed);
  const declaration = run.surroundings.graph.declarationOf(target);
  if (ts.isPropertyAccessExpression(target)) {
    const object = evaluate(run, target.expression);
    if (object?.kind === "record") object.fields.set(target.name.text, value);
  }
  if (declaration !== undefined) run.variables.set(declaration, value);
  return value;
}

function evaluateIf(run: PartialRun, condition: ts.Expression, truth: boolean, node: ts.Expression): Value {
  run.perhaps(() => {
    assume(run, condition, truth);
    evaluate(run, node);
  });
  return run.evaluated.get(node);
}

/**
 * Continues on the path on which a condition, which has just been evaluated, has a truth value. After
 * `if (m.view !== this.view) return`, the message tells the value of the field.
 */
export function assume(run: PartialRun, condition: ts.Expression, truth: boolean): void {
  const node = unwrapped(condition);
  const valueOf = (operand: ts.Node): Value => run.visible(run.evaluated.get(operand));
  if (ts.isPrefixUnaryExpression(node) && node.operator === Kind.ExclamationToken)
    return assume(run, node.operand, !truth);
  const value = valueOf(node);
  if (value !== undefined || !ts.isBinaryExpression(node))
    return run.guard(truth ? value : join("!", parenthesized(value)));
  const { left, operatorToken, right } = node;
  if (operatorToken.kind === (truth ? Kind.AmpersandAmpersandToken : Kind.BarBarToken)) {
    assume(run, left, truth);
    assume(run, right, truth);
  } else if (operatorToken.kind === (truth ? Kind.EqualsEqualsEqualsToken : Kind.ExclamationEqualsEqualsToken)) {
    const [unknown, known] = valueOf(left) === undefined ? [left, right] : [right, left];
    if (ts.isIdentifier(unknown) || (isAccess(unknown) && unknown.expression.kind === Kind.ThisKeyword))
      assign(run, unknown, valueOf(known));
  }
}

function evaluateCall(run: PartialRun, call: Invocation): Value {
  const { graph, isState } = run.surroundings;
  const target = unwrapped(call.expression);
  const declaration = graph.declarationOf(target);
  const method =
    ts.isPropertyAccessExpression(target) && !(declaration && isOfModule(declaration)) ? target : undefined;
  const self = method && evaluate(run, method.expression);
  const callee = method ? propertyOf(self, method.name.text, method.questionDotToken && "?.") : evaluate(run, target);
  const operands = (call.arguments ?? []).map((argument) => evaluate(run, argument));
  if (callee?.kind === "pure") return invoke(run, callee, operands);
  if (isHarmlessLibrary(declaration)) {
    const called = ts.isNewExpression(call) ? join("new ", callee) : callee;
    return callLibrary(run, method, called, operands);
  }
  const reachable =
    declaration && isTopLevel(declaration) && graph.isOwn(declaration) ? importOf(run, declaration) : callee;
  const whole =
    method?.expression.kind === Kind.SuperKeyword ? undefined : join(reachable, "(", separated(operands), ")");
  if (whole !== undefined && isHarmlessCall(graph, call, isState))
    return noteCall(run, whole, graph.calleesOf(call).flatMap(graph.pureCallsIn).map(nameOf));
  const positional = call.arguments?.some(ts.isSpreadElement) === true ? [] : operands;
  // A queue, a timer or a promise will presumably run its callback.
  for (const callback of operands.filter((one) => callsPure(run, one))) run.perhaps(() => invoke(run, callback, []));
  return callee?.kind === "closure" ? invoke(run, callee, positional) : dispatch(run, call, self, positional);
}

/** Inlines each function that a call may run. */
function dispatch(run: PartialRun, call: Invocation, receiver: Value, operands: readonly Value[]): Value {
  const { graph, inline, pathToOwner } = run.surroundings;
  const created: Value = ts.isNewExpression(call) ? { kind: "record", fields: new Map() } : undefined;
  const results = graph.calleesOf(call).map((callee) => {
    // A stored arrow function has the `this` of the class in which it is written.
    const isStored = ts.isArrowFunction(callee) && !ts.isPropertyDeclaration(callee.parent);
    const self =
      created ??
      (isStored ? undefined : receiver) ??
      pathToOwner(callee)?.reduce((owner, name) => propertyOf(owner, name), run.node);
    return inline(run, callee, self, operands);
  });
  return created ?? (results.length === 1 ? results[0] : undefined);
}

function invoke(run: PartialRun, callee: Value, operands: readonly Value[]): Value {
  if (callee?.kind === "closure") return run.surroundings.inline(run, callee.callee, callee.self, operands);
  if (callee?.kind !== "pure") return undefined;
  return noteCall(run, join(path(...callee.text), "(", separated(operands), ")"), [callee.name]);
}

function noteCall(run: PartialRun, call: Value, calls: readonly string[]): Value {
  if (call?.kind !== "known" || calls.length === 0 || !run.usesMessage(call.text)) return call;
  return path(run.add({ kind: "const", name: "result", text: call.text, calls }));
}

function callsPure({ surroundings }: PartialRun, value: Value): boolean {
  return (
    value?.kind === "pure" || (value?.kind === "closure" && surroundings.graph.pureCallsIn(value.callee).length > 0)
  );
}

function callLibrary(
  run: PartialRun,
  method: ts.PropertyAccessExpression | undefined,
  callee: Value,
  operands: readonly Value[],
): Value {
  const name = method?.name.text ?? "";
  const receiver = method && run.evaluated.get(method.expression);
  const [callback] = operands;
  if (CHANGING.has(name) && receiver?.kind === "known" && receiver.isPath) return undefined;
  if (ITERATING.includes(name) && callsPure(run, callback)) {
    run.perhaps(() => {
      const list = run.named("list", receiver);
      if (method?.questionDotToken) run.guard(list);
      const entry = run.loop("entry", (variable) => join("const ", variable, " of ", list, ".entries()"));
      invoke(run, callback, [
        ...(name === "reduce" ? [undefined] : []),
        propertyOf(entry, "1"),
        propertyOf(entry, "0"),
        list,
      ]);
    });
  }
  const whole = join(callee, "(", separated(operands.map((operand) => asArrow(run, operand))), ")");
  // `votes.filter((vote) => !this.seen.has(vote.id))` yields some of the votes.
  return whole ?? (name === "filter" ? receiver : undefined);
}

/** Prints a callback that consists of one known expression. */
function asArrow(run: PartialRun, value: Value): Value {
  if (value?.kind !== "closure" || callsPure(run, value)) return value;
  const parameters = value.callee.parameters.map((one) =>
    path(run.add({ kind: "parameter", name: nameOf(one) || "item", text: [] })),
  );
  let result: Value;
  run.perhaps(() => {
    // A constant that uses the parameters must not be visible outside.
    run.guard(path("false"));
    result = invoke(run, value, parameters);
  });
  return join("(", separated(parameters), ") => ", run.visible(result));
}
