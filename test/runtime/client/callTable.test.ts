import { CallTable } from "../../../runtime/client/callTable.ts";

function addTo(table: CallTable<{ id: string }>): { id: string } {
  const call = { id: table.nextId() };
  table.add(call);
  return call;
}

it("finds each call while the table grows", () => {
  const table = new CallTable<{ id: string }>();
  const calls = Array.from({ length: 20_000 }, () => addTo(table));
  expect(calls.every((call) => table.get(call.id) === call)).toBe(true);
  expect(calls.every((call) => table.delete(call))).toBe(true);
  expect(table.list()).toEqual([]);
});

it("keeps an old call while later ones pass, and gives no id twice", () => {
  const table = new CallTable<{ id: string }>();
  const old = addTo(table);
  const ids = new Set([old.id]);
  for (let count = 0; count < 20_000; count++) {
    const call = addTo(table);
    ids.add(call.id);
    table.delete(call);
  }
  expect([ids.size, table.size, table.list()]).toEqual([20_001, 1, [old]]);
});

it("does not know the id of a settled call, or one of another client", () => {
  const [table, other] = [new CallTable<{ id: string }>(), new CallTable<{ id: string }>()];
  const call = addTo(table);
  for (const id of [addTo(other).id, "", "x".repeat(64)]) expect(table.get(id)).toBeUndefined();
  expect([table.delete(call), table.delete(call), table.get(call.id)]).toEqual([true, false, undefined]);
});
