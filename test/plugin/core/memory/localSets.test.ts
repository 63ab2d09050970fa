/** Sets of objects that a handler builds for itself. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectCaught } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 3 } }';

it("finds a counterexample if a local set holds the objects of other keys", async () => {
  const members = `private readonly entries = new Map<string, { at: number }>();
    @Ask() put(m: { id: string; at: number }): number {
      this.entries.set(m.id, { at: m.at });
      return new Set(this.entries.values()).size;
    }`;
  await expectCaught(members, BY_ID);
});

it("accepts a local set of objects", () => {
  const members = `private readonly lists = new Map<string, { at: number }[]>();
    @Ask() put(m: { id: string; at: number }): number {
      const list = [...(this.lists.get(m.id) ?? []), { at: m.at }];
      const old = new Set(list.filter(({ at }) => at < m.at));
      this.lists.set(m.id, list.filter((one) => !old.has(one)));
      return old.size;
    }`;
  expect(codesOf(members, BY_ID)).toEqual([]);
});
