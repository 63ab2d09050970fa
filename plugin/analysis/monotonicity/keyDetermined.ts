import type { Handler } from "../../model/protocol.ts";
import { sameTerm, subterms, type Term } from "../../model/term.ts";
import { isForwardedValue } from "../footprints/forwardedValue.ts";
import { nameTerm, type Binding } from "./terms/normaliseTerms.ts";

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
  const known = bindKeys(keys);
  const variesByIteration = (one: Term): boolean =>
    one.kind === "element" && iterations.some((iteration) => one.loop < iteration);
  /** The columns being visited. Two columns may determine each other. */
  const visiting = new Set<string>();
  const determined = new Set<Term>();
  const find = (one: Term): Term | undefined => {
    if (determined.has(one) || known.some((key) => sameTerm(key.term, one))) return undefined;
    if (isForwardedValue(one) || variesByIteration(one)) return one;
    switch (one.kind) {
      case "payload": {
        const name = one.path.join(".");
        if (visiting.has(name)) return one;
        visiting.add(name);
        const isKnown = isDetermined(handler, one.path, find);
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
          const found = find(part);
          if (found !== undefined) return found;
        }
        determined.add(one);
        return undefined;
    }
  };
  return find(term);
}

/** Names keys by position. A key built by an injective function determines its arguments, which are named after it. */
export function bindKeys(keys: readonly Term[], prefix = "key"): readonly Binding[] {
  const own = keys.map((term, i) => ({ term, name: `${prefix}${String(i)}` }));
  const inside = own.flatMap(({ term, name }) =>
    term.kind === "pure" && term.injective ? bindKeys(term.args, `${name} as ${term.name} of `) : [],
  );
  return [...own, ...inside];
}

/** Returns the handler as if it had no `@Determines`. */
export function withoutAssumptions(handler: Handler): Handler {
  return { ...handler, determines: [] };
}

/**
 * Names the uses of `@Determines` that make these terms functions of these keys, or returns "" if there are none. The
 * assumed function may differ for each handler and source column, so equal terms denote equal values only if this name
 * is also equal.
 */
export function nameAssumptions(
  handler: Handler,
  terms: readonly Term[],
  keySets: readonly (readonly Term[])[],
): string {
  if (handler.determines === undefined) return "";
  const bare = withoutAssumptions(handler);
  const relying = keySets.filter((keys) =>
    terms.some((term) => isOfKey(handler, term, keys) && !isOfKey(bare, term, keys)),
  );
  // Fragments of one handler have different names but the same source position.
  const { file, start } = handler.nameSpan;
  const names = relying.map(
    (keys) => ` assumed at ${file}:${String(start)} for ${keys.map((key) => nameTerm(key, [])).join()}`,
  );
  return [...new Set(names)].sort().join("");
}

/**
 * Tests whether a column is assumed to be a function of determined columns, or is an object whose columns are all
 * determined.
 */
function isDetermined(handler: Handler, path: readonly string[], find: (term: Term) => Term | undefined): boolean {
  const name = path.join(".");
  const columns = handler.payload?.columns ?? [];
  const assumptions = (handler.determines ?? []).filter(({ to }) => to === name);
  if (assumptions.some(({ from }) => find({ kind: "payload", path: from.split(".") }) === undefined)) return true;
  const inside = columns.filter(
    (column) => column.path.length === path.length + 1 && path.every((part, i) => part === column.path[i]),
  );
  return (
    inside.length > 0 &&
    inside.every((column) => column.partial !== true && find({ kind: "payload", path: column.path }) === undefined)
  );
}
