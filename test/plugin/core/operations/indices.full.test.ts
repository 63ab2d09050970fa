/** Lists whose index may be missing, and values that may be no list. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { expectTwins, expectServiceVerified, type Service, type Twins } from "../../../support/keyedService.ts";

afterAll(removeScratchFolder);

const indexing = (statement: string): Service => ({
  body: `const order = [0]; ${statement} return this.counts.get(m.k);`,
});

const listed = (key: string): Service => ({
  fields: "private readonly lists = new Map<string, number | string[]>();",
  body: `const list = this.lists.get(m.k) ?? (m.n > 0 ? [] : 0); this.lists.set(m.k, list);
    (list as string[]).push("all"); return this.counts.set(${key}, m.n).has(m.k);`,
});

it.each<Twins>([
  [
    "an index that may be missing",
    indexing("this.counts.set(m.k, [5, 6][order[m.n]!] ?? 0);"),
    indexing("this.counts.set([m.k][order[m.n]!] ?? 'none', 1);"),
    "RVN3",
  ],
  [
    "a read, but not a write, at an index that may be missing",
    indexing("this.counts.set(m.k, [5][order[m.n]!] ?? 0);"),
    indexing("const r: any = [0]; r[order[m.n]!] = 1; this.counts.set(r.undefined === 1 ? 'all' : m.k, 1);"),
    "RVN315",
  ],
  ["a list that may be a number", listed("m.k"), listed("String((list as string[]).pop())"), "RVN3"],
])("accepts %s, and reports its twin", expectTwins);

it.each([["list-or-number", listed("m.k")]])("verifies the rewrite of %s", expectServiceVerified);
