/**
 * Notes what a test of identity may compare with a received copy. All such tests come here: an equality, a search of a
 * list, and the use of an object as a key.
 *
 *     (m.tier ?? { name: "" }) === m.tier;    // harmless: a column meets only itself and a new object
 *     this.values.get(m.key) === m.expected;  // noted: the sender may have passed one object twice
 */
import { leavesOf } from "../domain/choices.ts";
import { mayCoincide } from "../domain/heap.ts";
import { isPrimitive, type HeapObject, type Value } from "../domain/values.ts";
import type { Activation, CopyOperands, Instance } from "../memory/activation.ts";

/** Whether two operands are known to hold the same column of the message, or different ones. */
type Columns = "same" | "different" | "unknown";

/** Ignores the objects that the activation has created, because no sender has had them. */
export function columnsIn({ terms }: Activation, left: Value, right: Value): Columns {
  const leaves = [left, right].flatMap((side) => leavesOf(terms, side));
  const given = leaves.flatMap((leaf) => (leaf.kind === "local" || isPrimitive(leaf) ? [] : leaf.term));
  if (given.some(({ kind }) => kind !== "payload")) return "unknown";
  if (new Set(given).size < 2) return "same";
  // Columns of one named type share their description, so only their terms tell them apart.
  return left.kind === "data" && right.kind === "data" ? "different" : "unknown";
}

export function noteComparedCopies(
  run: Activation,
  left: readonly HeapObject[],
  right: readonly HeapObject[],
  columns: Columns = "unknown",
): void {
  const { matching, withCopy } = comparisonsOf(run);
  const mayMatch = (a: HeapObject, b: HeapObject): boolean => isLost(a) || isLost(b) || mayCoincide(a, b);
  const somePair = (test: (a: HeapObject, b: HeapObject) => boolean): boolean =>
    left.some((a) => right.some((b) => test(a, b) || test(b, a)));
  if (columns !== "different" && somePair(mayMatch)) matching.add(run.span);
  for (const constant of [...constantsWithCopy(left, right), ...constantsWithCopy(right, left)])
    withCopy.set(run.span, (withCopy.get(run.span) ?? new Set<HeapObject>()).add(constant));
  note(run, "any");
  if (columns === "same") return;
  if (somePair((a, b) => isTypedCopy(a) && isTypedCopy(b))) note(run, "twoCopies");
  if (somePair((a, b) => isCopy(a) && a.kind === b.kind && mayBeOfSender(b))) note(run, "copy");
  if (somePair((a, b) => isLost(a) && mayBeOfSender(b))) note(run, "unknown");
}

/** Notes the use of an object as a key, which its collection compares with all earlier and later keys. */
export function noteObjectKey(run: Activation, key: readonly HeapObject[]): void {
  note(run, "any");
  if (key.some(isCopy)) note(run, "copy");
  if (key.some(isLost)) note(run, "unknown");
}

function note(run: Activation, operands: CopyOperands): void {
  const { copies } = comparisonsOf(run);
  if (run.phase === "handler" || operands === "any")
    copies.set(run.span, (copies.get(run.span) ?? new Set<CopyOperands>()).add(operands));
}

function comparisonsOf({ instance }: Activation): NonNullable<Instance["comparisons"]> {
  return (instance.comparisons ??= { matching: new Set(), withCopy: new Map(), copies: new Map() });
}

/**
 * Includes a clone of a received object, which would keep its duplicates. Excludes the undeclared properties of a
 * record, which code reaches only under the type of the declared ones.
 */
export function isCopy({ origin, flags }: HeapObject): boolean {
  return (origin === "message" && !flags.has("undeclared")) || flags.has("clonedCopy");
}

function isTypedCopy({ origin, flags }: HeapObject): boolean {
  return origin === "message" && !flags.has("untyped");
}

function isLost({ kind }: HeapObject): boolean {
  return kind === "foreign";
}

/** A caller may pass back an object of the state that it has been given. `withCopy` covers the constants. */
function mayBeOfSender({ origin, flags, kind }: HeapObject): boolean {
  if (kind === "foreign") return true;
  return origin !== "module" && origin !== "library" && !flags.has("undeclared");
}

function constantsWithCopy(side: readonly HeapObject[], other: readonly HeapObject[]): readonly HeapObject[] {
  const received = other.filter(({ origin }) => origin === "message");
  return side.filter(({ origin, kind }) => origin === "module" && received.some((copy) => copy.kind === kind));
}
