/**
 * Recognises the calls that draw a value or read the clock, so that a bug shows when the protocol is compiled. No proof
 * relies on it to recognise all of them.
 */
import { ts } from "ts-morph";
import { hasTrait } from "../../../decorators/builtIns.ts";
import { builtInNameOf } from "../syntax/builtInName.ts";
import { nameOf, type CallGraph } from "./callGraph.ts";

export function isProcess(graph: CallGraph, node: ts.Node): boolean {
  const declaration = ts.isIdentifier(node) ? graph.declarationOf(node) : undefined;
  return declaration !== undefined && !graph.isOwn(declaration) && nameOf(declaration) === "process";
}

export function isDraw(graph: CallGraph, node: ts.Node): boolean {
  if (!ts.isCallExpression(node)) return false;
  const name = calledName(graph, node, /^(?:random|getRandomValues|generate(?:Key|Prime))/, "Math.random");
  return hasTrait(name, "draws");
}

export function readsClock(graph: CallGraph, node: ts.Node): boolean {
  if (!ts.isCallOrNewExpression(node)) return false;
  const name = calledName(graph, node, /^now$/, "Date.now");
  // Without `new`, `Date` ignores its arguments.
  const hasDefault = node.arguments?.[0] === undefined || (name === "Date" && ts.isCallExpression(node));
  return hasTrait(name, "clock") || (hasDefault && hasTrait(name, "clockByDefault"));
}

/** Tests for `new Date("1900-01-01")`. */
export function isFixedDate(graph: CallGraph, call: ts.CallExpression | ts.NewExpression): boolean {
  return builtInNameOf(graph.declarationOf(call.expression)) === "Date" && !readsClock(graph, call);
}

/** Names the built-in that is called. A package's function that has a `usual` name counts as `builtIn`. */
function calledName(
  graph: CallGraph,
  call: ts.CallExpression | ts.NewExpression,
  usual: RegExp,
  builtIn: string,
): string {
  const declaration = graph.declarationOf(call.expression);
  if (declaration === undefined || graph.isOwn(declaration)) return "";
  return builtInNameOf(declaration) ?? (usual.test(nameOf(declaration)) ? builtIn : "");
}
