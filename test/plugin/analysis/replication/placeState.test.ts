import { placementsOf } from "../../../../plugin/analysis/replication/placeState.ts";
import { readSource, roleOf } from "../../../support/protocolInMemory.ts";

const STORE = roleOf(
  readSource(`
@Role()
export class Store {
  private epoch = 0;
  private readonly at = { high: 0, low: 0 };
  private beats = 0;
  private readonly own = new Set<string>();
  private readonly rows = new Map<string, number>();
  private readonly a = new Set<string>();
  private readonly b = new Set<string>();
  private readonly c = new Set<string>();
  private readonly d = new Set<string>();
  private readonly timers = timers<"due" | "end">();

  @On() put(m: { key: string; value: number }): void {
    if (m.value < this.epoch + this.at.high) return;
    this.rows.set(m.key, m.value);
    this.timers.due.set(5, m.key);
  }
  @On() raise(m: { value: number }): void { this.epoch = m.value; this.at.high = m.value; }
  @On() trim(m: { key: string }): void { if (this.rows.size > 9) this.rows.delete(m.key); }
  @On() four(m: { key: string }): void { this.a.add(m.key); this.b.add(m.key); this.c.add(m.key); this.d.add(m.key); }
  @Every(100) beat(): void { this.beats += 1; this.own.clear(); }
  @Every(100) sweep(): void { this.rows.clear(); }
  @After("due") due(key: string): void { this.rows.delete(key); }
  @After("end") end(): void { this.rows.clear(); }
  @OnRecover() back(): void { this.epoch = 0; }
}`).protocol,
  "Store",
);

it.each([
  [
    "replicates keyless state, and tries that alone first",
    ["put", "raise"],
    ["epoch at: raise", "epoch at rows: put raise"],
  ],
  ["skips placements without a replicated handler", ["put"], ["epoch at rows: put"]],
  [
    "does not replicate a timer with private state",
    ["raise", "beat"],
    ["epoch at: raise", "epoch at beats: raise beat", "epoch at own: raise beat", "epoch at beats own: raise beat"],
  ],
  [
    "replicates a handler that uses all entries",
    ["raise", "put", "sweep"],
    ["epoch at: raise sweep", "epoch at rows: raise put sweep"],
  ],
  ["replicates it even if it also uses one entry", ["put", "trim"], ["epoch at: trim", "epoch at rows: put trim"]],
  [
    "does not replicate one-shot timers or recovery",
    ["raise", "put", "due", "end", "back"],
    ["epoch at: raise", "epoch at rows: raise put due end"],
  ],
  [
    "replicates at most three containers",
    ["four"],
    ["a", "b", "c", "d", "a b", "a c", "a d", "b c", "b d", "c d", "a b c", "a b d", "a c d", "b c d"].map(
      (replicas) => `${replicas}: four`,
    ),
  ],
])("%s", (_what, handlers, expected) => {
  const found = placementsOf(STORE, handlers).map(
    ({ replicas, replicated }) => `${[...replicas].join(" ")}: ${replicated.map(({ name }) => name).join(" ")}`,
  );
  expect(found).toEqual(expected);
});
