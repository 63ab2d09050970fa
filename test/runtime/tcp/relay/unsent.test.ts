import { Relay } from "../../../../runtime/tcp/relay/relay.ts";
import type { Message } from "../../../../runtime/wire/message.ts";
import { heldClient } from "../../client/heldClient.ts";
import { until } from "../transport/network.ts";
import { ForeignClient } from "./foreignClient.ts";

it("returns the messages that have not left the relay, and no others", async () => {
  const { client, deployment, sent, events } = heldClient();
  const relay = new Relay({ deployment, members: [client], awaitsCredit: false, onChange: undefined });
  try {
    const foreign = await ForeignClient.connect(await relay.listen(0));
    await foreign.hello("client-1");
    const to = { role: "Store", id: "store-1" };
    const add = (n: number): object => ({ to, handler: "add", payload: { n } });
    foreign.write(add(1), add(2), add(3), { to, handler: "count", request: 7 });
    await until(() => sent.length === 4);
    const [admitted, refused] = sent as [Message, Message];
    events.onAdmitted(admitted);
    events.onRefused(refused, "the queue is full");
    expect(await foreign.read()).toEqual({
      error: "add to Store/store-1 was not sent: the queue is full.",
      unsent: add(2),
    });
    await client.close();
    expect([await foreign.read(), await foreign.read(), await foreign.read()]).toMatchObject([
      { unsent: add(3) },
      { unsent: { to, handler: "count" } },
      { from: to, handler: "count", request: 7, rejection: { name: "OutcomeUnknown" } },
    ]);
  } finally {
    relay.close();
  }
});
