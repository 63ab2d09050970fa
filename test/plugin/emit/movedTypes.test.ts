/** Statements whose types must keep their meaning when they move to another class. */
import { codesOf } from "../../support/serverFixture.ts";

it.each([
  "const it: Item = m.item; { type Item = { z: number }; from.got({ text: JSON.stringify(it) + ({ z: 1 } as Item).z + this.n }); }",
  "type Item = { z: number }; const it = m.item; const q: Item = { z: this.n++ }; from.got({ text: JSON.stringify([it, q]) + it.id + q.z });",
])("emits `%s`, which shadows a type", (statements) => {
  const members = `private n = 0; @On() put(m: { item: Item }, from: Ref<Client>): void { this.n++; ${statements} }`;
  expect(codesOf(members, '{ out: { moves: ["put -> Client.got"] } }', "export interface Item { id: string }")).toEqual(
    [],
  );
});

const CHECK = `function check(n: number): { ok: true; value: number } | { ok: false; value: string } {
  return n > 1 ? { ok: true, value: n } : { ok: false, value: "small" };
}`;

it.each([
  ["const { ok, value } = check(this.n);", "ok ? value + 1 : value.length"],
  ["const x = m.note; const has = x !== undefined; const both = has && this.n > 0;", "both ? x.length : 0"],
  ["const start = this.n > 1 ? 1 : 0;", "m.rows.reduce((sum, row) => sum + row.n, start)"],
  ['const name = this.n > 1 ? "a" : "b";', '[name].includes(m.note ?? "")'],
  ["let x: number; if (m.note) x = this.n;", "m.note ? x! : 0"],
])("emits a forward after `%s`", (statements, value) => {
  const members = `private n = 0; @On() put(m: { note?: string; rows: { n: number }[] }, from: Ref<Client>): void {
    this.n++; ${statements} from.got({ text: String(${value}) });
  }`;
  expect(codesOf(members, '{ out: { moves: ["put -> Client.got"] } }', CHECK)).toEqual([]);
});
