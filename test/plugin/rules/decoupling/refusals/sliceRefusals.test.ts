/** What is said of a send that cannot leave its handler, and what would go wrong. */
import { applySource } from "../../../../support/protocolInMemory.ts";

const leader = (body: string): string => `
@Role() export class Member { private n = 0; @On() vote(m: { id: string; n: number }): void { this.n += m.n; } }
@Role() export class Leader {
  private n = 0;
  private readonly members = peers(() => Member);
  ${body}
}`;

const inHelper = (value: string): string => `
@On() go(m: { id: string }): void { this.n += 1; this.fan(m.id); }
@On() again(m: { id: string }): void { this.fan(m.id); }
private fan(id: string): void { for (const p of this.members) p.vote({ id, n: ${value} }); }`;

it.each([
  [
    "what a helper may fail to compute",
    inHelper("Number(BigInt(id))"),
    "`Number(BigInt(id))` may throw inside the helper `fan`",
    "`go` changes its state, forwards, and is done; then `Number(BigInt(id))` throws in `out`.",
    "Compute the value in `go` and pass it as a parameter.",
  ],
  [
    "what a helper reads",
    inHelper("this.n"),
    "`this.n` reads the state inside the helper `fan`",
    "`go` runs when `n` has been changed; the send leaves from `out`.",
    "Read the value in `go` and pass it as a parameter.",
  ],
  [
    "what is no data",
    `@On() go(m: { id: string }): void {
      const pattern = /a/;
      this.n += pattern.source.length;
      this.members.at(m.id).vote({ id: m.id, n: pattern.test(m.id) ? 1 : 0 });
    }`,
    "it needs `pattern`, which is a RegExp",
    "`out` is another process: it receives copies of data, and neither functions nor iterators nor references.",
    "Let the statement use plain data: the id of a node instead of a reference, a list instead of an iterator.",
  ],
])("%s", (_what, body, message, scenario, help) => {
  const { diagnostics } = applySource(leader(body), `plan(Leader, { out: { moves: ["go -> Member.vote"] } })`);
  expect(diagnostics.map((diagnostic) => [diagnostic.scenario[0], diagnostic.help])).toEqual([[scenario, help]]);
  expect(diagnostics[0]?.message).toContain(message);
});
