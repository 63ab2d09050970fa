/**
 * Replaces two kinds of reads by terms without state, so that the rest of the analysis needs no case for them.
 *
 * - **A settled entry** is write-once: every write stores the same function of its key, and nothing changes it
 *   afterwards. In an effect that happens only if the entry is present, its contents are that function of the key. The
 *   presence test remains.
 * - **A loop over a set or map** runs its body for each member. If nothing passes between the iterations, an effect in
 *   it is a rule with one more key, which holds for all members at once. The loop becomes a presence test of that key.
 */
import type { Access, Condition, Effect } from "../../../model/effect.ts";
import { loopOf } from "../../../model/comprehension.ts";
import type { Exact } from "../../../model/exact.ts";
import { isOneOf } from "../../../model/operator.ts";
import type { Handler, Role } from "../../../model/protocol.ts";
import { mapSubterms, memoise, termsWithin, type Cell, type Term } from "../../../model/term.ts";
import { printCell } from "../../../model/printTerm.ts";
import { mapEffect } from "../../footprints/mapEffect.ts";
import { termsOf } from "../../footprints/inferFootprints.ts";
import type { ComponentView } from "../component.ts";
import { initialValuesAt } from "../terms/initialValues.ts";
import { isInside, isOptional, locationOf, sameLocation, shapeAt } from "../terms/locations.ts";
import { isSamePlace, isUndefined, readsState } from "../terms/normaliseTerms.ts";
import { membersTerm, settledTerm } from "../terms/ranges.ts";
import type { EffectView, HandlerView } from "../views.ts";

export function substituteReads(component: ComponentView): Exact<Role> {
  // Each substitution keeps the meaning of the effects, so the role stays exact.
  return {
    ...component.role,
    handlers: component.handlers.map((view) => substituteIn(component, view)),
  } as Exact<Role>;
}

function substituteIn(component: ComponentView, view: HandlerView): Handler {
  const { body } = view.handler;
  if (body === undefined) return view.handler;
  const reads: Access[] = [...body.reads];
  /** Records that a new cell is observed whenever an old one is. */
  const alias = (old: Cell, cell: Cell): Term => {
    reads.push(...body.reads.filter((read) => read.cell === old).map((read) => ({ ...read, cell })));
    return { kind: "read", cell };
  };
  // Effects of one loop share its condition, which is compared by identity.
  const memberships = new Map<Cell, Term>();
  const all = body.effects.flatMap(termsOf).flatMap((term) => termsWithin(term));
  const effects = view.effects.map((item): Effect => {
    const within = termsOf(item.effect).flatMap((term) => termsWithin(term));
    const loops = new Map(item.effect.guard.flatMap((one) => memberLoop(component, item.effect, one, all, within)));
    const settled = new Map(within.flatMap((one) => (one.kind === "read" ? settledBy(component, item, one.cell) : [])));
    if (loops.size + settled.size === 0) return item.effect;
    const value = memoise((term): Term => {
      const member = [...loops.values()].find(({ loop }) => term.kind === "element" && term.loop === loop);
      if (member !== undefined) return member;
      const mapped = mapSubterms(term, value);
      if (term.kind !== "read" || mapped.kind !== "read") return mapped;
      const { cell } = mapped;
      if (!settled.has(term.cell) || cell.keys.some(readsState)) return mapped === term ? term : alias(term.cell, cell);
      return settledTerm(
        `${cell.aspect} of ${locationOf(component.role, cell).join("")}`,
        cell.keys,
        printCell(term.cell),
      );
    });
    const test = (term: Term): Term => {
      if (term.kind !== "read") return keepsTests(term) ? mapSubterms(term, test) : value(term);
      const isEntry = settled.get(term.cell)?.entry.keys.length === term.cell.keys.length;
      const isOfValue = term.cell.aspect === "value" && component.monotoneState.meaning.mayHoldNothing(term.cell);
      if (!isEntry || isOfValue) return value(term);
      const mapped = mapSubterms(term, value);
      return mapped.kind === "read" && mapped !== term ? alias(term.cell, mapped.cell) : term;
    };
    const guard = item.effect.guard.map((condition): Condition => {
      const { term, negated, span, ofLoop } = condition;
      const member = loops.get(condition);
      if (member === undefined || term.kind !== "read") {
        const mapped = (ofLoop === true ? value : test)(term);
        return mapped === term ? condition : { ...condition, term: mapped };
      }
      const { field, keys } = term.cell;
      const membership =
        memberships.get(term.cell) ?? alias(term.cell, { field, keys: [...keys, member], aspect: "has" });
      memberships.set(term.cell, membership);
      return { term: membership, negated, span };
    });
    // A substitution may have removed the only test that implied the presence of an entry.
    const present = [...settled.values()].map(({ entry, observed, span }): Condition => {
      const cell: Cell = { field: entry.field, keys: entry.keys.map(value), aspect: "has" };
      return { term: alias(observed, cell), negated: false, span };
    });
    return { ...mapEffect(item.effect, value), guard: [...guard, ...present] };
  });
  return { ...view.handler, body: { ...body, effects, reads } };
}

/** Tests whether an operator may use its operands only to test that they are present. */
function keepsTests(term: Term): boolean {
  if (term.kind !== "pure") return false;
  const isEquality = isOneOf(term.op, ["===", "!==", "==", "!="]);
  return isEquality
    ? term.args.some(({ kind }) => kind === "literal")
    : isOneOf(term.op, ["!", "&&", "||", "??", "?:", "Boolean"]);
}

type Member = Extract<Term, { readonly kind: "element" }>;

/**
 * Pairs a loop over a set or map with its variable, unless the effect could reveal the order of the iterations.
 *
 * @param all The terms in the handler.
 * @param within The terms in the effect.
 */
function memberLoop(
  { role }: ComponentView,
  effect: Effect,
  condition: Condition,
  all: readonly Term[],
  within: readonly Term[],
): readonly (readonly [Condition, Member])[] {
  const { term, ofLoop, negated } = condition;
  if (ofLoop !== true || negated || term.kind !== "read" || term.cell.keys.some(readsState)) return [];
  const { cell } = term;
  const { kind } = shapeAt(role, cell) ?? {};
  const variables = all.filter(
    (one): one is Member => one.kind === "element" && one.of.kind === "read" && one.of.cell === cell,
  );
  const [variable] = variables;
  const isOnlyLoop =
    variables.every(({ loop }) => loop === variable?.loop) &&
    effect.guard.filter((one) => one.term.kind === "read" && one.term.cell === cell).length === 1;
  // An opaque term may depend on earlier iterations, as the condition after a `break` does. A journal records their
  // order.
  const isIndependent =
    (effect.kind === "write" || effect.kind === "send") &&
    within.every((one) => one.kind !== "opaque" && loopOf(one)?.loop !== variable?.loop);
  if (variable === undefined || (kind !== "set" && kind !== "map") || !isOnlyLoop || !isIndependent) return [];
  const of = membersTerm(locationOf(role, cell).join(""), cell.keys, printCell({ ...cell, aspect: "value" }));
  return [[condition, { ...variable, of }]];
}

/** The test that shows that a settled entry is present. */
interface Presence extends Pick<Condition, "span"> {
  readonly entry: Cell;
  readonly observed: Cell;
}

/** Pairs a cell in a settled entry with the guard that ensures that the entry was present when the cell was read. */
function settledBy(
  { role, writes }: ComponentView,
  { guards, handler, effect }: EffectView,
  cell: Cell,
): readonly (readonly [Cell, Presence])[] {
  if (effect.kind === "write" && effect.cell.field === cell.field) return [];
  const here = locationOf(role, cell);
  const around = writes.filter((write) => {
    const at = locationOf(role, write.effect.cell);
    return isInside(here, at) || isInside(at, here);
  });
  const depth = around[0]?.effect.cell.keys.length ?? Infinity;
  const location = here.slice(0, depth + 1);
  const isWrittenOnce = around.every(
    ({ update, effect: write }) =>
      (update.kind === "value" ? !update.replacesInitial : ["create", "nothing"].includes(update.kind)) &&
      sameLocation(locationOf(role, write.cell), location),
  );
  if (!isWrittenOnce || cell.keys.length < depth + Number(cell.aspect === "has")) return [];
  // A cell that starts without a value exists before its write, so only a test of a named property's value reveals that
  // write.
  const startsBlank = initialValuesAt(role, location).some(
    (one) =>
      isUndefined(one) || (one.kind === "opaque" && isOptional(role, { ...cell, keys: cell.keys.slice(0, depth) })),
  );
  const revealsWrite = (entry: Cell): boolean =>
    !startsBlank || (entry.aspect === "value" && locationOf(role, entry).at(-1) !== "*");
  return guards
    .flatMap(({ formula, span }): readonly (readonly [Cell, Presence])[] => {
      if (formula.kind !== "test" || formula.test.kind !== "present" || formula.test.negated) return [];
      const { cell: entry, observed = entry } = formula.test;
      const isWrittenBetween = around.some(
        (write) =>
          write.handler === handler &&
          handler.after(cell) <= write.effect.id &&
          write.effect.id < handler.after(observed),
      );
      const isEntry = isSamePlace(entry, { field: cell.field, keys: cell.keys.slice(0, depth) });
      return isEntry && !isWrittenBetween && revealsWrite(entry) ? [[cell, { entry, observed, span }]] : [];
    })
    .slice(0, 1);
}
