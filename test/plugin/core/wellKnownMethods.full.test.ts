/** A class may declare `[Symbol.iterator]`, but the analysis never follows a call of that method. */
import { removeScratchFolder } from "../../support/fixtures.ts";
import { codesOf, expectVerified, refusalsOf } from "../../support/serverFixture.ts";

const BY_KEY = '{ main: { by: "key", into: 2 } }';
const STORE = `class Store {
  length = 0;
  private readonly totals = new Map<string, number>();
  raise(key: string) { return this.totals.set(key, (this.totals.get(key) ?? 0) + 1).get(key); }
  [Symbol.iterator]() { return this.totals.entries(); }
}
class Ticks { length = 0; constructor(private readonly tick: { n: number }) {} [Symbol.iterator]() { return [[this.tick.n++]].values(); } }`;
const role = (members: string, statements = ""): string =>
  `private readonly store = new Store(); ${members}
   @On() put(m: { key: string }, from: Ref<Client>): void { ${statements} from.got({ text: String(this.store.raise(m.key)) }); }`;

afterAll(removeScratchFolder);

it.each(["", "*[Symbol.iterator]() { yield* this.store; }", "async *[Symbol.asyncIterator]() { yield this.store; }"])(
  "partitions a store with an unused iterator, beside `%s`",
  (members) => expectVerified(role(members), BY_KEY, STORE),
);

it.each([
  "[...ticks]",
  "Array.from(ticks)",
  "new Map(ticks)",
  "new Uint8Array(ticks)",
  "Uint8Array.from(ticks)",
  "Object.fromEntries(ticks)",
  "Math.max(...ticks)",
  "(([first]: any) => first)(ticks)",
  "ticks[Symbol.iterator]()",
])("refuses `%s`, which runs the iterator", (use) => {
  const statements = `const ticks: any = new Ticks({ n: 0 }); void ${use};`;
  expect(codesOf(role("", statements), BY_KEY, STORE)).toEqual(["RVN315"]);
});

it("marks the member that makes the class of a role opaque", () =>
  expect(refusalsOf(role('get [Symbol.toStringTag]() { return "a"; }'), BY_KEY, STORE).join()).toContain(
    "toStringTag",
  ));

it.each(["[...ticks]", "new Set(ticks)", "Array.from(ticks)"])("refuses `%s` for the prototype itself", (use) => {
  const statements = `const ticks: any = Ticks.prototype; void ${use};`;
  expect(codesOf(role("", statements), BY_KEY, STORE)).toEqual(["RVN315"]);
});
