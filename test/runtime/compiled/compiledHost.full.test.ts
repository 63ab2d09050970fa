/** The classes here are instrumented by hand. test/compiled compares the compiler's output with the membrane. */
import { holdsOnlyCompiled } from "../../../runtime/compiled/compiledClasses.ts";
import v8 from "node:v8";
import { Durable, journal, On, Role, sink, type Ref } from "riven";
import {
  collection,
  markComponent,
  markHelper,
  property,
  removeProperty,
  unchecked,
  watchClass,
} from "../../../runtime/compiled/compiledCode.ts";
import { decodeRecord } from "../../../runtime/durability/durableRecord.ts";
import { replayFields } from "../../../runtime/durability/durableReplay.ts";
import { ComponentHost, type ComponentHostOptions } from "../../../runtime/host/componentHost.ts";
import { deploy } from "../../../runtime/system/deployment.ts";
import { passiveDriver, type NodeClass } from "../../../runtime/system/system.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";

abstract class Client {
  abstract told(m: { n: number }): void;
}

const events: string[] = [];
const log = sink({ write: (event: string) => (collection(events) as string[]).push(event) });

@Role()
class Store {
  @Durable() private readonly kept: number[] = [];
  private cache: number[] = [];
  private readonly unrelated: number[] = [];

  constructor(readonly collaborator?: object) {}

  @On() link(): void {
    this.cache = this.kept;
  }

  @On() write(): void {
    (collection(this.kept) as number[]).push(1);
  }

  @On() fail(): void {
    log.write("failing");
    this.write();
    throw new Error("failed");
  }

  @On() readCache(_: undefined, from: Ref<Client>): void {
    from.told({ n: this.cache.length });
  }

  @On() readUnrelated(_: undefined, from: Ref<Client>): void {
    from.told({ n: this.unrelated.length });
  }
}
markComponent(Store, {});

function hostOf(role: NodeClass, configuration: readonly unknown[], options: Partial<ComponentHostOptions> = {}) {
  const clients = { driver: passiveDriver("Client", ["told"]), nodes: ["c"] };
  const deployment = deploy({ name: "store", roles: [{ role, ids: ["s"], configuration }], clients });
  const syncs: (() => void)[] = [];
  const sent: unknown[] = [];
  const ignore = (): void => undefined;
  const host = new ComponentHost({
    deployment,
    instance: deployment.instances[0] as ComponentHostOptions["instance"],
    emit: (messages) => void sent.push(...messages),
    onFailure: ({ error }) => {
      throw error;
    },
    onDeadLetter: ignore,
    storage: () => ({ recover: () => [], append: ignore, snapshot: ignore, sync: (done) => void syncs.push(done) }),
    ...options,
  });
  const sync = (): void => syncs.splice(0).forEach((done) => done());
  const deliver = (...handlers: readonly string[]): void => {
    for (const handler of handlers)
      host.deliver({ handler, from: { role: "Client", id: "c" }, payload: encodePayload(undefined) });
  };
  sync();
  return { host, sent, sync, deliver };
}

function storingIn(records: Uint8Array[], sync = (done: () => void): void => done()): Partial<ComponentHostOptions> {
  const append = (record: Uint8Array): void => void records.push(record);
  return { storage: () => ({ recover: () => [...records], append, snapshot: append, sync }) };
}

// Compiled code consults the heap, which also holds what earlier test files have left in this process.
const EMPTY_HEAP = { ...v8.getHeapStatistics(), heap_size_limit: 10, used_heap_size: 0, external_memory: 0 };
const heapStatistics = jest.spyOn(v8, "getHeapStatistics");
beforeEach(() => void heapStatistics.mockReturnValue(EMPTY_HEAP));
afterAll(() => heapStatistics.mockRestore());

it("keeps the membrane for an observer, a subclass, and an argument with code that was not compiled", () => {
  class Helper {
    touch(): void {}
  }
  class Subclass extends Store {}
  const observer = { onRead: () => undefined, onWrite: () => undefined };
  expect(hostOf(Store, [{ limits: [1] }]).host.isCompiled).toBe(true);
  expect(hostOf(Store, [], { observer }).host.isCompiled).toBe(false);
  expect(hostOf(Subclass, []).host.isCompiled).toBe(false);
  expect(hostOf(Store, [{ call: () => 1 }]).host.isCompiled).toBe(false);
  expect(hostOf(Store, [new Helper()]).host.isCompiled).toBe(false);
  markHelper(Helper);
  expect(hostOf(Store, [new Helper()]).host.isCompiled).toBe(true);
});

it.each([
  ["length", { writable: false }],
  ["1", { writable: false }],
  ["1", { configurable: false }],
])(
  "keeps the membrane for state whose property %s is fixed (%j), but not for the copy of an argument",
  (name, attributes) => {
    const fixed = Object.defineProperty([1, 2, 3], name, attributes);
    expect([holdsOnlyCompiled([[1, 2, 3]], []), holdsOnlyCompiled([fixed], [])]).toEqual([true, false]);
    expect(hostOf(Store, [fixed]).host.isCompiled).toBe(true);
  },
);

it("keeps the membrane while a compiled class has a method that is not its own", () => {
  class Helper {
    touch(): void {}
  }
  watchClass(Helper);
  const spy = jest.spyOn(Helper.prototype, "touch");
  try {
    expect(hostOf(Store, []).host.isCompiled).toBe(false);
  } finally {
    spy.mockRestore();
  }
  expect(hostOf(Store, []).host.isCompiled).toBe(true);
});

function writeLocally(times: number): void {
  const row = { n: 0 };
  for (let n = 1; n <= times; n++) property(row, "n").value = n;
}

/** Hosts a role that changes its state, sends, appends to a journal and then calls `work`. */
function hostAround(work: () => void) {
  @Role()
  class Worker {
    @Durable() private readonly kept: number[] = [];
    private readonly done = journal<number>();

    @On() run(_: undefined, from: Ref<Client>): void {
      from.told({ n: (collection(this.kept) as number[]).push(1) });
      this.done.append(1);
      work();
    }
  }
  markComponent(Worker, {});
  const records: Uint8Array[] = [];
  const append = (record: Uint8Array): void => void records.push(record);
  const storage = { recover: () => [], append, snapshot: () => undefined, sync: (done: () => void) => done() };
  return { ...hostOf(Worker, [], { storage: () => storage }), records };
}

it.each(
  Object.entries<() => void>({
    "many writes": (): void => writeLocally(300_000),
    "copies of a large array": () => {
      const queue = new Array<number>(100_000).fill(0);
      for (let n = 0; n < 50; n++) (collection(queue) as number[]).reverse();
    },
    "deletions from many large records": () => {
      const record = Object.fromEntries(Array.from({ length: 100_000 }, (_, n) => [n, n]));
      for (let n = 0; n < 45; n++) removeProperty({ ...record }, "0");
    },
    "many copies of the bytes that a pure function receives": () => {
      const [first, bytes] = [unchecked((all) => (all as Uint8Array)[0]), new Uint8Array(2 ** 20)];
      for (let n = 0; n < 40; n++) first(bytes);
    },
    "a property of a Map": (): void => void (property(new Map() as never, "hits").value = 1),
  }),
)("gives an activation with %s to the membrane, and applies it once", (_, work) => {
  const { host, sent, records, deliver } = hostAround(work);
  deliver("run");
  expect(host.isCompiled).toBe(false);
  expect(host.inspect()).toMatchObject({ kept: [1] });
  expect(host.counters).toMatchObject({ activations: 1, failures: 0 });
  expect(sent).toMatchObject([{ payload: encodePayload({ n: 1 }) }]);
  expect(records.map(decodeRecord)).toMatchObject([{ journals: { length: 1 } }]);
});

it("logs only the elements that a `fill` or a `sort` changes", () => {
  @Role()
  class Table {
    @Durable() private readonly rows = Array.from({ length: 1_000 }, (_, n) => n);

    @On() run(): void {
      (collection(this.rows) as number[]).fill(7, 5, 6);
      (collection(this.rows) as number[]).sort((a, b) => a - b);
    }
  }
  markComponent(Table, {});
  const records: Uint8Array[] = [];
  const { host, deliver } = hostOf(Table, [], storingIn(records));
  deliver("run");
  expect(host.isCompiled).toBe(true);
  expect(replayFields(records).get("rows")).toEqual(host.describe().fields[0]?.value);
  expect(records[1]?.length).toBeLessThan(50);
});

it("logs a value once, however often its key is assigned or inserted again", () => {
  const text = "x".repeat(1_000);
  @Role()
  class Editor {
    @Durable() private readonly page = { text: "" };
    @Durable() private readonly recent = new Map([
      ["a", text],
      ["b", ""],
      ["c", ""],
    ]);
    @Durable() private readonly open = new Set([0, 1, 2]);

    @On() run(): void {
      const recent = collection(this.recent) as Map<string, string>;
      const open = collection(this.open) as Set<number>;
      for (let n = 0; n < 100; n++) {
        property(this.page, "text").value = text + String(n);
        for (const key of ["b", "a"]) {
          recent.delete(key);
          recent.set(key, key === "a" ? text : "");
        }
        open.delete(n % 2);
        open.add(n % 2);
      }
    }
  }
  markComponent(Editor, {});
  const records: Uint8Array[] = [];
  const { host, deliver } = hostOf(Editor, [], storingIn(records));
  deliver("run");
  expect(host.isCompiled).toBe(true);
  const stored = replayFields(records);
  expect(stored.get("page")).toEqual({ text: `${text}99` });
  expect([...(stored.get("recent") as Map<string, string>)]).toEqual([
    ["c", ""],
    ["b", ""],
    ["a", text],
  ]);
  expect([...(stored.get("open") as Set<number>)]).toEqual([2, 0, 1]);
  expect(records[1]?.length).toBeLessThan(2_200);
});

it.each([
  { isCompiled: true, isLinked: true },
  { isCompiled: false, isLinked: true },
  { isCompiled: true, isLinked: false },
])(
  "holds a reader after a restart only if its field shares an object with a written one (%j)",
  ({ isCompiled, isLinked }) => {
    @Role()
    class Users {
      @Durable() private readonly byId = [{ n: 0 }];
      @Durable() private byName = [{ n: 0 }];

      @On() link(): void {
        this.byName = isLinked ? this.byId.slice() : [{ n: 0 }];
      }

      @On() write(): void {
        for (const user of this.byId) property(user, "n").value = 1;
      }

      @On() read(_: undefined, from: Ref<Client>): void {
        from.told({ n: this.byName[0]?.n ?? 0 });
      }
    }
    if (isCompiled) markComponent(Users, {});
    const records: Uint8Array[] = [];
    hostOf(Users, [], storingIn(records)).deliver("link");
    const syncs: (() => void)[] = [];
    const { host, sent, deliver } = hostOf(
      Users,
      [],
      storingIn(records, (done) => void syncs.push(done)),
    );
    const sync = (): void => syncs.splice(0).forEach((done) => done());
    sync();
    deliver("write", "read");
    expect(host.isCompiled).toBe(isCompiled);
    expect(sent).toHaveLength(isLinked ? 0 : 1);
    sync();
    expect(sent).toHaveLength(1);
  },
);

describe("an object that an activation stores in two fields", () => {
  interface User {
    readonly visits: number[] | Uint8Array;
  }
  const create = (): User => ({ visits: [0] });

  /** Each case returns what the two fields receive. `old` is in the first field already. */
  it.each<[string, (old: User) => readonly [first: User, second: User], boolean, User?]>([
    ["inside two new records", (_, { visits } = create()) => [{ visits }, { visits }], true],
    ["inside a copy of a new record", (_, user = create()) => [user, { ...user }], true],
    ["inside a frozen record", (old) => [create(), Object.freeze({ ...old })], true],
    ["as bytes that the state holds", ({ visits }) => [create(), { visits }], true, { visits: new Uint8Array(1) }],
    ["as new bytes", (_, visits = new Uint8Array(1)) => [{ visits }, { visits }], true],
    ["as two copies", () => [create(), create()], false],
    [
      "as a constant that cannot change",
      (_, tags = Object.freeze(["a"])) => [Object.assign(create(), { tags }), Object.assign(create(), { tags })],
      false,
    ],
  ])("%s holds a reader of the second only if a write can reach it", (_, link, isHeld, initial = create()) => {
    @Role()
    class Users {
      @Durable() private readonly all = [initial];
      private readonly recent: User[] = [];

      @On() link(): void {
        const [first, second] = link(this.all[0] ?? initial);
        this.all.push(first);
        this.recent.push(second);
      }

      @On() write(): void {
        for (const { visits } of this.all) visits[0] = 1;
      }

      @On() read(_: undefined, from: Ref<Client>): void {
        from.told({ n: this.recent[0]?.visits[0] ?? 0 });
      }
    }
    const { sent, sync, deliver } = hostOf(Users, []);
    deliver("link");
    sync();
    deliver("write", "read");
    expect(sent).toHaveLength(isHeld ? 0 : 1);
    sync();
    expect(sent).toHaveLength(1);
  });
});

it("does not search a frozen value again for each new entry that holds it", () => {
  let searches = 0;
  const rows = new Proxy(Object.freeze([1]), { ownKeys: (target) => (searches++, Reflect.ownKeys(target)) });
  @Role()
  class Fanout {
    @Durable() private readonly sizes: number[] = [];
    private readonly inboxes: { readonly rows: readonly number[] }[] = [];

    @On() run(): void {
      for (let n = 0; n < 100; n++) this.inboxes.push({ rows });
      this.sizes.push(this.inboxes.length);
    }
  }
  hostOf(Fanout, []).deliver("run");
  // The commit tests once for each entry whether the value is frozen.
  expect(searches).toBeLessThan(120);
});

it.each([true, false])("recovers the numbers of a new array that are no indices (compiled: %s)", (isCompiled) => {
  @Role()
  class Table {
    @Durable() row: number[] = [];

    @On() run(): void {
      const row = [0];
      for (const at of [-1, 0.5]) property(row as never, at as never).value = 7;
      this.row = row;
    }
  }
  if (isCompiled) markComponent(Table, {});
  const records: Uint8Array[] = [];
  hostOf(Table, [], storingIn(records)).deliver("run");
  expect({ ...(replayFields(records).get("row") as object) }).toEqual({ 0: 0, "-1": 7, 0.5: 7 });
});

it("leaves nothing of a push beyond the greatest length of an array", () => {
  @Role()
  class Full {
    readonly list = new Array<number>(2 ** 32 - 1);

    @On() run(): void {
      (collection(this.list) as number[]).push(1);
    }
  }
  markComponent(Full, {});
  const { host, deliver } = hostOf(Full, []);
  expect(host.isCompiled).toBe(true);
  expect(() => deliver("run")).toThrow();
  expect(Object.keys(host.describe().fields[0]?.value as object)).toEqual([]);
});

it("keeps few keys of the insertions that it has rolled back, and still restores the order", () => {
  const members = new Set([-3, -2, -1]);
  const logged = (): Set<number> => collection(members) as Set<number>;
  let work = (): unknown => logged().delete(-3);
  const { host, deliver } = hostAround(() => void work());
  deliver("run");
  for (let n = 0; n < 200; n++) {
    work = () => {
      if (n % 100 === 99) logged().delete(-2);
      for (let more = 0; more < (n % 100 === 99 ? 100 : 1); more++) logged().add(n + more);
      throw new Error("rejected");
    };
    expect(() => deliver("run")).toThrow("rejected");
    const lists = Object.getOwnPropertySymbols(members).flatMap((name): unknown => Reflect.get(members, name) ?? []);
    expect(lists.length).toBeLessThan(50);
  }
  expect(host.isCompiled).toBe(true);
  expect([...members]).toEqual([-2, -1]);
});

it("undoes the removal of more elements than one call can insert", () => {
  const rows = Array.from({ length: 200_000 }, (_, n) => n);
  const before = rows.join();
  const { deliver } = hostAround(() => {
    (collection(rows) as number[]).splice(1, 199_998, -1);
    throw new Error("failed");
  });
  expect(() => deliver("run")).toThrow("failed");
  expect(rows.join() === before).toBe(true);
});

it.each([
  ["used_heap_size", 1_000],
  ["external_memory", 1_000],
  ["used_heap_size", 20],
])("gives an activation to the membrane only if %s is high (%i writes)", (measure, writes) => {
  const { host, deliver } = hostAround(() => writeLocally(writes));
  const compiled = [4, 6].map((used) => {
    heapStatistics.mockReturnValue({ ...EMPTY_HEAP, [measure]: used });
    deliver("run");
    return host.isCompiled;
  });
  expect(compiled).toEqual([true, false]);
});

it.each([true, false])("undoes every write before a stack overflow (compiled: %s)", (isCompiled) => {
  const pad = (frames: number, work: () => void, ..._: number[]): void => (frames > 0 ? pad(frames - 1, work) : work());
  @Role()
  class Diver {
    readonly list: number[] = [];
    readonly entries = new Map<number, number>();
    readonly members = new Set<number>();
    readonly record = { n: 0, list: [0] };

    @On() dive(): void {
      const writes: readonly ((n: number) => unknown)[] = [
        (n) => (collection(this.list) as number[]).push(n),
        (n) => (collection(this.entries) as Map<number, number>).set(n, n),
        (n) => (collection(this.members) as Set<number>).add(n),
        (n) => (property(this.record, "n").value = n),
      ];
      let count = 0;
      // Each frame that returns from the overflow has a little more room, so the limit falls on every call of a write.
      const descend = (write: (n: number) => unknown): void => {
        try {
          descend(write);
        } catch {
          write(++count);
        }
      };
      for (const write of writes)
        for (let words = 0; words < 12; words++) pad(0, () => descend(write), ...Array<number>(words));
      throw new Error("failed");
    }
  }
  if (isCompiled) markComponent(Diver, {});
  const { host, deliver } = hostOf(Diver, [], { onFailure: () => undefined });
  deliver("dive");
  expect(host.describe().fields.map(({ value }) => value)).toEqual(Object.values(new Diver()));
});

it("reports a thrown record as it was thrown", () => {
  @Role()
  class Thrower {
    @On() fail(): void {
      const reason = { code: 0 };
      property(reason, "code").value = 1;
      // oxlint-disable-next-line typescript/only-throw-error
      throw reason;
    }
  }
  markComponent(Thrower, {});
  const errors: unknown[] = [];
  hostOf(Thrower, [], { onFailure: ({ error }) => void errors.push(error) }).deliver("fail");
  expect(errors).toMatchObject([{ code: 1 }]);
});

it("releases a message that depends on no unsynced write", () => {
  const { sent, deliver } = hostOf(Store, []);
  deliver("write", "readUnrelated");
  expect(sent).toHaveLength(1);
});

it("holds a message that reveals an unsynced write through another field", () => {
  const { sent, sync, deliver } = hostOf(Store, []);
  deliver("link", "write", "readCache");
  expect(sent).toHaveLength(0);
  sync();
  expect(sent).toHaveLength(1);
});

it.each([true, false])(
  "holds a message that reveals an unsynced write through an alias from the constructor (compiled: %s)",
  (isCompiled) => {
    @Role()
    class Mirror {
      @Durable() private count = 0;
      private readonly seen: number[] = [];
      private readonly helper = { seen: this.seen };

      @On() write(): void {
        (collection(this.seen) as number[]).push(++this.count);
      }

      @On() read(_: undefined, from: Ref<Client>): void {
        from.told({ n: this.helper.seen.length });
      }
    }
    if (isCompiled) markComponent(Mirror, {});
    const { sent, sync, deliver } = hostOf(Mirror, []);
    deliver("write", "read");
    expect(sent).toHaveLength(0);
    sync();
    expect(sent).toHaveLength(1);
  },
);

it("undoes writes to overlapping byte arrays, and the deletion of a hidden property", () => {
  @Role()
  class Scribbler {
    readonly bytes = Buffer.alloc(2);
    private error: Error | undefined;

    @On() prepare(): void {
      this.error = new Error("kept");
    }

    @On() fail(): void {
      (collection(this.bytes) as Buffer).fill(1);
      (collection(this.bytes.subarray(1)) as Buffer).fill(2);
      removeProperty(this.error as never, "message");
      throw new Error("failed");
    }

    @On() read(_: undefined, from: Ref<Client>): void {
      from.told({ n: this.bytes.readUInt16BE() });
      from.told({ n: this.error?.message.length ?? 0 });
    }
  }
  markComponent(Scribbler, {});
  const { sent, deliver } = hostOf(Scribbler, [], { onFailure: () => undefined });
  deliver("prepare", "fail", "read");
  expect(sent).toMatchObject([0, "kept".length].map((n) => ({ payload: encodePayload({ n }) })));
});

it("does not roll back what compiled code has written behind a sink", () => {
  const { host, deliver } = hostOf(Store, [], { onFailure: () => undefined });
  deliver("fail");
  expect(events).toEqual(["failing"]);
  expect(host.inspect()).toMatchObject({ kept: [] });
});
