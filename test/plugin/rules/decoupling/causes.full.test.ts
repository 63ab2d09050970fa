import { applySource, codesOf, componentOf } from "../../../support/protocolInMemory.ts";

/** `book` moves to `office`, which serves `read`. A client may send `read` after any reply. */
const ledger = (put: string, more: string): string => `
@Role({ external: true }) export abstract class Client {
  abstract reply(m: { n: number }): void;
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
    "replies from unrelated state",
    "@On() visit(m: { id: string }, from: Ref<Client>): void { this.visits += 1; from.reply({ n: this.visits }); }",
  ],
  [
    "reads the updated state and sends nothing",
    "@On() check(m: { id: string }): void { this.checked = this.entries; }",
  ],
])("accepts a handler that %s", (_what, more) => {
  const applied = applySource(ledger("this.book.push(m.id);", more), `plan(Ledger, { ${OFFICE} })`);
  expect(codesOf(applied)).toEqual([]);
  expect(componentOf(applied, "Ledger", "office").forwards).toMatchObject([{ handler: "put", channel: "ordered" }]);
});

it("refuses a reply of a handler that follows the update in a third component", () => {
  const visit =
    "@On() visit(m: { id: string }, from: Ref<Client>): void { this.trail.push(m.id); from.reply({ n: 1 }); }";
  const source = ledger(
    "this.trail.push(m.id); this.book.push(m.id);",
    `private readonly trail: string[] = []; ${visit}`,
  );
  expect(codesOf(applySource(source, `plan(Ledger, { log: { moves: ["trail"] }, ${OFFICE} })`))).toEqual(["RVN227"]);
});

it("accepts the handlers of a component that forwards only stateless sends upstream", () => {
  const visit = `@On() visit(m: { id: string }, from: Ref<Client>): void {
    this.visits += 1;
    if (this.visits > 3) from.reply({ n: this.visits });
    from.listed({ ids: [] });
  }`;
  const ping = "@On() ping(m: { id: string }, from: Ref<Client>): void { from.listed({ ids: [m.id] }); }";
  const source = ledger("this.book.push(m.id);", visit).replace(/@On\(\) read.*/, ping);
  const desk = 'desk: { moves: ["entries", "put", "visit -> Client.listed"] }';
  const office = 'office: { moves: ["book", "ping"] }';
  expect(codesOf(applySource(source, `plan(Ledger, { ${desk}, ${office} })`))).toEqual([]);
});

it("accepts a reply from the downstream component itself", () => {
  const put = "this.book.push(m.id); if (this.book.length > 2) from.reply({ n: this.book.length });";
  expect(codesOf(applySource(ledger(put, ""), `plan(Ledger, { ${OFFICE} })`))).toEqual([]);
});

it.each([
  [
    "reads the updated state",
    "@On() count(m: { id: string }, from: Ref<Client>): void { from.reply({ n: this.entries }); }",
  ],
  [
    "reads state derived from the updated state",
    `@On() check(m: { id: string }): void { this.checked = this.entries; }
     @On() count(m: { id: string }, from: Ref<Client>): void { from.reply({ n: this.checked }); }`,
  ],
])("refuses a reply from a handler that %s", (_what, more) => {
  const applied = applySource(ledger("this.book.push(m.id);", more), `plan(Ledger, { ${OFFICE} })`);
  expect(codesOf(applied)).toEqual(["RVN215"]);
});
