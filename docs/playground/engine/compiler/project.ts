/** Keeps the visitor's files on the disk in memory, as a project that has installed Riven. */
import { ts } from "ts-morph";
import { catalog } from "../../../../plugin/diagnostics/catalog.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { isError, type Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import { isProtocolFile, PLAN_FILE } from "../../../../plugin/frontend/config/protocolFolder.ts";
import { Engine } from "../../../../plugin/editor/engine/engine.ts";
import type { DiskChange } from "../../../../plugin/frontend/project/diskChanges.ts";
import { isSelfContained } from "../../../../plugin/frontend/project/leanProgram.ts";
import { EngineError, type Files, type Generated, type Subject } from "../api.ts";
import { download } from "../download.ts";
import { deleteFile, directoryExists, fileExists, readFile, writeFile } from "../node/disk.ts";
import { generateInPlace } from "./inPlace.ts";
import { subjectOf } from "./subject.ts";
import { findSyntaxError } from "./syntaxErrors.ts";

export const FOLDER = "/playground";

const CONFIG = `${FOLDER}/tsconfig.json`;
const FILE_NAME = /^(?:\w[\w.-]*\/)*\w[\w.-]*\.m?ts$/;

const OPTIONS = {
  target: "es2022",
  lib: ["es2023", "esnext.decorators"],
  module: "nodenext",
  strict: true,
  allowImportingTsExtensions: true,
};

export class Project {
  readonly engine = new Engine();
  #subject = subjectOf({});
  /** Those that count. */
  #files: Files = {};
  #inPlace: Generated | undefined;
  #clusterRefusals: readonly Diagnostic[] | undefined;
  #hasNodeTypes = false;

  static async create(): Promise<Project> {
    writeFile(`${FOLDER}/package.json`, JSON.stringify({ type: "module" }));
    await install("riven-types.json", []);
    return new Project();
  }

  private constructor() {
    (ts as unknown as { setSys(system: Partial<ts.System>): void }).setSys({
      newLine: "\n",
      useCaseSensitiveFileNames: true,
      readFile,
      fileExists,
      directoryExists,
      realpath: (path) => path,
      getCurrentDirectory: () => FOLDER,
      getExecutingFilePath: () => "/node_modules/typescript/lib/typescript.js",
      // The configuration includes the whole folder, and nothing else is listed.
      readDirectory: () => Object.keys(this.#files).map((name) => `${FOLDER}/${name}`),
    });
  }

  get files(): Files {
    return this.#files;
  }

  get subject(): Subject {
    return this.#subject;
  }

  get inPlace(): Generated {
    return (this.#inPlace ??= generateInPlace(Object.keys(this.#files).map((name) => `${FOLDER}/${name}`)));
  }

  /**
   * Lists the further reasons for which the components of a refused service are refused. The verifier forces those
   * components, and the pages of the diagnostics quote their refusals.
   */
  get clusterRefusals(): readonly Diagnostic[] {
    if (this.#subject.kind !== "service") return [];
    const refusalsIn = (all: readonly Diagnostic[]): readonly Diagnostic[] =>
      all.filter((one) => isError(one) && catalog[one.code].group === "partitioning");
    const shown = refusalsIn(this.engine.analyse(FOLDER).diagnostics).map(({ code }) => code);
    if (shown.length === 0) return [];
    this.#clusterRefusals ??= refusalsIn(compileProject(this.engine.open(FOLDER), { emit: false }).diagnostics);
    return this.#clusterRefusals.filter(({ code }) => !shown.includes(code));
  }

  /** Those of files such as `run.ts`, which the compiler does not read. */
  get syntaxErrors(): readonly Diagnostic[] {
    return Object.entries(this.#files)
      .filter(([name]) => !isProtocolFile(name) && name !== PLAN_FILE)
      .flatMap(([name, text]) => findSyntaxError(name, text) ?? []);
  }

  async update(all: Files): Promise<void> {
    const invalid = Object.keys(all).find((name) => !FILE_NAME.test(name));
    if (invalid !== undefined) throw new EngineError("load", `${invalid} is not the name of a TypeScript file.`);
    this.#subject = subjectOf(all);
    const files = Object.fromEntries(Object.entries(all).filter(([name]) => !this.#subject.ignored.includes(name)));
    const changes: DiskChange[] = [];
    for (const name of Object.keys({ ...this.#files, ...files })) {
      const [file, before, text] = [`${FOLDER}/${name}`, this.#files[name], files[name]];
      if (text === before) continue;
      if (text === undefined) deleteFile(file);
      else writeFile(file, text);
      changes.push({ file, kind: text === undefined ? "deleted" : before === undefined ? "created" : "written" });
    }
    this.#files = files;
    if (changes.length > 0) this.#inPlace = this.#clusterRefusals = undefined;
    this.engine.changedOnDisk(changes);
    // Like the command line, read the types of Node only for a protocol that needs them.
    if (changes.length === 0 || this.#hasNodeTypes || this.#isSelfContained()) return;
    await install("node-types.json", ["node"]);
    this.#hasNodeTypes = true;
    this.engine.reset();
  }

  #isSelfContained(): boolean {
    if (this.#subject.kind === "inPlace") return false;
    try {
      return isSelfContained(this.engine.open(FOLDER));
    } catch {
      return true; // the analysis reports why the protocol cannot be opened
    }
  }
}

async function install(archive: string, types: readonly string[]): Promise<void> {
  const files = JSON.parse(await download(new URL(archive, location.href), "The type declarations")) as Files;
  for (const [path, text] of Object.entries(files)) writeFile(`${FOLDER}/node_modules/${path}`, text);
  writeFile(CONFIG, JSON.stringify({ compilerOptions: { ...OPTIONS, types } }));
}
