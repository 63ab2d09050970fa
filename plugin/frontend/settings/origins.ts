/** Traces an expression to the package from which its value comes, through variables, imports and re-exports. */
import { ts } from "ts-morph";
import { projectFile } from "../desugar/modules.ts";
import { isAccess, isDynamicImport } from "../desugar/nodes.ts";
import { packageNamedBy, specifierAround } from "../inPlace/foreignNames.ts";
import { resolveAlias } from "../syntax/declarationOf.ts";
import { isOfStandardLibrary } from "../syntax/isOfStandardLibrary.ts";
import { isReference, isWrapper, referencedSymbol } from "../syntax/references.ts";

export interface Origin {
  readonly package: string;
  /** The import and its members, such as `dayjs/plugin/utc default`. Equal paths mean the same value in any module. */
  readonly path: readonly string[];
  /** The module that holds the import. */
  readonly importer: string;
  /** The call that has made the value, as `new MarkdownIt()` does. Absent for what the package itself exports. */
  readonly madeBy?: ts.Node;
}

export function originOf(program: ts.Program, node: ts.Node, seen: readonly ts.Symbol[] = []): Origin | undefined {
  const of = (inner: ts.Node): Origin | undefined => originOf(program, inner, seen);
  if (ts.isIdentifier(node)) return ofSymbol(program, symbolOf(program, node), seen);
  if (isWrapper(node) || ts.isAwaitExpression(node)) return of(node.expression);
  if (isAccess(node)) {
    const name = ts.isPropertyAccessExpression(node) ? node.name : node.argumentExpression;
    return member(of(node.expression), name.getText()) ?? ofSymbol(program, symbolOf(program, name), seen);
  }
  if (!ts.isCallOrNewExpression(node)) return undefined;
  if (isDynamicImport(node) || node.expression.getText() === "require") return ofImport(program, node.arguments?.[0]);
  const callee = of(node.expression);
  return callee && { ...callee, madeBy: node };
}

export function ofImport(program: ts.Program, specifier: ts.Expression | undefined): Origin | undefined {
  if (specifier === undefined || !ts.isStringLiteralLike(specifier) || projectFile(program, specifier))
    return undefined;
  const name = packageNamedBy(specifier.text);
  return name === undefined
    ? undefined
    : { package: name, path: [specifier.text], importer: specifier.getSourceFile().fileName };
}

function ofSymbol(
  program: ts.Program,
  symbol: ts.Symbol | undefined,
  before: readonly ts.Symbol[],
): Origin | undefined {
  const [declaration] = symbol?.declarations ?? [];
  if (symbol === undefined || declaration === undefined || before.includes(symbol)) return undefined;
  if (declaration.getSourceFile().isDeclarationFile) return undefined;
  const seen = [...before, symbol];
  const ofValue = (holder: ts.Node): Origin | undefined => {
    if (ts.isBindingElement(holder))
      return member(ofValue(holder.parent.parent), (holder.propertyName ?? holder.name).getText());
    if (ts.isExportAssignment(holder)) return originOf(program, holder.expression, seen);
    const value = ts.isVariableDeclaration(holder) ? holder.initializer : undefined;
    return value && originOf(program, value, seen);
  };
  const imported = ofImport(program, specifierAround(declaration));
  if (imported !== undefined) {
    const isNamed = ts.isImportSpecifier(declaration) || ts.isExportSpecifier(declaration);
    return isNamed ? member(imported, (declaration.propertyName ?? declaration.name).text) : imported;
  }
  const isAlias = (symbol.flags & ts.SymbolFlags.Alias) !== 0;
  const next = isAlias ? program.getTypeChecker().getImmediateAliasedSymbol(symbol) : undefined;
  return ofValue(declaration) ?? ofSymbol(program, next, seen);
}

function member(owner: Origin | undefined, name: string): Origin | undefined {
  return owner === undefined || name === "default" ? owner : { ...owner, path: [...owner.path, name] };
}

/** Names the installed package whose types hold a declaration. */
export function packageDeclaring(declaration: ts.Node | undefined): string | undefined {
  if (declaration === undefined || isOfStandardLibrary(declaration)) return undefined;
  return /.*\/node_modules\/(?:@types\/)?((?:@[^/]+\/)?[^/]+)/.exec(declaration.getSourceFile().fileName)?.[1];
}

/** Finds the value that a name stands for, behind any imports. */
export function declarationOf(program: ts.Program, node: ts.Node): ts.Declaration | undefined {
  return resolveAlias(symbolOf(program, node), program.getTypeChecker())?.valueDeclaration;
}

/** Resolves a variable, or a member of a module. Resolving every member would take as long as checking the application. */
function symbolOf(program: ts.Program, node: ts.Node): ts.Symbol | undefined {
  if (!ts.isIdentifier(node)) return undefined;
  const { parent } = node;
  const isMember = ts.isPropertyAccessExpression(parent) && parent.name === node;
  const isName = isMember
    ? declarationOf(program, parent.expression)?.kind === ts.SyntaxKind.SourceFile
    : isReference(node);
  return isName ? referencedSymbol(node, program.getTypeChecker()) : undefined;
}
