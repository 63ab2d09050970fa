/** Summarizes what each component runs of each handler, in the terms in which a profile counts work. */
import { inferEffectFootprint, termsOf } from "../analysis/footprints/inferFootprints.ts";
import type { Component, Forward } from "../model/component.ts";
import { isInsideLoop, type Effect } from "../model/effect.ts";
import { isOfKind, qualifiedName } from "../model/operator.ts";
import { findHandler, type Handler, type Role } from "../model/protocol.ts";
import { contains } from "../model/span.ts";
import { termsWithin, type Term } from "../model/term.ts";

export interface HandlerFragment {
  readonly component: string;
  readonly handler: string;
  /** Undefined for the fragment that receives the handler's message. */
  readonly forward: Forward | undefined;
  /** True if a loop sends the forward, once for each effect. */
  readonly isRepeated: boolean;
  /** Maps `Role.message` to this fragment's share of the handler's send statements for it, from 0 to 1. */
  readonly sends: { readonly [message: string]: number };
  /** The fields that the effects write, and the fields that the effects read. */
  readonly writes: readonly string[];
  readonly reads: readonly string[];
  readonly setsTimers: boolean;
  /** True if the fragment writes a durable field or appends to a journal. */
  readonly logs: boolean;
  /**
   * This fragment's share of the functions of modules and libraries that the handler evaluates, from 0 to 1. They are
   * the likely place of any expensive computation. Undefined if the handler has none.
   */
  readonly functions: number | undefined;
}

export function describeFragments(role: Role, components: readonly Component[]): readonly HandlerFragment[] {
  const calls = components.flatMap(({ forwards }) => forwards.filter(({ callers }) => callers !== undefined));
  return components.flatMap(({ name, handlers }) =>
    // The calls of a stage begin in the component that makes them.
    [...handlers, ...calls.filter(({ from }) => from === name).map(({ handler }) => handler)].flatMap((handlerName) => {
      const handler = findHandler(role, handlerName);
      if (handler === undefined) return [];
      const all = handler.body?.effects ?? [];
      const moved = components.flatMap((component) =>
        component.forwards
          .filter((forward) => forward.handler === handlerName)
          .map((forward) => {
            const effects = all.filter(({ id }) => forward.effects.includes(id));
            return { component: component.name, forward, effects, functions: functionsIn(forward, effects) };
          }),
      );
      const functions = functionsOf(all.flatMap(termsOf));
      const entry = {
        component: name,
        forward: undefined,
        effects: all.filter((effect) => !moved.some(({ effects }) => effects.includes(effect))),
        functions: functions.filter((called) => !moved.some((other) => other.functions.includes(called))),
      };
      return [entry, ...moved].map((fragment): HandlerFragment => ({
        component: fragment.component,
        handler: handlerName,
        forward: fragment.forward,
        isRepeated: fragment.forward !== undefined && isInsideLoop(handler.body?.root, fragment.forward.region),
        ...summarize(role, handler, fragment.effects),
        functions: functions.length === 0 ? undefined : fragment.functions.length / functions.length,
      }));
    }),
  );
}

function summarize(role: Role, { body }: Handler, effects: readonly Effect[]) {
  const sent = (some: readonly Effect[]): readonly string[] =>
    some.flatMap((effect) => (effect.kind === "send" ? effect.roles.map((to) => `${to}.${effect.message}`) : []));
  const occurrences = (message: string, some: readonly Effect[]): number =>
    sent(some).filter((sentMessage) => sentMessage === message).length;
  const written = effects.flatMap((effect) => (effect.kind === "write" ? [effect.cell] : []));
  const writes = [...new Set(written.map(({ field }) => field))];
  return {
    sends: Object.fromEntries(
      sent(effects).map((message) => [
        message,
        occurrences(message, effects) / occurrences(message, body?.effects ?? []),
      ]),
    ),
    writes,
    reads: [...new Set(effects.flatMap((effect) => inferEffectFootprint(effect).reads.map(({ cell }) => cell.field)))],
    setsTimers: effects.some(({ kind }) => kind === "timer"),
    logs:
      effects.some(({ kind }) => kind === "append") ||
      role.fields.some(({ name, durable }) => durable && writes.includes(name)),
  };
}

/** Lists the functions that a forward's statements evaluate themselves, instead of receiving their results. */
function functionsIn({ region, live }: Forward, effects: readonly Effect[]): readonly string[] {
  const inside = effects.flatMap((effect) =>
    termsOf({ ...effect, guard: effect.guard.filter(({ span }) => contains(region, span)) }),
  );
  const received = functionsOf(live.flatMap(({ term }) => term ?? []));
  return functionsOf(inside).filter((name) => !received.includes(name));
}

/** Lists the qualified names of the modules' functions that some terms call. */
function functionsOf(terms: readonly Term[]): readonly string[] {
  const names = terms
    .flatMap((term) => termsWithin(term))
    .flatMap((term) =>
      term.kind === "pure" && term.args.length > 0 && isOfKind(term.op, "module") ? [qualifiedName(term.op)] : [],
    );
  return [...new Set(names)];
}
