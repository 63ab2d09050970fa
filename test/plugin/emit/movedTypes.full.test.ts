/** Statements whose types must keep their meaning when they move to another class. */
import { checkFixture, type CheckedFixture } from "../../support/fixtures.ts";
import { codesOf, serverFixture } from "../../support/serverFixture.ts";

it.each([
  "const it: Item = m.item; { type Item = { z: number }; from.got({ text: JSON.stringify(it) + ({ z: 1 } as Item).z + this.n }); }",
  "type Item = { z: number }; const it = m.item; const q: Item = { z: this.n++ }; from.got({ text: JSON.stringify([it, q]) + it.id + q.z });",
])("emits `%s`, which shadows a type", (statements) => {
  const members = `private n = 0; @On() put(m: { item: Item }, from: Ref<Client>): void { this.n++; ${statements} }`;
  for (const top of ["export interface Item { id: string }", "interface Item { id: string }"])
    expect(codesOf(members, '{ out: { moves: ["put -> Client.got"] } }', top)).toEqual([]);
});

const CHECK = `function check(n: number): { ok: true; value: number } | { ok: false; value: string } {
  return n > 1 ? { ok: true, value: n } : { ok: false, value: "small" };
}`;

it.each([
  ["const { ok, value } = check(this.n);", "ok ? value + 1 : value.length"],
  ["const x = m.note; const has = x !== undefined; const both = has && this.n > 0;", "both ? x.length : 0"],
  ["const start = this.n > 1 ? 1 : 0;", "m.rows.reduce((sum, row) => sum + row.n, start)"],
  ['const name = this.n > 1 ? "a" : "b";', '[name].includes(m.note ?? "")'],
  ["if (!m.note) return; this.n++; type Note = typeof m.note;", "(String(this.n) as Note).length"],
  ["const r = { c: check(this.n) }; if (r.c.ok) return; this.n++;", "(r.c.value as typeof r.c.value).length"],
  [
    'const x: { ok: true; v: number } | { ok: false; e: string } = this.n > 1 ? { ok: true, v: 1 } : { ok: false, e: "" }; const { ok } = x; if (ok) this.n++;',
    "ok ? x.v : x.e",
  ],
  ["let x: number; if (m.note) x = this.n;", "m.note ? x! : 0"],
])("emits a forward after `%s`", (statements, value) => {
  const members = `private n = 0; @On() put(m: { note?: string; rows: { n: number }[] }, from: Ref<Client>): void {
    this.n++; ${statements} from.got({ text: String(${value}) });
  }`;
  expect(codesOf(members, '{ out: { moves: ["put -> Client.got"] } }', CHECK)).toEqual([]);
});

describe("a restored narrowing", () => {
  const top = 'type Rank = "root" | "guest"; function isRank(s: unknown): s is Rank { return s === "root"; }';
  const compile = (statements: string): CheckedFixture => {
    const payload =
      '{ p: { nick?: string }; o?: { b: string | number }; u: { k: "a"; a: string } | { k: "b" }; tags: string[] }';
    const members = `private n = 0; @On() put(m: ${payload}, from: Ref<Client>): void { if (this.n++ > 9) return; ${statements} }`;
    return checkFixture(serverFixture(members, '{ out: { moves: ["put -> Client.got"] } }', top));
  };

  it("does not join the operator that follows it", () => {
    const { files } = compile(
      'if (m.p.nick === undefined) return; from.got({ text: String(m.p.nick=="root") + m.p.nick.length });',
    );
    expect(files.find(({ path }) => path.endsWith("out.ts"))?.text).toContain('m.p.nick! =="root"');
  });

  it.each([
    'if (typeof m.o?.b === "number") return; from.got({ text: String(m.o?.b.length) });',
    'if (!m.o || typeof m.o.b !== "string") return; from.got({ text: m.o.b.length + JSON.stringify(m.tags) });',
    'if (typeof m.o?.b !== "string") return; from.got({ text: String(m.o?.b.split("").map<number>(({ length }) => length)) });',
    "if (!isRank(m.p.nick)) return; from.got({ text: String({ root: 1, guest: 2 }[m.p.nick]) });",
    'if (m.u.k !== "a") return\n for (const t of m.tags) {\n const s = t + m.u.k\n m.u.a.split(",").forEach((x) => from.got({ text: s + x }))\n }',
  ])("type-checks in `%s`", (statements) => expect(compile(statements).errors).toEqual([]));
});

it.each(["Pick", "NonNullable"])("emits a forward although the author declares a type `%s`", (name) => {
  const members = `private n = 0; @Ask() count(): number { return this.n; }
    @On() put(m: ${name}, from: Ref<Client>): void { if (!m.bin) return; this.n++; from.got({ text: m.sku + m.bin.id }); }`;
  const top = `export interface ${name} { sku: string; bin?: { id: string } }`;
  expect(codesOf(members, '{ out: { moves: ["put -> Client.got"] } }', top)).toEqual([]);
});

it.each([
  ["const x = { [m.key]: this.n };", "x[m.note]?.toFixed()"],
  ['const x = { [m.key]: this.n, [m.note]: "", total: [1] };', "x.total.length + JSON.stringify(x)"],
  ['const x = [{ [m.index]: this.n, label: "" }];', "x[0]?.[1]?.toFixed()"],
  ["const x = { inner: { [m.key]: { [m.note]: this.n } } };", "JSON.stringify(x)"],
  ["const x = { [SETTINGS.name]: this.n };", "JSON.stringify(x)"],
  ['const name = "z"; const x: { [name]: number } = { z: this.n };', "x.z + JSON.stringify(x)"],
  ["function wrap(n: number) { return { n }; } const x: ReturnType<typeof wrap>[] = [wrap(this.n)];", "x[0]?.n"],
  ["const wrap = <T,>(n: T) => ({ n }); const x: ReturnType<typeof wrap<number>>[] = [wrap(this.n)];", "x[0]?.n"],
  ['class Row { n = 0; note?: string } const x: Pick<Row, "n" | "note">[] = [{ n: this.n }];', "x[0]?.n"],
])("forwards a value whose type names a value: `%s`", (statements, value) => {
  const members = `private n = 0; @On() put(m: { key: string; note: string; index: number }, from: Ref<Client>): void {
    ${statements} this.n++; from.got({ text: String(${value}) });
  }`;
  const top = 'const SETTINGS = { name: "total" };';
  expect(codesOf(members, '{ out: { moves: ["put -> Client.got"] } }', top)).toEqual([]);
});

const members = (statements: string): string => `
  private n = 0;
  private readonly limit = 3;
  private readonly jobs: number[] = [];
  private count(twice?: boolean): void { if (twice) this.n += 2; }
  @On() h(m: { id: string; yes: boolean; all: string[] }): void { ${statements} }`;

it.each([
  "const x: typeof this.jobs = [this.n++]; this.n += x.length; this.jobs.push(1);",
  "const c = this.n++ as Cents; this.jobs.push(c);",
  "this.n++; this.jobs.push(this.price);",
])("emits components that type-check for %s", (statements) => {
  const files = {
    "protocol.ts": `import { On, Role } from "riven";
declare const brand: unique symbol;
type Cents = number & { [brand]: true };
@Role() export class Node {
  private price = 0 as Cents;
  @On() reprice(): void { this.price = this.n as Cents; }
  ${members(statements)}
}`,
    "riven.plan.ts": `import { plan } from "riven";
import { Node } from "./protocol.ts";
export default plan(Node, { store: { moves: ["jobs"] } });`,
  };
  expect(checkFixture({ files }).errors).toEqual([]);
});
