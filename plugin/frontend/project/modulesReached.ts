import { ts } from "ts-morph";
import { evaluationOrder } from "../desugar/modules.ts";
import type { OpenProject } from "./project.ts";

/** An import or re-export, and the module that it resolves to. */
export interface ModuleReference {
  readonly specifier: string;
  readonly module: ts.Symbol;
}

/**
 * Lists the plan, the sources of a protocol and the modules that they reach, in this order, each with its references.
 *
 * @param follows Decides whether a reference is followed.
 */
export function modulesReached(
  { checker, plan, sources }: OpenProject,
  follows: (specifier: string, path: string) => boolean,
): ReadonlyMap<ts.SourceFile, readonly ModuleReference[]> {
  const own = (plan === undefined ? sources : [plan, ...sources]).map(({ compilerNode }) => compilerNode);
  const reached = new Map<ts.SourceFile, readonly ModuleReference[]>(own.map((file) => [file, []]));
  for (const file of reached.keys()) {
    const references = file.statements.flatMap((statement) => {
      const isReference = ts.isImportDeclaration(statement) || ts.isExportDeclaration(statement);
      const literal = isReference ? statement.moduleSpecifier : undefined;
      if (literal === undefined || !ts.isStringLiteral(literal)) return [];
      const module = checker.getSymbolAtLocation(literal);
      return module === undefined ? [] : [{ specifier: literal.text, module }];
    });
    reached.set(file, references);
    for (const { specifier, module } of references) {
      const target = module.declarations?.find(ts.isSourceFile);
      if (target?.isDeclarationFile === false && follows(specifier, target.fileName) && !reached.has(target))
        reached.set(target, []);
    }
  }
  return reached;
}

/** Lists the sources of a protocol and the project files that they load at run time, in the order of evaluation. */
export function modulesLoaded({ program, sources }: OpenProject): readonly ts.SourceFile[] {
  const entries = sources.map(({ compilerNode }) => compilerNode);
  return evaluationOrder(program, entries).files;
}
