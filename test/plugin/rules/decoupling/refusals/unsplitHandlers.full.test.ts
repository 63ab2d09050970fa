/** The help for a handler whose effects cannot be separated. */
import { checkFixture } from "../../../../support/fixtures.ts";
import { codesOf, serverFixture } from "../../../../support/serverFixture.ts";

it("does not claim that a handler sends nothing if it calls a function that opaque code has stored", () => {
  const members = `private readonly listeners: ((to: string) => void)[] = [];
    @On() listen(m: { texts: string[] }): void {
      for (const text of m.texts) this.listeners.push((to) => this.clients.at(to).got({ text }));
    }
    @On() ping(m: { to: string }): void { for (const listener of this.listeners) listener(m.to); }`;
  const { errors } = checkFixture(serverFixture(members, '{ out: { moves: ["ping -> Client.got"] } }'));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("outside the opaque code")]);
});

it("recommends two calls if one call of a helper object has both effects, and accepts them", () => {
  const top = `class Helper {
    entries: number[] = []; state = "locked";
    add(n: number): void { this.entries.push(n); }
    unlock(): void { this.state = "open"; }
    commit(n: number): void { this.entries.push(n); this.state = "open"; }
  }`;
  const errors = (body: string): readonly unknown[] => {
    const members = `private readonly h = new Helper(); @On() commit(m: { n: number }): void { ${body} }`;
    return checkFixture(serverFixture(members, '{ log: { moves: ["h.entries"] } }', top)).errors.map(
      ({ help }) => help,
    );
  };
  expect(errors("this.h.commit(m.n);")).toEqual([expect.stringContaining("split the function")]);
  expect(errors("this.h.add(m.n); this.h.unlock();")).toEqual([]);
});

it.each(["@Ask()", "@On()"])("moves a write or a send out of an %s handler", (decorator) => {
  const members = `private readonly a = new Set<string>(); private readonly b = new Set<string>();
    ${decorator} put(m: { id: string }): void { this.a.add(m.id); this.b.add(m.id); this.clients.at(m.id).got({ text: m.id }); }`;
  expect(codesOf(members, '{ other: { moves: ["b"] } }')).toEqual([]);
  expect(codesOf(members, '{ other: { moves: ["put -> Client.got"] } }')).toEqual([]);
});
