/** Lets a test do less in `npm test` than in `npm run test:long -- broad`, which runs the files that import this module. */

const isLong = process.env["RIVEN_TIER"] === "long";

export function byTier<T>(values: { readonly standard: T; readonly long: T }): T {
  return isLong ? values.long : values.standard;
}

/** Declares tests that run only in the long tier. */
export function describeLong(title: string, declare: () => void): void {
  (isLong ? describe : describe.skip)(title, declare);
}
