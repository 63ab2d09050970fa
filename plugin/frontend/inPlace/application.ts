/** An application that uses `Ahead`: a whole TypeScript project, of which Riven reads only what its predictors reach. */
import { dirname, join, resolve } from "node:path";
import { SyntaxKind, ts } from "ts-morph";
import { folderWith } from "../../../decorators/manifest.ts";
import { typeScriptPath } from "../../diagnostics/typeScriptPath.ts";
import type { Diagnostic } from "../../diagnostics/diagnostic.ts";
import { cached } from "../../model/lookUp.ts";
import { memoise } from "../../model/term.ts";
import { CallGraph, isTopLevel } from "../ahead/callGraph.ts";
import { nearestConfig } from "../config/nearestConfig.ts";
import { readConfig, rootOfDiagnostics } from "../project/openProject.ts";
import type { OpenProject } from "../project/project.ts";
import { Workspace } from "../project/workspace.ts";
import { RIVEN, rivenCall } from "../syntax/riven/rivenName.ts";
import { visitTree } from "../syntax/walk.ts";

export interface AheadProject {
  readonly open: OpenProject;
  /** Its files are the project's own TypeScript, including the sources of workspace packages. */
  readonly graph: CallGraph;
  /** The calls of `Ahead`. */
  readonly aheadCalls: readonly ts.CallExpression[];
  /** Lists the identifiers that may refer to a declaration, also through imports that rename it. */
  readonly usesOf: (declaration: ts.Node) => readonly ts.Identifier[];
}

/** The configuration of an application, before its sources are read. */
export interface LocatedApplication {
  readonly root: string;
  readonly options: ts.CompilerOptions;
  readonly files: readonly string[];
}

/** Returns the path of the `tsconfig.json` that applies to a module, or else that of its `package.json`. */
export function configurationOf(file: string): string {
  const folder = dirname(file);
  return nearestConfig(folder) ?? join(folderWith("package.json", folder) ?? folder, "package.json");
}

/** @param modules Absolute paths of modules with one configuration, which need not include them. */
export function locateApplication(
  modules: readonly string[],
): LocatedApplication | { readonly diagnostics: readonly Diagnostic[] } {
  const folder = dirname(modules[0] ?? "");
  const root = rootOfDiagnostics(folder);
  const config = readConfig(nearestConfig(folder), root);
  if ("diagnostics" in config) return config;
  const files = [...new Set([...config.included, ...modules].map(withSlashes))].sort();
  return { root: withSlashes(root), options: config.options, files };
}

function withSlashes(path: string): string {
  return typeScriptPath(resolve(path));
}

export function openApplication(
  { root, options, files }: LocatedApplication,
  workspace: Workspace = new Workspace(options, undefined, "declarations"),
): OpenProject {
  // ts-morph would wrap each file that is listed as a source.
  return workspace.open({ root, folder: root, files: [], plan: undefined }, files);
}

export const readApplication = memoise((open: OpenProject): AheadProject => {
  const files = ownFiles(open);
  const calls = files
    .filter(({ text }) => /\b(?:Ahead|pure|injective)\b/.test(text))
    .flatMap(({ fileName }) => open.fileAt(fileName)?.getDescendantsOfKind(SyntaxKind.CallExpression) ?? []);
  const callsOf = (...names: readonly string[]): readonly ts.CallExpression[] =>
    calls.filter((call) => names.includes(rivenCall(call) ?? "")).map(({ compilerNode }) => compilerNode);
  const pureCalls = callsOf("pure", "injective");
  const declared = new Set(pureCalls.filter(isTopLevelConstant).map(({ parent }) => parent));
  const nested = pureCalls.filter((call) => !isTopLevelConstant(call));
  const graph = new CallGraph(open.checker, new Set(files), declared, nested);
  return { open, graph, aheadCalls: callsOf("Ahead"), usesOf: indexUses(graph) };
});

function isTopLevelConstant({ parent }: ts.Node): boolean {
  if (!ts.isVariableDeclaration(parent) || !ts.isIdentifier(parent.name)) return false;
  return isTopLevel(parent) && (parent.parent.flags & ts.NodeFlags.Const) !== 0;
}

function ownFiles({ program, root }: OpenProject): readonly ts.SourceFile[] {
  // In Riven's own repository, `paths` leads to its sources.
  const entry = ts.resolveModuleName(RIVEN, `${root}/any.ts`, program.getCompilerOptions(), ts.sys).resolvedModule;
  const riven =
    entry && ["decorators", "runtime"].map((name) => `${dirname(dirname(entry.resolvedFileName))}/${name}/`);
  return program.getSourceFiles().filter(({ fileName, isDeclarationFile }) => {
    const isForeign = fileName.includes("/node_modules/") || riven?.some((folder) => fileName.startsWith(folder));
    return !isDeclarationFile && /\.(?:[cm]?ts|tsx)$/.test(fileName) && isForeign !== true;
  });
}

/** Resolving every name of a project would take as long as checking it, so only those with a fitting text are resolved. */
function indexUses(graph: CallGraph): AheadProject["usesOf"] {
  const byText = new Map<string, ts.Identifier[]>();
  const renamings: ts.Identifier[] = [];
  for (const file of graph.files)
    visitTree(file, (node) => {
      if (!ts.isIdentifier(node)) return;
      const { parent } = node;
      const isSpecifier = ts.isImportSpecifier(parent) || ts.isExportSpecifier(parent);
      if (ts.isImportClause(parent) || (isSpecifier && parent.propertyName !== undefined)) renamings.push(node);
      else if (!isSpecifier) cached(byText, node.text, () => []).push(node);
    });
  const otherNames = new Map<ts.Node | undefined, Set<string>>();
  for (const name of renamings) cached(otherNames, graph.declarationOf(name), () => new Set()).add(name.text);
  return memoise((declaration: ts.Node) => {
    const own = ts.getNameOfDeclaration(declaration as ts.Declaration);
    const texts = new Set([...(own && ts.isIdentifier(own) ? [own.text] : []), ...(otherNames.get(declaration) ?? [])]);
    const candidates = [...texts].flatMap((text) => byText.get(text) ?? []);
    return candidates.filter(
      (name) => name !== own && !ts.isPartOfTypeNode(name) && graph.declarationOf(name) === declaration,
    );
  });
}
