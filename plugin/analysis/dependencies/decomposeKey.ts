/**
 * Simplifies functions that extract a segment from a compound key. If `id` is `${shard}:${n}` and `n` is a number, then
 * `id.slice(0, id.lastIndexOf(":"))` equals `shard`, so an id can determine the partition of its entry.
 *
 * A function is replaced by the segment only if it extracts that segment from every key of this form. It must be one of
 * the `segmentReaders`, possibly written with `substring`, or a `split` at the separator. For `split`, the separator
 * must not occur in the segments up to the extracted one: they cannot be strings, and the separator must start with a
 * character outside their alphabets.
 */
import { pureForm } from "../../model/pureForm.ts";
import type { Handler } from "../../model/protocol.ts";
import { mapSubterms, pure, sameTerm, type PureTerm, type Term } from "../../model/term.ts";
import { compoundOf, endsBeforeSeparator, segmentReaders, type Compound } from "./compoundKeys.ts";
import { KEY, replaceTerm } from "./equations.ts";
import { isFunction } from "./inferDependencies.ts";
import { primitiveOfTerm } from "./primitives.ts";
import { ignoresSignOfZero } from "./signOfZero.ts";

/** Replaces every recognised extraction in a term by the segment that it extracts. */
export function decompose(handler: Handler | undefined, term: Term): Term {
  const numbers: Term[] = [];
  const simplified = simplify(handler, term, numbers);
  // The text of -0 reads back as 0.
  return numbers.every((number) => ignoresSignOfZero(simplified, number)) ? simplified : term;
}

/** @param numbers Receives each number that replaces the parse of its own text. */
function simplify(handler: Handler | undefined, term: Term, numbers: Term[]): Term {
  if (term.kind !== "pure") return term;
  const whole = mapSubterms(term, (arg) => simplify(handler, arg, numbers)) as PureTerm;
  const [first] = whole.args;
  if (whole.name === "??" && first !== undefined && primitiveOfTerm(handler, first) !== "unknown") return first;
  const number = cancelRoundTrip(handler, whole);
  if (number !== undefined) numbers.push(number);
  const known = number ?? expandDefinition(handler, whole, numbers);
  if (known !== undefined) return known;
  for (const compound of compoundsIn(handler, whole)) {
    const asFunction = abstractOver(whole, compound.term);
    const segment = compound.of.segments.find((_, i) => isReadingOf(compound.of, i, asFunction));
    if (segment !== undefined) return segment.type === "string" ? segment.term : pure("String", segment.term);
  }
  return whole;
}

/** Inlines a module function if its body then simplifies. */
function expandDefinition(handler: Handler | undefined, { args, means }: PureTerm, numbers: Term[]): Term | undefined {
  const [argument] = args;
  if (means === undefined || argument === undefined) return undefined;
  const written = replaceTerm(means, KEY, argument);
  const known = simplify(handler, written, numbers);
  return known === written || !isFunction(known) ? undefined : known;
}

/**
 * Replaces `whole` by `KEY`. Compares by identity, because `whole` may contain a read, which `sameTerm` never equates.
 */
function abstractOver(term: Term, whole: Term): Term {
  if (term === whole) return KEY;
  return term.kind === "pure" ? { ...term, args: term.args.map((arg) => abstractOver(arg, whole)) } : term;
}

interface Whole {
  readonly term: Term;
  readonly of: Compound;
}

function compoundsIn(handler: Handler | undefined, { args }: PureTerm): readonly Whole[] {
  return args.flatMap((term) => {
    if (term.kind !== "pure") return [];
    const of = compoundOf(handler, term);
    return [...(of === undefined ? [] : [{ term, of }]), ...compoundsIn(handler, term)];
  });
}

/** Tests whether a function of `KEY` extracts the text of a segment. */
function isReadingOf(compound: Compound, index: number, term: Term): boolean {
  const written = withSlices(term);
  const readings = segmentReaders(compound, index, KEY);
  return readings.some((reading) => sameTerm(reading, written)) || isSplitOff(term, compound, index);
}

/**
 * Rewrites `substring` as `slice`. They agree without negative positions, because the separators exist and are in
 * order.
 */
function withSlices(term: Term): Term {
  if (term.kind !== "pure") return term;
  const args = term.args.map(withSlices);
  const isSlice = term.name === ".substring" && !args.some((arg) => arg.kind === "literal" && Number(arg.value) < 0);
  return { ...term, name: isSlice ? ".slice" : term.name, args };
}

/** Recognises `id.split(":")[0]`, provided that no segment up to `index` can contain the separator. */
function isSplitOff(term: Term, of: Compound, index: number): boolean {
  if (term.kind !== "pure" || of.texts[0] !== "") return false;
  const form = pureForm(term.name, term.args.length);
  const [list, written] = term.args;
  const at =
    form?.kind === "property"
      ? Number(form.name)
      : form?.kind === "element" && written?.kind === "literal"
        ? written.value
        : undefined;
  if (at !== index || list?.kind !== "pure" || list.name !== ".split" || list.args.length !== 2) return false;
  const [text, separator] = list.args;
  if (text === undefined || !sameTerm(text, KEY) || separator?.kind !== "literal") return false;
  return Array.from({ length: index + 1 }, (_, i) => i).every(
    (i) => of.texts[i + 1] === separator.value && endsBeforeSeparator(of, i),
  );
}

/** Simplifies `Number(String(n))` to `n`. */
function cancelRoundTrip(handler: Handler | undefined, { name, args }: PureTerm): Term | undefined {
  const [text] = args;
  const isNumber = args.length === 1 && (name === "Number" || name === "+");
  if (!isNumber || text?.kind !== "pure" || text.name !== "String") return undefined;
  const [value] = text.args;
  return value !== undefined && primitiveOfTerm(handler, value) === "number" ? value : undefined;
}
