import { isSameSpan, type Span } from "./span.ts";

/** One piece of code through which a fact passes. */
export interface ProvenanceStep {
  /** What happens there, as a label: "`log` now holds the same array". */
  readonly what: string;
  readonly span: Span;
}

/**
 * How a fact that blocks a rule came about, from where it arose to where it matters. The pass that derives a fact records
 * this, and a refusal shows it. It never decides a verdict.
 *
 * @example
 * ```ts
 * this.reports.set(id, m); // 1. `reports` holds the array
 * this.log = best.log; //     2. `log` now holds the same array
 * this.log.push(entry); //    3. this changes it under both names
 * ```
 */
export type Provenance = readonly ProvenanceStep[];

/** Keeps the first step at each span. */
export function distinctSteps(path: Provenance): Provenance {
  return path.filter((step, index) => path.findIndex(({ span }) => isSameSpan(span, step.span)) === index);
}
