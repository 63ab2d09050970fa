/** The tiers of tests: `standard` for `npm test`, `full` for `npm run test:full`, and `nightly`. */

const tier = process.env["RIVEN_TIER"];

export const isNightly = tier === "nightly";

/** The name of a test file states its tier. The nightly tier also repeats the others, with their larger sizes. */
export function belongsToTier(file: string): boolean {
  if (isNightly) return true;
  if (tier === "full") return file.endsWith(".full.test.ts");
  return !/\.(full|nightly)\.test\.ts$/.test(file);
}

/** Lets a test do more in the nightly tier than on each push. */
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
