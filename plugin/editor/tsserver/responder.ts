/** Computes Riven's additions to tsserver's responses, from the server's current program. */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { changeBetween } from "../../diagnostics/applyEdits.ts";
import type { Diagnostic, Fix } from "../../diagnostics/diagnostic.ts";
import { applyFixes } from "../../applyFixes.ts";
import { offerFixes } from "../../fixes/offerFixes.ts";
import { compileProject, type CompileResult } from "../../pipeline.ts";
import { LastReadable } from "../engine/lastReadable.ts";
import { Analyses, type Query } from "./analyses.ts";
import { changesOf, convertDiagnostic, numberOf } from "./convert.ts";
import { marksOf, withPlanMarks } from "../engine/planMarks.ts";

/** The fix id by which the server requests "fix all". */
export const FIX = "riven";
const FIX_ALL = "Fix all Riven diagnostics in this protocol";

/** The time limit for trial compilations of fixes, in milliseconds. tsserver is blocked while they run. */
const TIME_FOR_FIXES = 2000;

export class Responder {
  readonly #analyses = new Analyses();
  readonly #lastReadable = new LastReadable();
  readonly #fixes = new WeakMap<Diagnostic, readonly Fix[]>();

  diagnostics(query: Query): readonly ts.Diagnostic[] {
    const result = this.#analyses.check(query);
    if (result === undefined) return [];
    const { diagnostics } = this.#lastReadable.select(
      result,
      (file) => query.program.getSourceFile(file)?.text ?? ts.sys.readFile(file),
    );
    // The server reports TypeScript's errors itself.
    return convertDiagnosticsIn(
      query,
      result,
      diagnostics.filter(({ code }) => code !== "RVN100"),
    );
  }

  /** Returns the diagnostics that appear only when the output is generated and type-checked. */
  outputDiagnostics(query: Query): readonly ts.Diagnostic[] {
    const before = this.#analyses.check(query)?.diagnostics ?? [];
    const after = this.#analyses.checkOutput(query);
    return after === undefined ? [] : convertDiagnosticsIn(query, after, after.diagnostics.slice(before.length));
  }

  /** Returns the fixes for the diagnostics that overlap a range and have one of `codes`. */
  fixesAt(query: Query, start: number, end: number, codes: readonly number[]): readonly ts.CodeFixAction[] {
    const result = this.#analyses.check(query);
    if (result === undefined) return [];
    const touched = result.diagnostics.filter(
      (diagnostic) =>
        codes.includes(numberOf(diagnostic.code)) &&
        marksOf(diagnostic, result.plans).some(
          (span) => isIn(query, result, span.file) && span.start <= end && start <= span.end,
        ),
    );
    this.#tryFixes(query, result, touched);
    return touched
      .flatMap((diagnostic) => this.#fixes.get(diagnostic) ?? diagnostic.fixes)
      .map(({ title, edits }) => ({
        fixName: FIX,
        description: title,
        changes: changesOf(edits, result.root),
        fixId: FIX,
        fixAllDescription: FIX_ALL,
      }));
  }

  /** Returns the edits of `riven check --fix` for the file's protocol. */
  fixAll(query: Query): readonly ts.FileTextChanges[] {
    const open = this.#analyses.open(query);
    if (open === undefined) return [];
    return applyFixes(open).changed.map(({ path, before, text }) => {
      const { start, end, newText } = changeBetween(before, text);
      return {
        fileName: posix.join(open.root, path),
        textChanges: [{ span: { start, length: end - start }, newText }],
      };
    });
  }

  #tryFixes(query: Query, result: CompileResult, diagnostics: readonly Diagnostic[]): void {
    const untried = diagnostics.filter((diagnostic) => !this.#fixes.has(diagnostic));
    const open = untried.length === 0 ? undefined : this.#analyses.open(query);
    if (open === undefined) return;
    const deadline = performance.now() + TIME_FOR_FIXES;
    const offered = offerFixes(
      open,
      result.diagnostics,
      result,
      // After the deadline, return the unchanged diagnostics, which rejects the fix.
      (changed) => (performance.now() < deadline ? compileProject(changed).diagnostics : result.diagnostics),
      (diagnostic) => untried.includes(diagnostic),
    );
    result.diagnostics.forEach((diagnostic, i) => {
      if (untried.includes(diagnostic)) this.#fixes.set(diagnostic, offered[i]?.fixes ?? []);
    });
  }
}

function isIn({ fileName }: Query, { root }: CompileResult, file: string): boolean {
  return posix.join(root, file) === fileName;
}

function convertDiagnosticsIn(
  query: Query,
  result: CompileResult,
  diagnostics: readonly Diagnostic[],
): readonly ts.Diagnostic[] {
  const file = query.program.getSourceFile(query.fileName);
  if (file === undefined) return [];
  return withPlanMarks(diagnostics, result.plans)
    .filter(({ span }) => isIn(query, result, span.file))
    .map((diagnostic) => convertDiagnostic(diagnostic, file, result.root, query.program));
}
