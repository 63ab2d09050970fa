/** What the static judge found, held against what was expected of it. Knows no TypeScript. */
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { Protocol } from "../../plugin/model/protocol.ts";
import { textAt } from "./textAt.ts";

export interface ExpectedDiagnostic {
  readonly code: string;
  /** How the text at the diagnostic's place begins, with its white space as single blanks. */
  readonly at: string;
}

/** `RVN301 at "this.seq++"` */
export function describeDiagnostic(protocol: Protocol, { code, span }: Diagnostic): string {
  return `${code} at "${textAt(protocol, span).replace(/\s+/g, " ")}"`;
}

/** The errors that were not expected, and the expected ones that are missing. */
export function findMismatches(
  { protocol, errors }: { readonly protocol: Protocol; readonly errors: readonly Diagnostic[] },
  expected: readonly ExpectedDiagnostic[],
): readonly string[] {
  const found = errors.map((diagnostic) => describeDiagnostic(protocol, diagnostic));
  const isMeant = (text: string, { code, at }: ExpectedDiagnostic): boolean => text.startsWith(`${code} at "${at}`);
  return [
    ...found.filter((text) => !expected.some((one) => isMeant(text, one))).map((text) => `not expected: ${text}`),
    ...expected
      .filter((one) => !found.some((text) => isMeant(text, one)))
      .map(({ code, at }) => `missing: ${code} at "${at}"`),
  ];
}
