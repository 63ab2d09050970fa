import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

describe("the copy of an entry that may be missing", () => {
  const BY_ID = '{ main: { by: "id", into: 2 } }';
  const updating = (
    statements: string,
  ): string => `private readonly users = new Map<string, { id: string; n: number; at: number }>();
    @Ask() put({ id }: { id: string }): void { this.users.set(id, { id, n: 1, at: Date.now() }); }
    @Ask() update({ id }: { id: string }): void { const old = this.users.get(id)!; const copy = { ...old, id }; ${statements} this.users.set(id, copy); }
    @Ask() all() { return [...this.users.values()].sort((a, b) => a.at - b.at || (a.id < b.id ? -1 : 1)); }`;

  it("has all properties once a use of that entry has not thrown", async () => {
    await expectVerified(updating("copy.n = old.n + 1;"), BY_ID);
  });

  it.each(["", "copy.n = old?.n ?? 1;", "try { copy.n = old.n + 1; } catch {}", 'if (id === "a") copy.n = old.n + 1;'])(
    "may lack them after `%s`",
    (statements) => {
      expect(codesOf(updating(statements), BY_ID)).toEqual(["RVN335"]);
    },
  );
});
