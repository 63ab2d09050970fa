/**
 * One program for all protocols below a tsconfig.json: TypeScript's library and the types of packages are read once, and an
 * edit makes a new program that shares everything with the last one but the syntax tree of the edited file.
 */
import { existsSync } from "node:fs";
import { join, posix } from "node:path";
import { getLibFiles, libFolderInMemoryPath } from "@ts-morph/common";
import { ts } from "ts-morph";
import { CachedReadings } from "../../frontend/incremental/cachedReadings.ts";
import { openProgram } from "../../frontend/project/openForeign.ts";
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
import { withTypesOfRiven } from "./typesOfRiven.ts";

type Texts = ReadonlyMap<string, string>;

export class SharedPrograms {
  readonly #unsaved: UnsavedTexts;
  /** By the path of the tsconfig.json. */
  readonly #workspaces = new Map<string, Workspace>();
  /** Where protocols are, and with which options: asking that of the disk takes longer than reading an edit. */
  readonly #located = new Map<string, LocatedProtocol>();
  /** By the folder of the protocol. */
  readonly #kept = new Map<string, CachedReadings>();

  constructor(unsaved: UnsavedTexts) {
    this.#unsaved = unsaved;
  }

  /** Opens a protocol as `openProject` does, with the texts that are not saved in place of those on disk. */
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
    const program = workspace.programOf([...files, plan]);
    const place = { root, folder, files, plan: program.getSourceFile(plan) === undefined ? undefined : plan };
    const kept = this.#kept.get(folder) ?? new CachedReadings();
    this.#kept.set(folder, kept);
    const opened = openProgram(program, place, (before, texts) => workspace.changed(before, texts));
    return refuseWithoutRole({ ...opened, kept }, folder);
  }

  /** Takes over what a file says now, wherever it is open. */
  update(file: string): void {
    for (const workspace of this.#workspaces.values()) workspace.update(file);
  }

  /** Forgets everything: files have come or gone, or a configuration has changed, and imports may lead elsewhere. */
  reset(): void {
    this.#workspaces.clear();
    this.#kept.clear();
    this.#located.clear();
  }
}

/** The sources that belong to one tsconfig.json, and the program of them as they are now. */
class Workspace {
  readonly #options: ts.CompilerOptions;
  readonly #unsaved: UnsavedTexts;
  readonly #host: ts.CompilerHost;
  /** Where imports lead, and what package.json says of each folder: the same until everything is forgotten. */
  readonly #resolved: ts.ModuleResolutionCache;
  readonly #roots = new Set<string>();
  readonly #files = new Map<string, ts.SourceFile | undefined>();
  readonly #there = new Map<string, boolean>();
  #program: ts.Program | undefined;
  #isStale = true;

  constructor(options: ts.CompilerOptions, unsaved: UnsavedTexts) {
    this.#options = options;
    this.#unsaved = unsaved;
    this.#host = {
      ...ts.createCompilerHost(options),
      // As the compiler on the command line does: comments are half of all declarations.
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

  /** The program as the texts are now, with these files in it as far as they are there. */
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

  /** A program with other texts, or more files. */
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

  update(file: string): void {
    const text = this.#files.get(file)?.text;
    if (text === undefined || text === this.#read(file)) return;
    this.#files.delete(file);
    this.#isStale = true;
  }

  #sourceFile(path: string, how: ts.ScriptTarget | ts.CreateSourceFileOptions): ts.SourceFile | undefined {
    if (this.#files.has(path)) return this.#files.get(path);
    const text = this.#read(path);
    // The binder says of each node what is around it; before that only our own files are looked at.
    const file = text === undefined ? undefined : parse(path, text, how, !path.endsWith(".d.ts"));
    if (file !== undefined) this.#files.set(path, file);
    return file;
  }

  #read(path: string): string | undefined {
    return this.#unsaved.get(path) ?? libraryTexts().get(path) ?? ts.sys.readFile(path);
  }

  /** What is there stays there until everything is forgotten, and no package.json comes. Each file asks for those of its folders. */
  #exists(path: string): boolean {
    const known = this.#there.get(path);
    if (known !== undefined) return known;
    const isThere = this.#unsaved.has(path) || libraryTexts().has(path) || ts.sys.fileExists(path);
    if (isThere || path.endsWith("/package.json")) this.#there.set(path, isThere);
    return isThere;
  }
}

/**
 * Without the format that the nearest package.json asks for: the command line does not know it either, and a project without one
 * would be told that its files are CommonJS by some doors only.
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

/** The library of the TypeScript that ts-morph carries, which is not on disk. */
function libraryTexts(): Texts {
  return (library ??= new Map(
    getLibFiles().map(({ fileName, text }) => [posix.join(libFolderInMemoryPath, fileName), text]),
  ));
}
