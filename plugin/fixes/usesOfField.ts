/** Matches the uses of a field in its class against source patterns. */
import type { Field, Handler, Role } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import { spanIn, type FixContext } from "./candidate.ts";

export interface FieldUse<Pattern> {
  readonly pattern: Pattern;
  readonly match: RegExpExecArray;
  readonly span: Span;
  /** Undefined if the use is in a helper. */
  readonly handler: Handler | undefined;
}

/**
 * Returns every use of a field in source order, or undefined if one matches no pattern. Earlier patterns take
 * precedence.
 */
export function usesOfField<Pattern extends { readonly pattern: RegExp }>(
  context: FixContext,
  { span: { file, start, end }, handlers }: Role,
  { name }: Field,
  patterns: readonly Pattern[],
): readonly FieldUse<Pattern>[] | undefined {
  const text = context.texts.get(file)?.slice(0, end) ?? "";
  const uses: FieldUse<Pattern>[] = [];
  const any = [...patterns.map(({ pattern }) => pattern.source), String.raw`this\.${name}\b`];
  for (const { index, 0: found } of text.matchAll(new RegExp(any.map((pattern) => `(?:${pattern})`).join("|"), "g"))) {
    if (index < start) continue;
    const use = patterns
      .map((pattern) => ({ pattern, match: matchAt(pattern.pattern, text, index) }))
      .find(({ match }) => match?.[0].length === found.length);
    if (use?.match == null) return undefined;
    const handler = handlers.find(
      (candidate) =>
        candidate.span.file === file && candidate.span.start <= index && index + found.length <= candidate.span.end,
    );
    uses.push({
      pattern: use.pattern,
      match: use.match,
      span: spanIn(context, file, index, index + found.length),
      handler,
    });
  }
  return uses;
}

function matchAt(pattern: RegExp, text: string, index: number): RegExpExecArray | null {
  const sticky = new RegExp(pattern.source, "y");
  sticky.lastIndex = index;
  return sticky.exec(text);
}
