/** The analysis finds each value and each exception of an operation, or gives up. */
import { printReason } from "../../../../plugin/model/reason.ts";
import { bodyOf } from "../analysed.ts";
import { codesOf } from "../../../support/serverFixture.ts";

const members = (statements: string): string => `
  private n = 0;
  private readonly limit = 3;
  private readonly jobs: number[] = [];
  private count(twice?: boolean): void { if (twice) this.n += 2; }
  @On() h(m: { id: string; yes: boolean; all: string[] }): void { ${statements} }`;

const reasons = (statements: string, top?: string): string =>
  bodyOf(members(statements), top)
    .opaque.map(({ why }) => printReason(why))
    .join();

it.each<[name: string, statements: string, top?: string]>([
  ...["TypeError", "RangeError"].flatMap((name) =>
    [
      'const E = new ("a".length > 0 ? TypeError : RangeError)("x");',
      "function last() { let e; for (const C of [RangeError, TypeError]) e = new C(); return e; } const E = last();",
    ].map((top): [string, string, string] => [`a module's ${name}`, `if (E instanceof ${name}) this.n++;`, top]),
  ),
  ["an error without options", 'const o = m.yes ? undefined : { cause: 1 }; new Error("x", o); if (!o) this.n++;'],
  ["an error without a cause", 'if (!new Error("x", m.yes ? undefined : { cause: 1 }).cause) this.n++;'],
  ["a list that shrinks during a search", "const l = [1, 2]; l.find((x) => { l.pop(); if (!x) this.n++; });"],
  [
    "a private method that a base constructor lacks",
    "if (!new A().has) this.n++;",
    "class Z { has = A.has(this); } class A extends Z { #f() {} static has(o: object): boolean { return #f in o; } }",
  ],
  [
    "a private field of another evaluation of a class",
    "if (!A.has(new B())) this.n++;",
    "const make = () => class { #x = 1; static has(o: object) { return #x in o; } }; const A = make(), B = make();",
  ],
  ...["message", "cause"].map((name): [string, string, string] => [
    `a \`${name}\` that the prototype gains later`,
    `if (ONE.${name}) this.n++;`,
    `class E extends Error {} const ONE = new E(undefined, {}); E.prototype.${name} = "x";`,
  ]),
  [
    "an instance before its fields exist",
    "const box: { o?: { a?: number } } = {}; try { new A(box); } catch { if (box.o && !box.o.a) this.n++; }",
    'class Z { constructor(b: { o?: object }) { b.o = this; JSON.parse("{"); } } class A extends Z { a = 1; }',
  ],
])("finds the write behind %s", (...[, statements, top]) => {
  expect(bodyOf(members(statements), top)).toMatchObject({ opaque: [], effects: [{ cell: { field: "n" } }] });
});

describe.each(["slice()", "concat()", "map((one) => one)"])("a list of nothing but holes, copied by %s", (copy) => {
  it.each([
    "private readonly hooks: (() => void)[] = new Array(3);",
    "private readonly hooks: (() => void)[] = []; @On() grow(): void { this.hooks.length = 2; }",
  ])("keeps its length after %s", (hooks) => {
    const counting = `${hooks} private n = 0; private copy() { return this.hooks.${copy}; }
      @On() h(): void { for (const _ of this.copy()) this.n++; }`;
    expect(bodyOf(counting)).toMatchObject({ opaque: [], effects: [{ cell: { field: "n" } }] });
  });
});

it.each<[reason: string, statements: string, top?: string]>([
  ...["name", "length"].map((name): [string, string] => [
    `Function.${name}`,
    `class A { static ${name}() {} } class B extends A {} if (typeof B.${name} !== "function") this.n++;`,
  ]),
  ["`stack`", 'if (new E().stack !== "x") this.n++;', 'class E extends Error { override get stack() { return "x"; } }'],
  ["Error.stack", 'const e = new Error(); e.stack = ""; Error.captureStackTrace(e); if (e.stack) this.n++;'],
  ["Error.stack", "try { JSON.parse(m.id); } catch (e) { if ((e as Record<string, unknown>)[m.id]) this.n++; }"],
  ["this call of `JSON.stringify`", 'JSON.stringify({ e: new Error() }, ["e", "message", "stack"]);'],
  ["may read its `stack`", "trace(new Error());", 'const trace = pure((e: Error): string => e.stack ?? "");'],
  [
    "a test for a property",
    "A.prototype.f.call(B);",
    "class A { static #x = 1; f(this: typeof A) { return this.#x; } } class B extends A {}",
  ],
  ["several classes", 'let e; for (const _ of m.all) { e?.name; e = new (m.yes ? TypeError : RangeError)("x"); }'],
  ["applied to a primitive", 'Array.prototype.concat.call("ab", 1);'],
  ["the reply of an `@Ask` handler would call", "void (async () => await { then() {} })();"],
  ["a conversion to an object", "Object.assign(1, {});"],
  ["a pattern that runs code", "const s = new Set<unknown>([undefined]); const [a = s.add(2), b] = s;"],
])("gives up because of %s: %s", (...[reason, statements, top]) => {
  expect(reasons(statements, top)).toContain(reason);
});

it.each([
  'const f = () => 1; (f as { name: string }).name = "g";',
  'switch (m.id) { case "a": let z = 1; break; default: z = 2; }',
  "const make = () => { const f = () => z; if (m.yes) return f; const z = 1; return f; }; make()();",
  "[2, 1].sort(null as never);",
  "[].map(undefined as never);",
  "const { keys } = []; keys();",
  "class A { #x = 1; f() { return this.#x; } } A.prototype.f.call({});",
  "const make = () => class { #x = 1; f() { return this.#x; } }; make().prototype.f.call(new (make())());",
  "class A {} class B extends A { constructor() { super(); return 1 as never; } } new B();",
  "class A extends ({ prototype: {} } as unknown as new () => object) {}",
])("lists the exception of %s", (statements) => {
  expect(bodyOf(members(statements)).throws).not.toEqual([]);
});

it.each([
  ["class A { #g() {} f() { this.#g(); } } const a = new A();", "A.prototype.f();", "a.f();"],
  ["class A { #x = 1; f() { return this.#x; } }", "A.prototype.f.call(structuredClone(new A()));", "new A().f();"],
  [
    "class Z { constructor(early: boolean) { if (early) this.f(); } f() {} } class A extends Z { #g() {} override f() { this.#g(); } }",
    "new A(true);",
    "new A(false).f();",
  ],
])("knows which objects have the private members of %s", (top, lacking, having) => {
  expect(bodyOf(members(lacking), top).throws).not.toEqual([]);
  expect(bodyOf(members(having), top)).toMatchObject({ opaque: [], throws: [] });
});

it("continues after `Array.from` of a date, which is an empty list", () => {
  const members = `private readonly counts = new Map<string, number>();
    @On() put(m: { key: string; all: boolean }): void {
      if (m.all) { Array.from(new Date(0) as unknown as string[]); this.counts.set("all", 0); }
      this.counts.set(m.key, (this.counts.get(m.key) ?? 0) + 1);
    }
    @Ask() count(m: { key: string }): number { return this.counts.get(m.key) ?? 0; }`;
  expect(codesOf(members, '{ main: { by: "key", into: 2 } }')).not.toEqual([]);
});

it("finds the groups among the indices of a match", () => {
  const members = `private readonly seen = new Set<string>();
    @On() put(m: { key: string }): void {
      const { indices } = /(?<a>b)/d.exec("b") as unknown as { indices: { groups?: unknown } };
      this.seen.add(Array.isArray(indices) && indices.groups !== undefined ? "all" : m.key);
    }`;
  expect(codesOf(members, '{ main: { by: "key", into: 2 } }')).not.toEqual([]);
});
