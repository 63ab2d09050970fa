import { service, stop, type RunningService } from "riven/runtime";
import { Desk, HostedOrders, Orders, type Database, type Row } from "./orders/orders.ts";

const ORDERS = ["a", "b", "c", "d", "e", "f"];
const setId = (row: Row): Promise<void> => Promise.resolve().then(() => void Reflect.set(row, "id", 7));
const failing: Database = { run: () => void JSON.parse("{"), insert: setId };

function spin(milliseconds: number): void {
  for (const end = performance.now() + milliseconds; performance.now() < end;);
}

it("gives the plain class one sink for each object, which discards failures", () => {
  const [desk, info] = [new Desk({ info: () => void JSON.parse("{") }), jest.fn()];
  const watcher = { info };
  desk.note("a", 5, failing);
  for (let round = 0; round < 3; round++) desk.toggle("a", watcher);
  expect([desk.total("a"), info.mock.calls.length]).toEqual([5, 2]);
});

describe.each([Orders, HostedOrders])("%p", (role) => {
  let orders: RunningService<Desk>;
  const [lines, noted]: [string[], string[]] = [[], []];

  beforeAll(async () => {
    const args: [{ info(line: string): void }] = [{ info: (line) => void noted.push(line) }];
    const ports = { rows: () => ({ insert: setId }) };
    orders = await service(role, { args, ports, threads: 2, log: (line) => void lines.push(line) });
  }, 120_000);

  afterEach(() => void orders.removeAllListeners());
  afterAll(() => stop(orders));

  it("rejects the call whose awaited void method throws, before its write", async () => {
    // Whatever a void method returns stays in the application.
    await orders.place("a", 5, { ...failing, run: () => setId });
    await expect(orders.place("a", 9, failing)).rejects.toThrow(/JSON/);
    expect(await orders.total("a")).toBe(5);
  });

  it("discards the failure of a sink, and reaches the sink of the constructor", async () => {
    await orders.note("b", 5, failing);
    expect([await orders.total("b"), noted, lines.filter((line) => line.includes("JSON"))]).toEqual([5, ["b"], []]);
  });

  it("has one sink for each handle", async () => {
    const watcher = { info: jest.fn() };
    for (let round = 0; round < 3; round++) await orders.toggle("a", watcher);
    expect(watcher.info).toHaveBeenCalledTimes(2);
  });

  it("rejects and logs the call of a port or a handle that writes to its argument", async () => {
    await expect(orders.create("a")).rejects.toThrow("insert of the port rows has changed its argument");
    await expect(orders.create("a", failing)).rejects.toThrow("insert of a handle has changed its argument");
    expect(lines.filter((line) => line.includes("has changed its argument"))).toHaveLength(2);
    expect(await orders.create("a", { ...failing, insert: () => Promise.resolve() })).toBeUndefined();
  });

  it.each([3000, 30_000])("delivers the %i events of one call together", async (count) => {
    const runs: string[] = [];
    orders.on("line", (order) => runs.at(-1) === order || runs.push(order));
    await Promise.all(ORDERS.map((order) => orders.list(order, count)));
    expect(runs.toSorted()).toEqual(ORDERS);
  });

  it("gives its lines to the console that the application has by then", async () => {
    const [original, warn, error] = [globalThis.console, jest.fn(), jest.fn()];
    globalThis.console = { ...original, warn, error };
    await orders.print("a").finally(() => (globalThis.console = original));
    expect([warn.mock.calls, error.mock.calls]).toEqual([
      [["order %s", "a", { isOpen: true }]],
      [["Map(1) { 'a' => 1 }"]],
    ]);
  });

  it("keeps a timer close to a slow listener that calls the service, and stops", async () => {
    const { promise: lead, resolve } = Promise.withResolvers<number>();
    let heard = 0;
    const measure = async (): Promise<void> => resolve(((await orders.total("f")) ?? 0) - 3000);
    orders.on("line", () => (spin(0.1), ++heard === 3000 && void measure()));
    await orders.flood("f");
    expect(await lead).toBeLessThan(1500);
    await stop(orders);
  });
});
