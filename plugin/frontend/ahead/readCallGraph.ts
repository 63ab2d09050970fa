import { SyntaxKind, ts } from "ts-morph";
import { memoise } from "../../model/term.ts";
import { modulesReached } from "../project/modulesReached.ts";
import type { OpenProject } from "../project/project.ts";
import { rivenCall } from "../syntax/riven/rivenName.ts";
import { isProjectImport } from "../syntax/source/isProjectImport.ts";
import { CallGraph, isTopLevel } from "./callGraph.ts";

/** Returns undefined if the project declares no pure function. */
export const readCallGraph = memoise((open: OpenProject): CallGraph | undefined => {
  const files = [...modulesReached(open, isProjectImport).keys()];
  const calls = files
    .filter(({ text }) => /pure|injective/.test(text))
    .flatMap(({ fileName }) => open.fileAt(fileName)?.getDescendantsOfKind(SyntaxKind.CallExpression) ?? [])
    .filter((call) => ["pure", "injective"].includes(rivenCall(call) ?? ""))
    .map(({ compilerNode }) => compilerNode);
  if (calls.length === 0) return undefined;
  const isDeclared = ({ parent }: ts.Node): boolean =>
    ts.isVariableDeclaration(parent) && isTopLevel(parent) && (parent.parent.flags & ts.NodeFlags.Const) !== 0;
  const pure = new Set(calls.filter(isDeclared).map(({ parent }) => parent));
  const nested = calls.filter((call) => !isDeclared(call));
  return new CallGraph(open.checker, new Set(files), pure, nested);
});
