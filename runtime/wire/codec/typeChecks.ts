/**
 * Lets generated code validate a payload in the pass that encodes or decodes it. Each test is the source of an
 * expression. If all tests pass, and the general routine has handled no part, the payload has its type. A test may fail
 * for a valid payload, about which the validator then decides.
 */

/** The tests for the values at one place of a payload. */
export interface TypeChecks {
  /** Tests a primitive. An object passes, and meets one of the following tests. */
  ofValue(value: string): string;
  ofBytes(value: string): string;
  ofDate(): string;
  ofCollection(kind: "array" | "dictionary" | "map"): { readonly test: string; readonly parts: TypeChecks };
  /** The test covers the primitives in the fields, because the member of a union depends on all of them together. */
  ofRecord(fields: readonly CheckedField[]): { readonly test: string; ofField(name: string): TypeChecks };
}

/** A property that a record may have. It has no others. */
export interface CheckedField {
  readonly name: string;
  /** The variable that holds its value, which is undefined if it is absent. */
  readonly value: string;
  /** Tests whether it is absent. */
  readonly isAbsent: string;
}

export const NO_CHECKS: TypeChecks = {
  ofValue: () => "true",
  ofBytes: () => "true",
  ofDate: () => "true",
  ofCollection: () => ({ test: "true", parts: NO_CHECKS }),
  ofRecord: () => ({ test: "true", ofField: () => NO_CHECKS }),
};
