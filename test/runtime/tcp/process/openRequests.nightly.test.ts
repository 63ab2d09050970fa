/** The lifetime of requests, and the budget, in a cluster over TLS. */
import { connect } from "node:net";
import { instances, system, type Client, type Program } from "riven/runtime";
import { start } from "../../../support/start.ts";
import type { RoleClass } from "../../../../decorators/binding.ts";
import { FileLog } from "../../../../runtime/parts/durable/storage/fileLog.ts";
import type { RewrittenSystem } from "../../../../runtime/system/system.ts";
import { TcpTransport } from "../../../../runtime/tcp/transport/tcpTransport.ts";
import { serveRelay } from "../../../../tools/cluster/process/processCommands.ts";
import { loadProtocol } from "../../../support/startedProtocol.ts";
import { closed, until } from "../transport/network.ts";
import { freePort, LocalCluster } from "./localCluster.ts";
import { FlowControl } from "../../../../runtime/tcp/transport/flowControl.ts";

const PROTOCOL = `import { Ask, Durable, Fifo, On, peer, peers, pure, Role } from "riven";
  type M = { id: string };
  export const shout = pure((text: string): string => text.toUpperCase());
  @Role({ external: true, asks: ["charge"], deadline: 600000 })
  export abstract class Client { abstract charge(m: M): Promise<boolean>; }
  @Role() export class Gateway {
    private readonly shop = peer(() => Shop);
    @Ask({ deadline: 600000 }) async buy(m: M): Promise<boolean> { return await this.shop.buy(m); }
    @Ask({ deadline: 600000 }) async donate(m: M): Promise<boolean> { return await this.shop.donate(m); }
    @Ask() order(m: M): void { this.shop.order(m); }
    @Ask() async mark(m: M): Promise<void> { await this.shop.mark(m); }
    @Ask({ deadline: 600000 }) async read(m: M): Promise<string> { return await this.shop.read(m); }
  }
  @Role() export class Shop {
    private readonly clients = peers(() => Client);
    @Durable() private readonly orders = new Map<string, string>();
    @Ask({ external: true, deadline: 600000 }) async buy(m: M): Promise<boolean> {
      this.orders.set(m.id, "pending");
      const isPaid = await this.clients.at("web").charge({ id: m.id });
      this.orders.set(m.id, "paid");
      return isPaid;
    }
    @On({ external: true }) async order(m: M): Promise<void> {
      this.orders.set(m.id, "pending");
      await this.clients.at("web").charge({ id: m.id });
      await new Promise((resolve) => setTimeout(resolve, 200));
      this.orders.set(m.id, "paid");
    }
    @Ask({ external: true, deadline: 600000 }) async donate(m: M): Promise<boolean> {
      this.orders.set(m.id, "paid");
      return await this.clients.at("web").charge({ id: m.id });
    }
    @Ask({ external: true, deadline: 50 }) mark(m: M): void { this.orders.set(m.id, shout(m.id)); }
    @Ask({ external: true, deadline: 600000 }) read(m: M): string {
      this.orders.set(m.id, shout(m.id));
      return "x".repeat(1000000);
    }
    @Ask({ deadline: 600000 }) status(m: M): string { return this.orders.get(m.id) ?? "unknown"; }
  }
  @Role() export class Log {
    private count = 0;
    @Fifo() @Ask() append(m: M): number { return ++this.count; }
  }`;
const PLANS = {
  partitions: `{ main: { by: "id", into: 2 } }`,
  handOff: `{ proxy: { moves: ["donate -> Client.charge"] } }`,
  front: `{ front: { ahead: { mark: (m) => shout(m.id), read: (m) => shout(m.id) } } }`,
};

type Name = "buy" | "order" | "donate" | "mark" | "read" | "status" | "append" | "charge";
type Handlers = Record<Name, (m: { id: string }) => unknown>;
type Roles = Record<"Client" | "Gateway" | "Shop" | "Log", RoleClass<Handlers> & (new () => Handlers)>;

const IDS = ["a", "b", "c", "d", "e", "f"];
const loaded = new Map<string, ReturnType<typeof loadProtocol>>();
let cluster: LocalCluster;
let roles: Roles;
let program: Program;
let client: Client<Handlers>;
/** The charges that the client has not answered yet. Undefined while it answers at once. */
let charges: (() => void)[] | undefined;
/** The latest transport of each server process. */
let transports: Set<TcpTransport>;

async function up(name: keyof typeof PLANS): Promise<void> {
  const plan = `import { plan } from "riven"; import { Shop, shout } from "./protocol.ts"; export default plan(Shop, ${PLANS[name]}); export const network = "unordered";`;
  const protocol =
    loaded.get(name) ?? loadProtocol({ name, files: { "protocol.ts": PROTOCOL, "riven.plan.ts": plan } });
  loaded.set(name, protocol);
  roles = protocol.modules.load("protocol.ts") as Roles;
  const servers = (["Gateway", "Shop", "Log"] as const).map((role) => instances(roles[role], [role.toLowerCase()]));
  const rewritten = protocol.modules.loadDefault("rewritten/index.ts") as RewrittenSystem;
  program = { system: system({ name: "shop", roles: servers }), rewritten };
  cluster = await LocalCluster.plan(program);
  cluster.file = { ...cluster.file, processes: cluster.file.processes.map((one) => ({ ...one, budgetMiB: 8 })) };
  const place = jest.spyOn(TcpTransport.prototype, "place");
  await cluster.up();
  transports = new Set(place.mock.contexts as TcpTransport[]);
  client = await cluster.connect(roles.Client, { id: "web" });
  charges = undefined;
  client.answer("charge", () => charges === undefined || new Promise((pay) => charges?.push(() => pay(true))));
  await at("Gateway").buy({ id: "first" });
}

afterEach(async () => {
  jest.restoreAllMocks();
  await cluster.close();
});

const at = (role: keyof Roles, deadline?: number) => client.at(roles[role], role.toLowerCase(), { deadline });
const statuses = (ids: readonly string[]) => Promise.all(ids.map((id) => at("Shop").status({ id })));
const metric = async (process: string, name: string): Promise<number> =>
  Number(new RegExp(`^riven_${name} (.*)`, "m").exec((await cluster.get(process, "/metrics")).text)?.[1]);

function payAll(): void {
  for (const pay of charges ?? []) pay();
  charges = undefined;
}

/** Waits until a process has looked for open requests far more often than an idle one would before it ends. */
function draining(): Promise<void> {
  const drain = jest.spyOn(FlowControl.prototype, "drain").mockClear();
  return until(() => drain.mock.calls.filter(([state]) => state?.isEnding).length > 20);
}

describe("a clean stop", () => {
  it.each([
    ["partitions", "shop-main-0", "Shop", "buy"],
    ["partitions", "shop-main-0", "Shop", "order"],
    ["partitions", "shop-main-0", "Gateway", "buy"],
    ["partitions", "shop-main-0", "Gateway", "order"],
    ["handOff", "shop-main-0", "Shop", "donate"],
    ["handOff", "shop-proxy-0", "Shop", "donate"],
    ["front", "shop-front-0", "Shop", "buy"],
  ] as const)(
    "with %s, of %s, finishes %s.%s and keeps later calls for the restart",
    async (plan, name, role, call) => {
      await up(plan);
      charges = [];
      const open = IDS.map((id) => at(role, 60_000)[call]({ id }));
      await until(() => charges?.length === IDS.length);
      const stopped = cluster.stop(name);
      await draining();
      const laterIds = IDS.map((id) => `later ${id}`);
      const later = laterIds.map((id) => at(role, 60_000)[call]({ id }));
      await draining();
      expect(charges.length).toBeLessThan(2 * IDS.length);
      payAll();
      await Promise.all([stopped, ...open]);
      await cluster.up();
      await Promise.all(later);
      await until(async () => (await statuses([...IDS, ...laterIds])).every((status) => status === "paid"));
    },
  );

  it("of an embedded system drains on request", async () => {
    await up("handOff");
    const embedded = await start(program);
    const local = embedded.connect(roles.Client, { id: "web" });
    local.answer("charge", () =>
      at("Shop")
        .order({ id: "a" })
        .then(() => true),
    );
    const call = local.at(roles.Shop, "shop").buy({ id: "a" });
    await embedded.stop({ drain: true });
    expect(await call).toBe(true);
  });

  it("of a relay drains, and a relay reports a restart", async () => {
    await up("front");
    let [isListening, interrupt] = [false, (): void => undefined];
    const port = await freePort();
    const access = { cluster: cluster.path, tls: `${cluster.root}/certs/Client/web` };
    let id = "";
    const log = (line: string): void => void (isListening ||= (id = /the id (.*)\.$/.exec(line)?.[1] ?? "") !== "");
    const interrupted = new Promise<void>((resolve) => (interrupt = resolve));
    const served = serveRelay({ ...program, ...access, port, clients: 1, log }, interrupted);
    await until(() => isListening);
    let text = "";
    const socket = connect(port, "127.0.0.1").on("data", (bytes) => (text += String(bytes)));
    const write = (line: object): unknown => socket.write(`${JSON.stringify(line)}\n`);
    const buy = { to: { role: "Shop", id: "shop" }, handler: "buy", payload: { id: "a" } };
    write({ hello: { role: "Client", id } });
    await cluster.stop("shop-front-0");
    charges = [];
    write(buy);
    await cluster.up();
    await until(() => charges?.length);
    interrupt();
    write(buy);
    await until(() => text.includes("the relay is stopping"));
    payAll();
    await Promise.all([served, closed(socket)]);
    expect(text).toMatch(/"reset":\{"role":"Shop","id":"shop"\},"reason":"restarted".*"reply":true/s);
  });

  it("lets a sibling finish its requests before the node begins its next incarnation", async () => {
    await up("partitions");
    await cluster.stop("shop-main-0");
    charges = [];
    const calls = IDS.map((id) => at("Shop").buy({ id }));
    await until(() => charges?.length);
    expect(await metric("shop-main-1", "open_requests")).toBeGreaterThan(0);
    await cluster.start("shop-main-0");
    await draining();
    payAll();
    expect(await Promise.all(calls)).toEqual(IDS.map(() => true));
    expect(await metric("shop-main-1", "open_requests")).toBe(0);
  });
});

it.each(["Shop", "Gateway"] as const)(
  "fails a call to %s once a crashed process is back, and says so",
  async (role) => {
    await up("handOff");
    const resets: unknown[] = [];
    client.onReset((...reset) => resets.push(reset));
    charges = [];
    const call = at(role)
      .donate({ id: "a" })
      .catch((error: unknown) => error);
    await until(() => charges?.length);
    const isProxy = ({ neighbours }: TcpTransport): boolean =>
      neighbours.some(({ link: { peer } }) => peer.kind === "sibling" && peer.name === "shop-main-0");
    [...transports].find(isProxy)?.abort();
    const now = performance.now.bind(performance);
    const stopped = cluster.stop("shop-proxy-0");
    await draining();
    const clock = jest.spyOn(performance, "now").mockImplementation(() => now() + 30_000);
    await stopped;
    clock.mockRestore();
    expect(cluster.log).toContainEqual(expect.stringContaining("have not finished in time"));
    await cluster.up();
    expect(String(await call)).toMatch(/^OutcomeUnknown: .*the node restarted/);
    await until(() => resets.length > 0);
    expect(resets[0]).toEqual([{ role: "Shop", id: "shop" }, "restarted"]);
  },
);

describe("an expired request", () => {
  it("is skipped, unless its handler is ordered or its caller never waited", async () => {
    await up("partitions");
    await Promise.allSettled([at("Shop", 0).mark({ id: "a" }), at("Log", 0).append({ id: "a" })]);
    await client.send(roles.Shop, "shop", "mark", { id: "b" }, { deadline: 0 });
    expect([await statuses(["a", "b"]), await at("Log").append({ id: "b" })]).toEqual([["unknown", "B"], 2]);
  });

  it("of a role is skipped", async () => {
    await up("front");
    await cluster.stop("shop-front-0");
    await expect(at("Gateway").mark({ id: "a" })).rejects.toThrow("was not answered within 50 ms");
    await cluster.up();
    await until(() => metric("shop-front-0", "expired_requests_total"));
    expect(await statuses(["a"])).toEqual(["unknown"]);
  });
});

it.each([
  ["partitions", "Shop"],
  ["front", "Shop"],
  ["partitions", "Gateway"],
] as const)("with %s, keeps large durable replies through %s within the budget", async (plan, role) => {
  await up(plan);
  let most = 0;
  const watch = setInterval(() => (most = Math.max(most, ...[...transports].map(({ flow }) => flow.budget.used))), 1);
  const read = async (n: number): Promise<number> => String(await at(role).read({ id: String(n) })).length;
  const lengths = await Promise.all(Array.from({ length: 100 }, (_, n) => read(n)));
  clearInterval(watch);
  expect(new Set(lengths)).toEqual(new Set([1e6]));
  expect(most).toBeLessThan(32e6);
  await until(() => [...transports].every(({ flow }) => flow.budget.used === 0));
});

it("postpones the requests of a server while their replies wait for a stalled disk", async () => {
  await up("partitions");
  const sync = jest.spyOn(FileLog.prototype, "sync").mockImplementation(() => undefined);
  const budgets = [...transports].map(({ flow }) => flow.budget);
  const replies = Promise.all(Array.from({ length: 40 }, (_, n) => at("Gateway").read({ id: String(n) })));
  await until(() => budgets.some(({ used, limit, hasPostponed }) => hasPostponed || used > 2 * limit));
  const most = Math.max(...budgets.map(({ used }) => used));

  const { calls, contexts } = sync.mock;
  sync.mockRestore();
  for (const [n, [done]] of calls.entries()) (contexts[n] as FileLog).sync(done);
  expect(await replies).toHaveLength(40);
  expect(most).toBeLessThan(10e6);
});
