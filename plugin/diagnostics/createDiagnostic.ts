import type { Span } from "../model/span.ts";
import { catalog, type Code } from "./catalog.ts";
import type { Diagnostic } from "./diagnostic.ts";

/** Creates a diagnostic with the severity that the catalog gives its code. */
export function createDiagnostic(
  code: Code,
  message: string,
  span: Span,
  details: Partial<Pick<Diagnostic, "label" | "related" | "scenario" | "help" | "fixes">> = {},
): Diagnostic {
  return {
    code,
    severity: catalog[code].severity,
    message,
    span,
    label: details.label,
    related: details.related ?? [],
    scenario: details.scenario ?? [],
    help: details.help,
    fixes: details.fixes ?? [],
  };
}
