/** Computes Riven's additions to tsserver's responses from the last results, which may be older than the text. */
import type { ts } from "ts-morph";
import { changeBetween } from "../../diagnostics/applyEdits.ts";
import type { Code } from "../../diagnostics/catalog.ts";
import { numbered, type Diagnostic, type Edit, type Severity } from "../../diagnostics/diagnostic.ts";
import { moveDiagnostics, moverFrom } from "../engine/moveDiagnostics.ts";
import { messageOf } from "../messageOf.ts";
import type { CheckResult } from "./messages.ts";

/** The fix id by which the server requests "fix all". */
export const FIX = "riven";

/** The values of `ts.DiagnosticCategory`, which this bundle cannot import. */
// oxlint-disable-next-line typescript/no-unsafe-enum-assignment
const CATEGORIES: Readonly<Record<Severity, ts.DiagnosticCategory>> = { warning: 0, error: 1, hint: 3 };

interface Files {
  textOf(file: string): string | undefined;
}

/** The subject of a request, and what is known about it. */
export interface EditorQuery {
  readonly program: ts.Program;
  readonly file: string;
  readonly results: readonly CheckResult[];
  readonly files: Files;
  readonly failure: string | undefined;
}

/** Converts `RVN301` to 301, which editors show as `riven(301)`. TypeScript's own codes start at 1000. */
export function numberOf(code: Code): number {
  return Number(code.slice("RVN".length));
}

export function isOurs(code: number): boolean {
  return code < 1000;
}

/** Returns the diagnostics of a result at their current positions. */
export function displayedIn({ diagnostics, texts }: CheckResult, files: Files): readonly Diagnostic[] {
  return moveDiagnostics(
    diagnostics,
    moverFrom(texts, (file) => files.textOf(file)),
  );
}

export function diagnosticsFor(query: EditorQuery): readonly ts.Diagnostic[] {
  const { program, file, files, failure } = query;
  const diagnostics = resultsFor(query)
    .flatMap((result) => displayedIn(result, files))
    .filter(({ span }) => span.file === file)
    .map((diagnostic) => convertDiagnostic(diagnostic, program));
  return failure === undefined ? diagnostics : [...diagnostics, reportFailure(failure, program.getSourceFile(file))];
}

/** Returns the fixes for the diagnostics that overlap a range and have one of `codes`. */
export function fixesFor(
  query: EditorQuery,
  start: number,
  end: number,
  codes: readonly number[],
): readonly ts.CodeFixAction[] {
  const touchesRange = ({ span }: Diagnostic): boolean =>
    span.file === query.file && span.start <= end && start <= span.end;
  const isRequested = (diagnostic: Diagnostic): boolean =>
    codes.includes(numberOf(diagnostic.code)) && touchesRange(diagnostic);
  return currentResultsFor(query).flatMap(({ diagnostics, fixAll = [] }) =>
    diagnostics
      .filter(isRequested)
      .flatMap(({ fixes }) => fixes)
      .map(({ title, edits }) => ({
        fixName: FIX,
        description: title,
        changes: changesOf(edits, query.program),
        ...(fixAll.length > 0 && { fixId: FIX, fixAllDescription: "Fix all Riven diagnostics in this protocol" }),
      })),
  );
}

/** Returns the edits of `riven check --fix` for the file's protocol, reduced to the parts that change. */
export function fixAllFor(query: EditorQuery): readonly ts.FileTextChanges[] {
  const edits = currentResultsFor(query).find(({ fixAll }) => fixAll !== undefined)?.fixAll ?? [];
  return edits.map(({ span: { file }, newText: whole }) => {
    const { start, end, newText } = changeBetween(query.files.textOf(file) ?? "", whole);
    return { fileName: serverName(file, query.program), textChanges: [{ span: spanOf({ start, end }), newText }] };
  });
}

function resultsFor({ results, file }: EditorQuery): readonly CheckResult[] {
  return results.filter(({ texts }) => texts.has(file));
}

/** A fix is valid only for the texts that it was confirmed against. */
function currentResultsFor(query: EditorQuery): readonly CheckResult[] {
  return resultsFor(query).filter(({ texts }) => [...texts].every(([file, text]) => query.files.textOf(file) === text));
}

function convertDiagnostic(diagnostic: Diagnostic, program: ts.Program): ts.Diagnostic {
  const code = numberOf(diagnostic.code);
  return {
    file: program.getSourceFile(diagnostic.span.file),
    ...spanOf(diagnostic.span),
    category: CATEGORIES[diagnostic.severity],
    code,
    source: "riven",
    messageText: `${messageOf(diagnostic)}\n\nRun \`npx riven explain ${diagnostic.code}\` for details.`,
    relatedInformation: diagnostic.related.map(({ message, span, step }) => ({
      file: program.getSourceFile(span.file),
      ...spanOf(span),
      category: CATEGORIES.hint,
      code,
      messageText: numbered(step, message),
    })),
  };
}

/** Editors write no server log by default, so a failure also appears at the top of the protocol's files. */
function reportFailure(reason: string, file: ts.SourceFile | undefined): ts.Diagnostic {
  const [headline = ""] = reason.split("\n");
  const messageText =
    `Riven's diagnostics may be out of date. ${headline}\n` +
    "help: the next edit retries the analysis. If it fails again, run `npx riven check`, or see the TypeScript server's log.";
  return { file, start: 0, length: 0, category: CATEGORIES.warning, code: 0, source: "riven", messageText };
}

function changesOf(edits: readonly Edit[], program: ts.Program): ts.FileTextChanges[] {
  return [...Map.groupBy(edits, ({ span }) => span.file)].map(([file, own]) => ({
    fileName: serverName(file, program),
    textChanges: own
      .toSorted((a, b) => a.span.start - b.span.start)
      .map(({ span, newText }) => ({ span: spanOf(span), newText })),
  }));
}

function spanOf({ start, end }: { readonly start: number; readonly end: number }): ts.TextSpan {
  return { start, length: end - start };
}

/** The editor may spell the drive in lower case. */
function serverName(file: string, program: ts.Program): string {
  return program.getSourceFile(file)?.fileName ?? file;
}
