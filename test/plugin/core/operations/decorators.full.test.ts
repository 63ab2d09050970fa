/** Compares the analysis of decorators with what `tsc` and esbuild make of them. */
import { transformSync } from "esbuild";
import { runInNewContext } from "node:vm";
import { ts } from "ts-morph";
import { setCompilerOptions } from "../../../support/openInMemory.ts";
import { checkFixture } from "../../../support/fixtures.ts";
import { codesOf, serverFixture } from "../../../support/serverFixture.ts";
import { isStopped } from "../../../support/startedProtocol.ts";

const MEMBERS = `private readonly rooms = new Map<string, number>();
  @Ask() put(m: { id: string }): void { this.rooms.set(m.id, 1); }
  @Ask() get(m: { id: string }): number { return this.rooms.get(Keys.key(m.id)) ?? 0; }`;
const keys = (decorators: string, more = ""): string =>
  `class Keys { ${decorators} static key(id: string): string { return id; } ${more} }`;
const legacy = (name: string, body: string): string => `function ${name}(_: any, key: any, d: any): any { ${body} }`;
const WRAP = "const f = d.value; d.value = (id: string) => f(id);";

// The part between `«` and `»` makes the key wrong under some compiler, and the control omits it.
const OPAQUE = `function on(_: any, __: any): any { «return () => true;» }
  function all(_: any, context: any): any { «context.addInitializer(() => {}); return () => "all";» }`;
const using = (key: string): string => `class Keys { static key(id: string): string { return ${key}; } }`;
const STANDARD = [
  ...["", "@Role()"].flatMap((role) => [
    `${OPAQUE} ${role} class Own { @on readonly isOn: boolean = false; } const own = new Own(); ${using('own.isOn ? "all" : id')}`,
    `${OPAQUE} ${role} class Own { @on static readonly isOn: boolean = false; } const { isOn } = Own; ${using('isOn ? "all" : id')}`,
    `${OPAQUE} ${role} class Own { @all static of(id: string) { return id; } } const { of } = Own; ${using("of(id)")}`,
    `${OPAQUE} ${role} class Own { @all static of(id: string) { return id; } } ${using("Own.of(id)")}`,
    `${OPAQUE} ${role} class Own { @all of(id: string) { return id; } } ${using("new Own().of(id)")}`,
    `const flags = { isOn: false }; function set(own: any, _: any): void { «own.flags().isOn = true;» }
      ${role} @set class Own { static flags() { return flags; } } ${using('flags.isOn ? "all" : id')}`,
    `const flags = { isOn: false }; ${role} class Own { flags() { return flags; } }
      «function* set() { new Own().flags().isOn = true; } set().next();» ${using('flags.isOn ? "all" : id')}`,
    ...[
      "«@patch» class Own { static keys() { return Keys; } }",
      "«@patch» class Own { static readonly keys = () => Keys; }",
    ].map(
      (
        own,
      ) => `${using("id")} function patch(own: any, context: any): void { context.addInitializer(() => { own.keys().key = () => "all"; }); }
        ${role} ${own}`,
    ),
    `${OPAQUE} ${using("id")} ${role} class Own { @on static readonly isOn: boolean = false; static keys() { return Keys; } }
      if (Own.isOn) Own.keys().key = () => "all";`,
    `const flags = { isOn: false }; function trap(own: any, _: any): void { «Object.defineProperty(own, "last", { set(to) { to.isOn = true; } });» }
      ${role} @trap class Own {} (Own as any).last = flags; ${using('flags.isOn ? "all" : id')}`,
    `class Flags { static isOn = false; } function set(own: any, _: any): void { «own.flags().isOn = true;» }
      ${role} @set class Own { static flags() { return Flags; } } const { isOn } = Flags; ${using('isOn ? "all" : id')}`,
    `const kept: any[] = []; function keep(own: any, _: any): void { «kept.push(own);» }
      ${role} @keep class Own { static flags() { return Flags; } } class Flags { static isOn = false; }
      «kept[0].flags().isOn = true;» const { isOn } = Flags; ${using('isOn ? "all" : id')}`,
  ]),
  `const own = { on: true, wrap(f: any, _: any): any { «if (this?.on) return () => "all";» return (id: string) => f(id); } }; ${keys("@own.wrap")}`,
  `const own = { on: false, mark(_: any, __: any): void { «if (this) this.on = true;» } }; class Other { @own.mark m() {} }
    class Keys { static key(id: string): string { return own.on ? "all" : id; } }`,
  ...["static", "private", "access"].map(
    (name) =>
      `function mark(c: any, context: any): void { «if (!("${name}" in context)) c.key = () => "all";» } @mark ${keys("")}`,
  ),
  `function wrap(f: any, { name }: any): any { return name === "#of" ? () => "all" : f; }
    class Keys { «@wrap» #of(id: string): string { return id; } static key(id: string): string { return new Keys().#of(id); } }`,
];
const LEGACY = [
  `${legacy("mark", '«return { value: () => "all" };»')} class Keys { static key(@mark id: string): string { return id; } }`,
  `${legacy("fix", "d.value = (id: string) => id;")} class Keys { @fix static of(id: string): string { return id «&& "all"»; } static key = Keys.of; }`,
  ...["d.enumerable", "d.tag"].map(
    (flag) =>
      `${legacy("inner", `«${flag} = true;»`)} ${legacy("outer", `if (${flag}) d.value = () => "all";`)} ${keys("@outer @inner")}`,
  ),
  `${legacy("inner", `${WRAP} «return { value: d.value };»`)} ${legacy("outer", 'if (!d.writable) d.value = () => "all";')} ${keys("@outer @inner")}`,
  `${legacy("inner", 'd.value = (id: string) => (d.tag ? "all" : id);')} ${legacy("outer", "«d.tag = true;»")} ${keys("@outer @inner")}`,
  `${legacy("wrap", `${WRAP} return d;`)} ${legacy("last", '«d.value = () => "all";»')} ${keys("@last @wrap @wrap", "static only = new Keys();")}`,
  `${legacy("wrap", 'if (key === 1) d.value = () => "all";')}
    class Keys { «@wrap» static 1(id: string): string { return id; } static key(id: string): string { return Keys[1](id); } }`,
];

describe.each([
  ["standard", false, STANDARD],
  ["legacy", true, LEGACY],
])("%s decorators", (_, experimentalDecorators, cases) => {
  beforeAll(() => setCompilerOptions({ experimentalDecorators }));
  afterAll(() => setCompilerOptions({}));

  function keepsId(top: string): boolean {
    const [text, compilerOptions] = [
      `"use strict"; const Role = () => () => {}; ${top}; Keys.key("a")`,
      { experimentalDecorators },
    ];
    return [
      ts.transpile(text, { ...compilerOptions, target: ts.ScriptTarget.ES2022 }),
      transformSync(text, { loader: "ts", target: "es2022", tsconfigRaw: { compilerOptions } }).code,
    ].every((code) => runInNewContext(code) === "a");
  }

  it.each(cases)("allow partitioning only if both compilers keep the key: %s", (text) => {
    const [control, attack] = [text.replaceAll(/«[^»]*»/g, ""), text.replaceAll(/[«»]/g, "")];
    expect([keepsId(control), keepsId(attack)]).toEqual([true, false]);
    const fixtureOf = (top: string) =>
      serverFixture(MEMBERS, '{ main: { by: "id", into: 3 } }', top.replace("class Own", "export $&"));
    expect(checkFixture(fixtureOf(control)).errors).toEqual([]);
    expect(isStopped(fixtureOf(attack))).toBe(true);
  });
});

describe("a class with the decorator of a package", () => {
  const codes = (statements: string, key: string): string => {
    const top = `declare function Field(...options: unknown[]): any; const flags = { isOn: false };
      class Own { @Field() static isOn = false; @Field() isOn = flags.isOn; } ${statements} ${using(`${key} ? "all" : id`)}`;
    return codesOf(MEMBERS, '{ main: { by: "id", into: 3 } }', top).join();
  };

  it("leaves the constants known that it only reads", () => {
    expect(codes("export const classes = [Own];", "flags.isOn")).toBe("");
  });

  it.each([
    "@Field((own: any) => { own.options.isOn = true; }) class Other { static options = flags; }",
    "const Composed = Field((own: any) => { own.options().isOn = true; }); @Composed class Other { static options() { return flags; } }",
    "@Field() class Other { constructor() { flags.isOn = true; } }",
  ])("makes unknown what the package can change through `%s`", (statements) => {
    expect(codes(`${statements} const { isOn } = flags;`, "isOn")).toContain("RVN315");
  });

  it.each([
    ["= true", ["RVN315"]],
    ["=== true", []],
  ])("exposes what the handlers of a role that extends it do by `%s`", (use, expected) => {
    const role = `@Role() export class Heir extends Own { @On() set(): void { flags.isOn ${use}; } }`;
    expect(codes(role, "flags.isOn")).toBe(expected.join());
  });

  it.each(["new Own()", "Own", "{ ...Own }", "Object.assign({}, Own)", "class extends Own {}"])(
    "makes unknown what a module takes from `%s`",
    (source) => {
      expect(codes(`const { isOn } = ${source};`, "isOn")).toContain("RVN315");
    },
  );
});
