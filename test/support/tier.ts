/** Lets a test do more at night than on each push. `npm run test:nightly` repeats the tests of the other tiers. */

export const isNightly = process.env["RIVEN_TIER"] === "nightly";

export function byTier<S, N>(values: { readonly standard: S; readonly nightly: N }): S | N {
  return isNightly ? values.nightly : values.standard;
}

/** Declares tests that run only in the nightly tier. */
export function describeNightly(title: string, declare: () => void): void {
  if (isNightly) describe(title, declare);
}

/** Declares a test that runs only in the nightly tier. */
export function itNightly(title: string, run: () => void | Promise<void>): void {
  if (isNightly) it(title, async () => run());
}

/** Returns `cases` in the nightly tier, and no cases otherwise. Spread the result into a table of cases. */
export function nightlyOnly<const T>(...cases: readonly T[]): readonly T[] {
  return isNightly ? cases : [];
}
