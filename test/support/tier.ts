/** Lets a test do less in `npm test` than in `npm run test:long -- broad`. */

const isLong = process.env["RIVEN_TIER"] === "long";

export function byTier<S, L>(values: { readonly standard: S; readonly long: L }): S | L {
  return isLong ? values.long : values.standard;
}

/** Declares tests that run only in the long tier. */
export function describeLong(title: string, declare: () => void): void {
  (isLong ? describe : describe.skip)(title, declare);
}
