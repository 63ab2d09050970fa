/** What all doors have in common: they say something of a protocol, in a form of their own. */
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { messageOf } from "../../plugin/editor/messageOf.ts";

export interface Integration {
  readonly name: string;
  /** What this door would say of diagnostics if it kept nothing back and added nothing. */
  readonly expected: (diagnostics: readonly Diagnostic[]) => readonly string[];
  /** What it says of protocols; their folders are relative to the project. */
  readonly ask: (folders: readonly string[]) => Promise<readonly (readonly string[])[]>;
  readonly stop: () => Promise<void>;
}

/** What editors show of a diagnostic. Lines and columns begin at 1. */
export interface Shown {
  readonly file: string;
  readonly severity: string;
  readonly code: string;
  readonly from: readonly [line: number, column: number];
  readonly to: readonly [line: number, column: number];
  readonly text: string;
}

/** One line for each, in an order that does not depend on the door. */
export function printShown(all: readonly Shown[]): readonly string[] {
  return all
    .map(
      ({ file, severity, code, from, to, text }) =>
        `${file}:${from.join(":")}-${to.join(":")} ${severity} ${code} ${JSON.stringify(text)}`,
    )
    .sort();
}

export function shownOf(diagnostic: Diagnostic): Shown {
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
