/**
 * Formats lists of names for the sentences of diagnostics and proofs. It decides nothing.
 *
 *     names(["votes", "done"])               // `votes` and `done`
 */

/** Joins items as in prose: "a", "a and b", "a, b and c". */
export function list(items: readonly string[], conjunction = "and"): string {
  const last = items.at(-1);
  if (last === undefined) return "";
  return items.length === 1 ? last : `${items.slice(0, -1).join(", ")} ${conjunction} ${last}`;
}

/** Joins identifiers as in prose, each in backquotes. */
export function names(items: readonly string[], conjunction = "and"): string {
  return list(
    items.map((item) => `\`${item}\``),
    conjunction,
  );
}
