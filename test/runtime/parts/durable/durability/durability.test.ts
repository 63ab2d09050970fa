import { On, Role } from "../../../../../decorators/index.ts";
import { ALL_PARTS } from "../../../../../runtime/parts/allParts.ts";
import { decodePayload } from "../../../../../runtime/wire/codec/payloadDecoder.ts";
import { messageTo } from "../../../../support/messages.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import { ComponentHost } from "../../../../../runtime/host/componentHost.ts";
import { replayFields } from "../../../../../runtime/parts/durable/durability/durableReplay.ts";
import { decodeRecord, journalEntriesOf } from "../../../../../runtime/parts/durable/durability/durableRecord.ts";
import { instances, system } from "../../../../../runtime/system/declareSystem.ts";
import type { SnapshotOptions, Storage } from "../../../../../runtime/host/interfaces/durablePart.ts";
import { Depositor, saving } from "./vault.ts";
import type { ActivationFailure } from "../../../../../runtime/host/interfaces/step.ts";

/** Storage whose syncs complete on demand, and whose crashes lose all unsynced records. */
class HeldStorage implements Storage {
  readonly snapshots: SnapshotOptions[] = [];
  #records: Uint8Array[];
  #durable: Uint8Array[];
  #waiting: { readonly records: Uint8Array[]; readonly done: () => void }[] = [];

  constructor(records: readonly Uint8Array[] = []) {
    this.#records = [...records];
    this.#durable = [...records];
  }

  get durable(): readonly Uint8Array[] {
    return this.#durable;
  }

  recover(): readonly Uint8Array[] {
    return this.#durable;
  }

  append(record: Uint8Array): void {
    this.#records = [...this.#records, record];
  }

  snapshot(record: Uint8Array, options: SnapshotOptions): void {
    this.snapshots.push(options);
    this.#records = [record];
  }

  sync(done: () => void): void {
    this.#waiting.push({ records: this.#records, done });
  }

  /** Completes the next `count` syncs, by default all pending ones. */
  release(count = this.#waiting.length): void {
    for (const { records, done } of this.#waiting.splice(0, count)) {
      this.#durable = records;
      done();
    }
  }
}

const deployment = deploy(saving, { clients: 2 });

interface Harness {
  readonly host: ComponentHost;
  readonly storage: HeldStorage;
  readonly failures: ActivationFailure[];
  /** The sent messages, each as receiver, handler and payload. */
  readonly sent: string[];
  /** The calls made to the clock. */
  readonly timers: string[];
}

function createHarness(durable: readonly Uint8Array[] = []): Harness {
  const [instance] = deployment.instances;
  if (instance === undefined) throw new Error("The deployment has no vault.");
  const storage = new HeldStorage(durable);
  const failures: ActivationFailure[] = [];
  const sent: string[] = [];
  const timers: string[] = [];
  const host = new ComponentHost({
    parts: ALL_PARTS,
    deployment,
    instance,
    storage: () => storage,
    clock: {
      set: (handler, key, milliseconds) => timers.push(`set ${handler} ${String(key)} ${String(milliseconds)}`),
      clear: (handler, key) => timers.push(`clear ${handler} ${String(key)}`),
    },
    emit: (messages) => {
      for (const { destination, handler, payload } of messages)
        sent.push(`${destination.id} ${handler} ${JSON.stringify(decodePayload(payload))}`);
    },
    onFailure: (failure) => failures.push(failure),
    onDeadLetter: () => undefined,
  });
  return { host, storage, failures, sent, timers };
}

/** Creates a vault whose first record is durable. */
function started(): Harness {
  const created = createHarness();
  created.storage.release();
  return created;
}

function deliver({ host }: Harness, handler: string, payload: unknown, saver = "saver-1"): void {
  host.deliver(messageTo(host.instance, handler, { role: "Saver", id: saver }, payload));
}

describe("messages of a component with durable state", () => {
  it("wait for the sync that covers their activation's writes", () => {
    const vault = started();
    deliver(vault, "save", { id: "a", amount: 1 });
    expect([vault.sent, vault.host.turns.unsynced > 0]).toEqual([[], true]);
    vault.storage.release();
    expect([vault.sent, vault.host.turns.unsynced]).toEqual([['saver-1 saved {"id":"a","balance":1}'], 0]);
  });

  it("wait for the records that their activation read", () => {
    const vault = started();
    deliver(vault, "save", { id: "a", amount: 1 });
    deliver(vault, "readTotal", {}, "saver-2");
    expect(vault.sent).toEqual([]);
    vault.storage.release();
    expect(vault.sent).toEqual(['saver-1 saved {"id":"a","balance":1}', 'saver-2 notified {"text":"1"}']);
    deliver(vault, "readTotal", {});
    expect(vault.sent.at(-1)).toBe('saver-1 notified {"text":"1"}');
  });

  it("wait for records that their activation depends on through volatile state", () => {
    const vault = started();
    deliver(vault, "save", { id: "a", amount: 1 });
    deliver(vault, "cacheTotal", {});
    deliver(vault, "readCache", { saver: "saver-2" });
    expect(vault.sent).toEqual([]);
    vault.storage.release();
    expect(vault.sent.at(-1)).toBe('saver-2 notified {"text":"1"}');
  });

  it("do not wait while every record is stable", () => {
    const vault = started();
    deliver(vault, "cacheTotal", {});
    deliver(vault, "readCache", { saver: "saver-2" });
    expect(vault.sent).toEqual(['saver-2 notified {"text":"0"}']);
  });

  it("leave in activation order for each receiver", () => {
    const vault = started();
    deliver(vault, "save", { id: "a", amount: 1 });
    deliver(vault, "greet", { saver: "saver-1" });
    expect(vault.sent).toEqual([]);
    vault.storage.release();
    expect(vault.sent.map((line) => line.split(" ")[1])).toEqual(["saved", "notified"]);
  });

  it("are released as far as each sync reaches, while activations continue", () => {
    const vault = started();
    for (const id of ["a", "b", "c"]) deliver(vault, "save", { id, amount: 1 });
    vault.storage.release(2);
    expect(vault.sent).toEqual(['saver-1 saved {"id":"a","balance":1}', 'saver-1 saved {"id":"b","balance":2}']);
    vault.storage.release();
    expect(vault.sent).toHaveLength(3);
  });

  it("wait for journal entries", () => {
    const vault = started();
    deliver(vault, "note", { id: "n", amount: 0 });
    expect(vault.sent).toEqual([]);
    vault.storage.release();
    expect(vault.sent).toHaveLength(1);
  });
});

describe("a turn", () => {
  const journalOf = (records: readonly Uint8Array[]): readonly unknown[] =>
    records.flatMap(journalEntriesOf).map(({ record }) => decodePayload(record));

  it("logs its activations in one record, without those that have failed", () => {
    const vault = started();
    const long = "b".repeat(300);
    vault.host.turns.within(() => {
      deliver(vault, "save", { id: "a", amount: 1 });
      deliver(vault, "spoil", {});
      deliver(vault, "save", { id: long, amount: 2 });
      deliver(vault, "spoil", {});
    });
    vault.storage.release();
    const { durable } = vault.storage;
    expect([durable.length, vault.failures.length, replayFields(durable).get("total")]).toEqual([2, 2, 3]);
    expect(journalOf(durable)).toEqual([
      { id: "a", amount: 1 },
      { id: long, amount: 2 },
    ]);
  });

  it("divides much data among several records, and holds its messages until the last is stable", () => {
    const vault = started();
    const entries = Array.from({ length: 5 }, (_, amount) => ({ id: "x".repeat(40_000), amount }));
    vault.host.turns.within(() => entries.forEach((entry) => deliver(vault, "note", entry)));
    vault.storage.release(2);
    expect([vault.storage.durable.length, vault.sent.length]).toEqual([3, 0]);
    vault.storage.release();
    expect([journalOf(vault.storage.durable), vault.sent.length]).toEqual([entries, 5]);
  });
});

describe("an activation", () => {
  it("logs its changes and journal entries in one record", () => {
    const vault = started();
    deliver(vault, "save", { id: "a", amount: 3 });
    vault.storage.release();
    const record = decodeRecord(vault.storage.durable.at(-1) ?? new Uint8Array());
    if (record.kind !== "changes") throw new Error("Expected a record of changes.");
    expect(record.changes).toHaveLength(2);
    expect(record.journals.map(({ journal, record: entry }) => [journal, decodePayload(entry)])).toEqual([
      ["ledger", { id: "a", amount: 3 }],
    ]);
  });

  it("logs, sends and arms what its handler did before it threw", () => {
    const vault = started();
    deliver(vault, "save", { id: "a", amount: -1 });
    vault.storage.release();
    expect([vault.storage.durable.length, vault.timers.length]).toEqual([2, 1]);
    deliver(vault, "readTotal", {});
    expect(vault.sent).toEqual(['saver-1 saved {"id":"a","balance":-1}', 'saver-1 notified {"text":"-1"}']);
  });

  it("fails when a value cannot be stored", () => {
    const vault = started();
    deliver(vault, "spoil", {});
    expect(vault.failures.map(({ error }) => String(error))).toEqual([expect.stringMatching(/would hold a function/)]);
    deliver(vault, "readTotal", {});
    expect(vault.sent).toEqual(['saver-1 notified {"text":"0"}']);
  });

  it("has its records retained beyond snapshots when there is a journal", () => {
    expect(started().storage.snapshots).toEqual([{ keepEarlier: true }]);
  });
});

describe("a restarted host", () => {
  function crash(before: Harness): Harness {
    return createHarness(before.storage.durable);
  }

  it("runs its start handler once, and holds its messages until the recovered state is stable", () => {
    let vault = createHarness();
    vault.host.start();
    expect([vault.host.recovered, vault.sent]).toEqual([false, []]);
    vault = crash(vault); // the first record was not durable, so the next start is a first start
    expect([vault.host.recovered, vault.host.startHandlers]).toEqual([false, ["open"]]);
    vault.host.start();
    vault.storage.release();
    expect(vault.sent).toEqual(['saver-1 notified {"text":"open"}', 'saver-2 notified {"text":"open"}']);
    for (let i = 0; i < 3; i++) {
      vault = crash(vault);
      expect([vault.host.recovered, vault.host.startHandlers]).toEqual([true, ["reopen"]]);
      vault.host.start();
      expect(vault.sent).toEqual([]);
      vault.storage.release();
      expect(vault.sent).toHaveLength(2);
    }
  });

  it("has only its durable state, and sets its timers again", () => {
    const before = started();
    deliver(before, "save", { id: "a", amount: 2 });
    deliver(before, "cacheTotal", {});
    before.storage.release();
    deliver(before, "save", { id: "b", amount: 5 }, "saver-2");
    const after = crash(before);
    after.host.start();
    after.storage.release();
    expect(after.sent[0]).toBe('saver-1 notified {"text":"reopen with 2"}');
    expect(after.timers).toEqual(["set reminded saver-1 100"]);
    deliver(after, "readCache", { saver: "saver-1" });
    expect(after.sent.at(-1)).toBe('saver-1 notified {"text":""}');
    deliver(after, "save", { id: "c", amount: 1 });
    after.storage.release();
    expect(after.sent.at(-1)).toBe('saver-1 saved {"id":"c","balance":3}');
  });
});

describe("one-shot timers", () => {
  it("hold their messages until the state read by the activation that set them is stable", () => {
    const vault = started();
    deliver(vault, "save", { id: "a", amount: 1 });
    deliver(vault, "plan", { id: "x" });
    expect(vault.timers.at(-1)).toBe("set reminded x 50");
    vault.host.expire("reminded", "x");
    expect(vault.sent).toEqual([]);
    vault.storage.release();
    expect(vault.sent.at(-1)).toBe('saver-2 notified {"text":"reminder of x"}');
    vault.host.expire("reminded", "x");
    expect(vault.sent.at(-1)).toBe('saver-2 notified {"text":"reminder of x"}');
  });

  it("are set and cleared when the handler has returned, and fire with their key", () => {
    const vault = started();
    deliver(vault, "save", { id: "a", amount: 1 });
    deliver(vault, "settle", { id: "saver-1" });
    expect(vault.timers).toEqual(["set reminded saver-1 100", "clear reminded saver-1"]);
    vault.storage.release();
    vault.host.expire("reminded", "saver-1");
    vault.host.expire("reminded", undefined);
    expect(vault.sent.slice(1).map((line) => line.slice(line.indexOf("{")))).toEqual([
      '{"text":"reminder of saver-1"}',
      '{"text":"reminder of saver-1"}',
      '{"text":"reminder of all"}',
      '{"text":"reminder of all"}',
    ]);
  });
});

describe("a host", () => {
  it("reports whether it has volatile state", () => {
    expect(started().host.hasVolatileState).toBe(true);
  });

  it("needs storage only when it has state to store", () => {
    @Role()
    class Idle {
      @On() poke(): void {
        // This role has no state.
      }
    }
    @Role()
    class Phased extends Idle {
      phase = (): void => undefined;
    }
    const open = (role: "Vault" | "Idle" | "Phased"): ComponentHost => {
      const two = deploy(
        system({
          name: "two",
          roles: [...saving.roles, instances(Idle, 1), instances(Phased, 1)],
          clients: { driver: class extends Depositor {} },
        }),
      );
      const instance = two.instances.find((candidate) => candidate.role === role);
      if (instance === undefined) throw new Error(`The deployment has no ${role}.`);
      return new ComponentHost({
        parts: ALL_PARTS,
        deployment: two,
        instance,
        emit: () => undefined,
        onFailure: () => undefined,
        onDeadLetter: () => undefined,
      });
    };
    expect(() => open("Vault")).toThrow(/Vault\/vault#main\.0 has durable state, and was given no storage/);
    expect(open("Idle").hasVolatileState).toBe(false);
    expect(open("Phased").hasVolatileState).toBe(true);
  });
});
