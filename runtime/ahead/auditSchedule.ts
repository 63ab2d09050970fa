/** Decides which results of a `pure` function the application's thread computes again, in order to compare them. */

/** The audit recomputes this many first results, and later one in {@link AUDIT_INTERVAL}. */
const FIRST_AUDITS = 4;
/** A package that only the application has configured may answer `false` to everything, so that confirms little. */
const WEIGHT_OF_FALSE = 1 / 16;
export const AUDIT_INTERVAL = 256;

export class AuditSchedule {
  #confirmed = 0;

  /** True until enough of the first results have been compared. */
  get isEarly(): boolean {
    return this.#confirmed < FIRST_AUDITS;
  }

  /** @param calls The number of results so far. */
  isDue(calls: number): boolean {
    return this.isEarly || calls % AUDIT_INTERVAL === 0;
  }

  confirm(result: unknown): void {
    this.#confirmed += result === false ? WEIGHT_OF_FALSE : 1;
  }

  endEarlyAudits(): void {
    this.#confirmed = FIRST_AUDITS;
  }
}
