/** Converts diagnostics and fixes, with absolute file names, to Language Server Protocol types. */
import { pathToFileURL } from "node:url";
import {
  CodeActionKind,
  DiagnosticSeverity,
  TextDocumentEdit,
  type CodeAction,
  type Diagnostic as LspDiagnostic,
  type Range,
  type WorkspaceEdit,
} from "vscode-languageserver";
import { numbered, type Diagnostic, type Edit, type Fix, type Severity } from "../../diagnostics/diagnostic.ts";
import { pageOf } from "../../diagnostics/pageOf.ts";
import type { Span } from "../../model/span.ts";
import { messageOf } from "../messageOf.ts";

export function rangeOf({ line, column, endLine, endColumn }: Span): Range {
  return {
    start: { line: line - 1, character: column - 1 },
    end: { line: endLine - 1, character: endColumn - 1 },
  };
}

export function uriOf(file: string): string {
  return pathToFileURL(file).href;
}

export function convertDiagnostic(diagnostic: Diagnostic): LspDiagnostic {
  const { code, severity, related, span } = diagnostic;
  return {
    range: rangeOf(span),
    severity: SEVERITIES[severity],
    source: "riven",
    code,
    codeDescription: { href: pageOf(code).url },
    message: messageOf(diagnostic),
    relatedInformation: related.map((note) => ({
      message: numbered(note.step, note.message),
      location: { uri: uriOf(note.span.file), range: rangeOf(note.span) },
    })),
  };
}

const SEVERITIES: Readonly<Record<Severity, DiagnosticSeverity>> = {
  error: DiagnosticSeverity.Error,
  warning: DiagnosticSeverity.Warning,
  hint: DiagnosticSeverity.Information,
};

/** The editor's support for workspace edits, and the state of its documents. */
export interface EditTarget {
  readonly takesDocumentChanges: boolean;
  readonly versionOf: (uri: string) => number | null;
  readonly exists: (file: string) => boolean;
}

export function workspaceEditOf(edits: readonly Edit[], target: EditTarget): WorkspaceEdit {
  const files = [...new Set(edits.map(({ span }) => span.file))];
  const changesOf = (file: string): { range: Range; newText: string }[] =>
    edits.filter(({ span }) => span.file === file).map(({ span, newText }) => ({ range: rangeOf(span), newText }));
  if (!target.takesDocumentChanges) {
    return { changes: Object.fromEntries(files.map((file) => [uriOf(file), changesOf(file)])) };
  }
  return {
    documentChanges: files.flatMap((file) => {
      const uri = uriOf(file);
      const change = TextDocumentEdit.create({ uri, version: target.versionOf(uri) }, changesOf(file));
      return target.exists(file) ? [change] : [{ kind: "create" as const, uri }, change];
    }),
  };
}

export function quickFixOf(
  diagnostic: Diagnostic,
  fix: Fix,
  published: LspDiagnostic | undefined,
  target: EditTarget,
): CodeAction {
  const isBest = diagnostic.fixes.find(({ suppresses }) => suppresses !== true) === fix && fix.addsAssumption !== true;
  return {
    title: fix.title,
    kind: CodeActionKind.QuickFix,
    ...(published === undefined ? {} : { diagnostics: [published] }),
    ...(isBest ? { isPreferred: true } : {}),
    edit: workspaceEditOf(fix.edits, target),
  };
}
