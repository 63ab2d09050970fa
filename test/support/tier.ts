/** Lets a test do less in `npm test` and `npm run test:full` than in `npm run test:long -- broad`. */

const isLong = process.env["RIVEN_TIER"] === "long";

export function byTier<S, L>(values: { readonly standard: S; readonly long: L }): S | L {
  return isLong ? values.long : values.standard;
}

/** Declares tests that run only in the long tier. */
export function describeLong(title: string, declare: () => void): void {
  if (isLong) describe(title, declare);
}

/** Declares a test that runs only in the long tier. */
export function itLong(title: string, run: () => void | Promise<void>): void {
  if (isLong) it(title, async () => run());
}

/** Returns `cases` in the long tier, and no cases otherwise. Spread the result into a table of cases. */
export function longOnly<const T>(...cases: readonly T[]): readonly T[] {
  return isLong ? cases : [];
}
