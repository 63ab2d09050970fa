/**
 * Decides whether some keys determine a term: whether it has the same value in all activations with those keys. An
 * effect that happens once per key needs that of its operands, or it would reveal which message came first.
 *
 * Accepted, because the key contains `m.slot`, so equal keys have equal slots:
 *
 *     @On() put(m: { slot: number; round: number }) { this.slots.set(`${m.slot}/${m.round}`, m.slot); }
 *
 * Refused, because two messages with one `id` may have different slots, unless `@Determines("id", "slot")` denies that:
 *
 *     @On() put(m: { id: string; slot: number }) { this.slots.set(m.id, m.slot); }
 */
import { comprehensionOf } from "../../model/comprehension.ts";
import { columnsAt, mayBeMissing, type Handler } from "../../model/protocol.ts";
import { sameTerm, subterms, type Term } from "../../model/term.ts";
import { isForwardedValue } from "../footprints/forwardedValue.ts";
import { nameTerm, type TermSubstitution } from "./terms/normaliseTerms.ts";
import { compoundOf } from "../dependencies/compoundKeys.ts";
import { requestedColumn } from "../../model/requestedPlan.ts";

/** Tests whether a term reads no state and has the same value in all activations of the handler with these keys. */
export function isDeterminedBy(
  handler: Handler,
  term: Term,
  keys: readonly Term[],
  iterations?: readonly number[],
): boolean {
  return findUndeterminedPart(handler, term, keys, iterations) === undefined;
}

/**
 * Finds the first subterm that may differ between activations with the same keys.
 *
 * @param iterations The loops around the write that has the keys. Their variables are not constant, even
 *   over a constant list, because guards and exits decide which iteration performs the write. Loops inside that
 *   iteration run over all their elements.
 */
export function findUndeterminedPart(
  handler: Handler,
  term: Term,
  keys: readonly Term[],
  iterations: readonly number[] = [],
): Term | undefined {
  const known = bindKeys(handler, keys);
  const { identifiedBy } = handler;
  const keysIdentifyMessage =
    identifiedBy !== undefined && isDeterminedBy(withoutIdentity(handler), identifiedBy, keys, iterations);
  const variesByIteration = (part: Term): boolean =>
    part.kind === "element" && iterations.some((iteration) => part.loop < iteration);
  /** The columns being visited. Two columns may determine each other. */
  const visiting = new Set<string>();
  const determined = { asValue: new Set<Term>(), asOperand: new Set<Term>() };
  /** @param use A function can tell the order of a record's properties, which the record's columns do not determine. */
  const find = (part: Term, use: keyof typeof determined = "asValue"): Term | undefined => {
    if (determined[use].has(part) || known.some((key) => sameTerm(key.term, part))) return undefined;
    if (keysIdentifyMessage && arrivesWithMessage(part)) return undefined;
    if (isForwardedValue(part) || variesByIteration(part)) return part;
    switch (part.kind) {
      case "payload": {
        const name = part.path.join(".");
        if (visiting.has(name)) return part;
        visiting.add(name);
        const isKnown = isColumnDetermined(handler, part.path, find, use === "asValue");
        visiting.delete(name);
        return isKnown ? undefined : part;
      }
      case "sender":
      case "timerKey":
      case "read":
      case "opaque":
        return part;
      case "literal":
      case "self":
      case "configuration":
      case "element":
      case "pure":
      case "record": {
        const isFunction = part.kind === "pure" && comprehensionOf(part) === undefined;
        for (const subterm of subterms(part)) {
          const found = find(subterm, isFunction ? "asOperand" : use);
          if (found !== undefined) return found;
        }
        determined[use].add(part);
        return undefined;
      }
    }
  };
  return find(term);
}

function arrivesWithMessage(term: Term): boolean {
  return term.kind === "payload" || term.kind === "sender" || isForwardedValue(term);
}

/**
 * Names keys by position. A compound key determines the segments that can be recovered from it, which are named after
 * it.
 */
export function bindKeys(handler: Handler, keys: readonly Term[]): readonly TermSubstitution[] {
  const bindings: TermSubstitution[] = keys.map((term, i) => ({ term, name: `key${String(i)}` }));
  // The loop also visits the segments that it adds.
  for (const { term, name } of bindings) {
    const compound = compoundOf(handler, term);
    for (const [i, segment] of compound?.segments.entries() ?? [])
      if (segment.reason === undefined)
        bindings.push({ term: segment.term, name: `${name} as ${compound?.id ?? ""} at ${String(i)}` });
  }
  return bindings;
}

/** Names a term as a function of the keys, so that it is comparable across handlers. */
export function nameBy(handler: Handler, term: Term, keys: readonly Term[]): string {
  return nameTerm(
    term,
    bindKeys(handler, keys).filter((binding) => binding.term.kind !== "literal"),
  );
}

/** Returns the handler as if nothing were known about its messages. */
export function withoutAssumptions(handler: Handler): Handler {
  return { ...withoutIdentity(handler), determines: [] };
}

export function withoutIdentity({ identifiedBy: _, ...handler }: Handler): Handler {
  return handler;
}

/**
 * Names what makes these terms functions of these keys, or returns "" if they are so in any case. The function may
 * differ for each declaration of `@Determines` and each unique key, so equal terms denote equal values only if this
 * name is also equal.
 */
export function nameAssumptions(handler: Handler, terms: readonly Term[], keys: readonly Term[]): string {
  const { determines = [], identifiedBy, nameSpan } = handler;
  if (determines.length === 0 && identifiedBy === undefined) return "";
  const bare = withoutAssumptions(handler);
  const relying = terms.filter((term) => isDeterminedBy(handler, term, keys) && !isDeterminedBy(bare, term, keys));
  if (relying.length === 0) return "";
  const scope = determines
    .map(({ handlers }) => handlers)
    .toSorted((a, b) => b.length - a.length)
    .map(String)
    .find((sharing) => {
      const declared = { ...bare, determines: determines.filter(({ handlers }) => String(handlers) === sharing) };
      return relying.every((term) => isDeterminedBy(declared, term, keys));
    });
  // Fragments of one handler have different names but the same source position.
  const own = identifiedBy === undefined ? `${nameSpan.file}:${String(nameSpan.start)}` : `the forward ${handler.name}`;
  // The names of segments include their types: 1 and "1" print as one key, but may determine different values.
  const parts = bindKeys(handler, keys).map(({ term, name }) => `${name}=${nameTerm(term, [])}`);
  return ` assumed of ${scope ?? own} for ${parts.join()}`;
}

/**
 * Tests whether a column is assumed to be a function of determined columns, or is an object whose columns are all
 * determined.
 */
function isColumnDetermined(
  handler: Handler,
  path: readonly string[],
  find: (term: Term) => Term | undefined,
  ignoresOrder: boolean,
): boolean {
  const assumptions = (handler.determines ?? []).filter(({ to }) =>
    sameTerm(requestedColumn(to), { kind: "payload", path }),
  );
  if (assumptions.some(({ from }) => from.every((column) => find(requestedColumn(column)) === undefined))) return true;
  // The columns of an object do not tell whether it is missing, null or has none of them.
  if (!ignoresOrder || mayBeMissing(handler, path)) return false;
  const inside = columnsAt(handler, path);
  // `{ note: undefined }` and `{}` have equal columns too.
  if (inside.length === 0 || inside.some(({ optional }) => optional)) return false;
  return inside.every(
    (column) => column.partial !== true && find({ kind: "payload", path: column.path }) === undefined,
  );
}
