/**
 * Finds two messages that one link would keep in order in the original, and that a role's plan sends along different
 * paths. The model permits any order, so this only informs the author, and no proof depends on it.
 */
import type { Component } from "../../model/component.ts";
import type { SendEffect } from "../../model/effect.ts";
import { findColumn, type Handler, type Protocol, type Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { writtenKey, type Term } from "../../model/term.ts";
import { receiversOf } from "../../model/variants.ts";
import { leavesOf } from "../dependencies/equations.ts";
import { sentAs } from "../dependencies/inferDependencies.ts";
import { inferFootprint } from "../footprints/inferFootprints.ts";
import { areMutuallyExclusive } from "../footprints/mutualExclusion.ts";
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

const SENDER: Term = { kind: "sender" };

function findAmongInputs({ role, components, sendersOf }: PlannedRole): Reordering | undefined {
  // Within one component, the keys and the fences keep the order of all messages that share state.
  if (components.length === 1) return undefined;
  const inputs = role.handlers
    .filter(({ trigger }) => trigger.kind === "message")
    .map((handler) => ({ handler, name: handler.name, span: handler.nameSpan, hops: hopsTo(components, handler) }));
  const downstream = fieldsWrittenInOrder(role, components);
  for (const [earlier, later] of pairsOf(inputs)) {
    for (const { field, equalities } of conflictsOf(role, earlier.handler, later.handler)) {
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
function fieldsWrittenInOrder({ handlers }: Role, components: readonly Component[]): ReadonlySet<string | undefined> {
  const forwards = components.flatMap((one) => one.forwards).filter(({ channel }) => channel !== "repeatable");
  const effects = forwards.flatMap(
    (forward) =>
      handlers
        .find(({ name }) => name === forward.handler)
        ?.body?.effects.filter(({ id }) => forward.effects.includes(id)) ?? [],
  );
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
      // The state that a client, or the code after a reply, uses is unknown.
      const isStateKnown = !receiver.external && earlier.send !== undefined && later.send !== undefined;
      const found = isStateKnown ? forkOfConflict(planned, receiver, earlier, later) : forkInActivation(earlier, later);
      if (found !== undefined) return { earlier, later, sender: planned.role.name, receiver: receiver.name, ...found };
    }
  }
  return undefined;
}

/** Lists the sends of a handler to a role, and then the reply that may follow them. */
function outputsOf({ components, sendersOf }: PlannedRole, handler: Handler, receiver: string): readonly Output[] {
  const { body, trigger, nameSpan } = handler;
  const sends = (body?.effects ?? [])
    .filter((one) => one.kind === "send")
    .filter(({ roles }) => roles.includes(receiver));
  const replies = sends.length > 0 && "replies" in trigger && sendersOf(handler).includes(receiver);
  return [...sends, ...(replies ? [undefined] : [])].map((send) => ({
    handler,
    send,
    name: send?.message,
    span: send?.span ?? body?.sequence?.reply?.span ?? nameSpan,
    hops: hopsOfOutput(components, handler, send, receiver),
  }));
}

type Found = Pick<Reordering, "fork" | "field"> | undefined;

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
      meet(a, b, [...equalities, [addresseeOf(earlier), addresseeOf(later)]]),
    );
  if (forkGiven([]) === undefined) return undefined;
  const targetsOf = ({ handler, send }: Output): readonly Handler[] =>
    send === undefined ? [] : receiversOf(protocol, handler, { ...send, roles: [receiver.name] });
  const atSender = ({ send }: Output, key: Term | undefined): Term | undefined => send && key && sentAs(send, key);
  for (const one of targetsOf(earlier)) {
    for (const other of targetsOf(later)) {
      for (const { field, equalities } of conflictsOf(receiver, one, other)) {
        const fork = forkGiven(equalities.map(([a, b]) => [atSender(earlier, a), atSender(later, b)]));
        if (fork !== undefined) return { fork, field };
      }
    }
  }
  return undefined;
}

function addresseeOf({ send }: Output): Term | undefined {
  if (send?.destination.kind === "one") return send.destination.id;
  return send?.destination.kind === "reply" ? SENDER : undefined;
}

/** Yields the ways in which two activations may use one cell, with the keys that are then equal. */
function* conflictsOf(
  role: Role,
  first: Handler,
  second: Handler,
): Generator<{ field?: string; equalities: Equalities }> {
  const [one, other] = [inferFootprint(role, first), inferFootprint(role, second)];
  for (const a of one.accesses) {
    for (const b of other.accesses) {
      if (a.cell.field !== b.cell.field || (a.write ?? b.write) === undefined) continue;
      const equalities = a.cell.keys.map((key, i) => [key, b.cell.keys[i]] as const);
      if (!equalities.some(areDifferentNames)) yield { field: a.cell.field, equalities };
    }
  }
  if (one.opaque.length + other.opaque.length > 0) yield { equalities: [] };
}

function areDifferentNames(keys: Equalities[number]): boolean {
  const [a, b] = keys.map((key) => key && writtenKey(key));
  return a !== undefined && b !== undefined && a !== b;
}

/** Yields the pairs of different items first, because they make the clearer example. */
function* pairsOf<T>(items: readonly T[]): Generator<readonly [T, T]> {
  for (const [i, one] of items.entries()) for (const other of items.slice(i + 1)) yield [one, other];
  for (const one of items) yield [one, one];
}
