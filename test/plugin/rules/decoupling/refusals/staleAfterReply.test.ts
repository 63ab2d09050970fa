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
const NOTIFY = "this.clerk.look(m);";

it.each([
  [
    "the writer sends the direct input itself",
    `@On() put(m: { id: string }): void { ${WRITE} for (const f of this.friends) f.read(m); }`,
    "put",
    "`Ledger.put` sends `read` to `Ledger`",
  ],
  [
    "one of several writers sends a message",
    `@On() put(m: { id: string }): void { ${WRITE} } @On() add(m: { id: string }): void { ${WRITE} ${NOTIFY} }`,
    "add",
    "`Ledger.add` sends `look` to `Clerk` and then `Clerk.look` sends `read` to `Ledger`",
  ],
  [
    "a later reader sends a message",
    `@On() put(m: { id: string }): void { ${WRITE} } @On() add(m: { id: string }): void { if (this.entries > 3) ${NOTIFY} }`,
    "put",
    "`Ledger.add` sends `look` to `Clerk` and then `Clerk.look` sends `read` to `Ledger`",
  ],
])("traces the message path if %s", (_case, body, forwarder, path) => {
  const { diagnostics } = applySource(ledger(body), `plan(Ledger, { office: { moves: ["book", "read"] } })`);
  expect(diagnostics.map(({ code }) => code)).toEqual(["RVN215"]);
  expect(diagnostics[0]?.scenario[0]).toContain(`the forward from \`${forwarder}\``);
  expect(diagnostics[0]?.scenario[0]).toContain(path);
});
