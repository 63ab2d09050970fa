/**
 * The engine behind every door that stays open: protocols are kept open while they are edited, and after an edit those are
 * analysed again that it can affect. It says of every state of the sources what `riven check` would say.
 */
import { basename, join } from "node:path";
import { ts } from "ts-morph";
import { compileProject, emptyResult, withOutput, type CompileOptions, type CompileResult } from "../../pipeline.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { findProtocol } from "./findProtocol.ts";
import { filesReached } from "./filesReached.ts";
import { SharedPrograms } from "./sharedPrograms.ts";

interface Analysed {
  readonly result: CompileResult;
  /** The files that it depends on; undefined: on everything. */
  readonly reached: ReadonlySet<string> | undefined;
  /** Whether what would be built has been checked too. */
  readonly isComplete: boolean;
}

export class Engine {
  readonly #unsaved = new Map<string, string>();
  readonly #programs = new SharedPrograms(this.#unsaved);
  readonly #analysed = new Map<string, Analysed>();

  /**
   * The folder of the protocol that a file belongs to; undefined when it belongs to none.
   *
   * @param file Absolute, as all paths here.
   */
  protocolOf(file: string): string | undefined {
    return findProtocol(file, this.#unsaved);
  }

  /** Reads the text of a file as the editor has it, saved or not. */
  textOf(file: string): string | undefined {
    return this.#unsaved.get(file) ?? ts.sys.readFile(file);
  }

  /**
   * Says what the text of a file is in the editor, saved or not; undefined: what is on disk counts again.
   *
   * @returns The protocols that were analysed and have to be analysed again.
   */
  setText(file: string, text: string | undefined): readonly string[] {
    const before = this.textOf(file);
    if (text === undefined) this.#unsaved.delete(file);
    else this.#unsaved.set(file, text);
    const after = this.textOf(file);
    if (before === after) return [];
    return before === undefined || after === undefined ? this.#forgetAll() : this.#changed(file);
  }

  /** Says that files were written, created or deleted on disk. Returns as `setText`. */
  changedOnDisk(
    files: readonly { readonly file: string; readonly kind: "written" | "created" | "deleted" }[],
  ): readonly string[] {
    const mine = files.filter(({ file }) => !this.#unsaved.has(file));
    const isStructural = mine.some(
      ({ file, kind }) => kind !== "written" || /^(tsconfig.*|package)\.json$/.test(basename(file)),
    );
    if (isStructural) return this.#forgetAll();
    return [...new Set(mine.flatMap(({ file }) => this.#changed(file)))];
  }

  /**
   * What the compiler knows of a protocol before it emits anything; kept until an edit can affect it. What `check` says beyond
   * that takes as long again, and is nearly always nothing.
   */
  analyse(folder: string, options: CompileOptions = {}): CompileResult {
    const known = this.#analysed.get(folder);
    if (known !== undefined) return known.result;
    const opened = this.#programs.open(folder);
    if (opened.diagnostics !== undefined) {
      const result = emptyResult(folder, opened.diagnostics);
      this.#analysed.set(folder, { result, reached: undefined, isComplete: true });
      return result;
    }
    const result = compileProject(opened.project, { ...options, emit: false });
    this.#analysed.set(folder, { result, reached: filesReached(opened.project), isComplete: false });
    return result;
  }

  /** Everything that `riven check` says of a protocol. */
  check(folder: string, options: CompileOptions = {}): CompileResult {
    const analysed = this.analyse(folder, options);
    const known = this.#analysed.get(folder);
    if (known === undefined || known.isComplete) return analysed;
    const opened = this.#programs.open(folder);
    if (opened.diagnostics !== undefined) return analysed;
    const result = withOutput(opened.project, analysed, options);
    this.#analysed.set(folder, { ...known, result, isComplete: true });
    return result;
  }

  /**
   * Analyses a protocol as if a handler had been edited, and takes that back. V8 compiles what is called often, and whoever has just
   * opened an editor would wait twice as long after the first edits otherwise.
   *
   * @param turn Counts, so that it is another handler each time.
   * @returns whether there was anything to analyse.
   */
  rehearse(folder: string, turn: number, options: CompileOptions = {}): boolean {
    const known = this.#analysed.get(folder)?.result;
    const handlers = (known?.protocol.roles ?? []).flatMap(({ external, handlers: all }) => (external ? [] : all));
    const span = handlers[turn % handlers.length]?.span;
    if (known === undefined || span === undefined) return false;
    const file = join(known.root, span.file);
    const unsaved = this.#unsaved.get(file);
    const text = this.textOf(file) ?? "";
    const analysed = [...this.#analysed];
    try {
      this.setText(file, `${text.slice(0, span.end - 1)} ${text.slice(span.end - 1)}`);
      this.analyse(folder, options);
    } finally {
      this.setText(file, unsaved);
      for (const [key, value] of analysed) this.#analysed.set(key, value);
    }
    return true;
  }

  /**
   * The protocol as it is now, to try changes on: none of them changes it.
   *
   * @throws Error when it cannot be opened, which `check` would have said.
   */
  open(folder: string): OpenProject {
    const opened = this.#programs.open(folder);
    if (opened.diagnostics !== undefined) throw new Error(`There is no protocol in ${folder}.`);
    return opened.project;
  }

  /** Begins anew with the texts that there are: an analysis that failed may have left anything behind. */
  reset(): void {
    this.#forgetAll();
  }

  #changed(file: string): readonly string[] {
    this.#programs.update(file);
    const affected = [...this.#analysed].flatMap(([folder, { reached }]) =>
      reached === undefined || reached.has(file) ? [folder] : [],
    );
    for (const folder of affected) this.#analysed.delete(folder);
    return affected;
  }

  #forgetAll(): readonly string[] {
    const affected = [...this.#analysed.keys()];
    this.#programs.reset();
    this.#analysed.clear();
    return affected;
  }
}
