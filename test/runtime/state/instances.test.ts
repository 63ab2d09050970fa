import { Durable } from "../../../decorators/index.ts";
import { replayFields } from "../../../runtime/parts/durable/durability/durableReplay.ts";
import { DurableState } from "../../../runtime/parts/durable/durability/durableState.ts";
import { createMembrane } from "../../support/observedHost.ts";
import type { StateMembrane } from "../../../runtime/state/membrane.ts";
import type { CellPath } from "../../../tools/simulator/observe/stateObserver.ts";
import { encodePartitionState } from "../../../tools/cluster/repartition/partitionState.ts";
import { encodeChanges } from "../parts/durable/durability/encodeChanges.ts";
import { inspectState } from "../../../tools/simulator/observe/inspectState.ts";

class Account {
  private cents = 0;
  declare note?: string;
  readonly history: number[] = [];

  get balance(): number {
    return this.cents;
  }

  set balance(cents: number) {
    this.history.push(this.cents);
    this.cents = cents;
  }
}

class Meter extends Account {
  readonly use = (cents: number, note?: string): void => {
    this.balance += cents;
    if (note !== undefined) this.note = note;
  };
}

function run(membrane: StateMembrane, outcome: "commit" | "rollback", handler: () => void): void {
  membrane.begin();
  handler();
  membrane.conclude();
  membrane[outcome]();
}

function watch(instance: object): { readonly membrane: StateMembrane; readonly writes: string[] } {
  const writes: string[] = [];
  const onWrite = ({ field, keys }: CellPath): void => void writes.push([field, ...keys].join("."));
  return { membrane: createMembrane(instance, { observer: { onRead: () => undefined, onWrite } }), writes };
}

describe("an instance in the state", () => {
  it("runs its accessors on the view, so that their writes are undone", () => {
    const node = { account: new Account() };
    const membrane = createMembrane(node, {});
    run(membrane, "commit", () => (node.account.balance = 1));
    run(membrane, "rollback", () => (node.account.balance = 2));
    expect([node.account instanceof Account, node.account.balance, [...node.account.history]]).toEqual([true, 1, [0]]);
  });

  it("is rolled back through the getter of a record, which only a handler runs", () => {
    const account = new Account();
    const ids = {
      get next(): number {
        return (account.balance += 1);
      },
    };
    const node = { account, ids };
    const membrane = createMembrane(node, {});
    expect(account.balance).toBe(0);
    run(membrane, "rollback", () => node.ids.next);
    expect(account.balance).toBe(0);
  });

  it("is rolled back through a closure although its class has no methods", () => {
    const stats = new (class Stats {
      count = 0;
    })();
    const node = { stats, count: () => (stats.count += 1) };
    const membrane = createMembrane(node, {});
    run(membrane, "commit", () => node.count());
    run(membrane, "rollback", () => node.count());
    expect(node.stats.count).toBe(1);
  });

  it("is observed and rolled back through an arrow member that nothing reaches by a path", () => {
    const meter = new Meter();
    const { membrane, writes } = watch({ meter });
    run(membrane, "commit", () => meter.use(1));
    expect(writes).toContain("meter.cents");
    run(membrane, "rollback", () => meter.use(2, "late"));
    expect([meter instanceof Meter, meter.balance, meter.note, [...meter.history]]).toEqual([true, 1, undefined, [0]]);
  });

  it.each<[string, (meter: Meter) => unknown, (entry: never) => Meter | undefined]>([
    ["an entry", (meter) => meter, (entry: Meter) => entry],
    ["a part of an entry", (meter) => ({ meters: [meter] }), (entry: { meters: Meter[] }) => entry.meters[0]],
  ])("is rolled back through an arrow member if a handler has stored it as %s", (_, wrap, unwrap) => {
    const node = { meters: new Map<string, unknown>() };
    const { membrane, writes } = watch(node);
    const stored = (): Meter | undefined => unwrap(node.meters.get("a") as never);
    run(membrane, "commit", () => node.meters.set("a", wrap(new Meter())));
    run(membrane, "commit", () => stored()?.use(1));
    run(membrane, "rollback", () => stored()?.use(2));
    expect(stored()?.balance).toBe(1);
    expect(writes.at(-1)).toMatch(/^meters\.a.*\.cents$/);
  });

  it("is rolled back through an arrow member if a handler has stored it inside a frozen container", () => {
    const node = { meters: [] as readonly Meter[] };
    const membrane = createMembrane(node, {});
    run(membrane, "commit", () => (node.meters = Object.freeze([new Meter()])));
    run(membrane, "commit", () => node.meters[0]?.use(1));
    run(membrane, "rollback", () => node.meters[0]?.use(2));
    expect([node.meters[0]?.balance, node.meters[0]?.history.length]).toEqual([1, 1]);
  });

  it("belongs to no node if two nodes have it", () => {
    const meter = new Meter();
    const [first, second] = [watch({ meter }), watch({ meter })];
    meter.use(1);
    expect([meter.balance, first.writes, second.writes]).toEqual([1, [], []]);
  });

  it("may refer back to its role and to itself", () => {
    class Link extends Account {
      readonly next: Link = this;

      constructor(readonly role: Role) {
        super();
      }
    }
    class Role {
      count = 0;
      readonly link: Link = new Link(this);
    }
    const node = new Role();
    const { membrane } = watch(node);
    run(membrane, "rollback", () => (node.link.next.next.balance = ++node.link.role.count));
    expect([node.count, (inspectState(membrane.view, membrane.fields(), "a", []) as Role).link.next.balance]).toEqual([
      0, 0,
    ]);
  });

  it("is rolled back if it is a Date", () => {
    const node = { at: new Date(5) };
    run(watch(node).membrane, "rollback", () => node.at.setTime(0));
    expect(node.at).toStrictEqual(new Date(5));
  });
});

describe("a durable instance", () => {
  class Savings extends Account {}
  class Bank {
    @Durable({ classes: () => [Savings] }) readonly books = { own: new Account(), all: new Map<string, unknown>() };
  }

  function start(records?: readonly Uint8Array[]): { bank: Bank; state: DurableState; membrane: StateMembrane } {
    const [bank, state] = [new Bank(), new DurableState(["books"])];
    const membrane = createMembrane(bank, { durable: { state } });
    if (records !== undefined) state.restore(records);
    return { bank, state, membrane };
  }

  function log(handler: (bank: Bank) => void): readonly Uint8Array[] {
    const { bank, state, membrane } = start();
    const snapshot = state.encodeSnapshot();
    membrane.begin();
    handler(bank);
    membrane.conclude();
    return [snapshot, encodeChanges(state) ?? new Uint8Array()];
  }

  it.each<[string, (records: readonly Uint8Array[]) => readonly Uint8Array[]]>([
    ["a restart", (records) => records],
    ["a tool without the classes", (records) => encodePartitionState({ fields: replayFields(records), journals: [] })],
  ])("keeps its class across %s", (_, transform) => {
    const records = log(({ books }) => {
      books.own.balance = 3;
      books.all.set("a", new Savings()).set("at", new Date(7));
    });
    const { own, all } = start(transform(records)).bank.books;
    expect([own.balance, all.get("a") instanceof Savings, Number(all.get("at"))]).toEqual([3, true, 7]);
  });

  it("fails its activation if recovery would not know its class", () => {
    class Unlisted extends Account {}
    expect(() => log(({ books }) => books.all.set("a", new Unlisted()))).toThrow("classes: () => [Unlisted]");
  });
});

describe.each([
  ["tracked", {}],
  ["only observed", { observer: { onRead: () => undefined, onWrite: () => undefined }, primitives: [] }],
])("an object that inherits from state that is %s", (_, options) => {
  const newNode = () => ({
    limit: 1,
    record: { limit: 1, tags: ["a"] },
    array: [1],
    account: new Account(),
    meter: new Meter(),
    kept: [] as object[],
  });
  type Node = ReturnType<typeof newNode>;

  it.each<[string, (node: Node) => object, string]>([
    ["a record", (node) => node.record, "limit"],
    ["an array", (node) => node.array, "0"],
    ["an instance", (node) => node.account, "cents"],
    ["an instance with an arrow member", (node) => node.meter, "cents"],
    ["the role", (node) => node, "limit"],
  ])("keeps an assignment from %s", (_kind, parentOf, name) => {
    const node = newNode();
    const membrane = createMembrane(node, options);
    const before: unknown = Reflect.get(parentOf(node), name);
    run(membrane, "commit", () => {
      const child = Object.assign(Object.create(parentOf(node)) as object, { [name]: 7 });
      expect([Object.entries(child), Reflect.get(parentOf(node), name)]).toEqual([[[name, 7]], before]);
    });
  });

  it.each(["record", "account", "meter"] as const)("is stored as itself, and not as the %s", (field) => {
    const node = newNode();
    const membrane = createMembrane(node, options);
    run(membrane, "commit", () => node.kept.push(Object.create(node[field]) as object));
    run(membrane, "commit", () => Object.assign(node.kept[0] ?? {}, { note: "own" }));
    expect([Object.keys(node.kept[0] ?? {}), "note" in node[field]]).toEqual([["note"], false]);
  });
});

describe("an instance with an arrow member", () => {
  it("remains the key that it was before it was anchored", () => {
    const node = { meters: new Set<unknown>(), ages: new Map<unknown, number>() };
    const membrane = createMembrane(node, {});
    const meter = new Meter();
    for (let age = 0; age < 3; age++) {
      run(membrane, "commit", () => {
        node.ages.set(meter, (node.ages.get(meter) ?? 0) + 1);
        for (const member of node.meters.add(meter)) expect(node.meters.has(member)).toBe(true);
      });
    }
    expect([node.meters.size, [...node.ages.values()]]).toEqual([1, [3]]);
  });

  describe.each<[string, (meter: Meter) => Meter]>([
    ["frozen", (meter) => Object.freeze(meter) as Meter],
    ["sealed", (meter) => Object.seal(meter)],
  ])("that is %s", (_, close) => {
    it("is refused in the initial state", () => {
      expect(() => createMembrane({ meter: close(new Meter()) }, {})).toThrow("a frozen or sealed Meter");
    });

    it("is refused before a later activation can change it", () => {
      const node = { meters: [] as Meter[] };
      const membrane = createMembrane(node, {});
      run(membrane, "commit", () => node.meters.push(close(new Meter())));
      expect(() => run(membrane, "rollback", () => node.meters[0])).toThrow("a frozen or sealed Meter");
    });
  });

  it("is accepted if it is frozen throughout", () => {
    class Rates {
      readonly all = Object.freeze([2]);
      readonly first = (): number | undefined => this.all[0];
    }
    const node = { rates: Object.freeze(new Rates()) };
    run(createMembrane(node, {}), "commit", () => expect(node.rates.first()).toBe(2));
  });
});
