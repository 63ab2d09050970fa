/**
 * Lists the messages that pass between roles, and decides which of them have an order that a plan must keep.
 *
 * Ordered, because the original delivers the one-way messages of a client in sequence, and `log` can tell:
 *
 *     @On() put(m: { key: string; text: string }) { this.rows.set(m.key, m.text); this.log.noted({ text: m.text }); }
 *
 * Not ordered, because a client's requests that are in flight together have no order, and neither have their replies:
 *
 *     @Ask() put(m: { key: string; text: string }) { this.rows.set(m.key, m.text); return m.text; }
 */
import type { SendEffect } from "../../model/effect.ts";
import {
  type Handler,
  type Protocol,
  type Role,
  activeRoles,
  externalOption,
  findRole,
  isAsked,
  isFifo,
  sendsIn,
} from "../../model/protocol.ts";
import { memoise, type Term } from "../../model/term.ts";
import type { MessageType } from "../../model/unorderedMessages.ts";
import { receiversOf } from "../../model/variants.ts";
import { sentAs } from "../dependencies/inferDependencies.ts";
import { inferFootprint } from "../footprints/inferFootprints.ts";
import { isOwnKey } from "../replication/entryLists.ts";
import { isInEveryEntry } from "../replication/totalOrder.ts";

/** The code that a message starts: a whole handler or, for a reply, the part after its request. */
export interface ReceivingCode {
  readonly handler: Handler;
  readonly request?: SendEffect;
}

/** A message that a handler may send to a role. */
export type OutgoingMessage = { readonly handler: Handler; readonly receiver: Role } & (
  | { readonly kind: "send"; readonly send: SendEffect }
  | { readonly kind: "reply" }
  /** Opaque code may send anything. */
  | { readonly kind: "opaque" }
);

/**
 * - `one-way`: a link of the original keeps it in order with all other messages.
 * - `follows`: a request, or its reply, that passes on the order of one-way messages. In
 *   `@On() async put(m) { await this.auth.check(m); this.values.set(m.key, m.value); }`, two `put`s take effect in the
 *   order of the replies.
 * - `sequenced`: a request from a handler with state, at its receiver and wherever that passes it on. That state has
 *   put its activations in sequence, as in
 *   `@Ask() async put(m) { this.rows.set(m.key, m.value); await this.replica.copy(m); }`, and the link keeps it.
 * - `none`: any other request or reply. Those that are in flight together have no order.
 */
export type Ordering = "one-way" | "follows" | "sequenced" | "none";

export function isReplyToClient({ kind, receiver }: OutgoingMessage): boolean {
  return kind === "reply" && receiver.external;
}

export function haveOrder(first: Ordering, second: Ordering): boolean {
  const hasOneWay = first === "one-way" || second === "one-way";
  const areOrderedRequests = first !== "none" && second !== "none";
  return hasOneWay || areOrderedRequests;
}

export function orderingOfTarget(protocol: Protocol, { handler, request }: ReceivingCode): Ordering {
  if (request === undefined && isOneWay(handler)) return "one-way";
  if (orderedHandlers(protocol).has(handler)) return "follows";
  return request === undefined && sequencedHandlers(protocol).has(handler) ? "sequenced" : "none";
}

export function orderingOfOutput(protocol: Protocol, output: OutgoingMessage): Ordering {
  if (output.kind === "opaque") return "one-way";
  if (output.kind === "reply" && output.receiver.external) return "none";
  const targets = targetsOf(protocol, output);
  const areAllAsked = targets.length > 0 && targets.every(({ handler }) => isAsked(handler));
  const isRequest = areAllAsked || output.receiver.isPort === true;
  if (output.kind === "send" && !isRequest) return "one-way";
  const askers = output.kind === "send" ? [output.handler] : targets.map(({ handler }) => handler);
  if (askers.some((asker) => orderedHandlers(protocol).has(asker))) return "follows";
  return output.kind === "send" && sequencedHandlers(protocol).has(output.handler) ? "sequenced" : "none";
}

function isOneWay(handler: Handler): boolean {
  return handler.trigger.kind === "message" && !isAsked(handler);
}

/** The handlers of one-way and `@Fifo` messages, and those that they ask, directly or through others. */
const orderedHandlers = memoise((protocol: Protocol): ReadonlySet<Handler> => {
  const handlers = protocol.roles.filter(({ external }) => !external).flatMap((role) => role.handlers);
  const ordered = new Set(handlers.filter((handler) => isOneWay(handler) || isFifo(handler)));
  // The loop also visits the handlers that it adds.
  for (const asker of ordered) {
    const asked = isOpaque(protocol, asker)
      ? reachableRoles(protocol, asker).flatMap((role) => role.handlers.filter(isAsked))
      : sendsIn(asker).flatMap((send) => receiversOf(protocol, asker, send));
    for (const handler of asked) if (handler.body !== undefined) ordered.add(handler);
  }
  return ordered;
});

/** The handlers that are asked by a handler with state, directly or through others. */
const sequencedHandlers = memoise((protocol: Protocol): ReadonlySet<Handler> => {
  const askedBy = (asker: Handler): readonly Handler[] =>
    sendsIn(asker)
      .flatMap((send) => receiversOf(protocol, asker, send))
      .filter(isAsked);
  const servers = protocol.roles.filter(({ external }) => !external);
  const withState = servers.flatMap((role) =>
    role.handlers.filter((handler) => inferFootprint(role, handler).accesses.length > 0),
  );
  const sequenced = new Set(withState.flatMap(askedBy));
  // The loop also visits the handlers that it adds.
  for (const asker of sequenced) for (const handler of askedBy(asker)) sequenced.add(handler);
  return sequenced;
});

export function isOpaque(protocol: Protocol, handler: Handler): boolean {
  const role = findRole(protocol, handler.role);
  return role !== undefined && !role.external && inferFootprint(role, handler).opaque.length > 0;
}

/** Lists the roles to which a handler could get a reference: its role's peers, and the senders of any of its messages. */
function reachableRoles(protocol: Protocol, handler: Handler): readonly Role[] {
  const { fields = [], handlers = [] } = findRole(protocol, handler.role) ?? {};
  const peers = fields.flatMap(({ is }) => (is.kind === "peer" || is.kind === "peers" ? is.role : []));
  const senders = handlers.flatMap(({ from }) => from?.roles ?? []);
  const reachable = new Set([...peers, ...senders]);
  if (fields.some(({ is }) => is.kind === "self")) reachable.add(handler.role);
  const hasMessages = (role: Role): boolean => role.handlers.some(({ trigger }) => trigger.kind === "message");
  return activeRoles(protocol).filter((role) => reachable.has(role.name) && hasMessages(role));
}

/** Lists the roles whose message may start a target. */
export function sendersOf(protocol: Protocol, { handler, request }: ReceivingCode): readonly string[] {
  return request?.roles ?? sendersIn(protocol)(handler);
}

const sendersIn = memoise((protocol: Protocol) => {
  const handlers = protocol.roles.flatMap((role) => role.handlers);
  const clients = activeRoles(protocol).flatMap(({ name, external }) => (external ? name : []));
  const opaque = handlers.filter((handler) => isOpaque(protocol, handler));
  return memoise((receiver: Handler): readonly string[] => {
    if (receiver.from !== undefined) return receiver.from.roles;
    const known = handlers.filter((sender) =>
      sendsIn(sender).some((send) => receiversOf(protocol, undefined, send).includes(receiver)),
    );
    const unknown = opaque.filter((sender) =>
      reachableRoles(protocol, sender).some(({ name }) => name === receiver.role),
    );
    const isPublic = externalOption(receiver) ?? known.length === 0;
    const servers = [...known, ...unknown].map(({ role }) => role);
    return [...new Set(isPublic ? [...clients, ...servers] : servers)];
  });
});

/** Lists the code of a role that messages and replies start. A port is no node, and its replies have no order. */
export function inputsOf(protocol: Protocol, role: Role): readonly ReceivingCode[] {
  const messages = role.handlers.filter(({ trigger }) => trigger.kind === "message").map((handler) => ({ handler }));
  const isAskedOfNode = (asked: Handler): boolean => isAsked(asked) && findRole(protocol, asked.role)?.isPort !== true;
  const replies = role.handlers.flatMap((handler) =>
    sendsIn(handler)
      .filter((request) => receiversOf(protocol, handler, request).some(isAskedOfNode))
      .map((request) => ({ handler, request })),
  );
  return [...messages, ...replies];
}

/** Lists what a target may send, and then its reply. */
export function outputsOf(protocol: Protocol, target: ReceivingCode): readonly OutgoingMessage[] {
  const { handler } = target;
  const rolesNamed = (names: readonly string[]): readonly Role[] =>
    protocol.roles.filter(({ name }) => names.includes(name));
  const sends = sendsIn(handler)
    .filter(({ id }) => id >= firstEffectOf(target))
    .flatMap((send) =>
      rolesNamed(send.roles)
        // rules/applicationCalls.ts keeps the order of events, which only those of one key have.
        .filter(({ isImplicit }) => isImplicit !== true)
        .map((receiver): OutgoingMessage => ({ kind: "send", handler, receiver, send })),
    );
  const reachable = isOpaque(protocol, handler) ? reachableRoles(protocol, handler) : [];
  const askers = isAsked(handler) ? rolesNamed(sendersOf(protocol, { handler })) : [];
  return [
    ...sends,
    ...reachable.map((receiver): OutgoingMessage => ({ kind: "opaque", handler, receiver })),
    ...askers.map((receiver): OutgoingMessage => ({ kind: "reply", handler, receiver })),
  ];
}

/** Lists the code that an output may start at its receiver. */
export function targetsOf(protocol: Protocol, output: OutgoingMessage): readonly ReceivingCode[] {
  const { handler: sender, receiver } = output;
  switch (output.kind) {
    case "send":
      return receiversOf(protocol, sender, { ...output.send, roles: [receiver.name] }).map((handler) => ({ handler }));
    case "opaque":
      return inputsOf(protocol, receiver);
    case "reply":
      return receiver.handlers.flatMap((handler): readonly ReceivingCode[] => {
        if (isOpaque(protocol, handler)) return [{ handler }];
        const requests = sendsIn(handler).filter((send) => receiversOf(protocol, handler, send).includes(sender));
        return requests.map((request) => ({ handler, request }));
      });
  }
}

/** A message as a plan names it, at one place in the code. */
export interface NamedMessage extends MessageType {
  /** Returns the term that a column has in the activation at that place, if it is known. */
  readonly valueOf: (column: string) => Term | undefined;
}

export function messagesOfInput(protocol: Protocol, { handler, request }: ReceivingCode): readonly NamedMessage[] {
  if (request === undefined) return [{ handler, isReply: false, valueOf: columnTerm }];
  const valueOf = (column: string): Term | undefined => sentAs(request, columnTerm(column));
  const asked = receiversOf(protocol, handler, request).filter(isAsked);
  return asked.map((receiver) => ({ handler: receiver, isReply: true, valueOf }));
}

export function messagesOfOutput(protocol: Protocol, output: OutgoingMessage): readonly NamedMessage[] {
  if (output.kind === "reply") return [{ handler: output.handler, isReply: true, valueOf: columnTerm }];
  const valueOf = (column: string): Term | undefined =>
    output.kind === "send" ? valueSent(protocol, output, columnTerm(column)) : undefined;
  const targets = targetsOf(protocol, output).flatMap((target) => messagesOfInput(protocol, target));
  return targets.map((target) => ({ ...target, valueOf }));
}

/** Translates a term of the receiver for the sender. In a loop, the column in which an entry holds its key is that key. */
export function valueSent(
  protocol: Protocol,
  { handler, send }: Extract<OutgoingMessage, { kind: "send" }>,
  term: Term,
): Term | undefined {
  const [role, sent] = [findRole(protocol, handler.role), sentAs(send, term)];
  if (role === undefined || sent?.kind !== "read") return sent;
  const [key] = sent.cell.keys;
  if (key?.kind !== "element" || key.of.kind !== "read") return sent;
  if (key.of.cell.field !== sent.cell.field) return sent;
  const state = { role, fields: new Set([sent.cell.field]) };
  return isOwnKey(sent, key.of, state) && isInEveryEntry(role, sent.cell) ? key : sent;
}

function columnTerm(column: string): Term {
  return { kind: "payload", path: column.split(".") };
}

/** In a loop, the code before a request also follows a reply. */
export function firstEffectOf({ request }: ReceivingCode): number {
  return request === undefined || (request.iterations?.length ?? 0) > 0 ? 0 : request.id + 1;
}

export function productOf<T>(firsts: readonly T[], seconds: readonly T[]): readonly (readonly [T, T])[] {
  return firsts.flatMap((first) => seconds.map((second) => [first, second] as const));
}
