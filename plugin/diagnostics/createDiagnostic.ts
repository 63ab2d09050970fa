import { distinctSteps, type Provenance } from "../model/provenance.ts";
import { isSameSpan, type Span } from "../model/span.ts";
import { catalog, type Code } from "./catalog.ts";
import type { Diagnostic, Related } from "./diagnostic.ts";

export interface DiagnosticDetails extends Partial<
  Pick<Diagnostic, "label" | "related" | "scenario" | "help" | "planEdits" | "fixes">
> {
  /** How the blocking fact came about. The step at the diagnostic's own span supplies the default label. */
  readonly path?: Provenance;
}

/**
 * Creates a diagnostic with the severity that the catalog gives its code.
 *
 * @param span The code that the author should change. With a `path`, it is one of its steps.
 */
export function createDiagnostic(code: Code, message: string, span: Span, details: DiagnosticDetails = {}): Diagnostic {
  const steps = numberSteps(distinctSteps(details.path ?? []));
  const own = steps.find((step) => isSameSpan(step.span, span));
  const isOffPath = (other: Related): boolean => !steps.some((step) => isSameSpan(step.span, other.span));
  return {
    code,
    severity: catalog[code].severity,
    message,
    span,
    label: details.label ?? own?.message,
    step: own?.step,
    related: [...steps.filter((step) => step !== own), ...(details.related ?? []).filter(isOffPath)],
    scenario: details.scenario ?? [],
    help: details.help,
    ...(details.planEdits && { planEdits: details.planEdits }),
    fixes: details.fixes ?? [],
  };
}

/** A single place is no path, and gets no number. */
function numberSteps(path: Provenance): readonly Related[] {
  if (path.length === 1) return path.map(({ what, span }) => ({ message: what, span }));
  return path.map(({ what, span }, index) => ({ message: what, span, step: index + 1 }));
}
