import { applySource, codesOf, componentOf } from "../../../support/protocolInMemory.ts";

const shop = (order: string): string => `
@Role({ external: true }) export abstract class Client { abstract reply(m: { n: number }): void; }
@Role() export class Shop {
  private sales = 0;
  private highest = 0;
  private readonly orders = new Map<string, number>();
  @On() total(m: { id: string }, from: Ref<Client>): void { from.reply({ n: this.sales }); }
  @On() top(m: { id: string }, from: Ref<Client>): void { from.reply({ n: this.highest }); }
  @On() order(m: { id: string; n: number }, from: Ref<Client>): void {
    this.orders.set(m.id, m.n);
    ${order}
    from.reply({ n: this.orders.get(m.id) ?? 0 });
  }
}`;

const PLAN = `plan(Shop, { board: { moves: ["top"] }, desk: { moves: ["order"] } })`;

it("returns effects only to the component that owns their state", () => {
  const applied = applySource(shop("this.highest = m.n;"), PLAN);
  expect(codesOf(applied)).toEqual([]);
  expect(componentOf(applied, "Shop", "board").forwards).toMatchObject([{ handler: "order", from: "desk" }]);
  expect(componentOf(applied, "Shop", "main").forwards).toEqual([]);
});

it("refuses to return the effects of one activation to two components", () => {
  expect(codesOf(applySource(shop("this.highest = m.n; this.sales += m.n;"), PLAN))).toEqual(["RVN227"]);
});
