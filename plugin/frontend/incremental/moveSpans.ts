import { isSpan, type Span } from "../../model/span.ts";

/**
 * Maps the spans in plain data. Shared objects remain shared and unaffected objects keep their identity, because rules
 * compare them by reference.
 */
export function moveSpans<T>(value: T, move: (span: Span) => Span): T {
  const moved = new Map<object, unknown>();
  const visit = (data: unknown): unknown => {
    if (typeof data !== "object" || data === null) return data;
    const known = moved.get(data);
    if (known !== undefined) return known;
    const result = visitObject(data);
    moved.set(data, result);
    return result;
  };
  const visitObject = (object: object): unknown => {
    if (isSpan(object) && typeof object.line === "number") return move(object);
    if (Array.isArray(object)) return visitList(object);
    return object instanceof Map ? visitMap(object) : visitParts(object);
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
  const visitMap = (map: ReadonlyMap<unknown, unknown>): object =>
    new Map([...map].map(([key, part]) => [key, visit(part)]));
  const visitParts = (whole: object): object => {
    const parts = whole as { readonly [name: string]: unknown };
    let copy: { [name: string]: unknown } | undefined;
    for (const name in parts) {
      const after = visit(parts[name]);
      if (after !== parts[name]) (copy ??= { ...parts })[name] = after;
    }
    // The fields of a record term have no prototype, so that `constructor` is an ordinary name.
    if (copy !== undefined && Object.getPrototypeOf(whole) === null) Object.setPrototypeOf(copy, null);
    return copy ?? whole;
  };
  // Spans map to spans, so the type is unchanged.
  return visit(value) as T;
}
