/**
 * Enumerates the ways to build a requested component, in the order in which the rules try them. Shared state belongs
 * either to the new component, which then receives the effects on it as forwards, or to the remaining components, to
 * which those effects are returned.
 */
import { inferEffectFootprint, inferFootprint, usedFields } from "../analysis/footprints/inferFootprints.ts";
import { projectComponent, type PlacedSlice } from "../analysis/slicing/projectComponent.ts";
import { allAnswers } from "../analysis/slicing/sliceReplies.ts";
import type { Effect } from "../model/effect.ts";
import { effectsIn, type Handler, type Protocol, type Role } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import type { DecouplingStep, MovedHandler, MovedFragment, OtherComponent } from "../rules/rule.ts";
import type { ResolvedComponent } from "./resolveMoves.ts";

/** The plan's request for a component, with its names resolved. */
export interface RequestedSplit extends Omit<ResolvedComponent, "request"> {
  readonly component: string;
  readonly hold: Span | undefined;
  readonly others: readonly OtherComponent[];
  /** Slices that earlier steps moved out of the role's handlers. */
  readonly left: readonly PlacedSlice[];
}

export interface SplitCandidates {
  readonly all: readonly DecouplingStep[];
  /** The candidate that the author most likely meant. Its refusal is reported if no candidate is proved. */
  readonly likely: DecouplingStep;
  /** The move of whole handlers, if `likely` divides them although the plan does not suggest that. */
  readonly undivided?: DecouplingStep;
}

export function inferSplits(protocol: Protocol, role: Role, move: RequestedSplit): SplitCandidates {
  const whole = [...move.handlers, ...move.taken];
  const relayed = move.taken.length === 0 ? [] : [move.handlers];
  const stepWith = (handlers: readonly MovedHandler[]): DecouplingStep => plainStep(protocol, role, move, handlers);
  const all = [whole, ...relayed].flatMap((handlers) => candidatesOf(stepWith(handlers), move.fields));
  const plain = stepWith(whole);
  // A plan that names the fields of the new component leaves the shared ones behind on purpose.
  // A reply can lead to any direct input, so its state usually moves only behind the sequence.
  const sequenced = all.find(
    (step) =>
      step.handlers.length === 0 &&
      step.hold === undefined &&
      step.fragments.some(({ effects }) => effects.length === 0),
  );
  const intended = sequenced ?? all.find((step) => step.returned.length === 0);
  const isGuessed = intended === undefined && move.fields.length === 0;
  return {
    all: all.length === 0 ? [plain] : all,
    likely: intended ?? all[0] ?? plain,
    ...(isGuessed && { undivided: plain }),
  };
}

/** Returns the step that moves whole handlers, as if they shared no state. */
function plainStep(
  protocol: Protocol,
  role: Role,
  move: RequestedSplit,
  handlers: readonly MovedHandler[],
): DecouplingStep {
  const { component, sends, hold } = move;
  const isMoved = (name: string): boolean => handlers.some(({ handler }) => handler === name);
  const left = move.left.filter(({ handler }) => isMoved(handler));
  const others = move.others.map((other) => ({ ...other, handlers: other.handlers.filter((name) => !isMoved(name)) }));
  return { protocol, role, component, handlers, left, fragments: sends, returned: [], owned: [], hold, others };
}

function candidatesOf(plain: DecouplingStep, fields: RequestedSplit["fields"]): readonly DecouplingStep[] {
  const { role, handlers, left, others } = plain;
  const names = handlers.map(({ handler }) => handler);
  const staying = others.flatMap((other) => projectComponent(role, other).handlers);
  const moved = projectComponent(role, { handlers: names, left, forwarded: [] }).handlers;
  const shared = sharedFields(role, moved, staying);
  const exclusive = usedFields(role, moved).filter((field) => !usedFields(role, staying).includes(field));
  const named = fields.map(({ name }) => name);
  const owning = withState({ ...plain, owned: [...new Set([...named, ...shared, ...exclusive])] }, staying, fields);
  const found = owning === undefined ? [] : [owning];
  if (shared.length === 0 || named.some((field) => usedFields(role, staying).includes(field))) return found;
  const returning = withReturns({ ...plain, owned: exclusive }, moved, shared);
  return returning === undefined ? found : [...found, returning];
}

/**
 * Returns the candidate in which the new component owns the fields, or undefined if a field that the plan does not
 * name would take all effects of a handler, which could then only relay its messages.
 */
function withState(
  step: DecouplingStep,
  staying: readonly Handler[],
  fields: RequestedSplit["fields"],
): DecouplingStep | undefined {
  const { owned, handlers } = step;
  const named = fields.map(({ name }) => name);
  const stateful = staying.flatMap((handler) => {
    const effects = effectsAbout(handler, owned);
    const field = fieldOf(handler, effects, owned, named) ?? repliedField(handler, named);
    if (field === undefined) return [];
    const request = fields.find(({ name }) => name === field)?.request ?? handlers[0]?.request ?? fields[0]?.request;
    const isEmptied = !named.includes(field) && effects.length === effectsIn(handler).length;
    return [{ handler: handler.name, effects, field, request, isEmptied }];
  });
  if (stateful.some(({ isEmptied }) => isEmptied)) return undefined;
  const sends = step.fragments.flatMap((fragment) => {
    const sliced = stateful.flatMap(({ handler, effects }) => (handler === fragment.handler ? effects : []));
    const effects = fragment.effects.filter((id) => !sliced.includes(id));
    return effects.length === 0 ? [] : [{ ...fragment, effects }];
  });
  return { ...step, fragments: [...stateful, ...sends] };
}

/** Returns the candidate in which the shared fields stay behind, or undefined if that empties a moved handler. */
function withReturns(
  step: DecouplingStep,
  moved: readonly Handler[],
  shared: readonly string[],
): DecouplingStep | undefined {
  const returned: MovedFragment[] = [];
  for (const { handler, request } of step.handlers) {
    const code = moved.find(({ name }) => name === handler);
    const field = code && usedFields(step.role, [code]).find((used) => shared.includes(used));
    if (code === undefined || field === undefined) continue;
    const effects = effectsAbout(code, shared);
    if (effects.length === effectsIn(code).length) return undefined;
    if (effects.length > 0) returned.push({ handler, request, effects, field });
  }
  return returned.length === 0 ? undefined : { ...step, returned };
}

/** Returns the fields that both sides use and at least one writes. */
function sharedFields(role: Role, moved: readonly Handler[], staying: readonly Handler[]): readonly string[] {
  const accesses = [...moved, ...staying].flatMap((handler) => inferFootprint(role, handler).accesses);
  const stayingFields = usedFields(role, staying);
  return usedFields(role, moved).filter(
    (field) =>
      stayingFields.includes(field) && accesses.some(({ cell, write }) => cell.field === field && write !== undefined),
  );
}

/** Returns the writes to `fields`, and the sends, timers and appends that those fields guard or feed. */
function effectsAbout({ body }: Handler, fields: readonly string[]): readonly number[] {
  const isAbout = (effect: Effect): boolean => {
    if (effect.kind === "write") return fields.includes(effect.cell.field);
    const { reads, writes } = inferEffectFootprint(effect);
    return (
      (writes !== undefined && fields.includes(writes.field)) || reads.some(({ cell }) => fields.includes(cell.field))
    );
  };
  return (body?.effects ?? []).filter(isAbout).map(({ id }) => id);
}

/** Returns the owned field that causes `effects` to move, preferring one that the plan names. */
function fieldOf(
  { body }: Handler,
  effects: readonly number[],
  owned: readonly string[],
  named: readonly string[],
): string | undefined {
  const fields = (body?.effects ?? [])
    .filter(({ id }) => effects.includes(id))
    .flatMap((effect) => {
      const { reads, writes } = inferEffectFootprint(effect);
      return [...(writes === undefined ? [] : [writes.field]), ...reads.map(({ cell }) => cell.field)];
    })
    .filter((field) => owned.includes(field));
  return fields.find((field) => named.includes(field)) ?? fields[0];
}

/** Returns a field that a reply may depend on, although no effect does. */
function repliedField({ body }: Handler, fields: readonly string[]): string | undefined {
  if (body === undefined || (body.sequence?.reply === undefined && allAnswers(body.root).length === 0))
    return undefined;
  return fields.find((field) => body.reads.some(({ cell }) => cell.field === field));
}
