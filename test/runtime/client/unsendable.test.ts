/** A value that cannot arrive as it is rejects its call at once, in the original and in the partitioned system. */
import * as transformer from "class-transformer";
import * as validator from "class-validator";
import { ts } from "ts-morph";
import { instances, system, type NodeClass, type RewrittenSystem } from "../../../runtime/index.ts";
import { NotSent } from "../../../runtime/client/notSent.ts";
import { ModulesInMemory } from "../../fuzz/inMemory.ts";
import { checkFixture } from "../../support/fixtures.ts";
import { start } from "../../support/start.ts";

/** Legacy decorators leave no trace on these classes. */
const MODELS = `import { Exclude, Expose } from "class-transformer";
  import { IsString } from "class-validator";
  export class User { name = "a"; @Exclude() password = "hunter2"; }
  export class Admin extends User {}
  export class Grouped { name = "a"; @Expose({ groups: ["staff"] }) password = "hunter2"; }
  export class Signup { @IsString() name = "a"; }
  export class Plain { name = "a"; }
  export class Locked extends Error { @Exclude() password = "hunter2"; }
  export class Conflict extends Error { constructor(readonly user: unknown, readonly plain: unknown) { super(); } }`;

const PROTOCOL = `import { Ask, Role, peer, type Ref } from "riven";
  import { Account, Plain as Namesake, Local as OtherLocal, Row as OtherRow } from "accounts";
  import { Admin, Conflict, Grouped, Locked, Plain, Signup, User } from "./models.ts";
  import type { Row } from "./rows.ts";
  interface Named { name: Row["name"] }
  class Local { name = "a"; }
  function Hidden(_: unknown, __: unknown): void {}
  class Standard { name = "a"; @Hidden password = "hunter2"; }
  function create(kind: string): Named {
    if (kind === "user") return new User();
    if (kind === "admin") return new Admin();
    if (kind === "grouped") return new Grouped();
    if (kind === "standard") return new Standard();
    if (kind === "account") return new Account();
    if (kind === "namesake") return new Namesake();
    if (kind === "unexported") return new Local();
    if (kind === "namesake of unexported") return new OtherLocal();
    if (kind === "namesake of type") return new OtherRow();
    return kind === "signup" ? new Signup() : new Plain();
  }
  function tree(depth: number): unknown { const half = depth === 0 ? 0 : tree(depth - 1); return [half, half]; }
  @Role({ external: true }) export abstract class Web { abstract found(m: Named): void; }
  @Role() export class Users {
    private readonly docs = peer(() => Docs);
    @Ask() find(m: { kind: string }): unknown { return { pages: [new Map([["a", create(m.kind)]])] }; }
    @Ask() tell(m: { kind: string }, from: Ref<Web>): void { from.found(create(m.kind)); }
    @Ask() lock(): void { throw new Locked(); }
    @Ask() conflict(): void { throw new Conflict(new User(), new Plain()); }
    @Ask() echo(m: { value: unknown }): unknown { return m.value; }
    @Ask() seats(): string[] { const seats: string[] = []; seats[1] = "a"; return seats; }
    @Ask() grow(): unknown { return tree(60); }
    @Ask() flood(_: {}, from: Ref<Web>): void { from.found({ name: "a", all: new Array(2 ** 32 - 1) } as Named); }
    @Ask() async count(): Promise<string> { return this.docs.all().then((all) => String(all.length), String); }
  }
  @Role() export class Docs {
    private readonly docs = new Map<string, string>();
    @Ask({ external: true }) put(m: { id: string; length: number }): void { this.docs.set(m.id, "x".repeat(m.length)); }
    @Ask({ external: true }) all(): { id: string; text: string }[] {
      return [...this.docs].map(([id, text]) => ({ id, text })).sort((a, b) => (a.id < b.id ? -1 : 1));
    }
  }`;

const FILES = {
  "protocol.ts": PROTOCOL,
  "models.ts": MODELS,
  "rows.ts": `export class Row { name = "a"; }`,
  "packages.d.ts": `declare module "class-validator" { export const IsString: any; }
    declare module "class-transformer" { export const Exclude: any, Expose: any; }
    declare module "accounts" { export class Account { name: string; } export class Plain { name: string; }
      export class Local { name: string; } export class Row { name: string; } }`,
  "riven.plan.ts": `import { plan } from "riven";
    import { Docs } from "./protocol.ts";
    export default plan(Docs, { main: { by: "id", into: 2 } });`,
};

class Account {
  name = "a";
  password = "hunter2";
}
class Plain {
  name = "a";
  password = "hunter2";
}
class Local {
  name = "a";
  password = "hunter2";
}
class Row {
  name = "a";
  password = "hunter2";
}
const accounts = { Account, Plain, Local, Row };
for (const { prototype } of Object.values(accounts)) transformer.Exclude()(prototype, "password");

type Classes = { readonly [name: string]: NodeClass };
type Ask = (role: string, handler: string, payload?: unknown) => Promise<unknown>;

let models: { readonly [name: string]: new () => object };
let classes: Classes;
let built: RewrittenSystem;

beforeAll(() => {
  const { errors, files } = checkFixture({ files: FILES });
  expect(errors.map(({ message }) => message)).toEqual([]);
  const compilerOptions = { experimentalDecorators: true, target: ts.ScriptTarget.ES2022 };
  const sources = { ...FILES, "models.ts": ts.transpileModule(MODELS, { compilerOptions }).outputText };
  const packages = { "class-transformer": transformer, "class-validator": validator, accounts };
  const emitted = files.map(({ path, text }) => [path, text] as const);
  const modules = new ModulesInMemory([...Object.entries(sources), ...emitted], packages);
  models = modules.load("models.ts") as typeof models;
  classes = modules.load("protocol.ts") as Classes;
  built = modules.loadDefault("rewritten/index.ts") as RewrittenSystem;
});

const classOf = (name: string): NodeClass => classes[name] as NodeClass;
const create = (name: string): object => new (models[name] as new () => object)();

async function run(use: (ask: Ask) => Promise<void>, isRewritten = true): Promise<void> {
  const roles = ["Users", "Docs"].map((name) => instances(classOf(name), [name]));
  const definition = { ...system({ name: "unsendable", roles }), schema: built.schema };
  const running = await start({ system: definition, rewritten: isRewritten ? built : undefined, log: () => undefined });
  const client = running.connect(classOf("Web"));
  const ask: Ask = (role, handler, payload) =>
    client.ask(classOf(role), role, handler as never, payload as never, { deadline: Infinity });
  await use(ask).finally(() => running.stop());
}

describe("an instance behind an interface", () => {
  it.each([
    "user",
    "admin",
    "grouped",
    "standard",
    "account",
    "namesake",
    "namesake of unexported",
    "namesake of type",
  ])("is refused if it may hide a property: %s", (kind) =>
    run(async (ask) => {
      await expect(ask("Users", "find", { kind })).rejects.toThrow(
        /pages\[0\]\.get\("a"\) is an instance of \w+, which has decorators/,
      );
      await expect(ask("Users", "tell", { kind })).rejects.toThrow("which has decorators");
    }),
  );

  it.each(["plain", "signup", "unexported"])("arrives as a record otherwise: %s", (kind) =>
    run(async (ask) => {
      const { pages } = (await ask("Users", "find", { kind })) as { pages: Map<string, unknown>[] };
      expect(pages[0]?.get("a")).toEqual({ name: "a" });
    }),
  );

  it("is refused as an argument only if it is known to hide a property", () =>
    run(async (ask) => {
      const serialised = Object.defineProperty(create("Plain"), "toJSON", { value: () => "a" });
      for (const value of [create("Admin"), serialised])
        await expect(ask("Users", "echo", { value })).rejects.toThrow(NotSent);
      for (const value of [
        create("Signup"),
        new (class Request {
          name = "a";
        })(),
      ])
        expect(await ask("Users", "echo", { value })).toEqual({ name: "a" });
    }));

  it("keeps its class if it is an error, and is omitted from the data of an error", () =>
    run(async (ask) => {
      const [locked, conflict] = await Promise.all(
        ["lock", "conflict"].map((name) => ask("Users", name).catch((error: unknown) => error)),
      );
      expect(locked).toBeInstanceOf(models["Locked"]);
      expect(conflict).toMatchObject({ plain: { name: "a" } });
      expect(JSON.stringify([locked, conflict].map((error) => transformer.instanceToPlain(error)))).not.toContain(
        "hunter2",
      );
    }));
});

it("sends the result of a getter from the first call on", () =>
  run(async (ask) => {
    const value = {
      get name() {
        return "a";
      },
    };
    expect(await ask("Users", "echo", { value })).toEqual({ name: "a" });
  }));

it("refuses an array with a hole, and sends an undefined element", () =>
  run(async (ask) => {
    const sparse = Object.assign([1], { 2: 3 });
    await expect(ask("Users", "echo", { value: sparse })).rejects.toThrow(/value\[1\] is a hole.*Array\.from/);
    await expect(ask("Users", "seats")).rejects.toThrow("[0] is a hole");
    expect(await ask("Users", "echo", { value: Array.from(sparse) })).toStrictEqual([1, undefined, 3]);
  }));

it("refuses a small value with a huge encoding when it reaches the limit", () =>
  run(async (ask) => {
    const sparse: string[] = [];
    sparse[2 ** 32 - 2] = "x";
    for (const value of [sparse, new Array(5000).fill(new Array(1_000_000).fill(0))])
      await expect(ask("Users", "echo", { value })).rejects.toThrow(/was not sent: its payload is too large/);
    await expect(ask("Users", "grow")).rejects.toThrow("The reply exceeds the limit");
    await expect(ask("Users", "flood", {})).rejects.toThrow(/could not send Web.found: it has \d+ bytes or more/);
  }));

describe.each([false, true])("a reply above the limit, with partitions: %s", (isRewritten) => {
  const IDS = ["a", "b", "c", "d"];
  const expectRejection = async (ask: Ask): Promise<void> => {
    await expect(ask("Docs", "all")).rejects.toThrow(new RangeError("The reply exceeds the limit of 16776192 bytes."));
    expect(await ask("Users", "count")).toMatch(/^RangeError: The reply exceeds/);
  };

  it("rejects the request of a client or a server", () =>
    run(async (ask) => {
      for (const id of IDS) await ask("Docs", "put", { id, length: 4_500_000 });
      await expectRejection(ask);
    }, isRewritten));

  it("does so whichever partition has the large entry", () =>
    run(async (ask) => {
      for (const id of IDS) {
        await ask("Docs", "put", { id, length: 17_000_000 });
        await expectRejection(ask);
        await ask("Docs", "put", { id, length: 1 });
      }
      expect(await ask("Users", "count")).toBe("4");
    }, isRewritten));
});
