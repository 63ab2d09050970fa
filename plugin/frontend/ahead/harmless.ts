/** Tells the parts of the library that only compute. */
import type { ts } from "ts-morph";
import { onlyComputes } from "../../../decorators/builtIns.ts";
import { builtInNameOf } from "../syntax/builtInName.ts";
import type { CallGraph } from "./callGraph.ts";

export function isHarmlessLibrary(declaration: ts.Declaration | undefined): boolean {
  const name = builtInNameOf(declaration);
  if (name === undefined) return false;
  // The only argument that a method of strings changes is a pattern, which its own methods change too.
  if (name.startsWith("String.prototype.")) return onlyComputes(name, "iterator", "changesArgument");
  return onlyComputes(name, "keeps", "iterator", "changes");
}

export function isCallable({ checker }: CallGraph, node: ts.Node): boolean {
  return checker.getTypeAtLocation(node).getNonNullableType().getCallSignatures().length > 0;
}
