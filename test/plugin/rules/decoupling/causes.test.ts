/** Who may have learned of an activation before the component that follows in order has: only those count who come after it. */
import { applySource, codesOf, componentOf } from "../../../support/protocolInMemory.ts";

/** Entries go to the office, where they can be read. Whoever is told something may go and read. */
const ledger = (put: string, more: string): string => `
@Role({ external: true }) export abstract class Client {
  abstract told(m: { n: number }): void;
  abstract listed(m: { ids: readonly string[] }): void;
}
@Role() export class Ledger {
  private entries = 0;
  private checked = 0;
  private visits = 0;
  private readonly book: string[] = [];
  @On() put(m: { id: string }, from: Ref<Client>): void { this.entries += 1; ${put} }
  @On() read(m: { id: string }, from: Ref<Client>): void { from.listed({ ids: [...this.book] }); }
  ${more}
}`;

const OFFICE = `office: { moves: ["book", "read"] }`;

it.each([
  [
    "has nothing to do with it",
    "@On() visit(m: { id: string }, from: Ref<Client>): void { this.visits += 1; from.told({ n: this.visits }); }",
  ],
  ["tells nobody", "@On() check(m: { id: string }): void { this.checked = this.entries; }"],
])("a handler that %s does no harm", (_what, more) => {
  const applied = applySource(ledger("this.book.push(m.id);", more), `plan(Ledger, { ${OFFICE} })`);
  expect(codesOf(applied)).toEqual([]);
  expect(componentOf(applied, "Ledger", "office").forwards).toMatchObject([{ handler: "put", channel: "ordered" }]);
});

it("nor does one that meets it only in what has gone to another component", () => {
  const visit =
    "@On() visit(m: { id: string }, from: Ref<Client>): void { this.trail.push(m.id); from.told({ n: 1 }); }";
  const source = ledger(
    "this.trail.push(m.id); this.book.push(m.id);",
    `private readonly trail: string[] = []; ${visit}`,
  );
  expect(codesOf(applySource(source, `plan(Ledger, { log: { moves: ["trail"] }, ${OFFICE} })`))).toEqual([]);
});

it("nor do handlers of a component that only has sends made where the entries come from", () => {
  const visit = `@On() visit(m: { id: string }, from: Ref<Client>): void {
    this.visits += 1;
    if (this.visits > 3) from.told({ n: this.visits });
    from.listed({ ids: [] });
  }`;
  const ping = "@On() ping(m: { id: string }, from: Ref<Client>): void { from.listed({ ids: [m.id] }); }";
  const source = ledger("this.book.push(m.id);", visit).replace(/@On\(\) read.*/, ping);
  const desk = 'desk: { moves: ["entries", "put", "visit -> Client.listed"] }';
  const office = 'office: { moves: ["book", "ping"] }';
  expect(codesOf(applySource(source, `plan(Ledger, { ${desk}, ${office} })`))).toEqual([]);
});

it("nor does what the office itself tells", () => {
  const put = "this.book.push(m.id); if (this.book.length > 2) from.told({ n: this.book.length });";
  expect(codesOf(applySource(ledger(put, ""), `plan(Ledger, { ${OFFICE} })`))).toEqual([]);
});

it.each([
  ["meets it", "@On() count(m: { id: string }, from: Ref<Client>): void { from.told({ n: this.entries }); }"],
  [
    "meets somebody who has met it",
    `@On() check(m: { id: string }): void { this.checked = this.entries; }
     @On() count(m: { id: string }, from: Ref<Client>): void { from.told({ n: this.checked }); }`,
  ],
])("a handler that %s may tell too early", (_what, more) => {
  const applied = applySource(ledger("this.book.push(m.id);", more), `plan(Ledger, { ${OFFICE} })`);
  expect(codesOf(applied)).toEqual(["RVN215"]);
});
