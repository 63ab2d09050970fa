/**
 * Lets several programs use one type checker. TypeScript creates one for each program, which resolves the types of the
 * library and of Riven again, and that takes longer than all of Riven's passes on a small protocol.
 *
 * A checker reads the global declarations when it starts, and each module only on demand. It can therefore take
 * further modules, provided that they declare nothing global, replace no file, and no earlier file imports them.
 */
import { isDeepStrictEqual } from "node:util";
import { ts } from "ts-morph";

/** The parts of TypeScript that its public types omit. */
interface Internals {
  createTypeChecker(host: Host): Checker;
  bindSourceFile(file: ts.SourceFile, options: ts.CompilerOptions): void;
}
interface Host extends ts.Program {
  getResolvedModule(file: ts.SourceFile, name: string, mode: ts.ResolutionMode): unknown;
}
interface Checker extends ts.TypeChecker {
  getDiagnostics(file: ts.SourceFile): readonly ts.Diagnostic[];
  getGlobalDiagnostics(): readonly ts.Diagnostic[];
}
interface BoundFile extends ts.SourceFile {
  readonly bindDiagnostics: readonly ts.Diagnostic[];
  /** The comments that expect or ignore an error. */
  readonly commentDirectives?: readonly unknown[];
  readonly moduleAugmentations: readonly unknown[];
}

const internals = ts as unknown as Internals;

export class SharedChecker {
  readonly #checker: Checker;
  /** Each file by its name, with the program that has resolved its imports. */
  readonly #files = new Map<string, { readonly file: ts.SourceFile; readonly program: Host }>();
  #latest: ts.Program;

  constructor(program: ts.Program) {
    this.#latest = program;
    this.#add(program);
    this.#checker = internals.createTypeChecker({
      ...program,
      getSourceFiles: () => this.#latest.getSourceFiles(),
      getSourceFile: (name) => this.#files.get(name)?.file,
      getResolvedModule: (file, name, mode) =>
        this.#files.get(file.fileName)?.program.getResolvedModule(file, name, mode),
    });
  }

  /** The number of files that the checker keeps in memory. */
  get size(): number {
    return this.#files.size;
  }

  /** Tests whether a program that is derived from an earlier one only adds modules. */
  canCheck(program: ts.Program): boolean {
    const fits = (file: ts.SourceFile): boolean => {
      const known = this.#files.get(file.fileName);
      return known === undefined ? declaresNothingGlobal(file) : known.file === file;
    };
    const hasSameOptions = isDeepStrictEqual(program.getCompilerOptions(), this.#latest.getCompilerOptions());
    return hasSameOptions && program.getSourceFiles().every(fits);
  }

  /** Returns a copy of a program that uses this checker. {@link canCheck} must hold. */
  attach(program: ts.Program): ts.Program {
    this.#latest = program;
    this.#add(program);
    return {
      ...program,
      getTypeChecker: () => this.#checker,
      getGlobalDiagnostics: () => this.#checker.getGlobalDiagnostics(),
      // Few files have errors, and those get them from the program's own checker, exactly as TypeScript reports them.
      getSemanticDiagnostics: (file, ...rest) =>
        file !== undefined && this.#isFaultless(file) ? [] : program.getSemanticDiagnostics(file, ...rest),
    };
  }

  #add(program: ts.Program): void {
    for (const file of program.getSourceFiles()) {
      if (this.#files.has(file.fileName)) continue;
      internals.bindSourceFile(file, program.getCompilerOptions());
      this.#files.set(file.fileName, { file, program: program as Host });
    }
  }

  #isFaultless(file: ts.SourceFile): boolean {
    const { bindDiagnostics, commentDirectives = [], referencedFiles, typeReferenceDirectives } = file as BoundFile;
    const doubts = [...bindDiagnostics, ...commentDirectives, ...referencedFiles, ...typeReferenceDirectives];
    return doubts.length === 0 && this.#checker.getDiagnostics(file).length === 0;
  }
}

function declaresNothingGlobal(file: ts.SourceFile): boolean {
  return ts.isExternalModule(file) && !file.isDeclarationFile && (file as BoundFile).moduleAugmentations.length === 0;
}
