import { applySource, codesOf } from "../../../../support/protocolInMemory.ts";

it("accepts a handler that may throw if it is forwarded whole", () => {
  // A client may send `strike` after the reply to `put`, so `strike` must be relayed in order.
  const source = `
@Role({ external: true }) export abstract class Client { abstract reply(m: { n: number }): void; }
@Role() export class Ledger {
  private entries = 0;
  private readonly book: string[] = [];
  @On() put(m: { id: string }, from: Ref<Client>): void {
    this.entries += 1;
    this.book.push(m.id);
    from.reply({ n: this.entries });
  }
  @On() strike(m: { id: string }): void { if (m.id === "") throw new Error("no"); this.book.push("-"); }
}`;
  expect(codesOf(applySource(source, `plan(Ledger, { office: { moves: ["book"] } })`))).toEqual([]);
});
