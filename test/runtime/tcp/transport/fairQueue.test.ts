import { FairQueue } from "../../../../runtime/tcp/transport/fairQueue.ts";
import { createMessage, type Message, type MessageParts } from "../../../../runtime/wire/message.ts";

const [eager, quiet] = [{ id: "eager" }, { id: "quiet" }];
const message = (from: object, handler: string): Message =>
  createMessage({ from, handler, payload: new Uint8Array(2) } as MessageParts);

it("lets a quiet sender pass the backlog of an eager one, and keeps the order of each", () => {
  const queue = new FairQueue();
  const withdrawn = message(eager, "e3");
  for (const one of [message(eager, "e1"), message(eager, "e2"), withdrawn, message(eager, "e4")]) queue.add(one);
  queue.add(message(quiet, "q1"));
  const take = (limit?: number): readonly string[] => queue.take(limit).map(({ handler }) => handler);
  expect([take(1), take(1)]).toEqual([["e1"], ["q1"]]);
  expect([queue.delete(withdrawn), queue.delete(withdrawn)]).toEqual([true, false]);
  expect([queue.size, queue.bytes]).toEqual([2, 4 + 2 * 256]);
  expect(take()).toEqual(["e2", "e4"]);
  expect([queue.size, queue.bytes]).toEqual([0, 0]);
});
