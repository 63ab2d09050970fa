/** Runs loans as a process does, where the state is untracked. */
import { Ask, Role, type Ref } from "../../../../../decorators/index.ts";
import { instances, system, type ComponentRoute } from "../../../../../runtime/index.ts";
import { partitionOf } from "../../../../../runtime/wire/routing/partitionOf.ts";
import { start } from "../../../../support/start.ts";

@Role({ external: true })
abstract class User {}

class Idle extends User {
  request(): undefined {
    return undefined;
  }
}

type Row = Record<string, unknown>;
type Step = (store: Store, from: Ref<User>) => unknown;
/** The bodies of the handlers. A message names one by its index. */
const steps: Step[] = [];

@Role()
class Store {
  ballot = 0;
  total = 5;
  view: { leader: { term: number }; members: Set<number>; log: number[] } | null = null;
  readonly rows = new Map<string, Row>();

  @Ask() keyed(m: { key: string; step: number }, from: Ref<User>): unknown {
    return steps[m.step]?.(this, from);
  }

  @Ask() borrowing(m: { step: number }, from: Ref<User>): unknown {
    return steps[m.step]?.(this, from);
  }

  row(key: string): Row {
    return this.rows.get(key) ?? {};
  }
}

class Counter {
  count = 0;
  next(): number {
    return ++this.count;
  }
}

const [A = "", B = ""] = [0, 1].map((partition) =>
  "abcdefgh".split("").find((key) => partitionOf(key, 2) === partition),
);
let stop: () => Promise<void>;
afterEach(() => stop());

async function open(
  component: Partial<ComponentRoute> = {},
  escalates: "before writing" | "anywhere" = "before writing",
) {
  const borrowing = {
    component: "main",
    borrows: { ballot: "whole", view: "whole", total: "whole", rows: "on demand" },
  } as const;
  const keyed = { ...borrowing, key: (m: { key: string }) => m.key, by: "m.key", escalates } as const;
  const main = {
    partitions: 2,
    partitioned: true,
    coordinator: "coordinator",
    replicates: ["ballot", "view"],
    merges: { total: "sum" } as const,
    state: { rows: { at: [0] }, total: "whole" } as const,
    owners: { rows: ([key]: string[]) => key },
    ...component,
  };
  const components = { main, coordinator: { partitions: 1, partitioned: false, coordinates: "main" } };
  const running = await start({
    system: system({ name: "store", roles: [instances(Store, ["store"])], clients: { driver: Idle } }),
    rewritten: {
      components: { Store: { main: Store } },
      routing: { roles: { Store: { components, handlers: { keyed, borrowing }, timers: {} } } },
    },
    log: () => undefined,
  });
  stop = () => running.stop();
  const client = running.connect(User);
  const at = (key: string, step: Step) => client.ask(Store, "store", "keyed", { key, step: steps.push(step) - 1 });
  return {
    at,
    put: (key: string, row: Row) => at(key, ({ rows }) => void rows.set(key, row)),
    borrow: (step: Step) => client.ask(Store, "store", "borrowing", { step: steps.push(step) - 1 }),
  };
}

it("escalates only the first of many messages with a new ballot, and keeps their order", async () => {
  const { at } = await open();
  const attempts: number[] = [];
  const accept = (ballot: number, n: number) =>
    at(A, (store) => {
      attempts.push(n);
      return (store.ballot = Math.max(store.ballot, ballot));
    });
  expect(await Promise.all([1, 1, 1, 2, 1].map(accept))).toEqual([1, 1, 1, 2, 2]);
  expect(attempts).toEqual([0, 0, 1, 2, 3, 3, 4]);
  expect(await at(B, ({ ballot }) => ballot)).toBe(2);
});

it("undoes the earlier writes of a handler that changes the inside of a replica", async () => {
  const { at, borrow } = await open({}, "anywhere");
  await at(A, (store) => (store.view = { leader: { term: 0 }, members: new Set(), log: [] }));
  for (const n of [1, 2]) {
    await at(A, (store) => [store.total++, store.view && store.view.leader.term++]);
    await at(A, (store) => [store.total++, store.view?.members.add(n)]);
    await at(A, (store) => [store.total++, store.view?.log.push(n)]);
  }
  await at(A, ({ view }) => view?.members.delete(1));
  expect(await at(B, ({ view }) => view)).toEqual({ leader: { term: 2 }, members: new Set([2]), log: [1, 2] });
  expect(await borrow(({ total }) => total)).toBe(11);
});

it("escalates an async handler that leaves its key", async () => {
  const { at } = await open();
  await at(A, async ({ rows }) => {
    rows.set(B, { n: 1 });
    await Promise.resolve();
    rows.set(A, { n: 2 });
  });
  expect([await at(B, (store) => store.row(B)), await at(A, (store) => store.row(A))]).toEqual([{ n: 1 }, { n: 2 }]);
});

it("lends and returns more than fits a message", async () => {
  const { at, put, borrow } = await open();
  const BYTES = 9 * 2 ** 20;
  for (const key of [A, B]) await put(key, { bytes: new Uint8Array(BYTES) });
  await borrow(({ rows }) => rows.forEach((row) => (row["bytes"] as Uint8Array).fill(7)));
  for (const key of [A, B]) expect(await at(key, (store) => (store.row(key)["bytes"] as Uint8Array).at(-1))).toBe(7);
});

it("copies only the values that a handler uses", async () => {
  const { put, borrow } = await open();
  await put(A, { uncopyable: () => 1 });
  expect(await borrow(({ rows }) => [...rows.set("small", {}).keys()].sort())).toEqual([A, "small"].sort());
});

it("fails only the loan that needs an entry which cannot be copied", async () => {
  const { put, borrow } = await open();
  await put(A, { uncopyable: () => 1 });
  await put(B, { n: 1 });
  const outcomes = await Promise.allSettled([B, A, B].map((key) => borrow((store) => store.row(key)["n"])));
  expect(outcomes).toMatchObject([{ value: 1 }, { status: "rejected" }, { value: 1 }]);
});

it("does not let a handler catch the lack of an entry", async () => {
  const { put, borrow } = await open();
  await put(A, { n: 1 });
  const guarded: Step = (store) => {
    try {
      return [++store.ballot, store.row(A)];
    } catch {
      return "caught";
    }
  };
  expect(await borrow(guarded)).toEqual([1, { n: 1 }]);
});

it("changes the object that a continuation may hold, and replaces it only if the handler does", async () => {
  const { put, borrow } = await open();
  const held = { n: 1 };
  await put(A, held);
  await borrow((store) => (store.row(A)["n"] = 2));
  await borrow(({ rows }) => void rows.set(A, { n: 2 }));
  await borrow((store) => (store.row(A)["n"] = 3));
  expect(held).toEqual({ n: 2 });
});

it("refuses an edit that the view of an array would refuse after the decision", async () => {
  const { put, borrow } = await open({}, "anywhere");
  await put(A, { list: [1] });
  const assign = (name: string) => borrow((store) => Reflect.set(store.row(A)["list"] as object, name, 2));
  await expect(assign("total")).rejects.toThrow("the property total");
  await assign("-1");
  expect(await borrow((store) => Object.keys(store.row(A)["list"] as object))).toEqual(["0", "-1"]);
});

it("lends references to nodes, and instances of the listed classes", async () => {
  const { at, borrow } = await open({ classes: () => [Counter] });
  await borrow(({ rows }, from) => void rows.set(A, { counter: new Counter(), from }));
  const use: Step = (store, from) => [(store.row(A)["counter"] as Counter).next(), store.row(A)["from"] === from];
  expect([await at(A, use), await borrow(use), await at(A, use)]).toEqual([1, 2, 3].map((count) => [count, true]));
});

it("rejects an instance that it could copy, but that the log of a partition could not restore", async () => {
  const { at, borrow } = await open({ classes: () => [Counter], durable: ["ballot", "total", "view", "rows"] });
  const store: Step = ({ rows }) => void rows.set(A, { counters: [new Counter()] });
  await expect(borrow(store)).rejects.toThrow("would hold an instance of Counter");
  expect(await at(A, ({ rows }) => rows.has(A))).toBe(false);
});

it.each<[string, Step]>([
  ["one object in several partitions", (store) => store.rows.set(B, store.row(A))],
  ["one object in several partitions", (store) => store.rows.set(B, (store.row(A)["new"] = {}))],
  ["one object in several partitions", ({ rows }) => rows.set(B, { rows })],
  ["a suspended handler may hold it", (store) => store.rows.set(B, store.row(A)).delete(A)],
  ["must stay an integer", (store) => (store.total /= 2)],
  ["holds a function", ({ rows }) => rows.set(B, { call: () => 1 })],
  ["holds an instance of Counter", ({ rows }) => rows.set(B, { counter: new Counter() })],
  ["holds an object as a key", ({ rows }) => rows.set(B, { members: new Set([{}]) })],
  ["waits for a promise, a reply or a timer", () => setTimeout(() => undefined, 1)],
])("rejects a loan without effect: %s", async (reason, step) => {
  const { put, borrow } = await open({ continues: true });
  await put(A, { n: 1 });
  await expect(borrow((store, from) => [store.ballot++, step(store, from)].length)).rejects.toThrow(reason);
  expect(await borrow(({ ballot, rows }) => [ballot, ...rows])).toEqual([0, [A, { n: 1 }]]);
});
