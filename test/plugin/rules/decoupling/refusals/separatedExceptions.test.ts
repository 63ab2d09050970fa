/** Nothing may fail when the rest of its activation has happened; but all of an activation may. */
import { applySource, codesOf } from "../../../../support/protocolInMemory.ts";

it("lets a handler fail where all of it follows in order", () => {
  // Whoever is told of an entry may strike it out, so `strike` cannot overtake `put`.
  const source = `
@Role({ external: true }) export abstract class Client { abstract told(m: { n: number }): void; }
@Role() export class Ledger {
  private entries = 0;
  private readonly book: string[] = [];
  @On() put(m: { id: string }, from: Ref<Client>): void {
    this.entries += 1;
    this.book.push(m.id);
    from.told({ n: this.entries });
  }
  @On() strike(m: { id: string }): void { if (m.id === "") throw new Error("no"); this.book.push("-"); }
}`;
  expect(codesOf(applySource(source, `plan(Ledger, { office: { moves: ["book"] } })`))).toEqual([]);
});
