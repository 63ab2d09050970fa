/** What Riven adds to the answers of a TypeScript server, given the program that the server has at that moment. */
import { posix } from "node:path";
import { ts } from "ts-morph";
import { changeBetween } from "../../diagnostics/applyEdits.ts";
import type { Finding, Fix } from "../../diagnostics/diagnostic.ts";
import { mend } from "../../applyFixes.ts";
import { offerFixes } from "../../fixes/offerFixes.ts";
import { compileProject, type CompileResult } from "../../pipeline.ts";
import { LastReadable } from "../engine/lastReadable.ts";
import { Analyses, type Asked } from "./analyses.ts";
import { changesOf, diagnosticOf, numberOf } from "./convert.ts";

/** Names our fixes towards the server, which asks for all of them at once by it. */
export const FIX = "riven";
const FIX_ALL = "Apply the first fix of everything that Riven found in this protocol";

/**
 * Fixes are compiled before they are offered, and a TypeScript server does one thing at a time. After so many milliseconds
 * nothing else is tried.
 */
const TIME_FOR_FIXES = 2000;

export class Answers {
  readonly #analyses = new Analyses();
  readonly #lastReadable = new LastReadable();
  readonly #fixes = new WeakMap<Finding, readonly Fix[]>();

  diagnostics(asked: Asked): readonly ts.Diagnostic[] {
    const result = this.#analyses.check(asked);
    if (result === undefined) return [];
    const { findings } = this.#lastReadable.shown(
      result,
      (file) => asked.program.getSourceFile(file)?.text ?? ts.sys.readFile(file),
    );
    // The server reports TypeScript's errors itself.
    return diagnosticsIn(
      asked,
      result,
      findings.filter(({ code }) => code !== "RVN100"),
    );
  }

  /** What is only found when the output is made and type-checked. */
  outputDiagnostics(asked: Asked): readonly ts.Diagnostic[] {
    const before = this.#analyses.check(asked)?.findings ?? [];
    const after = this.#analyses.checkOutput(asked);
    return after === undefined ? [] : diagnosticsIn(asked, after, after.findings.slice(before.length));
  }

  /** The fixes of the findings with one of these codes that touch a piece of the file. */
  fixesAt(asked: Asked, start: number, end: number, codes: readonly number[]): readonly ts.CodeFixAction[] {
    const result = this.#analyses.check(asked);
    if (result === undefined) return [];
    const touched = result.findings.filter(
      ({ code, span }) =>
        codes.includes(numberOf(code)) && isIn(asked, result, span.file) && span.start <= end && start <= span.end,
    );
    this.#tryFixes(asked, result, touched);
    return touched
      .flatMap((finding) => this.#fixes.get(finding) ?? finding.fixes)
      .map(({ title, edits }) => ({
        fixName: FIX,
        description: title,
        changes: changesOf(edits, result.root),
        fixId: FIX,
        fixAllDescription: FIX_ALL,
      }));
  }

  /** What `riven check --fix` would do to the protocol of the file. */
  fixAll(asked: Asked): readonly ts.FileTextChanges[] {
    const open = this.#analyses.open(asked);
    if (open === undefined) return [];
    return mend(open).changed.map(({ path, before, text }) => {
      const { start, end, newText } = changeBetween(before, text);
      return {
        fileName: posix.join(open.root, path),
        textChanges: [{ span: { start, length: end - start }, newText }],
      };
    });
  }

  #tryFixes(asked: Asked, result: CompileResult, findings: readonly Finding[]): void {
    const untried = findings.filter((finding) => !this.#fixes.has(finding));
    const open = untried.length === 0 ? undefined : this.#analyses.open(asked);
    if (open === undefined) return;
    const deadline = performance.now() + TIME_FOR_FIXES;
    const offered = offerFixes(
      open,
      result.findings,
      result,
      // Out of time, nothing is said to have changed, and so the fix not to help.
      (changed) => (performance.now() < deadline ? compileProject(changed).findings : result.findings),
      (finding) => untried.includes(finding),
    );
    result.findings.forEach((finding, i) => {
      if (untried.includes(finding)) this.#fixes.set(finding, offered[i]?.fixes ?? []);
    });
  }
}

function isIn({ fileName }: Asked, { root }: CompileResult, file: string): boolean {
  return posix.join(root, file) === fileName;
}

function diagnosticsIn(asked: Asked, result: CompileResult, findings: readonly Finding[]): readonly ts.Diagnostic[] {
  const file = asked.program.getSourceFile(asked.fileName);
  if (file === undefined) return [];
  return findings
    .filter(({ span }) => isIn(asked, result, span.file))
    .map((finding) => diagnosticOf(finding, file, result.root, asked.program));
}
