/** What the checks report. */

export interface Fault {
  /** Shrinking keeps the kind. */
  readonly kind: string;
  readonly details: string;
}

/** Adds to a named total. The totals show that the checks were not vacuous. */
export type Count = (name: string, amount?: number) => void;
