/** A flag that only guards a log is a sink. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectCaught } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 3 } }';

it.each([
  ['console.warn("first");', []],
  ["this.seen.delete(m.id);", ["RVN301"]],
])("treats a flag that guards `%s` as a sink only if that is a log", (guarded, codes) => {
  const members = `private readonly seen = new Set<string>(); private hasWarned = false;
    @Ask() put(m: { id: string }): boolean {
      this.seen.add(m.id);
      if (!this.hasWarned) { ${guarded} this.hasWarned = true; }
      return this.seen.has(m.id);
    }`;
  expect(codesOf(members, BY_ID)).toEqual(codes);
});

it("finds a counterexample if a flag that guards a log also decides a reply", async () => {
  const members = `private readonly seen = new Set<string>(); private hasWarned = false;
    @Ask() put(m: { id: string }): boolean {
      this.seen.add(m.id);
      if (!this.hasWarned) { console.warn("first"); this.hasWarned = true; return false; }
      return true;
    }`;
  await expectCaught(members, BY_ID);
});
