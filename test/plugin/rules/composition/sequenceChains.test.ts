/** Who may tell of something before a component that follows it has heard: components that are right one by one. */
import type { Channel, Component, Forward } from "../../../../plugin/model/component.ts";
import type { SendEffect } from "../../../../plugin/model/effect.ts";
import type { Handler } from "../../../../plugin/model/protocol.ts";
import { checkSequenceChains } from "../../../../plugin/rules/composition/sequenceChains.ts";
import { handler, protocolOf, role, freshSpan } from "../../../support/model.ts";

type Told = readonly [from: string, channel: Channel, to: string];

const COMPONENTS = ["sender", "receiver", "second", "third", "fourth"];

/** Whoever hears this can send anything to the receiver. */
function answer(): SendEffect {
  const place = { span: freshSpan(), guard: [], reads: [] };
  const to = { destination: { kind: "reply" }, roles: ["Client"], message: "done", ordinal: 1 } as const;
  return { kind: "send", id: 0, ...place, ...to, payload: undefined };
}

/** One handler for each component; messages of others come to the receiver only. */
function handlerOf(name: string, talks: boolean): Handler {
  const made = handler(name, name === "receiver" ? {} : { trigger: { kind: "every", milliseconds: 10 } });
  return made.body === undefined || !talks ? made : { ...made, body: { ...made.body, effects: [answer()] } };
}

function refusalsOf(told: readonly Told[], talking: string): readonly string[] {
  const handlers = COMPONENTS.map((name) => handlerOf(name, name === talking));
  const node = role([], handlers);
  const client = { ...role([], [{ ...handler("done", {}), body: undefined }]), name: "Client", external: true };
  const components = COMPONENTS.map((name): Component => {
    const forwards = told
      .filter(([, , to]) => to === name)
      .map(([from, channel]): Forward => ({
        ...{ name: `${from}Told`, handler: from, from, region: freshSpan(), live: [], hoisted: [], channel },
        // What reads no state may send from elsewhere.
        effects: channel === "once" ? [0] : [],
      }));
    return { role: "Node", name, handlers: [name], forwards, partitioning: undefined, proofs: [] };
  });
  return checkSequenceChains(protocolOf(node, client), node, components).map(({ code }) => code);
}

const IN_ORDER: Told = ["sender", "ordered", "receiver"];
const WAITED_FOR: Told = ["sender", "acknowledged", "receiver"];

test.each<[who: string, talking: string, ...told: readonly Told[]]>([
  ["somebody else whom the sender tells", "second", IN_ORDER, ["sender", "ordered", "second"]],
  ["somebody who tells the sender", "second", IN_ORDER, ["second", "ordered", "sender"]],
  ["somebody else whom the sender waits for", "second", WAITED_FOR, ["sender", "acknowledged", "second"]],
  ["somebody who tells the sender, and does not wait", "second", WAITED_FOR, ["second", "ordered", "sender"]],
  [
    "somebody who does not wait for one that waits for the sender",
    "third",
    WAITED_FOR,
    ["second", "acknowledged", "sender"],
    ["third", "ordered", "second"],
  ],
  [
    "somebody who waits for one that does not wait",
    "third",
    WAITED_FOR,
    ["second", "ordered", "sender"],
    ["third", "acknowledged", "second"],
  ],
])("may tell of it too early: %s", (_, talking, ...told) => {
  expect(refusalsOf(told, talking)).toEqual(["RVN227"]);
});

test.each<[who: string, talking: string, ...told: readonly Told[]]>([
  [
    "the receiver itself, which tells somebody",
    "receiver",
    IN_ORDER,
    ["sender", "ordered", "second"],
    ["receiver", "ordered", "second"],
  ],
  ["somebody whom a stranger tells", "third", IN_ORDER, ["second", "ordered", "third"]],
  ["a stranger who tells somebody", "second", IN_ORDER, ["second", "ordered", "third"]],
  ["somebody who waits for the sender", "second", WAITED_FOR, ["second", "acknowledged", "sender"]],
  [
    "somebody who tells another one that the sender waits for",
    "third",
    WAITED_FOR,
    ["sender", "acknowledged", "second"],
    ["third", "ordered", "second"],
  ],
  [
    "a stranger whose messages leave from one that knows, and say nothing of that",
    "third",
    IN_ORDER,
    ["sender", "ordered", "second"],
    ["third", "once", "second"],
  ],
])("cannot tell of it too early: %s", (_, talking, ...told) => {
  expect(refusalsOf(told, talking)).toEqual([]);
});
