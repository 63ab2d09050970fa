/** Functions and their parameters. */
import { ts } from "ts-morph";
import type { Reason } from "../../model/reason.ts";
import type { IrFunction, Slot, Temp } from "../../core/ir/ir.ts";
import { Builder, RETURN, type Built, type Unit } from "./builder.ts";
import { hoistVars, varSlots } from "./declarations.ts";
import { hasModifier, isErased, thisContainer } from "./nodes.ts";
import { contains } from "../syntax/contains.ts";
import { assign, withDefault } from "./patterns.ts";
import { isSuper } from "./accesses.ts";
import { statements } from "./statements.ts";
import { boundNames } from "../syntax/references.ts";

/** The parts of a function that its parameters and body do not determine. */
export type Head = Pick<IrFunction, "name" | "span" | "kind" | "self" | "target" | "mentions">;

export function functionCode(unit: Unit, node: ts.FunctionLikeDeclaration): IrFunction {
  const b = new Builder(unit);
  const ownName = ts.isFunctionExpression(node) && node.name !== undefined ? b.bindings.declaredBy(node) : undefined;
  const isPlain = ts.isFunctionDeclaration(node) || ts.isFunctionExpression(node);
  const head: Head = {
    name: nameOf(node),
    span: unit.span(node),
    ...(ts.isArrowFunction(node)
      ? { kind: "arrow" }
      : { kind: isPlain ? "function" : "method", self: b.bindings.hidden(node, "this") }),
    mentions: unit.mentions.inside(node).filter((slot) => slot === ownName || b.bindings.scopeOf(slot) !== node),
  };
  return completeCode(b, head, node, () => {
    bindParameters(b, node);
    return functionBody(b, node);
  });
}

export function nameOf(node: ts.FunctionLikeDeclaration | ts.ClassLikeDeclaration): string {
  const name = ts.getNameOfDeclaration(node);
  return name !== undefined && (ts.isMemberName(name) || ts.isLiteralExpression(name)) ? name.text : "(anonymous)";
}

/** Adds the parameters and what `build` emits, or a single `opaque` if the function has no translation. */
export function completeCode(b: Builder, head: Head, node: ts.FunctionLikeDeclaration, build: () => Built): IrFunction {
  const declared = parametersOf(node);
  const parameters = declared.filter((each) => !each.dotDotDotToken).map((each) => argumentSlot(b, each));
  const last = declared.find((each) => each.dotDotDotToken);
  const why = whyOpaque(b, node);
  if (why === undefined) {
    return {
      ...head,
      ...(hasModifier(node, ts.SyntaxKind.AsyncKeyword) && { isAsync: true }),
      ...(node.asteriskToken && { isGenerator: true }),
      parameters,
      ...(last && { rest: argumentSlot(b, last) }),
      label: RETURN,
      region: b.region(build),
    };
  }
  const rest = b.bindings.hidden(node, "arguments");
  const region = b.region(() => {
    const values = [...parameters, rest].map((slot) => b.get(node, slot));
    // The call of `super` passes `new.target` on, so the base classes may use it too.
    const implicit = [head.self, head.target].filter((slot) => slot !== undefined);
    return b.opaque(node, why, values, [...head.mentions, ...implicit, ...parameters, rest]);
  });
  return { ...head, parameters, rest, label: RETURN, region };
}

function whyOpaque(b: Builder, node: ts.FunctionLikeDeclaration): Reason | undefined {
  if (node.asteriskToken !== undefined && hasModifier(node, ts.SyntaxKind.AsyncKeyword))
    return { what: "an async generator function", fix: "collect the values in an array" };
  if (b.unit.mentions.inside(node).includes(b.bindings.hidden(node, "arguments"))) {
    return "a function that uses `arguments` or `eval`";
  }
  if (ts.isConstructorDeclaration(node)) {
    const isOther = (inner: ts.Node): boolean =>
      isSuperCall(inner) && inner !== superCallOf(node) && thisContainer(inner) === node;
    if (contains(node, isOther)) return "a constructor whose call of `super` is nested or repeated";
  }
  if (parametersOf(node).every(isSimple)) return undefined;
  // The body would get a second variable of that name, which the checker does not distinguish from the parameter.
  const vars = varSlots(b, node);
  return parameterSlots(b, node).some((slot) => vars.has(slot)) ? "a `var` that redeclares a parameter" : undefined;
}

/** Returns the first `super(...)` that is a statement of the constructor's own body. */
export function superCallOf(node: ts.ConstructorDeclaration): ts.Expression | undefined {
  return node.body?.statements.filter(ts.isExpressionStatement).find(({ expression }) => isSuperCall(expression))
    ?.expression;
}

function isSuperCall(node: ts.Node): boolean {
  return ts.isCallExpression(node) && isSuper(node.expression);
}

export function parametersOf(node: ts.FunctionLikeDeclaration): readonly ts.ParameterDeclaration[] {
  return node.parameters.filter((parameter) => !isErased(parameter));
}

export function isSimple(node: ts.ParameterDeclaration): boolean {
  return ts.isIdentifier(node.name) && node.initializer === undefined;
}

function argumentSlot(b: Builder, node: ts.ParameterDeclaration): Slot {
  if (ts.isIdentifier(node.name) && isSimple(node)) return b.bindings.variable(node.name);
  return b.bindings.hidden(node, "argument", node.parent);
}

function parameterSlots(b: Builder, node: ts.FunctionLikeDeclaration): readonly Slot[] {
  return parametersOf(node).flatMap((each) => boundNames(each.name).map((name) => b.bindings.variable(name)));
}

/** Applies the defaults and patterns of the parameters. */
export function bindParameters(b: Builder, node: ts.FunctionLikeDeclaration): void {
  const complex = parametersOf(node).filter((parameter) => !isSimple(parameter));
  for (const name of complex.flatMap((each) => boundNames(each.name))) b.declare(name, b.bindings.variable(name));
  for (const parameter of complex) {
    const { name, initializer } = parameter;
    assign(b, parameter, name, () => withDefault(b, name, b.get(name, argumentSlot(b, parameter)), initializer));
  }
}

export function functionBody(b: Builder, node: ts.FunctionLikeDeclaration): Temp | undefined {
  const { body } = node;
  if (body === undefined || !ts.isBlock(body)) return body && b.value(body);
  const parameters = parameterSlots(b, node);
  const vars = [...varSlots(b, node)].filter((slot) => !parameters.includes(slot));
  hoistVars(b, body, vars);
  statements(
    b,
    body.statements.filter((statement) => !b.unit.omitted.has(statement)),
  );
  return undefined;
}
