/** The less usual ways to declare the members of a role. */
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { codesOf, expectVerified, serverFixture } from "../../support/serverFixture.ts";

const MOVE_REPLY = '{ out: { moves: ["put -> Client.got"] } }';
const reply = (value: string): string => `from.got({ text: String(${value}) });`;
const role = (members: string, statements: string): string =>
  `private n = 0; ${members} @On() put(m: { key: string }, from: Ref<Client>): void { this.n++; ${statements} }`;

afterAll(removeScratchFolder);

describe("a property that is no field under its own name", () => {
  it.each([
    ['private "retry-count" = 0;', '++this["retry-count"]'],
    ['private "total" = 0;', "++this.total"],
    ["private [NAME] = 0;", "++this[NAME]"],
    ["[name: string]: unknown;", '(this["total"] = Number(this["total"] ?? 0) + 1)'],
    ['private readonly "all" = peers(() => Client);', 'this["all"].size'],
  ])("is refused, because no component would own it: %s", (members, value) =>
    expect(codesOf(role(members, reply(value)), MOVE_REPLY, 'const NAME = "total";')).toEqual(["RVN212"]),
  );

  it("may hold a constant", () =>
    expectVerified(role('private readonly "prefix" = "p";', reply("this.prefix + m.key")), MOVE_REPLY));
});

it.each([
  ['private "format"(text: string) { return text + "!"; }', reply("this.format(m.key)")],
  ['private get "next"() { return ++this.n; }', reply("this.next")],
  ['private format(this: Server, text: string) { return text + "!"; }', reply("this.format(m.key)")],
  ["private step(this: Server) { this.n++; }", `this.step(); ${reply("this.n")}`],
  ["private step(): this { this.n++; return this; }", `this.step().step(); ${reply("this.n")}`],
  ["private step(): Server { this.n++; return this; }", `this.step().step().step(); ${reply("this.n")}`],
  ["", `const self: Server = this; self.n++; ${reply("this.n")}`],
  [`private answer(this: Server, from: Ref<Client>) { this.n++; ${reply("this.n")} }`, "this.answer(from);"],
  [`private answer(this: this, from: Ref<Client>) { this.n++; ${reply("this.n")} }`, "this.answer(from);"],
])("builds and verifies `%s`", (members, statements) => expectVerified(role(members, statements), MOVE_REPLY));

it.each(["Readonly<Server>", "Server | undefined", "Server & { extra?: 1 }", 'Pick<Server, "prefix" | "put">', "T"])(
  "builds a method whose receiver has the type `%s`",
  (type) => {
    const members = `readonly prefix = "p";
      format<T extends Server>(this: ${type}, text: string, _?: T[]) { return String(this?.prefix) + text; }`;
    expect(codesOf(role(members, reply("this.format(m.key)")), MOVE_REPLY)).toEqual([]);
  },
);

it.each([
  ["function format(this: Server, text: string) { return this.prefix + text; }", "format.call(this, m.key)"],
  ["function format(this: Server, text: string) { return this.prefix + text; }", "format.bind(this)(m.key)"],
  [
    "function format<T extends Server>(server: T, text: string) { return server.prefix + text; }",
    "format(this, m.key)",
  ],
  ["function same<T extends { prefix: string }>(value: T) { return value; }", "same(this).suffix"],
])("passes the node to `%s` in `%s`", (top, value) =>
  expectVerified(role('readonly prefix = "p"; private readonly suffix = "s";', reply(value)), MOVE_REPLY, top),
);

it("forwards a variable whose type is a property of `this`", () =>
  expectVerified(
    role("count = 0;", `this.count++; const count: this["count"] = this.count; ${reply("count")}`),
    MOVE_REPLY,
  ));

it("keeps a directive that ends the line before a moved statement", () =>
  expectVerified(role("", "this.n++; // @ts-expect-error a number is no string\nfrom.got({ text: 1 });"), MOVE_REPLY));

it("refuses to move a send ahead of an exception that another, opaque handler may cause", () => {
  const members = `private readonly box = { all: new Map<string, number>() };
    @On() spoil(m: { key: string }): void { Reflect.set(this.box, m.key, undefined); }`;
  expect(codesOf(role(members, `${reply("m.key")} this.box.all.get(m.key);`), MOVE_REPLY)).toEqual(["RVN212"]);
});

describe("an initialiser whose field no handler uses", () => {
  const CHECK = 'function check(n: number) { if (n < 3) throw new Error("too few"); return n; }';
  const componentsWith = (initialiser: string): readonly string[] => {
    const members = role(`private readonly unused = ${initialiser};`, reply("this.n"));
    const { errors, files } = checkFixture(serverFixture(members, MOVE_REPLY, CHECK));
    expect(errors).toEqual([]);
    return files.filter(({ path, text }) => path.endsWith(".ts") && text.includes(initialiser)).map(({ path }) => path);
  };

  it.each(["check(this.clients.size)", "this.clients.ids[2]!.length"])(
    "stays in every component if it may keep the node from starting: %s",
    (initialiser) =>
      expect(componentsWith(initialiser)).toEqual(["rewritten/server.main.ts", "rewritten/server.out.ts"]),
  );

  it.each(["check(3)", "this.clients.size + 1"])("is omitted if it cannot throw: %s", (initialiser) =>
    expect(componentsWith(initialiser)).toEqual([]),
  );
});
