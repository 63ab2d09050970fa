/** Who sends what to whom, before the rewrite and after it. */
import { inferMessageFlow, printKey, sendersOf } from "../../../plugin/internal.ts";
import type { Protocol, Rewrite, SendEffect } from "../../../plugin/model/index.ts";
import type { Message } from "./picture.ts";
import { cardId, placementOf, type Placement } from "./placement.ts";

/** One way of a message, of which several senders may make use. */
type Way = Omit<Message, "when" | "senders"> & { readonly sender: string; readonly when: "before" | "after" };

export function describeMessages(protocol: Protocol, rewrite: Rewrite): readonly Message[] {
  const placements = new Map(rewrite.roles.map((role) => [role.role, placementOf(role)]));
  const placed = (role: string): Placement => placements.get(role) ?? placementOf({ role, components: [] });
  const ways = [...sent(protocol, placed), ...fromOutside(protocol, placed)].flatMap(
    ({ sender, receiver, before, after }): readonly Way[] => {
      const [role = "", name = ""] = receiver.split(".");
      const partitioning = rewrite.roles
        .find((one) => one.role === role)
        ?.components.find(({ handlers }) => handlers.includes(name))?.partitioning;
      const key = partitioning?.keys[name];
      const to = placed(role);
      const shared = { name, kind: "message", sender, receiver, channel: null } as const;
      return [
        { ...shared, from: before, to: to.ofHandler(name), key: null, when: "before" },
        {
          ...shared,
          from: after,
          to: to.ofArrival(name),
          key: key === undefined ? null : printKey(key),
          when: "after",
        },
      ];
    },
  );
  return merge([...ways, ...inside(rewrite)]);
}

interface Sending {
  readonly sender: string;
  readonly receiver: string;
  /** The cards that it leaves from. */
  readonly before: string;
  readonly after: string;
}

function sent(protocol: Protocol, placed: (role: string) => Placement): readonly Sending[] {
  return protocol.roles.flatMap((role) =>
    role.handlers.flatMap((handler) =>
      (handler.body?.effects ?? [])
        .filter((effect): effect is SendEffect => effect.kind === "send")
        .flatMap(({ id, roles, message }) =>
          roles.map((receiver) => ({
            sender: `${role.name}.${handler.name}`,
            receiver: `${receiver}.${message}`,
            before: placed(role.name).ofHandler(handler.name),
            after: placed(role.name).ofEffect(handler.name, id),
          })),
        ),
    ),
  );
}

/**
 * What external roles may send: the messages that say so, and those that nobody else sends. The compiler reckons with more,
 * for a handler that does not name its sender may be called by anyone; here that would only hide what is meant.
 */
function fromOutside(protocol: Protocol, placed: (role: string) => Placement): readonly Sending[] {
  const flow = inferMessageFlow(protocol);
  return flow.edges.flatMap(({ from, to }) => {
    if (from.kind !== "external") return [];
    const handler = protocol.roles
      .find(({ name }) => name === to.role)
      ?.handlers.find(({ name }) => name === to.handler);
    const isMeant =
      handler?.from !== undefined || sendersOf(flow, to.role, to.handler).every(({ kind }) => kind === "external");
    if (!isMeant) return [];
    const card = placed(from.role).ofHandler("");
    return [{ sender: from.role, receiver: `${to.role}.${to.handler}`, before: card, after: card }];
  });
}

/** What travels between the parts of one node. */
function inside(rewrite: Rewrite): readonly Way[] {
  return rewrite.roles.flatMap(({ role, components }) =>
    components.flatMap(({ name: component, forwards, partitioning }): readonly Way[] => {
      const to = cardId(role, component);
      const shared = { kind: "internal", when: "after", to } as const;
      const { coordinator = "", handlers = {} } = partitioning?.replication ?? {};
      return [
        ...forwards.map(({ name, handler, from, channel }): Way => {
          const key = partitioning?.keys[name];
          return {
            ...{ ...shared, name, from: cardId(role, from), key: key === undefined ? null : printKey(key) },
            ...{ sender: `${role}.${handler}`, receiver: `${role}.${handler}`, channel: channel ?? "once" },
          };
        }),
        ...Object.keys(handlers).map((name): Way => {
          const handler = `${role}.${name}`;
          const channel = "to all partitions";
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

function merge(ways: readonly Way[]): readonly Message[] {
  const merged = new Map<string, Message>();
  for (const { sender, when, ...way } of ways) {
    const id = JSON.stringify([way.kind, way.receiver, way.name, way.from, way.to]);
    const known = merged.get(id);
    merged.set(id, {
      ...way,
      key: way.key ?? known?.key ?? null,
      when: known === undefined || known.when === when ? when : "both",
      senders: [...new Set([...(known?.senders ?? []), sender])],
    });
  }
  return [...merged.values()];
}
