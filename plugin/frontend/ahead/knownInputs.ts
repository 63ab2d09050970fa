/**
 * Recognises the usual ways to draw a value and to read the clock, so that a bug shows when the protocol is
 * compiled. No proof relies on these lists being complete.
 */
import { ts } from "ts-morph";
import { nameOf, type CallGraph } from "./callGraph.ts";

export function isProcess(graph: CallGraph, node: ts.Node): boolean {
  return ts.isIdentifier(node) && foreignName(graph, node) === "process";
}

export function isDraw(graph: CallGraph, node: ts.Node): boolean {
  const name = ts.isCallExpression(node) ? foreignName(graph, node.expression) : "";
  return /^(?:random\w*|getRandomValues|generate(?:Key|Prime)\w*)$/.test(name);
}

export function readsClock(graph: CallGraph, node: ts.Node): boolean {
  if (!ts.isCallOrNewExpression(node)) return false;
  const name = foreignName(graph, node.expression);
  return name === "now" || (name === "Date" && node.arguments?.[0] === undefined);
}

/** Tests for `new Date("1900-01-01")`. */
export function isFixedDate(graph: CallGraph, call: ts.CallExpression | ts.NewExpression): boolean {
  return ts.isNewExpression(call) && foreignName(graph, call.expression) === "Date" && !readsClock(graph, call);
}

/** Returns the name under which a library or a package declares something, and otherwise the empty string. */
function foreignName(graph: CallGraph, node: ts.Node): string {
  const declaration = graph.declarationOf(node);
  return declaration === undefined || graph.isOwn(declaration) ? "" : nameOf(declaration);
}
