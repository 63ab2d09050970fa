import { posix } from "node:path";
import { ts } from "ts-morph";
import { withWorkspaceSources } from "./workspaceSources.ts";

/** Creates a program that shares all syntax trees with another one, except those of the given texts. */
export function programLike(
  program: ts.Program,
  rootNames: readonly string[],
  options: ts.CompilerOptions,
  texts: ReadonlyMap<string, string> = new Map(),
): ts.Program {
  return ts.createProgram({ rootNames, options, host: hostLike(program, options, texts) });
}

export function hostLike(
  program: ts.Program,
  options: ts.CompilerOptions,
  texts: ReadonlyMap<string, string>,
): ts.CompilerHost {
  const disk = withWorkspaceSources(ts.createCompilerHost(options));
  const library = program.getSourceFiles().find((file) => program.isSourceFileDefaultLibrary(file));
  const libraryFolder = library === undefined ? undefined : posix.dirname(library.fileName);
  // Generated files may exist only in the program, in a folder that is not on the disk yet.
  const paths = [...texts.keys(), ...program.getRootFileNames()];
  return {
    ...disk,
    getSourceFile: (name, how) => {
      const text = texts.get(name);
      return text === undefined
        ? (program.getSourceFile(name) ?? disk.getSourceFile(name, how))
        : ts.createSourceFile(name, text, how, true);
    },
    fileExists: (name) => texts.has(name) || program.getSourceFile(name) !== undefined || disk.fileExists(name),
    directoryExists: (name) =>
      disk.directoryExists?.(name) !== false || paths.some((path) => path.startsWith(`${name}/`)),
    readFile: (name) => texts.get(name) ?? program.getSourceFile(name)?.text ?? disk.readFile(name),
    getCurrentDirectory: () => program.getCurrentDirectory(),
    ...(libraryFolder === undefined
      ? {}
      : {
          getDefaultLibLocation: () => libraryFolder,
          getDefaultLibFileName: (forOptions) => posix.join(libraryFolder, ts.getDefaultLibFileName(forOptions)),
        }),
  };
}
