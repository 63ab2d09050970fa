// oxlint-disable typescript/await-thenable, typescript/use-unknown-in-catch-callback-variable, typescript/no-unnecessary-condition -- the tests misuse promises on purpose
import { randomBytes, randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { quorum, sink } from "../../../../decorators/index.ts";
import { Inputs } from "../../../../runtime/host/scope/inputs.ts";
import { partitionOf, type RoleRoutes } from "../../../../runtime/index.ts";
import { SimulatedInputs } from "../../../../tools/simulator/host/simulatedInputs.ts";
import { fault } from "../../../support/fault.ts";
import { Stage, type Action, type Actor, type Entry } from "./stage.ts";
import { describeFailure } from "../../../../runtime/host/thrownErrors.ts";

const NATIVE = Promise.resolve();

function fail(): never {
  throw new Error("no");
}

const rolledBack = (stage: Stage): readonly boolean[] => stage.failures.map(({ isRolledBack }) => isRolledBack);
const wait = (node: Actor, key = "a"): Promise<unknown> => new Promise((resolve) => node.waiting.set(key, { resolve }));

describe("a write outside an activation, as the native timer of an unbound module makes it", () => {
  function afterWriting(write: (node: Actor) => unknown): Stage {
    const stage = new Stage();
    const held: Actor[] = [];
    stage.act((node) => {
      node.stored.set("a", { n: 1 });
      held.push(node);
    });
    held.forEach(write);
    for (let i = 0; i < 2; i++) stage.act((node, say) => say([...node.stored.keys(), ...node.entries.keys()]));
    return stage;
  }

  it("is undone and reported if it changes durable bytes", () => {
    const stage = new Stage();
    const held: Actor[] = [];
    const bytesOf = (node: Actor): Uint8Array => node.stored.get("a")?.extra as Uint8Array;
    stage.act((node) => {
      node.stored.set("a", { n: 1, extra: new Uint8Array([1]) });
      held.push(node);
    });
    held.forEach(bytesOf);
    stage.act(() => undefined);
    expect(stage.failures).toEqual([]);
    for (const node of held) bytesOf(node).fill(7);
    expect([stage.read((node) => bytesOf(node)[0]), rolledBack(stage)]).toEqual([1, [true]]);
  });

  it.each([(node: Actor) => node.stored.delete("a"), (node: Actor) => node.stored.set("b", { n: 2 })])(
    "is undone and reported if the state is durable: %#",
    (write) => {
      const { said, failures } = afterWriting(write);
      expect(failures.map(({ error }) => String(error))).toEqual([expect.stringContaining("riven/register")]);
      expect(said).toEqual([["a"], ["a"]]);
    },
  );

  it("is undone in a durable entry that the code has looked up", () => {
    const stage = afterWriting((node) => Object.assign(node.stored.get("a") ?? {}, { n: 2 }));
    expect([stage.failures.length, stage.read((node) => node.stored.get("a"))]).toEqual([1, { n: 1 }]);
  });

  it("lets a later removal from the same volatile collection be rolled back", () => {
    const stage = afterWriting((node) => node.entries.set("b", { n: 2 }).set("c", { n: 3 }).delete("b"));
    stage.act((node) => node.entries.delete("c") && fault());
    expect(stage.read((node) => [...node.entries.keys()])).toEqual(["c"]);
  });

  it("stays if the state is volatile, because the application may share an object with the role", () => {
    const { said, failures } = afterWriting((node) => node.entries.set("b", { n: 2 }));
    expect([said.at(-1), failures]).toEqual([["a", "b"], []]);
  });
});

describe("an activation", () => {
  it("includes every reaction that needs no further message", () => {
    const stage = new Stage();
    stage.act(async (node, say) => {
      queueMicrotask(() => say("microtask"));
      node.count = await Promise.resolve(1);
      say(node.count);
    });
    expect([stage.said, stage.host.counters.activations]).toEqual([["microtask", 1], 1]);
  });

  const begin: Action = (node, say) => {
    node.count = 1;
    setTimeout(() => say("timer"));
    void node.audience.fetch({ what: "x" });
    void Promise.resolve().then(() => say("reaction"));
  };

  it("keeps its writes, timers, requests and reactions when its synchronous start throws", () => {
    const stage = new Stage();
    stage.act((node, say) => [begin(node, say), fail()]);
    stage.ring();
    expect([stage.said, stage.payloadsOf("fetch"), rolledBack(stage)]).toEqual([
      ["reaction", "timer"],
      [{ what: "x" }],
      [false],
    ]);
    expect(stage.read((node) => node.count)).toBe(1);
  });

  it("is rolled back after a fault, with its timers, requests and reactions", () => {
    const stage = new Stage();
    stage.act((node, say) => [begin(node, say), fault()]);
    expect([stage.sent, stage.clock.pending, rolledBack(stage)]).toEqual([[], [], [true]]);
    expect(stage.read((node) => node.count)).toBe(0);
  });

  it("unsettles the promises and restores the timers that it touched before a fault", () => {
    const stage = new Stage();
    stage.act(async (node, say) => {
      node.timer = setTimeout(() => say("timer"), 5);
      say(await (node.promise = wait(node)));
    });
    stage.act((node, say) => {
      void node.promise?.then(() => say("undone reaction"));
      node.waiting.get("a")?.resolve("first");
      clearTimeout(node.timer);
      fault();
    });
    stage.act((node) => node.waiting.get("a")?.resolve("second"));
    stage.act((node) => void node.timer?.refresh());
    stage.ring();
    expect(stage.said).toEqual(["second", "timer"]);
  });

  it("undoes nothing after an await or in a callback, and counts the failure", () => {
    const stage = new Stage();
    stage.act(async (node, say) => {
      setTimeout(() => (node.count += 10) && fail());
      await Promise.resolve();
      node.count++;
      say("kept");
      fail();
    });
    stage.ring();
    expect([stage.said, stage.read((node) => node.count), rolledBack(stage)]).toEqual([["kept"], 11, [false, false]]);
  });

  it("fails on a native promise, and names the fix", () => {
    const stage = new Stage();
    stage.act(() => NATIVE);
    stage.act(async () => await NATIVE);
    expect(stage.failures.map(({ error }) => String(error))).toEqual(
      Array(2).fill(expect.stringMatching(/riven\/register/)),
    );
  });

  it("stops its instance if it has run continuations and cannot be logged", () => {
    const stage = new Stage();
    stage.act(async (node) => node.stored.set("a", { n: 0, extra: await Promise.resolve(fail) }));
    expect([rolledBack(stage), stage.stops]).toEqual([[true], []]);
    stage.act((node) => void setTimeout(() => node.stored.set("a", { n: 0, extra: Promise.resolve() })));
    stage.ring();
    stage.act((_, say) => say("too late"));
    expect([stage.said, stage.stops.map(({ message }) => message)]).toEqual([
      [],
      [expect.stringMatching(/neither committed/)],
    ]);
  });

  it("leaves Node's own globals to code outside a host", async () => {
    expect(Promise.resolve().constructor).toBe(NATIVE.constructor);
    expect(await sleep(0, "value")).toBe("value");
    expect(await quorum(1, [Promise.reject(new Error("no")), 2])).toEqual([2]);
  });
});

describe("timers", () => {
  it("repeat until they are cleared, and pass their arguments", () => {
    const stage = new Stage();
    stage.act((node, say) => {
      const tick = (step: number): void => {
        say((node.count += step));
        if (node.count === 4) clearInterval(node.timer);
      };
      node.timer = setInterval(tick, 10, 2).unref();
      clearImmediate(setImmediate(fail));
    });
    stage.ring();
    stage.ring();
    expect([stage.said, stage.clock.pending, stage.read((node) => node.timer?.hasRef())]).toEqual([[2, 4], [], false]);
  });

  it("fire again after a refresh, unless they were cleared", () => {
    const stage = new Stage();
    stage.act((node, say) => void (node.timer = setTimeout(() => say("rang"), 10)));
    stage.ring();
    stage.act((node) => void node.timer?.refresh());
    stage.ring();
    stage.act((node) => void node.timer?.close().refresh());
    expect([stage.said, stage.clock.pending]).toEqual([["rang", "rang"], []]);
  });

  it("of a sink are not the node's", () => {
    const started: NodeJS.Timeout[] = [];
    const log = sink({ info: () => started.push(setTimeout(() => undefined, 10)) });
    const stage = new Stage();
    stage.act(() => void log.info());
    started.forEach((timer) => clearTimeout(timer));
    expect([started.length, stage.clock.pending]).toEqual([1, []]);
  });

  it("of a constructor begin when the node starts", () => {
    const stage = new Stage({ onConstruct: (node) => void sleep(10, 7).then((value) => (node.count = value)) });
    expect(stage.clock.pending).toEqual([]);
    stage.host.start();
    stage.ring();
    expect(stage.read((node) => node.count)).toBe(7);
  });
});

describe("inputs", () => {
  it("give an activation one reading of the clock", () => {
    const stage = new Stage({ inputs: new SimulatedInputs(() => 0) });
    for (let i = 0; i < 2; i++) stage.act(async (_, say) => say([Date.now(), new Date().getTime(), await Date.now()]));
    const [first] = (stage.said[0] ?? []) as number[];
    expect(stage.said).toEqual([Array(3).fill(first), Array(3).fill(Number(first) + 1)]);
  });

  it("are repeated by a replay", () => {
    const draw = (inputs: SimulatedInputs): unknown =>
      new Stage({ inputs }).read(() => [
        ...[Math.random(), randomUUID(), crypto.randomUUID(), randomBytes(3).toString("hex"), performance.now()],
      ]);
    const [recording, replay] = [new SimulatedInputs(() => 3), new SimulatedInputs(undefined)];
    const drawn = draw(recording);
    replay.begin(recording.drawn);
    expect(draw(replay)).toEqual(drawn);
    expect(draw(replay)).not.toEqual(drawn);
  });

  it("end a loop that waits for the clock, but neither a long sweep nor the next activation", () => {
    let time = 0;
    const clock = jest.spyOn(globalThis.performance, "now").mockImplementation(() => time);
    const inputs = new Inputs(new SimulatedInputs(() => 0));
    const sweep = (readings: number): void => {
      for (let i = 0; i < readings; i++) inputs.now();
    };
    try {
      sweep(1_001_000);
      time = 5000;
      expect(() => inputs.elapsed()).toThrow("Await a timer in every iteration.");
      inputs.begin();
      sweep(1_001_000);
    } finally {
      clock.mockRestore();
    }
  });

  it("record only the last of repeated draws", () => {
    const source = new SimulatedInputs(() => 0);
    const inputs = new Inputs(source);
    const id = inputs.draw("uuid", 0, (uuid) => uuid.startsWith("00"));
    expect(source.drawn).toEqual([{ kind: "uuid", value: id }]);
  });
});

describe("requests", () => {
  const fetching = (stage: Stage): void =>
    stage.act((node, say) =>
      node.audience.fetch({ what: "x" }).then(
        (reply) => say([reply, Object.isFrozen(reply)]),
        (error: Error & { code?: string }) => say([error.name, error.message, error.code]),
      ),
    );

  it("are rejected with the name, the message and the codes of the error", () => {
    const [stage, sent] = [new Stage(), { name: "Busy", message: "later", status: 429, statusCode: 503 }];
    stage.ask(() => Promise.reject(Object.assign(new Error(), sent, { code: {} })));
    expect(stage.payloadsOf("answer@reply")).toEqual([{ error: sent }]);
  });

  it("are matched with their replies in any order", () => {
    const stage = new Stage();
    fetching(stage);
    fetching(stage);
    stage.reply(1, { error: { name: "Missing", message: "gone", code: "E1" } });
    stage.reply(0, { value: { n: 1 } });
    expect([stage.said, stage.clock.pending]).toEqual([
      [
        ["Missing", "gone", "E1"],
        [{ n: 1 }, false],
      ],
      [],
    ]);
  });

  it("ignore a reply that is late, from another node, or meant for an earlier incarnation", () => {
    const stage = new Stage();
    fetching(stage);
    stage.reply(0, { value: { n: 1 } }, { role: "Actor", id: "actor-1" });
    stage.ring();
    stage.reply(0, { value: { n: 2 } });
    expect(stage.said).toEqual([
      ["OutcomeUnknown", "fetch to Audience/audience was not answered within 100 ms.", undefined],
    ]);
    const next = stage.restart();
    next.sent.push(...stage.sent.slice(0, 1));
    fetching(next);
    next.reply(0, { value: { n: 3 } });
    expect(next.said).toEqual([]);
  });

  it("are rejected when the handler throws or returns what cannot be sent", () => {
    const stage = new Stage();
    stage.ask((node) => (node.count = 1) && fail());
    stage.ask(async (node) => (node.count += await Promise.resolve(2)) && fail());
    stage.ask(async () => await Promise.resolve(fail));
    stage.ask((node) => node.count);
    const [error, unsendable] = [
      { name: "Error", message: "no" },
      expect.objectContaining({ name: "PayloadError" }) as unknown,
    ];
    expect(stage.payloadsOf("answer@reply")).toEqual([{ error }, { error }, { error: unsendable }, { value: 3 }]);
  });

  it("are logged as rejected, without a stack, when a continuation says no", () => {
    const stage = new Stage();
    stage.ask(async () => (await sleep(1, true)) && fail());
    stage.ring();
    expect(stage.failures.map(describeFailure)).toEqual([
      expect.stringMatching(/: answer rejected a request\. Error: no$/),
    ]);
  });
});

describe("durability", () => {
  it("holds a reply, and a rejection, until the state that it reveals is stable", () => {
    const stage = new Stage({ isSlow: true });
    stage.ask((node) => node.stored.set("a", { n: 1 }).size);
    stage.ask((node) => node.stored.has("a") && fail());
    expect(stage.sent).toEqual([]);
    stage.sync();
    expect(stage.sent).toHaveLength(2);
  });

  it("holds the output of a continuation for what it read before its suspension, or through a local", () => {
    const stage = new Stage({ isSlow: true });
    stage.act((node) => void node.stored.set("a", { n: 1 }));
    stage.act((node, say) => {
      const entry = node.stored.get("a");
      const before = entry?.n;
      setTimeout(() => say(before));
      setTimeout(() => say(entry?.n));
    });
    stage.ring();
    expect(stage.said).toEqual([]);
    stage.sync();
    stage.act((node) => void ((node.stored.get("a") as Entry).n = 2));
    stage.ring();
    expect(stage.said).toEqual([1]);
    stage.sync();
    expect(stage.said).toEqual([1, 2]);
  });
});

describe.each([true, false])("a timer that is refreshed after it has fired (volatile: %s)", (isVolatile) => {
  const entryOf = (node: Actor): Entry => node.entries.get("a") ?? fail();

  /** Stores the entry, and fires a timer that holds it. The callback runs from the second time on. */
  function fired(entry: Entry, callback: (node: Actor) => unknown): Stage {
    const stage = new Stage({ isVolatile });
    let rings = 0;
    stage.act((node) => {
      node.entries.set("a", entry);
      node.timer = setTimeout(() => rings++ > 0 && callback(node));
    });
    stage.ring();
    return stage;
  }

  it("does not hide the later writes of the handler from a rollback", () => {
    const stage = fired({ n: 0, list: [] }, () => undefined);
    stage.act((node) => {
      entryOf(node).n++;
      node.timer?.refresh();
      entryOf(node).list = [1];
      fault();
    });
    expect(stage.read(entryOf)).toEqual({ n: 0, list: [] });
  });

  it("finds the object that it holds in the state", () => {
    const entry = { n: 0, list: [] };
    const seen: boolean[] = [];
    const stage = fired(entry, (node) => seen.push(entryOf(node) === entry));
    stage.act((node) => {
      entryOf(node).n++;
      node.timer?.refresh();
      setTimeout(() => undefined);
    });
    stage.ring();
    expect(seen).toEqual([true]);
  });

  it("inserts properties whose order a later rollback restores", () => {
    const entry: Entry = {
      n: 0,
      list: [],
      ...Object.fromEntries(Array.from({ length: 20 }, (_, i) => [`k${String(i)}`, i])),
    };
    const stage = fired(entry, () => (entry.extra = 1));
    stage.act((node) => Reflect.deleteProperty(entryOf(node), "k0"));
    stage.act((node) => void node.timer?.refresh());
    stage.ring();
    stage.act((node) => void (entryOf(node).tags = new Set()));
    const before = Object.keys(entry);
    stage.act((node) => Reflect.deleteProperty(entryOf(node), "k1") && fault());
    expect([Object.keys(entry), rolledBack(stage)]).toEqual([before, [true]]);
  });
});

describe("state that a local holds across a suspension", () => {
  const create = (): Entry => ({ n: 0, tags: new Set(["x"]), list: [1], parts: new Map([["p", { n: 0 }]]) });
  const renew = (entry: Entry): unknown => entry.tags?.delete("x") && entry.tags.add("x");
  const EDITS: readonly ((entry: Entry) => unknown)[] = [
    (entry) => entry.n++,
    (entry) => entry.tags?.add("y"),
    renew,
    (entry) => entry.list?.push(entry.n),
    (entry) => entry.list?.shift(),
    (entry) => entry.parts?.set(`q${String(entry.n)}`, { n: 5 }),
    (entry) => entry.parts?.delete("p"),
    (entry) => entry.parts?.forEach((part) => part.n++),
    (entry) => (entry.extra = { list: [entry.n] }),
    (entry) => (entry.extra as { list: number[] } | undefined)?.list.push(9),
    (entry) => delete entry.extra,
    (entry) => delete entry.list,
  ];
  const removesEntry = (before: Entry, edit: (typeof EDITS)[number] | undefined): boolean => {
    if (edit === renew) return true;
    const after = structuredClone(before);
    edit?.(after);
    return (["tags", "parts"] as const).some((name) => {
      const keys = [...(after[name]?.keys() ?? [])];
      return [...(before[name]?.keys() ?? [])].some((key, at) => key !== keys[at]);
    });
  };
  const step = fc.tuple(fc.constantFrom("local", "handler", "failing handler"), fc.nat(EDITS.length - 1));
  const main = { component: "main" };
  const volatile = {
    components: { main: { partitions: 1, partitioned: false } },
    handlers: { act: main, answer: main },
    timers: {},
  };
  const observer = { onRead: () => undefined, onWrite: () => undefined };

  it.each([
    ["stored", {}],
    ["stored", { observer }],
    ["entries", { routes: volatile }],
  ] as const)("in the field %s keeps its identity, and is rolled back and logged (%#)", async (field, options) => {
    const property = fc.property(
      fc.boolean(),
      fc.boolean(),
      fc.array(step, { maxLength: 12 }),
      (isNew, isFlat, steps) => {
        const stage = new Stage(options);
        const initial = (): Entry => (isFlat ? { n: 0, tags: new Set(["x"]) } : create());
        const model = initial();
        const undone: boolean[] = [];
        let edit = EDITS[0];
        if (!isNew) stage.act((node) => void node[field].set("a", initial()));
        stage.act(async (node, say) => {
          const entry = node[field].get("a") ?? initial();
          node[field].set("a", entry);
          for (;;) {
            if (await wait(node)) say(node[field].get("a") === entry);
            else edit?.(entry);
          }
        });
        for (const [who, index] of steps) {
          edit = EDITS[index];
          // The suspended handler could be in a loop over a collection that it has created, which an undo would disturb.
          const stands = who === "failing handler" && isNew && removesEntry(model, edit);
          if (who === "failing handler") undone.push(!stands);
          if (who !== "failing handler" || stands) edit?.(model);
          stage.act((node) => {
            if (who === "local") return node.waiting.get("a")?.resolve(false);
            edit?.(node[field].get("a") as Entry);
            if (who === "failing handler") fault();
          });
        }
        stage.act((node) => node.waiting.get("a")?.resolve(true));
        const contentOf = (one: Stage): unknown =>
          one.read((node) =>
            JSON.stringify(
              node[field].get("a"),
              (_, value) => (value instanceof Map || value instanceof Set ? [...value] : value) as unknown,
            ),
          );
        const expected = JSON.stringify(
          model,
          (_, value) => (value instanceof Map || value instanceof Set ? [...value] : value) as unknown,
        );
        expect([stage.said, stage.stops, rolledBack(stage), contentOf(stage)]).toEqual([[true], [], undone, expected]);
        if (field === "stored") expect(contentOf(stage.restart())).toBe(expected);
      },
    );
    await fc.assert(property, { numRuns: 200 });
  });

  it("is reported to the observer by its path", () => {
    const writes: string[] = [];
    const stage = new Stage({
      observer: {
        ...observer,
        onWrite: ({ field, keys }, aspect) => aspect === "value" && writes.push([field, ...keys].join()),
      },
    });
    stage.act((node) => {
      const entry = create();
      const part = entry.parts?.get("p") as { n: number };
      node.entries.set("a", entry);
      setTimeout(() => part.n++);
    });
    stage.ring();
    expect(writes).toContain("entries,a,parts,p,n");
  });

  it("is logged when a timer that has fired is refreshed", () => {
    const stage = new Stage();
    stage.act((node) => {
      let entry: Entry | undefined;
      node.timer = setTimeout(() => (entry ? entry.n++ : node.stored.set("a", (entry = { n: 0 }))));
    });
    stage.ring();
    stage.act((node) => void node.timer?.refresh());
    stage.ring();
    expect(stage.restart().read((node) => node.stored.get("a")?.n)).toBe(1);
  });

  it("is logged when it has waited in a promise", () => {
    const stage = new Stage();
    stage.act((node) => {
      const entry = create();
      node.stored.set("a", entry);
      node.promise = Promise.resolve(entry);
    });
    stage.act(async (node) => ((await node.promise) as Entry).list?.push(2));
    expect(stage.restart().read((node) => node.stored.get("a")?.list)).toEqual([1, 2]);
  });

  describe.each<[string, (entry: Entry) => Set<unknown> | Map<unknown, unknown>, (key: unknown) => unknown]>([
    ["a member of a set", (entry) => new Set(["first", entry, "last"]), (key) => key],
    [
      "a key of a map",
      (entry) => new Map<unknown, unknown>(["first", entry, "last"].map((key, i) => [key, i])),
      (key) => key,
    ],
    ["a part of a member", (entry) => new Set(["first", [entry], "last"]), (key) => (key as readonly Entry[])[0]],
  ])("as %s", (_, collect, unwrap) => {
    type Collection = ReturnType<typeof collect>;
    function change(node: Actor, collection: Collection): boolean {
      const entry = unwrap([...collection.keys()][1]) as Entry;
      entry.n++;
      entry.list?.push(2);
      return entry === node.stored.get("a");
    }

    it.each(["a promise", "a timer"])("keeps its identity and is logged when it has waited in %s", (place) => {
      const stage = new Stage();
      stage.act((node, say) => {
        const entry = create();
        const collection = collect(entry);
        node.stored.set("a", entry);
        if (place === "a promise") node.promise = Promise.resolve(collection);
        else setTimeout(() => say(change(node, collection)));
      });
      if (place === "a promise") stage.act(async (node, say) => say(change(node, (await node.promise) as Collection)));
      else stage.ring();
      expect(stage.said).toEqual([true]);
      expect(stage.restart().read((node) => node.stored.get("a"))).toMatchObject({ n: 1, list: [1, 2] });
    });
  });
});

describe("the ownership check", () => {
  const route = { component: "main", key: (m: { key: string }) => m.key, by: "m.key" };
  const state = { entries: { at: [0] }, waiting: { at: [0] } };
  const routes: RoleRoutes = {
    components: { main: { partitions: 2, partitioned: true, continues: true, state } },
    handlers: { act: route, answer: route },
    timers: {},
  };
  const [own = "", other = ""] = ["a", "b", "c", "d", "e", "f", "g"].filter((key) => partitionOf(key, 2) === 0);

  it("applies the key of its creator to a continuation", () => {
    const stage = new Stage({ routes, comparesRoutingKeys: true });
    stage.act((node) => void setTimeout(() => node.entries.set(own, { n: 1 })), own);
    stage.act((node) => void setTimeout(() => node.entries.set(own, { n: 2 })), other);
    stage.ring();
    expect(stage.stops).toEqual([]);
    stage.ring();
    expect(stage.stops.map(({ message }) => message)).toEqual([expect.stringMatching(/act .*routed by the key/s)]);
  });
});
