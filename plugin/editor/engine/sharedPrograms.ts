/**
 * Shares one program among all protocols under a tsconfig.json. TypeScript's library and package types are read once,
 * and after an edit the new program reuses every syntax tree except that of the edited file.
 */
import { existsSync } from "node:fs";
import { join, posix } from "node:path";
import { getLibFiles, libFolderInMemoryPath } from "@ts-morph/common";
import { ts } from "ts-morph";
import { CachedReadings } from "../../frontend/incremental/cachedReadings.ts";
import {
  locateProtocol,
  refuseWithoutRole,
  type LocatedProtocol,
  type OpenResult,
} from "../../frontend/project/openProject.ts";
import { findModule, isProtocolFile, PLAN_FILE } from "../../frontend/config/protocolFolder.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { relativePath } from "../../frontend/syntax/source/relativePath.ts";
import { findProtocol, type UnsavedTexts } from "./findProtocol.ts";
import { openProgram } from "./openProgram.ts";
import { withTypesOfRiven } from "./typesOfRiven.ts";

type Texts = ReadonlyMap<string, string>;

export class SharedPrograms {
  readonly #unsaved: UnsavedTexts;
  /** Keyed by the path of the tsconfig.json. */
  readonly #workspaces = new Map<string, Workspace>();
  /** Caches each protocol's files and options, because locating them on disk takes longer than processing an edit. */
  readonly #located = new Map<string, LocatedProtocol>();
  /** Keyed by the protocol's folder. */
  readonly #readings = new Map<string, CachedReadings>();

  constructor(unsaved: UnsavedTexts) {
    this.#unsaved = unsaved;
  }

  /** Opens a protocol like `openProject`, but prefers unsaved texts to those on disk. */
  open(folder: string): OpenResult<OpenProject> {
    const located = this.#located.get(folder) ?? locateProtocol(folder);
    if ("diagnostics" in located) return located;
    this.#located.set(folder, located);
    const { root, configFile = root, options } = located;
    const workspace = this.#workspaces.get(configFile) ?? new Workspace(withTypesOfRiven(options, root), this.#unsaved);
    this.#workspaces.set(configFile, workspace);
    const onlyOpen = [...this.#unsaved.keys()].filter(
      (file) => isProtocolFile(relativePath(folder, file)) && findProtocol(file, this.#unsaved) === folder,
    );
    const files = [...new Set([...located.files, ...onlyOpen])].sort();
    const plan =
      findModule(folder, PLAN_FILE, (path) => this.#unsaved.has(path) || existsSync(path)) ?? join(folder, PLAN_FILE);
    const program = workspace.programOf([...files, plan, ...located.ambient]);
    const place = { root, folder, files, plan: program.getSourceFile(plan) === undefined ? undefined : plan };
    const cache = this.#readings.get(folder) ?? new CachedReadings();
    this.#readings.set(folder, cache);
    const opened = openProgram(program, place, (before, texts) => workspace.changed(before, texts));
    return refuseWithoutRole({ ...opened, cache }, folder);
  }

  /** Returns the text that the programs have for a file. It may be older than the text on disk. */
  textOf(file: string): string | undefined {
    return [...this.#workspaces.values()].map((workspace) => workspace.textOf(file)).find((text) => text !== undefined);
  }

  /** Reloads a file in every workspace that contains it. */
  update(file: string): void {
    for (const workspace of this.#workspaces.values()) workspace.update(file);
  }

  /**
   * Discards all caches. Imports may resolve differently after files are created or deleted, or a configuration
   * changes.
   */
  reset(): void {
    this.#workspaces.clear();
    this.#readings.clear();
    this.#located.clear();
  }
}

/** The sources of one tsconfig.json, and their current program. */
class Workspace {
  readonly #options: ts.CompilerOptions;
  readonly #unsaved: UnsavedTexts;
  readonly #host: ts.CompilerHost;
  /** Caches module resolutions and package.json lookups until the next reset. */
  readonly #resolved: ts.ModuleResolutionCache;
  readonly #roots = new Set<string>();
  readonly #files = new Map<string, ts.SourceFile | undefined>();
  readonly #existence = new Map<string, boolean>();
  #program: ts.Program | undefined;
  #isStale = true;

  constructor(options: ts.CompilerOptions, unsaved: UnsavedTexts) {
    this.#options = options;
    this.#unsaved = unsaved;
    this.#host = {
      ...ts.createCompilerHost(options),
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

  /** Returns the current program, extended with those of `files` that exist. */
  programOf(files: readonly string[]): ts.Program {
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
  changed(before: ts.Program, texts: Texts): ts.Program {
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
    // The binder sets parent pointers later. Only the project's own sources are inspected before binding.
    const file = text === undefined ? undefined : parse(path, text, how, !path.endsWith(".d.ts"));
    if (file !== undefined) this.#files.set(path, file);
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

/**
 * Parses a file without the module format implied by package.json. The command line ignores that format too, and all
 * integrations must report the same diagnostics.
 */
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

let library: Texts | undefined;

/** Returns the library files of ts-morph's TypeScript, which exist only in memory. */
function libraryTexts(): Texts {
  return (library ??= new Map(
    getLibFiles().map(({ fileName, text }) => [posix.join(libFolderInMemoryPath, fileName), text]),
  ));
}
