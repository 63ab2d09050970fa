/**
 * What is known of the protocols in the program of a TypeScript server. The server makes a new program after every edit, and
 * keeps in it the syntax trees of all files that did not change: by them one sees which protocols have to be analysed again.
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

/** The program of the server, the file that it is asked about, and the texts that are open in the editor. */
export interface Asked {
  readonly program: ts.Program;
  readonly fileName: string;
  readonly unsaved: UnsavedTexts;
}

interface Analysed {
  readonly place: ProtocolPlace | undefined;
  /** Without what the check of the output found, until somebody has asked for that. */
  result: CompileResult;
  hasOutput: boolean;
  /** Plain trees without a program behind them: what the server forgets is not kept alive. */
  readonly dependsOn: readonly ts.SourceFile[];
}

export class Analyses {
  readonly #analysed = new Map<string, Analysed>();
  #names: readonly string[] = [];

  /** What Riven says of the protocol that a file belongs to, but for its output; undefined when it belongs to none. */
  check(asked: Asked): CompileResult | undefined {
    return this.#analyse(asked)?.result;
  }

  /** As `check`, with what is found when the output is made and type-checked. That takes about as long again. */
  checkOutput(asked: Asked): CompileResult | undefined {
    const analysed = this.#analyse(asked);
    if (analysed?.place !== undefined && !analysed.hasOutput) {
      analysed.result = withOutput(openForeign(asked.program, analysed.place), analysed.result);
      analysed.hasOutput = true;
    }
    return analysed?.result;
  }

  /** The protocol of a file, to try changes on; undefined when there is none. */
  open(asked: Asked): OpenProject | undefined {
    const place = this.#analyse(asked)?.place;
    return place === undefined ? undefined : openForeign(asked.program, place);
  }

  #analyse({ program, fileName, unsaved }: Asked): Analysed | undefined {
    const folder = findProtocol(fileName, unsaved);
    if (folder === undefined) return undefined;
    const names = program.getSourceFiles().map((file) => file.fileName);
    if (names.length !== this.#names.length || names.some((name, i) => name !== this.#names[i])) {
      this.#analysed.clear(); // files have come or gone, and imports may lead elsewhere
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
