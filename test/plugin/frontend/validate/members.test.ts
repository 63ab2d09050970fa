/** Diagnostics about the members of roles and helpers. */
import { compileProject } from "../../../../plugin/pipeline.ts";
import { checkFixture } from "../../../support/fixtures.ts";
import { openInMemory } from "../../../support/openInMemory.ts";
import { codesOf, headlinesOf, serverFixture } from "../../../support/serverFixture.ts";

const BY_ID = '{ main: { by: "id", into: 3 } }';

it("recommends `async` for a request without a result whose promise is used", () => {
  const members = `private readonly servers = peers(() => Server);
    @Ask() store(_: { id: string }): void {}
    @On() put(m: { id: string }): void { for (const one of this.servers) one.store(m).catch(() => 0); }`;
  expect(checkFixture(serverFixture(members, BY_ID)).errors[0]?.help).toContain("make `store` an `async` method");
});

it.each([
  ["@Durable()", "", ["`@Durable` has no effect outside a role"]],
  ["", "@Durable()", []],
])("refuses `%s` in a helper beside `%s` in its role", (inner, outer, headlines) => {
  const table = `class Table { ${inner} private readonly all = new Set<string>(); add(id: string) { this.all.add(id); } }`;
  const members = `${outer} private readonly table = new Table(); @Ask() put(m: { id: string }): void { this.table.add(m.id); }`;
  expect(headlinesOf(members, BY_ID, table)).toEqual(headlines);
});

it("says how to declare a payload whose class comes from a package, and accepts that", () => {
  const errorsOf = (type: string) => {
    const { files } = serverFixture(`@On() put(m: { id: string; part: ${type} }): void {}`, "{}");
    const protocol = `import type { Part } from "./parts.js";\n${files["protocol.ts"] ?? ""}`;
    const parts = "export declare class Part { text?: string }";
    return checkFixture({ files: { "protocol.ts": protocol, "parts.d.ts": parts } }).errors;
  };
  expect(errorsOf("Part").map(({ help }) => help)).toEqual([expect.stringContaining("`Pick<Part, keyof Part>`")]);
  expect(errorsOf("Pick<Part, keyof Part>")).toEqual([]);
});

it.each(["put(m: { id: string }): this", "async put(m: { id: string }): Promise<this>", "put(m: { id: string })"])(
  "says what to return in place of `this` from `%s`",
  (signature) => {
    const members = `private readonly ids = new Set<string>(); @Ask() ${signature} { this.ids.add(m.id); return this; }`;
    expect(checkFixture(serverFixture(members, BY_ID)).errors[0]).toMatchObject({
      code: "RVN121",
      help: expect.stringContaining("return nothing") as string,
    });
  },
);

it("asks for a public constructor of a singleton", () => {
  expect(checkFixture(serverFixture("private constructor() {}", "{}")).errors[0]).toMatchObject({
    code: "RVN100",
    help: expect.stringContaining("public constructor") as string,
  });
});

it("does not take a static method for the handler that has its name", () => {
  const members = `private readonly seen = new Set<string>();
    static make(id: string): string { return "id-" + id; }
    @Ask() make(m: { id: string }): string { this.seen.add(m.id); return Server.make(m.id); }`;
  expect(compileProject(openInMemory(serverFixture(members, BY_ID).files)).diagnostics).toEqual([]);
});

it.each([
  ['@Durable() #toString = "a";', 0],
  ['@Durable() readonly #name = "a";', 1],
  ['@Durable() readonly #label = "a"; static readonly label = "b";', 1],
])("offers to rename `%s` only if the new name hides no member", (member, fixes) => {
  const { errors } = checkFixture(serverFixture(`${member} @Ask() get(m: { id: string }): void {}`, BY_ID));
  expect(errors.map((error) => [error.code, error.fixes.length])).toEqual([["RVN109", fixes]]);
});

it("reports a durable field that is static, which would throw when its module loads", () => {
  expect(headlinesOf("@Durable() static count = 1; @Ask() get(m: { id: string }): void {}", BY_ID)).toEqual([
    "`@Durable` cannot mark a static field",
  ]);
});

it("says where a timer belongs that a durable field holds, and accepts it there", () => {
  const members = (
    decorator: string,
  ): string => `${decorator} private readonly timers = new Map<string, ReturnType<typeof setTimeout>>();
    @Ask() put(m: { id: string }): void { this.timers.set(m.id, setTimeout(() => this.timers.delete(m.id), 5)); }`;
  const { errors } = checkFixture(serverFixture(members("@Durable()"), BY_ID));
  expect(errors.map(({ help }) => help)).toContainEqual(expect.stringContaining("`@OnRecover`"));
  expect(codesOf(members(""), BY_ID)).toEqual([]);
});
