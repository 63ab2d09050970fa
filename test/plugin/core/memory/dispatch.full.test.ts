import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectCaught, expectVerified } from "../../../support/serverFixture.ts";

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

describe("a table of instances and plain records", () => {
  const ANY_KEY = "{ main: { into: 2 } }";
  const TOP = `import { randomUUID } from "node:crypto";
    export class User { id: string = randomUUID(); constructor(public name: string, public password: string) {} }`;
  const listing = (step: string, id = "m.id"): string => `private readonly users: Record<string, User> = {};
    @Ask() add(m: { name: string }): User { const user = new User(m.name, "x"); return (this.users[user.id] = user); }
    @Ask() rename(m: { id: string; name: string }): void { const old = this.users[m.id]; if (old) this.users[m.id] = { ...old, name: m.name, id: ${id} }; }
    @Ask() all() { return Object.values(this.users)${step}.sort((a, b) => (a.id < b.id ? -1 : 1)); }`;

  it.each(["", '.map((user) => ({ ...user, password: "" }))', ".map(({ password, ...rest }) => rest)"])(
    "can be listed by id after `%s`",
    async (step) => {
      await expectVerified(listing(step), ANY_KEY, TOP);
    },
  );

  it("is caught if the rest pattern drops the id", async () => {
    await expectCaught(listing('.map(({ id, ...rest }) => ({ id: "", ...rest }))'), ANY_KEY, TOP);
  });

  it("cannot be listed if a record has another id", () => {
    expect(codesOf(listing("", "m.name"), ANY_KEY, TOP)).toEqual(["RVN335"]);
  });

  it("still finds the getter that only the instances inherit", async () => {
    const top = "export class Flagged { n = 0; get isShared(): boolean { return true; } }";
    const members = `private readonly rows = new Map<string, { n: number; isShared?: boolean }>(); private total = 0;
      @Ask() add(m: { id: string; isPlain: boolean }): void { this.rows.set(m.id, m.isPlain ? { n: 0 } : new Flagged()); }
      @Ask() hit(m: { id: string }): number { return this.rows.get(m.id)?.isShared ? ++this.total : 0; }`;
    await expectCaught(members, '{ main: { by: "id", into: 2 } }', top);
  });
});
