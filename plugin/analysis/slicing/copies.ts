/**
 * Finds the moved code that could tell a forwarded object from the original. A copy is taken when the forward is sent,
 * arrives frozen, and shares no object with another copy.
 *
 * If `users` moves, and some handler changes its entries, this is accepted, because the stored object is made
 * downstream:
 *
 *     @On() add(m: { id: string }) {
 *       const age = ++this.epoch;
 *       this.users.set(m.id, { name: m.id, age });
 *     }
 *
 * Refused, because the downstream component would store a frozen copy of `user`:
 *
 *     @On() add(m: { id: string }) {
 *       const user = { name: m.id, age: ++this.epoch };
 *       this.rows.set(user.name, user.age);
 *       this.users.set(m.id, user);
 *     }
 */
import type { Effect, LocalUse, Operand, Region, WriteEffect } from "../../model/effect.ts";
import type { Role } from "../../model/protocol.ts";
import { contains, type Span } from "../../model/span.ts";
import { shapeAt } from "../monotonicity/terms/locations.ts";
import type { SliceBlocker, SliceContext } from "./slice.ts";
import { carriedValues } from "./captures.ts";
import { exactlyUntilThrow } from "../../model/exact.ts";

/** Tests whether serialization may duplicate an object that these values share. */
export function mayLoseAliasing(uses: readonly LocalUse[], operands: readonly Operand[]): boolean {
  const objects = [...uses.flatMap(carriedValues), ...operands.map(({ value }) => value)].filter(
    ({ primitive }) => !primitive,
  );
  // A single received object contains no aliases, because it was decoded from bytes. An object that the handler created
  // or read from state may refer to the same nested object twice.
  return objects.length > 1 || objects.some(({ received }) => !received);
}

/**
 * Finds a statement in `region` that may store or mutate a captured or hoisted object. Objects from the payload are
 * exempt if no code changes them.
 */
export function findMisusedCopy(
  context: SliceContext,
  region: Region,
  uses: readonly LocalUse[],
  hoisted: readonly Operand[],
): SliceBlocker | undefined {
  const reached = new Set(uses.filter(carriesMutable).map(({ name }) => name));
  const objects = hoisted.filter(({ value }) => !value.primitive && !value.received).map(({ span }) => span);
  if (reached.size + objects.length === 0) return undefined;
  const operandIn = ({ span }: SimpleStatement): Span | undefined => objects.find((object) => contains(span, object));
  const mentions = (step: SimpleStatement): string | undefined => {
    const operand = operandIn(step);
    const name = step.uses.find(
      (use) => reached.has(use.name) && carriedValues(use).some((value) => !value.primitive),
    )?.name;
    return name ?? (operand === undefined ? undefined : context.quote(operand));
  };
  const steps = stepsOf(region);
  // A variable of the region may obtain a copy through an older alias, in a statement that does not name the variable.
  const isCopy = (creation: readonly Span[]): boolean =>
    !creation.some((site) => contains(region.span, site)) ||
    creation.some((site) => objects.some((operand) => contains(operand, site)));
  const outer = new Set(region.uses.flatMap(({ occurrences }) => occurrences.map(({ start }) => start)));
  for (const { name, occurrences, creations = [] } of steps.flatMap((step) => step.uses))
    if (creations.some(isCopy) && !occurrences.some(({ start }) => outer.has(start))) reached.add(name);
  // Iterate to a fixed point: in a loop, an earlier statement may use a name that a later one assigns.
  for (let known = -1; known < reached.size;) {
    known = reached.size;
    for (const step of steps.filter((candidate) => mentions(candidate) !== undefined)) {
      for (const name of step.names) if (usesOf(region, name).some(({ value }) => !value.primitive)) reached.add(name);
      for (const name of step.changes) if (usesOf(region, name).some(({ value }) => !value.flat)) reached.add(name);
    }
  }
  // The term of an entry of the state is a read, so a record term then describes an object that the region creates.
  const onlyEntries =
    uses.filter(carriesMutable).every(({ term }) => term?.kind === "read") &&
    hoisted.every(({ value }) => value.primitive || value.cell !== undefined);
  for (const effect of context.body.effects) {
    const step = steps.find(({ effects }) => effects.includes(effect.id));
    if (effect.kind !== "write" || step === undefined || !mayStoreObject(context.role, effect)) continue;
    if (hoisted.some(({ effects }) => effects?.includes(effect.id) === true)) continue;
    const sources = [...uses.flatMap(carriedValues), ...hoisted.map(({ value }) => value)].flatMap(
      ({ state = [] }) => state,
    );
    if (sources.length === 0 && isNeverChanged(context.role, effect)) continue;
    if (onlyEntries && isLiteralOfPrimitives(context.role, effect)) continue;
    if (!mayReach(region, effect.id, objects)) continue;
    const name = mentions(step);
    if (name !== undefined) return { kind: "stored-copy", name, effect };
  }
  for (const step of steps) {
    const span = step.mutations.find((mutation) => !hoisted.some((operand) => contains(operand.span, mutation)));
    if (span === undefined) continue;
    // A step that calls a function may mutate the object under the name of a parameter.
    const isChanged = step.changes.some((name) => reached.has(name)) || operandIn(step) !== undefined;
    if (isChanged) return { kind: "changed-copy", span };
  }
  return undefined;
}

/**
 * Tests whether an object from outside can reach an effect. It cannot if some statement around the effect, possibly in
 * a helper, gets nothing but primitives from its surroundings. Where `this` is not the node, it may be such an object
 * itself.
 */
function mayReach(region: Region, effect: number, hoisted: readonly Span[]): boolean {
  const getsPrimitives =
    region.position?.isPinned === false &&
    region.uses.flatMap(carriedValues).every(({ primitive }) => primitive) &&
    !hoisted.some((span) => contains(region.span, span));
  const inner = region.children.filter(({ effects }) => effects.includes(effect));
  return !getsPrimitives && (inner.length === 0 || inner.some((child) => mayReach(child, effect, hoisted)));
}

/**
 * Tests whether a frozen copy at a cell is as good as the object that the handler made: no handler writes inside it or
 * compares objects by identity. In exact code, an object that is changed has one path, so no write elsewhere can reach
 * it.
 */
function isNeverChanged(role: Role, { operation, cell }: WriteEffect): boolean {
  const { field, keys } = cell;
  // An element of a list has no stable key, so its later uses are not relied on.
  if (operation === "append") return false;
  // Every change of a record names a property. A collection can also change as a whole.
  if (shapeAt(role, { field, keys })?.kind !== "record") return false;
  // An exception only omits writes.
  if ("why" in exactlyUntilThrow(role)) return false;
  const writesInside = (effect: Effect): boolean =>
    effect.kind === "write" && effect.cell.field === field && effect.cell.keys.length > keys.length;
  return role.handlers.every(({ body }) => body?.root.comparisons.length === 0 && !body.effects.some(writesInside));
}

function isLiteralOfPrimitives(role: Role, { cell, value }: WriteEffect): boolean {
  const shape = shapeAt(role, cell);
  const isLiteral = value?.kind === "record" && value.spreads.length === 0;
  if (!isLiteral || shape?.kind !== "record") return false;
  return Object.values(shape.fields).every((property) => property.kind === "scalar" && property.gives !== undefined);
}

function carriesMutable(use: LocalUse): boolean {
  return carriedValues(use).some(({ primitive, received }) => !primitive && !received);
}

/** A simple statement with the functions that it calls, or the header of a compound statement. */
interface SimpleStatement extends Pick<Region, "span" | "uses" | "effects" | "changes" | "mutations"> {
  /** The names that the step declares or assigns. */
  readonly names: readonly string[];
}

function stepsOf(region: Region): readonly SimpleStatement[] {
  const statements = region.children.filter(({ position }) => region.kind === "block" || position?.isNested === true);
  const own = <T>(all: (statement: Region) => readonly T[]): readonly T[] => {
    const theirs = new Set(statements.flatMap(all));
    return all(region).filter((item) => !theirs.has(item));
  };
  const isOwn = (span: Span): boolean => !statements.some((statement) => contains(statement.span, span));
  const mutations = region.mutations.filter(isOwn);
  const head = {
    span: region.span,
    uses: region.uses.filter(({ occurrences }) => occurrences.some(isOwn)),
    effects: own(({ effects }) => effects),
    names: [...region.declares, ...region.assigns, ...own(namesIn)],
    changes: mutations.length > 0 ? changesIn(region) : own(changesIn),
    mutations,
  };
  return [head, ...statements.flatMap(stepsOf)];
}

function namesIn({ declares, assigns, children }: Region): readonly string[] {
  return [...declares, ...assigns, ...children.flatMap(namesIn)];
}

function changesIn({ changes, children }: Region): readonly string[] {
  return [...changes, ...children.flatMap(changesIn)];
}

function usesOf(region: Region, name: string): readonly LocalUse[] {
  return [
    ...region.uses.filter((use) => use.name === name),
    ...region.children.flatMap((child) => usesOf(child, name)),
  ];
}

function mayStoreObject(role: Role, { cell, value }: WriteEffect): boolean {
  return value !== undefined && shapeAt(role, cell)?.kind !== "scalar";
}
