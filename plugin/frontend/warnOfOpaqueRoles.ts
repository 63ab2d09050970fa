/** Warns of code that runs but rules out every rewrite, so that an author learns of it before writing a plan. */
import { createDiagnostic } from "../diagnostics/createDiagnostic.ts";
import type { Diagnostic } from "../diagnostics/diagnostic.ts";
import type { Protocol } from "../model/protocol.ts";
import { contains, type Span } from "../model/span.ts";

/**
 * Gives one warning for each cause, at its first place.
 *
 * @param errors The places that errors already report.
 */
export function warnOfOpaqueRoles({ roles }: Protocol, errors: readonly Span[]): readonly Diagnostic[] {
  const found = roles
    .filter(({ external }) => !external)
    .flatMap(({ name, opaque, handlers }) =>
      (opaque.length > 0 ? opaque : handlers.flatMap(({ body }) => body?.opaque ?? [])).map((construct) => ({
        role: name,
        ...construct,
      })),
    );
  const overlap = (a: Span, b: Span): boolean => contains(a, b) || contains(b, a);
  const reported = found.filter(({ span }) => errors.some((error) => overlap(error, span)));
  return found.flatMap((cause) => {
    const { role, why, span } = cause;
    if (reported.some((one) => one.why === why || overlap(one.span, span))) return [];
    reported.push(cause);
    const scenario = [
      `the compiler cannot analyse ${why}.`,
      `\`${role}\` runs as written, but no rewrite can involve this code.`,
    ];
    return [createDiagnostic("RVN185", `\`${role}\` contains opaque code`, span, { scenario })];
  });
}
