/** Reads a protocol from a program that is already parsed, and whose syntax trees survive edits of other files. */
import { createWrappedNode, Node, SymbolFlags, type SourceFile, type ts } from "ts-morph";
import { PLAN_FILE, isNamed } from "../config/protocolFolder.ts";
import { relativePath } from "../syntax/source/relativePath.ts";
import type { OpenProject } from "./project.ts";

/** The location of a protocol, as absolute paths with forward slashes. */
export interface ProtocolLocation {
  /** The folder to which file names in diagnostics are relative. */
  readonly root: string;
  readonly folder: string;
  readonly files: readonly string[];
  readonly plan: string | undefined;
}

/**
 * Opens a protocol in a program that has the analysis options and all of the protocol's files.
 *
 * @param change Derives a program with replaced or added files, keyed by absolute path.
 */
export function openProgram(
  program: ts.Program,
  location: ProtocolLocation,
  change: (before: ts.Program, texts: ReadonlyMap<string, string>) => ts.Program,
): OpenProject {
  const wrap = wrapperFor(program);
  const open = (path: string): SourceFile | undefined => {
    const file = program.getSourceFile(path);
    return file === undefined ? undefined : wrap(file);
  };
  return {
    root: location.root,
    folder: location.folder,
    sources: location.files.flatMap((file) => open(file) ?? []),
    plan: location.plan === undefined ? undefined : open(location.plan),
    program,
    checker: program.getTypeChecker(),
    fileAt: open,
    withTexts: (texts) => {
      const plan =
        location.plan ?? [...texts.keys()].find((path) => isNamed(relativePath(location.folder, path), PLAN_FILE));
      return openProgram(change(program, texts), { ...location, plan }, change);
    },
  };
}

/**
 * Wraps the syntax trees of a program for ts-morph. Wrapping each file separately would create separate contexts, in
 * which one class has several identities. This function therefore reaches every file by following symbols from one
 * context.
 */
function wrapperFor(program: ts.Program): (file: ts.SourceFile) => SourceFile | undefined {
  const [checker, compilerOptions] = [program.getTypeChecker(), program.getCompilerOptions()];
  let requested: ts.Symbol | undefined;
  const typeChecker: ts.TypeChecker = {
    ...checker,
    getSymbolsInScope: (node, meaning) =>
      requested === undefined ? checker.getSymbolsInScope(node, meaning) : [requested],
  };
  let world: Node | undefined;
  return (file) => {
    requested = checker.getSymbolAtLocation(file);
    // A script has no imports, so it declares no role and no symbol leads to it.
    if (requested === undefined) return createWrappedNode(file, { typeChecker, compilerOptions });
    world ??= createWrappedNode(file, { typeChecker, compilerOptions });
    const [module] = world.getSymbolsInScope(SymbolFlags.Module);
    requested = undefined;
    return module
      ?.getDeclarations()
      .filter(Node.isSourceFile)
      .find(({ compilerNode }) => compilerNode === file);
  };
}
