/** Packages keep the durable objects of a role, and try to change them later. */
import { EventEmitter } from "node:events";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import type { RoleClass } from "../../../../../decorators/binding.ts";
import type { ProtocolSchema, RoleSchema } from "../../../../../decorators/schema.ts";
import type { Remote } from "../../../../../runtime/client/clientTypes.ts";
import { instances, system } from "../../../../../runtime/system/declareSystem.ts";
import type { EmbeddedSystem } from "../../../../../runtime/embedded/embeddedSystem.ts";
import { start } from "../../../../../runtime/embedded/start.ts";
import { ModulesInMemory } from "../../../../fuzz/inMemory.ts";
import { checkFixture, readFixture } from "../../../../support/fixtures.ts";

const PACKAGES = `declare module "keeper" {
  export const kept: { get(key: string): any; set(key: string, value: unknown): void };
  export const events: { on(name: string, listener: () => void): void; emit(name: string): void };
  export function isKept(key: string, value: unknown): boolean;
  export function query(callback: (error: any) => void): void;
}`;

const PROTOCOL = `import { events, isKept, kept, query } from "keeper";
  import { Ask, Durable, Role } from "riven";
  type Account = { readonly cents: number; readonly tags: readonly string[] };
  type Small = { readonly n: number };
  @Role({ external: true }) export abstract class Client {}
  @Role() export class Server {
    @Durable() private readonly accounts = new Map<string, Account>([["initial", { cents: 0, tags: [] }]]);
    @Durable() private readonly smalls = new Map<string, Small>();
    @Durable() private latest: Account = { cents: 0, tags: [] };
    private readonly draft: string[] = [];
    constructor() {
      kept.set("map", this.accounts);
      kept.set("initial", this.accounts.get("initial"));
    }
    @Ask({ parameters: ["id"] }) open(id: string): void {
      const account = { cents: 0, tags: [] };
      this.accounts.set(id, account);
      account.cents = 1;
      kept.set(id, account);
      events.on(id, () => void account.cents++);
      query(() => void account.cents++);
    }
    @Ask({ parameters: ["id"] }) lookUp(id: string): void { kept.set(id, id === "latest" ? this.latest : this.accounts.get(id)); }
    @Ask() assign(): void { kept.set("latest", (this.latest = { cents: 1, tags: [] })); }
    @Ask({ parameters: ["id"] }) bonus(id: string): void { kept.get(id).cents += 100; }
    @Ask({ parameters: ["id"] }) tag(id: string): void { kept.get(id).tags.push("x"); }
    @Ask({ parameters: ["id"] }) emit(id: string): void { events.emit(id); }
    @Ask() insertKept(): void { kept.get("map").set("b", { cents: 1, tags: [] }); }
    @Ask() setProperty(): void { (this.accounts as any)["b"] = 1; }
    @Ask({ parameters: ["id"] }) isKept(id: string): boolean { return isKept(id, this.accounts.get(id)); }
    @Ask({ parameters: ["id"] }) async replace(id: string): Promise<boolean> {
      const account = { ...this.accounts.get(id)!, cents: 7 };
      this.accounts.set(id, account);
      // riven-disable-next-line RVN167 -- only a package could write after the wait
      await new Promise((resolve) => setTimeout(resolve, 0));
      return account === this.accounts.get(id);
    }
    @Ask() publish(): void { this.accounts.set("b", { cents: 0, tags: this.draft }); }
    @Ask() extendDraft(): void { this.draft.push("x"); }
    @Ask({ parameters: ["kind"] }) contradict(kind: string): void {
      const tags = kind === "Map" ? new Map() : kind === "Date" ? new Date(0) : new Uint8Array(1);
      this.accounts.set("b", { cents: 0, tags: this.draft }).set("c", { cents: 0, tags: tags as never });
    }
    @Ask() share(): void { const small = { n: 0 }; this.smalls.set("a", small).set("b", small); }
    @Ask() fill(): void { this.latest = { cents: 0, tags: ["x".repeat(5_000_000)] }; }
    @Ask() isShared(): boolean { return this.smalls.get("a") === this.smalls.get("b"); }
    @Ask() state(): string { return JSON.stringify([[...this.accounts], this.latest]); }
  }`;

type Handlers = Record<
  | "open"
  | "lookUp"
  | "assign"
  | "bonus"
  | "tag"
  | "emit"
  | "insertKept"
  | "setProperty"
  | "isKept"
  | "replace"
  | "publish"
  | "extendDraft"
  | "contradict"
  | "share"
  | "fill"
  | "isShared"
  | "state"
  | "balance",
  (argument?: unknown) => unknown
>;

interface Compiled {
  readonly files: { readonly [path: string]: string };
  readonly schema: ProtocolSchema;
}

function compile(files: Compiled["files"]): Compiled {
  const { errors, schema } = checkFixture({ files });
  expect(errors.map(({ message }) => message)).toEqual([]);
  return { files, schema: schema as ProtocolSchema };
}

function withRole({ files, schema }: Compiled, changes: { [K in keyof RoleSchema]?: unknown }): Compiled {
  const Server = { ...schema.roles["Server"], ...changes } as RoleSchema;
  return { files, schema: { ...schema, roles: { ...schema.roles, Server } } };
}

let keeping: Compiled;
let root = "";
let data = "";
let callbacks: (() => void)[] = [];
const running: EmbeddedSystem[] = [];

beforeAll(() => void (keeping = compile({ "protocol.ts": PROTOCOL, "packages.d.ts": PACKAGES })));
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "riven-frozen-"));
  data = join(root, "data");
});
afterEach(async () => {
  for (const embedded of running.splice(0)) await embedded.stop();
  rmSync(root, { recursive: true });
});

/** Starts with new modules and packages, as a process does. */
async function launch({ files, schema } = keeping, ...values: readonly unknown[]): Promise<Remote<Handlers>> {
  callbacks = [];
  const kept = new Map<string, unknown>();
  const keeper = {
    kept,
    isKept: (key: string, value: unknown) => kept.get(key) === value,
    events: new EventEmitter(),
    query: (callback: () => void) => callbacks.push(callback),
  };
  const LRUCache = function () {
    return new Map();
  };
  const modules = new ModulesInMemory(Object.entries(files), { keeper, "lru-cache": { LRUCache } });
  const { Client, Server } = modules.load("protocol.ts") as {
    readonly Client: RoleClass;
    readonly Server: new (...values: unknown[]) => Handlers;
  };
  const definition = { ...system({ name: "bank", roles: [instances(Server, ["server"], ...values)] }), schema };
  const embedded = await start({ system: definition, data, log: () => undefined });
  running.push(embedded);
  return embedded.connect(Client).at(Server, "server");
}

/** Starts on the files that `kill -9` would leave now. */
function crash(compiled = keeping): Promise<Remote<Handlers>> {
  const before = data;
  data += "'";
  cpSync(before, data, { recursive: true, filter: (path) => basename(path) !== "@lock" });
  return launch(compiled);
}

async function expectRefused(server: Remote<Handlers>, write: () => Promise<unknown>): Promise<void> {
  const before = await server.state();
  await expect(write()).rejects.toThrow(TypeError);
  expect([await server.state(), await (await crash()).state()]).toEqual([before, before]);
}

describe.each(["bonus", "tag"] as const)("%s through a package is rejected for", (write) => {
  it("a new entry", async () => {
    const server = await launch();
    await server.open("a");
    await expectRefused(server, () => server[write]("a"));
  });

  it("a new value of a field", async () => {
    const server = await launch();
    await server.assign();
    await expectRefused(server, () => server[write]("latest"));
  });

  it("an entry that the constructor has passed", async () => {
    const server = await launch();
    await expectRefused(server, () => server[write]("initial"));
  });

  it.each(["a", "initial", "latest"])("the looked-up value %s, also once it has been recovered", async (id) => {
    const first = await launch();
    await first.open("a");
    await first.lookUp(id);
    await expectRefused(first, () => first[write](id));
    const second = await crash();
    await second.lookUp(id);
    await expectRefused(second, () => second[write](id));
  });
});

it("rejects the write of a listener, and throws in a driver's callback", async () => {
  const server = await launch();
  await server.open("a");
  expect(callbacks[0]).toThrow(/read only property 'cents'/);
  await expectRefused(server, () => server.emit("a"));
});

it.each(["insertKept", "setProperty"] as const)("rejects %s, which would bypass the view of a Map", async (write) => {
  const server = await launch();
  await expectRefused(server, () => server[write]());
});

it("freezes a volatile array that an entry holds", async () => {
  const server = await launch();
  await server.extendDraft();
  await server.publish();
  await expectRefused(server, () => server.extendDraft());
});

it.each(["Map", "Date", "Uint8Array"])(
  "undoes an activation that hides a %s in an entry, and freezes nothing",
  async (kind) => {
    const server = await launch();
    await expectRefused(server, () => server.contradict(kind));
    await expect(server.contradict(kind)).rejects.toThrow(`an instance of ${kind}, which its type does not declare`);
    await server.extendDraft();
  },
);

it("lets a handler complete and replace an entry, which keeps its identity", async () => {
  const server = await launch();
  await server.open("a");
  expect([await server.isKept("a"), await server.state()]).toEqual([true, expect.stringContaining('"cents":1')]);
  expect([await server.replace("a"), await server.isKept("a")]).toEqual([true, false]);
  expect(await (await crash()).state()).toContain('"cents":7');
});

it("keeps the aliases of a small record through a snapshot", async () => {
  const server = await launch();
  await server.share();
  await server.fill();
  await running.pop()?.stop();
  expect(await (await launch()).isShared()).toBe(true);
});

it("would lose a write without freezing, and opens the directory of such a run", async () => {
  const server = await launch(withRole(keeping, { durableFrozen: undefined }));
  await server.open("a");
  await server.bonus("a");
  const restarted = await crash();
  expect([await server.state(), await restarted.state()]).toEqual([
    expect.stringContaining('"cents":101'),
    expect.stringContaining('"cents":1,'),
  ]);
  await restarted.lookUp("a");
  await expectRefused(restarted, () => restarted.bonus("a"));
});

it("does not start a role that was never checked, and has mutable data", async () => {
  await expect(launch(withRole(keeping, { durableFrozen: ["latest"] }))).rejects.toThrow(/field accounts .*RVN195/);
});

it("refuses an optional callback that could keep a mutable entry", async () => {
  const injected = compile({
    "protocol.ts": `import { Ask, Durable, Role } from "riven";
      @Role({ external: true }) export abstract class Client {}
      @Role() export class Server {
        @Durable() private readonly accounts = new Map<string, { cents: number }>();
        constructor(private readonly onOpen: (account: { cents: number }) => void = () => undefined) {}
        @Ask({ parameters: ["id"] }) open(id: string): void { const account = { cents: 0 }; this.accounts.set(id, account); this.onOpen(account); }
      }`,
  });
  await expect(launch(injected, jest.fn())).rejects.toThrow("Injected code could keep a durable object");
  await (await launch(injected)).open("a");
});

it("accepts the refused fixture once its entries are readonly, and keeps the balance", async () => {
  const { files } = readFixture("package-keeps-a-durable-entry");
  const protocol = files["protocol.ts"]?.replace("new Map<string, { cents", "new Map<string, { readonly cents") ?? "";
  const compiled = compile({
    ...files,
    "protocol.ts": protocol.replace("account.cents +=", "(account as { cents: number }).cents +="),
  });
  const server = await launch(compiled);
  await server.open({ id: "a" });
  await expect(server.bonus({ cents: 100 })).rejects.toThrow(TypeError);
  expect([await server.balance({ id: "a" }), await (await crash(compiled)).balance({ id: "a" })]).toEqual([0, 0]);
});
