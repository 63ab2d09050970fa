import { After, Every, On, OnStart, Role, timers } from "riven";
import { instances, system } from "riven/runtime";
import { nextTurn } from "../../../../runtime/wire/asyncContext.ts";
import { NodeRuntime } from "../../../../runtime/host/nodeRuntime.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { printInstance, type DeployedInstance } from "../../../../runtime/wire/address.ts";
import { decodePayload } from "../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { MessageList } from "../../../../runtime/wire/arrival.ts";
import { directTransport } from "../../../../runtime/wire/transport.ts";
import { createMessage } from "../../../../runtime/wire/message.ts";
import { ALL_PARTS } from "../../../../runtime/parts/allParts.ts";
import { banking, rewrittenBanking } from "../../host/banking.ts";
import { Network, select, send, until } from "../transport/network.ts";

const events: string[] = [];

@Role()
class Sleeper {
  private readonly timers = timers<"lease">();

  @OnStart() begin(): void {
    this.timers.lease.set(50);
  }

  @After("lease") expire(): void {
    events.push("expire");
  }

  @Every(100) beat(): void {
    events.push("beat");
  }

  @On() poke(): void {
    events.push("poke");
  }
}

afterEach(() => jest.useRealTimers());

it("runs nothing while suspended, and then each overdue timer once, before the queued messages", async () => {
  jest.useFakeTimers();
  const deployment = deploy(system({ name: "sleeper", roles: [instances(Sleeper, ["one"])], clients: [] }));
  const runtime = new NodeRuntime({
    parts: ALL_PARTS,
    deployment,
    instances: deployment.instances,
    transport: (receive) => directTransport((messages) => receive(new MessageList(messages))),
    log: (line) => void events.push(line),
  });
  const destination = deployment.instances[0] as DeployedInstance;
  runtime.start();
  runtime.suspend(true);
  runtime.transport.send([
    createMessage({ destination, from: destination.node, handler: "poke", payload: encodePayload(undefined) }),
  ]);
  jest.advanceTimersByTime(3_600_000);
  await new Promise<void>(nextTurn);
  expect(events).toEqual([]);
  runtime.suspend(false);
  await new Promise<void>(nextTurn);
  expect(events).toEqual(["expire", "beat", "poke"]);
  await runtime.stop();
});

it("omits nothing on the link to a suspended sibling, even beyond the limit of its queue", async () => {
  const network = new Network();
  const deployment = deploy(banking, { rewritten: rewrittenBanking });
  const [first = "", second = ""] = select(deployment, "Bank").map(printInstance);
  const sender = await network.start(deployment, first, { maxQueueBytes: 1 });
  const receiver = await network.start(deployment, second);
  await network.join();
  const [link] = sender.transport.links;
  receiver.transport.flow.suspend(true);
  send(sender, receiver, "confirm", 0); // crosses the status that announces the suspension
  await until(() => link?.status?.serving === false && receiver.received.length === 1);
  for (let n = 1; n < 8; n++) {
    send(sender, receiver, "confirm", n);
    link?.tick();
  }
  expect(link?.hasDelivered).toBe(false);
  receiver.transport.flow.suspend(false);
  await until(() => link?.hasDelivered);
  expect(receiver.received.map(({ payload }) => decodePayload(payload))).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  expect([...sender.log, ...receiver.log]).toEqual([]);
  await network.close();
});
