import { distinctSteps, type Provenance, type ProvenanceStep } from "../model/provenance.ts";
import { isSameSpan, overlap, type Span } from "../model/span.ts";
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

/** Begins the path of a diagnostic one step earlier, unless that place is on it already. */
export function withEarlierStep(diagnostic: Diagnostic, { what, span }: ProvenanceStep): Diagnostic {
  const steps = diagnostic.related.filter(({ step }) => step !== undefined);
  if ([diagnostic, ...steps].some((location) => overlap(location.span, span))) return diagnostic;
  const later = diagnostic.related
    .filter((other) => !isSameSpan(other.span, span))
    .map((other) => (other.step === undefined ? other : { ...other, step: other.step + 1 }));
  return {
    ...diagnostic,
    step: (diagnostic.step ?? steps.length + 1) + 1,
    related: [{ message: what, span, step: 1 }, ...later],
  };
}

/** A single place is no path, and gets no number. */
function numberSteps(path: Provenance): readonly Related[] {
  if (path.length === 1) return path.map(({ what, span }) => ({ message: what, span }));
  return path.map(({ what, span }, index) => ({ message: what, span, step: index + 1 }));
}
