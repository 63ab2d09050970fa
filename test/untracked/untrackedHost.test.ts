import { replayFields } from "../../runtime/parts/durable/durability/durableReplay.ts";
import { ComponentHost } from "../../runtime/host/componentHost.ts";
import { partitionOf } from "../../runtime/wire/routing/partitionOf.ts";
import { ALL_PARTS } from "../../runtime/parts/allParts.ts";
import type { Deployment } from "../../runtime/system/deployment.ts";
import type { DeployedInstance } from "../../runtime/wire/address.ts";
import { decodePayload } from "../../runtime/wire/codec/payloadDecoder.ts";
import { messageTo } from "../support/messages.ts";
import { ModulesInMemory } from "../fuzz/inMemory.ts";
import { protocolSubject } from "./differential.ts";

const RUN = `import { instances, system } from "riven/runtime"; import { Client, Server } from "./protocol.ts";
  class Driver extends Client { request() {} told() {} }
  export default system({ name: "store", roles: [instances(Server, 1)], clients: { driver: Driver } });`;
const PLAN = `import { plan } from "riven"; import { Server } from "./protocol.ts";
  export default plan(Server, { main: { by: "key", into: 2 } });`;

/** Compiles a role with these members, and hosts its first instance as a deployment does. */
function hostOf(members: string, files: { readonly "riven.plan.ts"?: string } = {}, edit = (text: string) => text) {
  const protocol = `import { Durable, journal, On, Role, type Ref } from "riven";
    @Role({ external: true }) export abstract class Client { abstract told(m: { n: number }): void; }
    @Role() export class Server { ${members} }`;
  const { deployments, sources } = protocolSubject({ "protocol.ts": protocol, "run.ts": RUN, ...files }, 0);
  const edited = Object.entries(sources).map(([path, text]) => [path, edit(text)] as const);
  const deployment = deployments(new ModulesInMemory(edited, {})).at(-1) as Deployment;
  const records: Uint8Array[] = [];
  const syncs: (() => void)[] = [];
  const timers: (() => void)[] = [];
  const sent: unknown[] = [];
  const problems: string[] = [];
  const append = (record: Uint8Array): void => void records.push(record);
  const host: ComponentHost = new ComponentHost({
    parts: ALL_PARTS,
    deployment,
    instance: deployment.instances[0] as DeployedInstance,
    emit: (messages) => void sent.push(...messages.map(({ payload }) => decodePayload(payload))),
    onFailure: ({ error }) => void problems.push(String(error)),
    onViolation: ({ message }) => void problems.push(message),
    onDeadLetter: ({ reason }) => void problems.push(reason),
    onSlow: (line) => void problems.push(line),
    onRejected: (line) => void problems.push(line),
    storage: () => ({ recover: () => [], append, snapshot: append, sync: (done) => void syncs.push(done) }),
    clock: { set: (handler, key) => void timers.push(() => host.expire(handler, key)), clear: () => undefined },
  });
  const { node: from } = deployment.instances.at(-1) as DeployedInstance;
  const sync = (): void => syncs.splice(0).forEach((done) => done());
  sync();
  return {
    host,
    sent,
    problems,
    sync,
    deliver: (handler: string, payload?: unknown) => host.deliver(messageTo(host.instance, handler, from, payload)),
    fireTimers: () => timers.splice(0).forEach((fire) => fire()),
    stored: (field: string) => replayFields(records).get(field),
  };
}

it.each([
  ["rows = new Map<string, { n: number }>();", false],
  ["@Durable() vote: string | null = null;", false],
  ["@Durable() readonly seen = new Set<number>();", false],
  ["@Durable() readonly rows = new Map<string, number>();", false],
  ["@Durable() rows = new Map<string, number>();", true],
  ["@Durable() readonly rows = new Map<string, unknown>();", true],
  ["@Durable() readonly rows: number[] = [];", true],
])("with %s, tracks the volatile state: %s", (field, isTracked) => {
  expect(hostOf(`${field} @On() ping(): void {}`).host.membrane.canUndo).toBe(isTracked);
});

it("logs the writes to a durable object through a volatile field and through a local", () => {
  const { deliver, fireTimers, stored } = hostOf(`
    @Durable() readonly jobs = new Map<string, { state: string }>();
    readonly byOwner = new Map<string, { state: string }>();
    @On() async add(): Promise<void> {
      const job = { state: "new" };
      this.jobs.set("job", job);
      this.byOwner.set("ann", job);
      await new Promise((resolve) => setTimeout(resolve, 1));
      job.state = "done";
    }
    @On() claim(): void { for (const job of this.byOwner.values()) job.state = "claimed"; }`);
  deliver("add");
  deliver("claim");
  expect(stored("jobs")).toEqual(new Map([["job", { state: "claimed" }]]));
  fireTimers();
  expect(stored("jobs")).toEqual(new Map([["job", { state: "done" }]]));
});

it("logs the writes to a durable collection that untracked state and a timer hold", () => {
  const { host, deliver, fireTimers, stored } = hostOf(`
    @Durable() readonly seen = new Set<number>();
    readonly lists: Set<number>[] = [];
    @On() link(): void { const { seen } = this; this.lists.push(seen); setTimeout(() => seen.add(2), 1); }
    @On() add(): void { for (const list of this.lists) list.add(1); }`);
  deliver("link");
  deliver("add");
  fireTimers();
  expect([host.membrane.canUndo, stored("seen")]).toEqual([false, new Set([1, 2])]);
});

it.each(["", "@Durable() list: number[] = [];"])(
  "refuses an object where the type promises a primitive (%s)",
  (other) => {
    const { deliver, problems, stored } = hostOf(`${other}
    @Durable() readonly rows = new Map<string, string>();
    @On() put(): void { this.rows.set("a", JSON.parse("{}") as string); }`);
    deliver("put");
    expect(problems).toEqual([expect.stringContaining("cannot take an object")]);
    expect(stored("rows")).toEqual(new Map());
  },
);

it("goes on after a client's key has yielded a function for a durable entry", () => {
  const { deliver, problems, stored } = hostOf(`
    @Durable() readonly rows = new Map<string, number>();
    readonly quotas: Record<string, number> = { free: 1 };
    @On() put(m: { tier: string }): void { this.rows.set("a", this.quotas[m.tier] ?? 0); }`);
  deliver("put", { tier: "constructor" });
  deliver("put", { tier: "free" });
  expect([problems.length, stored("rows")]).toEqual([1, new Map([["a", 1]])]);
});

it("treats a logger of NestJS as a sink, whose exception ends no handler", () => {
  const { deliver, sent, problems } = hostOf(`
    readonly service = { logger: new (class Logger {
      static overrideLogger() {}
      static attachBuffer() {}
      log(id: string) { if (id !== "") throw new Error("unprintable"); }
    })() };
    @On() run(_: undefined, from: Ref<Client>): void { this.service.logger.log(from.id); from.told({ n: 1 }); }`);
  deliver("run");
  expect([problems, sent]).toEqual([[], [{ n: 1 }]]);
});

it("holds a message that reveals an unsynced record through untracked state", () => {
  const { deliver, sent, sync } = hostOf(`
    private readonly log = journal<number>();
    readonly totals = { n: 0 };
    @On() add(): void { this.log.append(++this.totals.n); }
    @On() read(_: undefined, from: Ref<Client>): void { from.told({ n: this.totals.n }); }`);
  deliver("add");
  deliver("read");
  expect(sent).toEqual([]);
  sync();
  expect(sent).toEqual([{ n: 1 }]);
});

it.each([
  ["", 0],
  ["@Durable()", 1],
])("compares an entry that a timer holds only if it is tracked (%s)", (marker, warnings) => {
  const { deliver, problems } = hostOf(`
    ${marker} readonly carts = new Map<string, { items: { n: number }[] }>();
    @On() add(): void {
      const cart = this.carts.get("a") ?? { items: [] };
      this.carts.set("a", cart);
      cart.items.push({ n: 1 });
      setTimeout(() => cart.items.pop(), 1000);
    }`);
  for (let call = 0; call < 600; call++) deliver("add");
  expect(problems).toHaveLength(warnings);
});

it("still checks the keys of a partitioned container", () => {
  const { host, deliver, problems } = hostOf(
    `readonly rows = new Map<string, number>();
     @On() put(m: { key: string }): void { this.rows.set(m.key, 1); }`,
    { "riven.plan.ts": PLAN },
  );
  for (const key of "abcdef") deliver("put", { key });
  expect([host.membrane.canUndo, problems]).toEqual([false, [expect.stringContaining("which belongs to partition 1")]]);
});

it.each([
  ["readonly banned = new Set<string>();", "this.banned.add(m.name);"],
  ["readonly banned = new Map<string, number>();", "this.banned.clear(); this.banned.set(m.name, 1);"],
  ["readonly banned = new Map<string, { n: number }>();", "this.banned.set(m.name, { n: 1 });"],
  ["banned = new Set<string>();", "this.banned = new Set([m.name]);"],
])("finds a write to the replica %s without views", (field, write) => {
  const { host, deliver, problems } = hostOf(
    `${field} readonly rows = new Map<string, number>();
     @On() ban(m: { name: string }): void { ${write} }
     @On() put(m: { key: string }): void { this.rows.set(m.key, this.banned.size); }`,
    { "riven.plan.ts": PLAN },
    // The code that runs has a write that the compiler has not seen.
    (text) => text.replace("this.rows.set(", `${write} $&`),
  );
  deliver("put", { key: ["a", "b", "c", "d"].find((key) => partitionOf(key, 2) === 0) });
  expect([host.membrane.canUndo, problems]).toEqual([
    false,
    [expect.stringContaining("wrote to the replica of banned")],
  ]);
});

it("logs a write to an index that is no element, through a view and through a local", () => {
  const { deliver, fireTimers, stored, problems } = hostOf(`
    @Durable() readonly lists = new Map<string, number[]>([["old", [1]]]);
    @On() async add(): Promise<void> {
      this.lists.get("old")![-1] = 2;
      const list = [3];
      this.lists.set("new", list);
      await new Promise((resolve) => setTimeout(resolve, 1));
      list[list.indexOf(5)] = 4;
    }`);
  deliver("add");
  fireTimers();
  const lists = [...(stored("lists") as Map<string, number[]>).values()];
  expect([problems, ...lists.map((list) => Object.fromEntries(Object.entries(list)))]).toEqual([
    [],
    { 0: 1, [-1]: 2 },
    { 0: 3, [-1]: 4 },
  ]);
});

it("stops after a durable write outside an activation, as a package's timer makes it", () => {
  const { deliver } = hostOf(
    `
    @Durable() readonly seen = new Set<number>();
    @On() watch(): void { console.log(() => this.seen.add(1)); }`,
    {},
    (text) => text.replace("console.log", "Error.later = "),
  );
  deliver("watch");
  const { later } = Error as unknown as { later: () => void };
  Reflect.deleteProperty(Error, "later");
  later();
  expect(() => deliver("watch")).toThrow(/has stopped: code outside an activation/);
});
