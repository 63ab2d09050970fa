import { ChannelSender } from "../../../../runtime/coordination/channels/channelSender.ts";
import { deploy } from "../../../../runtime/kernel/system/deployment.ts";
import type { Outgoing } from "../../../../runtime/kernel/wire/message.ts";
import { encodePayload } from "../../../../runtime/kernel/wire/codec/payloadEncoder.ts";
import { hub, rewrittenHub } from "./hub.ts";

const deployment = deploy(hub, { rewritten: rewrittenHub("acknowledged") });
const shelf = deployment.instances.find(({ component }) => component === "shelf");
const main = deployment.instances.find(({ component }) => component === "main");

function forwardOf(handler: string): Outgoing {
  if (shelf === undefined || main === undefined) throw new Error("The hub has two parts.");
  return { destination: shelf, from: main.node, handler, payload: encodePayload(null), internal: true };
}

describe("a held message", () => {
  it("is not overtaken by its successor, although the log has passed a later activation first", () => {
    const sent: string[] = [];
    const sender = new ChannelSender(7, (messages) => sent.push(...messages.map(({ handler }) => handler)));
    for (const activation of [1, 4]) sender.number([{ ...forwardOf("keep"), channel: "acknowledged" }], activation);
    sender.pass([forwardOf("fourth")], 4);
    sender.pass([forwardOf("second")], 2);
    sender.acknowledge({ channel: "acknowledged", sender: 7, receiver: shelf?.number ?? -1, sequence: 1 });
    sender.pass([forwardOf("third")], 3);
    expect([sent, sender.held]).toEqual([["second", "third"], 1]);
  });
});

describe("an instance's own acknowledgement", () => {
  it("waits for the forwards of the same and earlier activations", () => {
    const sender = new ChannelSender(7, () => undefined);
    const calls: string[] = [];
    sender.number([{ ...forwardOf("keep"), channel: "acknowledged" }], 1);
    sender.whenApplied(1, () => calls.push("first"));
    sender.whenApplied(2, () => calls.push("second"));
    expect([calls, sender.held]).toEqual([[], 0]);
    sender.acknowledge({ channel: "acknowledged", sender: 7, receiver: shelf?.number ?? -1, sequence: 1 });
    expect(calls).toEqual(["first", "second"]);
    sender.whenApplied(3, () => calls.push("third"));
    expect(calls).toEqual(["first", "second", "third"]);
  });
});
