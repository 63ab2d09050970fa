/** Code that could tell a component's copies of classes and of declarations from the originals. */
import { checkFixture } from "../../support/fixtures.ts";
import { verifyGenerated } from "../../support/generatedClients.ts";
import { codesOf, expectVerified, serverFixture } from "../../support/serverFixture.ts";

const MOVE = '{ out: { moves: ["put -> Client.got"] } }';
/** The moved code uses no field, so `ask` may be opaque. */
const asking = (value: string, members = ""): string => `${members}
  @Ask() ask(): string { return String(${value}); }
  @On() put(m: { text: string }, from: Ref<Client>): void { from.got(m); }`;

it("does not use both a drawn constant and its copy", () =>
  expectVerified(
    asking('sign("a") === "a" + SECRET'),
    MOVE,
    "const SECRET = String(Math.random()); export const sign = (text: string) => text + SECRET;",
  ));

it.each([
  ["(this.constructor as typeof Server).LIMIT", "static readonly LIMIT = 3;"],
  ["this instanceof Server", ""],
  ["this.label", "private readonly label: string; constructor() { this.label = new.target.name; }"],
])("refuses to keep `%s` in a component", (value, members) =>
  expect(codesOf(asking(value, members), MOVE)).toEqual(["RVN431"]),
);

it.each(["Object.keys(this).length", "Object.keys({ ...this }).length", 'Number("out" in this)'])(
  "refuses a constructor that evaluates `%s`",
  (value) => {
    const members = `private readonly n: number; constructor() { this.n = ${value}; }`;
    expect(codesOf(asking("this.n", members), MOVE)).toEqual(["RVN212"]);
  },
);

it("keeps an initialiser that changes an object of a primitive type", () =>
  expectVerified(
    asking(
      "this.list.length",
      "private readonly list = [] as unknown as string; protected readonly size = fill(this.list);",
    ),
    MOVE,
    "const fill = (list: unknown) => (list as number[]).push(1);",
  ));

it.each([
  ["(Loud as typeof Quiet)", ["RVN431"]],
  ["louder(Quiet)", ["RVN431"]],
  ["Alias", ["RVN431"]],
  ["Loud", []],
])("copies the base class `%s` only if it is certain", (base, codes) => {
  const top = `class Quiet { word() { return "a"; } } class Loud extends Quiet { override word() { return "A"; } }
    const Alias = Loud; const louder = (_: typeof Quiet): typeof Quiet => Loud;`;
  const { files } = serverFixture(asking("this.word()"), MOVE, top);
  const protocol = files["protocol.ts"]?.replace("class Server", `class Server extends ${base}`) ?? "";
  expect(checkFixture({ files: { ...files, "protocol.ts": protocol } }).errors.map(({ code }) => code)).toEqual(codes);
});

it("keeps the attributes of an import", () => {
  const line = (path: string): string => `import data from "${path}" with { type: "json" };`;
  const { files } = serverFixture(asking("data.limit"), MOVE, line("./data.json"));
  const emitted = checkFixture({ files: { ...files, "data.json": '{ "limit": 3 }' } }).files;
  expect(emitted.find(({ path }) => path.endsWith("main.ts"))?.text).toContain(line("../data.json"));
});

const replying = (value: string): string => `private count = 0;
  @On() put(m: { text: string }, from: Ref<Client>): void {
    const count = this.count++;
    from.got({ text: m.text + count + ${value} });
  }`;

it.each([
  ["early", "const read = () => String(late); const early = read(); export var late: number | undefined = 1;"],
  [
    "early",
    "const early = read(); function read() { return String(late); } { var late: number | undefined = 1; } export { late };",
  ],
])("lets a copy read a hoisted variable before its declaration (%#)", (value, top) =>
  expectVerified(replying(value), MOVE, top),
);

it.each([
  ["new Box().size", "class Box { size = 1; } export type { Box };"],
  ["Level.Low", "enum Level { Low = 1 } export { type Level };"],
  ["(Kind.a as Kind)", 'export const Kind = { a: "a" } as const; type Kind = keyof typeof Kind;'],
  ["(Kind.a as Kind)", 'const Kind = { a: "a" } as const; export type Kind = keyof typeof Kind;'],
  ["limit", 'const limit = 1; export { limit as "the limit" };'],
  ["limit", 'const limit = 1; export { limit as "*" };'],
])("builds a component that uses `%s` of `%s`", (value, top) => expectVerified(replying(value), MOVE, top));

it.each([
  ["LIMIT + size", "const { LIMIT, SETTINGS: { size } } = Server;"],
  ["limit", 'const { "LIMIT": limit } = (Server);'],
  ["limit", "let limit; ({ LIMIT: limit } = Server);"],
  ["LIMIT", "const { LIMIT }: typeof Server = Server;"],
  ["(1 as typeof Server.SETTINGS.size)", ""],
])("builds a component that uses private static members in `%s`", (value, statement) => {
  const statics = "private static readonly LIMIT = 3; private static readonly SETTINGS = { size: 1 };";
  return expectVerified(statics + replying(value).replace("const count", `${statement} const count`), MOVE);
});

describe("code that asks where its module is", () => {
  const LOCATION = "(\n// @ts-expect-error A fixture has the types of CommonJS.\nimport.meta.url\n)";

  it.each([
    [LOCATION, ""],
    ["HERE", `const HERE = ${LOCATION};`],
  ])("is not copied (%#)", (value, top) => expect(codesOf(asking(value), MOVE, top)).toEqual(["RVN431"]));

  it("is imported from an exported constant", () =>
    expect(codesOf(asking("HERE"), MOVE, `export const HERE = ${LOCATION};`)).toEqual([]));
});

it("does not route by a function that is exported only as a type", () => {
  const members = `private readonly seen = new Set<string>();
    @On() put(m: { text: string }): void { this.seen.add(flip(m.text)); }`;
  const flip = 'function flip(text: string) { let all = ""; for (const one of text) all = one + all; return all; }';
  const plan = "{ main: { into: 2 } }";
  expect(codesOf(members, plan, `${flip} export { flip };`)).toEqual([]);
  expect(codesOf(members, plan, `${flip} export type { flip };`)).toEqual(["RVN304"]);
});

describe("with a base class in another module", () => {
  /** Returns the codes of the errors, or else what the verifier finds. */
  async function outcomeOf(value: string, top: string, base: string, members?: string): Promise<unknown> {
    const { name, files } = serverFixture(members ?? replying(`this.word() + ${value}`), MOVE, top);
    const protocol = files["protocol.ts"]?.replace("class Server", "class Server extends Base") ?? "";
    const fixture = { name, files: { ...files, "protocol.ts": protocol, "base.ts": base } };
    const checked = checkFixture(fixture);
    if (checked.errors.length > 0) return checked.errors.map(({ code }) => code);
    const { counterexample, brokenOutput } = await verifyGenerated(fixture, checked, 1500);
    return counterexample ?? brokenOutput;
  }
  const IMPORT = 'import { Base } from "./base.ts";';
  const baseSaying = (word: string): string =>
    `class Denied { code = 1; } export class Base { protected word() { return ${word}; } }`;

  it.each([
    ["Denied.name", "class Denied {}"],
    ["Denied.name", "const Denied = () => 1;"],
    ["new Denied().name", "class Denied extends Error { constructor() { super(); this.name = new.target.name; } }"],
  ])("does not rename the copy behind `%s` of `%s`", async (value, top) =>
    expect(await outcomeOf(value, IMPORT + top, baseSaying("new Denied().code"))).toBeUndefined(),
  );

  it.each([
    ["Denied.name", "", "Denied.name"],
    [
      "nameOf(new Denied())",
      "const nameOf = pure((one: object) => Reflect.getPrototypeOf(one)!.constructor.name);",
      "new Denied().code",
    ],
  ])("refuses two copies of one name if `%s` may read both", async (value, top, word) =>
    expect(await outcomeOf(value, `${IMPORT} class Denied {} ${top}`, baseSaying(word))).toEqual(["RVN431"]),
  );

  it("does not rename a function whose name a `pure` function reads", async () => {
    const top = `${IMPORT} function Denied() {} const label = pure((): string => Reflect.get(Denied, "name"));`;
    const base = "const Denied = 1; export class Base { protected word() { return Denied; } }";
    expect(await outcomeOf("label()", top, base)).toBeUndefined();
  });

  it("does not rename a copy to the member of an enumeration", async () => {
    const top = `${IMPORT} const Denied = 5; enum Level { Denied2 = 1, High = Denied }`;
    expect(await outcomeOf("Level.High", top, baseSaying("new Denied().code"))).toBeUndefined();
  });

  it.each([`override toString() { return "a"; } ${replying("this.toString()")}`, replying("typeof super.toString")])(
    "keeps an unused base class for `override` and `super` (%#)",
    async (members) => expect(await outcomeOf("", IMPORT, baseSaying("1"), members)).toBeUndefined(),
  );

  it("copies an anonymous base class", async () => {
    const base = 'export default class { protected word() { return "a"; } }';
    expect(await outcomeOf("1", 'import Base from "./base.ts";', base)).toBeUndefined();
  });

  it("copies a value that shares its name with an imported type", async () => {
    const top = 'import { Base, type Size } from "./base.ts"; const Size = 2;';
    expect(await outcomeOf("(Size as Size)", top, `${baseSaying("1")} export type Size = number;`)).toBeUndefined();
  });

  it("copies a type that shares its name with an imported value", async () => {
    const top = 'import { Base, Size } from "./base.ts"; type Size = number;';
    expect(await outcomeOf("(Size as Size)", top, `${baseSaying("1")} export const Size = 2;`)).toBeUndefined();
  });
});

it("copies an import that uses `require`", () => {
  const members = asking('hashing.createHash("sha256").digest("hex")');
  expect(codesOf(members, MOVE, 'import hashing = require("node:crypto");')).toEqual([]);
});

it("accepts a role whose decorator is a computed expression", () => {
  const protocol = `import { Ask, Role } from "riven";
    export const all = [(..._: unknown[]): void => undefined];
    @Role({ external: true }) export abstract class Client {}
    @(all[0]!) @Role() export class Server { @Ask() echo(m: { text: string }): string { return m.text; } }`;
  expect(checkFixture({ files: { "protocol.ts": protocol } }).errors).toEqual([]);
});
