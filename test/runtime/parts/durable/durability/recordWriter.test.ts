import { Durable, On, Role } from "riven";
import { replayFields } from "../../../../../runtime/parts/durable/durability/durableReplay.ts";
import { ComponentHost } from "../../../../../runtime/host/componentHost.ts";
import { ALL_PARTS } from "../../../../../runtime/parts/allParts.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import type { NodeClass } from "../../../../../runtime/system/system.ts";
import { passiveDriver } from "../../../../../runtime/system/passiveDrivers.ts";
import { messageTo } from "../../../../support/messages.ts";
import type { ComponentHostOptions } from "../../../../../runtime/host/hostOptions.ts";

function hostOf(role: NodeClass, records: Uint8Array[] = []) {
  const clients = { driver: passiveDriver("Client", ["told"]), nodes: ["c"] };
  const deployment = deploy({ name: "store", roles: [{ role, ids: ["s"] }], clients });
  const append = (record: Uint8Array): void => void records.push(record);
  const ignore = (): void => undefined;
  const host = new ComponentHost({
    parts: ALL_PARTS,
    deployment,
    instance: deployment.instances[0] as ComponentHostOptions["instance"],
    emit: ignore,
    onFailure: ({ error }) => {
      throw error;
    },
    onDeadLetter: ignore,
    storage: () => ({ recover: () => [], append, snapshot: append, sync: (done) => done() }),
  });
  const deliver = (handler: string): unknown =>
    host.deliver(messageTo(host.instance, handler, { role: "Client", id: "c" }, undefined));
  return { host, deliver };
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
  const { host, deliver } = hostOf(Table, records);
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
  const { deliver } = hostOf(Editor, records);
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
  hostOf(Fanout).deliver("run");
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
  hostOf(Table, records).deliver("run");
  expect({ ...(replayFields(records).get("row") as object) }).toEqual({ 0: 0, "-1": 7, 0.5: 7 });
});
