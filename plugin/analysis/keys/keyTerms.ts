/**
 * Decides whether the senders of a message can compute a routing key, whatever state its handler uses. A key is a term:
 * a column, the sender, or a function of these.
 *
 * This message can be routed by `m.id`, by `m.id.toLowerCase()` or by `from.id`:
 *
 *     @On() ping(m: { id: string; zone?: string; tags: string[] }, from: Ref<Client>) { from.got({ text: m.id }); }
 *
 * It cannot be routed by `m.zone`, which may be missing, nor by `m.tags`, which is no primitive.
 */
import { lookUp } from "../../model/lookUp.ts";
import { type Field, findColumn, type Handler, mayBeMissing, type Shape } from "../../model/protocol.ts";
import type { KeySegment } from "../../model/component.ts";
import type { Span } from "../../model/span.ts";
import { memoise, sameTerm, type Term } from "../../model/term.ts";
import { printTerm, printTermWith } from "../../model/printTerm.ts";
import { leavesOf } from "../dependencies/equations.ts";
import { isTextOfList, primitiveOfTerm } from "../dependencies/primitives.ts";
import { isRouteFunction, thrownByFunctions } from "../dependencies/routeFunctions.ts";
import { unexportedIn } from "../dependencies/printableKey.ts";
import { withFallbacks, withoutOptionalColumns } from "./optionalColumns.ts";

/**
 * A term that is known when an activation is assigned to a partition. Either the sender can evaluate it without the
 * receiver's state, or it is the key of a one-shot timer, which fires on the partition that armed it.
 */
export type KeyTerm = Extract<Term, { readonly kind: "payload" | "sender" | "timerKey" | "pure" }>;

/** A key term that senders evaluate. */
export type RouteTerm = Exclude<KeyTerm, { readonly kind: "timerKey" }>;

export const SENDER: RouteTerm = { kind: "sender" };

/** Tests whether a term is an unmodified column, the sender or the timer key. */
export function isColumn(term: Term): term is Exclude<KeyTerm, { readonly kind: "pure" }> {
  return term.kind === "payload" || term.kind === "sender" || term.kind === "timerKey";
}

/** Tests whether a term depends on at least one column (see `isColumn`), and otherwise only on constants. */
export function isKeyTerm(term: Term): term is KeyTerm {
  const leaves = leavesOf(term);
  return leaves.length > 0 && leaves.every(isColumn);
}

/** Tests whether senders can evaluate a term. They do not know timer keys. */
export function isRouteTerm(term: KeyTerm): term is RouteTerm {
  return ![term, ...leavesOf(term)].some(({ kind }) => kind === "timerKey");
}

/** @throws Error if the term depends on anything but columns, the sender and constants. */
export function toKeySegment(term: RouteTerm): KeySegment {
  const segment = keySegmentOf(term);
  if (segment === undefined) throw new Error(`Messages cannot be routed by ${printTerm(term)}.`);
  return segment;
}

/**
 * Converts a term to a key segment. Returns undefined if it depends on anything but columns, the sender and constants.
 */
export function keySegmentOf(term: Term): KeySegment | undefined {
  switch (term.kind) {
    case "sender":
      return { kind: "sender" };
    case "payload":
      return { kind: "column", path: term.path };
    case "literal": {
      const { value } = term;
      return typeof value === "object" ? undefined : { kind: "literal", value };
    }
    case "pure": {
      const args = term.args.flatMap((arg) => keySegmentOf(arg) ?? []);
      return args.length === term.args.length ? { kind: "applied", op: term.op, args } : undefined;
    }
    default:
      return undefined;
  }
}

/** Prints a key as a plan names it: `id`, `order.sku`, `from.id`, `hash(value)`. */
export function printKey(term: Term): string {
  return printTermWith(term, "");
}

/** The reason why a message cannot be routed by a key, regardless of state. */
export type RoutingProblem =
  | { readonly kind: "missing" }
  | { readonly kind: "not-a-key"; readonly type: string }
  | { readonly kind: "optional"; readonly type: string }
  | { readonly kind: "unexported"; readonly functions: readonly string[] }
  /** A function of the key may throw at `span`. */
  | { readonly kind: "throws"; readonly span: Span }
  | { readonly kind: "not-computable" };

/** Returns undefined if messages to the handler can be routed by the key. */
export function findRoutingProblem(handler: Handler, key: KeyTerm): RoutingProblem | undefined {
  switch (key.kind) {
    case "sender":
      return handler.trigger.kind === "message" ? undefined : { kind: "missing" };
    case "timerKey":
      return handler.trigger.kind === "after" ? undefined : { kind: "missing" };
    case "payload":
      return checkPath(handler, key.path);
    case "pure":
      return checkFunction(handler, key);
  }
}

function checkPath(handler: Handler, path: readonly string[]): RoutingProblem | undefined {
  const column = findColumn(handler, path);
  if (column === undefined) return { kind: "missing" };
  if (!column.keyable) return { kind: "not-a-key", type: column.type };
  return mayBeMissing(handler, path) ? { kind: "optional", type: column.type } : undefined;
}

function checkFunction(handler: Handler, key: Extract<KeyTerm, { kind: "pure" }>): RoutingProblem | undefined {
  const leaves = leavesOf(withoutLists(handler, key));
  const checked = withFallbacks(handler, key);
  const replaced = leavesOf(withoutOptionalColumns(checked));
  const reasons = leaves.map((leaf) => {
    if (!isKeyTerm(leaf)) return { kind: "missing" as const };
    const found = findRoutingProblem(handler, leaf);
    const isNeeded = replaced.some((required) => sameTerm(required, leaf));
    return found?.kind === "optional" && !isNeeded ? undefined : found;
  });
  // Report a missing column before any other problem.
  const reason =
    reasons.find((problem) => problem?.kind === "missing") ?? reasons.find((problem) => problem !== undefined);
  if (reason !== undefined) return reason;
  if (leaves.some(({ kind }) => kind === "timerKey")) return undefined; // no sender evaluates it
  const hidden = unexportedIn(key);
  if (hidden.length > 0) return { kind: "unexported", functions: hidden.map(({ name }) => name) };
  if (!isRouteFunction(handler, checked)) return { kind: "not-computable" };
  const span = thrownByFunctions(key);
  return span === undefined ? undefined : { kind: "throws", span };
}

/** Omits the lists that a key only converts to text. */
function withoutLists(handler: Handler, term: Term): Term {
  if (term.kind !== "pure") return term;
  return { ...term, args: isTextOfList(handler, term) ? [] : term.args.map((arg) => withoutLists(handler, arg)) };
}

/** Returns the columns by which a handler's messages can be routed, in declaration order, followed by the sender. */
export const routableKeys = memoise((handler: Handler): readonly RouteTerm[] => {
  const columns = (handler.payload?.columns ?? []).map(({ path }) => asTerm(path));
  // The discriminant of a variant has a single value.
  const isConstant = (key: Term): boolean =>
    handler.variant !== undefined && sameTerm(key, asTerm(handler.variant.path));
  return [...columns, SENDER].filter((key) => findRoutingProblem(handler, key) === undefined && !isConstant(key));
});

/** Estimates from its type how few values a key has: from 0 for many values to 3 for very few. */
export function narrowness(handler: Handler, key: KeyTerm): number {
  if (key.kind === "sender") return 2; // one value per sender
  if (key.kind === "timerKey") return 0; // as many values as the key that armed the timer
  if (key.kind === "pure") return narrownessOfFunction(handler, key);
  if (findColumn(handler, key.path)?.listed === true) return 3;
  return key.path.length > 1 ? 1 : 0;
}

/** Tests whether a field has a map, array or set key at `position`. */
export function hasKeysAt(field: Field | undefined, keys: readonly Term[], position: number): boolean {
  if (field?.is.kind !== "state") return false;
  let shape: Shape = field.is.shape;
  for (let depth = 0; depth <= position; depth += 1) {
    switch (shape.kind) {
      case "map":
      case "array":
        shape = shape.value;
        break;
      case "set":
        return depth === position;
      case "record": {
        const key = keys[depth];
        if (depth === position || key?.kind !== "literal" || typeof key.value !== "string") return false;
        const next: Shape | undefined = lookUp(shape.fields, key.value);
        if (next === undefined) return false;
        shape = next;
        break;
      }
      case "scalar":
      case "opaque":
        return false;
    }
  }
  return true;
}

function asTerm(path: readonly string[]): RouteTerm {
  return { kind: "payload", path };
}

/** A function may have fewer values than its arguments, so it never ranks as well as a top-level column. */
function narrownessOfFunction(handler: Handler, key: Extract<KeyTerm, { kind: "pure" }>): number {
  if (primitiveOfTerm(handler, key) === "boolean") return 3;
  const leaves = leavesOf(key).filter(isKeyTerm);
  return Math.max(1, Math.min(...leaves.map((leaf) => narrowness(handler, leaf))));
}
