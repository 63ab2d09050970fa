/**
 * Infers the message-flow graph, which says which handler can start which other. External roles count as one node that
 * can turn any received message into any sent message.
 *
 * This handler of `Leader` has an edge from each external role, because it declares no sender, and an edge to
 * `Participant.vote`:
 *
 *     @On() propose(m: { id: string }) { this.participants.at(m.id).vote({ id: m.id }); }
 *
 * A handler with opaque code has an edge to every message handler, because its sends are unknown.
 */
import type { SendEffect } from "../../model/effect.ts";
import { distinctBy } from "../../model/lists.ts";
import {
  activeRoles,
  findHandler,
  findRole,
  isFifo,
  opaqueDecorators,
  sendsIn,
  type Handler,
  type Protocol,
  type Role,
} from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { receiversOf } from "../../model/variants.ts";

/** The source of an edge in the message-flow graph. */
export type Sender =
  | {
      readonly kind: "send";
      readonly role: string;
      readonly handler: string;
      readonly effect: number;
      readonly span: Span;
    }
  | { readonly kind: "external"; readonly role: string; readonly span: Span }
  /** An opaque handler, which may send any message to any role. */
  | { readonly kind: "unknown"; readonly role: string; readonly handler: string; readonly span: Span };

/** An `@Ask` handler, whose reply resumes the handler that has asked. */
export interface Replier {
  readonly kind: "reply";
  readonly role: string;
  readonly handler: string;
  readonly span: Span;
}

export interface FlowEdge<From = Sender> {
  readonly from: From;
  readonly to: { readonly role: string; readonly handler: string };
}

/** A message or a reply. */
export type MessageHop = FlowEdge<Sender | Replier>;

export interface MessageFlow {
  /** The messages, each of which starts a handler. */
  readonly edges: readonly FlowEdge[];
  /** The messages and the replies: all ways in which one node can learn of another. */
  readonly hops: readonly MessageHop[];
  /** The external roles, which may share any message that one of them receives. */
  readonly externals: readonly string[];
}

export function inferMessageFlow(protocol: Protocol): MessageFlow {
  const inside = protocol.roles.filter((role) => !role.external);
  const targets = protocol.roles.flatMap((role) =>
    role.handlers.filter(isReachable).map((handler) => ({ role, handler })),
  );
  const sends = inside.flatMap((role) => role.handlers.flatMap((handler) => sendEdges(protocol, role, handler)));
  const unknown = inside.flatMap((role) =>
    role.handlers.flatMap((handler) => {
      const [why] = [...role.opaque, ...(handler.body?.opaque ?? [])];
      if (why === undefined) return [];
      const from: Sender = { kind: "unknown", role: role.name, handler: handler.name, span: why.span };
      return targets.map((target) => ({ from, to: { role: target.role.name, handler: target.handler.name } }));
    }),
  );
  const outside = activeRoles(protocol)
    .filter((role) => role.external)
    .flatMap((external) =>
      targets
        .filter(({ role, handler }) => !role.external && mayComeFrom(handler, external))
        .map(({ role, handler }) => ({
          from: { kind: "external", role: external.name, span: external.nameSpan } as const,
          to: { role: role.name, handler: handler.name },
        })),
    );
  const edges = [...sends, ...unknown, ...outside];
  return {
    edges,
    hops: [...edges, ...edges.flatMap((edge) => repliesTo(protocol, edge))],
    externals: protocol.roles.filter(({ external }) => external).map(({ name }) => name),
  };
}

export function sendersOf(flow: MessageFlow, role: string, handler: string): readonly Sender[] {
  return flow.edges.filter(({ to }) => to.role === role && to.handler === handler).map(({ from }) => from);
}

/** Lists the `@Fifo` handlers that a send may reach. */
export function fifoTargets(protocol: Protocol, send: SendEffect): readonly Handler[] {
  // The variants of a handler share its order, so the first stands for all.
  const ordered = receiversOf(protocol, undefined, send).filter((handler) => mayBeFifo(protocol, handler));
  return distinctBy(ordered, ({ role }) => role);
}

/** Tests whether a handler may rely on order. An opaque decorator of its role could apply `@Fifo` to it. */
export function mayBeFifo(protocol: Protocol, handler: Handler): boolean {
  const role = findRole(protocol, handler.role);
  if (isFifo(handler)) return true;
  return handler.trigger.kind === "message" && role !== undefined && opaqueDecorators(role).length > 0;
}

function repliesTo(protocol: Protocol, { from, to }: FlowEdge): readonly MessageHop[] {
  const role = findRole(protocol, to.role);
  const asker = { role: from.role, handler: from.kind === "external" ? to.handler : from.handler };
  if (role?.external === true) {
    const sender = findRole(protocol, from.role);
    const awaits = from.kind !== "send" || (sender && findHandler(sender, from.handler))?.body?.continues !== undefined;
    return awaits ? [{ from: { kind: "external", role: role.name, span: role.nameSpan }, to: asker }] : [];
  }
  const asked = role && findHandler(role, to.handler);
  if (asked?.trigger.kind !== "message" || asked.trigger.replies !== true) return [];
  return [{ from: { kind: "reply", ...to, span: asked.nameSpan }, to: asker }];
}

function isReachable(handler: Handler): boolean {
  return handler.trigger.kind === "message";
}

function sendEdges(protocol: Protocol, role: Role, handler: Handler): readonly FlowEdge[] {
  return sendsIn(handler).flatMap((send) =>
    receiversOf(protocol, handler, send).map((receiver) => ({
      from: { kind: "send", role: role.name, handler: handler.name, effect: send.id, span: send.span } as const,
      to: { role: receiver.role, handler: receiver.name },
    })),
  );
}

/** Tests whether an external role may call a handler. A handler that declares no sender accepts every role. */
function mayComeFrom(handler: Handler, external: Role): boolean {
  return handler.from === undefined || handler.from.roles.includes(external.name);
}
