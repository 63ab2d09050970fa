/** Requests that use the entries of all keys. */
import { codesOf, COUNT, diagnosticsOf } from "../../../../support/keyedService.ts";

it.each([
  ["RVN335", "all(): string[] { return [...this.counts.keys()]; }"],
  ["RVN303", "both(m: { a: string; b: string }): boolean { return this.counts.has(m.a) && this.counts.has(m.b); }"],
])("blames the request that ignores the key (%s), and not the writers of its map", (code, method) => {
  const fields = `@Ask() ${method}
    private readonly seen = new Map<string, number>();
    @Ask() see(m: { k: string }): void { this.seen.set(m.k, 1); }
    @Ask() drop(m: { k: string }): void { this.seen.delete(m.k); this.counts.delete(m.k); }`;
  const found = diagnosticsOf({ fields, body: `${COUNT} return 0;` }).filter((one) => one.code !== "RVN186");
  const name = method.slice(0, method.indexOf("("));
  expect(found).toMatchObject([{ code, message: expect.stringContaining(`\`${name}\``) as string }]);
});

it.each([
  ["one.seen.delete(id)", []],
  ['one.votes.get("a")?.add(id + "x")', ["RVN302"]],
])("decides whether the loop of a sweep changes its own collection by `%s`", (change, codes) => {
  const fields = `private readonly all = new Map<string, { votes: Map<string, Set<string>>; seen: Set<string> }>();
    @Ask() sweep(m: { user: string }): void {
      for (const one of this.all.values()) {
        const votes = one.votes.get(m.user);
        if (votes) for (const id of votes) ${change};
      }
    }`;
  const body = "this.all.set(m.k, { votes: new Map([[m.k, new Set([m.k])]]), seen: new Set() }); return 0;";
  expect(codesOf({ fields, body })).toEqual(codes);
});

it("blames the handler that prevents replicating a small table", () => {
  const fields = `private readonly members = new Set<string>();
    @Ask() join(m: { member: string }): void { this.members.add(m.member); }
    @Ask() announce(): void { this.counts.set(String(Date.now()), 0); }`;
  const [found] = diagnosticsOf({ fields, body: `${COUNT} setTimeout(() => undefined, 1); return this.members.size;` });
  expect(JSON.stringify(found)).toContain("`announce`");
});
