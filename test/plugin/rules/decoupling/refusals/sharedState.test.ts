/** What refusals tell of handlers that would have the same state, or the same timer, in two components. */
import type { Diagnostic } from "../../../../../plugin/diagnostics/diagnostic.ts";
import { applySource } from "../../../../support/protocolInMemory.ts";

const TIMERS = `
@On() put(m: { id: string }): void { this.timers.due.set(1, m.id); }
@On() stop(m: { id: string }): void { this.timers.due.clear(m.id); }
@After("due") due(id: string): void { this.total += 1; }
@After("tick") tick(): void { this.timers.due.clear("x"); }
@On() begin(m: { id: string }): void { this.timers.again.set(1, m.id); }
@After("again") again(id: string): void { this.timers.again.set(9, id); }`;

const WRITERS = `
@On() look(m: { id: string }): void {}
@On() put(m: { id: string }): void { this.kept.set(m.id, "x"); }
@On() drop(m: { id: string }): void { if (this.kept.has(m.id)) this.kept.delete(m.id); }
@On() trim(m: { id: string }): void { if (this.total > 3) this.kept.delete(m.id); this.total += 1; }`;

interface Refused {
  readonly diagnostic: Diagnostic;
  /** The entry of the plan that it points to last. */
  readonly asked: string;
  readonly others: readonly Diagnostic[];
}

function refuse(body: string, moves: readonly string[]): Refused {
  const { diagnostics, plans } = applySource(
    `@Role() export class Node {
  private total = 0;
  private readonly timers = timers<"due" | "tick" | "again">();
  private readonly kept = new Map<string, string>();
  ${body}
}`,
    `plan(Node, { part: { moves: ${JSON.stringify(moves)} } })`,
  );
  const [diagnostic, ...others] = diagnostics;
  if (diagnostic === undefined) throw new Error("It is accepted.");
  const at = plans[0]?.components[0]?.moves?.findIndex(({ span }) => span === diagnostic.related.at(-1)?.span) ?? -1;
  return { diagnostic, asked: moves[at] ?? "nothing", others };
}

it.each([
  ["put", "`put` arms it in `this.timers.due.set(1, m.id)`, and `stop` in `main` disarms it in"],
  ["stop", "`stop` disarms it in `this.timers.due.clear(m.id)`, and `put` in `main` arms it in"],
  ["due", "`due` runs when it fires, and `put` in `main` arms it in"],
  ["tick", '`tick` disarms it in `this.timers.due.clear("x")`, and `put` in `main` arms it in'],
  ["again", "`again` arms it in `this.timers.again.set(9, id)`, and `begin` in `main` arms it in"],
])("tells what `%s` does to a timer, and what the others do", (moved, text) => {
  expect(refuse(TIMERS, [moved]).diagnostic.message).toContain(text);
});

it("tells of a lost update where nobody looks before he writes, and of a stale one where somebody does", () => {
  const { diagnostic, asked } = refuse(WRITERS, ["look", "trim", "put"]);
  expect([diagnostic.code, diagnostic.scenario[2], asked]).toEqual([
    "RVN201",
    "In one node the later of the two would have started from what the earlier one wrote. Here an update is lost.",
    "put",
  ]);
  const stale = refuse(WRITERS, ["trim", "drop"]);
  expect([stale.diagnostic.code, stale.diagnostic.scenario[2], stale.asked]).toEqual([
    "RVN201",
    "`part` has its own `kept`, without the write: `drop` acts on stale state. What it writes, `put` never sees.",
    "drop",
  ]);
});

it("does not take a look at something else for one at what is written", () => {
  const sum = "@On() sum(m: { id: string }): void { this.total += 1; if (this.total > 4) this.kept.delete(m.id); }";
  const { diagnostic, others } = refuse(`${WRITERS} ${sum}`, ["trim"]);
  expect([diagnostic, ...others].map(({ scenario }) => scenario[2])).toEqual([
    "`part` has its own `total`, without the write: `trim` acts on stale state. What it writes, `sum` never sees.",
    "In one node the later of the two would have started from what the earlier one wrote. Here an update is lost.",
  ]);
});
