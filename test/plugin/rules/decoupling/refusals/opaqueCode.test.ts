import { applySource } from "../../../../support/protocolInMemory.ts";

const node = (body: string): string => `
@Role() export class Node {
  private n = 0;
  private readonly seen = new Map<string, number>();
  ${body}
}`;

it.each([
  [
    "a handler that uses a field",
    "go",
    "@On() go(m: { id: string }): void { Symbol(m.id); } @On() odd(m: { id: string }): void { this.n += 1; }",
    "cannot separate `go` from `odd`",
    "changed `n`",
    "keep `go` and `odd` in one component.",
  ],
  [
    "another opaque handler",
    "go",
    "@On() go(m: { id: string }): void { Symbol(m.id); } @On() odd(m: { id: string }): void { Symbol(m.id); }",
    "cannot separate `go` from `odd`",
    "changed the state",
    "keep `go` and `odd` in one component.",
  ],
  [
    "the rest of its handler",
    "seen",
    "@On() go(m: { id: string }): void { this.n += 1; Symbol(m.id); this.seen.set(m.id, 1); }",
    "cannot split `go`",
    "changed `n`",
    "keep all of `go` in one component.",
  ],
])("refuses to separate opaque code from %s", (_case, moved, body, message, scenario, help) => {
  const [diagnostic] = applySource(node(body), `plan(Node, { out: { moves: ["${moved}"] } })`).diagnostics;
  expect(diagnostic?.message).toContain(message);
  expect(diagnostic?.scenario[1]).toContain(scenario);
  expect(diagnostic?.help).toContain(help);
});
