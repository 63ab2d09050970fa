import { Durable, On, Role, type Ref } from "riven";
import { replayFields } from "../../../../runtime/durable/durability/durableReplay.ts";
import { ComponentHost } from "../../../../runtime/kernel/host/componentHost.ts";
import { ALL_PARTS } from "../../../../runtime/loading/allParts.ts";
import { deploy } from "../../../../runtime/kernel/system/deployment.ts";
import { passiveDriver, type NodeClass } from "../../../../runtime/kernel/system/system.ts";
import { encodePayload } from "../../../../runtime/kernel/wire/codec/payloadEncoder.ts";
import type { ComponentHostOptions } from "../../../../runtime/kernel/host/hostOptions.ts";

abstract class Client {
  abstract told(m: { n: number }): void;
}

@Role()
class Store {
  @Durable() private readonly kept: number[] = [];
  private cache: number[] = [];
  private readonly unrelated: number[] = [];

  @On() link(): void {
    this.cache = this.kept;
  }

  @On() write(): void {
    this.kept.push(1);
  }

  @On() readCache(_: undefined, from: Ref<Client>): void {
    from.told({ n: this.cache.length });
  }

  @On() readUnrelated(_: undefined, from: Ref<Client>): void {
    from.told({ n: this.unrelated.length });
  }
}

function hostOf(role: NodeClass, configuration: readonly unknown[], options: Partial<ComponentHostOptions> = {}) {
  const clients = { driver: passiveDriver("Client", ["told"]), nodes: ["c"] };
  const deployment = deploy({ name: "store", roles: [{ role, ids: ["s"], configuration }], clients });
  const syncs: (() => void)[] = [];
  const sent: unknown[] = [];
  const ignore = (): void => undefined;
  const host = new ComponentHost({
    parts: ALL_PARTS,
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

it("logs only the elements that a `fill` or a `sort` changes", () => {
  @Role()
  class Table {
    @Durable() private readonly rows = Array.from({ length: 1_000 }, (_, n) => n);

    @On() run(): void {
      this.rows.fill(7, 5, 6);
      this.rows.sort((a, b) => a - b);
    }
  }
  const records: Uint8Array[] = [];
  const { host, deliver } = hostOf(Table, [], storingIn(records));
  deliver("run");
  expect(replayFields(records).get("rows")).toEqual(host.fields[0]?.value);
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
      const recent = this.recent;
      const open = this.open;
      for (let n = 0; n < 100; n++) {
        this.page.text = text + String(n);
        for (const key of ["b", "a"]) {
          recent.delete(key);
          recent.set(key, key === "a" ? text : "");
        }
        open.delete(n % 2);
        open.add(n % 2);
      }
    }
  }
  const records: Uint8Array[] = [];
  const { deliver } = hostOf(Editor, [], storingIn(records));
  deliver("run");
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

it.each([true, false])(
  "holds a reader after a restart only if its field shares an object with a written one (%j)",
  (isLinked) => {
    @Role()
    class Users {
      @Durable() private readonly byId = [{ n: 0 }];
      @Durable() private byName = [{ n: 0 }];

      @On() link(): void {
        this.byName = isLinked ? this.byId.slice() : [{ n: 0 }];
      }

      @On() write(): void {
        for (const user of this.byId) user.n = 1;
      }

      @On() read(_: undefined, from: Ref<Client>): void {
        from.told({ n: this.byName[0]?.n ?? 0 });
      }
    }
    const records: Uint8Array[] = [];
    hostOf(Users, [], storingIn(records)).deliver("link");
    const syncs: (() => void)[] = [];
    const { sent, deliver } = hostOf(
      Users,
      [],
      storingIn(records, (done) => void syncs.push(done)),
    );
    const sync = (): void => syncs.splice(0).forEach((done) => done());
    sync();
    deliver("write", "read");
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

it("recovers the numbers of a new array that are no indices", () => {
  @Role()
  class Table {
    @Durable() row: number[] = [];

    @On() run(): void {
      const row = [0];
      for (const at of [-1, 0.5]) row[at] = 7;
      this.row = row;
    }
  }
  const records: Uint8Array[] = [];
  hostOf(Table, [], storingIn(records)).deliver("run");
  expect({ ...(replayFields(records).get("row") as object) }).toEqual({ 0: 0, "-1": 7, 0.5: 7 });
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

it("holds a message that reveals an unsynced write through an alias from the constructor", () => {
  @Role()
  class Mirror {
    @Durable() private count = 0;
    private readonly seen: number[] = [];
    private readonly helper = { seen: this.seen };

    @On() write(): void {
      this.seen.push(++this.count);
    }

    @On() read(_: undefined, from: Ref<Client>): void {
      from.told({ n: this.helper.seen.length });
    }
  }
  const { sent, sync, deliver } = hostOf(Mirror, []);
  deliver("write", "read");
  expect(sent).toHaveLength(0);
  sync();
  expect(sent).toHaveLength(1);
});
