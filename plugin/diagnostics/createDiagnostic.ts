import type { Span } from "../model/span.ts";
import { catalog, type Code } from "./catalog.ts";
import type { Diagnostic, Fix, Related } from "./diagnostic.ts";

/** Creates a diagnostic with the severity that the catalog gives its code. */
export function createDiagnostic(
  code: Code,
  message: string,
  span: Span,
  details: {
    readonly label?: string;
    readonly related?: readonly Related[];
    readonly scenario?: readonly string[];
    readonly help?: string;
    readonly fixes?: readonly Fix[];
  } = {},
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
