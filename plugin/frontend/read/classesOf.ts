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

/** Lists the classes that the protocol's modules define, except roles. */
export function classesOf(open: OpenProject): ReadonlyMap<string, ts.ClassDeclaration> {
  const entries = open.sources.map(({ compilerNode }) => compilerNode);
  const roles = new Set(roleDeclarations(open.sources).map(({ node }) => node.compilerNode));
  const all = classesByName(evaluationOrder(open.project.getProgram().compilerObject, entries).files);
  return new Map([...all].filter(([, node]) => !roles.has(node)));
}

/**
 * Names the subclasses of `Error` that the protocol's modules export. A component imports those, whereas it would have
 * its own copy of any other class.
 */
export function errorClassesOf(open: OpenProject): readonly string[] {
  const checker = open.project.getProgram().compilerObject.getTypeChecker();
  const error = checker.resolveName("Error", undefined, ts.SymbolFlags.Type, false);
  const isError = (symbol: ts.Symbol | undefined): boolean => {
    const bases = symbol && checker.getDeclaredTypeOfSymbol(symbol).getBaseTypes();
    return bases?.some((base) => base.getSymbol() === error || isError(base.getSymbol())) === true;
  };
  const isExported = (node: ts.ClassDeclaration): boolean => {
    const module = checker.getSymbolAtLocation(node.getSourceFile());
    return (module === undefined ? [] : checker.getExportsOfModule(module))
      .map((symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol))
      .some(({ valueDeclaration }) => valueDeclaration === node);
  };
  return [...classesOf(open)]
    .filter(([, node]) => isError(checker.getTypeAtLocation(node).getSymbol()) && isExported(node))
    .map(([name]) => name);
}
