/**
 * Caches the analyses of the protocols in a tsserver program. The server creates a new program after every edit but
 * reuses the syntax trees of unchanged files, so tree identity shows which analyses are still valid.
 */
import { existsSync } from "node:fs";
import { sep } from "node:path";
import type { ts } from "ts-morph";
import { openForeign, type ProtocolPlace } from "../../frontend/project/openForeign.ts";
import { locateProtocol, refuseWithoutRole } from "../../frontend/project/openProject.ts";
import { findModule, isProtocolFile, PLAN_FILE } from "../../frontend/config/protocolFolder.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { relativePath } from "../../frontend/syntax/source/relativePath.ts";
import { compileProject, emptyResult, withOutput, type CompileResult } from "../../pipeline.ts";
import { filesReached } from "../engine/filesReached.ts";
import { findProtocol, type UnsavedTexts } from "../engine/findProtocol.ts";

/** The server's program, the file that a request concerns, and the texts that are open in the editor. */
export interface Query {
  readonly program: ts.Program;
  readonly fileName: string;
  readonly unsaved: UnsavedTexts;
}

interface Analysed {
  readonly place: ProtocolPlace | undefined;
  /** Excludes the diagnostics of the output check until `hasOutput` is set. */
  result: CompileResult;
  hasOutput: boolean;
  /** Syntax trees only, so that the cache does not retain the server's old programs. */
  readonly dependsOn: readonly ts.SourceFile[];
}

export class Analyses {
  readonly #analysed = new Map<string, Analysed>();
  #names: readonly string[] = [];

  /**
   * Analyses the protocol that contains the file, without checking its output. Returns undefined if there is no such
   * protocol.
   */
  check(query: Query): CompileResult | undefined {
    return this.#analyse(query)?.result;
  }

  /** Extends `check` by generating and type-checking the output, which roughly doubles the time. */
  checkOutput(query: Query): CompileResult | undefined {
    const analysed = this.#analyse(query);
    if (analysed?.place !== undefined && !analysed.hasOutput) {
      analysed.result = withOutput(openForeign(query.program, analysed.place), analysed.result);
      analysed.hasOutput = true;
    }
    return analysed?.result;
  }

  /** Opens the file's protocol for trial edits. Returns undefined if there is none. */
  open(query: Query): OpenProject | undefined {
    const place = this.#analyse(query)?.place;
    return place === undefined ? undefined : openForeign(query.program, place);
  }

  #analyse({ program, fileName, unsaved }: Query): Analysed | undefined {
    const folder = findProtocol(fileName, unsaved);
    if (folder === undefined) return undefined;
    const names = program.getSourceFiles().map((file) => file.fileName);
    if (names.length !== this.#names.length || names.some((name, i) => name !== this.#names[i])) {
      this.#analysed.clear(); // the set of files changed, so imports may resolve differently
      this.#names = names;
    }
    const known = this.#analysed.get(folder);
    if (known?.dependsOn.every((one) => program.getSourceFile(one.fileName) === one) === true) return known;
    const analysed = analyse(program, folder, unsaved);
    this.#analysed.set(folder, analysed);
    return analysed;
  }
}

function analyse(program: ts.Program, folder: string, unsaved: UnsavedTexts): Analysed {
  const everything = program.getSourceFiles();
  const without = (diagnostics: CompileResult["diagnostics"]): Analysed => ({
    place: undefined,
    result: emptyResult(folder, diagnostics),
    hasOutput: true,
    dependsOn: everything,
  });
  const located = locateProtocol(folder);
  if ("diagnostics" in located) return without(located.diagnostics);
  const onlyOpen = [...unsaved.keys()].filter(
    (file) => isProtocolFile(relativePath(folder, file)) && findProtocol(file, unsaved) === folder,
  );
  const plan = findModule(folder, PLAN_FILE, (path) => program.getSourceFile(path) !== undefined || existsSync(path));
  const place: ProtocolPlace = {
    root: slashes(located.root),
    folder: slashes(folder),
    files: [...new Set([...located.files, ...onlyOpen].map(slashes))].sort(),
    plan: plan === undefined ? undefined : slashes(plan),
  };
  const opened = refuseWithoutRole(openForeign(program, place), folder);
  if (opened.diagnostics !== undefined) return without(opened.diagnostics);
  const reached = filesReached(opened.project);
  return {
    place,
    result: compileProject(opened.project, { emit: false }),
    hasOutput: false,
    dependsOn: reached === undefined ? everything : [...reached].flatMap((path) => program.getSourceFile(path) ?? []),
  };
}

function slashes(path: string): string {
  return path.split(sep).join("/");
}
