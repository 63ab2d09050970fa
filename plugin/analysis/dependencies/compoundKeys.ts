/**
 * Decides which segments of a compound key can be recovered from the whole key. Messages may be routed by such a
 * segment, because equal keys have equal values of it.
 *
 * Accepted with `by: "user"`, because a printed number contains no "/", so the key reveals the user:
 *
 *     @On() put(m: { user: string; slot: number }) { this.seen.add(`${m.user}/${m.slot}`); }
 *
 * Refused, because the users "a/b" and "a" can both make the key "a/b/c":
 *
 *     @On() put(m: { user: string; file: string }) { this.seen.add(`${m.user}/${m.file}`); }
 *
 * There are three kinds of compound keys:
 *
 * - A template (`${slot}/${ballot}`) with at most one string segment. A printed number consists of digits, signs,
 *   points and the letters of `e`, `Infinity` and `NaN`; a bigint of digits and a sign; a boolean of the letters of
 *   `true` and `false`. None is empty. Such a segment therefore ends at the next separator, provided that the separator
 *   starts with a character outside that alphabet, and likewise starts after the previous separator. Removing segments
 *   from both ends leaves the string segment. Two strings are ambiguous (`a/b` and `c`, or `a` and `b/c`). 0 and -0
 *   print alike, and are routed alike.
 * - `JSON.stringify([a, b])`, which can be parsed again. It writes Infinity and -Infinity as `null`, so numeric
 *   segments are not recoverable, although their neighbours are. The same holds for a segment of an unknown type: JSON
 *   writes each element of an array as exactly one value, or throws.
 * - A call of a function that is declared `injective`.
 *
 * A template may also begin or end with configuration, and configuration may choose between two forms of one key. Both
 * are fixed for all entries of a node, provided that every access uses the same configuration. Senders need not know
 * it.
 *
 * Templates may differ in a tag before or after a separator, as `hits:${user}` and `lock:${user}` do. Their segments
 * are found by counting separators, so one function recovers them from all these keys.
 *
 * A segment is recovered as a value of its type, so it must have the same type in every access to the collection.
 */
import { tupleOf } from "../../model/comprehension.ts";
import { escapeTemplate, operatorId } from "../../model/operator.ts";
import type { Handler } from "../../model/protocol.ts";
import { pureForm } from "../../model/pureForm.ts";
import {
  argumentsOf,
  literal,
  ownerOf,
  pure,
  sameTerm,
  writtenKey,
  type PureTerm,
  type Term,
} from "../../model/term.ts";
import { primitiveOfTerm, type InferredPrimitive } from "./primitives.ts";

export interface Compound {
  /** Keys with the same id are built in the same way from segments of the same types. */
  readonly id: string;
  /** One function recovers the segments from all keys of a family. Such keys have the same id apart from their tags. */
  readonly family: string;
  readonly segments: readonly CompoundSegment[];
  readonly texts: readonly string[];
}

export interface CompoundSegment {
  readonly term: Term;
  readonly type: InferredPrimitive;
  /** Undefined if the segment can be recovered from the key. */
  readonly reason: Ambiguity | undefined;
}

export type Ambiguity =
  /** Two segments are arbitrary strings. */
  | "two-strings"
  /** The characters between the segment and its neighbour could belong to either. */
  | "no-separator"
  /** The printed segment does not reveal its type. */
  | "type"
  /** JSON cannot represent infinite numbers. */
  | "number-in-json";

/** Splits a key into segments. Returns undefined if the key is not compound. */
export function compoundOf(handler: Handler | undefined, term: Term): Compound | undefined {
  if (term.kind !== "pure") return undefined;
  if (term.injective) {
    const segments = term.args.map((arg): CompoundSegment => ({
      term: arg,
      type: primitiveOfTerm(handler, arg),
      reason: undefined,
    }));
    const id = operatorId(term);
    return { id, family: id, segments, texts: [] };
  }
  const [tuple] = term.op === "JSON.stringify" && term.args.length === 1 ? term.args.map(tupleOf) : [];
  if (tuple !== undefined) return compoundOfJson(handler, tuple);
  const [on, yes, no] = argumentsOf(term, "?:");
  const isChoice = on !== undefined && yes !== undefined && no !== undefined;
  if (isChoice && isConfigured(on)) return compoundOfChoice(handler, on, yes, no);
  const pieces = piecesOf(handler, term);
  if (pieces === undefined) return undefined;
  const whole = compoundOfTemplate(handler, pieces);
  return isRecoverable(whole) ? whole : (withoutConfiguredEnds(handler, pieces) ?? whole);
}

function isRecoverable({ segments }: Compound): boolean {
  return segments.every(({ reason }) => reason === undefined);
}

/** Tests whether a term has one value in all activations of a node. */
function isConfigured(term: Term): boolean {
  if (term.kind === "pure") return pureForm(term) !== undefined && term.args.every(isConfigured);
  return term.kind === "configuration" || term.kind === "self" || term.kind === "literal";
}

const STRUCTURE = /^(?:\d*|kind|name|args|path|value|bigint)$/;

function isPure(value: unknown): value is PureTerm {
  return (value as Term | null | undefined)?.kind === "pure";
}

/** Identifies terms of configuration by their structure alone. */
function idOfConfigured(parts: unknown): string {
  return JSON.stringify(parts, (key, value: unknown) => {
    if (!STRUCTURE.test(key)) return undefined;
    if (isPure(value)) return { kind: value.kind, name: operatorId(value), args: value.args };
    // JSON writes the infinities and NaN as `null`, and -0 as 0.
    return typeof value === "number" ? [Object.is(value, -0) ? "-0" : String(value)] : value;
  });
}

/** The result has no texts, because only the node itself could parse the key. */
function withoutConfiguredEnds(handler: Handler | undefined, { texts, values }: Pieces): Compound | undefined {
  const first = values.findIndex((value) => !isConfigured(value));
  const end = values.findLastIndex((value) => !isConfigured(value)) + 1;
  if (first < 0 || end - first === values.length) return undefined;
  const { id, family, segments } = compoundOfTemplate(handler, {
    texts: texts.slice(first, end + 1),
    values: values.slice(first, end),
  });
  const ends = idOfConfigured([texts.slice(0, first), texts.slice(end + 1), values.slice(0, first), values.slice(end)]);
  return { id: `${id} within ${ends}`, family: `${family} within ${ends}`, segments, texts: [] };
}

function compoundOfChoice(handler: Handler | undefined, on: Term, ifTrue: Term, ifFalse: Term): Compound | undefined {
  const yes = compoundOf(handler, ifTrue) ?? asSingleSegment(handler, ifTrue);
  const no = compoundOf(handler, ifFalse) ?? asSingleSegment(handler, ifFalse);
  if (!isRecoverable(yes) || !isRecoverable(no)) return undefined;
  const agrees =
    yes.segments.length === no.segments.length &&
    yes.segments.every(({ term }, i) => sameTerm(term, no.segments[i]?.term ?? on));
  const name = (kind: "id" | "family"): string => `(${idOfConfigured(on)} ? ${yes[kind]} : ${no[kind]})`;
  return agrees ? { id: name("id"), family: name("family"), segments: yes.segments, texts: [] } : undefined;
}

function asSingleSegment(handler: Handler | undefined, term: Term): Compound {
  const type = primitiveOfTerm(handler, term);
  const reason = type === "unknown" ? "type" : undefined;
  return { id: type, family: type, segments: [{ term, type, reason }], texts: [] };
}

function ambiguityInJson(type: InferredPrimitive): Ambiguity | undefined {
  switch (type) {
    case "string":
    case "boolean":
      return undefined;
    case "number":
      return "number-in-json";
    case "bigint":
    case "unknown":
      return "type";
  }
}

function compoundOfJson(handler: Handler | undefined, args: readonly Term[]): Compound {
  const segments = args.map((term): CompoundSegment => {
    const type = primitiveOfTerm(handler, term);
    return { term, type, reason: ambiguityInJson(type) };
  });
  const id = `JSON of ${String(args.length)}`;
  return { id, family: id, segments, texts: [] };
}

/** Alternating literal texts and values, starting and ending with a text. */
interface Pieces {
  readonly texts: readonly string[];
  readonly values: readonly Term[];
}

const EMPTY_TEMPLATE: Pieces = { texts: [""], values: [] };

/**
 * Normalises a template, a string concatenation or a `join` to pieces. Literal values become part of the surrounding
 * text. `String(a)` prints a value as a template does, and so does `join`, except for null and undefined.
 */
function piecesOf(handler: Handler | undefined, term: Term): Pieces | undefined {
  if (term.kind !== "pure") return undefined;
  const form = pureForm(term);
  const [first, separator] = term.args;
  if (form?.kind === "language" && form.name === "String" && first !== undefined)
    return appendHole(handler, EMPTY_TEMPLATE, first, "");
  if (form?.kind === "method" && form.name === ".join" && first !== undefined) {
    return separator?.kind === "literal" && typeof separator.value === "string"
      ? joinPieces(handler, tupleOf(first) ?? [], separator.value)
      : undefined;
  }
  if (form?.kind === "template") {
    const { texts } = form;
    return term.args.reduce<Pieces>((before, arg, i) => appendHole(handler, before, arg, texts[i + 1] ?? ""), {
      texts: [texts[0] ?? ""],
      values: [],
    });
  }
  const [left, right] = term.args;
  const isAddition = form?.kind === "binary" && form.operator === "+";
  if (!isAddition || left === undefined || right === undefined) return undefined;
  if (![left, right].some((side) => primitiveOfTerm(handler, side) === "string")) return undefined;
  const begun = appendHole(handler, EMPTY_TEMPLATE, left, "");
  return appendHole(handler, begun, right, "");
}

function joinPieces(handler: Handler | undefined, values: readonly Term[], separator: string): Pieces | undefined {
  if (values.length === 0 || values.some((value) => primitiveOfTerm(handler, value) === "unknown")) return undefined;
  return values.reduce(
    (before, value, i) => appendHole(handler, before, value, i === values.length - 1 ? "" : separator),
    EMPTY_TEMPLATE,
  );
}

function appendHole(handler: Handler | undefined, { texts, values }: Pieces, value: Term, text: string): Pieces {
  // A key that is built from another key has that key's segments.
  const inner = piecesOf(handler, value);
  if (inner !== undefined) {
    const joined = inner.texts.map((innerText, i) => {
      const prefix = i === 0 ? (texts.at(-1) ?? "") : "";
      const suffix = i === inner.values.length ? text : "";
      return `${prefix}${innerText}${suffix}`;
    });
    return { texts: [...texts.slice(0, -1), ...joined], values: [...values, ...inner.values] };
  }
  if (value.kind !== "literal") return { texts: [...texts, text], values: [...values, value] };
  const written = writtenKey(value) ?? "";
  return { texts: [...texts.slice(0, -1), `${texts.at(-1) ?? ""}${written}${text}`], values };
}

function compoundOfTemplate(handler: Handler | undefined, { texts, values }: Pieces): Compound {
  const types = values.map((value) => primitiveOfTerm(handler, value));
  const spellings = values.map((term, i) => spellingOf({ term, type: types[i] ?? "unknown" }));
  const name = (parts: readonly string[]): string =>
    `\`${parts.map(escapeTemplate).join("${}")}\` of ${spellings.join(", ")}`;
  const { before, after, inner } = tagsOf(texts);
  const family = name(inner) + ((before ?? after) === undefined ? "" : ` tagged ${JSON.stringify([before, after])}`);
  const segments = values.map((term, i): CompoundSegment => ({
    term,
    type: types[i] ?? "unknown",
    reason: findAmbiguity(texts, spellings, i),
  }));
  return { id: name(texts), family, segments, texts };
}

/**
 * The text at one end of a template, reduced to the separator that borders on the segments and the number of its
 * occurrences.
 */
interface Tag {
  readonly separator: string;
  readonly count: number;
}

/** Returns the tags of a template, and its texts without them. */
function tagsOf(texts: readonly string[]): {
  before: Tag | undefined;
  after: Tag | undefined;
  inner: readonly string[];
} {
  const tag = (text: string, separator = ""): Tag | undefined =>
    texts.length > 1 && /^[^\da-z]$/i.test(separator)
      ? { separator, count: text.split(separator).length - 1 }
      : undefined;
  const [first = "", last = ""] = [texts[0], texts.at(-1)];
  const [before, after] = [tag(first, first.at(-1)), tag(last, last.at(0))];
  const inner = [...texts];
  if (before !== undefined) inner[0] = "";
  if (after !== undefined) inner[inner.length - 1] = "";
  return { before, after, inner };
}

/** Says which characters a segment prints. A `day` is the part of an ISO date before its time, or a prefix of that. */
type Spelling = InferredPrimitive | "day";

function spellingOf({ term, type }: Pick<CompoundSegment, "term" | "type">): Spelling {
  return argumentsOf(textCutToDay(term), ".toISOString").length > 0 ? "day" : type;
}

/** Returns `text` of `text.split("T")[0]`, or of `text.slice(0, 10)` and the shorter slices for a month or a year. */
function textCutToDay(term: Term): Term | undefined {
  const valueOf = (of: Term | undefined): unknown => (of?.kind === "literal" ? of.value : undefined);
  const [sliced, from, to] = argumentsOf(term, ".slice", ".substring");
  const isPrefix = valueOf(from) === 0 && [4, 7, 10].some((length) => length === valueOf(to));
  if (isPrefix) return sliced;
  const [split, separator, limit] = argumentsOf(ownerOf(term, "0"), ".split");
  return valueOf(separator) === "T" && limit === undefined ? split : undefined;
}

/** Returns the characters that a printed value of the type may contain, or undefined if it may contain any. */
function alphabetOf(type: Spelling): RegExp | undefined {
  switch (type) {
    case "number":
      return /[-+.\deInfityNa]/;
    case "bigint":
      return /[-\d]/;
    case "day":
      return /[-+\d]/;
    case "boolean":
      return /[truefals]/;
    case "string":
    case "unknown":
      return undefined;
  }
}

function findAmbiguity(texts: readonly string[], types: readonly Spelling[], index: number): Ambiguity | undefined {
  const free = types.flatMap((type, i) => (alphabetOf(type) === undefined ? [i] : []));
  if (types[index] === "unknown" || types[index] === "day") return "type";
  if (free.length > 1) return "two-strings";
  return findPivot(texts, types) === undefined ? "no-separator" : undefined;
}

/**
 * Returns the first pivot: a segment such that all segments to its left can be removed from the left, and all others
 * from the right. A string segment is the only possible pivot. Without one, every segment of a well-delimited template
 * is a pivot.
 */
function findPivot(texts: readonly string[], types: readonly Spelling[]): number | undefined {
  const endsBefore = (i: number): boolean => isDelimited(types[i], texts[i + 1]?.at(0));
  const beginsAfter = (i: number): boolean => isDelimited(types[i], texts[i]?.at(-1));
  const positions = [...types.keys()];
  return positions.find((i) => positions.slice(0, i).every(endsBefore) && positions.slice(i + 1).every(beginsAfter));
}

function isDelimited(type: Spelling | undefined, neighbour: string | undefined): boolean {
  const alphabet = type === undefined ? undefined : alphabetOf(type);
  return alphabet !== undefined && neighbour !== undefined && !alphabet.test(neighbour);
}

/**
 * Returns a term that extracts a segment from any key `whole` of the family, or undefined if that is not a parsable
 * template.
 */
export function readSegment(compound: Compound, index: number, whole: Term): Term | undefined {
  if (compound.texts.length === 0) return undefined;
  const { before, after, inner } = tagsOf(compound.texts);
  const pivot = findPivot(inner, compound.segments.map(spellingOf));
  if (pivot === undefined) return undefined;
  const keep = (text: Term, { separator }: Tag, ...range: readonly number[]): Term =>
    pure(".join", pure(".slice", pure(".split", text, literal(separator)), ...range.map(literal)), literal(separator));
  const rest = before === undefined ? whole : keep(whole, before, before.count);
  const untagged = after === undefined ? rest : keep(rest, after, 0, -after.count);
  return parseAs(readUpTo(inner, pivot, index, untagged), compound.segments[index]?.type);
}

/** Removes segments from the left and from the right, towards `pivot`, until the segment at `index` is exposed. */
function readUpTo(texts: readonly string[], pivot: number, index: number, whole: Term): Term {
  let rest = dropPrefix(whole, texts[0] ?? "");
  for (let i = 0; i < Math.min(index, pivot); i += 1) {
    const text = texts[i + 1] ?? "";
    rest = pure(".slice", rest, pure("+", pure(".indexOf", rest, literal(text)), literal(text.length)));
  }
  if (index < pivot) return pure(".slice", rest, literal(0), pure(".indexOf", rest, literal(texts[index + 1] ?? "")));
  const last = texts.at(-1) ?? "";
  if (last !== "") rest = pure(".slice", rest, literal(0), literal(-last.length));
  for (let i = texts.length - 2; i > index; i -= 1) {
    rest = pure(".slice", rest, literal(0), pure(".lastIndexOf", rest, literal(texts[i] ?? "")));
  }
  if (index === pivot) return rest;
  const text = texts[index] ?? "";
  return pure(".slice", rest, pure("+", pure(".lastIndexOf", rest, literal(text)), literal(text.length)));
}

function dropPrefix(whole: Term, text: string): Term {
  return text === "" ? whole : pure(".slice", whole, literal(text.length));
}

function parseAs(text: Term, type: InferredPrimitive | undefined): Term {
  switch (type) {
    case "number":
      return pure("Number", text);
    case "bigint":
      return pure("BigInt", text);
    case "boolean":
      return pure("===", text, literal("true"));
    case "string":
    case "unknown":
    case undefined:
      return text;
  }
}
