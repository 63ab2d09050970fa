/** Code that tells a value from another with the same content: by its class, its aliases or the kind of its elements. */
import { checkFixture } from "../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../support/serverFixture.ts";

const TWICE = `function twice(list: { n: number }[]): boolean {
  const copy = structuredClone(list);
  for (const one of copy) one.n++;
  return copy[0]?.n === 3;
}`;
const DISTINCT = `const distinct = pure((...all: object[][]): number => {
  try { return Number((Reflect.construct(Set, [all.flat()]) as Set<object>).size); } catch { return 0; } });`;
const KIND = `class Point { constructor(readonly x: number) {} }
  const kind = pure((o: object): boolean => {
    try { return Reflect.getPrototypeOf(Reflect.getPrototypeOf(o) ?? {}) !== null; } catch { return false; } });`;
const DECODE = "const decode = pure((s: string): BigInt64Array => Reflect.construct(BigInt64Array, [s.length]));";

function check(top: string, statements: string, components: string): ReturnType<typeof checkFixture> {
  const files = {
    "protocol.ts": `import { On, peer, pure, Role } from "riven";
      ${top}
      @Role() export class Log { @On() note(m: { text: string }): void {} }
      @Role() export class Server {
        private readonly counts = new Map<string, number>();
        private readonly log = peer(() => Log);
        @On() go(m: { user: string; other: string; rows: { n: number }[]; bytes: Uint8Array; any: unknown }): void {
          ${statements}
        }
      }`,
    "riven.plan.ts": `import { plan } from "riven";
      import { Server } from "./protocol.ts";
      export default plan(Server, ${components});`,
  };
  return checkFixture({ files });
}

function isPartitioned(top: string, statements: string): boolean {
  const counting = `${statements} this.counts.set(key, (this.counts.get(key) ?? 0) + 1);`;
  const codes = check(top, counting, '{ main: { by: "user", into: 3 } }').errors.map(({ code }) => code);
  expect(codes.filter((code) => !code.startsWith("RVN3"))).toEqual([]);
  return codes.length === 0;
}

describe.each([
  ["twice(_)", TWICE],
  ["distinct(_) === 1", DISTINCT],
])("the test %s", (test, top) => {
  it.each([
    ["[a, a]", "[{ n: 1 }, { n: 1 }]", false],
    ["m.rows.map(() => a)", "m.rows.map(() => ({ n: 1 }))", false],
    ["[{ n: 1 }, { n: 1 }]", "[{ n: 1 }, { n: 1 }]", true],
    ["m.rows", "m.rows", true],
  ])("of %s decides that of %s: %s", (first, second, decides) => {
    const [x, y] = [test.replace("_", first), test.replace("_", second)];
    const statements = `const a = { n: 1 }; const x = ${x}, y = ${y}; const key = x ? (y ? m.user : m.other) : m.user;`;
    expect(isPartitioned(top, statements)).toBe(decides);
  });
});

it.each([
  ["const v = new Point(n);", "kind(v)", KIND, false],
  ["const v = { x: n };", "kind(v)", KIND, true],
  ["const a = { n }; const v = [a, a];", "distinct(v)", DISTINCT, false],
  ["const v = [{ n }]; const w = v;", "distinct(v, w)", DISTINCT, false],
  ["const v = [{ n }, { n }];", "distinct(v)", DISTINCT, true],
  ["const a = { n }; const v = [a, a];", "twice(v)", TWICE, false],
])("after `%s`, evaluates %s on a copy only if that is the same", (statements, call, top, moves) => {
  const body = `const n = m.user.length; ${statements} this.counts.set(m.user, JSON.stringify(v).length); this.log.note({ text: String(${call}) });`;
  const { errors, files } = check(top, body, '{ other: { moves: ["go -> Log.note"] } }');
  const moved = files.find(({ path }) => path.endsWith("other.ts"))?.text ?? "";
  expect(errors.length === 0 && moved.includes(call)).toBe(moves);
});

it.each([
  'typeof decode(m.user).at(0) === "bigint"',
  "decode(m.user).toSorted().some((x) => x + 1n > 0n)",
  'm.any instanceof BigInt64Array && typeof m.any.at(0) === "bigint"',
  '"copy" in m.bytes.map((x) => x)',
  "(m.bytes.filter((x) => x > 0) as { copy?: unknown }).copy !== undefined",
])("does not take the condition %s on a typed array for false", (condition) => {
  expect(isPartitioned(DECODE, `const key = ${condition} ? m.other : m.user;`)).toBe(false);
});

it.each([
  "const w = { u: { s: String(n) } }; if (w.u.s !== '1') return; this.log.note({ text: one(w.u.s) });",
  "const w: { u: { v: object } } = { u: { v: { n } } }; if (!('n' in w.u.v)) return; this.log.note({ text: String(w.u.v.n) });",
  "const w = { u: { v: make(n) } }; if (!isSub(w.u.v)) return; this.log.note({ text: w.u.v.extra });",
  "const size: typeof this.counts.size = n; this.log.note({ text: String(size) });",
  "\n// @ts-ignore\nthis.log.note({ text: m.user + String(this.counts.size.missing) });",
  "\n// @ts-expect-error\nthis.log.note({ text: m.user + String(this.counts.size.missing) });",
])("emits components that type-check for %j", (statements) => {
  const top = `function one(text: "1"): string { return text; }
    interface Base { id: number } interface Sub extends Base { extra: string }
    function make(id: number): Base { const sub = { id, extra: "x" }; return id > 0 ? sub : { id }; }
    function isSub(base: Base): base is Sub { return "extra" in base; }`;
  const body = `const n = this.counts.size; this.counts.set(m.user, n); ${statements}`;
  expect(check(top, body, '{ other: { moves: ["go -> Log.note"] } }').errors).toEqual([]);
});

describe("a branch that V8 takes", () => {
  it.each([
    ["const f = pure((s: string) => /(?<id>.)/.exec(unescape(s)));", "", "f(m.user)?.groups !== undefined"],
    ["const f = pure((s: string): ArrayLike<string> => [escape(s)]);", "", "Array.isArray(f(m.user))"],
    ["const f = pure((s: string): {} => escape(s));", "", 'typeof f(m.user) === "string"'],
    [
      "const D = { seen: [] as string[] }; const f = pure((s: string) => ({ ...D, name: escape(s) }));",
      "f(m.user).seen.push(m.user);",
      "D.seen[0]",
    ],
    [
      "const f = pure((s: string) => { const o = { s: escape(s), n: 0 }; return { a: o, b: o }; });",
      "const r = f(m.user); const was = r.b.n === 0; r.a.n = 1;",
      "was && !(r.b.n === 0)",
    ],
    [
      "const over = pure(function (this: { max: number }, n: number) { return n > this.max; }); const L = { max: 0, over }, H = { max: 5, over };",
      "",
      "L.over(m.user.length) && !H.over(m.user.length)",
    ],
    ["", "", 'typeof Array.prototype.concat.call(m.bytes)[0] === "object"'],
  ])("is not dead after `%s %s`: %s", (top, statements, condition) => {
    expect(isPartitioned(top, `${statements} const key = ${condition} ? m.other : m.user;`)).toBe(false);
  });
});

it.each([
  ["class A { #brand = true; static is(a: object) { return #brand in a; } }", "const a = new A();", "A.is(a)"],
  ["const SPACE = Object.freeze(/ /g);", "", 'm.user.replace(SPACE, "-")'],
  ["const of = Uint8Array.of;", "", "of(1).length"],
])("does not evaluate downstream what a copy or an exception would change: `%s`", (top, statements, value) => {
  const body = `${statements} this.counts.set(m.user, 1); this.log.note({ text: String(${value}) });`;
  const { files, errors } = check(top, body, '{ other: { moves: ["go -> Log.note"] } }');
  expect(errors.filter(({ code }) => !code.startsWith("RVN2"))).toEqual([]);
  expect(files.find(({ path }) => path.endsWith("other.ts"))?.text ?? "").not.toContain(value);
});

it("copies no character from a string that is known to be empty", () => {
  const statements = "const entry = { user: m.user, ...(m.other && { other: m.other }) }; const key = entry.user;";
  expect(isPartitioned("", statements)).toBe(true);
});

it.each([
  ["only clients send to it", "", "", true],
  ["it refers to its own nodes", "private readonly others = peers(() => Server);", "", false],
  ["the protocol has another server", "", "@Role() export class Other {}", false],
])("decides whether a payload may have undeclared properties if %s", (_, field, top, isClosed) => {
  const members = `${field} private seen = new Set<string>();
    @On() put(m: { key: string; rest: { n: number } }): void { this.seen.add({ key: m.key, ...m.rest }.key); }`;
  expect(codesOf(members, '{ main: { by: "key", into: 3 } }', top).length === 0).toBe(isClosed);
});

it("does not compare copies that a spread passes to the library", () => {
  const members = `private n = 0; @On() go(m: { more: boolean }, from: Ref<Client>): void {
    const row = { n: this.n }; const rows = [row, row]; if (m.more) rows.push(row); this.n++;
    from.got({ text: String(Object.is(...(rows as [object, object]))) }); }`;
  // The spread may throw, so it stays with the objects themselves.
  return expectVerified(members, '{ out: { moves: ["go -> Client.got"] } }');
});

describe("a listed clone of an unknown value", () => {
  const listing = (store: string): string => `private readonly jobs = new Map<string, { k: string; value: unknown }>();
    @Ask() put(m: { k: string; value: unknown }): void { ${store}; }
    @Ask() list(): unknown[] { return [...this.jobs.values()].sort((a, b) => (a.k < b.k ? -1 : 1)); }`;
  const storing = (value: string): string => `this.jobs.set(m.k, { k: m.k, value: ${value} })`;
  const RING = "const ring: { next?: unknown } = {}; ring.next = ring";

  it.each([
    [storing("structuredClone(m.value)"), []],
    [`${RING}; ${storing("structuredClone(ring)")}`, ["RVN337"]],
    [`${RING}; ${storing("structuredClone(structuredClone([ring, m.value]))")}`, ["RVN337"]],
    [`const c = structuredClone({ next: m.value }); c.next = c; ${storing("c")}`, ["RVN337"]],
    [`const c = structuredClone({ next: m.value }); c.next = [c]; ${storing("structuredClone(c)")}`, ["RVN337"]],
  ])("may be cyclic only if code closes a cycle: %s", (store, codes) =>
    expect(codesOf(listing(store), '{ main: { by: "k", into: 3 } }')).toEqual(codes),
  );
});

describe("a summarised value", () => {
  const RING = "const a: { v: number; next?: object } = { v }; a.next = a";
  const codes = (statements: string, top = ""): readonly string[] =>
    check(top, `this.counts.set(m.user, 1); ${statements}`, '{ main: { by: "user", into: 3 } }').errors.map(
      ({ code }) => code,
    );
  const sweeping = (statements: string): readonly string[] =>
    codesOf(
      `private readonly jobs = new Map<string, number>();
      @Ask() put(m: { k: string; n: number }): void { this.jobs.set(m.k, m.n); }
      @Ask() sweep(): void { for (const [k, v] of this.jobs) { ${statements}; if (JSON.stringify(value) !== "") this.jobs.delete(k); } }`,
      '{ main: { by: "k", into: 3 } }',
      `const ring = pure((v: number) => { ${RING}; return a; });
      const chain = pure((v: number) => ({ v, next: { v } }));`,
    );

  it.each([
    ["const value = chain(v)", []],
    ["const value = ring(v)", ["RVN337"]],
    ["const value = structuredClone(ring(v))", ["RVN337"]],
  ])("keeps its cycles: %s", (statements, expected) => expect(sweeping(statements)).toEqual(expected));

  it.each(["({ get v() { return v; } })", "() => v", "[v].values()"])("holds no code: %s", (result) =>
    expect(codes("make(m.rows.length);", `const make = pure((v: number) => ${result});`)).toEqual(["RVN315"]),
  );
});

it.each([
  ['"bad"', ["RVN301"]],
  ["new Error(text)", []],
])("lets a `catch` clause see that a `pure` function throws %s", (thrown, codes) => {
  const top = `const check = pure((text: string): number => { if (text === "") throw ${thrown}; return 1; });`;
  const members = `private readonly seen = new Set<string>();
    @On() go(m: { k: string; text: string }): void {
      try { check(m.text); } catch (error) { if (typeof error === "string") this.seen.add("all"); }
      this.seen.add(m.k);
    }`;
  expect(codesOf(members, '{ main: { by: "k", into: 3 } }', top)).toEqual(codes);
});
