import type { Handler } from "../../../../plugin/model/protocol.ts";
import { applyPlans } from "../../../../plugin/planner/applyPlans.ts";
import { codesOf, componentOf, readSource } from "../../../support/protocolInMemory.ts";

const MESSAGE = "m: { id: string; n: number; counts: boolean; price: { net: number } }";

const shop = (order: string, more = "", message = MESSAGE): string => `
@Role({ external: true }) export abstract class Client { abstract reply(m: { n: number }): void; }
@Role() export class Shop {
  private highest = 0;
  private second = 0;
  private sales = 0;
  private readonly best = new Map<string, number>();
  private readonly orders = new Map<string, number>();
  @On() top(m: { id: string }, from: Ref<Client>): void {
    from.reply({ n: this.highest + this.second + this.sales + (this.best.get(m.id) ?? 0) });
  }
  @On() offer(m: { id: string; n: number }): void {
    if (m.n > this.second) this.second = m.n;
    this.sales += 1;
  }
  @On() order(${message}, from: Ref<Client>): void {
    this.orders.set("first", 1);
    from.reply({ n: this.orders.size });
    ${order}
  }
  ${more}
}`;

const HIGHEST = "if (m.n > this.highest) this.highest = m.n;";

it.each([
  ["in the usual form", HIGHEST],
  ["with swapped operands", "if (this.highest < m.n) this.highest = m.n;"],
  ["with an early return", "if (m.n <= this.highest) return; this.highest = m.n;"],
  ["with an early return and swapped operands", "if (this.highest >= m.n) return; this.highest = m.n;"],
  ["together with another effect", "if (m.n > this.highest) { this.highest = m.n; this.sales += 1; }"],
])("suppresses forwards below a maximum that is written %s", (_how, order) => {
  expect(boundOf(shop(order))).toEqual({ name: "m", path: ["n"] });
});

const NET = "{ this.sales += n; this.highest = price.net; }";

it.each([
  ["a nested column", MESSAGE, "if (m.price.net > this.highest) this.highest = m.price.net;", "m.price.net"],
  ["a property of a local", `{ n, price }: ${MESSAGE.slice(3)}`, `if (price.net > this.highest) ${NET}`, "price.net"],
  [
    "a variable beside columns",
    MESSAGE,
    "const n = m.n; this.orders.set(m.id, n); const label = `${m.id}!`; if (n > this.highest) { this.best.set(label, 1); this.highest = n; }",
    "n",
  ],
  [
    "a variable beside another one",
    `{ id, n }: ${MESSAGE.slice(3)}`,
    "const label = `${id}!`; if (n > this.highest) { this.best.set(label, 1); this.highest = n; }",
    "n",
  ],
  [
    "a computed local",
    MESSAGE,
    "const n = m.n * 2; this.orders.set(m.id, n); if (n > this.highest) this.highest = n;",
    "n",
  ],
])("locates a bound that is forwarded as %s", (_as, message, order, found) => {
  const [name, ...path] = found.split(".");
  expect(boundOf(shop(order, "", message))).toEqual({ name, path });
});

it.each([
  ["another field is tested", "if (m.n > this.second) this.highest = m.n;"],
  ["a different value is written", "if (m.n > this.highest) this.highest = m.n - 1;"],
  ["the value is added", "if (m.n > this.highest) this.highest += m.n;"],
  ["the field holds a minimum", "if (m.n < this.highest) this.highest = m.n;"],
  ["the field holds the last value", "if (this.highest !== m.n) this.highest = m.n;"],
  ["another effect is unguarded", `${HIGHEST} this.sales += 1;`],
  ["another effect has a different guard", `${HIGHEST} if (m.n > this.second) this.sales += 1;`],
  ["the write has a second guard", "if (m.n > this.highest) { if (m.counts) this.highest = m.n; }"],
  [
    "NaN could be written",
    "const n = m.n * 2; this.orders.set(m.id, n); if (n <= this.highest) return; this.highest = n;",
  ],
  ["there is a maximum for each key", "if (m.n > this.best.get(m.id)!) this.best.set(m.id, m.n);"],
  ["the value is compared with a size", "if (m.n > this.best.size) this.best.set(m.id, m.n);"],
  [
    "a second write compares with the old maximum",
    "const old = this.highest; if (m.n > old) { this.highest = m.n; if (m.price.net > old) this.highest = m.price.net; }",
  ],
  [
    "a loop elsewhere compares with the old maximum",
    HIGHEST,
    "@On() many(m: { ns: number[] }): void { const old = this.highest; for (const n of m.ns) if (n > old) this.highest = n; }",
  ],
  [
    "a string may be written elsewhere",
    HIGHEST,
    "@On() text(m: { n: string }): void { const n = m.n as unknown as number; if (n > this.highest) this.highest = n; }",
  ],
  ["the maximum may be lowered", HIGHEST, "@On() lower(m: { n: number }): void { this.highest = m.n; }"],
  [
    "the maximum may be lowered on some condition",
    HIGHEST,
    "@On() lower(m: { n: number }): void { if (m.n > 3) this.highest = m.n; }",
  ],
  [
    "the maximum may be lowered by another maximum",
    HIGHEST,
    "@On() lower(m: { n: number }): void { if (m.n > this.second) this.highest = m.n; }",
  ],
])("suppresses no forward if %s", (_when, order, more = "") => {
  expect(boundOf(shop(order, more))).toBeUndefined();
});

it("suppresses no forward if another handler is only a summary", () => {
  expect(boundOf(shop(HIGHEST), "offer")).toBeUndefined();
});

function boundOf(source: string, summary?: string): unknown {
  const { protocol, plans } = readSource(source, 'plan(Shop, { desk: { moves: ["order"] } })');
  const mark = (one: Handler): Handler =>
    one.name === summary
      ? { ...one, body: one.body && { ...one.body, inexact: [{ why: "recursion", span: one.span }] } }
      : one;
  const roles = protocol.roles.map((role) => ({ ...role, handlers: role.handlers.map(mark) }));
  const applied = applyPlans({ ...protocol, roles }, plans);
  expect(codesOf(applied)).toEqual([]);
  const { forwards } = componentOf(applied, "Shop", "main");
  expect(forwards.map(({ channel }) => channel)).toContain("acknowledged");
  return forwards.find(({ above }) => above !== undefined)?.above;
}
