import { ts } from "ts-morph";
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import { syntaxErrorsIn, typeErrorsIn, type TypeError } from "./incremental/cachedErrors.ts";
import type { OpenProject } from "./project/project.ts";
import { describeTypeError } from "./reporter.ts";
import { resolveAlias } from "./syntax/declarationOf.ts";
import { referencedSymbol } from "./syntax/references.ts";
import { relativePath } from "./syntax/source/relativePath.ts";
import { spanOfOffsets } from "./syntax/source/spanOf.ts";
import { modulesReached } from "./project/modulesReached.ts";
import { nodeAround } from "./syntax/walk.ts";

/**
 * Finds the errors that void an analysis: text that does not parse, in the protocol, its plan or the modules that they
 * import, and names in the protocol that do not resolve. TypeScript recovers from both by guessing, so a refusal would
 * be about its guess and not about the author's program.
 *
 * @param language The diagnostics of `validateLanguage`.
 * @returns The TypeScript errors to report in place of all other diagnostics; empty when the code can be analysed.
 */
export function unreadableCode(open: OpenProject, language: readonly Diagnostic[]): readonly Diagnostic[] {
  const { program, checker } = open;
  // Further syntax errors in a file usually follow from its first.
  const syntax = firstTypeErrors(open, [...modulesReached(open, () => true).keys()], syntaxErrorsIn);
  if (syntax.length > 0) return syntax;
  const typeErrors = language.filter(({ code }) => code === "RVN100");
  if (typeErrors.length === 0) return [];
  const hasUnresolved = open.sources.some(({ compilerNode: file }) =>
    typeErrorsIn(file, program, open.cache?.errorsIn(file, program)).some(({ start, end }) =>
      isUnresolved(nodeAround(file, start, end), checker),
    ),
  );
  return hasUnresolved ? typeErrors : [];
}

/**
 * Reports the first of TypeScript's errors in each file. `validateLanguage` covers only the sources in the protocol's
 * folder.
 */
export function firstTypeErrors(
  open: OpenProject,
  files: readonly ts.SourceFile[],
  errorsIn = typeErrorsIn,
): readonly Diagnostic[] {
  return files.flatMap((file) =>
    errorsIn(file, open.program)
      .slice(0, 1)
      .map((error) => diagnose(open, file, error)),
  );
}

function diagnose({ root }: OpenProject, file: ts.SourceFile, { start, end, text }: TypeError): Diagnostic {
  const { message, scenario } = describeTypeError(text);
  const span = spanOfOffsets(file, start, end, relativePath(root, file.fileName));
  return createDiagnostic("RVN100", message, span, { scenario });
}

/** Tests whether a node is a name or a module specifier without a declaration. */
function isUnresolved(node: ts.Node, checker: ts.TypeChecker): boolean {
  const { parent } = node as Partial<ts.Node>;
  if (parent === undefined) return false;
  const isSpecifier = ts.isStringLiteral(node) && (ts.isImportDeclaration(parent) || ts.isExportDeclaration(parent));
  if (!ts.isMemberName(node) && !isSpecifier) return false;
  const named = ts.isIdentifier(node) ? referencedSymbol(node, checker) : checker.getSymbolAtLocation(node);
  const symbol = resolveAlias(named, checker);
  if (symbol === undefined || checker.isUnknownSymbol(symbol)) return true;
  // The checker invents a type alias without a declaration for a type name that it cannot find.
  return (symbol.flags & ts.SymbolFlags.TypeAlias) !== 0 && symbol.declarations === undefined;
}
