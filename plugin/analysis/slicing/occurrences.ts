import type { Span } from "../../model/span.ts";

/**
 * Tests whether a name occurs in a statement, and only inside `expressions`. The model records which names a statement
 * uses but not where, so this function searches the text. A match in a comment or string counts, which is conservative.
 */
export function occursOnlyIn(text: string, statement: Span, expressions: readonly Span[], name: string): boolean {
  if (expressions.length === 0) return false;
  return occursIn(text, name) && !occursIn(textWithout(text, statement, expressions), name);
}

/** Replaces `pieces` of a statement's text with spaces. */
export function textWithout(text: string, statement: Span, pieces: readonly Span[]): string {
  let rest = text;
  for (const { start, end } of pieces) {
    const from = start - statement.start;
    rest = rest.slice(0, from) + " ".repeat(end - start) + rest.slice(from + end - start);
  }
  return rest;
}

/** Tests whether a name occurs in code, including its comments and strings. */
export function occursIn(text: string, name: string): boolean {
  return new RegExp(`${nameAlone(name)}(?![\\p{ID_Continue}$])`, "u").test(text);
}

/** Returns a pattern that matches a name unless it is a property. A name after `...` is not a property. */
function nameAlone(name: string): string {
  return String.raw`(?<![\p{ID_Continue}$]|(?<!\.\.)\.)` + name.replace(/\$/g, String.raw`\$`);
}
