/** Parses type literals such as `{ id: string; n?: number }`. */
import { bracketDepths } from "./brackets.ts";
import { tokenize } from "./tokens.ts";

/** Returns the text of each property by name, or undefined if `type` is not a simple type literal. */
export function propertiesOf(type: string): ReadonlyMap<string, string> | undefined {
  const tokens = tokenize(type).filter(({ kind }) => kind !== "comment");
  const depths = bracketDepths(tokens);
  const [first, ...rest] = tokens;
  if (first?.text !== "{" || tokens.at(-1)?.text !== "}") return undefined;
  // The outer braces must match each other, unlike those of `{ a: A } & { b: B }`.
  if (depths.slice(1, -1).some((depth) => depth === 0)) return undefined;
  const properties = new Map<string, string>();
  let start = first.end;
  for (const [i, { text, start: end }] of rest.entries()) {
    const isEnd = i === rest.length - 1;
    if (!isEnd && (depths[i + 1] !== 1 || (text !== ";" && text !== ","))) continue;
    const property = type.slice(start, end).trim();
    start = end + 1;
    if (property === "") continue;
    const name = /^(?:readonly\s+)?([\p{ID_Start}$_][\p{ID_Continue}$]*)\??\s*:/u.exec(property)?.[1];
    if (name === undefined) return undefined;
    properties.set(name, property);
  }
  return properties;
}
