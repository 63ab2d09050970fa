/** Finds the author's classes, and those of them that a type admits. */
import { ts } from "ts-morph";
import type { OpenProject } from "../project/project.ts";
import { roleDeclarations } from "../syntax/riven/roleDeclarations.ts";
import { evaluationOrder } from "../desugar/modules.ts";

/** Maps names to the top-level classes of some files. A name that two classes have is omitted. */
function classesByName(files: readonly ts.SourceFile[]): ReadonlyMap<string, ts.ClassDeclaration> {
  const all = files.flatMap(({ statements }) => statements.filter(ts.isClassDeclaration));
  const named = all.flatMap((node) => (node.name === undefined ? [] : [[node.name.text, node] as const]));
  return new Map(named.filter(([name, node]) => named.every(([other, one]) => other !== name || one === node)));
}

/** Lists a class and the classes and interfaces that it extends or implements, at any distance. */
export function ancestry(symbol: ts.Symbol, checker: ts.TypeChecker): ReadonlySet<ts.Symbol> {
  const found = new Set([symbol]);
  for (const { declarations = [] } of found) {
    const clauses = declarations.flatMap((node) =>
      ts.isClassLike(node) || ts.isInterfaceDeclaration(node) ? (node.heritageClauses ?? []) : [],
    );
    for (const base of clauses.flatMap(({ types }) => types)) {
      const parent = checker.getTypeAtLocation(base).getSymbol();
      if (parent !== undefined) found.add(parent);
    }
  }
  return found;
}

export function isBehaviour({ flags }: ts.Symbol): boolean {
  return (flags & (ts.SymbolFlags.Method | ts.SymbolFlags.Accessor)) !== 0;
}

/** Tests for a property whose initializer is a function. Such a member belongs to the instance that created it. */
export function isArrowMember({ valueDeclaration: node }: ts.Symbol): boolean {
  const initializer = node !== undefined && ts.isPropertyDeclaration(node) ? node.initializer : undefined;
  return initializer !== undefined && (ts.isArrowFunction(initializer) || ts.isFunctionExpression(initializer));
}

export function isAbstract(node: ts.ClassDeclaration): boolean {
  return (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Abstract) !== 0;
}

/** Lists the classes that the protocol's modules define, except roles. */
export function classesOf(open: OpenProject): ReadonlyMap<string, ts.ClassDeclaration> {
  const entries = open.sources.map(({ compilerNode }) => compilerNode);
  const roles = new Set(roleDeclarations(open.sources).map(({ node }) => node.compilerNode));
  const all = classesByName(evaluationOrder(open.project.getProgram().compilerObject, entries).files);
  return new Map([...all].filter(([, node]) => !roles.has(node)));
}
