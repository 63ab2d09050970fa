/**
 * What decides the partition of an entry, as a function of the key under which the entry is kept: the key itself, a part of
 * a key that is put together, a function of either. One entry has one key, so it has one partition, whatever the function is;
 * what the rules have to show is that every handler that touches the entry is routed by the value of that function.
 */
import type { KeySegment } from "../../model/component.ts";
import type { Handler } from "../../model/protocol.ts";
import { printTerm, sameTerm, type Term } from "../../model/term.ts";
import { compoundOf, readSegment } from "./compoundKeys.ts";
import { type Equation, formsOf, KEY, leavesOf, replaceTerm } from "./equations.ts";
import { primitiveOfTerm } from "./primitives.ts";
import { ignoresSignOfZero } from "./signOfZero.ts";
import { decompose } from "./decomposeKey.ts";

export interface Ownership {
  /** Which part is taken of what is put together; parts of parts follow. */
  readonly segments: readonly SegmentIndex[];
  /** The function of what is left, with the key at `KEY`. */
  readonly image: Term;
}

export interface SegmentIndex {
  /** How the key is put together: see `Compound`. */
  readonly id: string;
  readonly index: number;
}

export const IDENTITY: Ownership = { segments: [], image: KEY };

export function isIdentity({ segments, image }: Ownership): boolean {
  return segments.length === 0 && sameTerm(image, KEY);
}

export function ownershipId({ segments, image }: Ownership): string {
  const taken = segments.map(({ id, index }) => `part ${String(index)} of ${id}`).join(", ");
  return [...(taken === "" ? [] : [taken]), ...(sameTerm(image, KEY) ? [] : [printTerm(image)])].join(", then ");
}

const MAX_SEGMENT_DEPTH = 2;

/** Every way in which the partition of the entry under `key` can be `route`. */
export function ownershipsFor(
  handler: Handler | undefined,
  key: Term,
  route: Term,
  equations: readonly Equation[],
): readonly Ownership[] {
  const routes = formsOf(route, equations);
  const found = recoverableSegments(handler, key, equations).flatMap(({ segments, term }) =>
    routes.flatMap((form): readonly Ownership[] => {
      const image = replaceTerm(form, term, KEY);
      const isOfKeyAlone = leavesOf(image).every((leaf) => sameTerm(leaf, KEY));
      if (!isOfKeyAlone || leavesOf(image).length === 0) return [];
      return isZeroSafe(handler, term, image) ? [{ segments, image }] : [];
    }),
  );
  return found.filter((one, i) => found.findIndex((other) => isSameOwnership(one, other)) === i);
}

/** Whether the function has one value for each entry: 0 and -0 are one key. */
function isZeroSafe(handler: Handler | undefined, term: Term, image: Term): boolean {
  return primitiveOfTerm(handler, term) === "string" || ignoresSignOfZero(image, KEY);
}

export function isSameOwnership(a: Ownership, b: Ownership): boolean {
  return ownershipId(a) === ownershipId(b) && sameTerm(a.image, b.image);
}

interface RecoveredSegment {
  readonly segments: readonly SegmentIndex[];
  readonly term: Term;
}

/** A key, and what can be told from it. */
export function recoverableSegments(handler: Handler | undefined, key: Term, equations: readonly Equation[]): readonly RecoveredSegment[] {
  let level: readonly RecoveredSegment[] = formsOf(key, equations).map((term) => ({ segments: [], term }));
  const all: RecoveredSegment[] = [...level];
  for (let depth = 0; depth < MAX_SEGMENT_DEPTH; depth += 1) {
    level = level.flatMap(({ segments, term }) => {
      const compound = compoundOf(handler, term);
      return (compound?.segments ?? []).flatMap((segment, index) =>
        compound === undefined || segment.reason !== undefined
          ? []
          : formsOf(segment.term, equations).map((form) => ({
              segments: [...segments, { id: compound.id, index }],
              term: form,
            })),
      );
    });
    all.push(...level);
  }
  return all;
}

/** What decides the partition of the entry under `key`, in all of its forms; none: it cannot be said. */
export function applyOwnership(
  ownership: Ownership,
  handler: Handler | undefined,
  key: Term,
  equations: readonly Equation[],
): readonly Term[] {
  const { segments, image } = ownership;
  const taken = recoverableSegments(handler, key, equations).filter(
    (one) =>
      one.segments.length === segments.length &&
      one.segments.every(({ id, index }, i) => id === segments[i]?.id && index === segments[i].index) &&
      isZeroSafe(handler, one.term, image),
  );
  // Whoever armed a timer knew the parts of the key; the timer has the whole, and runs where that is kept.
  if (taken.length === 0 && key.kind === "timerKey") {
    return [{ kind: "pure", name: `${ownershipId(ownership)} of`, args: [key], injective: false }];
  }
  const owners = taken.flatMap(({ term }) => formsOf(replaceTerm(image, KEY, term), equations));
  return distinct([...owners, ...owners.map((owner) => decompose(handler, owner))]);
}

function distinct(terms: readonly Term[]): readonly Term[] {
  return terms.filter((term, i) => terms.findIndex((other) => sameTerm(term, other)) === i);
}

/**
 * The function as tools can evaluate it, from the key at a position; undefined: they cannot, since nobody can undo an
 * injective function, or knows a function that is only promised to exist.
 *
 * @param handler A handler that keeps entries under `key`.
 */
export function toOwner(
  { segments, image }: Ownership,
  position: number,
  handler: Handler | undefined,
  key: Term,
  equations: readonly Equation[],
  toKeySegment: (term: Term) => KeySegment | undefined,
): KeySegment | undefined {
  const column: Term = { kind: "payload", path: [String(position)] };
  let whole: Term = column;
  let terms: readonly Term[] = formsOf(key, equations);
  for (const { id, index } of segments) {
    const compound = terms.map((term) => compoundOf(handler, term)).find((one) => one?.id === id);
    const segment: Term | undefined = compound === undefined ? undefined : readSegment(compound, index, whole);
    if (compound === undefined || segment === undefined) return undefined;
    whole = segment;
    terms = formsOf(compound.segments[index]?.term ?? key, equations);
  }
  return toKeySegment(replaceTerm(image, KEY, whole));
}
