/**
 * Answers editor requests with plain data, independently of any editor protocol. Files are given by `typeScriptPath`,
 * and positions are offsets.
 */
import { absolutePath } from "../../diagnostics/typeScriptPath.ts";
import type { Edit, Diagnostic, Fix } from "../../diagnostics/diagnostic.ts";
import { fixWithAbsoluteFiles, withAbsoluteFiles } from "../../diagnostics/withAbsoluteFiles.ts";
import { applyFixes } from "../../applyFixes.ts";
import { offerFixes } from "../../fixes/offerFixes.ts";
import type { DiskChange } from "../../frontend/project/diskChanges.ts";
import { spanOfOffsets } from "../../frontend/syntax/source/spanOf.ts";
import { cached } from "../../model/lookUp.ts";
import type { Span } from "../../model/span.ts";
import type { CompileOptions } from "../../compileOptions.ts";
import type { CompileResult } from "../../compileResult.ts";
import { compileForThreads } from "../../compileForThreads.ts";
import { relativePath } from "../../frontend/syntax/source/relativePath.ts";
import { describeAt, type Hover } from "./describeAt.ts";
import { Engine } from "./engine.ts";
import { filesOf, LastReadable, type DisplayedAnalysis } from "./lastReadable.ts";
import { hintsOf, lensesOf, predictionLensesOf, type Note } from "./notes.ts";
import { planSteps, proveStep } from "./planSteps.ts";
import { markAt, marksOf, withPlanMarks } from "./planMarks.ts";
import { rolesIn, StepSearch } from "./stepSearch.ts";

/** The diagnostics of a protocol, with absolute file names in all spans. */
export interface Checked {
  readonly folder: string;
  readonly diagnostics: readonly Diagnostic[];
  /** The analysed texts of the protocol's files, and of all other files in the spans. */
  readonly texts: ReadonlyMap<string, string>;
}

export class Assistant {
  readonly #engine = new Engine();
  readonly #lastReadable = new LastReadable();
  readonly #search = new StepSearch(
    (result, role, step) =>
      proveStep(this.#engine.open(result.folder), result, role, step, this.#options()) !== undefined,
  );
  readonly #fixes = new WeakMap<Diagnostic, readonly Fix[]>();
  /** Keyed by an analysis's plans, which identify it whether or not its output has been checked. */
  readonly #fixAll = new WeakMap<CompileResult["plans"], readonly Edit[]>();
  readonly #stopWhenObsolete: () => void;

  /** @param stopWhenObsolete Called between the steps of long work. It may throw to cancel the work. */
  constructor(stopWhenObsolete: () => void = () => undefined) {
    this.#stopWhenObsolete = stopWhenObsolete;
  }

  /** See `Engine.setText`. */
  setText(file: string, text: string | undefined): readonly string[] {
    return this.#engine.setText(file, text);
  }

  /** See `Engine.changedOnDisk`. */
  changedOnDisk(files: readonly DiskChange[]): readonly string[] {
    return this.#engine.changedOnDisk(files);
  }

  /** See `Engine.reset`. */
  reset(): void {
    this.#engine.reset();
  }

  /** Returns the folder of a file's protocol, or the configuration of its application; see `Engine.unitOf`. */
  protocolOf(file: string): string | undefined {
    return this.#engine.unitOf(file);
  }

  /** See `Engine.isSaved`. */
  isSaved(folder: string): boolean {
    return this.#engine.isSaved(folder);
  }

  /** Returns the diagnostics that are available before code generation. */
  analyse(folder: string): Checked {
    return this.#checked(this.#engine.analyse(folder, this.#options()));
  }

  /**
   * Returns the diagnostics of `riven check`. Fixes that need a trial compilation are left to `fixesAt` and
   * `searchFixes`.
   */
  check(folder: string): Checked {
    return this.#checked(this.#engine.check(folder, this.#options()));
  }

  /** See `Engine.warmUp`. */
  warmUp(folder: string, iteration: number): boolean {
    return this.#engine.warmUp(folder, iteration, this.#options());
  }

  /** Returns the diagnostics that overlap a range, with the fixes that a trial compilation has confirmed. */
  fixesAt(file: string, start: number, end: number): readonly Diagnostic[] {
    const folder = this.#engine.protocolOf(file);
    if (folder === undefined) return [];
    const result = this.#engine.check(folder, this.#options());
    const markOf = (diagnostic: Diagnostic): Span | undefined =>
      marksOf(diagnostic, result.plans).find(
        (span) => absolutePath(result.root, span.file) === file && span.start <= end && start <= span.end,
      );
    const touched = result.diagnostics.filter((diagnostic) => markOf(diagnostic) !== undefined);
    const untried = touched.filter((diagnostic) => !this.#fixes.has(diagnostic));
    if (untried.length > 0) this.#tryFixes(folder, result, untried);
    return touched.map((diagnostic) =>
      withAbsoluteFiles(markAt(this.#withFixes(diagnostic), markOf(diagnostic) ?? diagnostic.span), result.root),
    );
  }

  /** Runs trial compilations until one more diagnostic gains fixes. Returns undefined once all have been tried. */
  searchFixes(folder: string): Checked | undefined {
    const result = this.#engine.analyse(folder, this.#options());
    // A protocol that could not be opened has no modules, and nothing to compile.
    if (result.isUnreadable || result.protocol.modules.length === 0) return undefined;
    for (const diagnostic of result.diagnostics.filter((reported) => !this.#fixes.has(reported))) {
      this.#tryFixes(folder, result, [diagnostic]);
      if (this.#withFixes(diagnostic).fixes.length > diagnostic.fixes.length) return this.#checked(result);
    }
    return undefined;
  }

  /** Returns the edits of `riven check --fix` for the file's protocol, one for each changed file. */
  fixAll(file: string): readonly Edit[] {
    const result = this.#resultFor(file);
    if (result === undefined) return [];
    return cached(this.#fixAll, result.plans, () =>
      applyFixes(this.#engine.open(result.folder), this.#options()).changed.map(({ path, before, text }) => ({
        span: spanOfOffsets({ text: before }, 0, before.length, absolutePath(result.root, path)),
        newText: text,
      })),
    );
  }

  /** Returns the hover for the role, handler or field whose name is at `offset`. */
  describe(file: string, offset: number): Hover | undefined {
    const result = this.#resultFor(file, { precise: true });
    if (result === undefined || result.isUnreadable) return undefined;
    return describeAt(result, relativeTo(result, file), offset);
  }

  /** Returns the code lenses of a file: the next steps that the last complete search found for its roles. */
  lenses(file: string): readonly Note[] {
    return this.#notes(file, (result) => {
      const path = relativeTo(result, file);
      const steps = rolesIn(result, path).flatMap((role) =>
        lensesOf(result, role, this.#search.stepsOf(result, role) ?? []),
      );
      return [...steps.filter(({ span }) => span.file === path), ...predictionLensesOf(result, path)];
    });
  }

  /** Makes one trial of the search for the lenses of a file. Returns false once they are up to date. */
  searchSteps(file: string): boolean {
    const result = this.#resultFor(file, { precise: true });
    return result !== undefined && !result.isUnreadable && this.#search.advance(result, relativeTo(result, file));
  }

  /** Returns the edits of a lens's step, or undefined if it is not safe in the current text. */
  takeStep(file: string, { role: name, step }: NonNullable<Note["action"]>): Fix | undefined {
    const result = this.#resultFor(file, { precise: true });
    const role = result?.protocol.roles.find((candidate) => candidate.name === name);
    if (result === undefined || role === undefined) return undefined;
    const fix = proveStep(this.#engine.open(result.folder), result, role, step, this.#options());
    return fix && fixWithAbsoluteFiles(fix, result.root);
  }

  /** Returns the inlay hints of a file, which name the component of each handler. */
  hints(file: string): readonly Note[] {
    return this.#notes(file, (result) => hintsOf(result, relativeTo(result, file)));
  }

  /** Returns the safe plan steps for the role, handler or field at `offset`. An edit may create the plan file. */
  stepsAt(file: string, offset: number): readonly Fix[] {
    const result = this.#resultFor(file, { precise: true });
    if (result === undefined) return [];
    const steps = planSteps(
      this.#engine.open(result.folder),
      result,
      relativeTo(result, file),
      offset,
      this.#options(),
    );
    return steps.map((step) => fixWithAbsoluteFiles(step, result.root));
  }

  #checked(current: CompileResult): Checked {
    const { result, diagnostics: displayed } = this.#displayed(current);
    const { folder, root, plans } = result;
    const diagnostics = displayed.map((diagnostic) => this.#withFixes(diagnostic));
    const texts = [...filesOf({ ...result, diagnostics })].flatMap((path) => {
      const file = absolutePath(root, path);
      const text = this.#engine.textOf(file);
      return text === undefined ? [] : [[file, text] as const];
    });
    return {
      folder,
      diagnostics: withPlanMarks(diagnostics, plans).map((diagnostic) => withAbsoluteFiles(diagnostic, root)),
      texts: new Map(texts),
    };
  }

  #withFixes(diagnostic: Diagnostic): Diagnostic {
    return { ...diagnostic, fixes: this.#fixes.get(diagnostic) ?? diagnostic.fixes };
  }

  #displayed(result: CompileResult): DisplayedAnalysis {
    return this.#lastReadable.select(result, (file) => this.#engine.textOf(file));
  }

  #notes(file: string, notesOf: (result: CompileResult) => readonly Note[]): readonly Note[] {
    const current = this.#resultFor(file);
    if (current === undefined) return [];
    const { result, move } = this.#displayed(current);
    return (result.isUnreadable ? [] : notesOf(result)).flatMap((note) => {
      const span = move(note.span);
      return span === undefined ? [] : [{ ...note, span }];
    });
  }

  /** @param precise A summary proves the present plan, but supports fewer further steps. */
  #resultFor(file: string, { precise = false } = {}): CompileResult | undefined {
    const folder = this.#engine.protocolOf(file);
    return folder === undefined ? undefined : this.#engine.analyse(folder, { ...this.#options(), precise });
  }

  #options(): CompileOptions {
    return { checkCancelled: this.#stopWhenObsolete, allowsMissingPackage: true };
  }

  #tryFixes(folder: string, result: CompileResult, requested: readonly Diagnostic[]): void {
    const offered = offerFixes(
      this.#engine.open(folder),
      result.diagnostics,
      result,
      (edited) => compileForThreads(edited, this.#options()).diagnostics,
      (diagnostic) => requested.includes(diagnostic),
    );
    result.diagnostics.forEach((diagnostic, i) => {
      if (requested.includes(diagnostic)) this.#fixes.set(diagnostic, offered[i]?.fixes ?? []);
    });
  }
}

function relativeTo({ root }: CompileResult, file: string): string {
  return relativePath(root, file);
}
