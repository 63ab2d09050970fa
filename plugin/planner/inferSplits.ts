/**
 * Enumerates the ways to build a requested component, in the order in which the rules try them. Shared state belongs
 * either to the new component, which then receives the effects on it as forwards, or to the remaining components, to
 * which those effects are returned.
 */
import { inferEffectFootprint, inferFootprint, stateFields } from "../analysis/footprints/inferFootprints.ts";
import { projectComponent, type PlacedSlice } from "../analysis/slicing/projectComponent.ts";
import { allAnswers } from "../analysis/slicing/sliceReplies.ts";
import type { Effect } from "../model/effect.ts";
import type { Handler, Protocol, Role } from "../model/protocol.ts";
import type { Span } from "../model/span.ts";
import type { DecouplingStep, MovedHandler, MovedFragment, OtherComponent } from "../rules/rule.ts";

/** The plan's request for a component, with its names resolved. */
export interface RequestedSplit {
  readonly component: string;
  readonly handlers: readonly MovedHandler[];
  /** Handlers that move whole because all their effects concern the named fields. */
  readonly taken: readonly MovedHandler[];
  readonly sends: readonly MovedFragment[];
  readonly fields: readonly { readonly name: string; readonly request: Span | undefined }[];
  readonly hold: Span | undefined;
  readonly others: readonly OtherComponent[];
  /** Slices that earlier steps moved out of the role's handlers. */
  readonly left: readonly PlacedSlice[];
}

export interface Candidate {
  readonly step: DecouplingStep;
  /** A handler that the plan does not name but that would lose all its effects, and the field that causes this. */
  readonly emptied:
    { readonly handler: string; readonly field: string; readonly request: Span | undefined } | undefined;
}

export interface Candidates {
  readonly all: readonly Candidate[];
  /** The candidate that the author most likely meant. Its refusal is reported if no candidate is proved. */
  readonly likely: Candidate;
}

export function inferSplits(protocol: Protocol, role: Role, move: RequestedSplit): Candidates {
  const whole = [...move.handlers, ...move.taken];
  const relayed = move.taken.length === 0 ? [] : [move.handlers];
  const all = [whole, ...relayed].flatMap((handlers) => candidatesWith(protocol, role, move, handlers));
  const plain: Candidate = { step: plainStep(protocol, role, move, whole), emptied: undefined };
  // A plan that names the fields of the new component leaves the shared ones behind on purpose.
  // A reply can lead to any direct input, so its state usually moves only behind the sequence.
  const sequenced = all.find(
    ({ step }) =>
      step.handlers.length === 0 &&
      step.hold === undefined &&
      step.fragments.some(({ effects }) => effects.length === 0),
  );
  const likely =
    sequenced ??
    all.find(({ step }) => step.returned.length === 0) ??
    (move.fields.length > 0 ? all[0] : undefined) ??
    plain;
  return { all: all.length === 0 ? [plain] : all, likely };
}

/** Returns the step that moves whole handlers, as if they shared no state. */
function plainStep(
  protocol: Protocol,
  role: Role,
  move: RequestedSplit,
  handlers: readonly MovedHandler[],
): DecouplingStep {
  const { component, sends, hold, others } = move;
  return {
    protocol,
    role,
    component,
    handlers,
    left: leftOf(move, handlers),
    fragments: sends,
    returned: [],
    owned: [],
    hold,
    others: without(others, handlers),
  };
}

function candidatesWith(
  protocol: Protocol,
  role: Role,
  move: RequestedSplit,
  handlers: readonly MovedHandler[],
): readonly Candidate[] {
  const names = handlers.map(({ handler }) => handler);
  const others = without(move.others, handlers);
  const staying = others.flatMap((other) => projectComponent(role, other).handlers);
  const moved = projectComponent(role, { handlers: names, left: move.left, forwarded: [] }).handlers;
  const shared = sharedFields(role, moved, staying);
  const exclusive = fieldsOf(role, moved).filter((field) => !fieldsOf(role, staying).includes(field));
  const named = move.fields.map(({ name }) => name);
  const context = { protocol, role, move, handlers, others, moved, staying };
  const owning = withState(context, [...new Set([...named, ...shared, ...exclusive])], named);
  const found = owning === undefined ? [] : [owning];
  if (shared.length === 0 || named.some((field) => fieldsOf(role, staying).includes(field))) return found;
  const returning = withReturns(context, exclusive, shared);
  return returning === undefined ? found : [...found, returning];
}

interface SplitContext {
  readonly protocol: Protocol;
  readonly role: Role;
  readonly move: RequestedSplit;
  readonly handlers: readonly MovedHandler[];
  readonly others: readonly OtherComponent[];
  /** The moved and the remaining handlers, without the slices that earlier steps took. */
  readonly moved: readonly Handler[];
  readonly staying: readonly Handler[];
}

/**
 * Returns the candidate in which the new component owns the fields, or undefined if that empties every handler that
 * shares them.
 */
function withState(
  { protocol, role, move, handlers, others, staying }: SplitContext,
  owned: readonly string[],
  named: readonly string[],
): Candidate | undefined {
  const { component, sends, hold } = move;
  const left = leftOf(move, handlers);
  const fragments = staying.flatMap((handler) => {
    const effects = effectsAbout(handler, owned);
    const field = fieldOf(handler, effects, owned, named) ?? repliedField(handler, named);
    if (field === undefined) return [];
    const request = move.fields.find(({ name }) => name === field)?.request ?? handlers[0]?.request;
    return [{ handler, effects, field, request: request ?? move.fields[0]?.request }];
  });
  const isEmptied = ({ handler, effects, field }: (typeof fragments)[number]): boolean =>
    !named.includes(field) && effects.length === (handler.body?.effects.length ?? 0);
  const emptied = fragments.find(isEmptied);
  if (fragments.length > 0 && fragments.every(isEmptied)) return undefined;
  const sliced = new Set(
    fragments.flatMap(({ handler, effects }) => effects.map((id) => `${handler.name} ${String(id)}`)),
  );
  const rest = sends.flatMap((fragment): readonly MovedFragment[] => {
    const effects = fragment.effects.filter((id) => !sliced.has(`${fragment.handler} ${String(id)}`));
    return effects.length === 0 ? [] : [{ ...fragment, effects }];
  });
  const stateful = fragments.map(({ handler, effects, field, request }): MovedFragment => ({
    handler: handler.name,
    effects,
    field,
    request,
  }));
  return {
    step: {
      protocol,
      role,
      component,
      handlers,
      left,
      fragments: [...stateful, ...rest],
      returned: [],
      owned,
      hold,
      others,
    },
    emptied:
      emptied === undefined
        ? undefined
        : { handler: emptied.handler.name, field: emptied.field, request: emptied.request },
  };
}

/** Returns the candidate in which the shared fields stay behind, or undefined if that empties a moved handler. */
function withReturns(
  { protocol, role, move, handlers, others, moved }: SplitContext,
  owned: readonly string[],
  shared: readonly string[],
): Candidate | undefined {
  const { component, sends, hold } = move;
  const left = leftOf(move, handlers);
  const returned = handlers.flatMap(({ handler, request }) => {
    const found = moved.find(({ name }) => name === handler);
    const effects = found === undefined ? [] : effectsAbout(found, shared);
    const [field] = found === undefined ? [] : fieldsOf(role, [found]).filter((one) => shared.includes(one));
    return found === undefined || field === undefined
      ? []
      : [{ found, fragment: { handler, request, effects, field } }];
  });
  const isEmptied = returned.some(
    ({ found, fragment }) => fragment.effects.length === (found.body?.effects.length ?? 0),
  );
  if (isEmptied || returned.every(({ fragment }) => fragment.effects.length === 0)) return undefined;
  const back = returned.map(({ fragment }): MovedFragment => fragment).filter(({ effects }) => effects.length > 0);
  return {
    step: { protocol, role, component, handlers, left, fragments: sends, returned: back, owned, hold, others },
    emptied: undefined,
  };
}

function leftOf({ left }: RequestedSplit, handlers: readonly MovedHandler[]): readonly PlacedSlice[] {
  return left.filter((slice) => handlers.some(({ handler }) => handler === slice.handler));
}

function without(others: readonly OtherComponent[], handlers: readonly MovedHandler[]): readonly OtherComponent[] {
  const names = handlers.map(({ handler }) => handler);
  return others.map((other) => ({ ...other, handlers: other.handlers.filter((name) => !names.includes(name)) }));
}

/** Returns the fields that both sides use and at least one writes. */
function sharedFields(role: Role, moved: readonly Handler[], staying: readonly Handler[]): readonly string[] {
  const accesses = [...moved, ...staying].flatMap((handler) => inferFootprint(role, handler).accesses);
  const stayingFields = fieldsOf(role, staying);
  return fieldsOf(role, moved).filter(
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

function fieldsOf(role: Role, handlers: readonly Handler[]): readonly string[] {
  return [...new Set(handlers.flatMap((handler) => stateFields(inferFootprint(role, handler))))];
}
