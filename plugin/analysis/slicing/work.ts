/**
 * Derives from a rewrite what each handler and forward of a component may do, according to its proof. The check of the
 * generated code compares each method with this.
 *
 * If `rows` moves out of this handler, the work of `put` is the increment and one forward. That of the forward is the
 * write to `rows`:
 *
 *     @On() put(m: { id: string }) { const n = ++this.epoch; this.rows.set(m.id, n); }
 */
import { writeOf } from "../footprints/inferFootprints.ts";
import { without } from "./sliceStatements.ts";
import type { Component, Forward, RewrittenRole } from "../../model/component.ts";
import { isStageCall, regionsIn, type Access, type Effect, type HandlerBody } from "../../model/effect.ts";
import { findHandler, type Role } from "../../model/protocol.ts";
import { contains } from "../../model/span.ts";

/** The part of one handler of the original role that runs in a method of a component. */
export interface HandlerWork {
  /** The name of the method. */
  readonly name: string;
  /** The handler of the original role. */
  readonly handler: string;
  readonly effects: readonly Effect[];
  /** The state fields and timers that it reads or writes. */
  readonly fields: ReadonlySet<string>;
  /** The fields that the whole handler logs or counts in. */
  readonly sinks: readonly string[];
  /** The forwards that it sends. */
  readonly forwards: readonly Forward[];
  /** False if the analysis does not know all that the handler does. */
  readonly isUnderstood: boolean;
}

export function workOf(role: Role, { components }: RewrittenRole, component: Component): readonly HandlerWork[] {
  const leaving = components.flatMap(({ forwards }) => forwards).filter(({ from }) => from === component.name);
  const pieces = [
    ...component.handlers.map((name) => ({ name, handler: name, slice: undefined })),
    ...component.forwards.map((slice) => ({ name: slice.name, handler: slice.handler, slice })),
  ];
  return pieces.flatMap(({ name, handler, slice }) => {
    const body = findHandler(role, handler)?.body;
    if (body === undefined) return [];
    const forwards = leaving.filter(
      (forward) => forward.handler === handler && (slice === undefined || contains(slice.region, forward.region)),
    );
    const effects = body.effects
      .filter(
        ({ id }) => (slice?.effects.includes(id) ?? true) && !forwards.some((forward) => forward.effects.includes(id)),
      )
      .filter((effect) => !isStageCall(effect));
    const stages = leaving.filter(({ callers }) => callers?.includes(handler));
    const reads = without(
      slice === undefined ? body.root.reads : readsOf(body, slice),
      forwards.flatMap((forward) => readsOf(body, forward)),
    );
    const fields = fieldsOf(effects, reads);
    const { sinks = [] } = body;
    return [
      {
        name,
        handler,
        effects,
        fields,
        sinks,
        forwards: [...forwards, ...stages],
        isUnderstood: body.opaque.length === 0,
      },
    ];
  });
}

/** Lists the reads that the receiver of a forward performs. */
function readsOf({ root }: HandlerBody, { region, hoisted, handOff, yields }: Forward): readonly Access[] {
  if (handOff !== undefined) return [];
  return without(
    [...regionsIn(root, region), ...(yields?.kind === "later" ? [yields.answer] : [])].flatMap(({ reads }) => reads),
    hoisted.flatMap(({ operand }) => operand.reads),
  );
}

export function fieldsOf(effects: readonly Effect[], reads: readonly Access[]): ReadonlySet<string> {
  const written = effects.flatMap((effect) => writeOf(effect)?.cell ?? []);
  return new Set([...written, ...reads.map(({ cell }) => cell)].map(({ field }) => field));
}
