import type { Span } from "../model/span.ts";
import { catalog, type Code } from "./catalog.ts";
import type { Diagnostic, Fix, Related } from "./diagnostic.ts";

/** A diagnostic of that code; the severity comes from the table, the help too unless a more exact one is given. */
export function createDiagnostic(
  code: Code,
  message: string,
  span: Span,
  more: {
    readonly label?: string;
    readonly related?: readonly Related[];
    readonly scenario?: readonly string[];
    readonly help?: string;
    readonly fixes?: readonly Fix[];
  } = {},
): Diagnostic {
  const entry: { readonly severity: Diagnostic["severity"] } = catalog[code];
  return {
    code,
    severity: entry.severity,
    message,
    span,
    label: more.label,
    related: more.related ?? [],
    scenario: more.scenario ?? [],
    help: more.help,
    fixes: more.fixes ?? [],
  };
}
