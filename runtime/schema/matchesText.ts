/**
 * Matches strings against template literal types in linear time. A regular expression for `${string}-${string}!` would
 * backtrack, so one long string could occupy a process for hours.
 *
 *     @On() get(m: { id: `user-${number}` }) { … }
 *
 * This handler accepts the id `"user-42"`, and refuses `"user-ada"`.
 */
import type { Schema } from "../../decorators/schema.ts";

/** Tests whether some value of the type that `schema` describes converts to `text`. */
export function matchesText(schema: Schema, text: string): boolean {
  if (schema.kind === "string") return true;
  // The type `${number}` admits "01", but no number converts to it, and it would be a second key beside "1".
  if (schema.kind === "number") return String(Number(text)) === text;
  // The opaque key of an index signature is a symbol.
  if (schema.kind === "opaque") return false;
  if (schema.kind === "union") return schema.members.some((member) => matchesText(member, text));
  const start = new Uint8Array(text.length + 1);
  start[0] = 1;
  return patternOf(schema)(text, start)[text.length] === 1;
}

/** Maps the positions at which a match may start to those at which it may end. Each position has one flag. */
type Pattern = (text: string, starts: Uint8Array) => Uint8Array;

function literal(expected: string): Pattern {
  return (text, starts) => {
    const ends = new Uint8Array(starts.length);
    for (let at = starts.indexOf(1); at >= 0; at = starts.indexOf(1, at + 1))
      if (text.startsWith(expected, at)) ends[at + expected.length] = 1;
    return ends;
  };
}

function sequence(...patterns: readonly Pattern[]): Pattern {
  return (text, starts) => patterns.reduce((positions, pattern) => pattern(text, positions), starts);
}

function oneOf(...patterns: readonly Pattern[]): Pattern {
  return (text, starts) => {
    const ends = new Uint8Array(starts.length);
    for (const pattern of patterns) {
      const more = pattern(text, starts);
      for (let at = more.indexOf(1); at >= 0; at = more.indexOf(1, at + 1)) ends[at] = 1;
    }
    return ends;
  };
}

function optional(...patterns: readonly Pattern[]): Pattern {
  return oneOf(sequence(), sequence(...patterns));
}

const ANYTHING: Pattern = (_, starts) => {
  const first = starts.indexOf(1);
  return first < 0 ? starts : new Uint8Array(starts.length).fill(1, first);
};

const DIGITS: Pattern = (text, starts) => {
  const ends = new Uint8Array(starts.length);
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    const isDigit = unit >= 0x30 && unit <= 0x39;
    if (isDigit && (starts[at] === 1 || ends[at] === 1)) ends[at + 1] = 1;
  }
  return ends;
};

const SIGN = optional(literal("-"));
const EXPONENT = optional(oneOf(literal("e"), literal("E")), optional(oneOf(literal("+"), literal("-"))), DIGITS);
const FINITE = sequence(
  oneOf(sequence(DIGITS, optional(literal("."), optional(DIGITS))), sequence(literal("."), DIGITS)),
  EXPONENT,
);
const NUMBER = oneOf(sequence(SIGN, oneOf(FINITE, literal("Infinity"))), literal("NaN"));

function patternOf(schema: Schema): Pattern {
  if (schema.kind === "template") {
    const spans = schema.spans.map(patternOf);
    return sequence(...schema.texts.flatMap((text, index) => [literal(text), ...spans.slice(index, index + 1)]));
  }
  if (schema.kind === "union") return oneOf(...schema.members.map(patternOf));
  if (schema.kind === "literal") return literal(String(schema.value));
  if (schema.kind === "number") return NUMBER;
  if (schema.kind === "bigint") return sequence(SIGN, DIGITS);
  return ANYTHING;
}
