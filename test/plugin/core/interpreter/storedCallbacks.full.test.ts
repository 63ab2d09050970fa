/** Functions that a keyed service stores, binds or queues. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import {
  returning,
  expectTwins,
  expectServiceVerified,
  type Service,
  type Twins,
} from "../../../support/keyedService.ts";

afterAll(removeScratchFolder);

const stored = (callback: string, call = "m.n", before = ""): Service => ({
  fields: `private readonly callbacks = new Map<string, (x: never) => unknown>();
    private readonly rows = new Map<string, { n: number }>();`,
  body: `const row = this.rows.get(m.k) ?? { n: 0 }; row.n++; this.rows.set(m.k, row);
    const result = this.callbacks.get(m.k)?.(${call} as never); ${before} this.callbacks.set(m.k, ${callback}); return result;`,
});
const CALLBACK = stored("(x: number) => this.counts.set(m.k, (this.counts.get(m.k) ?? m.n) + x).get(m.k)");

const queued = (whenFunction: string, whenList = ""): Service => ({
  fields: "private readonly locks: Record<string, 1 | (() => void) | (() => void)[] | undefined> = {};",
  body: `const lock = this.locks[m.k];
    if (lock === undefined) this.locks[m.k] = 1;
    else if (lock === 1) await new Promise<void>((resolve) => { this.locks[m.k] = resolve; });
    else if (lock instanceof Function) { lock(); this.locks[${whenFunction}] = []; }
    else await new Promise<void>((resolve) => { lock.push(resolve); ${whenList} });
    return 0;`,
});

const bound = (key: string): Service => ({
  top: `export class Store { readonly seen = new Set<string>(); }
  export class Adding { constructor(readonly store: Store) {} use(k: string) { return this.store.seen.add(${key}).has(${key}); } }
  export class Removing { constructor(readonly store: Store) {} use(k: string) { return this.store.seen.delete(${key}); } }`,
  fields: `private readonly store = new Store(); private readonly use: (k: string) => boolean;
  constructor(adds: boolean) { const one = adds ? new Adding(this.store) : new Removing(this.store); this.use = one.use.bind(one); }`,
  body: "return this.use(m.k);",
});

it.each<Twins>([
  ["a method that is bound to one of two strategies", bound("k"), bound('"all"'), "RVN301"],
  ["a stored function", CALLBACK, stored('(x: number) => void this.counts.set("all", x)'), "RVN301"],
  ["the argument of a stored function", CALLBACK, stored("(x: string) => this.counts.delete(x)", "m.k"), "RVN3"],
  ["the variables of a stored function", CALLBACK, stored("() => calls++", "0", "let calls = 0;"), "RVN315"],
  ["the objects of a stored function", CALLBACK, stored("() => row.n++"), "RVN315"],
  ["a mutable argument", CALLBACK, stored("(x: { n: number }) => x.n++", "row"), "RVN315"],
  ["a mutable result", CALLBACK, stored("() => this.rows.get(m.k)"), "RVN315"],
  ["the draws of a stored function", CALLBACK, stored("() => randomUUID()"), "RVN315"],
  ["a test for a function", queued("m.k"), queued('"all"'), "RVN3"],
  ["the other branch of a test for a function", queued("m.k"), queued("m.k", 'this.locks["all"] = 1;'), "RVN3"],
  [
    "`Function` only in a test for a function",
    queued("m.k"),
    returning('new Function("") instanceof Function'),
    "RVN128",
  ],
])("accepts %s, and reports its twin", expectTwins);

it.each([
  ["stored-function", CALLBACK],
  ["test-for-a-function", queued("m.k")],
])("verifies the rewrite of %s", expectServiceVerified);
