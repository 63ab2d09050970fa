/**
 * Decides whether every handler that can make the conditions of an effect true also tests them, and then performs the
 * same effect. Such an effect acts like a Datalog rule: whenever its conditions hold for a key, it fires. "Rule" has
 * that sense in this folder. Rules are compared across handlers by canonical names, up to renaming of the key.
 *
 *     private check(id: string) {
 *       const isReady = this.paid.has(id) && this.packed.has(id);
 *       if (isReady && !this.done.has(id)) { this.done.add(id); this.log.noted({ id }); }
 *     }
 *
 * Accepted, because the second of the two messages fires the rule, whichever it is:
 *
 *     @On() pay(m: { id: string }) { this.paid.add(m.id); this.check(m.id); }
 *     @On() pack(m: { order: string }) { this.packed.add(m.order); this.check(m.order); }
 *
 * Refused, because nothing is sent if `pack` comes last:
 *
 *     @On() pay(m: { id: string }) { this.paid.add(m.id); this.check(m.id); }
 *     @On() pack(m: { order: string }) { this.packed.add(m.order); }
 */
import { termsWithin, type Cell, type Term, sameTerm } from "../../model/term.ts";
import { mayChange, writtenGuards, type ComponentView, isTestedAt } from "./component.ts";
import { nameFormula, termsIn } from "./terms/formula.ts";
import { makesPresent, type ClassifiedWrite } from "./joins.ts";
import { locationOf, sameLocation } from "./terms/locations.ts";
import { isFixed, nameTerm, simplify, type TermSubstitution } from "./terms/normaliseTerms.ts";
import { bindKeys, findUndeterminedPart, isDeterminedBy, nameAssumptions } from "./keyDetermined.ts";
import type { ControlDependence } from "./controlDependence.ts";
import { cellsTested, type TestedCell } from "./monotoneGuards.ts";
import { impliedBy, type EffectView } from "./views.ts";
import { termsOf } from "../footprints/inferFootprints.ts";
import { isRanging } from "./terms/ranges.ts";

export interface GuardedEffect extends EffectView {
  readonly control: ControlDependence;
}

/** Lists the cells whose updates can make the rule's conditions true. */
export function cellsOfRule({ monotoneState }: ComponentView, { control }: GuardedEffect): readonly TestedCell[] {
  return [...control.monotone, ...control.exact].flatMap(({ formula }) => cellsTested(formula, monotoneState.meaning));
}

/**
 * Gives canonical names to a rule's keys: first its fire-once keys, then the keys of the tested cells in order of
 * location. The variables of the loops around the effect follow, numbered from the innermost.
 */
function bindingsOf(component: ComponentView, rule: GuardedEffect): readonly TermSubstitution[] {
  const { loops = [] } = rule.effect;
  const bindings = bindKeys(rule.handler.handler, distinctKeysOf(component, rule)).filter(({ term }) => !isFixed(term));
  for (const [i, { variable }] of loops.entries()) {
    const source = nameTerm(variable.of, bindings);
    bindings.push({ term: variable, name: `loop${String(loops.length - i)}(${source})` });
  }
  return bindings;
}

/** Lists the keys that vary between activations, in canonical order. */
function distinctKeysOf(component: ComponentView, rule: GuardedEffect): readonly Term[] {
  const sortKeyOf = (cell: Cell): string => `${locationOf(component.role, cell).join()} ${cell.aspect}`;
  const cells = cellsOfRule(component, rule).toSorted((a, b) => (sortKeyOf(a) < sortKeyOf(b) ? -1 : 1));
  const keys = [...(rule.control.once?.keys ?? []), ...cells.flatMap((cell) => cell.keys)];
  return keys.filter((key, i) => !isFixed(key) && !keys.slice(0, i).some((other) => sameTerm(key, other)));
}

const UNUSED_KEY: Term = { kind: "literal", value: undefined };

/**
 * Names the rule's keys and its effect as functions of the keys of one cell. Activations of two handlers that share the
 * cell must agree on all of them. The bindings hide these functions, but `done[k + 1]` and `done[k - 1]` belong to
 * different rules about `k`. Naming each key by all others would not do, because two keys may each be a function of the
 * other. Returns "" if the bindings hide nothing.
 */
function nameFromCell(
  component: ComponentView,
  rule: GuardedEffect,
  cellKeys: readonly Term[],
  used: readonly Term[],
): string {
  const { handler } = rule.handler;
  const keys = distinctKeysOf(component, rule);
  // The cell's keys keep their canonical positions.
  const known = keys.map((key) => (cellKeys.some((other) => sameTerm(key, other)) ? key : UNUSED_KEY));
  const others = bindingsOf(component, rule).filter(
    ({ term }) => term.kind === "element" || !isDeterminedBy(handler, term, known),
  );
  const given = bindKeys(handler, known).filter(({ term }) => !isFixed(term));
  // A loop variable takes every value of its list, so two handlers must agree on the list of each key.
  const withList = ({ term, name }: TermSubstitution): TermSubstitution =>
    term.kind === "element" && name.startsWith("key")
      ? { term, name: `${name} in ${nameTerm(term.of, [...given, ...others])}` }
      : { term, name };
  const bindings = [...given, ...others.map(withList)];
  const nameBy = (names: readonly TermSubstitution[]): string =>
    `keys(${keys.map((key) => nameTerm(key, names)).join()}) ${nameEffect(rule, names)}`;
  const name = nameBy(bindings) + nameAssumptions(handler, used, known);
  const cell = known.map((key) => nameTerm(key, bindings)).join();
  return name === nameBy(bindingsOf(component, rule)) ? "" : ` given(${cell}) ${name}`;
}

/** A canonical form of a rule, comparable across handlers. */
interface RuleName {
  readonly effect: string;
  readonly conditions: readonly string[];
  /** The cells that must be present after the activation, because it writes them. */
  readonly facts: readonly string[];
}

export function nameRule(component: ComponentView, rule: GuardedEffect): RuleName {
  const bindings = bindingsOf(component, rule);
  const { monotone, exact, once, filters } = rule.control;
  const ofKey = filters.filter((filter) => isOfRule(component, rule, filter));
  const key = (once?.keys ?? []).map((term) => nameTerm(term, bindings));
  const certainWrites = component.writes.filter(
    ({ handler, update, guards }) =>
      handler === rule.handler && makesPresent(update) && impliedBy(guards, writtenGuards(rule)),
  );
  const conditions = [...monotone, ...exact, ...ofKey];
  const keySets = cellsOfRule(component, rule).map(({ keys }) => keys);
  if (once !== undefined) keySets.unshift(once.keys);
  const { effect } = rule;
  const terms = [
    ...termsOf({ ...effect, guard: [] }),
    ...conditions.flatMap(({ formula }) => termsIn(formula)),
    ...keySets.flat(),
  ];
  if (effect.kind === "send" && effect.destination.kind === "reply") terms.push({ kind: "sender" });
  const used = terms.flatMap(columnsIn);
  const fromCells = [...new Set(keySets.map((keys) => nameFromCell(component, rule, keys, used)))].sort();
  // The loops that the mark does not share decide how often the effect happens.
  const shared = (once?.mark ?? rule).effect.loops ?? [];
  const repeats = (effect.loops ?? [])
    .filter(({ variable }) => !shared.some((loop) => sameTerm(loop.variable, variable)))
    .map(({ variable }) => nameTerm(variable, bindings));
  return {
    effect: `${nameEffect(rule, bindings)} once(${key.join(",")}) for(${repeats.join(",")})${fromCells.join("")}`,
    conditions: conditions.map(({ formula, ofLoop }) => `${ofLoop ? "turn of " : ""}${nameFormula(formula, bindings)}`),
    facts: certainWrites.map((write) =>
      nameTerm({ kind: "read", cell: { ...write.effect.cell, aspect: "has" } }, bindings),
    ),
  };
}

function columnsIn(term: Term): readonly Term[] {
  return termsWithin(term).filter(({ kind }) => kind === "payload" || kind === "sender");
}

/**
 * Tests whether rules of two handlers are equivalent. A handler need not test for an entry that it has just written.
 */
function isSameRule(a: RuleName, b: RuleName): boolean {
  const covers = (required: RuleName, other: RuleName): boolean =>
    required.conditions.every((condition) => other.conditions.includes(condition) || other.facts.includes(condition));
  return a.effect === b.effect && covers(a, b) && covers(b, a);
}

function nameEffect({ effect }: EffectView, bindings: readonly TermSubstitution[]): string {
  const terms = termsOf({ ...effect, guard: [] }).map((term) => nameTerm(simplify(term), bindings));
  switch (effect.kind) {
    case "write":
      return `${effect.operation} ${effect.cell.field} ${terms.join(" ")}`;
    case "send": {
      const { destination } = effect;
      const field = "field" in destination ? destination.field : "";
      const to = destination.kind === "reply" ? nameTerm({ kind: "sender" }, bindings) : field;
      return `send ${effect.roles.join("|")}.${effect.message} ${to} ${terms.join(" ")}`;
    }
    case "append":
      return `append ${effect.journal} ${terms.join(" ")}`;
    case "timer":
      return `timer ${effect.timer} ${terms.join(" ")}`;
  }
}

/** Finds the first write that may make the rule's conditions true without its handler testing them. */
export function findUntestedWrite(
  component: ComponentView,
  rule: GuardedEffect,
  rules: readonly GuardedEffect[],
): { readonly cell: Cell; readonly write: ClassifiedWrite } | undefined {
  const name = nameRule(component, rule);
  const bindings = bindingsOf(component, rule);
  for (const cell of cellsOfRule(component, rule)) {
    const tested = nameTerm({ kind: "read", cell }, bindings);
    for (const write of component.writes) {
      if (!mayChange(component, write, cell)) continue;
      const isTested = rules.some(
        (other) =>
          other.handler === write.handler &&
          isEvaluatedAfter(component, other, tested, write) &&
          isSameRule(nameRule(component, other), name),
      );
      if (!isTested) return { cell, write };
    }
  }
  return undefined;
}

/**
 * Tests whether every activation that performs `write` then evaluates `rule` for the written keys. Omitting the test
 * for an entry that the activation itself writes is equivalent to testing afterwards. Testing before the write is not,
 * because only a later message would find the entry.
 */
function isEvaluatedAfter(
  component: ComponentView,
  rule: GuardedEffect,
  tested: string,
  write: ClassifiedWrite,
): boolean {
  const bindings = bindingsOf(component, rule);
  const others = rule.control.filters.filter((filter) => !isOfRule(component, rule, filter));
  if (!impliedBy(others, writtenGuards(write))) return false;
  const matching = cellsOfRule(component, rule).filter((cell) => nameTerm({ kind: "read", cell }, bindings) === tested);
  // A write in the rule's own loop comes too late for the earlier iterations, so it may concern only the current one.
  const isInLoop = write.effect.iterations?.some((loop) => rule.effect.iterations?.includes(loop) === true) === true;
  const ranging = isInLoop ? keysOf(component, rule).filter(isRanging) : [];
  const covers = ({ keys }: Cell): boolean =>
    ranging.every((rangingKey) => keys.some((key) => sameTerm(key, rangingKey))) &&
    isTestedAt(keys, write.effect.cell.keys, isInLoop ? () => false : isRanging);
  if (matching.length > 0)
    return matching.every((cell) => covers(cell) && write.handler.after(cell.observed ?? cell) > write.effect.id);
  // The write may complete the conditions for all keys that it does not determine, but the rule runs for only one of
  // them.
  return (
    keysOf(component, rule).every((key) => isDeterminedBy(rule.handler.handler, key, write.effect.cell.keys)) &&
    impliedBy(write.guards, writtenGuards(rule)) &&
    nameTerm({ kind: "read", cell: { ...write.effect.cell, aspect: "has" } }, bindings) === tested
  );
}

function keysOf(component: ComponentView, rule: GuardedEffect): readonly Term[] {
  return [...(rule.control.once?.keys ?? []), ...cellsOfRule(component, rule).flatMap((cell) => cell.keys)];
}

/** Tests whether a condition on the message has the same value in all activations with the rule's keys. */
function isOfRule(
  component: ComponentView,
  rule: GuardedEffect,
  filter: ControlDependence["filters"][number],
): boolean {
  const keys = keysOf(component, rule);
  return (
    !filter.readsState && termsIn(filter.formula).every((term) => isDeterminedBy(rule.handler.handler, term, keys))
  );
}

/** Finds a term in the rule's conditions or fire-once key that the keys of some tested cell do not determine. */
export function findUndetermined(
  component: ComponentView,
  rule: GuardedEffect,
): { readonly cell: Cell; readonly term: Term } | undefined {
  const { control, handler } = rule;
  const cells = cellsOfRule(component, rule);
  const parts = [
    ...cells.flatMap(({ keys }) => keys),
    ...(control.once?.keys ?? []),
    ...[...control.monotone, ...control.exact].flatMap(({ formula }) => termsIn(formula)).flatMap(valuesIn),
  ];
  for (const cell of cells) {
    for (const part of parts) {
      const term = findUndeterminedPart(handler.handler, part, cell.keys);
      if (term !== undefined) return { cell, term };
    }
  }
  return undefined;
}

/** Returns the leaves of a term, with each read replaced by its keys. */
function valuesIn(term: Term): readonly Term[] {
  if (term.kind === "read") return term.cell.keys;
  return term.kind === "pure" ? term.args.flatMap(valuesIn) : [term];
}

/**
 * Finds marks at one location that guard different effects. The first to be set suppresses the effects of the other.
 */
export function findConflictingMarks(
  component: ComponentView,
  rules: readonly GuardedEffect[],
): readonly { readonly mark: ClassifiedWrite; readonly other: ClassifiedWrite; readonly isBare: boolean }[] {
  const used = rules.flatMap(({ control }) => (control.once === undefined ? [] : [control.once.mark]));
  const isMarked = (write: ClassifiedWrite): boolean =>
    used.some((mark) =>
      sameLocation(locationOf(component.role, mark.effect.cell), locationOf(component.role, write.effect.cell)),
    );
  // An increment that guards nothing is refused as an untested write.
  const isCounting = (write: ClassifiedWrite): boolean =>
    write.update.kind === "count" && rules.some(({ control }) => control.once?.mark === write && !control.blocker);
  const marks = component.writes.filter(
    (write) => (makesPresent(write.update) && isMarked(write)) || isCounting(write),
  );
  const rulesOfMark = (mark: ClassifiedWrite): readonly RuleName[] =>
    rules
      .filter(({ effect, control }) =>
        // An increment has several spellings, which `findConflicts` compares.
        effect === mark.effect ? mark.update.kind !== "count" : control.once?.mark.effect === mark.effect,
      )
      .map((rule) => nameRule(component, rule));
  const agree = (a: ClassifiedWrite, b: ClassifiedWrite): boolean => {
    const [left, right] = [rulesOfMark(a), rulesOfMark(b)];
    // Marks that guard only their own insertion are plain additions.
    if (left.length === 1 && right.length === 1 && [a, b].every(({ update }) => update.kind === "element")) return true;
    const count = (name: RuleName, among: readonly RuleName[]): number =>
      among.filter((other) => isSameRule(name, other)).length;
    return (
      left.length === right.length && [...left, ...right].every((name) => count(name, left) === count(name, right))
    );
  };
  return marks.flatMap((mark, i) => {
    const here = locationOf(component.role, mark.effect.cell);
    const other = marks
      .slice(0, i)
      .find((earlier) => sameLocation(locationOf(component.role, earlier.effect.cell), here) && !agree(earlier, mark));
    if (other === undefined) return [];
    const guardsNothing = (write: ClassifiedWrite): boolean => rulesOfMark(write).length < 2;
    return [{ mark, other, isBare: guardsNothing(mark) || guardsNothing(other) }];
  });
}
