import { analysed, bodyOf } from "./analysed.ts";

const SETS =
  "private readonly a = new Map<string, Set<string>>(); private readonly b = new Map<string, Set<string>>();";
const SEEN = "private readonly seen = new Set<string>();";
const handler = (body: string): string =>
  `@On() h(m: { id: string; to: string; ids: readonly string[] }): void { ${body} }`;

describe("a summary", () => {
  it.each([
    [
      "an object in two fields",
      "const s = this.a.get(m.id); if (s) this.b.set(m.id, s); this.b.get(m.to)?.add(m.id);",
      ["b"],
    ],
    [
      "an object under two keys",
      "const s = new Set<string>(); this.a.set(m.id, s); this.a.set(m.to, s); this.a.get(m.id)?.add(m.to);",
      ["a"],
    ],
    [
      "an alias that moves in a loop",
      "let s = new Set<string>(); for (const id of m.ids) { s.add(id); s = this.a.get(id) ?? new Set(); }",
      ["a"],
    ],
    ["`try`", "try { this.a.get(m.id)!.add(m.to); } catch { this.b.delete(m.id); }", ["a", "b"]],
    [
      "recursion",
      "const drop = (n: number): void => { this.a.delete(String(n)); if (n > 0) drop(n - 1); }; drop(m.ids.length);",
      ["a"],
    ],
  ])("lists the writes of %s, and is inexact but not opaque", (_, body, written) => {
    const { effects, opaque, inexact } = bodyOf(SETS + handler(body));
    expect(opaque).toEqual([]);
    expect(inexact).not.toEqual([]);
    expect([...new Set(effects.flatMap((one) => (one.kind === "write" ? [one.cell.field] : [])))]).toEqual(written);
  });
});

describe("an exact form", () => {
  it.each([
    [
      "a local instance of an own class",
      "class Key { constructor(private readonly id: string) {} text() { return this.id; } }",
      "new Key(m.id).text()",
    ],
    ["a getter of an object literal", "", "({ get id() { return m.id; } }).id"],
    [
      "an inherited getter",
      "class A { constructor(readonly raw: string) {} get id() { return this.raw; } } class B extends A {}",
      "new B(m.id).id",
    ],
  ])("follows %s", (_, top, key) => {
    expect(analysed(SEEN + handler(`this.seen.add(${key});`), top)).toEqual(["add seen[m.id]"]);
  });

  it("lists the reads of a getter of the role", () => {
    const body = `${SEEN} private get count(): number { return this.seen.size; }`;
    expect(analysed(body + handler("if (this.count < 3) this.seen.add(m.id);"))).toEqual([
      "add seen[m.id]  when <(seen.size, 3)",
      "reads seen.size",
    ]);
  });
});

describe("unknown code", () => {
  const OUTSIDE = "declare function outside(x: unknown): string;";

  it("makes a handler opaque, and the other users of an object that escapes to it inexact", () => {
    const body = `${SEEN} ${handler("outside(this.seen);")} @On() g(m: { id: string }): void { this.seen.add(m.id); }`;
    expect(bodyOf(body, OUTSIDE).opaque).not.toEqual([]);
    expect(bodyOf(body, OUTSIDE, "g").inexact).not.toEqual([]);
  });

  it("is an uninterpreted function inside `pure`", () => {
    const top = `${OUTSIDE} const digest = pure((id: string): string => outside(id));`;
    expect(analysed(SEEN + handler("this.seen.add(digest(m.id));"), top)).toEqual([
      "add seen[digest(m.id)]",
      "may throw: the `pure` function runs code that Riven cannot analyse",
    ]);
  });

  it("is not assumed where `pure` wraps code that the analysis can follow", () => {
    const top = "const mark = pure((set: Set<string>, id: string): number => (set.add(id), 0));";
    expect(analysed(SEEN + handler("mark(this.seen, m.id);"), top)).toContain("add seen[m.id]");
  });
});

test("a send is unproven only if its payload may lack the receiver's type", () => {
  const sends = "this.only.take({ id: m.id }); this.only.take({ id: m.ids[0]! }); this.only.take({ id: 1 as never });";
  const { effects } = bodyOf(handler(sends));
  expect(effects.map((effect) => effect.kind === "send" && effect.unproven)).toEqual([undefined, true, true]);
});

describe("unusual code that is well typed", () => {
  it("may have a bigint with separators", () => {
    expect(analysed(`private n = 0n; ${handler("this.n = 1_000_000n;")}`)).toEqual(["set n 1000000n"]);
  });

  it("may have a cyclic local object", () => {
    const body = "const o: { id: string; next?: unknown } = { id: m.id }; o.next = o; this.seen.add(o.id);";
    expect(analysed(SEEN + handler(body))).toEqual(["add seen[m.id]"]);
    expect(analysed(SEEN + handler(`${body} this.only.take({ id: m.id, value: o });`))[1]).toMatch(/^send /);
  });

  it("may destructure `constructor`", () => {
    const body = "@On() h({ constructor }: { constructor: string }): void { this.seen.add(constructor); }";
    expect(analysed(SEEN + body)).toEqual(["add seen[m.constructor]"]);
  });

  it("may name a handler `valueOf`", () => {
    const body = "@On() valueOf(m: { id: string }): void { this.seen.add(m.id); }";
    expect(analysed(SEEN + body, "", "valueOf")).toEqual(["add seen[m.id]"]);
  });
});
