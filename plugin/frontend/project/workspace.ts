/**
 * Creates TypeScript's programs, for the command line and for editors alike. No program changes once it has been
 * created.
 */
import { posix } from "node:path";
import { getLibFiles, libFolderInMemoryPath } from "@ts-morph/common";
import { ts } from "ts-morph";
import { typeScriptPath } from "../../diagnostics/typeScriptPath.ts";
import { DECLARATIONS, withWorkspaceSources } from "../config/workspaceSources.ts";
import { openProgram, type ProtocolLocation } from "./openProgram.ts";
import type { OpenProject } from "./project.ts";

/** File contents by absolute path. */
type Texts = ReadonlyMap<string, string>;

/**
 * The files from which a compiled workspace package is read. Code in place takes its declarations, because the rewrite
 * would edit sources that never run.
 */
export type WorkspacePackages = "sources" | "declarations";

/** The sources of one tsconfig.json, and their current program. */
export class Workspace {
  readonly #options: ts.CompilerOptions;
  readonly #unsaved: Texts;
  readonly #host: ts.CompilerHost;
  /** Caches module resolutions and package.json lookups until the next reset. */
  readonly #resolved: ts.ModuleResolutionCache;
  readonly #roots = new Set<string>();
  readonly #files = new Map<string, ts.SourceFile | undefined>();
  readonly #existence = new Map<string, boolean>();
  #program: ts.Program | undefined;
  #isStale = true;

  /**
   * @param unsaved The texts that replace those on disk, by `typeScriptPath`. The caller may change the map, and then calls
   *   `update`.
   */
  constructor(options: ts.CompilerOptions, unsaved: Texts = new Map(), packages: WorkspacePackages = "sources") {
    const host = ts.createCompilerHost(options);
    this.#options = options;
    this.#unsaved = unsaved;
    this.#host = {
      ...(packages === "sources" ? withWorkspaceSources(host) : host),
      // Skip most JSDoc, as `tsc` does: comments make up about half of the declaration files.
      jsDocParsingMode: ts.JSDocParsingMode.ParseForTypeErrors,
      getDefaultLibLocation: () => libFolderInMemoryPath,
      getDefaultLibFileName: (given) => posix.join(libFolderInMemoryPath, ts.getDefaultLibFileName(given)),
      fileExists: (path) => this.#exists(path),
      readFile: (path) => this.#read(path),
      getSourceFile: (path, how) => this.#sourceFile(path, how),
    };
    const canonical = this.#host.getCanonicalFileName.bind(this.#host);
    this.#resolved = ts.createModuleResolutionCache(this.#host.getCurrentDirectory(), canonical, options);
  }

  /**
   * Opens a protocol in the current program. Its plan need not exist.
   *
   * @param ambient The declaration files that apply without an import.
   */
  open(given: ProtocolLocation, ambient: readonly string[]): OpenProject {
    const files = given.files.map(typeScriptPath);
    const plans = given.plan === undefined ? [] : [typeScriptPath(given.plan)];
    const program = this.#programOf([...files, ...plans, ...ambient.map(typeScriptPath)]);
    const plan = plans.find((path) => program.getSourceFile(path) !== undefined);
    const location = { root: typeScriptPath(given.root), folder: typeScriptPath(given.folder), files, plan };
    return openProgram(program, location, (before, texts) => this.#changed(before, texts));
  }

  /** Returns the current program, extended with those of `files` that exist. */
  #programOf(files: readonly string[]): ts.Program {
    const added = files.filter((file) => !this.#roots.has(file) && this.#exists(file));
    for (const file of added) this.#roots.add(file);
    if (this.#program === undefined || this.#isStale || added.length > 0) {
      const rootNames = [...this.#roots];
      this.#program = ts.createProgram({
        rootNames,
        options: this.#options,
        host: { ...this.#host, ...this.#resolution() },
        ...(this.#program === undefined ? {} : { oldProgram: this.#program }),
      });
      this.#isStale = false;
    }
    return this.#program;
  }

  /** Derives a program from `before`, with files replaced or added. */
  #changed(before: ts.Program, given: Texts): ts.Program {
    const texts = new Map([...given].map(([path, text]) => [typeScriptPath(path), text]));
    const added = [...texts.keys()].filter((path) => before.getSourceFile(path) === undefined);
    const host: ts.CompilerHost = {
      ...this.#host,
      fileExists: (path) => texts.has(path) || this.#exists(path),
      readFile: (path) => texts.get(path) ?? this.#read(path),
      directoryExists: (path) => added.some((file) => file.startsWith(`${path}/`)) || ts.sys.directoryExists(path),
      getSourceFile: (path, how) => {
        const text = texts.get(path);
        if (text !== undefined) return parse(path, text, how, true);
        return before.getSourceFile(path) ?? this.#sourceFile(path, how);
      },
    };
    const rootNames = [...before.getRootFileNames(), ...added];
    return ts.createProgram({ rootNames, options: this.#options, host, oldProgram: before });
  }

  #resolution(): Pick<ts.CompilerHost, "getModuleResolutionCache" | "resolveModuleNameLiterals"> {
    return {
      getModuleResolutionCache: () => this.#resolved,
      resolveModuleNameLiterals: (names, from, redirected, options, file) =>
        names.map((name) => {
          const mode = ts.getModeForUsageLocation(file, name, options);
          return ts.resolveModuleName(name.text, from, options, this.#host, this.#resolved, redirected, mode);
        }),
    };
  }

  textOf(file: string): string | undefined {
    return this.#files.get(file)?.text;
  }

  update(file: string): void {
    const text = this.textOf(file);
    if (text === undefined || text === this.#read(file)) return;
    this.#files.delete(file);
    this.#isStale = true;
  }

  #sourceFile(path: string, how: ts.ScriptTarget | ts.CreateSourceFileOptions): ts.SourceFile | undefined {
    if (this.#files.has(path)) return this.#files.get(path);
    const text = this.#read(path);
    if (text === undefined) return undefined;
    const file = DECLARATIONS.test(path) ? parseDeclarations(path, text, how) : parse(path, text, how, true);
    this.#files.set(path, file);
    return file;
  }

  #read(path: string): string | undefined {
    return this.#unsaved.get(path) ?? libraryTexts().get(path) ?? ts.sys.readFile(path);
  }

  /**
   * Tests whether a file exists. Hits are cached until the next reset, and so are misses for package.json, which every
   * file looks up in each of its ancestor folders.
   */
  #exists(path: string): boolean {
    const known = this.#existence.get(path);
    if (known !== undefined) return known;
    const exists = this.#unsaved.has(path) || libraryTexts().has(path) || ts.sys.fileExists(path);
    if (exists || path.endsWith("/package.json")) this.#existence.set(path, exists);
    return exists;
  }
}

/** Parses a file without the module format that package.json implies; see `withoutModuleFormats`. */
function parse(
  path: string,
  text: string,
  how: ts.ScriptTarget | ts.CreateSourceFileOptions,
  parents: boolean,
): ts.SourceFile {
  const options = typeof how === "object" ? { ...how } : { languageVersion: how };
  delete options.impliedNodeFormat;
  return ts.createSourceFile(path, text, options, parents);
}

/**
 * Declaration files make up most of each program, and a process usually creates several programs with the same ones.
 */
const declarations = new Map<string, ts.SourceFile>();

function parseDeclarations(
  path: string,
  text: string,
  how: ts.ScriptTarget | ts.CreateSourceFileOptions,
): ts.SourceFile {
  const key = `${String(typeof how === "object" ? how.languageVersion : how)} ${path}`;
  const known = declarations.get(key);
  if (known?.text === text) return known;
  // These files are not checked, so even a comment with `{@link}` means nothing. Node's types have thousands.
  const options = typeof how === "object" ? how : { languageVersion: how };
  // The binder sets parent pointers later. Only the project's own sources are inspected before binding.
  const file = parse(path, text, { ...options, jsDocParsingMode: ts.JSDocParsingMode.ParseNone }, false);
  declarations.set(key, file);
  return file;
}

let library: Texts | undefined;

/** Returns the library files of ts-morph's TypeScript, which exist only in memory. */
function libraryTexts(): Texts {
  return (library ??= new Map(
    getLibFiles().map(({ fileName, text }) => [posix.join(libFolderInMemoryPath, fileName), text]),
  ));
}
