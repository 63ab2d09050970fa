/** How somebody learns of an activation too early, as it is told: by whom, of what, and on which way. */
import { applySource } from "../../../../support/protocolInMemory.ts";

const ledger = (body: string): string => `
@Role() export class Ledger {
  private entries = 0;
  private readonly book: string[] = [];
  private readonly friends = peers(() => Ledger);
  private readonly clerk = peer(() => Clerk);
  @On() read(m: { id: string }): void { for (const f of this.friends) f.note({ n: this.book.length }); }
  @On() note(m: { n: number }): void {}
  ${body}
}
@Role() export class Clerk {
  private readonly ledgers = peers(() => Ledger);
  @On() look(m: { id: string }): void { for (const l of this.ledgers) l.read(m); }
}`;

const WRITE = "this.entries += 1; this.book.push(m.id);";
const TELL = "this.clerk.look(m);";

it.each([
  [
    "who sends it himself",
    `@On() put(m: { id: string }): void { ${WRITE} for (const f of this.friends) f.read(m); }`,
    [
      "`put` runs in `main`; what it forwards to `office` is slow. `Ledger.put` sends `read` to `Ledger`.",
      "That is a message to `office` itself.",
    ],
  ],
  [
    "who tells, though others write as well",
    `@On() put(m: { id: string }): void { ${WRITE} } @On() add(m: { id: string }): void { ${WRITE} ${TELL} }`,
    [
      "`add` runs in `main`; what it forwards to `office` is slow. `Ledger.add` sends `look` to `Clerk`.",
      "`Clerk.look` sends `read` to `Ledger`.",
    ],
  ],
  [
    "who comes after one that writes, and tells",
    `@On() put(m: { id: string }): void { ${WRITE} } @On() add(m: { id: string }): void { if (this.entries > 3) ${TELL} }`,
    [
      "`put` runs in `main`; what it forwards to `office` is slow. `add` runs after it. `Ledger.add` sends `look` to `Clerk`.",
      "`Clerk.look` sends `read` to `Ledger`.",
    ],
  ],
])("speaks of the one %s", (_who, body, scenario) => {
  const { diagnostics } = applySource(ledger(body), `plan(Ledger, { office: { moves: ["book", "read"] } })`);
  expect(diagnostics.map(({ code }) => code)).toEqual(["RVN215"]);
  expect(diagnostics[0]?.scenario.slice(0, 2)).toEqual(scenario);
});
