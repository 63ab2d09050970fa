/** Finds the argument that a statement passes to the resolver of a reply. */
import { ts } from "ts-morph";
import type { Trace } from "../../core/trace.ts";
import { answersIn, type Region } from "../../model/effect.ts";
import { isSameSpan } from "../../model/span.ts";
import { parametersOf } from "../desugar/functions.ts";
import { scopeOf } from "./locals.ts";
import type { Observations } from "./observations.ts";
import { hasAwait } from "./statements.ts";

/** Recognises `resolve(value)`, and `this.respond(index, value)` if the helper does nothing else with the value. */
export function resolvedArgument(
  statement: ts.Node,
  trace: Trace,
  children: readonly Region[],
  seen: Observations,
): ts.Expression | undefined {
  const call = ts.isExpressionStatement(statement) ? statement.expression : undefined;
  const resolutions = trace.events.filter(({ kind }) => kind === "answer");
  if (call === undefined || !ts.isCallExpression(call)) return undefined;
  if (resolutions.length === 0 || call.arguments.some(ts.isSpreadElement)) return undefined;
  const span = seen.span(call);
  if (isResolution(call, trace, seen)) return call.arguments[0];

  const { checker, nodeOf } = seen.context;
  const [only, other] = trace.children.filter(({ callSite }) => callSite !== undefined && isSameSpan(callSite, span));
  const method = only !== undefined && other === undefined ? nodeOf(only.span) : undefined;
  if (
    method === undefined ||
    !ts.isMethodDeclaration(method) ||
    checker.getSymbolAtLocation(call.expression)?.valueDeclaration !== method
  )
    return undefined;
  const statements = children.at(-1)?.children ?? [];
  if (statements.some(({ suspends }) => suspends)) return undefined;
  const isPassedOn = (parameter: ts.ParameterDeclaration): boolean => {
    const use = onlyUseOf(parameter, seen);
    if (use === undefined || parameter.initializer || parameter.dotDotDotToken) return false;
    return statements.flatMap(answersIn).some((answer) => isSameSpan(answer.span, seen.span(use)));
  };
  return call.arguments[parametersOf(method).findIndex(isPassedOn)];
}

/** Tests whether a value only goes to the resolver of a reply, at once or through a variable, and at most once. */
export function isOnlyResolved(value: ts.Node, seen: Observations): boolean {
  const { parent } = value;
  if (ts.isCallExpression(parent)) return parent.arguments[0] === value && isResolution(parent, seen.trace, seen);
  if (!ts.isVariableDeclaration(parent) || !(parent.parent.flags & ts.NodeFlags.Const)) return false;
  const use = onlyUseOf(parent, seen);
  const block = parent.parent.parent.parent;
  const repeats = (node: ts.Node): boolean => ts.isIterationStatement(node, false) || ts.isFunctionLike(node);
  const runsOnce = ts.isBlock(block) && ts.findAncestor(use, (node) => node === block || repeats(node)) === block;
  if (use === undefined || !runsOnce) return false;
  return isOnlyResolved(use, seen) && !hasAwait(block);
}

function isResolution(call: ts.Node, { events }: Trace, seen: Observations): boolean {
  return events.some(
    ({ kind, stack }) => kind === "answer" && stack.slice(-1).some((site) => isSameSpan(site, seen.span(call))),
  );
}

function onlyUseOf(declaration: ts.Node, { context: { checker } }: Observations): ts.Node | undefined {
  const { occurrences = [] } =
    scopeOf(declaration, checker).locals.find((local) => local.declaration === declaration) ?? {};
  const [, use, further] = occurrences;
  return further === undefined && use !== undefined && use.pos >= declaration.end ? use : undefined;
}
