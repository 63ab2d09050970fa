/**
 * Reads tsserver's files. The server notifies no plugin of edits, so they are found by comparison with the last state.
 */
import type { ts } from "ts-morph";
import { typeScriptPath } from "../../diagnostics/typeScriptPath.ts";
import { type DiskChange, changesBetween } from "../../frontend/project/diskChanges.ts";
import { cached } from "../../model/lookUp.ts";
import type { ToProcess } from "./messages.ts";

type Texts = ReadonlyMap<string, string>;

/** The inputs of a program. The program itself would retain its checker. */
interface Inputs {
  readonly options: ts.CompilerOptions;
  readonly texts: Texts;
}

export class ServerFiles {
  readonly #server: ts.server.ProjectService;
  readonly #onWritten: (change: DiskChange) => void;
  readonly #inputs = new WeakMap<ts.server.Project, Inputs>();
  readonly #seen = new WeakSet<ts.Program>();
  readonly #texts = new WeakMap<ts.IScriptSnapshot, string>();
  readonly #watchers = new Map<string, ts.FileWatcher>();
  #documents: Texts = new Map();

  /** @param onWritten Receives the changes of the files given to {@link watch}. */
  constructor(server: ts.server.ProjectService, onWritten: (change: DiskChange) => void) {
    this.#server = server;
    this.#onWritten = onWritten;
  }

  /** The texts of the open files at the last call of {@link changesIn}. */
  get documents(): Texts {
    return this.#documents;
  }

  /** Reads the current text of a file as the editor has it, saved or not. */
  textOf(file: string): string | undefined {
    const info = this.#server.getScriptInfo(file);
    return info === undefined ? this.#server.host.readFile(file) : this.#textIn(info);
  }

  /** Lists the edits since the last call, and the changes on disk since the last call for this project. */
  changesIn(project: ts.server.Project, program: ts.Program): readonly ToProcess[] {
    const before = this.#documents;
    const open = [...this.#server.openFiles.keys()].flatMap((path) => this.#server.getScriptInfoForPath(path) ?? []);
    this.#documents = new Map(open.map((info) => [typeScriptPath(info.fileName), this.#textIn(info)]));
    const edits = changesBetween(before, this.#documents).map(({ file }): ToProcess => ({
      kind: "text",
      file,
      text: this.#documents.get(file),
    }));
    const changes = this.#changesOnDisk(project, program).filter(({ file }) => !this.#documents.has(file));
    return changes.length === 0 ? edits : [...edits, { kind: "disk", changes }];
  }

  /**
   * Watches exactly these files. The server knows neither when a document is saved, nor the files that its projects
   * exclude.
   */
  watch(files: readonly string[]): void {
    const wanted = new Set(files);
    for (const [file, watcher] of [...this.#watchers].filter(([watched]) => !wanted.has(watched))) {
      watcher.close();
      this.#watchers.delete(file);
    }
    const { host } = this.#server;
    for (const file of wanted.difference(this.#watchers)) {
      const report = (): void => {
        this.#onWritten({ file, kind: host.fileExists(file) ? "written" : "deleted" });
      };
      this.#watchers.set(file, host.watchFile(file, report));
    }
  }

  #changesOnDisk(project: ts.server.Project, program: ts.Program): readonly DiskChange[] {
    if (this.#seen.has(program)) return [];
    this.#seen.add(program);
    const before = this.#inputs.get(project);
    const options = program.getCompilerOptions();
    const texts = new Map(program.getSourceFiles().map(({ fileName, text }) => [fileName, text]));
    this.#inputs.set(project, { options, texts });
    if (before === undefined) return [];
    const changes = changesBetween(before.texts, texts).map(({ file, kind }) => ({ file: typeScriptPath(file), kind }));
    // The configuration may have any name, but the analysis starts afresh whenever a file is created.
    return before.options === options ? changes : [...changes, { file: project.getProjectName(), kind: "created" }];
  }

  #textIn(info: ts.server.ScriptInfo): string {
    const snapshot = info.getSnapshot();
    return cached(this.#texts, snapshot, () => snapshot.getText(0, snapshot.getLength()));
  }
}
