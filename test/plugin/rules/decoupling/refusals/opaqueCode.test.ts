/** What is not understood may touch anything: that of others, all of the state, or what is left of itself. */
import { applySource } from "../../../../support/protocolInMemory.ts";

const node = (body: string): string => `
@Role() export class Node {
  private n = 0;
  private readonly seen = new Map<string, number>();
  ${body}
}`;

it.each([
  [
    "of a handler that uses a field",
    "go",
    "@On() go(m: { id: string }): void { eval(m.id); } @On() odd(m: { id: string }): void { this.n += 1; }",
    "`go` cannot be separated from `odd`: the analysis does not follow eval(), so `go` may touch any field, `n` too, which `odd` uses.",
    "Suppose that this expression changes `n`.",
    "keep `go` and `odd` in one component.",
  ],
  [
    "of a handler that is not understood either",
    "go",
    "@On() go(m: { id: string }): void { eval(m.id); } @On() odd(m: { id: string }): void { eval(m.id); }",
    "`go` cannot be separated from `odd`: the analysis does not follow eval(), so `go` may touch any field, and so may `odd`.",
    "Suppose that this expression changes the state.",
    "keep `go` and `odd` in one component.",
  ],
  [
    "of the rest of the handler",
    "seen",
    "@On() go(m: { id: string }): void { this.n += 1; eval(m.id); this.seen.set(m.id, 1); }",
    "`go` cannot be split: the analysis does not follow eval(), so `go` may touch any field, `n` too, which `go` uses.",
    "Suppose that this expression changes `n`.",
    "keep all of `go` in one component.",
  ],
])("the state %s", (_whose, moved, body, message, scenario, help) => {
  const [diagnostic] = applySource(node(body), `plan(Node, { out: { moves: ["${moved}"] } })`).diagnostics;
  expect(diagnostic?.message).toContain(message);
  expect(diagnostic?.scenario[0]).toBe(scenario);
  expect(diagnostic?.help).toContain(help);
});
