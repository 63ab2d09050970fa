/**
 * Records where objects are stored, and explains from that how one has gained a second path. The store that is to blame
 * is usually far from the access that the analysis can then no longer follow:
 *
 *     this.reports.set(from.id, m.log);     // 1. `reports` holds the array
 *     this.log = this.reports.get(best);    // 2. `log` now holds it too
 *     this.log.push(entry);                 // 3. this changes both
 *
 * Only diagnostics use these records, to mark line 2. Whether a plan is refused is decided without them.
 */
import { ALIASED } from "../../model/effect.ts";
import type { Provenance, ProvenanceStep } from "../../model/provenance.ts";
import { reasonParts, type CopyKind, type Reason } from "../../model/reason.ts";
import { contains, isSameSpan, type Span } from "../../model/span.ts";
import type { Store } from "../domain/flags.ts";
import type { HeapObject } from "../domain/heap.ts";
import { LIBRARY_FILE } from "../ir/ir.ts";

/** The sources from the least to the most certain cause of a second path. */
const SOURCES: readonly Store["source"][] = ["new", "message", "clone", "unknown", "loop", "move", "state"];

/** An access may concern hundreds of descriptions, of which any one explains it. */
const MAX_EXPLAINED = 8;

/** Notes a store on an object. Of the executions of one expression, the one with the most certain source counts. */
export function noteStore(object: HeapObject, store: Store): void {
  if (store.span.file === "" || store.span.file === LIBRARY_FILE) return;
  const stores = (object.witnesses.stores ??= new Map<Span, Store>());
  // In `this.report = m; this.log = m.log`, the second store has another path to show.
  const [first = store.span] = stores.keys();
  const noted = isFirstStore(store) && first !== store.span ? { ...store, source: "unknown" as const } : store;
  const known = stores.get(store.span);
  if (known === undefined || certaintyOf(known) < certaintyOf(noted)) stores.set(store.span, noted);
}

/** The analysis counts such a store as a second path only because it does not follow messages and clones exactly. */
function isFirstStore({ source }: Store): boolean {
  return source === "message" || source === "clone";
}

function certaintyOf({ source, isInside }: Store): number {
  return 2 * SOURCES.indexOf(source) + (isInside === true ? 0 : 1);
}

export interface AliasedAccess {
  readonly span: Span;
  readonly writes: boolean;
  /** The field through which the code has reached the object. */
  readonly field: string | undefined;
}

/** Returns the reason why an access to shared objects is inexact, with the path from the stores to the access. */
export function explainSecondPath(objects: readonly HeapObject[], access: AliasedAccess): Reason {
  const candidates = objects
    .slice(0, MAX_EXPLAINED)
    .flatMap((object) => storesOf(object).map((store) => ({ object, store })))
    .filter(({ store }) => store.source !== "new");
  const blamed = best(candidates, ({ object, store }) => relevanceOf(object, store, access.field));
  if (blamed === undefined) return { ...reasonParts(ALIASED), fix: FIX_FOR_CONSTRUCTOR };
  const { object, store } = blamed;
  const copy = copyKindOf(object, store);
  return {
    ...reasonParts(ALIASED),
    fix: fixFor(store, copy),
    origin: store.span,
    path: [
      ...stepsBefore(object, store),
      { what: describeSecond(store), span: store.span },
      ...stepsAfter(object, access),
    ],
    ...(copy && { copy }),
  };
}

function storesOf({ witnesses }: HeapObject): readonly Store[] {
  return [...(witnesses.stores?.values() ?? [])];
}

/**
 * Prefers a store that certainly duplicates a reference, then one that involves the accessed field, and last an object
 * whose other path can be shown.
 */
function relevanceOf(object: HeapObject, store: Store, field: string | undefined): number {
  const involvesField = field !== undefined && (store.field === field || store.from === field);
  return (
    (isFirstStore(store) ? 0 : 200) +
    (involvesField ? 100 : 0) +
    2 * certaintyOf(store) +
    Number(storesOf(object).length > 1)
  );
}

function best<T>(items: readonly T[], score: (item: T) => number): T | undefined {
  return items.reduce<T | undefined>((top, item) => (top && score(top) >= score(item) ? top : item), undefined);
}

/** Shows the other path, and the call that leads to the second store. */
function stepsBefore(object: HeapObject, second: Store): Provenance {
  const steps: ProvenanceStep[] = [];
  const hasOtherPath = second.source === "state" || second.source === "unknown" || second.source === "move";
  const others = storesOf(object).filter(({ span }) => !isSameSpan(span, second.span));
  const likelihoodOf = ({ field }: Store): number => Number(field === second.from) + Number(field !== second.field);
  const first = hasOtherPath ? best(others, likelihoodOf) : undefined;
  if (first !== undefined) steps.push({ what: `${storing(first)} the object${insideOf(first)}`, span: first.span });
  const isInHelper = second.call !== undefined && !contains(second.call, second.span);
  if (isInHelper) steps.push({ what: "this call leads to the next step", span: second.call });
  return steps;
}

function describeSecond(store: Store): string {
  const { source, field, from } = store;
  switch (source) {
    case "new":
    case "unknown":
    case "state":
    case "move": {
      const other = from === undefined || from === field ? "a second time" : `that \`${from}\` holds`;
      return `${storing(store)} the same object ${other}${insideOf(store)}`;
    }
    case "loop":
      return `${storing(store)} the same object in each iteration${insideOf(store)}`;
    case "message":
      return `${storing(store)} an object of the message, and Riven cannot tell that nothing else holds it`;
    case "clone":
      return `${storing(store)} a clone, and Riven cannot tell that nothing else holds it`;
  }
}

function storing({ field }: Store): string {
  return field === undefined ? "this stores" : `\`${field}\` receives`;
}

function insideOf({ isInside }: Store): string {
  return isInside === true ? ", inside this value" : "";
}

function stepsAfter({ witnesses: { changedAt } }: HeapObject, { span, writes }: AliasedAccess): Provenance {
  const change = "this changes the object, by whichever path it is reached";
  if (writes) return [{ what: change, span }];
  const read = { what: "so this may read what was written through another path", span };
  return changedAt === undefined ? [read] : [{ what: change, span: changedAt }, read];
}

const COPIES: { readonly [kind in CopyKind]: string } = {
  array: "[...list]",
  map: "new Map(map)",
  set: "new Set(set)",
  record: "{ ...object }",
};

/** A shallow copy helps only if the shared object is the stored value itself, and has no class. */
function copyKindOf({ kind, prototype }: HeapObject, { isInside, isInitial, source }: Store): CopyKind | undefined {
  const isCopyable = isInside !== true && isInitial !== true && source !== "move";
  if (!isCopyable || typeof prototype !== "string") return undefined;
  if (kind === "array" || kind === "record") return kind;
  return prototype === "Map" || prototype === "Set" ? (kind as CopyKind) : undefined;
}

const FIX_FOR_CONSTRUCTOR =
  "let the constructor store each object once and outside any loop, or add the entries in handlers";

function fixFor(store: Store, copy: CopyKind | undefined): string {
  const { source, isInitial } = store;
  if (source === "move")
    return "keep each collection in its own field, and move or delete its entries in a loop of an `@Every()` method";
  if (isInitial === true)
    return source === "state" ? "store the object once, or create a new one for each place" : FIX_FOR_CONSTRUCTOR;
  const copying =
    copy === undefined
      ? "store a new object, with copies of the parts that change"
      : `store a copy, as in \`${COPIES[copy]}\``;
  return isFirstStore(store) ? copying : `${copying} (or only its key, if both places must see each change)`;
}
