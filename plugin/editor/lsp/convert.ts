/** Converts diagnostics and fixes, with absolute file names, to Language Server Protocol types. */
import {
  CodeActionKind,
  DiagnosticSeverity,
  TextDocumentEdit,
  type CodeAction,
  type Diagnostic as LspDiagnostic,
  type Location,
  type Range,
  type WorkspaceEdit,
} from "vscode-languageserver";
import type { TextDocument } from "vscode-languageserver-textdocument";
import { numbered, type Diagnostic, type Edit, type Fix, type Severity } from "../../diagnostics/diagnostic.ts";
import { pageOf } from "../../diagnostics/pageOf.ts";
import type { Span } from "../../model/span.ts";
import { messageOf } from "../messageOf.ts";
import type { DocumentOf } from "./openDocuments.ts";

/** Converts the offsets, because the lines of a span also end at U+2028 and U+2029, and those of an editor do not. */
export function rangeOf({ start, end }: Span, document: TextDocument): Range {
  return { start: document.positionAt(start), end: document.positionAt(end) };
}

function locationOf(span: Span, documentOf: DocumentOf): Location {
  const document = documentOf(span.file);
  return { uri: document.uri, range: rangeOf(span, document) };
}

export function convertDiagnostic(diagnostic: Diagnostic, documentOf: DocumentOf): LspDiagnostic {
  const { code, severity, related, span } = diagnostic;
  return {
    range: rangeOf(span, documentOf(span.file)),
    severity: SEVERITIES[severity],
    source: "riven",
    code,
    codeDescription: { href: pageOf(code).url },
    message: messageOf(diagnostic),
    relatedInformation: related.map((note) => ({
      message: numbered(note.step, note.message),
      location: locationOf(note.span, documentOf),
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
  readonly documentOf: DocumentOf;
  readonly versionOf: (uri: string) => number | null;
  readonly exists: (file: string) => boolean;
}

export function workspaceEditOf(edits: readonly Edit[], target: EditTarget): WorkspaceEdit {
  const files = [...Map.groupBy(edits, ({ span }) => span.file)].map(([file, own]) => {
    const document = target.documentOf(file);
    const changes = own.map(({ span, newText }) => ({ range: rangeOf(span, document), newText }));
    return { file, uri: document.uri, changes };
  });
  if (!target.takesDocumentChanges)
    return { changes: Object.fromEntries(files.map(({ uri, changes }) => [uri, changes])) };
  return {
    documentChanges: files.flatMap(({ file, uri, changes }) => {
      const change = TextDocumentEdit.create({ uri, version: target.versionOf(uri) }, changes);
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
