/** A place locates the routing key in a field's cells: a key position, and the function applied to the key there. */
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

export interface KeyPlace {
  readonly position: number;
  readonly ownership: Ownership;
}

export function isSamePlace(a: KeyPlace, b: KeyPlace): boolean {
  return a.position === b.position && isSameOwnership(a.ownership, b.ownership);
}

/**
 * Returns the candidate places (at least one) that the first access suggests. All accesses are of one handler to one
 * field.
 */
export function placesFor(problem: KeyProblem, accesses: readonly StateAccess[], key: KeyTerm): readonly KeyPlace[] {
  const depth = Math.max(1, ...accesses.map(({ cell }) => cell.keys.length));
  return Array.from({ length: depth }, (_, position) => position).flatMap((position): readonly KeyPlace[] => {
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

/** Tests whether an access falls in the partition of `key` when its field is partitioned by `place`. */
export function matches(problem: KeyProblem, access: StateAccess, place: KeyPlace, key: KeyTerm): boolean {
  const { cell } = access;
  const found = cell.keys[place.position];
  if (found === undefined || !hasKeysAt(findStateField(problem.role, cell.field), cell.keys, place.position))
    return false;
  if (problem.scope === undefined) return sameTerm(found, key);
  const equations = equationsOf(problem, access.handler);
  const owners = applyOwnership(place.ownership, problem.handlers.get(access.handler), found, equations);
  return formsOf(key, equations).some((form) => owners.some((owner) => sameTerm(owner, form)));
}

/** Returns the routing keys that `place` implies for the handler of an access, columns first. */
export function routesFor(problem: KeyProblem, access: StateAccess, place: KeyPlace): readonly KeyTerm[] {
  const key = access.cell.keys[place.position];
  if (key === undefined) return [];
  if (problem.scope === undefined) return isColumn(key) ? [key] : [];
  const equations = equationsOf(problem, access.handler);
  const ownership = { ...place.ownership, image: inAnyHandler(place.ownership.image) };
  const handler = problem.handlers.get(access.handler);
  const owners = applyOwnership(ownership, handler, key, equations);
  // A function that the handler calls itself has been analysed for its messages.
  const own = (problem.footprints.get(access.handler)?.accesses ?? []).flatMap(({ cell }) => cell.keys);
  const inHandler = (owner: Term): Term =>
    own.flatMap((one) => termsWithin(one)).find((one) => sameTerm(one, owner)) ??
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
  const keys = terms
    .filter(isKeyTerm)
    .filter((term) =>
      term.kind === "payload" ? isElement(term.path) : term.kind === "pure" && !findRoutingProblem(handler, term),
    );
  return distinct(keys, sameTerm);
}

export function equationsOf({ scope }: KeyProblem, handler: string): readonly Equation[] {
  return scope?.equations.get(handler) ?? [];
}
