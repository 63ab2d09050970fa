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
