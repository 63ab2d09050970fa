/** Tokenizes source text, and classifies the names in it. */
import { tokenize, type Token } from "./tokens.ts";

/** A half-open range of offsets. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

export type NameUse =
  /** A name that is resolved in the enclosing scopes. `asValue` is false only if the name is certainly in a type. */
  | { readonly kind: "free"; readonly asValue: boolean }
  /** A name after `this.`. */
  | { readonly kind: "member" }
  /** A property of another object, a key in a literal, or a parameter of a function type. */
  | { readonly kind: "property" };

export interface NameToken extends Token {
  readonly use: NameUse;
}

export interface SourceText {
  readonly text: string;
  readonly tokens: readonly Token[];
  readonly names: readonly NameToken[];
}

export function readSourceText(text: string): SourceText {
  const tokens = tokenize(text);
  const code = tokens.filter((token) => token.kind !== "comment");
  const openers = innermostOpeners(code);
  const names = code.flatMap((token, i) => (token.kind === "name" ? [{ ...token, use: useOf(code, openers, i) }] : []));
  return { text, tokens, names };
}

/** Returns the innermost open bracket at each token, or undefined at the top level. */
function innermostOpeners(code: readonly Token[]): readonly (string | undefined)[] {
  const open: string[] = [];
  return code.map((token) => {
    if (token.kind === "punctuation" && /[)\]}]/.test(token.text)) open.pop();
    const around = open.at(-1);
    if (token.kind === "punctuation" && /[([{]/.test(token.text)) open.push(token.text);
    return around;
  });
}

const BEFORE_KEY = new Set(["{", ",", ";", "("]);
const MODIFIERS = new Set(["readonly", "public", "private", "protected", "override", "declare", "static"]);

function useOf(code: readonly Token[], openers: readonly (string | undefined)[], i: number): NameUse {
  const before = textAt(code, i - 1);
  if (before === "." || before === "?.") return { kind: textAt(code, i - 2) === "this" ? "member" : "property" };
  if (textAt(code, i).startsWith("#")) return { kind: "member" };
  const colon = textAt(code, i + 1) === "?" ? textAt(code, i + 2) : textAt(code, i + 1);
  if (colon === ":" && (BEFORE_KEY.has(before) || MODIFIERS.has(before))) return { kind: "property" };
  return { kind: "free", asValue: !isInType(code, openers, i) };
}

const BEFORE_TYPE = new Set(["<", "as", "satisfies", "keyof", "implements", "is"]);

/**
 * Tests whether a name is certainly in a type. Answering false is always safe, because a class can be imported as a
 * value.
 */
function isInType(code: readonly Token[], openers: readonly (string | undefined)[], i: number): boolean {
  const before = textAt(code, i - 1);
  if (BEFORE_TYPE.has(before)) return true;
  if (before === "|" || before === "&") return !isDoubled(code, i - 1);
  if (before === ",") return isTypeArgument(code, i - 1);
  if (before === ":") return isAnnotation(code, openers, i - 1);
  return false;
}

/** Tests for `||` or `&&`, which the lexer splits into two tokens. */
function isDoubled(code: readonly Token[], i: number): boolean {
  const [first, second] = [code[i - 1], code[i]];
  return first !== undefined && second !== undefined && first.text === second.text && first.end === second.start;
}

/** Tests whether the comma at `i` separates type arguments: only type syntax lies between it and an unmatched `<`. */
function isTypeArgument(code: readonly Token[], i: number): boolean {
  let depth = 0;
  for (let at = i - 1; at >= 0; at -= 1) {
    const token = code[at] as Token;
    if (token.text === ">") depth += 1;
    else if (token.text === "<" && depth > 0) depth -= 1;
    else if (token.text === "<") return true;
    else if (token.kind === "punctuation" && !/^[,|&.[\]]$/.test(token.text)) return false;
  }
  return false;
}

/** Tests whether the colon at `i` starts the type annotation of a parameter, variable, field or result. */
function isAnnotation(code: readonly Token[], openers: readonly (string | undefined)[], i: number): boolean {
  const subject = textAt(code, i - 1) === "?" ? i - 2 : i - 1;
  if (textAt(code, subject) === ")") return textAt(code, i + 2) === "{" || textAt(code, i + 2) === "=>";
  if (code[subject]?.kind !== "name") return false;
  const before = textAt(code, subject - 1);
  if (before === "const" || before === "let" || MODIFIERS.has(before)) return true;
  return (before === "(" || before === ",") && openers[subject] === "(";
}

function textAt(code: readonly Token[], i: number): string {
  return code[i]?.text ?? "";
}

/** Finds the free names in `ranges`, and whether each is ever used as a value. */
export function freeNames(
  source: SourceText,
  ranges: readonly Range[],
): ReadonlyMap<string, { readonly asValue: boolean }> {
  const found = new Map<string, { asValue: boolean }>();
  for (const { text, use } of namesIn(source, ranges)) {
    if (use.kind !== "free") continue;
    found.set(text, { asValue: use.asValue || found.get(text)?.asValue === true });
  }
  return found;
}

/** Finds the names that follow `this.` in `ranges`. If `this` occurs by itself, every name in the ranges counts. */
export function memberNames(source: SourceText, ranges: readonly Range[]): ReadonlySet<string> {
  const names = namesIn(source, ranges);
  const bare = names.some(
    ({ text, end }) => text === "this" && !/^\s*(?:\?\.|\.)/.test(source.text.slice(end, end + 100)),
  );
  return new Set(names.filter(({ use }) => bare || use.kind === "member").map(({ text }) => text));
}

/** Lists the names in source order, once each even if ranges overlap. */
function namesIn(source: SourceText, ranges: readonly Range[]): readonly NameToken[] {
  const names = new Set(ranges.flatMap((range) => tokensWithin(source.names, range)));
  return [...names].sort((a, b) => a.start - b.start);
}

/** Returns the tokens within a range. `tokens` must be sorted: this hot path uses binary search. */
export function tokensWithin<T extends Token>(tokens: readonly T[], { start, end }: Range): readonly T[] {
  const first = firstFrom(tokens, start);
  const afterLast = firstFrom(tokens, end);
  const within = tokens.slice(first, afterLast);
  return (within.at(-1)?.end ?? 0) > end ? within.slice(0, -1) : within;
}

/** Returns the index of the first token that starts at or after `offset`. */
function firstFrom(tokens: readonly Token[], offset: number): number {
  let [low, high] = [0, tokens.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((tokens[middle]?.start ?? offset) < offset) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Removes `holes`, which may overlap, from a range. */
export function subtract(range: Range, holes: readonly Range[]): readonly Range[] {
  let left: readonly Range[] = [range];
  for (const hole of holes) {
    left = left.flatMap(({ start, end }) =>
      hole.end <= start || end <= hole.start
        ? [{ start, end }]
        : [
            { start, end: hole.start },
            { start: hole.end, end },
          ].filter((piece) => piece.start < piece.end),
    );
  }
  return left;
}

export function within(outer: Range, inner: Range): boolean {
  return outer.start <= inner.start && inner.end <= outer.end;
}
