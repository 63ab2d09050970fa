/**
 * Compares diagnostics with a fixture's expectations. The mutation tests use this module, so it must not load
 * TypeScript.
 */
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { Protocol } from "../../plugin/model/protocol.ts";
import { textAt } from "./textAt.ts";

export interface ExpectedDiagnostic {
  readonly code: string;
  /** A prefix of the text at the diagnostic's span, with whitespace collapsed to single spaces. */
  readonly at: string;
}

/** Formats a diagnostic as in a fixture's header: `RVN301 at "this.seq++"`. */
export function describeDiagnostic(protocol: Protocol, { code, span }: Diagnostic): string {
  return `${code} at "${textAt(protocol, span).replace(/\s+/g, " ")}"`;
}

/** Lists the unexpected errors and the missing ones. */
export function findMismatches(
  { protocol, errors }: { readonly protocol: Protocol; readonly errors: readonly Diagnostic[] },
  expected: readonly ExpectedDiagnostic[],
): readonly string[] {
  const found = errors.map((diagnostic) => describeDiagnostic(protocol, diagnostic));
  const matches = (text: string, { code, at }: ExpectedDiagnostic): boolean => text.startsWith(`${code} at "${at}`);
  return [
    ...found.filter((text) => !expected.some((one) => matches(text, one))).map((text) => `not expected: ${text}`),
    ...expected
      .filter((one) => !found.some((text) => matches(text, one)))
      .map(({ code, at }) => `missing: ${code} at "${at}"`),
  ];
}
