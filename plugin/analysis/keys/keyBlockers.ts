/**
 * Explains why a routing key is illegal: chooses the access to blame, and classifies it. In a blocker, `route` is the
 * routing key that was tried, and `key` is the key that `access` uses instead.
 *
 * With routing by `id`, the blocker of this handler is `two-keys`, because it uses a second column as a key:
 *
 *     @On() copy(m: { id: string; to: string }) { this.rows.set(m.to, this.rows.get(m.id) ?? 0); }
 *
 * That of this one is `from-state`, because no sender knows the stored name:
 *
 *     @On() greet(m: { id: string }) { this.seen.add(this.users.get(m.id)?.name ?? ""); }
 */
import { comprehensionOf } from "../../model/comprehension.ts";
import { memoise, sameTerm, subterms, termsWithin, type Term } from "../../model/term.ts";
import { compoundOf, type Ambiguity } from "../dependencies/compoundKeys.ts";
import { areEqual } from "../dependencies/equations.ts";
import type { UnreliableEquation } from "../dependencies/keyScope.ts";
import { IDENTITY, isIdentity } from "../dependencies/ownership.ts";
import type { StateAccess } from "../footprints/inferFootprints.ts";
import type { KeyProblem } from "./keyProblem.ts";
import { equationsOf, matches, schemesFor, type PartitionScheme } from "./partitionSchemes.ts";
import { isColumn, isKeyTerm, type RoutingProblem, type KeyTerm } from "./keyTerms.ts";

export type KeyBlocker =
  /** The message cannot be routed by this key at all. `access` is any state access of its handler. */
  | {
      readonly kind: "column";
      readonly handler: string;
      readonly key: KeyTerm;
      readonly reason: RoutingProblem;
      readonly access: StateAccess | undefined;
    }
  /** A handler without a message, and hence without a key, shares state with keyed handlers. */
  | { readonly kind: "timer"; readonly access: StateAccess; readonly other: StateAccess | undefined }
  /** The field has no keys. */
  | { readonly kind: "keyless"; readonly access: StateAccess }
  /** The access involves all entries of a field that is accessed by key elsewhere. */
  | { readonly kind: "whole"; readonly access: StateAccess; readonly keyed: StateAccess }
  /** One handler accesses entries under two keys. `other` uses the routing key. */
  | { readonly kind: "two-keys"; readonly access: StateAccess; readonly key: Term; readonly other: StateAccess }
  /** The field is keyed by another column. */
  | {
      readonly kind: "other-key";
      readonly access: StateAccess;
      readonly key: Term;
      readonly route: KeyTerm;
      /** An access of another handler to the same field. */
      readonly other: StateAccess | undefined;
    }
  /** The key is computed, read from state, an element of a collection, constant, or opaque. */
  | {
      readonly kind: "derived" | "from-state" | "per-element" | "constant" | "unknown";
      readonly access: StateAccess;
      readonly key: Term;
      readonly route: KeyTerm | undefined;
    }
  /** The routing key is a segment of the key, but cannot be recovered from it. */
  | {
      readonly kind: "composite";
      readonly access: StateAccess;
      readonly key: Term;
      readonly route: KeyTerm;
      readonly reason: Ambiguity;
    }
  /** The key and the routing key are different functions, or have different arguments. */
  | {
      readonly kind: "other-function";
      readonly access: StateAccess;
      readonly key: Term;
      readonly route: KeyTerm;
      readonly other: StateAccess | undefined;
    }
  /**
   * This access uses the column directly, and another computes its key. For example, 1 and "1" name one property of an
   * object, but are routed differently.
   */
  | { readonly kind: "two-forms"; readonly access: StateAccess; readonly route: KeyTerm; readonly other: StateAccess }
  /** The routing key would be legal if an unreliable equation held. */
  | {
      readonly kind: "unreliable";
      readonly access: StateAccess;
      readonly key: Term;
      readonly route: KeyTerm;
      readonly equation: UnreliableEquation;
    }
  /** Repartitioning tools could not compute the partition of a stored entry. */
  | { readonly kind: "owner-unknown"; readonly access: StateAccess; readonly route: KeyTerm };

/** The accesses of one handler to one field, when they do not all use the routing key at one position. */
export interface KeyMismatch {
  readonly handler: string;
  /** The handler's routing key. Undefined if it has no candidate. */
  readonly key: KeyTerm | undefined;
  readonly accesses: readonly StateAccess[];
  /** The accesses of the whole group to the field. */
  readonly elsewhere: readonly StateAccess[];
  /** The scheme that other handlers have already fixed, if any. */
  readonly scheme: PartitionScheme | undefined;
}

/** Finds the offending access and classifies the mismatch. */
export function explainMismatch(problem: KeyProblem, mismatch: KeyMismatch): KeyBlocker {
  const { key, accesses, elsewhere } = mismatch;
  const scheme = mismatch.scheme ?? likelyScheme(problem, accesses, key);
  const { position } = scheme;
  const fits = (access: StateAccess): boolean => key !== undefined && matches(problem, access, scheme, key);
  const misfits = accesses.filter((access) => !fits(access));
  const first = misfits.find(({ isAliased }) => isAliased !== true) ?? misfits[0];
  if (first === undefined) throw new Error("A mismatch must contain an access that does not match.");
  // An object becomes aliased when it is stored again, so a store under a key that is no column is the likely cause.
  const isStoreUnderOtherKey = ({ write, cell: { keys } }: StateAccess): boolean =>
    write === "set" && keys.length === 1 && keys.every((part) => kindOfKey(part) !== "exact");
  const cause = (first.isAliased === true ? elsewhere.find(isStoreUnderOtherKey) : undefined) ?? first;
  const keyless = keylessBlocker(misfits, [...accesses, ...elsewhere]);
  if (cause.cell.keys.length === 0) return keyless ?? { kind: "keyless", access: first };
  // The language reads some fixed names, such as `then`, from a record that is used as a whole.
  if (keyless?.kind === "whole" && cause.cell.keys.every(({ kind }) => kind === "literal")) return keyless;
  // The code names the key where it accesses the entry, and not where it uses a part of that entry.
  const isEntry = ({ cell: { keys } }: StateAccess): boolean =>
    keys.length === position + 1 && keys.every((part, i) => part === cause.cell.keys[i]);
  const bad = misfits.find(isEntry) ?? cause;
  const term = bad.cell.keys[position] ?? bad.cell.keys[0];
  if (term === undefined) throw new Error("Accesses without keys must have been handled above.");
  const byFunction = problem.scope === undefined ? undefined : explainFunction(problem, mismatch, bad, term);
  if (byFunction !== undefined) return byFunction;
  const origin = kindOfKey(term);
  // The result of a finished loop depends on its elements, but is one key.
  const { reads = [], effects = [] } = problem.handlers.get(bad.handler)?.body ?? {};
  const isOnce = [...reads, ...effects].some(
    (use) => "cell" in use && use.cell === bad.cell && !use.iterations?.length,
  );
  const kind = origin === "per-element" && term.kind !== "element" && isOnce ? "derived" : origin;
  if (kind !== "exact") return { kind, access: bad, key: term, route: key };
  const computed = elsewhere.find(({ cell }) => cell.keys[position]?.kind === "pure");
  if (key !== undefined && sameTerm(term, key) && computed !== undefined) {
    return { kind: "two-forms", access: bad, route: key, other: computed };
  }
  // An access under the routing key does have a key if another handler routes by a function of it. That case is
  // reported below.
  if (key === undefined || (sameTerm(term, key) && isIdentity(scheme.ownership)))
    return { kind: "keyless", access: bad };
  const sameHandler = accessesWith(problem, mismatch.handler, key, term);
  if (sameHandler !== undefined) return { kind: "two-keys", access: bad, key: term, other: sameHandler };
  const other = elsewhere.find((access) => access.handler !== mismatch.handler && access.cell.keys.length > position);
  return { kind: "other-key", access: bad, key: term, route: key, other };
}

/** Returns the scheme under which the most accesses use the key, or position 0 if none does. */
function likelyScheme(
  problem: KeyProblem,
  accesses: readonly StateAccess[],
  key: KeyTerm | undefined,
): PartitionScheme {
  const schemeAt = (position: number): PartitionScheme => ({ position, ownership: IDENTITY });
  if (key === undefined) return schemeAt(0);
  const depth = Math.max(1, ...accesses.map(({ cell }) => cell.keys.length));
  const schemes = [
    ...Array.from({ length: depth }, (_, position) => schemeAt(position)),
    ...schemesFor(problem, accesses, key),
  ];
  const counts = schemes.map((scheme) => accesses.filter((access) => matches(problem, access, scheme, key)).length);
  return schemes[counts.indexOf(Math.max(...counts))] ?? schemeAt(0);
}

/** Classifies a mismatch that involves a function of columns. Returns undefined for other mismatches. */
function explainFunction(
  problem: KeyProblem,
  { key: route, accesses, elsewhere }: KeyMismatch,
  access: StateAccess,
  term: Term,
): KeyBlocker | undefined {
  if (route === undefined) return undefined;
  const equations = equationsOf(problem, access.handler);
  const equation = (problem.scope?.unreliable.get(access.handler) ?? []).find((candidate) => {
    const more = withEquation(problem, access.handler, candidate);
    const schemes = schemesFor(more, accesses, route);
    return schemes.some((scheme) => accesses.every((each) => matches(more, each, scheme, route)));
  });
  if (equation !== undefined) return { kind: "unreliable", access, key: term, route, equation };
  const handler = problem.handlers.get(access.handler);
  const segment = compoundOf(handler, term)?.segments.find((candidate) => areEqual(candidate.term, route, equations));
  if (segment?.reason !== undefined) return { kind: "composite", access, key: term, route, reason: segment.reason };
  if (isColumn(term) || isColumn(route) || !isKeyTerm(term)) return undefined;
  const other = elsewhere.find((candidate) => candidate.handler !== access.handler);
  return { kind: "other-function", access, key: term, route, other };
}

function withEquation(problem: KeyProblem, handler: string, equation: UnreliableEquation): KeyProblem {
  const { scope } = problem;
  if (scope === undefined) return problem;
  const equations = new Map(scope.equations);
  equations.set(handler, [...equationsOf(problem, handler), equation]);
  return { ...problem, scope: { ...scope, equations } };
}

/** Finds an access of the handler, to any field, that uses `key` and does not use `not`. */
function accessesWith(problem: KeyProblem, handler: string, key: KeyTerm, not: Term): StateAccess | undefined {
  const accesses = problem.footprints.get(handler)?.accesses ?? [];
  const has = ({ cell }: StateAccess, route: Term): boolean => cell.keys.some((term) => sameTerm(term, route));
  return accesses.find((access) => has(access, key) && !has(access, not));
}

/** Returns the blocker for an access without keys, which rules out every routing key, if there is such an access. */
export function keylessBlocker(
  accesses: readonly StateAccess[],
  elsewhere: readonly StateAccess[],
): Extract<KeyBlocker, { readonly kind: "keyless" | "whole" }> | undefined {
  const bare = accesses.filter(({ cell }) => cell.keys.length === 0);
  const access = bare.find(({ write }) => write !== undefined) ?? bare[0];
  if (access === undefined) return undefined;
  // The index of an append is no key that the author has chosen.
  const hasChosenKey = ({ cell, write }: StateAccess): boolean => {
    if (write === "append" && access.isAliased !== true) return false;
    return cell.keys.some(({ kind }) => kind !== "literal" && kind !== "element");
  };
  const keyed = elsewhere.find((other) => other.cell.field === access.cell.field && hasChosenKey(other));
  if (keyed === undefined) return { kind: "keyless", access };
  return { kind: "whole", access, keyed };
}

/** Returns the blocker for a handler that uses several entries of a field, which no additional column could route. */
export function severalKeysBlocker(accesses: readonly StateAccess[]): KeyBlocker | undefined {
  const columnsOf = ({ cell }: StateAccess): readonly Term[] => cell.keys.filter((key) => isColumn(key));
  for (const access of accesses) {
    const [key] = access.cell.keys;
    if (key === undefined) continue;
    const columns = columnsOf(access);
    if (columns.length === 0 && kindOfKey(key) === "per-element")
      return { kind: "per-element", access, key, route: undefined };
    const isElsewhere = (second: StateAccess): boolean => {
      const [secondKey] = second.cell.keys;
      if (second.cell.field !== access.cell.field || secondKey === undefined) return false;
      const sharesColumn = columnsOf(second).some((column) => columns.some((own) => sameTerm(own, column)));
      return isColumn(secondKey) && !sharesColumn;
    };
    const other = isColumn(key) ? accesses.find(isElsewhere) : undefined;
    if (other !== undefined) return { kind: "two-keys", access, key, other };
  }
  return undefined;
}

type KeyKind = "exact" | "derived" | "from-state" | "per-element" | "constant" | "unknown";

/** Classifies the origin of a key. A computed key takes the least routable origin among its inputs. */
export const kindOfKey = memoise((term): KeyKind => {
  if (isColumn(term)) return "exact";
  switch (term.kind) {
    case "literal":
    case "self":
    case "configuration":
      return "constant";
    case "read":
      return "from-state";
    case "element":
      return "per-element";
    case "pure":
    case "record": {
      // The variables of a comprehension stand for its sources, not for the iterations of an enclosing loop.
      const bound = new Set(comprehensionOf(term)?.items.flatMap(({ loops }) => loops.map(({ loop }) => loop)));
      const isInner = (part: Term): boolean =>
        part.kind === "element" ? bound.has(part.loop) : part.kind === "pure" || part.kind === "record";
      const inside = termsWithin(term, (part) => (isInner(part) ? subterms(part) : []));
      return kindOfComputed(bound.size === 0 ? subterms(term) : inside.filter((part) => !isInner(part)));
    }
    case "opaque":
      return term.inputs === undefined ? "unknown" : kindOfComputed(term.inputs);
  }
});

function kindOfComputed(inputs: readonly Term[]): KeyKind {
  const kinds = inputs.map(kindOfKey);
  const worst = (["unknown", "from-state", "per-element"] as const).find((kind) => kinds.includes(kind));
  if (worst !== undefined) return worst;
  return kinds.every((kind) => kind === "constant") ? "constant" : "derived";
}
