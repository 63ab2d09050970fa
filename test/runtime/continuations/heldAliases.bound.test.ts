/** Locals and promises that hold parts of the state. test/fuzz/aliases generates further histories. */
import { Stage, type Entry } from "./stage.ts";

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
      throw new Error("The set is full.");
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

it("logs a write to an entry that a synchronous handler has put into a promise before anyone waited", () => {
  const stage = new Stage();
  stage.act((node) => void (node.promise = new Promise((resolve) => node.waiting.set("a", { resolve }))));
  stage.act(({ stored }) => stored.set("a", { n: 0 }));
  stage.act(({ stored, waiting }) => waiting.get("a")?.resolve(stored.get("a")));
  stage.act(async ({ promise }) => ((await promise) as Entry).n++);
  expect(stage.restart().read(({ stored }) => stored.get("a"))).toEqual({ n: 1 });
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
      entries.set(String(i), {
        get n() {
          return ++reads;
        },
        list: [],
      });
      await sleep();
    }
  });
  while (stage.clock.pending.length > 0) stage.ring();
  expect(reads / count).toBeLessThan(10);
});

it("stores an instance with an arrow member that refers to itself", () => {
  class Ring {
    readonly next = this;
    readonly self = (): Ring => this;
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
