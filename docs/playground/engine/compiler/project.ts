/** Keeps the visitor's files on the disk in memory, as a project that has installed Riven. */
import { ts } from "ts-morph";
import { Engine } from "../../../../plugin/editor/engine/engine.ts";
import type { DiskChange } from "../../../../plugin/frontend/project/diskChanges.ts";
import { isSelfContained } from "../../../../plugin/frontend/project/leanProgram.ts";
import { EngineError, type Files } from "../api.ts";
import { download } from "../download.ts";
import { deleteFile, directoryExists, fileExists, readFile, writeFile } from "../node/disk.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";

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
  /** The playground draws and simulates components, which a plain service does not have. */
  readonly engine = new Engine(compileProject);
  #files: Files = {};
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

  async update(files: Files): Promise<void> {
    const invalid = Object.keys(files).find((name) => !FILE_NAME.test(name));
    if (invalid !== undefined) throw new EngineError("load", `${invalid} is not the name of a TypeScript file.`);
    const changes: DiskChange[] = [];
    for (const name of Object.keys({ ...this.#files, ...files })) {
      const [file, before, text] = [`${FOLDER}/${name}`, this.#files[name], files[name]];
      if (text === before) continue;
      if (text === undefined) deleteFile(file);
      else writeFile(file, text);
      changes.push({ file, kind: text === undefined ? "deleted" : before === undefined ? "created" : "written" });
    }
    this.#files = files;
    this.engine.changedOnDisk(changes);
    // Like the command line, read the types of Node only for a protocol that needs them.
    if (changes.length === 0 || this.#hasNodeTypes || this.#isSelfContained()) return;
    await install("node-types.json", ["node"]);
    this.#hasNodeTypes = true;
    this.engine.reset();
  }

  #isSelfContained(): boolean {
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
