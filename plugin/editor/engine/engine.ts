/**
 * The incremental engine for long-running integrations. It caches the analysis of each protocol, and invalidates only
 * the protocols that an edit can affect. Its results always equal those of `riven check` on the same sources.
 */
import { ts } from "ts-morph";
import { absolutePath } from "../../diagnostics/typeScriptPath.ts";
import type { DiskChange } from "../../frontend/project/diskChanges.ts";
import type { CompileOptions } from "../../compileOptions.ts";
import { emptyResult, type CompileResult } from "../../compileResult.ts";
import { hasSummaries } from "../../needsPrecision.ts";
import { compileForThreads, withOutputForThreads } from "../../compileForThreads.ts";
import { provedAmong } from "../../model/serviceVerdict.ts";
import { withClusters } from "../../withClusters.ts";
import type { OpenProject } from "../../frontend/project/project.ts";
import { compileInPlace } from "../../compileInPlace.ts";
import { configurationOf } from "../../frontend/inPlace/application.ts";
import { seemsToImportAhead } from "../../loader/findAheadModules.ts";
import { findProtocol, seemsInApplication } from "./findProtocol.ts";
import { filesReached } from "./filesReached.ts";
import { SharedPrograms } from "./sharedPrograms.ts";

interface Analysed {
  readonly result: CompileResult;
  /** The files that the result depends on, or undefined if it depends on all files. */
  readonly reached: ReadonlySet<string> | undefined;
  /** True if the generated output has been checked too. */
  readonly isComplete: boolean;
  /** The result with the output for clusters. */
  readonly built?: CompileResult;
}

export class Engine {
  readonly #unsaved = new Map<string, string>();
  readonly #programs = new SharedPrograms(this.#unsaved);
  readonly #analysed = new Map<string, Analysed>();

  /**
   * Returns the folder of the protocol that contains a file, if any.
   *
   * @param file In the form of `typeScriptPath`, like all paths in this class.
   */
  protocolOf(file: string): string | undefined {
    return findProtocol(file, this.#unsaved);
  }

  /**
   * Returns what `analyse` takes in order to check a file: the folder of its protocol or, if the file belongs to an
   * application that uses `Ahead`, the path of that application's configuration.
   */
  unitOf(file: string): string | undefined {
    const protocol = seemsToImportAhead(this.textOf(file) ?? "") ? undefined : this.protocolOf(file);
    return protocol ?? (seemsInApplication(file, this.#unsaved) ? configurationOf(file) : undefined);
  }

  /** Returns the text of a file as the analysis has it: the editor's, or else the one that it has read from disk. */
  textOf(file: string): string | undefined {
    return this.#unsaved.get(file) ?? this.#programs.textOf(file) ?? ts.sys.readFile(file);
  }

  /** Tests whether the editor's texts for a protocol equal those on disk. */
  isSaved(folder: string): boolean {
    return [...this.#unsaved].every(
      ([file, text]) => this.protocolOf(file) !== folder || text === ts.sys.readFile(file),
    );
  }

  /**
   * Sets the editor's text for a file. Undefined reverts to the text on disk.
   *
   * @returns The folders of the protocols whose analysis was invalidated.
   */
  setText(file: string, text: string | undefined): readonly string[] {
    const before = this.textOf(file);
    if (text === undefined) this.#unsaved.delete(file);
    else this.#unsaved.set(file, text);
    const after = text ?? ts.sys.readFile(file);
    if (before === after) return [];
    return before === undefined || after === undefined ? this.#forgetAll() : this.#changed(file);
  }

  /** Records changes on disk, and returns the folders of the protocols whose analysis was invalidated. */
  changedOnDisk(files: readonly DiskChange[]): readonly string[] {
    const mine = files.filter(({ file }) => !this.#unsaved.has(file));
    const isStructural = mine.some(({ file, kind }) => kind !== "written" || file.endsWith(".json"));
    if (isStructural) return this.#forgetAll();
    return [...new Set(mine.flatMap(({ file }) => this.#changed(file)))];
  }

  /**
   * Returns the cached analysis of a protocol, without code generation. Checking the output doubles the time and rarely
   * adds a diagnostic, so it is left to `check`.
   */
  analyse(folder: string, options: CompileOptions = {}): CompileResult {
    const known = this.#analysed.get(folder);
    const isTooCoarse = options.precise === true && known !== undefined && hasSummaries(known.result);
    if (known !== undefined && !isTooCoarse) return known.result;
    if (folder.endsWith(".json")) return this.#analyseApplication(folder);
    const opened = this.#programs.open(folder);
    if (opened.diagnostics !== undefined) {
      const result = emptyResult(folder, opened.diagnostics);
      this.#analysed.set(folder, { result, reached: undefined, isComplete: true });
      return result;
    }
    const result = compileForThreads(opened.project, { ...options, emit: false });
    // The proof of a service reads the application too.
    const reached = result.services === undefined ? filesReached(opened.project) : undefined;
    this.#analysed.set(folder, { result, reached, isComplete: false });
    return result;
  }

  /** Returns the full result of `riven check`, including the check of the generated output. */
  check(folder: string, options: CompileOptions = {}): CompileResult {
    const analysed = this.analyse(folder, options);
    const known = this.#analysed.get(folder);
    if (known === undefined || known.isComplete) return analysed;
    const opened = this.#programs.open(folder);
    if (opened.diagnostics !== undefined) return analysed;
    const result = withOutputForThreads(opened.project, analysed, options);
    this.#analysed.set(folder, { ...known, result, isComplete: true });
    return result;
  }

  /** Returns the result of `riven build`, before its tests. */
  build(folder: string): CompileResult {
    const checked = this.check(folder);
    const known = this.#analysed.get(folder);
    if (known === undefined || provedAmong(checked.services).length === 0) return checked;
    const built = known.built ?? withClusters(this.open(folder), checked);
    this.#analysed.set(folder, { ...known, built });
    return built;
  }

  /**
   * Analyses a protocol with a dummy edit in one handler, then reverts the edit. This warms up the JIT compiler;
   * without it, the first real edits take twice as long.
   *
   * @param iteration Selects the handler, so that successive calls edit different ones.
   * @returns False if there was no handler to edit.
   */
  warmUp(folder: string, iteration: number, options: CompileOptions = {}): boolean {
    const known = this.#analysed.get(folder)?.result;
    const handlers = (known?.protocol.roles ?? []).flatMap(({ external, handlers: all }) => (external ? [] : all));
    const span = handlers[iteration % handlers.length]?.span;
    if (known === undefined || span === undefined) return false;
    const file = absolutePath(known.root, span.file);
    const unsaved = this.#unsaved.get(file);
    const text = this.textOf(file) ?? "";
    const analysed = [...this.#analysed];
    try {
      this.setText(file, `${text.slice(0, span.end - 1)} ${text.slice(span.end - 1)}`);
      this.#programs.readingsOf(folder).tentatively(() => this.analyse(folder, options));
    } finally {
      this.setText(file, unsaved);
      for (const [key, value] of analysed) this.#analysed.set(key, value);
    }
    return true;
  }

  /**
   * Opens the current state of a protocol for trial edits, which leave the engine's state unchanged.
   *
   * @throws Error if the protocol cannot be opened. `check` reports the reason.
   */
  open(folder: string): OpenProject {
    const opened = this.#programs.open(folder);
    if (opened.diagnostics !== undefined) throw new Error(`There is no protocol in ${folder}.`);
    return opened.project;
  }

  /** Discards all caches but keeps the editor's texts. A failed analysis may have left the caches inconsistent. */
  reset(): void {
    this.#forgetAll();
  }

  /** Any file of an application may call a handler, or change what a pure function reads. */
  #analyseApplication(configuration: string): CompileResult {
    const opened = this.#programs.openApplication(configuration);
    const diagnostics = opened.diagnostics ?? compileInPlace(opened.project).diagnostics;
    const result = emptyResult(configuration, diagnostics);
    this.#analysed.set(configuration, { result, reached: undefined, isComplete: true });
    return result;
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
