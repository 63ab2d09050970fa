/** Locals and promises that hold parts of the state. test/fuzz/aliases generates further histories. */
import { GrowMap, GrowSet } from "../../../../decorators/index.ts";
import { FEW_HELD } from "../../../../runtime/parts/membrane/heldState.ts";
import { FEW_SHARED } from "../../../../runtime/parts/async/holders.ts";
import { MAX_GROWTHS } from "../../../../runtime/parts/membrane/sharedValues.ts";
import { fault } from "../../../support/fault.ts";
import { Stage, type Actor, type Entry } from "./stage.ts";

const sleep = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 1));

describe.each([true, false])("in a component that is volatile: %s", (isVolatile) => {
  it("finds the same entry again after a wait", () => {
    const stage = new Stage({ isVolatile });
    stage.act(({ stored }) => stored.set("a", { n: 0, parts: new Map([["p", { n: 0, tags: [] }]]) }));
    stage.act(async ({ stored }, say) => {
      const room = stored.get("a");
      const part = room?.parts?.get("p");
      await sleep();
      say(room?.parts?.get("p") === part);
    });
    stage.ring();
    expect(stage.said).toEqual([true]);
  });

  it("continues a suspended loop where it was, after another handler has added a member and failed", () => {
    const stage = new Stage({ isVolatile });
    stage.act(async ({ stored }, say) => {
      const tags = new Set(["a", "b"]);
      stored.set("a", { n: 0, tags });
      for (const tag of tags) {
        say(tag);
        await sleep();
      }
    });
    stage.act(({ stored }) => {
      stored.get("a")?.tags?.add("c");
      fault();
    });
    while (stage.clock.pending.length > 0) stage.ring();
    expect(stage.said).toEqual(["a", "b"]);
  });

  it("reads a held list that is deeper than the stack", () => {
    const stage = new Stage({ isVolatile });
    stage.act(async ({ stored }) => {
      for (let n = 1; n <= 20_000; n++) stored.set("a", { n, extra: stored.get("a") });
      await sleep();
    });
    expect(stage.read(({ stored }) => stored.get("a")?.n)).toBe(20_000);
  });
});

it.each([
  ["a removal", (tags?: Set<string>): unknown => tags?.delete("a")],
  ["a renewal of the last member", (tags?: Set<string>): unknown => tags?.delete("b") && tags.add("b")],
])("stops instead of undoing %s in a Set over which a loop is suspended", (_, change) => {
  const stage = new Stage();
  stage.act(async ({ stored }, say) => {
    const tags = new Set(["a", "b"]);
    stored.set("a", { n: 0, tags });
    for (const tag of tags) {
      say(tag);
      await sleep();
    }
  });
  stage.act(({ stored }) => {
    change(stored.get("a")?.tags);
    stored.set("b", { n: 0, extra: () => "no log can store this" });
  });
  expect(stage.stops.map(String)).toEqual([expect.stringMatching(/neither committed nor rolled back/)]);
  expect(stage.restart().read(({ stored }) => stored.get("a")?.tags)).toEqual(new Set(["a", "b"]));
});

it("refuses to read a URL in the value of a promise that the constructor has settled", () => {
  const stage = new Stage({
    onConstruct: (node) => void (node.promise = Promise.resolve({ url: new URL("http://a") })),
  });
  stage.act(async ({ promise }, say) => say(((await promise) as { url: URL }).url.host));
  const errors = [...stage.stops, ...stage.failures.map(({ error }) => error)];
  expect([stage.said, errors.map(String)]).toEqual([[], [expect.stringMatching(/instance of URL/)]]);
});

it("logs a write to an entry that a synchronous handler has put into a promise before anyone waited", () => {
  const stage = new Stage();
  stage.act((node) => void (node.promise = new Promise((resolve) => node.waiting.set("a", { resolve }))));
  stage.act(({ stored }) => stored.set("a", { n: 0 }));
  stage.act(({ stored, waiting }) => waiting.get("a")?.resolve(stored.get("a")));
  stage.act(async ({ promise }) => ((await promise) as Entry).n++);
  expect(stage.restart().read(({ stored }) => stored.get("a"))).toEqual({ n: 1 });
});

it("logs a write to the index -1 of an array that a suspended handler has created", () => {
  const stage = new Stage();
  stage.act(async ({ stored }) => {
    const list = ["a"];
    stored.set("a", { n: 0, extra: list });
    await sleep();
    list[list.indexOf("absent")] = "b";
  });
  stage.ring();
  expect(stage.restart().read(({ stored }) => (stored.get("a")?.extra as string[] | undefined)?.[-1])).toBe("b");
});

it("logs a write to an object that two handlers have received, and that the other one has stored since", () => {
  const stage = new Stage();
  stage.act((node) => void (node.promise = Promise.resolve({ n: 0 })));
  for (const stores of [true, false]) {
    stage.act(async ({ promise, stored }) => {
      const entry = (await promise) as Entry;
      await sleep();
      if (stores) stored.set("a", entry);
      else entry.n++;
    });
  }
  stage.ring();
  stage.ring();
  expect(stage.restart().read(({ stored }) => stored.get("a"))).toEqual({ n: 1 });
});

it("does not compare the earlier results of a volatile loop in each iteration", () => {
  const [stage, count] = [new Stage({ isVolatile: true }), 300];
  let reads = 0;
  stage.act(async ({ entries }) => {
    for (let i = 0; i < count; i++) {
      entries.set(String(i), new Proxy({ n: 0, list: [] }, { ownKeys: (entry) => (reads++, Reflect.ownKeys(entry)) }));
      await sleep();
    }
  });
  while (stage.clock.pending.length > 0) stage.ring();
  expect(reads / count).toBeLessThan(10);
});

it("stores an instance with an arrow member that refers to itself", () => {
  class Ring {
    readonly next = this;
    readonly self = (): this => this;
  }
  const stage = new Stage();
  stage.act(({ entries }) => {
    const ring = new Ring();
    const entry = { n: 0, extra: [ring] };
    entries.set("a", Object.assign(ring, { entry }).entry);
  });
  expect(
    stage.read(({ entries }) => (entries.get("a")?.extra as Ring[]).map((one) => one.next === one.self())),
  ).toEqual([true]);
});

it("leaves a value alone that only a cached promise holds", () => {
  const [stage, closed] = [new Stage(), new Error("closed")];
  stage.act((node) => void (node.promise = Promise.resolve({ closed, url: new URL("http://a"), day: new Date(0) })));
  for (const n of [1, 2, 3]) {
    stage.act(async ({ promise }, say) => {
      const value = (await promise) as { closed: Error; url: URL; day: Date };
      say([value.closed === closed, value.url.host, value.day.setTime(n)]);
    });
  }
  expect(stage.said).toEqual([1, 2, 3].map((n) => [true, "a", n]));
});

it("logs a write to an entry that one handler has added to a shared value, and that another finds there", () => {
  const stage = new Stage();
  stage.act((node) => void (node.promise = Promise.resolve([])));
  stage.act(({ stored }) => stored.set("a", { n: 0 }));
  stage.act(async ({ promise }) => {
    const batch = (await promise) as Error[];
    await sleep();
    for (const { cause } of batch) (cause as Entry).n++;
  });
  stage.act(async ({ promise, stored }) =>
    ((await promise) as Error[]).push(new Error("", { cause: stored.get("a") })),
  );
  stage.ring();
  expect(stage.restart().read(({ stored }) => stored.get("a"))).toEqual({ n: 1 });
});

it("runs no getter of a held entry", () => {
  const stage = new Stage();
  stage.act(async ({ entries }, say) => {
    const entry = {
      list: [1],
      get n(): number {
        return this.list.reduce((a, b) => a + b);
      },
    };
    entries.set("a", entry);
    await sleep();
    say(entry.list.pop());
  });
  stage.ring();
  expect([stage.said, stage.stops]).toEqual([[1], []]);
});

it("logs a write to a new lattice that a local has held", () => {
  const votes = (node: Actor): GrowMap<string, GrowSet<number>> => node.stored as never;
  const onConstruct = (node: Actor): void => void Object.assign(node, { stored: new GrowMap(() => new GrowSet()) });
  const stage = new Stage({ onConstruct });
  stage.act(async (node) => {
    const voters = votes(node).at("a");
    await sleep();
    voters.add(2);
  });
  stage.ring();
  expect(new Stage({ onConstruct, disk: stage.disk }).read((node) => votes(node).at("a").has(2))).toBe(true);
});

it("leaves the other parts of a promise's value alone when one part enters the state", () => {
  const stage = new Stage();
  stage.act((node) => void (node.promise = Promise.resolve({ entry: { n: 0 }, day: new Date(0) })));
  for (const n of [1, 2, 3]) {
    stage.act(async ({ promise, stored }) => {
      const { entry, day } = (await promise) as { entry: Entry; day: Date };
      entry.n += day.setTime(n);
      if (n === 1) stored.set("a", entry);
    });
  }
  expect(stage.restart().read(({ stored }) => stored.get("a"))).toEqual({ n: 6 });
});

it("searches a bounded number of a worker's jobs, although they share a constant and their senders still wait", () => {
  const [stage, count, status] = [new Stage(), 500, { code: 200 }];
  let searches = 0;
  stage.act(async ({ waiting }) => {
    for (;;) await new Promise((resolve) => waiting.set("worker", { resolve }));
  });
  const jobs = Array.from(
    { length: count },
    () => new Proxy({ status }, { ownKeys: (job) => (searches++, Reflect.ownKeys(job)) }),
  );
  for (const job of jobs) {
    stage.act(async ({ waiting }) => {
      waiting.get("worker")?.resolve(job);
      await sleep();
    });
  }
  expect(searches / count).toBeLessThan(50);
});

it("does not compare the volatile entries of earlier requests whenever one wakes a worker", () => {
  const [stage, count] = [new Stage({ isVolatile: true }), 300];
  let reads = 0;
  stage.act(async ({ waiting }) => {
    for (;;) await new Promise((resolve) => waiting.set("worker", { resolve }));
  });
  for (let n = 0; n < count; n++) {
    stage.act(async ({ entries, waiting }) => {
      entries.set(String(n), new Proxy({ n }, { ownKeys: (entry) => (reads++, Reflect.ownKeys(entry)) }));
      await Promise.resolve(waiting.get("worker")?.resolve(n));
    });
  }
  expect(reads / count).toBeLessThan(10);
});

it.each([20, 3 * MAX_GROWTHS])(
  "logs writes to the entries that a worker has added to %d jobs of one handler",
  (count) => {
    const stage = new Stage();
    const jobs = Array.from({ length: count }, (): { entry?: Entry } => ({}));
    stage.act(async ({ stored, waiting }) => {
      const received: unknown[] = [];
      while (received.length < count) received.push(await new Promise((resolve) => waiting.set("worker", { resolve })));
      await sleep();
      await sleep();
      (received as typeof jobs).forEach((job, n) => stored.set(String(n), (job.entry = { n: 0 })));
    });
    stage.act(async ({ waiting }) => {
      for (const job of jobs) {
        waiting.get("worker")?.resolve(job);
        await sleep();
      }
      await sleep();
      await sleep();
      for (const { entry } of jobs) if (entry !== undefined) entry.n++;
    });
    while (stage.clock.pending.length > 0) stage.ring();
    expect(stage.restart().read(({ stored }) => [...stored.values()].filter(({ n }) => n === 1).length)).toBe(count);
  },
);

it("stops searching the values that two endless loops have exchanged", () => {
  const stage = new Stage();
  let searches = 0;
  stage.act(async ({ waiting }) => {
    for (;;) await new Promise((resolve) => waiting.set("worker", { resolve }));
  });
  const createJob = (): object => new Proxy({}, { ownKeys: () => (searches++, []) });
  stage.act(({ waiting }) => void setInterval(() => waiting.get("worker")?.resolve(createJob()), 1));
  for (let n = 0; n < 2 * MAX_GROWTHS; n++) stage.ring();
  const before = searches;
  stage.ring();
  expect([before > 0, searches - before]).toEqual([true, 0]);
});

it("does not search a shared value again while only one of its holders runs", () => {
  const stage = new Stage();
  let searches = 0;
  stage.act(async (node) => {
    node.promise = Promise.resolve(new Proxy({}, { ownKeys: () => (searches++, []) }));
    await new Promise(() => undefined);
  });
  stage.act(async ({ promise }) => {
    await promise;
    for (;;) await sleep();
  });
  for (let n = 0; n < 10; n++) stage.ring();
  expect(searches).toBe(1);
});

it("logs the write of a refreshed timer to a promise's value that was stored after the timer had fired", () => {
  const stage = new Stage();
  stage.act((node) => void (node.promise = Promise.resolve({ n: 0, list: [] })));
  stage.act(async (node) => {
    const entry = (await node.promise) as Entry;
    node.timer = setTimeout(() => entry.list?.push(++entry.n), 1);
  });
  stage.ring();
  stage.act(async ({ promise, stored }) => stored.set("a", (await promise) as Entry));
  stage.act(({ timer }) => timer?.refresh());
  stage.ring();
  expect(stage.restart().read(({ stored }) => stored.get("a"))).toEqual({ n: 2, list: [1, 2] });
});

describe("a handler that holds many entries", () => {
  let comparisons = 0;
  const counted = (entry: Entry): Entry => new Proxy(entry, { ownKeys: () => (comparisons++, Reflect.ownKeys(entry)) });
  const countDuring = (run: () => void): number => {
    comparisons = 0;
    run();
    return comparisons;
  };

  it.each([true, false])("stops comparing those that it has replaced (volatile: %s)", (isVolatile) => {
    const stage = new Stage({ isVolatile });
    stage.act(({ stored }) => stored.set("older", { n: 0, list: [] }));
    stage.act(({ stored }) => {
      const create = (): Entry => counted({ n: 0, extra: stored.get("older") });
      setInterval(() => stored.set("a", { n: 0, extra: Array.from({ length: 500 }, create) }), 1);
    });
    const counts = Array.from({ length: 30 }, () => countDuring(() => stage.ring()));
    expect(Math.max(...counts.slice(15))).toBeLessThanOrEqual(Math.max(...counts.slice(0, 15)));
  });

  it("logs its write to a volatile one that another handler has made durable without reading it", () => {
    const stage = new Stage();
    stage.act(({ entries }) => entries.set("a", { n: 0, extra: [] }));
    stage.act(async ({ entries }) => {
      const parts = Array.from({ length: 2 * FEW_HELD }, () => ({ n: 0 }));
      (entries.get("a")?.extra as Entry[]).push(...parts);
      await sleep();
      await sleep();
      for (const part of parts) part.n++;
    });
    stage.ring();
    stage.act(({ entries, stored }) => stored.set("a", entries.get("a") as Entry));
    stage.ring();
    expect(stage.restart().read(({ stored }) => stored.get("a")?.extra)).toEqual(Array(2 * FEW_HELD).fill({ n: 1 }));
  });

  it("does not hand them down a queue of handlers that wait for a lock", () => {
    const [stage, count] = [new Stage(), 20 * FEW_HELD];
    for (let n = 0; n < count; n++) {
      stage.act((node) => {
        node.promise = (node.promise ?? Promise.resolve()).then(async () => {
          await sleep();
          node.stored.set(String(n), counted({ n }));
        });
      });
    }
    const counts = Array.from({ length: count }, () => countDuring(() => stage.ring()));
    expect(Math.max(...counts)).toBeLessThan(5 * FEW_HELD);
  });
});

it("fails a timer of the constructor that has captured a durable collection, whose writes the log would miss", () => {
  const stage = new Stage({ onConstruct: ({ stored }) => void setTimeout(() => stored.clear(), 1) });
  stage.host.start();
  stage.act(({ stored }) => stored.set("a", { n: 0 }));
  stage.ring();
  expect(String(stage.failures[0]?.error)).toMatch(/stored is used under another name/);
  expect(stage.read(({ stored }) => stored.size)).toBe(1);
});

it("lets code read a constant in the initial value of a durable field, although the constructor has started a timer", () => {
  const tags = new Set(["admin"]);
  const onConstruct = ({ stored }: Actor): void => {
    stored.set("a", { n: 0, tags });
    setInterval(() => undefined, 1);
  };
  for (const stage of [new Stage({ onConstruct }), new Stage({ onConstruct })])
    expect(stage.read(({ stored }) => [tags.has("admin"), stored.get("a")?.tags?.size])).toEqual([true, 1]);
});

it.each([0, 2 * FEW_HELD])(
  "logs a write to a job that a worker with %d entries took from its queue at once, and stored later",
  (length) => {
    const stage = new Stage();
    stage.act(async ({ entries, stored, waiting }) => {
      const queue: Entry[] = [];
      entries.set("lane", { n: 0, extra: queue });
      stored.set("earlier", { n: 0, extra: Array.from({ length }, () => ({})) });
      await new Promise((resolve) => waiting.set("worker", { resolve }));
      const job = queue.shift() as Entry;
      await sleep();
      stored.set("a", job);
    });
    stage.act(async ({ entries, waiting }) => {
      const job = { n: 0 };
      (entries.get("lane")?.extra as Entry[]).push(job);
      waiting.get("worker")?.resolve(undefined);
      await sleep();
      job.n++;
    });
    stage.ring(1);
    stage.ring();
    expect(stage.restart().read(({ stored }) => stored.get("a"))).toEqual({ n: 1 });
  },
);

it("does not compare the durable entries of all requests that have only woken a worker", () => {
  const stage = new Stage();
  let reads = 0;
  stage.act(async ({ waiting }) => {
    for (;;) await new Promise((resolve) => waiting.set("worker", { resolve }));
  });
  for (let n = 0; n < 10 * FEW_HELD; n++) {
    reads = 0;
    stage.act(({ stored, waiting }) => {
      stored.set(String(n), new Proxy({ n }, { ownKeys: (entry) => (reads++, Reflect.ownKeys(entry)) }));
      waiting.get("worker")?.resolve(n);
    });
  }
  expect(reads).toBeLessThan(3 * FEW_HELD);
});

it.each([
  [10, 0],
  [1000, 1],
])("gives a debounce that captures a list of %d objects %d warnings", (length, count) => {
  const lines: string[] = [];
  const stage = new Stage({ onSlow: (line) => lines.push(line) });
  for (let n = 0; n < 50; n++) {
    stage.act((node) => {
      const entry = node.stored.get("a") ?? { n, extra: Array.from({ length }, () => ({})) };
      node.stored.set("a", entry);
      clearTimeout(node.timer);
      node.timer = setTimeout(() => entry.n++, 1);
    });
  }
  expect(lines).toEqual(Array(count).fill(expect.stringMatching(/^act is slow.*capture only keys/)));
});

it("logs the writes of a worker to idle entries that another handler has passed through a queue", () => {
  const [stage, length] = [new Stage(), 2 * FEW_HELD];
  stage.act(async ({ entries, waiting }) => {
    await new Promise((resolve) => waiting.set("worker", { resolve }));
    const jobs = (entries.get("lane")?.extra as Entry[]).splice(0);
    await sleep();
    for (const job of jobs) job.n++;
  });
  stage.act(async ({ entries, stored, waiting }) => {
    const jobs = Array.from({ length }, () => ({ n: 0 }));
    jobs.forEach((job, n) => stored.set(String(n), job));
    await sleep();
    entries.set("lane", { n: 0, extra: [...jobs] });
    waiting.get("worker")?.resolve(undefined);
  });
  stage.ring();
  stage.ring();
  expect(stage.restart().read(({ stored }) => [...stored.values()])).toEqual(Array(length).fill({ n: 1 }));
});

it("does not search the earlier entries of a flush whenever it has answered a request", () => {
  const [stage, count] = [new Stage(), 300];
  let reads = 0;
  for (let n = 0; n < count; n++)
    stage.act(async ({ waiting }) => await new Promise((resolve) => waiting.set(String(n), { resolve })));
  stage.act(async ({ stored, waiting }) => {
    for (const [key, { resolve }] of waiting) {
      stored.set(key, new Proxy({ n: 0 }, { ownKeys: (entry) => (reads++, Reflect.ownKeys(entry)) }));
      resolve(await Promise.resolve(key));
    }
  });
  expect(reads / count).toBeLessThan(20);
});

describe.each([true, false])("a worker in a component that is volatile: %s", (isVolatile) => {
  let reads = 0;
  const start = (): Stage => {
    const stage = new Stage({ isVolatile });
    stage.act(async ({ entries, waiting }) => {
      for (;;) {
        await new Promise((resolve) => waiting.set("worker", { resolve }));
        (entries.get("job")?.extra as () => void)();
      }
    });
    return stage;
  };
  const submit = ({ entries, waiting }: Actor): Promise<unknown> =>
    new Promise((extra) => {
      entries.set("job", new Proxy({ n: 0, extra }, { ownKeys: (job) => (reads++, Reflect.ownKeys(job)) }));
      waiting.get("worker")?.resolve(undefined);
    });

  it("forgets the finished jobs of an interval", () => {
    const stage = start();
    stage.act((node) => void setInterval(() => void submit(node), 1));
    for (let n = 0; n < 2 * FEW_SHARED; n++) {
      reads = 0;
      stage.ring();
    }
    expect(reads).toBeLessThan(FEW_SHARED / 4);
  });

  it("does not search all earlier jobs of a handler with which it alternates", () => {
    const stage = start();
    stage.act(async (node, say) => {
      for (let n = 0; n < 2 * FEW_SHARED; n++) {
        reads = 0;
        await submit(node);
      }
      say(reads);
    });
    expect(stage.said[0]).toBeLessThan(FEW_SHARED / 4);
  });
});

it("finds an object again that a handler has added to a held set", () => {
  const stage = new Stage();
  for (let n = 0; n < 3; n++) {
    stage.act(async ({ entries }, say) => {
      if (n === 0) entries.set("a", { n, extra: new Set() });
      const [members, token] = [entries.get("a")?.extra as Set<object>, { n }];
      members.add(token);
      await sleep();
      say(members.delete(token));
    });
  }
  while (stage.clock.pending.length > 0) stage.ring();
  expect(stage.said).toEqual([true, true, true]);
});

it("keeps the write of a stored function to an idle entry that refers to older state", () => {
  const stage = new Stage();
  stage.act(({ entries }) => entries.set("older", { n: 0, list: [] }));
  stage.act(({ entries, waiting }) => {
    const jobs = Array.from({ length: 2 * FEW_HELD }, () => ({ older: entries.get("older") ?? null }));
    entries.set("jobs", { n: 0, extra: jobs });
    waiting.set("cancel", { resolve: () => jobs.forEach((job) => (job.older = null)) });
    setInterval(() => undefined, 1);
  });
  stage.act(async ({ entries }) => [entries.get("jobs"), await new Promise(() => undefined)]);
  stage.ring();
  stage.act(({ waiting }) => waiting.get("cancel")?.resolve(undefined));
  stage.ring();
  expect(stage.read(({ entries }) => entries.get("jobs")?.extra)).toEqual(Array(2 * FEW_HELD).fill({ older: null }));
});
