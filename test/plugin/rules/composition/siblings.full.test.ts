/** Tests sibling components, which receive forwards from the same upstream component and apply them independently. */
import { applySource, codesOf, componentOf } from "../../../support/protocolInMemory.ts";

const ferry = `
@Role({ external: true }) export abstract class Driver {
  abstract open(m: { car: string }): void;
  abstract listed(m: { cars: readonly string[] }): void;
}
@Role() export class Ferry {
  private sold = 0;
  private readonly permits = new Map<string, boolean>();
  private readonly meals = new Map<string, boolean>();
  private readonly book: string[] = [];
  @On() buy(m: { car: string }): void {
    this.sold += 1;
    if (this.sold > 9) return;
    this.permits.set(m.car, true);
    this.meals.set(m.car, true);
    this.book.push(m.car);
  }
  @On() board(m: { car: string }, from: Ref<Driver>): void { if (this.permits.has(m.car)) from.open({ car: m.car }); }
  @On() dine(m: { car: string }, from: Ref<Driver>): void { if (this.meals.has(m.car)) from.open({ car: m.car }); }
  @On() list(m: { car: string }, from: Ref<Driver>): void { from.listed({ cars: [...this.book] }); }
}`;

const RAMP = `ramp: { moves: ["permits", "board", "meals", "dine"] }`;

it("refuses a sibling whose replies can overtake an ordered forward", () => {
  const applied = applySource(ferry, `plan(Ferry, { ${RAMP}, office: { moves: ["book", "list"] } })`);
  expect(codesOf(applied)).toEqual(["RVN227"]);
});

it("refuses two siblings that are both acknowledged", () => {
  const list = "@On() pay(m: { car: string }, from: Ref<Driver>): void { from.listed({ cars: [...this.bill] }); }";
  const source = ferry
    .replace("private sold", "private readonly bill: string[] = [];\n  private sold")
    .replace("this.book.push(m.car);", "this.book.push(m.car); this.bill.push(m.car);")
    .replace("@On() list", `${list}\n  @On() list`);
  const held = 'office: { moves: ["book", "list"], hold: true }, cashier: { moves: ["bill", "pay"], hold: true }';
  expect(codesOf(applySource(source, `plan(Ferry, { ${held} })`))).toEqual(["RVN227"]);
});

it("accepts the sibling if its forwards are held until the ordered one is applied", () => {
  const applied = applySource(ferry, `plan(Ferry, { ${RAMP}, office: { moves: ["book", "list"], hold: true } })`);
  expect(codesOf(applied)).toEqual([]);
  expect(componentOf(applied, "Ferry", "office").forwards).toMatchObject([{ channel: "acknowledged" }]);
});

it("accepts two monotone siblings", () => {
  const siblings = `ramp: { moves: ["permits", "board"] }, galley: { moves: ["meals", "dine"] }`;
  const applied = applySource(ferry, `plan(Ferry, { ${siblings} })`);
  expect(codesOf(applied)).toEqual([]);
  expect(componentOf(applied, "Ferry", "galley").forwards).toMatchObject([{ channel: "reliable", commutes: true }]);
});
