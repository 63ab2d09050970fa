/**
 * Formats source code and lists of names for the sentences of diagnostics and proofs. It decides nothing.
 *
 *     quote(protocol, write.span, "votes")   // `this.votes.add(from.id)`, or `votes` if that code is too long
 *     names(["votes", "done"])               // `votes` and `done`
 */
import type { Protocol } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";

const MAX_LENGTH = 60;

/**
 * Returns the source text of `span` on one line, in backquotes. Code is never truncated: if the text is unavailable or
 * too long for a sentence, this quotes `fallback` instead, which should be an identifier.
 */
export function quote(protocol: Protocol, span: Span, fallback: string): string {
  const source = protocol.modules.find((module) => module.file === span.file);
  const text = source?.text.slice(span.start, span.end).replace(/\s+/g, " ").trim() ?? "";
  return `\`${text === "" || text.length > MAX_LENGTH ? fallback : text}\``;
}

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
