/**
 * Finds the functions that a compiled package may have declared as `pure`. Its declaration file does not say so, but a
 * function that is not pure ignores its workers. The workers load such a package whole.
 */
import { ts } from "ts-morph";
import { dependsOnRiven, packageOf } from "../../loader/packageOf.ts";
import type { CallGraph } from "../ahead/callGraph.ts";
import { RIVEN } from "../syntax/riven/rivenName.ts";
import { foreignNameOf, packageOfName } from "./foreignNames.ts";
import { returnsPromise } from "./checkOperands.ts";

export interface CompiledPure {
  readonly module: string;
  /** An export, or a path that begins with one, such as `signatures.verify`. */
  readonly name: string;
  readonly isAsync: boolean;
}

export function findCompiledPure(graph: CallGraph, use: ts.Expression, declaration: ts.Node): CompiledPure | undefined {
  // The result of `pure` is neither a declared function nor a method.
  if (graph.isOwn(declaration) || ts.isFunctionLike(declaration)) return undefined;
  const foreign = foreignNameOf(graph, use);
  const isNamed = foreign?.module !== undefined && foreign.path.length > 0 && foreign.path.every(isIdentifier);
  if (!isNamed || packageOfName(foreign) === undefined || foreign.module === RIVEN) return undefined;
  const isAsync = returnsPromise(graph.checker, use);
  return dependsOnRiven(packageOf(declaration.getSourceFile().fileName))
    ? { module: foreign.module, name: foreign.path.join("."), isAsync }
    : undefined;
}

/** Returns the import that reaches a function, and the expression that then has its value. */
export function importOf({ module, name }: CompiledPure, index: number): { statement: string; value: string } {
  const [exported = "", ...members] = name.split(".");
  const local = `$rivenPure${String(index)}`;
  return {
    statement: `import { ${exported} as ${local} } from ${JSON.stringify(module)};`,
    value: [local, ...members].join("."),
  };
}

function isIdentifier(name: string): boolean {
  return /^[A-Za-z_$][\w$]*$/.test(name);
}
