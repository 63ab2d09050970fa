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
@On() put(m: { id: string }): void { this.items.set(m.id, "x"); }
@On() drop(m: { id: string }): void { if (this.items.has(m.id)) this.items.delete(m.id); }
@On() trim(m: { id: string }): void { if (this.total > 3) this.items.delete(m.id); this.total += 1; }`;

interface Refused {
  readonly diagnostic: Diagnostic;
  /** The entry of `moves` that the diagnostic points at. */
  readonly requested: string;
  readonly others: readonly Diagnostic[];
}

function refuse(body: string, moves: readonly string[]): Refused {
  const { diagnostics, plans } = applySource(
    `@Role() export class Node {
  private total = 0;
  private readonly timers = timers<"due" | "tick" | "again">();
  private readonly items = new Map<string, string>();
  ${body}
}`,
    `plan(Node, { worker: { moves: ${JSON.stringify(moves)} } })`,
  );
  const [diagnostic, ...others] = diagnostics;
  if (diagnostic === undefined) throw new Error("Expected a refusal.");
  const at = plans[0]?.components[0]?.moves?.findIndex(({ span }) => span === diagnostic.related.at(-1)?.span) ?? -1;
  return { diagnostic, requested: moves[at] ?? "nothing", others };
}

it.each([
  ["put", "`put` arms `due` in `worker`", "`stop` disarms `due` in `main`"],
  ["stop", "`stop` disarms `due` in `worker`", "`put` arms `due` in `main`"],
  ["due", "`due` handles `due` in `worker`", "`put` arms `due` in `main`"],
  ["tick", "`tick` disarms `due` in `worker`", "`put` arms `due` in `main`"],
  ["again", "`again` arms `again` in `worker`", "`begin` arms `again` in `main`"],
])("labels how `%s` and the conflicting handler use a timer", (moved, label, other) => {
  const { diagnostic } = refuse(TIMERS, [moved]);
  expect([diagnostic.label, diagnostic.related[0]?.message]).toEqual([label, other]);
});

it("describes a lost update for a blind write, and a stale read otherwise", () => {
  const { diagnostic, requested } = refuse(WRITERS, ["look", "trim", "put"]);
  expect([diagnostic.code, diagnostic.scenario[0], requested]).toEqual([
    "RVN201",
    expect.stringContaining("would never be combined"),
    "put",
  ]);
  const stale = refuse(WRITERS, ["trim", "drop"]);
  expect([stale.diagnostic.code, stale.diagnostic.scenario[0], stale.requested]).toEqual([
    "RVN201",
    expect.stringContaining("`drop` would miss the writes of `put`"),
    "drop",
  ]);
});

it("reports all fields of one handler in one error", () => {
  const sum = "@On() sum(m: { id: string }): void { this.total += 1; if (this.total > 4) this.items.delete(m.id); }";
  const { diagnostic, others } = refuse(`${WRITERS} ${sum}`, ["trim"]);
  expect(others).toEqual([]);
  expect(diagnostic.scenario[0]).toContain("`trim` would miss the writes of `sum`");
  expect(diagnostic.related.map(({ message }) => message)).toContain("`trim` writes `items` in `worker`");
});
