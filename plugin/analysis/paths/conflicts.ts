/** Finds where the order of two activations of one node can be observed. */
import type { SendEffect } from "../../model/effect.ts";
import type { Handler, Protocol, Role } from "../../model/protocol.ts";
import { isSameSpan } from "../../model/span.ts";
import { mayOverlap, type Term } from "../../model/term.ts";
import { receiversOf } from "../../model/variants.ts";
import { sentAs } from "../dependencies/inferDependencies.ts";
import { inferFootprint, type StateAccess } from "../footprints/inferFootprints.ts";
import type { Equalities } from "./hops.ts";

/** The code that a message starts: a whole handler or, for a reply, the part after its request. */
export interface Target {
  readonly handler: Handler;
  readonly request?: SendEffect;
}

interface Conflict {
  /** The role that observes the order. */
  readonly role: Role;
  readonly field?: string;
  readonly equalities: Equalities;
}

export const SENDER: Term = { kind: "sender" };

/** Yields the ways in which two activations may use one cell, with the keys that are then equal. */
export function* conflictsOf(role: Role, first: Target, second: Target): Generator<Conflict> {
  const others = accessesOf(role, second);
  for (const a of accessesOf(role, first)) {
    for (const b of others) {
      if (!mayOverlap(a.cell, b.cell) || (a.write ?? b.write) === undefined) continue;
      const equalities = a.cell.keys.map((key, i) => [key, b.cell.keys[i]] as const);
      yield { role, field: a.cell.field, equalities };
    }
  }
  if ([first, second].some(({ handler }) => inferFootprint(role, handler).opaque.length > 0))
    yield { role, equalities: [] };
}

/**
 * Also follows the sends of both activations to a common role, because a stateless router passes their order on. Each
 * pair of sends is followed once, which ends cycles.
 */
export function* transitiveConflictsOf(
  protocol: Protocol,
  role: Role,
  [first, second]: readonly [Target, Target],
  followed = new Map<SendEffect, Set<SendEffect>>(),
): Generator<Conflict> {
  yield* conflictsOf(role, first, second);
  for (const [a, b] of productOf(sendsOf(first), sendsOf(second))) {
    const partners = followed.get(a) ?? new Set();
    if (partners.has(b)) continue;
    followed.set(a, partners.add(b));
    for (const next of protocol.roles.filter(({ name }) => a.roles.includes(name) && b.roles.includes(name))) {
      if (next.external) {
        yield { role: next, equalities: [] };
        continue;
      }
      const pairs = productOf(
        targetsOf(protocol, first.handler, a, next),
        targetsOf(protocol, second.handler, b, next),
      );
      for (const pair of pairs) {
        for (const conflict of transitiveConflictsOf(protocol, next, pair, followed)) {
          const keys = conflict.equalities.map(([x, y]) => [x && sentAs(a, x), y && sentAs(b, y)] as const);
          yield { ...conflict, equalities: [...keys, [addresseeOf(a), addresseeOf(b)]] };
        }
      }
    }
  }
}

/** Lists the code of a receiver that a handler's send or, without one, its reply may start. */
export function targetsOf(
  protocol: Protocol,
  sender: Handler,
  send: SendEffect | undefined,
  receiver: Role,
): readonly Target[] {
  if (send !== undefined)
    return receiversOf(protocol, sender, { ...send, roles: [receiver.name] }).map((handler) => ({ handler }));
  return receiver.handlers.flatMap((handler) =>
    sendsOf({ handler })
      .filter((request) => receiversOf(protocol, handler, request).includes(sender))
      .map((request) => ({ handler, request })),
  );
}

export function addresseeOf(send: SendEffect | undefined): Term | undefined {
  if (send === undefined || send.destination.kind === "reply") return SENDER;
  return send.destination.kind === "one" ? send.destination.id : undefined;
}

export function sendsOf(target: Target): readonly SendEffect[] {
  const effects = target.handler.body?.effects ?? [];
  return effects.slice(firstEffectOf(target)).filter((one) => one.kind === "send");
}

/** In a loop, the code before a request also follows a reply. */
function firstEffectOf({ request }: Target): number {
  return request === undefined || (request.iterations?.length ?? 0) > 0 ? 0 : request.id + 1;
}

function accessesOf(role: Role, target: Target): readonly StateAccess[] {
  const { accesses } = inferFootprint(role, target.handler);
  const start = firstEffectOf(target);
  if (start === 0) return accesses;
  const { effects = [], reads = [] } = target.handler.body ?? {};
  const remaining = [...effects.slice(start), ...reads.filter(({ after = start }) => after >= start)];
  return accesses.filter(({ span }) => remaining.some((one) => isSameSpan(one.span, span)));
}

export function productOf<T>(ones: readonly T[], others: readonly T[]): readonly (readonly [T, T])[] {
  return ones.flatMap((one) => others.map((other) => [one, other] as const));
}
