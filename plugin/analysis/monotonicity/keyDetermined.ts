import { comprehensionOf } from "../../model/comprehension.ts";
import { columnsAt, mayBeMissing, type Handler } from "../../model/protocol.ts";
import { sameTerm, subterms, type Term } from "../../model/term.ts";
import { isForwardedValue } from "../footprints/forwardedValue.ts";
import { nameTerm, type TermSubstitution } from "./terms/normaliseTerms.ts";
import { compoundOf } from "../dependencies/compoundKeys.ts";
import { requestedColumn } from "../../model/requestedPlan.ts";

/** Tests whether a term reads no state and has the same value in all activations of the handler with these keys. */
export function isOfKey(handler: Handler, term: Term, keys: readonly Term[], iterations?: readonly number[]): boolean {
  return findNotOfKey(handler, term, keys, iterations) === undefined;
}

/**
 * Finds the first subterm that may differ between activations with the same keys.
 *
 * @param iterations The loops around the write that has the keys. Their variables are not constant, even
 *   over a constant list, because guards and exits decide which iteration performs the write. Loops inside that
 *   iteration run over all their elements.
 */
export function findNotOfKey(
  handler: Handler,
  term: Term,
  keys: readonly Term[],
  iterations: readonly number[] = [],
): Term | undefined {
  const known = bindKeys(handler, keys);
  const { identifiedBy } = handler;
  const isIdentified = identifiedBy !== undefined && isOfKey(withoutIdentity(handler), identifiedBy, keys, iterations);
  const variesByIteration = (one: Term): boolean =>
    one.kind === "element" && iterations.some((iteration) => one.loop < iteration);
  /** The columns being visited. Two columns may determine each other. */
  const visiting = new Set<string>();
  const determined = { asValue: new Set<Term>(), asOperand: new Set<Term>() };
  /** @param use A function can tell the order of a record's properties, which the record's columns do not determine. */
  const find = (one: Term, use: keyof typeof determined = "asValue"): Term | undefined => {
    if (determined[use].has(one) || known.some((key) => sameTerm(key.term, one))) return undefined;
    if (isIdentified && (one.kind === "payload" || one.kind === "sender" || isForwardedValue(one))) return undefined;
    if (isForwardedValue(one) || variesByIteration(one)) return one;
    switch (one.kind) {
      case "payload": {
        const name = one.path.join(".");
        if (visiting.has(name)) return one;
        visiting.add(name);
        const isKnown = isDetermined(handler, one.path, find, use === "asValue");
        visiting.delete(name);
        return isKnown ? undefined : one;
      }
      case "sender":
      case "timerKey":
      case "read":
      case "opaque":
        return one;
      case "literal":
      case "self":
      case "configuration":
      case "element":
      case "pure":
      case "record":
        for (const part of subterms(one)) {
          const found = find(part, one.kind === "pure" && comprehensionOf(one) === undefined ? "asOperand" : use);
          if (found !== undefined) return found;
        }
        determined[use].add(one);
        return undefined;
    }
  };
  return find(term);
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
  const relying = terms.filter((term) => isOfKey(handler, term, keys) && !isOfKey(bare, term, keys));
  if (relying.length === 0) return "";
  const scope = determines
    .map(({ handlers }) => handlers)
    .toSorted((a, b) => b.length - a.length)
    .map(String)
    .find((one) => {
      const declared = { ...bare, determines: determines.filter(({ handlers }) => String(handlers) === one) };
      return relying.every((term) => isOfKey(declared, term, keys));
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
function isDetermined(
  handler: Handler,
  path: readonly string[],
  find: (term: Term) => Term | undefined,
  ignoresOrder: boolean,
): boolean {
  const assumptions = (handler.determines ?? []).filter(({ to }) =>
    sameTerm(requestedColumn(to), { kind: "payload", path }),
  );
  if (assumptions.some(({ from }) => from.every((column) => find(requestedColumn(column)) === undefined))) return true;
  const inside = columnsAt(handler, path);
  return (
    ignoresOrder &&
    // The columns of an object do not tell whether it is missing, null or has none of them.
    !mayBeMissing(handler, path) &&
    inside.length > 0 &&
    // `{ note: undefined }` and `{}` have equal columns too.
    inside.every(({ optional }) => !optional) &&
    inside.every((column) => column.partial !== true && find({ kind: "payload", path: column.path }) === undefined)
  );
}
