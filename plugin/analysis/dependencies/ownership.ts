/**
 * Finds the functions that map an entry's key to its routing key. Such a function is called an ownership: the identity,
 * a segment of a compound key, or a function of the key or of its segments. An entry has one key, so it has one
 * partition under any ownership. The rules must show that every handler that accesses the entry is routed by the value
 * of this function.
 *
 * Accepted with `by: "user"`, because the ownership "segment 0" maps the key to `m.user`:
 *
 *     @On() put(m: { user: string; slot: number }) { this.seen.add(`${m.user}/${m.slot}`); }
 *
 * Refused, because no function recovers `m.user` from its lower case:
 *
 *     @On() put(m: { user: string }) { this.seen.add(m.user.toLowerCase()); }
 */
import { distinct } from "../../model/lists.ts";
import { operatorId, type Operator } from "../../model/operator.ts";
import type { Handler } from "../../model/protocol.ts";
import { pure, termsWithin, sameTerm, type Term } from "../../model/term.ts";
import { termSignature } from "../../model/printTerm.ts";
import { compoundOf, readSegment } from "./compoundKeys.ts";
import { type Equation, formsOf, KEY, leavesOf, replaceTerm } from "./equations.ts";
import { primitiveIfPresent } from "./primitives.ts";
import { withArgumentTypes } from "./routeFunctions.ts";
import { ignoresSignOfZero } from "./signOfZero.ts";

export interface Ownership {
  /** The path to a segment, through nested compound keys. */
  readonly segments: readonly SegmentIndex[];
  /** The function applied to that segment, with `KEY` as its argument. */
  readonly image: Term;
}

export interface SegmentIndex {
  /** The `family` of the `Compound`. */
  readonly id: string;
  readonly index: number;
}

export const IDENTITY: Ownership = { segments: [], image: KEY };

export function isIdentity({ segments, image }: Ownership): boolean {
  return segments.length === 0 && sameTerm(image, KEY);
}

/** Returns a string that identifies an ownership. It is internal notation, not for users. */
export function ownershipId({ segments, image }: Ownership): string {
  const taken = segments.map(({ id, index }) => `segment ${String(index)} of ${id}`).join(", ");
  const steps: string[] = [];
  if (taken !== "") steps.push(taken);
  if (!sameTerm(image, KEY)) steps.push(termSignature(image));
  return steps.join(", then ");
}

const MAX_SEGMENT_DEPTH = 2;

/** Returns every ownership that maps `key` to `route`. */
export function ownershipsFor(
  handler: Handler | undefined,
  key: Term,
  route: Term,
  equations: readonly Equation[],
): readonly Ownership[] {
  const routes = formsOf(route, equations).map((form) => withArgumentTypes(handler, form));
  const found = recoverableSegments(handler, key, equations).flatMap(({ segments, term }) =>
    routes.flatMap((form): readonly Ownership[] => {
      const image = [replaceTerm(form, term, KEY), overSegments(handler, term, form)].find(isOfKeyAlone);
      if (image === undefined) return [];
      return isZeroSafe(handler, term, image) ? [{ segments, image }] : [];
    }),
  );
  return distinct(found, isSameOwnership);
}

function isOfKeyAlone(image: Term): boolean {
  const leaves = leavesOf(image);
  return leaves.length > 0 && leaves.every((leaf) => sameTerm(leaf, KEY));
}

/** Pairs each recoverable segment of a compound key with the term that extracts it from `whole`. */
function extractions(handler: Handler | undefined, key: Term, whole: Term): readonly Equation[] {
  const { family = "", segments = [] } = compoundOf(handler, key) ?? {};
  return segments.flatMap(({ term, reason }, index): readonly Equation[] => {
    return reason === undefined ? [{ of: term, is: pure({ kind: "segment", family, index }, whole) }] : [];
  });
}

/**
 * Expresses a function of several segments in terms of `KEY`. A function of a single segment has a simpler ownership.
 */
function overSegments(handler: Handler | undefined, key: Term, route: Term): Term {
  const used = extractions(handler, key, KEY).filter(({ of, is }) => replaceTerm(route, of, is) !== route);
  return used.length > 1 ? used.reduce((image, { of, is }) => replaceTerm(image, of, is), route) : route;
}

/**
 * Tests whether `image` has one value per entry, given that 0 and -0 are the same key. `variable` stands for `term` in
 * it.
 */
export function isZeroSafe(handler: Handler | undefined, term: Term, image: Term, variable = KEY): boolean {
  return primitiveIfPresent(handler, term) === "string" || ignoresSignOfZero(image, variable);
}

export function isSameOwnership(a: Ownership, b: Ownership): boolean {
  return ownershipId(a) === ownershipId(b) && sameTerm(a.image, b.image);
}

interface RecoveredSegment {
  readonly segments: readonly SegmentIndex[];
  readonly term: Term;
}

/** Returns the forms of a key and of every segment that can be recovered from it. */
export function recoverableSegments(
  handler: Handler | undefined,
  key: Term,
  equations: readonly Equation[],
): readonly RecoveredSegment[] {
  let level: readonly RecoveredSegment[] = formsOf(key, equations).map((term) => ({ segments: [], term }));
  const all: RecoveredSegment[] = [...level];
  for (let depth = 0; depth < MAX_SEGMENT_DEPTH; depth += 1) {
    level = level.flatMap((outer) => segmentsInside(handler, outer, equations));
    all.push(...level);
  }
  return all;
}

function segmentsInside(
  handler: Handler | undefined,
  outer: RecoveredSegment,
  equations: readonly Equation[],
): readonly RecoveredSegment[] {
  const compound = compoundOf(handler, outer.term);
  if (compound === undefined) return [];
  return compound.segments.flatMap(({ term, reason }, index) => {
    if (reason !== undefined) return [];
    const segments = [...outer.segments, { id: compound.family, index }];
    return formsOf(term, equations).map((form) => ({ segments, term: form }));
  });
}

function isSameSegmentPath(a: readonly SegmentIndex[], b: readonly SegmentIndex[]): boolean {
  return a.length === b.length && a.every(({ id, index }, i) => id === b[i]?.id && index === b[i].index);
}

/**
 * Returns all forms of the routing key of the entry under `key`. The result is empty if the ownership does not apply.
 */
export function applyOwnership(
  ownership: Ownership,
  handler: Handler | undefined,
  key: Term,
  equations: readonly Equation[],
): readonly Term[] {
  const { segments, image } = ownership;
  const taken = recoverableSegments(handler, key, equations).filter(
    (recovered) => isSameSegmentPath(recovered.segments, segments) && isZeroSafe(handler, recovered.term, image),
  );
  // The handler that armed the timer knew the segments. The timer has only the whole key, and fires on the partition
  // that owns it.
  if (taken.length === 0 && key.kind === "timerKey") {
    // The id prints functions without their modules.
    const functions = termsWithin(image).flatMap((part) => (part.kind === "pure" ? [operatorId(part)] : []));
    const op: Operator = { kind: "timerOwner", ownership: ownershipId(ownership), functions };
    return [{ kind: "pure", op, args: [key], injective: false, display: "timerKey" }];
  }
  const owners = taken.flatMap(({ term }) => {
    const applied = replaceTerm(image, KEY, term);
    const parts = extractions(handler, term, term);
    // The types of the segments may differ between handlers, so each handler needs its own test.
    if (!parts.every(({ of, is }) => isZeroSafe(handler, of, applied, is))) return [];
    const owner = parts.reduce((replaced, { of, is }) => replaceTerm(replaced, is, of), applied);
    return formsOf(owner, equations);
  });
  return distinct(owners, sameTerm);
}

/**
 * Returns the ownership as a term over the entry key at `position`, so that repartitioning tools can evaluate
 * it. Returns undefined if they would have to invert an injective function.
 *
 * @param handler A handler that stores entries under `key`.
 */
export function toOwner(
  { segments, image }: Ownership,
  position: number,
  handler: Handler | undefined,
  key: Term,
  equations: readonly Equation[],
): Term | undefined {
  const column: Term = { kind: "payload", path: [String(position)] };
  let whole: Term = column;
  let terms: readonly Term[] = formsOf(key, equations);
  for (const { id, index } of segments) {
    const compound = terms.map((term) => compoundOf(handler, term)).find((candidate) => candidate?.family === id);
    const segment: Term | undefined = compound === undefined ? undefined : readSegment(compound, index, whole);
    if (compound === undefined || segment === undefined) return undefined;
    whole = segment;
    terms = formsOf(compound.segments[index]?.term ?? key, equations);
  }
  return replaceTerm(image, KEY, whole);
}
