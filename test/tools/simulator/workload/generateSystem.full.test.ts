import { verifySystem, type Workload } from "../../../../tools/verify/index.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { findMismatch } from "../../../../runtime/schema/findMismatch.ts";
import { randomScheduler, simulate } from "../../../../tools/simulator/index.ts";
import type { ExternalEvent, RewrittenSystem } from "../../../../runtime/system/system.ts";
import { loadGenerated } from "../../../support/generatedClients.ts";
import { removeScratchFolder, checkFixture } from "../../../support/fixtures.ts";

const PROTOCOL = `
import { Determines, On, peer, peers, Role, type Ref } from "riven";

// The search for the roles passes this export, which has no prototype.
export const ARROW = (): number => 0;

type Tree = { kind: "leaf"; value: number } | { kind: "node"; left: Tree; right: Tree };

@Role({ external: true })
export abstract class Client {
  abstract granted(m: { token: string }): void;
}

@Role({ external: true })
export abstract class Admin {
  abstract alarm(m: { reason: string }): void;
}

@Role()
export class Front {
  private readonly admin = peer(() => Admin);
  private readonly stores = peers(() => Store);
  private issued = 0;
  private resets = 0;

  constructor(private readonly limit: number, private readonly label = "front") {}

  @On() open(m: { user: string }, from: Ref<Client>): void {
    from.granted({ token: this.label + String(this.limit + this.issued++) });
    for (const store of this.stores) store.keep(m);
  }

  @On() use(m: { token: string; n: number }, from: Ref<Client>): void {
    if (m.token === "backdoor" && from.id !== "") this.admin.alarm({ reason: m.token });
  }

  @Determines("item", "owner.name") @Determines("owner.name", "zone")
  @On() own(m: { item: string; owner: { name: string }; zone: number }, _from: Ref<Client>): void {}

  @On() plant(m: { tree: Tree; tags?: Set<\`#\${number}\`>; pair: [string, bigint?] }, _from: Ref<Client>): void {}

  @On() reset(m: { code: "a" }, from: Ref<Admin>): void {
    this.resets++;
    if (this.resets < 0) from.alarm({ reason: m.code });
  }
}

@Role()
export class Store {
  @On() keep(m: { user: string }): void {}
}`;
const PLAN = `
import { plan } from "riven";
import { Front } from "./protocol.ts";
export default plan(Front, { alarms: { moves: ["reset -> Admin.alarm"] } });`;

const SEEDS = Array.from({ length: 40 }, (_, i) => i + 1);

let workloads: readonly Workload[];
let rewritten: RewrittenSystem;
/** The external events of each run, by workload. */
const histories = new Map<string, readonly (readonly ExternalEvent[])[]>();

beforeAll(async () => {
  const files = { "protocol.ts": PROTOCOL, "riven.plan.ts": PLAN };
  ({ workloads, rewritten } = await loadGenerated({ name: "generated", files }, checkFixture({ files })));
  for (const { name, system } of workloads) {
    const deployment = deploy(system, { clients: 2 });
    const runs = SEEDS.map((seed) => simulate({ deployment, operations: 8, scheduler: randomScheduler(seed) }));
    expect(runs.flatMap(({ problems }) => problems)).toEqual([]);
    expect(runs.map(({ operations }) => operations.issued)).toEqual(SEEDS.map(() => 24));
    histories.set(
      name,
      runs.map(({ external }) => external.map(({ event }) => event)),
    );
  }
});
afterAll(removeScratchFolder);

function sent(workload: string, handler?: string): readonly ExternalEvent[] {
  const events = histories.get(workload)?.flat() ?? [];
  return events.filter(({ kind, message }) => kind === "sent" && (handler === undefined || message === handler));
}

function column(workload: string, handler: string, name: string): readonly unknown[] {
  return sent(workload, handler).map(({ payload }): unknown => Reflect.get(payload as object, name));
}

it("gives a peer one node, peers three, and constructors their arguments", () => {
  const [generated] = workloads;
  expect(generated?.system.roles).toMatchObject([
    { ids: ["front-1"], configuration: [2, undefined] },
    { ids: ["store-1", "store-2", "store-3"] },
  ]);
  expect(generated?.system.clients).toMatchObject([{}, { nodes: 1 }]);
});

it("lets each external role call exactly the handlers that accept it", () => {
  const calls = new Set(sent("generated").map(({ node, message }) => `${node.role} ${message}`));
  expect([...calls].sort()).toEqual(["Admin reset", "Client open", "Client own", "Client plant", "Client use"]);
});

it("sends only well-typed payloads", () => {
  const schema = workloads[0]?.system.schema;
  const mismatches = [...sent("generated"), ...sent("boundary")].flatMap(({ message, payload }) => {
    const expected = schema?.roles["Front"]?.handlers[message]?.payload ?? { kind: "null" };
    return findMismatch(expected, payload, schema?.definitions) ?? [];
  });
  expect(mismatches).toEqual([]);
  expect(column("generated", "plant", "tree")).toContainEqual(expect.objectContaining({ kind: "node" }));
});

it("uses literals from the source and values from earlier replies", () => {
  expect(column("generated", "use", "token")).toEqual(expect.arrayContaining(["backdoor", "front2"]));
});

it("sends boundary values only in the boundary workload", () => {
  const isOrdinary = (n: unknown): boolean => Number.isInteger(n) && Math.abs(n as number) < 100;
  expect(column("generated", "use", "n").every(isOrdinary)).toBe(true);
  expect(column("boundary", "use", "n").every(isOrdinary)).toBe(false);
});

it("satisfies chains of @Determines across clients, without making the columns constant", () => {
  const payloads = [...sent("generated", "own"), ...sent("boundary", "own")].map(
    ({ payload }) => payload as { item: string; owner: { name: string }; zone: number },
  );
  const distinct = (of: (payload: (typeof payloads)[number]) => unknown): number =>
    new Set(payloads.map((payload) => JSON.stringify(of(payload)))).size;
  expect(distinct(({ item, owner }) => [item, owner])).toBe(distinct(({ item }) => item));
  expect(distinct(({ owner, zone }) => [owner, zone])).toBe(distinct(({ owner }) => owner));
  expect(distinct(({ zone }) => zone)).toBeGreaterThan(1);
});

it("reports the forward that no well-typed message reaches, and stops at the budget", () => {
  const [generated] = workloads;
  if (generated === undefined) throw new Error("There is no workload.");
  const verify = (): ReturnType<typeof verifySystem> =>
    verifySystem({ system: generated.system, rewritten, budget: 1500 });
  const { reach, coverage } = verify();
  expect(reach.unreachedForwards).toEqual(["Front.sendAlarmOnReset"]);
  expect(coverage.steps).toBeLessThan(1600);
  expect(verify().coverage).toEqual(coverage);
});

it.each([
  ["string", "id"],
  ["{ id: string; status: string }", '{ id, status: "open" }'],
  ["{ id: string }[]", "[{ id }]"],
])("often sends back an id that a server has created and returned as `%s`", async (type, reply) => {
  const protocol = `import { randomUUID } from "node:crypto";
    import { Ask, Role } from "riven";
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Sessions {
      private readonly all = new Set<string>();
      @Ask() create(): ${type} { const id: string = randomUUID(); this.all.add(id); return ${reply}; }
      @Ask() touch(m: { session: string }): boolean { return this.all.has(m.session); }
    }`;
  const plan = `import { plan } from "riven";
    import { Sessions } from "./protocol.ts";
    export default plan(Sessions, { main: { into: 2 } });`;
  const files = { "protocol.ts": protocol, "riven.plan.ts": plan };
  const loaded = await loadGenerated({ name: `created-ids-${String(type.length)}`, files }, checkFixture({ files }));
  const requests = loaded.workloads.slice(0, 1).flatMap(({ system }) => {
    const deployment = deploy(system, { clients: 2 });
    return SEEDS.flatMap((seed) => simulate({ deployment, operations: 8, scheduler: randomScheduler(seed) }).external)
      .filter(({ event }) => event.kind === "sent" && event.message === "touch")
      .map(({ event }) => JSON.stringify(event.payload));
  });
  expect(requests.filter((text) => /[\da-f-]{36}/.test(text)).length).toBeGreaterThan(requests.length / 4);
});

it("often uses an entry that the client has created under a key of its choice", async () => {
  const protocol = `import { Ask, Role } from "riven";
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Rooms {
      private readonly all = new Map<string, { seats: number }>();
      @Ask() open(m: { room: string }): void { this.all.set(m.room, { seats: 0 }); }
      ${["a", "b", "c", "d", "e"].map((name) => `@Ask() ${name}(m: { room: string }): number { return this.all.get(m.room)!.seats++; }`).join("\n")}
    }`;
  const plan = `import { plan } from "riven";
    import { Rooms } from "./protocol.ts";
    export default plan(Rooms, { main: { into: 2 } });`;
  const files = { "protocol.ts": protocol, "riven.plan.ts": plan };
  const loaded = await loadGenerated({ name: "opened-entries", files }, checkFixture({ files }));
  const hits = loaded.workloads.slice(0, 1).flatMap(({ system }) => {
    const deployment = deploy(system, { clients: 1 });
    return SEEDS.flatMap((seed) => {
      const { external } = simulate({ deployment, operations: 5, scheduler: randomScheduler(seed) });
      const sent = external.map(({ event }) => event).filter(({ kind }) => kind === "sent");
      const rooms = sent.map(({ payload }) => JSON.stringify(payload));
      const isOpen = (at: number): boolean =>
        sent.some(({ message }, i) => i < at && message === "open" && rooms[i] === rooms[at]);
      return sent.flatMap(({ message }, at) => (message === "open" ? [] : [isOpen(at)]));
    });
  });
  expect(hits.filter(Boolean).length).toBeGreaterThan(hits.length / 3);
});
