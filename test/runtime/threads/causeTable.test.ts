import { setImmediate as nextTurn } from "node:timers/promises";
import { CallerContext } from "../../../runtime/wire/asyncContext.ts";
import type { Cause } from "../../../runtime/wire/cause.ts";
import { CauseTable } from "../../../runtime/threads/causeTable.ts";
import { RemoteCauses } from "../../../runtime/threads/remoteCauses.ts";

it("uses a slot again only after its last holder has released it", () => {
  const table = new CauseTable();
  const worker = new RemoteCauses(table.memory);
  const context = new CallerContext();
  const message = worker.fromSlot(table.toSlot(context));
  const timer = message.hold() as Cause;
  message.release();
  message.release();

  const slots = new Set<number>();
  for (let call = 0; call < 5000; call++) {
    const slot = table.toSlot(new CallerContext());
    slots.add(slot);
    worker.fromSlot(slot).release();
  }
  expect(slots.size).toBeLessThan(2000);
  expect([message.hold(), worker.toSlot(message)]).toEqual([undefined, undefined]);
  expect(table.fromSlot(worker.toSlot(timer) as number)).toBe(context);
  table.close();
});

it("leaves to the garbage collector only the holds that outlast two turns", async () => {
  const table = new CauseTable();
  const worker = new RemoteCauses(table.memory);
  const register = jest.spyOn(worker.forgotten, "register");
  const unregister = jest.spyOn(worker.forgotten, "unregister");
  const slot = table.toSlot(new CallerContext());
  const message = worker.fromSlot(slot);
  const timer = message.hold() as Cause;
  await nextTurn();
  message.release();
  await nextTurn();
  expect(register.mock.calls).toEqual([[timer, slot, timer]]);
  timer.release();
  expect([unregister.mock.calls.length, worker.holders[slot]]).toEqual([1, 0]);
  table.close();
});

it("grows with the calls in flight", () => {
  const table = new CauseTable();
  const worker = new RemoteCauses(table.memory);
  const contexts = Array.from({ length: 5000 }, () => new CallerContext());
  const held = contexts.map((context) => worker.fromSlot(table.toSlot(context)).hold() as Cause);
  expect(held.every((cause, index) => table.fromSlot(worker.toSlot(cause) as number) === contexts[index])).toBe(true);
  table.close();
});
