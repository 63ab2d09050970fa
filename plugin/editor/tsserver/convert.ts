/** Converts diagnostics and fixes to tsserver's types. */
import { posix } from "node:path";
import { ts } from "ts-morph";
import type { Code } from "../../diagnostics/catalog.ts";
import type { Edit, Diagnostic, Severity } from "../../diagnostics/diagnostic.ts";
import { messageOf } from "../messageOf.ts";

/** Converts `RVN301` to 301, which editors show as `riven(301)`. TypeScript's own codes start at 1000. */
export function numberOf(code: Code): number {
  return Number(code.slice("RVN".length));
}

export function isOurs(code: number): boolean {
  return code < 1000;
}

/** @param root The folder that the diagnostic's file names are relative to. */
export function convertDiagnostic(
  diagnostic: Diagnostic,
  file: ts.SourceFile,
  root: string,
  program: ts.Program,
): ts.Diagnostic {
  const code = numberOf(diagnostic.code);
  return {
    file,
    start: diagnostic.span.start,
    length: diagnostic.span.end - diagnostic.span.start,
    category: categoryOf(diagnostic.severity),
    code,
    source: "riven",
    messageText: `${messageOf(diagnostic)}\n\nRun \`npx riven explain ${diagnostic.code}\` for details.`,
    relatedInformation: diagnostic.related.map(({ message, span }) => ({
      file: program.getSourceFile(posix.join(root, span.file)),
      start: span.start,
      length: span.end - span.start,
      category: ts.DiagnosticCategory.Message,
      code,
      messageText: message,
    })),
  };
}

function categoryOf(severity: Severity): ts.DiagnosticCategory {
  switch (severity) {
    case "error":
      return ts.DiagnosticCategory.Error;
    case "warning":
      return ts.DiagnosticCategory.Warning;
    case "hint":
      return ts.DiagnosticCategory.Message;
  }
}

export function changesOf(edits: readonly Edit[], root: string): ts.FileTextChanges[] {
  const files = [...new Set(edits.map(({ span }) => span.file))];
  return files.map((file) => ({
    fileName: posix.join(root, file),
    textChanges: edits
      .filter(({ span }) => span.file === file)
      .toSorted((a, b) => a.span.start - b.span.start)
      .map(({ span, newText }) => ({ span: { start: span.start, length: span.end - span.start }, newText })),
  }));
}
