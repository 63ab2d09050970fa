/**
 * Finds two messages that one link would keep in order in the original, and that a role's plan sends along different
 * paths. The model permits any order, so this only informs the author, and no proof depends on it.
 */
import type { Component } from "../../model/component.ts";
import type { SendEffect } from "../../model/effect.ts";
import { findColumn, movedEffects, type Handler, type Protocol, type Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { sameTerm, type Term } from "../../model/term.ts";
import { leavesOf } from "../dependencies/equations.ts";
import { sentAs } from "../dependencies/inferDependencies.ts";
import { areMutuallyExclusive } from "../footprints/mutualExclusion.ts";
import {
  addresseeOf,
  conflictsOf,
  productOf,
  SENDER,
  sendsOf,
  targetsOf,
  transitiveConflictsOf,
  type Target,
} from "./conflicts.ts";
import { findFork, hopsOfOutput, hopsTo, meet, type Equalities, type Hop } from "./hops.ts";

export interface Message {
  /** Undefined for a reply. */
  readonly name: string | undefined;
  readonly span: Span;
}

export interface Reordering {
  readonly earlier: Message;
  readonly later: Message;
  readonly sender: string;
  readonly receiver: string;
  /** The state that both use, if it is known. */
  readonly field?: string | undefined;
  /** The role that observes the order, to which the receiver may pass it on. @defaultValue the receiver */
  readonly observer?: string;
  readonly fork: readonly [Hop | undefined, Hop | undefined];
}

export interface PlannedRole {
  readonly protocol: Protocol;
  readonly role: Role;
  readonly components: readonly Component[];
  readonly sendersOf: (handler: Handler) => readonly string[];
}

export function findReordering(planned: PlannedRole): Reordering | undefined {
  return findAmongInputs(planned) ?? findAmongOutputs(planned);
}

function findAmongInputs({ role, components, sendersOf }: PlannedRole): Reordering | undefined {
  // Within one component, the keys and the fences keep the order of all messages that share state.
  if (components.length === 1) return undefined;
  const inputs = role.handlers
    .filter(({ trigger }) => trigger.kind === "message")
    .map((handler) => ({ handler, name: handler.name, span: handler.nameSpan, hops: hopsTo(components, handler) }));
  const downstream = fieldsWrittenInOrder(role, components);
  for (const [earlier, later] of pairsOf(inputs)) {
    for (const { field, equalities } of conflictsOf(role, earlier, later)) {
      const isOwner = ({ component }: Hop): boolean => component.ahead === undefined && !downstream.has(field);
      const fork = findFork(
        earlier.hops,
        later.hops,
        (a, b) => isOwner(a) || meet(a, b, [...equalities, [SENDER, SENDER]]),
      );
      if (fork === undefined) continue;
      const sender = sendersOf(earlier.handler).find((one) => sendersOf(later.handler).includes(one));
      if (sender === undefined) break;
      return { earlier, later, sender, receiver: role.name, field, fork };
    }
  }
  return undefined;
}

/** Lists the fields that forwards write, except repeatable ones, whose rule has proved that they commute. */
function fieldsWrittenInOrder(role: Role, components: readonly Component[]): ReadonlySet<string | undefined> {
  const forwards = components.flatMap((one) => one.forwards).filter(({ channel }) => channel !== "repeatable");
  const effects = forwards.flatMap((forward) => movedEffects(role, forward));
  return new Set(effects.flatMap((effect) => (effect.kind === "write" ? effect.cell.field : [])));
}

interface Output extends Message {
  readonly handler: Handler;
  readonly send: SendEffect | undefined;
  readonly hops: readonly Hop[];
}

function findAmongOutputs(planned: PlannedRole): Reordering | undefined {
  for (const receiver of planned.protocol.roles) {
    const outputs = planned.role.handlers.flatMap((handler) => outputsOf(planned, handler, receiver.name));
    for (const [earlier, later] of pairsOf(outputs)) {
      // The state of a client is unknown, and the code after a reply may answer one.
      const mayReachClient = receiver.external || later.send === undefined;
      const found =
        (mayReachClient ? forkInActivation(earlier, later) : undefined) ??
        (receiver.external ? undefined : forkOfConflict(planned, receiver, earlier, later));
      if (found !== undefined) return { earlier, later, sender: planned.role.name, receiver: receiver.name, ...found };
    }
  }
  return undefined;
}

/** Lists the sends of a handler to a role, and then the reply that may follow them. */
function outputsOf({ components, sendersOf }: PlannedRole, handler: Handler, receiver: string): readonly Output[] {
  const { body, trigger, nameSpan } = handler;
  const sends = sendsOf({ handler }).filter(({ roles }) => roles.includes(receiver));
  const replies = "replies" in trigger && sendersOf(handler).includes(receiver);
  return [...sends, ...(replies ? [undefined] : [])].map((send) => ({
    handler,
    send,
    name: send?.message,
    span: send?.span ?? body?.sequence?.reply?.span ?? nameSpan,
    hops: hopsOfOutput(components, handler, send, receiver),
  }));
}

type Found = Pick<Reordering, "fork" | "field" | "observer"> | undefined;

function forkInActivation(earlier: Output, later: Output): Found {
  const { handler } = earlier;
  const isRepeated = [earlier, later].every(({ send }) => (send?.iterations?.length ?? 0) > 0);
  if (handler !== later.handler || (!isRepeated && (earlier === later || excludes(earlier, later)))) return undefined;
  const isFixed = (leaf: Term): boolean => leaf.kind !== "payload" || findColumn(handler, leaf.path) !== undefined;
  const fork = findFork(earlier.hops, later.hops, (a, b) => {
    // A merged message is complete only after all that the partitions have sent before it.
    if (b.at === "sealed" && !isRepeated) return true;
    if (a.at === "any" && a.forward === b.forward)
      return a.forward === undefined || !isRepeated || a.forward.handOff !== undefined;
    // The key of a forward may be a value that differs between the iterations of a loop.
    const leaves =
      typeof a.at === "string" ? [] : a.at.flatMap(leavesOf).filter((leaf) => !isRepeated || isFixed(leaf));
    return meet(
      a,
      b,
      leaves.map((leaf) => [leaf, leaf]),
    );
  });
  return fork && { fork };
}

function excludes({ handler: { body }, send }: Output, other: Output): boolean {
  const hasReliableGuards = (body?.sequence ?? body)?.inexact.length === 0;
  return hasReliableGuards && areMutuallyExclusive(send?.guard ?? [], other.send?.guard ?? []);
}

function forkOfConflict({ protocol }: PlannedRole, receiver: Role, earlier: Output, later: Output): Found {
  const forkGiven = (equalities: Equalities): Reordering["fork"] | undefined =>
    findFork(earlier.hops, later.hops, (a, b) =>
      meet(a, b, [...equalities, [addresseeOf(earlier.send), addresseeOf(later.send)]]),
    );
  if (forkGiven([]) === undefined) return undefined;
  const startedBy = ({ handler, send }: Output): readonly Target[] => targetsOf(protocol, handler, send, receiver);
  for (const [one, other] of productOf(startedBy(earlier), startedBy(later))) {
    for (const { role, field, equalities } of transitiveConflictsOf(protocol, receiver, [one, other])) {
      const fork = role.external
        ? forkInActivation(earlier, later)?.fork
        : forkGiven(equalities.map(([a, b]) => [a && atSender(earlier, one, a), b && atSender(later, other, b)]));
      if (fork !== undefined) return { fork, field, observer: role.name };
    }
  }
  return undefined;
}

/** Translates a key of the target. For a reply, that is the part of the routing key which the request set to it. */
function atSender({ send, hops }: Output, { request }: Target, key: Term): Term | undefined {
  if (send !== undefined) return sentAs(send, key);
  const parts = hops.flatMap(({ at }) => (typeof at === "string" ? [] : [...at, ...at.flatMap(leavesOf)]));
  return parts.find((part) => {
    const sent = request && sentAs(request, part);
    return sent !== undefined && sameTerm(sent, key);
  });
}

/** Yields the pairs of different items first, because they make the clearer example. */
function* pairsOf<T>(items: readonly T[]): Generator<readonly [T, T]> {
  for (const [i, one] of items.entries()) for (const other of items.slice(i + 1)) yield [one, other];
  for (const one of items) yield [one, one];
}
