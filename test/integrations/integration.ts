/** A common interface to the integrations, each of which reports diagnostics in its own format. */
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { RequestedPlan } from "../../plugin/model/requestedPlan.ts";
import { messageOf } from "../../plugin/editor/messageOf.ts";

export interface Integration {
  readonly name: string;
  /** Formats the reference diagnostics as this integration should report them. */
  readonly expected: (diagnostics: readonly Diagnostic[], plans: readonly RequestedPlan[]) => readonly string[];
  /** Returns the integration's reports for each folder, given relative to the project. */
  readonly report: (folders: readonly string[]) => Promise<readonly (readonly string[])[]>;
  readonly stop: () => Promise<void>;
}

/** A diagnostic as an editor displays it. Lines and columns start at 1. */
export interface EditorDiagnostic {
  readonly file: string;
  readonly severity: string;
  readonly code: string;
  readonly from: readonly [line: number, column: number];
  readonly to: readonly [line: number, column: number];
  readonly text: string;
}

/** Formats diagnostics as sorted lines. */
export function printEditorDiagnostics(all: readonly EditorDiagnostic[]): readonly string[] {
  return all
    .map(
      ({ file, severity, code, from, to, text }) =>
        `${file}:${from.join(":")}-${to.join(":")} ${severity} ${code} ${JSON.stringify(text)}`,
    )
    .sort();
}

export function toEditorDiagnostic(diagnostic: Diagnostic): EditorDiagnostic {
  const { code, severity, span } = diagnostic;
  return {
    file: span.file,
    severity,
    code,
    from: [span.line, span.column],
    to: [span.endLine, span.endColumn],
    text: messageOf(diagnostic),
  };
}
