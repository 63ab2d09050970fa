import type { Channel, Component, Forward } from "../../../../plugin/model/component.ts";
import type { SendEffect } from "../../../../plugin/model/effect.ts";
import type { Handler } from "../../../../plugin/model/protocol.ts";
import { channelShapes } from "../../../../plugin/rules/composition/channelShapes.ts";
import { handler, protocolOf, role, freshSpan } from "../../../support/model.ts";

type Link = readonly [from: string, channel: Channel, to: string];

const COMPONENTS = ["sender", "receiver", "second", "third", "fourth"];

/** A reply to the client, which can then send any message to the receiver. */
function answer(): SendEffect {
  const place = { span: freshSpan(), guard: [], reads: [] };
  const to = { destination: { kind: "reply" }, roles: ["Client"], message: "done", ordinal: 1 } as const;
  return { kind: "send", id: 0, ...place, ...to, payload: undefined };
}

/** Creates a component's only handler. Only the receiver has a direct input. */
function handlerOf(name: string, replies: boolean): Handler {
  const base = handler(name, name === "receiver" ? {} : { trigger: { kind: "every", milliseconds: 10 } });
  return base.body === undefined || !replies ? base : { ...base, body: { ...base.body, effects: [answer()] } };
}

function refusalsOf(links: readonly Link[], replying: string): readonly string[] {
  const handlers = COMPONENTS.map((name) => handlerOf(name, name === replying));
  const node = role([], handlers);
  const client = {
    ...role([], [{ ...handler("done", {}), role: "Client", body: undefined }]),
    name: "Client",
    external: true,
  };
  const components = COMPONENTS.map((name): Component => {
    const forwards = links
      .filter(([, , to]) => to === name)
      .map(([from, channel]): Forward => ({
        ...{ name: `${from}Forward`, handler: from, from, region: freshSpan(), live: [], hoisted: [], channel },
        // A stateless forward carries the handler's send.
        effects: channel === "once" ? [0] : [],
      }));
    return { role: "Node", name, handlers: [name], forwards, partitioning: undefined, proofs: [] };
  });
  const plan = { role: node.name, span: node.nameSpan, components: [] };
  return channelShapes
    .check({ protocol: protocolOf(node, client), role: node, plan, components, codeOf: () => node })
    .map(({ code }) => code);
}

const ORDERED: Link = ["sender", "ordered", "receiver"];
const ACKNOWLEDGED: Link = ["sender", "acknowledged", "receiver"];

test.each<[description: string, replying: string, ...links: readonly Link[]]>([
  ["another receiver of the sender", "second", ORDERED, ["sender", "ordered", "second"]],
  ["a component upstream of the sender", "second", ORDERED, ["second", "ordered", "sender"]],
  ["another component that the sender waits for", "second", ACKNOWLEDGED, ["sender", "acknowledged", "second"]],
  ["an upstream component that does not wait for the sender", "second", ACKNOWLEDGED, ["second", "ordered", "sender"]],
  [
    "a component with an ordered channel to one that waits for the sender",
    "third",
    ACKNOWLEDGED,
    ["second", "acknowledged", "sender"],
    ["third", "ordered", "second"],
  ],
  [
    "a component that waits for one with an ordered channel to the sender",
    "third",
    ACKNOWLEDGED,
    ["second", "ordered", "sender"],
    ["third", "acknowledged", "second"],
  ],
])("refuses outputs from %s", (_, replying, ...links) => {
  expect(refusalsOf(links, replying)).toEqual(["RVN227"]);
});

test.each<[description: string, replying: string, ...links: readonly Link[]]>([
  ["the receiver itself", "receiver", ORDERED, ["sender", "ordered", "second"]],
  ["the receiver of an unrelated channel", "third", ORDERED, ["second", "ordered", "third"]],
  ["the sender of an unrelated channel", "second", ORDERED, ["second", "ordered", "third"]],
  ["a component that waits for the sender", "second", ACKNOWLEDGED, ["second", "acknowledged", "sender"]],
  ["another component that waits for the receiver", "second", ACKNOWLEDGED, ["second", "acknowledged", "receiver"]],
  ["a follower of a component that waits", "second", ACKNOWLEDGED, ["sender", "ordered", "second"]],
  [
    "an unrelated component whose stateless sends run in another receiver",
    "third",
    ORDERED,
    ["sender", "ordered", "second"],
    ["third", "once", "second"],
  ],
])("accepts outputs from %s", (_, replying, ...links) => {
  expect(refusalsOf(links, replying)).toEqual([]);
});

test.each<[description: string, ...links: readonly Link[]]>([
  ["two kinds of channel into one component", ACKNOWLEDGED, ["second", "reliable", "receiver"]],
  ["two ordered senders", ORDERED, ["second", "ordered", "receiver"]],
  ["a follower that forwards state", ORDERED, ["receiver", "acknowledged", "second"]],
  ["a collector that forwards state", ["sender", "reliable", "receiver"], ["receiver", "acknowledged", "second"]],
  ["a component that waits for two others", ACKNOWLEDGED, ["sender", "acknowledged", "second"]],
  ["a ring", ACKNOWLEDGED, ["receiver", "acknowledged", "second"], ["second", "acknowledged", "sender"]],
])("refuses %s, even without outputs", (_, ...links) => {
  expect(refusalsOf(links, "")).toEqual(["RVN227"]);
});
