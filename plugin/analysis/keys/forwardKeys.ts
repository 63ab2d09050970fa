/**
 * Decides whether the runtime can compute a key from a forward, which carries only a part of its handler's message.
 *
 * If a plan moves the send to a component that is partitioned by `id`, this forward can be routed. It does not use
 * `m.id`, but `m` is in scope at the moved statement, so the emitter can add the column:
 *
 *     @On() put(m: { id: string; n: number }, from: Ref<Client>) { this.epoch++; from.counted({ n: m.n }); }
 *
 * This one cannot, because the moved statement lies in a helper that never receives `m.id`:
 *
 *     @On() put(m: { id: string; n: number }, from: Ref<Client>) { this.answer(from, m.n); }
 *     private answer(to: Ref<Client>, n: number) { this.epoch++; to.counted({ n }); }
 */
import { isDeepStrictEqual } from "node:util";
import { columnsOf, type Forward, type KeySegment } from "../../model/component.ts";
import { tupleOf } from "../../model/comprehension.ts";
import type { LocalUse } from "../../model/effect.ts";
import { beginsWith } from "../../model/lists.ts";
import { seesPayload, type Handler, findColumn } from "../../model/protocol.ts";
import type { Primitive, Term } from "../../model/term.ts";
import { primitiveOfTerm } from "../dependencies/primitives.ts";
import { forwardedColumns } from "../slicing/forwardedColumns.ts";
import { keySegmentOf, type RouteTerm } from "./keyTerms.ts";

type Captures = Pick<Forward, "region" | "live" | "hoisted" | "copied">;

/** A primitive among the variables that a forward captures, such as `key` or `entry.id`. */
export interface CapturedPrimitive {
  readonly path: readonly string[];
  readonly type: Primitive;
}

/**
 * Tests whether a forward can be routed by a key over its handler's message. Each column of the key must be captured,
 * alone or within an enclosing object, or else the payload must be in scope at the moved statement, so that the emitter
 * can add the column. A part of the key whose value is captured needs none of its columns.
 */
export function keyReachesForward(handler: Handler, forward: Captures, key: RouteTerm): boolean {
  const reaches = (term: Term): boolean => {
    const segment = keySegmentOf(term);
    if (segment !== undefined && holdersOf(handler, forward, segment).length > 0) return true;
    if (term.kind === "pure") return term.args.every(reaches);
    return term.kind !== "payload" || term.forwarded === true || columnReaches(handler, forward, term.path);
  };
  return reaches(key);
}

/**
 * Lists the captured values that equal a part of a key, if the forward lacks a column of that part. After
 * `const key = tag(ballot)`, the forward of `this.picked.set(key, value)` lacks `ballot`, but `key` holds the result.
 */
export function holdersOf(handler: Handler, forward: Captures, segment: KeySegment): readonly CapturedPrimitive[] {
  if (columnsOf(segment).every((path) => columnReaches(handler, forward, path))) return [];
  return forward.live.flatMap((use) =>
    (use.term === undefined ? [] : occurrencesIn(use.term, segment, [])).flatMap(({ term, path }) => {
      const inferred = primitiveOfTerm(handler, term);
      const type = inferred === "unknown" ? declaredPrimitive(use) : inferred;
      return type !== undefined && isCarried(use, path) ? [{ path: [use.name, ...path], type }] : [];
    }),
  );
}

/** Finds a part of a key in a value, or in the records and tuples of that value. */
function occurrencesIn(
  term: Term,
  segment: KeySegment,
  path: readonly string[],
): readonly { readonly term: Term; readonly path: readonly string[] }[] {
  if (isDeepStrictEqual(keySegmentOf(term), segment)) return [{ term, path }];
  if (term.kind === "payload" && segment.kind === "column") {
    const encloses = beginsWith(segment.path, term.path);
    const below = segment.path.slice(term.path.length);
    return encloses ? [{ term: { kind: "payload", path: segment.path }, path: [...path, ...below] }] : [];
  }
  const parts = Object.entries(term.kind === "record" ? term.fields : (tupleOf(term) ?? []));
  return parts.flatMap(([name, part]) => occurrencesIn(part, segment, [...path, name]));
}

function declaredPrimitive({ type, value }: LocalUse): Primitive | undefined {
  return value.primitive ? (["string", "number", "boolean"] as const).find((name) => name === type) : undefined;
}

/** Tests whether a forward carries this part of a variable. It omits the columns that its statements do not use. */
function isCarried({ columns, value }: LocalUse, [column]: readonly string[]): boolean {
  if (column === undefined) return value.primitive;
  return value.unserializable === undefined && (columns?.includes(column) ?? true);
}

function columnReaches(handler: Handler, forward: Captures, path: readonly string[]): boolean {
  const isCaptured = forward.live.some(({ binding, term }) => {
    if (term?.kind === "payload") return beginsWith(path, term.path);
    return binding === "payload";
  });
  // A forward also has a column for each computed value that it carries.
  const isAdded =
    findColumn(handler, path) === undefined &&
    ([...forward.live, ...forward.hoisted].some(({ name }) => name === path.join()) ||
      forwardedColumns(handler, forward).some(({ column }) => column.path.join() === path.join()));
  return isCaptured || isAdded || seesPayload(handler, forward.region);
}
