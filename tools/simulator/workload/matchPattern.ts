/** Generates strings that pass the tests of a protocol's source. */
import type { StringPattern } from "../../../decorators/schema.ts";
import type { Choose } from "../../../runtime/index.ts";
import { pick } from "./generateValue.ts";
import { choicesOf } from "./scalars.ts";

/** A class, an escape, the start of a group, a quantifier, or any other character. */
const TOKEN =
  /\[(?:\\.|[^\]])*\]|\\(?:[pPu]\{.*?\}|u....|x..|.)|\((?:\?(?:<?[=!]|:|<\w+>))?|(?:[*+?]|\{\d+,?\d*\})\??|./gsu;
const QUANTIFIER = /^(?:[*+?]|\{(\d+),?(\d*)\})/;
const ALPHABET = Array.from({ length: 95 }, (_, i) => String.fromCharCode(32 + i));
const ATTEMPTS = 12;

/** Returns a match that depends only on `key`, so that equal keys still conflict. Returns the key if it finds none. */
export function matchPattern({ source, flags }: Pick<StringPattern, "source" | "flags">, key: string): string {
  const choose = choicesOf(key);
  try {
    // Lookarounds and backreferences are left to chance.
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const text = readGroup([...(source.match(TOKEN) ?? [])], flags.replaceAll(/[gy]/g, ""), choose)();
      if (new RegExp(source, flags).test(text)) return text;
    }
  } catch {
    // A token such as `\1` may be no expression by itself.
  }
  return key;
}

/** Consumes the tokens up to the end of a group, and returns the generator of its text. */
function readGroup(tokens: string[], flags: string, choose: Choose): () => string {
  let sequence: (() => string)[] = [];
  const alternatives = [sequence];
  for (let token = tokens.shift(); token !== undefined && token !== ")"; token = tokens.shift()) {
    const [quantifier, least, most] = QUANTIFIER.exec(token) ?? [];
    if (token === "|") alternatives.push((sequence = []));
    else if (quantifier !== undefined) {
      const repeated = sequence.pop() ?? String;
      const counts =
        least === undefined ? (quantifier === "?" ? [0, 1] : [2, 3]) : [Math.max(+least, Math.min(3, Number(most)))];
      sequence.push(() => Array.from({ length: pick(choose, counts) }, () => repeated()).join(""));
    } else if (token.startsWith("(")) {
      const group = readGroup(tokens, flags, choose);
      if (!/[=!]/.test(token)) sequence.push(group);
    } else if (!/^(?:[$^]|\\[bB])$/.test(token)) {
      const atom = new RegExp(token, flags);
      const fitting = [...ALPHABET, ...(token.match(/[^ -~]/gu) ?? [])].filter((character) => atom.test(character));
      if (fitting.length > 0) sequence.push(() => pick(choose, fitting));
    }
  }
  return () =>
    pick(choose, alternatives)
      .map((part) => part())
      .join("");
}

/** Usually picks a pattern that the source mentions beside a property's name, and otherwise sometimes any expression. */
export function pickPattern(
  patterns: readonly StringPattern[],
  property: string,
  choose: Choose,
): StringPattern | undefined {
  const named = patterns.filter(({ words }) => words.includes(property.toLowerCase()));
  const [candidates, inSix] = named.length > 0 ? [named, 5] : [patterns.filter(({ isWritten }) => isWritten), 1];
  return candidates.length > 0 && choose(6) >= 6 - inSix ? pick(choose, candidates) : undefined;
}
