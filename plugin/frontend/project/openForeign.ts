/**
 * Reads a protocol from a program that somebody else has made: an editor's, which has everything parsed and checked already.
 *
 * The program has to come from the TypeScript that ts-morph runs on: engines number kinds of types differently, and nothing
 * would notice.
 */
import { posix } from "node:path";
import { createWrappedNode, Node, SymbolFlags, type SourceFile, type ts } from "ts-morph";
import { uncheckedBy, withStrictTypes } from "../config/compilerOptions.ts";
import { programLike } from "../config/programLike.ts";
import { PLAN_FILE } from "../config/protocolFolder.ts";
import type { OpenProject } from "./project.ts";

/** Where a protocol is: absolute paths with forward slashes. */
export interface ProtocolPlace {
  /** The folder that the files of diagnostics are relative to. */
  readonly root: string;
  readonly folder: string;
  readonly files: readonly string[];
  readonly plan: string | undefined;
}

/** Opens a protocol in a program. The program is not changed; it stays usable, and is used, as long as the result is. */
export function openForeign(program: ts.Program, place: ProtocolPlace): OpenProject {
  const files = place.plan === undefined ? place.files : [...place.files, place.plan];
  const isWhole =
    files.every((file) => program.getSourceFile(file) !== undefined) &&
    uncheckedBy(program.getCompilerOptions()).length === 0;
  const whole = isWhole ? program : programOf(program, files, new Map());
  return openProgram(whole, place, (before, texts) => programOf(before, [...files, ...texts.keys()], texts));
}

/**
 * Opens a protocol in a program that was made as Riven reads protocols, and has all of its files.
 *
 * @param change Makes a program like another one, with other texts or more files, by absolute path.
 */
export function openProgram(
  program: ts.Program,
  place: ProtocolPlace,
  change: (before: ts.Program, texts: ReadonlyMap<string, string>) => ts.Program,
): OpenProject {
  const wrap = wrapperFor(program);
  const open = (path: string): SourceFile | undefined => {
    const file = program.getSourceFile(path);
    return file === undefined ? undefined : wrap(file);
  };
  return {
    root: place.root,
    folder: place.folder,
    sources: place.files.flatMap((file) => open(file) ?? []),
    plan: place.plan === undefined ? undefined : open(place.plan),
    project: {
      getSourceFile: open,
      getProgram: () => ({ compilerObject: program }),
      withTexts: (texts) => {
        const newPlan = posix.join(place.folder, PLAN_FILE);
        const plan = place.plan ?? (texts.has(newPlan) ? newPlan : undefined);
        return openProgram(change(program, texts), { ...place, plan }, change);
      },
    },
  };
}

/**
 * Gives the syntax trees of a program to ts-morph. It wraps a node at a time, each in a world of its own, where one class
 * would not be the same as seen from another file; but it follows symbols within a world, so that is how it gets to each file.
 */
function wrapperFor(program: ts.Program): (file: ts.SourceFile) => SourceFile | undefined {
  const [checker, compilerOptions] = [program.getTypeChecker(), program.getCompilerOptions()];
  let wanted: ts.Symbol | undefined;
  const typeChecker: ts.TypeChecker = {
    ...checker,
    getSymbolsInScope: (node, meaning) => (wanted === undefined ? checker.getSymbolsInScope(node, meaning) : [wanted]),
  };
  let world: Node | undefined;
  return (file) => {
    wanted = checker.getSymbolAtLocation(file);
    // A script can import nothing, so there is no role in it, and nobody follows a symbol there.
    if (wanted === undefined) return createWrappedNode(file, { typeChecker, compilerOptions });
    world ??= createWrappedNode(file, { typeChecker, compilerOptions });
    const [module] = world.getSymbolsInScope(SymbolFlags.Module);
    wanted = undefined;
    return module
      ?.getDeclarations()
      .filter(Node.isSourceFile)
      .find(({ compilerNode }) => compilerNode === file);
  };
}

/** Creates a program of some files and what they need, with the options of the analysis. */
function programOf(program: ts.Program, files: readonly string[], texts: ReadonlyMap<string, string>): ts.Program {
  // What a project declares for everybody is there for these files too.
  const declarations = program.getRootFileNames().filter((name) => /\.d\.[cm]?ts$/.test(name));
  const rootNames = [...new Set([...declarations, ...files])];
  return programLike(program, rootNames, withStrictTypes(program.getCompilerOptions()), texts);
}
