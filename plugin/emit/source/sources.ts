/** Gives the emitter the syntax trees and symbols behind the spans of the model. */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { modulesReached } from "../../frontend/project/modulesReached.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { isProjectImport } from "../../frontend/syntax/source/isProjectImport.ts";
import { relativePath } from "../../frontend/syntax/source/relativePath.ts";
import { spanOf } from "../../frontend/syntax/source/spanOf.ts";
import type { Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { largestNodes, type Range } from "../text/ranges.ts";

export class ProgramSources {
  readonly checker: ts.TypeChecker;
  /** The files of the project that the protocol imports, directly or not. */
  readonly modules: ReadonlySet<ts.SourceFile>;
  private readonly program: ts.Program;
  private readonly root: string;

  /** @param follows Decides whether an import leads to one of the {@link modules}. */
  constructor(open: OpenProject, follows = isProjectImport) {
    this.program = open.program;
    this.checker = this.program.getTypeChecker();
    this.root = open.root;
    const reached = [...modulesReached(open, follows).keys()];
    this.modules = new Set(reached.filter((file) => file !== open.plan?.compilerNode));
  }

  /** Returns the path of a file relative to the project root. */
  pathOf(file: Pick<ts.SourceFile, "fileName">): string {
    return relativePath(this.root, file.fileName);
  }

  rangeAt({ file: path, start, end }: Pick<Span, "file" | "start" | "end">): Range {
    const file = this.program.getSourceFile(posix.join(this.root, path));
    if (file === undefined) throw new Error(`${path} is missing from the program.`);
    return { file, start, end };
  }

  spanOf(node: ts.Node): Span {
    return spanOf(node, this.root);
  }

  classOf(role: Role): ts.ClassDeclaration {
    const [node] = largestNodes(this.rangeAt(role.span));
    if (node === undefined || !ts.isClassDeclaration(node)) throw new Error(`Role ${role.name} has no class.`);
    return node;
  }

  /** Follows imports and re-exports. */
  target(symbol: ts.Symbol): ts.Symbol {
    return isAlias(symbol) ? this.checker.getAliasedSymbol(symbol) : this.checker.getExportSymbolOfSymbol(symbol);
  }

  /**
   * Returns the name under which a module exports one of its own symbols with all of its declarations.
   *
   * @param asValue An `export type` does not count.
   */
  exportName(symbol: ts.Symbol, file: ts.SourceFile, asValue = true): string | undefined {
    const module = this.checker.getSymbolAtLocation(file);
    const target = this.target(symbol);
    // A type and a value may share a name, although only one of them is exported.
    if (
      !isAlias(symbol) &&
      symbol.declarations?.some((declaration) => !target.declarations?.includes(declaration)) === true
    )
      return undefined;
    // In an `ImportedName`, `*` stands for the namespace.
    const all = (module === undefined ? [] : this.checker.getExportsOfModule(module)).filter(
      (exported) => this.target(exported) === target && exported.name !== "*",
    );
    const values = all.filter(({ declarations = [] }) => !declarations.some(ts.isTypeOnlyExportDeclaration));
    const names = (asValue || values.length > 0 ? values : all).map(({ name }) => name);
    return names.includes(symbol.name) ? symbol.name : names[0];
  }

  /** Returns the name of a callee that a package or the language declares, such as `pure`. */
  libraryName(callee: ts.Expression): string | undefined {
    const symbol = this.checker.getSymbolAtLocation(callee);
    const target = symbol && this.target(symbol);
    const isOwn = target?.declarations?.some((declaration) => this.modules.has(declaration.getSourceFile())) ?? true;
    return isOwn ? undefined : target?.name;
  }
}

function isAlias({ flags }: ts.Symbol): boolean {
  return (flags & ts.SymbolFlags.Alias) !== 0;
}
