/** Describes the message routes before and after the rewrite. */
import { inferMessageFlow, printKey, sendersOf } from "../../../plugin/internal.ts";
import {
  isStageCall,
  type Protocol,
  receiversOf,
  type Rewrite,
  rotates,
  type SendEffect,
} from "../../../plugin/model/index.ts";
import type { Message } from "./picture.ts";
import { cardId, placementOf, type Placement } from "./placement.ts";

/** The route of a message from one sender in one view. */
type Route = Omit<Message, "when" | "senders"> & { readonly sender: string; readonly when: "before" | "after" };

export function describeMessages(protocol: Protocol, rewrite: Rewrite): readonly Message[] {
  const placements = new Map(rewrite.roles.map((role) => [role.role, placementOf(role)]));
  const placed = (role: string): Placement => placements.get(role) ?? placementOf({ role, components: [] });
  const routes = [...handlerSends(protocol, placed), ...externalSends(protocol, placed)].flatMap(
    ({ sender, receiver, before, after }): readonly Route[] => {
      const [role = "", name = ""] = receiver.split(".");
      const entry = rewrite.roles
        .find((one) => one.role === role)
        ?.components.findLast((one) => (one.ahead ?? one).handlers.includes(name));
      const key = entry?.partitioning?.keys[name];
      const to = placed(role);
      const shared = { name, kind: "message", sender, receiver, channel: null } as const;
      return [
        { ...shared, from: before, to: to.ofHandler(name), key: null, when: "before" },
        {
          ...shared,
          from: after,
          to: to.ofArrival(name),
          key: key === undefined ? null : printKey(key, entry && rotates(entry, name)),
          when: "after",
        },
      ];
    },
  );
  return merge([...routes, ...internalRoutes(rewrite)]);
}

interface Sending {
  readonly sender: string;
  readonly receiver: string;
  /** The card that sends the message, in each view. */
  readonly before: string;
  readonly after: string;
}

function handlerSends(protocol: Protocol, placed: (role: string) => Placement): readonly Sending[] {
  return protocol.roles.flatMap((role) =>
    role.handlers.flatMap((handler) =>
      (handler.body?.effects ?? [])
        .filter((effect): effect is SendEffect => effect.kind === "send" && !isStageCall(effect))
        .flatMap((send) =>
          receiversOf(protocol, handler, send).map((receiver) => ({
            sender: `${role.name}.${handler.name}`,
            receiver: `${receiver.role}.${receiver.name}`,
            before: placed(role.name).ofHandler(handler.name),
            after: placed(role.name).ofEffect(handler.name, send.id),
          })),
        ),
    ),
  );
}

/**
 * Lists the messages from external roles: those whose handler names its sender, and those that no internal role sends.
 * The compiler assumes that clients may also call any handler that does not name its sender, but those edges would
 * clutter the diagram.
 */
function externalSends(protocol: Protocol, placed: (role: string) => Placement): readonly Sending[] {
  const flow = inferMessageFlow(protocol);
  return flow.edges.flatMap(({ from, to }) => {
    if (from.kind !== "external") return [];
    const handler = protocol.roles
      .find(({ name }) => name === to.role)
      ?.handlers.find(({ name }) => name === to.handler);
    const option = handler?.trigger.kind === "message" ? handler.trigger.external : undefined;
    const hasNoServer = sendersOf(flow, to.role, to.handler).every(({ kind }) => kind === "external");
    const isShown = handler?.from !== undefined || (option ?? hasNoServer);
    if (!isShown) return [];
    const card = placed(from.role).ofHandler("");
    return [{ sender: from.role, receiver: `${to.role}.${to.handler}`, before: card, after: card }];
  });
}

/** Lists the messages between the components of one node. */
function internalRoutes(rewrite: Rewrite): readonly Route[] {
  return rewrite.roles.flatMap(({ role, components }) =>
    components.flatMap(({ name: component, forwards, partitioning, handlers: own }): readonly Route[] => {
      const to = cardId(role, component);
      const shared = { kind: "internal", when: "after", to } as const;
      const { coordinator = "", handlers = {}, borrowing } = partitioning?.replication ?? {};
      const relayed = components.flatMap(({ name: from, ahead }) =>
        own
          .filter((name) => ahead?.handlers.includes(name))
          .map((name) => ({ name, handler: name, from, channel: undefined, callers: undefined })),
      );
      return [
        ...[...relayed, ...forwards].flatMap(({ name, handler, from, channel, callers = [handler] }) => {
          const key = partitioning?.keys[name];
          return callers.map((caller): Route => ({
            ...{ ...shared, name, from: cardId(role, from), key: key === undefined ? null : printKey(key) },
            ...{ sender: `${role}.${caller}`, receiver: `${role}.${handler}`, channel: channel ?? "once" },
          }));
        }),
        ...Object.keys({ ...handlers, ...borrowing?.handlers }).map((name): Route => {
          const handler = `${role}.${name}`;
          const channel = name in handlers ? "to all partitions" : "a loan from all partitions";
          return {
            ...shared,
            name,
            from: cardId(role, coordinator),
            key: null,
            sender: handler,
            receiver: handler,
            channel,
          };
        }),
      ];
    }),
  );
}

function merge(routes: readonly Route[]): readonly Message[] {
  const merged = new Map<string, Message>();
  for (const { sender, when, ...route } of routes) {
    const id = JSON.stringify([route.kind, route.receiver, route.name, route.from, route.to]);
    const known = merged.get(id);
    merged.set(id, {
      ...route,
      key: route.key ?? known?.key ?? null,
      when: known === undefined || known.when === when ? when : "both",
      senders: [...new Set([...(known?.senders ?? []), sender])],
    });
  }
  return [...merged.values()];
}
