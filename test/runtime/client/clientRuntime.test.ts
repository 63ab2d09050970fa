import { OutcomeUnknown } from "../../../runtime/system/replies.ts";
import { MessageList } from "../../../runtime/wire/arrival.ts";
import { nextTurn } from "../../../runtime/wire/asyncContext.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { createMessage, type Message, type MessageParts } from "../../../runtime/wire/message.ts";
import { replyHandler } from "../../../runtime/wire/reservedHandlers.ts";
import { heldClient, Store } from "./heldClient.ts";

let held: ReturnType<typeof heldClient>;
beforeEach(() => void (held = heldClient()));
afterEach(() => held.client.close());

function toClient(handler: string, value: unknown, parts: Partial<MessageParts> = {}): Message {
  const { self, server } = held;
  return createMessage({ destination: self, from: server.node, handler, payload: encodePayload(value), ...parts });
}

it("logs a malformed or unknown message, and handles and acknowledges the rest of its batch", async () => {
  const [listener, finish] = [jest.fn(), jest.fn()];
  held.client.on("changed", listener);
  const malformed = toClient("changed", 0, { payload: Uint8Array.of(0xff) });
  const batch = [toClient("changed", 1), malformed, toClient("add", 2), toClient("changed", 3)];
  held.events.receive(new MessageList(batch, finish));
  await new Promise<void>(nextTurn);
  expect(listener.mock.calls).toEqual([1, 3].map((payload) => [payload, { role: "Store", id: "store-1" }]));
  expect(held.log).toEqual(
    ["changed", "add"].map((name): unknown => expect.stringContaining(`dropped message ${name}`)),
  );
  expect(finish).toHaveBeenCalledTimes(1);
});

it("fails a call without a deadline if the fragments of its reply cannot be merged", async () => {
  const reply = held.client.ask(Store, "store-1", "count", undefined, { deadline: Infinity });
  const fragment = { epoch: 0, round: 1, ordinal: 1, partition: 0, partitions: 2, by: "count" };
  const piece = toClient(replyHandler("count"), { value: 1 }, { ask: held.sent[0]?.ask, fragment });
  held.events.receive(new MessageList([piece]));
  await expect(reply).rejects.toThrow(OutcomeUnknown);
});

it("is settled once the calls that were pending have ended, whatever has begun since", async () => {
  const count = (): Promise<unknown> => held.client.ask(Store, "store-1", "count", undefined).catch(() => undefined);
  const first = count();
  const onSettled = jest.fn();
  const settled = held.client.settled().then(onSettled);
  void count();
  await new Promise<void>(nextTurn);
  expect(onSettled).not.toHaveBeenCalled();
  held.events.receive(new MessageList([toClient(replyHandler("count"), { value: 1 }, { ask: held.sent[0]?.ask })]));
  await settled;
  expect(await first).toBe(1);
});
