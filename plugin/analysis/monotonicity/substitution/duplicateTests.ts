/**
 * Gives one form to the ways of skipping a duplicate element of a set that is created on demand:
 *
 *     const voters = this.votes.get(id) ?? new Set();
 *     if (voters.has(from.id)) return;
 *     this.votes.set(id, voters.add(from.id));
 *
 * The result creates an empty set if there is none, and adds the element unless it is present. It has the same effect
 * in every state, because a missing set has no elements, and a set that has the element exists already.
 */
import type { Condition, Effect, HandlerBody, WriteEffect } from "../../../model/effect.ts";
import type { Exact } from "../../../model/exact.ts";
import type { Role } from "../../../model/protocol.ts";
import { comprehensionOf } from "../../../model/comprehension.ts";
import { mapSubterms, sameTerm, type Cell, type Term } from "../../../model/term.ts";
import { isSamePlace, isUndefined } from "../terms/normaliseTerms.ts";
import { isAmong } from "../views.ts";

export function normaliseDuplicateTests(role: Exact<Role>): Exact<Role> {
  const handlers = role.handlers.map((handler) => {
    const { body } = handler;
    const effects = body && normalise(body);
    return effects === undefined ? handler : { ...handler, body: { ...body, effects } };
  });
  return { ...role, handlers } as Exact<Role>;
}

/** Returns undefined if the body has no such test. */
function normalise(body: HandlerBody): readonly Effect[] | undefined {
  const conditions = new Map(
    body.effects.flatMap(({ guard }) => guard).map((one) => [one, { ...one, term: asMembership(body, one.term) }]),
  );
  const effects = body.effects.map((one) => ({ ...one, guard: one.guard.map((test) => conditions.get(test) ?? test) }));
  const changes = effects.flatMap((effect) =>
    effect.kind === "write" ? (asCreation(body, effects, effect) ?? []) : [],
  );
  const hasTest = effects.some(
    (one) =>
      one.kind === "write" &&
      one.operation === "add" &&
      one.guard.some((test) => isSamePlace(absentIn(test) ?? NOWHERE, one.cell)),
  );
  return hasTest ? effects.map((effect) => changes.find(({ id }) => id === effect.id) ?? effect) : undefined;
}

const NOWHERE = { field: "", keys: [] };

/** Replaces `set ? set.has(element) : false` by the test of the element. */
function asMembership(body: HandlerBody, term: Term): Term {
  if (term.kind !== "pure") return term;
  if (["!", "&&", "||"].includes(term.name)) return mapSubterms(term, (part) => asMembership(body, part));
  const [set, has, otherwise] = term.name === "?:" ? term.args : [];
  if (set?.kind !== "read" || has?.kind !== "read" || otherwise?.kind !== "literal" || otherwise.value) return term;
  const isElement = has.cell.aspect === "has" && set.cell.aspect === "value" && isElementOf(has.cell, set.cell);
  return isElement && isCurrent(body, set.cell, readOf(body, has.cell)?.after, readOf(body, has.cell)?.iterations)
    ? has
    : term;
}

/** Returns the effects that replace a write which creates the set, and the addition before it. */
function asCreation(body: HandlerBody, effects: readonly Effect[], write: WriteEffect): readonly Effect[] | undefined {
  const { cell, value, guard, id, iterations } = write;
  const isOwn = (term: Term | undefined): term is Term & { readonly kind: "read" } =>
    term?.kind === "read" && term.cell.aspect === "value" && isSamePlace(term.cell, cell);
  const [old, made] =
    value?.kind === "pure" && value.name === "??" ? value.args : [guard.map(missingIn).find(isOwn), value];
  if (made?.kind !== "pure" || comprehensionOf(made)?.kind !== "set") return undefined;
  const [element, second] = made.args;
  const first = element === undefined ? id : id - 1;
  const isIfAbsent =
    write.operation === "putIfAbsent" ||
    (write.operation === "set" && isOwn(old) && isCurrent(body, old.cell, first, iterations));
  const duplicate = guard.find((test) => {
    const absent = absentIn(test);
    return absent !== undefined && isElementOf(absent, cell) && isCurrent(body, absent, first, iterations);
  });
  if (!isIfAbsent || duplicate === undefined || second !== undefined) return undefined;
  const others = guard.filter((test) => test !== duplicate);
  const creation: WriteEffect = {
    ...write,
    id: first,
    operation: "putIfAbsent",
    value: { ...made, args: [] },
    guard: others,
  };
  if (element === undefined) return [creation];
  // The element is added to the set if that exists, and otherwise the set is created with it.
  const added = effects.find((one) => one.id === first);
  if (added?.kind !== "write" || added.operation !== "add" || !isElementOf(added.cell, cell)) return undefined;
  const [exists, more] = added.guard.filter((test) => !isAmong(test, guard));
  const isPair =
    sameTerm(added.cell.keys.at(-1) ?? made, element) &&
    guard.every((test) => isAmong(test, added.guard)) &&
    more === undefined &&
    exists?.negated === false &&
    exists.term === old &&
    String(added.iterations) === String(iterations) &&
    !body.reads.some((read) => read.cell.field === cell.field && read.after === id);
  return isPair ? [creation, { ...added, id, guard }] : undefined;
}

function isElementOf({ field, keys }: Cell, set: Cell): boolean {
  return keys.length > 0 && isSamePlace({ field, keys: keys.slice(0, -1) }, set);
}

/** Returns the element whose absence a condition tests. */
function absentIn({ term, negated }: Condition): Cell | undefined {
  const tested = negated ? term : term.kind === "pure" && term.name === "!" ? term.args[0] : undefined;
  return tested?.kind === "read" && tested.cell.aspect === "has" ? tested.cell : undefined;
}

/** Returns the value that a condition finds to be missing. */
function missingIn({ term, negated }: Condition): Term | undefined {
  if (negated) return term;
  const [first, second] = term.kind === "pure" ? term.args : [];
  return term.kind === "pure" && (term.name === "!" || (term.name === "===" && isUndefined(second)))
    ? first
    : undefined;
}

function readOf({ reads }: HandlerBody, cell: Cell): HandlerBody["reads"][number] | undefined {
  return reads.find((read) => read.cell === cell);
}

/** Tests whether a read is still true before the effect `at`, in the same iteration. */
function isCurrent(
  body: HandlerBody,
  cell: Cell,
  at: number | undefined,
  iterations: readonly unknown[] | undefined,
): boolean {
  const read = readOf(body, cell);
  const since = read?.after;
  if (since === undefined || at === undefined || String(read?.iterations) !== String(iterations)) return false;
  return !body.effects.some(
    (effect) =>
      effect.kind === "write" &&
      effect.cell.field === cell.field &&
      effect.id >= Math.min(since, at) &&
      effect.id < Math.max(since, at),
  );
}
