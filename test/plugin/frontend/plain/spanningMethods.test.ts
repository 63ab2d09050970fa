/** Methods that span keys run on two simulated threads, beside their plain class. */
import type { PlainService } from "../../../../decorators/plainService.ts";
import type { PlainVerdict } from "../../../../plugin/frontend/plain/provePlain.ts";
import { ownerText } from "../../../../runtime/threads/plain/keyOwners.ts";
import { proveAll, summarise } from "./proveAll.ts";
import { SimulatedThreads } from "./simulatedThreads.ts";

const MODULE = `
class Money { constructor(readonly cents: number) {} double() { return new Money(this.cents * 2); } }
class Cart {
  #prices: number[] = [];
  readonly waiters: (() => void)[] = [];
  constructor(readonly name: string) {}
  add(price: number) { this.#prices.push(price); this.waiters.push(() => {}); }
  get total() { return this.#prices.reduce((sum, price) => sum + price, 0); }
  has(price: number) { return this.#prices.includes(price); }
  prices() { return [...this.#prices]; }
  money() { return new Money(this.total); }
  second() { if (this.#prices.length < 2) throw new RangeError(this.name); return this.#prices[1]; }
  lucky() { return Math.random() < 2; }
  *[Symbol.iterator]() { yield* this.#prices; }
}
class Rate { readonly twice = () => this.n * 2; constructor(readonly n: number) {} }
function createTally() { let count = 0; return { add() { count++; }, isBusy: () => count > 1 }; }`;

const MEMBERS = `
  private carts = new Map<string, Cart>();
  private tallies = new Map<string, ReturnType<typeof createTally>>();
  private rates = new Map<string, Rate>();
  @Ask() add(id: string, price: number): void {
    this.rates.set(id, new Rate(price));
    this.carts.getOrInsertComputed(id, () => new Cart(id)).add(price);
    this.tallies.getOrInsertComputed(id, createTally).add();
  }`;

const CARTS = "[...this.carts.values()]";
const sourceOf = (members: string, module = ""): string =>
  `import { Ask, Service } from "riven";\n${module}\n@Service() export class Subject { ${members} }`;
const reading = (result: string): string =>
  sourceOf(`${MEMBERS} @Ask() read(price: number) { return ${result}; }`, MODULE);

const READ = {
  "an arrow function of an instance": "this.rates.values().reduce((sum, rate) => sum + rate.twice(), 0)",
  "a getter": "this.carts.values().reduce((sum, cart) => sum + cart.total, 0)",
  "a pattern": `${CARTS}.map(({ name, total }) => ({ name, total })).sort((a, b) => b.total - a.total).slice(0, 2)`,
  "a method with an argument of the call": `${CARTS}.find((cart) => cart.has(price + 1))?.name`,
  "a part of a method's result": `Math.max(...${CARTS}.map((cart) => cart.money().cents))`,
  "lists that a method makes": `${CARTS}.flatMap((cart) => cart.prices()).sort()`,
  "a list of functions": "Object.fromEntries([...this.carts].map(([id, cart]) => [id, cart.waiters.length]))",
  "a closure": "[...this.tallies.values()].some((tally) => tally.isBusy())",
  "the first of several errors": `${CARTS}.map((cart) => cart.second()).join()`,
  "a method that would throw for other entries": `${CARTS}.slice(0, 1).map((cart) => cart.second())`,
};

const REFUSED = {
  "a comparison that converts": `${CARTS}.some((cart) => cart.money() > cart.money())`,
  "a text of all": `JSON.stringify({ carts: ${CARTS} })`,
  "an argument that another entry gives": `${CARTS}.some((cart) => ${CARTS}.some((other) => other.has(cart.total)))`,
  "two lists of arguments": `${CARTS}.some((cart) => cart.has(price) && cart.has(price + 1))`,
  "a method of a method's result": `${CARTS}.some((cart) => cart.money().double().cents > 0)`,
  "a change of a method's result": `${CARTS}.some((cart) => cart.prices().pop() === cart.prices().pop())`,
  "a method that draws": `${CARTS}.some((cart) => cart.lucky())`,
  "an iteration": `${CARTS}.some((cart) => [...cart].length > 1)`,
  "a spread": `${CARTS}.some((cart) => ({ ...cart }).name === "")`,
  "an enumeration": `${CARTS}.some((cart) => Object.keys(cart).length > 1)`,
};

const OTHERS = {
  "counts.ts": sourceOf(`private lists = new Map<string, number[]>();
    @Ask() add(id: string, n: number): void { this.lists.getOrInsert(id, []).push(n); }
    @Ask() prune(least: number) {
      if (least < 0) return { ok: false, removed: 0, left: 0 };
      let removed = 0;
      for (const [id, list] of this.lists) {
        const kept = list.filter((n) => n >= least);
        const lost = list.length - kept.length;
        removed += lost;
        if (kept.length > 0) this.lists.set(id, kept); else this.lists.delete(id);
      }
      return { ok: true, removed, left: this.lists.size };
    }`),
  "handle.ts": sourceOf(`private hits = new Set<string>();
    @Ask() hit(path: string, done: () => void): void {
      if (path.length > 8) { console.warn("Too long."); return; }
      if (typeof done !== "function") return;
      this.hits.add(path.toUpperCase());
    }`),
  "halfway.ts": sourceOf(`private sessions = new Map<string, { meta: { due: number } }>();
    @Ask() open(id: string, session: { meta: { due: number } }): void { this.sessions.set(id, session); }
    @Ask() prune(now: number): void {
      if (now < 0) throw new RangeError("Too early.");
      for (const [id, { meta }] of this.sessions) if (meta.due < now) this.sessions.delete(id);
    }`),
  "guard.ts": sourceOf(`private hits = new Set<string>();
    @Ask() hit(path: string): void {
      if (path.endsWith("!") || path.length > 8) throw new RangeError("Too long.");
      this.hits.add(path.toUpperCase());
    }`),
  "patch.ts": sourceOf(`private rows = new Map<string, { id: string; n: number }>();
    #save(row: { id: string; n: number }) { this.rows.set(row.id, row); }
    @Ask() update(id: string, patch: { n?: number }): void { this.#save({ ...this.rows.get(id)!, ...patch }); }`),
};

const sources = Object.values({ ...READ, ...REFUSED }).map(reading);
let verdicts: ReadonlyMap<string, PlainVerdict>;

const verdictOf = (result: string): PlainVerdict | undefined =>
  verdicts.get(`case${String(sources.indexOf(reading(result)))}.ts`);

function serviceOf(verdict: PlainVerdict | undefined): PlainService {
  if (verdict?.kind !== "proved") throw new Error(JSON.stringify(verdict));
  return verdict.service;
}

beforeAll(() => {
  verdicts = proveAll({
    ...Object.fromEntries(sources.map((source, index) => [`case${String(index)}.ts`, source])),
    ...OTHERS,
    "advised.ts": OTHERS["patch.ts"].replace("...patch", "...patch, id"),
  });
}, 120_000);

it.each(Object.entries(READ))("reads entries without a copy through %s", async (_, result) => {
  const answersOn = async (count: number): Promise<readonly string[]> => {
    const threads = new SimulatedThreads(reading(result), serviceOf(verdictOf(result)), count);
    const answers = [await threads.call("read", { price: 2 })];
    for (const [price, id] of ["d", "d", "a", "b", "c", "a", "e"].entries())
      answers.push(await threads.call("add", { id, price }), await threads.call("read", { price: 2 }));
    return answers;
  };
  expect(summarise(verdictOf(result))).toContain("gather");
  expect(await answersOn(2)).toEqual(await answersOn(1));
});

it.each(Object.entries(REFUSED))("refuses to read them through %s", (_, result) => {
  expect(summarise(verdictOf(result))).toBe("RVN302");
});

it("says so when a mistyped value stops only one thread's share of a sweep", async () => {
  const threads = new SimulatedThreads(OTHERS["halfway.ts"], serviceOf(verdicts.get("halfway.ts")), 2);
  await threads.call("open", { id: "a", session: {} });
  expect(await threads.call("prune", { now: 1 })).toContain("only that thread has stopped there: Cannot read");
  expect(await threads.call("prune", { now: -1 })).toContain("RangeError: Too early.");
});

it("computes no key for an argument that a cheap guard turns away", () => {
  const route = serviceOf(verdicts.get("guard.ts")).methods["hit"]?.route;
  const keyOf = (path: string): unknown => route?.kind === "key" && ownerText(route, { values: { path } });
  expect(["short", "much too long", "a!"].map(keyOf)).toEqual(["SHORT", "", "A!"]);
});

it("tests a guard that logs, but none that looks at a handle", () => {
  const route = serviceOf(verdicts.get("handle.ts")).methods["hit"]?.route;
  const keyOf = (path: string): unknown => route?.kind === "key" && ownerText(route, { values: { path, done: 7 } });
  expect(["short", "much too long"].map(keyOf)).toEqual(["SHORT", ""]);
});

it("adds the counts in the records that the threads return", async () => {
  const threads = new SimulatedThreads(OTHERS["counts.ts"], serviceOf(verdicts.get("counts.ts")), 2);
  for (const [n, id] of ["a", "b", "c", "d", "a", "d", "e"].entries()) await threads.call("add", { id, n });
  const prune = async (least: number): Promise<unknown> =>
    JSON.parse((JSON.parse(await threads.call("prune", { least })) as string[])[0] ?? "");
  expect([await prune(-1), await prune(4)]).toEqual([
    { ok: false, removed: 0, left: 0 },
    { ok: true, removed: 4, left: 3 },
  ]);
});

it("advises to write a key last that a patch could overwrite", () => {
  const verdict = verdicts.get("patch.ts");
  expect(verdict?.kind === "refused" && verdict.diagnostics[0]?.help).toContain("{ ...current, ...patch, id }");
  expect(summarise(verdicts.get("advised.ts"))).toBe("id");
});
