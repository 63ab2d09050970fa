/**
 * Decides whether an access falls in the partition of its handler's routing key. That depends on the *scheme* by which
 * the field is partitioned: the position of the deciding key, and the function that is applied to that key.
 *
 * With routing by `user`, this access matches if `carts` is partitioned by its first key:
 *
 *     @On() add(m: { user: string; item: string }) { this.carts.get(m.user)?.add(m.item); }
 *
 * This one matches no scheme, because no function of `m.item` gives `m.user`:
 *
 *     @On() add(m: { user: string; item: string }) { this.seen.add(m.item); }
 */
import { distinct } from "../../model/lists.ts";
import { sameTerm, termsWithin, type Term } from "../../model/term.ts";
import { findColumn, findStateField, type Handler } from "../../model/protocol.ts";
import { formsOf, type Equation } from "../dependencies/equations.ts";
import {
  applyOwnership,
  IDENTITY,
  isSameOwnership,
  ownershipsFor,
  recoverableSegments,
  type Ownership,
} from "../dependencies/ownership.ts";
import { forOtherTypes, inAnyHandler } from "../dependencies/routeFunctions.ts";
import type { StateAccess } from "../footprints/inferFootprints.ts";
import type { KeyProblem } from "./keyProblem.ts";
import { findRoutingProblem, hasKeysAt, isColumn, isKeyTerm, type KeyTerm } from "./keyTerms.ts";

export interface PartitionScheme {
  readonly position: number;
  readonly ownership: Ownership;
}

export function isSameScheme(a: PartitionScheme, b: PartitionScheme): boolean {
  return a.position === b.position && isSameOwnership(a.ownership, b.ownership);
}

/**
 * Returns the candidate schemes (at least one) that the first access suggests. All accesses are of one handler to one
 * field.
 */
export function schemesFor(
  problem: KeyProblem,
  accesses: readonly StateAccess[],
  key: KeyTerm,
): readonly PartitionScheme[] {
  const depth = Math.max(1, ...accesses.map(({ cell }) => cell.keys.length));
  return Array.from({ length: depth }, (_, position) => position).flatMap((position): readonly PartitionScheme[] => {
    const [access] = accesses;
    const found = access?.cell.keys[position];
    if (problem.scope === undefined || access === undefined || found === undefined)
      return [{ position, ownership: IDENTITY }];
    const handler = problem.handlers.get(access.handler);
    const ownerships = ownershipsFor(handler, found, key, equationsOf(problem, access.handler));
    // Always try the identity: a function that extracts a segment may simplify to the routing key itself.
    return [...ownerships, IDENTITY].map((ownership) => ({ position, ownership }));
  });
}

/** Tests whether an access falls in the partition of `key` when its field is partitioned by `scheme`. */
export function matches(problem: KeyProblem, access: StateAccess, scheme: PartitionScheme, key: KeyTerm): boolean {
  const { cell } = access;
  const found = cell.keys[scheme.position];
  if (found === undefined || !hasKeysAt(findStateField(problem.role, cell.field), cell.keys, scheme.position))
    return false;
  if (problem.scope === undefined) return sameTerm(found, key);
  const equations = equationsOf(problem, access.handler);
  const owners = applyOwnership(scheme.ownership, problem.handlers.get(access.handler), found, equations);
  return formsOf(key, equations).some((form) => owners.some((owner) => sameTerm(owner, form)));
}

/** Returns the routing keys that `scheme` implies for the handler of an access, columns first. */
export function routesFor(problem: KeyProblem, access: StateAccess, scheme: PartitionScheme): readonly KeyTerm[] {
  const key = access.cell.keys[scheme.position];
  if (key === undefined) return [];
  if (problem.scope === undefined) return isColumn(key) ? [key] : [];
  const equations = equationsOf(problem, access.handler);
  const ownership = { ...scheme.ownership, image: inAnyHandler(scheme.ownership.image) };
  const handler = problem.handlers.get(access.handler);
  const owners = applyOwnership(ownership, handler, key, equations);
  // A function that the handler calls itself has been analysed for its messages.
  const own = (problem.footprints.get(access.handler)?.accesses ?? []).flatMap(({ cell }) => cell.keys);
  const inHandler = (owner: Term): Term =>
    own.flatMap((ownKey) => termsWithin(ownKey)).find((part) => sameTerm(part, owner)) ??
    forOtherTypes(handler, owner, access.span);
  const routes = owners.map((owner) => (isColumn(owner) ? owner : inHandler(owner))).filter(isKeyTerm);
  return [...routes.filter(isColumn), ...routes.filter((route) => !isColumn(route))];
}

/**
 * Returns the functions of columns that occur in a handler's state keys and that its senders can evaluate, and the
 * elements of lists and dictionaries that occur there. An element that may be missing is no key, but its refusal is the
 * relevant one.
 */
export function functionKeys(problem: KeyProblem, handler: Handler): readonly KeyTerm[] {
  if (problem.scope === undefined || handler.trigger.kind !== "message") return [];
  const accesses = problem.footprints.get(handler.name)?.accesses ?? [];
  const terms = accesses
    .flatMap(({ cell }) => cell.keys)
    .flatMap((key) => recoverableSegments(handler, key, equationsOf(problem, handler.name)))
    .map(({ term }) => term);
  const isElement = (path: readonly string[]): boolean => {
    const column = findColumn(handler, path);
    return column !== undefined && handler.payload?.columns.includes(column) !== true;
  };
  const isCandidate = (term: KeyTerm): boolean => {
    if (term.kind === "payload") return isElement(term.path);
    return term.kind === "pure" && findRoutingProblem(handler, term) === undefined;
  };
  return distinct(terms.filter(isKeyTerm).filter(isCandidate), sameTerm);
}

export function equationsOf({ scope }: KeyProblem, handler: string): readonly Equation[] {
  return scope?.equations.get(handler) ?? [];
}
