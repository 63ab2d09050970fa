/** Lists the top-level declarations of a protocol's modules, and says how the runtime can find each. */
import { isDeepStrictEqual } from "node:util";
import { ts, type ClassDeclaration } from "ts-morph";
import type { FrozenConstant, TopLevel } from "../../core/declarations.ts";
import type { Slot } from "../../core/ir/ir.ts";
import type { Span } from "../../model/span.ts";
import type { Desugared } from "../desugar/desugarProgram.ts";
import { hasModifier, isErased } from "../desugar/nodes.ts";
import { packagedModules, packageEntries } from "../project/loads.ts";
import type { OpenProject } from "../project/project.ts";
import { valueExports, resolveAlias } from "../syntax/declarationOf.ts";
import { lineageOf } from "../syntax/lineage.ts";
import { boundNames, unwrapped } from "../syntax/references.ts";
import { isInvariant } from "../syntax/riven/isInvariant.ts";
import { spanOf } from "../syntax/source/spanOf.ts";

interface Variable {
  /** The top-level name, followed by those inside namespaces. */
  readonly path: readonly string[];
  readonly symbol: ts.Symbol;
  /** The symbol of the top-level name. */
  readonly root: ts.Symbol;
  readonly statement: ts.Statement;
}

/** A variable that generated code can lead the runtime to. */
interface Located extends Variable {
  readonly slot: Slot;
  readonly isExported: boolean;
  /** The export of the variable itself, or else any export by which the runtime recognises its module. */
  readonly exportName: string;
  /** The name of that export inside its module. */
  readonly localName: string;
}

export type UsedConstant = Located & FrozenConstant;

interface ReadTopLevel extends TopLevel {
  /**
   * Finds the declarations of constants, in the order of their evaluation.
   *
   * @param compared The declarations of further constants, of which no part may differ.
   */
  readonly locate: (constants: readonly FrozenConstant[], compared: readonly Span[]) => readonly UsedConstant[];
}

export function readTopLevel(
  open: OpenProject,
  desugared: Desugared,
  roles: readonly ClassDeclaration[],
): ReadTopLevel {
  const { checker } = open;
  const files = [...new Set(desugared.modules.flatMap(({ span }) => desugared.nodeOf(span)?.getSourceFile() ?? []))];
  const packaged = packagedModules(open);
  const published = new Set(packageEntries(open).flatMap((entry) => [...valueExports(entry, checker).keys()]));
  const located = files.flatMap((file) => {
    const importable = [...valueExports(file, checker)].filter(
      ([symbol]) => !packaged.has(file) || published.has(symbol),
    );
    return locateIn(file, new Map(importable), desugared, checker);
  });
  const roleClasses = roles.flatMap((role) => lineageOf(role).classes);
  return {
    exports: exportsOf(files, checker).map(desugared.slotOf),
    freezable: located.filter((variable) => !mayBeInlined(variable)).map(({ slot }) => slot),
    inlined: located.filter(mayBeInlined).map(({ slot }) => slot),
    roles: roles.map(({ compilerNode }) => desugared.classSlot(compilerNode)),
    isOnlyCalledByRuntime: ({ span }) => isOnlyCalledByRuntime(desugared.nodeOf(span), roleClasses),
    locate: (constants, compared) =>
      located.flatMap((variable) => {
        if (compared.some((span) => declares(span, variable, open.root)))
          return [
            { ...variable, variable: variable.slot.global ?? variable.slot.name, except: [], onlyMethods: false },
          ];
        const [constant, ...others] = constants.filter((used) => used.variable === variable.slot.global);
        if (constant === undefined) return [];
        // Each role lists the settings that it does not use.
        const isExempt = (path: readonly string[]): boolean =>
          others.every(({ except }) => except.some((other) => isDeepStrictEqual(path, other)));
        return [{ ...variable, ...constant, except: constant.except.filter(isExempt) }];
      }),
  };
}

function declares(span: Span, { symbol }: Variable, root: string): boolean {
  return symbol.valueDeclaration !== undefined && isDeepStrictEqual(span, spanOf(symbol.valueDeclaration, root));
}

/** @param exportNames The exports of the file that generated code can import. */
function locateIn(
  file: ts.SourceFile,
  exportNames: ReadonlyMap<ts.Symbol, string>,
  { slotOf }: Desugared,
  checker: ts.TypeChecker,
): readonly Located[] {
  const variables = file.statements.flatMap((statement) => variablesOf(statement, checker));
  // The search needs the types of the variables, and that of a plan is costly.
  const needsAnchor = variables.some(({ root }) => !exportNames.has(root));
  const anchor = needsAnchor ? findAnchor(variables, exportNames, checker) : undefined;
  return variables.flatMap((variable) => {
    const { path, symbol, root, statement } = variable;
    const isExported = exportNames.has(root);
    const exported = isExported ? variable : anchor;
    if (exported === undefined) return [];
    const names = { exportName: exportNames.get(exported.root) ?? "", localName: exported.path[0] ?? "" };
    return [{ path, symbol, root, statement, slot: slotOf(symbol), isExported, ...names }];
  });
}

/** Finds an exported object by which the runtime can recognise the module of these variables. */
function findAnchor(
  variables: readonly Variable[],
  exportNames: ReadonlyMap<ts.Symbol, string>,
  checker: ts.TypeChecker,
): Variable | undefined {
  const anchors = variables.filter(({ root, statement }) => {
    if (!exportNames.has(root) || ts.isEnumDeclaration(statement)) return false;
    return (checker.getTypeOfSymbol(root).flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0;
  });
  // Another module may hold the same object in a variable of its own, but declares no class or function again.
  return anchors.find(({ statement }) => !ts.isVariableStatement(statement)) ?? anchors[0];
}

function variablesOf(statement: ts.Statement, checker: ts.TypeChecker): readonly Variable[] {
  return namesDeclaredBy(statement).flatMap((name): readonly Variable[] => {
    const isDefault = ts.isSourceFile(name);
    const found = checker.getSymbolAtLocation(name);
    const symbol = isDefault ? found?.exports?.get(ts.InternalSymbolName.Default) : found;
    if (symbol === undefined) return [];
    const text = isDefault ? "default" : name.text;
    if (!ts.isModuleDeclaration(statement)) return [{ path: [text], symbol, root: symbol, statement }];
    return exportedMembers(statement)
      .flatMap((member) => variablesOf(member, checker))
      .map((member) => ({ ...member, path: [text, ...member.path], root: symbol }));
  });
}

/** The file stands for `export default { … }`. The loader does not record an anonymous function or class. */
function namesDeclaredBy(statement: ts.Statement): readonly (ts.Identifier | ts.SourceFile)[] {
  if (isErased(statement)) return [];
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.flatMap(({ name }) => boundNames(name));
  if (ts.isExportAssignment(statement)) {
    const value = unwrapped(statement.expression);
    const isData = !ts.isIdentifier(value) && !ts.isFunctionLike(value) && !ts.isClassLike(value);
    return isData ? [statement.getSourceFile()] : [];
  }
  const name = ts.isDeclarationStatement(statement) ? statement.name : undefined;
  return name !== undefined && ts.isIdentifier(name) && !ts.isImportEqualsDeclaration(statement) ? [name] : [];
}

function exportedMembers({ body }: ts.ModuleDeclaration): readonly ts.Statement[] {
  if (body === undefined || ts.isIdentifier(body)) return [];
  if (ts.isModuleDeclaration(body)) return [body];
  return body.statements.filter((member) => hasModifier(member, ts.SyntaxKind.ExportKeyword));
}

function mayBeInlined({ statement, isExported }: Located): boolean {
  return ts.isEnumDeclaration(statement) && (!isExported || hasModifier(statement, ts.SyntaxKind.ConstKeyword));
}

/** Lists what modules export, also through their namespaces. */
function exportsOf(files: readonly ts.SourceFile[], checker: ts.TypeChecker): readonly ts.Symbol[] {
  const owners = new Set(files.flatMap((file) => checker.getSymbolAtLocation(file) ?? []));
  const isOwnNamespace = (node: ts.Node): boolean =>
    ts.isModuleDeclaration(node) && files.includes(node.getSourceFile());
  const exported: ts.Symbol[] = [];
  for (const owner of owners) {
    for (const symbol of checker.getExportsOfModule(owner)) {
      const target = resolveAlias(symbol, checker);
      if (target.declarations?.some(isOwnNamespace) === true) owners.add(target);
      exported.push(symbol);
    }
  }
  return exported;
}

function isOnlyCalledByRuntime(code: ts.Node | undefined, roleClasses: readonly ClassDeclaration[]): boolean {
  const owner = code && (ts.isClassLike(code) ? code : code.parent);
  const role = roleClasses.find(({ compilerNode }) => compilerNode === owner);
  return role?.getStaticMembers().some((member) => member.compilerNode === code && !isInvariant(member)) === false;
}
