import { isSpan, type Span } from "../../model/span.ts";

/**
 * Maps the spans in plain data. Shared objects remain shared and unaffected objects keep their identity, because rules
 * compare them by reference.
 */
export function moveSpans<T>(value: T, move: (span: Span) => Span): T {
  const moved = new Map<object, unknown>();
  const visit = (one: unknown): unknown => {
    if (typeof one !== "object" || one === null) return one;
    const known = moved.get(one);
    if (known !== undefined) return known;
    const result = isSpan(one) ? move(one) : Array.isArray(one) ? visitList(one) : visitParts(one);
    moved.set(one, result);
    return result;
  };
  // Most values have not moved, so the copy is made only at the first one that has.
  const visitList = (before: readonly unknown[]): readonly unknown[] => {
    let copy: unknown[] | undefined;
    before.forEach((part, i) => {
      const after = visit(part);
      if (after !== part) (copy ??= [...before])[i] = after;
    });
    return copy ?? before;
  };
  const visitParts = (whole: object): object => {
    let copy: { [name: string]: unknown } | undefined;
    for (const [name, part] of Object.entries(whole) as [string, unknown][]) {
      const after = visit(part);
      if (after !== part) (copy ??= { ...whole })[name] = after;
    }
    return copy ?? whole;
  };
  // Spans map to spans, so the type is unchanged.
  return visit(value) as T;
}
