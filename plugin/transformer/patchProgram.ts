/**
 * Adapts the transform to TypeScript's own compiler. A transformer of syntax trees could not add the generated files,
 * and the Nest CLI lets no plugin replace its program. The program is therefore patched, so that a second one, which
 * has the prepared sources, checks and emits for it.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { ts } from "ts-morph";
import { messageOf } from "../editor/index.ts";
import { isNamed, PLAN_FILE } from "../internal.ts";
import { isProjectModule } from "../loader/bindModule.ts";
import type { RivenOptions } from "./adaptModule.ts";
import { BoundModules } from "./boundModules.ts";
import type { BuiltProtocol, BuiltProtocols } from "./builtProtocols.ts";
import { finishCompiled, prepareSource, renderAll, splitInlineMap, textOf, type PreparedSource } from "./transform.ts";

/** The project's compiler. Under ts-patch, `createProgram` would apply every other plugin a second time. */
export type TypeScript = typeof ts & { readonly originalCreateProgram?: typeof ts.createProgram };

/** An incremental build calls this internal method in place of `getSemanticDiagnostics`. */
export type IncrementalProgram = ts.Program & { getBindAndCheckDiagnostics: ts.Program["getSemanticDiagnostics"] };

/** The modules whose text the first step has supplied, by absolute path. */
type Sources = ReadonlyMap<string, PreparedSource>;

export function patchProgram(
  typescript: TypeScript,
  program: IncrementalProgram,
  options: RivenOptions,
  protocols: BuiltProtocols,
): void {
  const { sources, built } = prepareProgram(program, options, protocols);
  const prepared = createPrepared(typescript, program, sources);
  redirectChecks(program, prepared);
  redirectEmit(typescript, program, prepared, sources, new BoundModules(protocols));

  // An incremental build would keep the diagnostics of a file after an edit of the plan had resolved them.
  const diagnostics = [
    ...prepared.getGlobalDiagnostics(),
    ...built.flatMap((protocol) => errorsOf(typescript, protocol)),
  ];
  for (const target of [program, prepared]) target.getGlobalDiagnostics = () => diagnostics;
  // TypeScript would fail the build for a warning too.
  const warnings = renderAll(built, "warning");
  if (warnings !== "") process.stderr.write(`${warnings}\n`);
}

function prepareProgram(
  program: IncrementalProgram,
  options: RivenOptions,
  protocols: BuiltProtocols,
): { sources: Sources; built: readonly BuiltProtocol[] } {
  const own = program
    .getSourceFiles()
    .filter((file) => !file.isDeclarationFile && !program.isSourceFileFromExternalLibrary(file));
  const sources = new Map<string, PreparedSource>();
  const built = new Map<string, BuiltProtocol>();
  const prepare = (file: string, text: string): void => {
    const source = prepareSource(text, file, { ...options, importsJavaScript: true }, protocols);
    if (source !== undefined) sources.set(file, source);
    // A library may have a plan, but no system.
    const isPlan = options.rewrite !== false && isNamed(basename(file), PLAN_FILE);
    for (const protocol of isPlan ? [protocols.build(dirname(file))] : (source?.built ?? []))
      built.set(protocol.folder, protocol);
  };
  for (const { fileName, text } of own) prepare(resolve(fileName), text);
  // The program has read the output of the previous build, if any.
  for (const file of [...built.values()].flatMap(({ outputs }) => outputs)) prepare(file, readFileSync(file, "utf8"));
  return { sources, built: [...built.values()] };
}

function createPrepared(typescript: TypeScript, program: IncrementalProgram, sources: Sources): IncrementalProgram {
  const options = program.getCompilerOptions();
  const disk = typescript.createCompilerHost(options);
  const getSourceFile: ts.CompilerHost["getSourceFile"] = (file, language) => {
    const source = sources.get(resolve(file));
    if (source !== undefined) return typescript.createSourceFile(file, source.code, language);
    // A file of a package that is installed twice stands for its twin, and belongs to one program.
    const parsed = program.getSourceFile(file);
    return parsed === undefined || "redirectInfo" in parsed ? disk.getSourceFile(file, language) : parsed;
  };
  return (typescript.originalCreateProgram ?? typescript.createProgram)({
    // The build has deleted the components that the plan no longer has.
    rootNames: [...program.getRootFileNames(), ...sources.keys()].filter((file) => existsSync(file)),
    options,
    projectReferences: program.getProjectReferences() ?? [],
    host: { ...disk, getSourceFile },
  }) as IncrementalProgram;
}

function redirectChecks(program: IncrementalProgram, prepared: IncrementalProgram): void {
  for (const check of ["getSemanticDiagnostics", "getBindAndCheckDiagnostics", "getDeclarationDiagnostics"] as const) {
    Reflect.set(program, check, (file?: ts.SourceFile) => {
      const counterpart = file && prepared.getSourceFile(file.fileName);
      return file !== undefined && counterpart === undefined ? [] : prepared[check](counterpart);
    });
  }
}

function redirectEmit(
  typescript: TypeScript,
  program: IncrementalProgram,
  prepared: IncrementalProgram,
  sources: Sources,
  bound: BoundModules,
): void {
  const { writeFile } = typescript.createCompilerHost(program.getCompilerOptions());
  const pending = [...sources.keys()].flatMap((file) => prepared.getSourceFile(file) ?? []);
  program.emit = (file, write = writeFile, ...rest) => {
    if (file === undefined)
      return prepared.emit(
        undefined,
        finishing(write, sources, (path) => bound.has(path)),
        ...rest,
      );
    // An incremental build asks only for the files that it has seen change, and its writer knows no others. It would
    // not write a module again when a role begins to import it, so it binds them all.
    const [, onlyDeclarations] = rest;
    if (!onlyDeclarations)
      for (const other of pending.splice(0))
        prepared.emit(other, finishing(writeFile, sources, isProjectModule), ...rest);
    const counterpart = prepared.getSourceFile(file.fileName);
    if (counterpart === undefined) return { emitSkipped: false, diagnostics: [] };
    return prepared.emit(counterpart, finishing(write, sources, isProjectModule), ...rest);
  };
}

/** Applies the second step to the JavaScript that TypeScript writes. A separate source map precedes its module. */
function finishing(
  write: ts.WriteFileCallback,
  sources: Sources,
  isBound: (file: string) => boolean,
): ts.WriteFileCallback {
  const maps = new Map<string, string>();
  return (path, text, hasByteOrderMark, onError, files, data) => {
    if (/\.[cm]?jsx?\.map$/.test(path)) return void maps.set(path, text);
    const writeText = (code: string): void => write(path, code, hasByteOrderMark, onError, files, data);
    if (!/\.[cm]?jsx?$/.test(path)) return writeText(text);
    const file = resolve(files?.[0]?.fileName ?? path);
    const source = sources.get(file);
    // TypeScript emits despite errors, and `nest start --watch` has counted them before it calls a plugin.
    const errors = renderAll(source?.built ?? [], "error");
    if (errors !== "") return writeText(`throw new Error(\n${JSON.stringify(errors)});\n${text}`);

    const binding = isBound(file) ? {} : undefined;
    const separateMap = maps.get(`${path}.map`);
    if (separateMap === undefined) {
      const compiled = splitInlineMap(text);
      const finished = finishCompiled(compiled, file, source, binding);
      return writeText(compiled.map === undefined ? finished.code : textOf(finished));
    }
    const comment = text.lastIndexOf("//# sourceMappingURL=");
    const finished = finishCompiled({ code: text.slice(0, comment), map: separateMap }, file, source, binding);
    write(`${path}.map`, finished.map ?? separateMap, false, onError, files);
    return writeText(finished.code + text.slice(comment));
  };
}

function errorsOf(typescript: TypeScript, { root, diagnostics }: BuiltProtocol): readonly ts.Diagnostic[] {
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  return errors.map((error) => {
    const { file, start, end } = error.span;
    const path = join(root, file);
    return {
      file: typescript.createSourceFile(path, typescript.sys.readFile(path) ?? "", typescript.ScriptTarget.Latest),
      start,
      length: end - start,
      category: typescript.DiagnosticCategory.Error,
      code: Number(error.code.slice("RVN".length)),
      messageText: `${error.code} ${messageOf(error)}`,
    };
  });
}
