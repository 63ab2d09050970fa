import { viewComponent } from "../../../../plugin/analysis/monotonicity/component.ts";
import { nameCell } from "../../../../plugin/analysis/monotonicity/terms/normaliseTerms.ts";
import { cellsTested, exactSize, isMonotoneGuard } from "../../../../plugin/analysis/monotonicity/monotoneGuards.ts";
import type { Term } from "../../../../plugin/model/term.ts";
import { componentOf } from "./support/component.ts";

const STATE = `
  private readonly a = new Set<string>(); private readonly b = new Set<string>(); private readonly votes = new Map<string, Set<string>>();
  private readonly counts = new Map<string, number>(); private readonly below = new Map<string, number>(); private readonly highs = new Map<string, number>();
  private readonly weight = new Counter(); private readonly high = new MaxReg(0); private readonly text = new MaxReg(""); private last = ""; private readonly ages = new Map<string, number>(); private maybe: number | null = null;
  private readonly limits = { lengthy: "1", sized: -1 }; private readonly levels = new Map<string, number>();
  private readonly weights = new GrowMap<string, Counter>(() => new Counter()); private readonly grid = new Map<string, Map<string, number>>();
  private readonly entries = new Map<string, { acks: number }>(); private readonly rows = new Map<string, { n: number }>();
  private readonly rates = new Map<string, Record<string, number>>();
  @On() write(m: { id: string; n: number }, from: Ref<Other>) {
    this.a.add(m.id); this.b.add(m.id); this.last = m.id; this.ages.set(m.id, m.n); this.weight.add(from.id, m.n);
    const v = this.votes.get(m.id) ?? new Set<string>(); this.votes.set(m.id, v.add(from.id));
    this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + 1); this.below.set(m.id, (this.below.get(m.id) ?? -2) + 1);
    this.highs.set(m.id, (this.highs.get(m.id) ?? -5) + 1);
    this.high.merge(m.n);
    this.text.merge(m.id);
    this.maybe = (this.maybe ?? -5) + 1;
    this.levels.set(m.id, 3); this.weights.at(m.id).add(from.id, m.n);
    const g = this.grid.get(m.id) ?? new Map<string, number>(); this.grid.set(m.id, g); g.set(m.id, (g.get(m.id) ?? 0) + 1);
    const e = this.entries.get(m.id) ?? { acks: 0 }; this.entries.set(m.id, e); e.acks += 1;
    if (!this.rows.has(m.id)) this.rows.set(m.id, { n: 1 });
    const r = this.rates.get(m.id) ?? { a: 0, b: -2 }; this.rates.set(m.id, r); r[m.id] = (r[m.id] ?? 0) + 1;
  }`;

const STAY = [
  "this.a.has(m.id)",
  "this.a.has(m.id) && this.b.has(m.id)",
  "this.a.has(m.id) || m.ok",
  "this.a.size >= 2",
  "m.n < this.a.size",
  "!(this.a.size < 2)",
  "this.high.value >= 2",
  "!(this.high.value < 2)",
  "this.counts.get(m.id)! > 1",
  "this.weight.value > 3",
  "this.a.has(m.id) || m.n > 3",
  // Defaults that are lower bounds.
  "(this.counts.get(m.id) ?? 0) > 1",
  "(this.votes.get(m.id)?.size ?? 0) > 1",
  "(this.votes.has(m.id) ? this.a.size : 0) > 1",
  "(this.votes.has(m.id) ? this.high.value : undefined)! > 1",
  "(this.votes.has(m.id) ? (this.highs.has(m.id) ? this.a.size : 0) : 0) > 1",
  "!((this.counts.get(m.id) ?? 0) < 2)",
  "!(this.weights.at(m.id).value < 2)",
  "this.weight.of(m.id) > 1",
  "(this.grid.get(m.id)?.get(m.id) ?? 0) > 1",
  "(this.entries.get(m.id)?.acks ?? 0) > 1",
  "(this.levels.get(m.id) ? this.a.size : 0) > 1",
  "!((this.counts.get(m.id)! > 1 ? this.a.size : 0) < 2)",
  // Order-preserving arithmetic.
  "(this.votes.has(m.id) ? this.a.size : 0) + 1 > 2",
  "this.a.size + this.b.size > 3",
  "this.a.size + 1 > 3",
  "1 + this.high.value > 3",
  "this.a.size + this.others.size > 5",
  "(this.counts.get(m.id) ?? 0) + this.a.size > 3",
  "Math.floor(this.a.size / 2) + 1 > 2",
  "(this.a.size + 1) + 1 > 4",
  "this.a.size - m.n > 0",
  "this.a.size / 2 > 1",
  "this.a.size / this.others.size > 0.5",
  "this.a.size * 2 > this.others.size",
  "2 * this.a.size > 3",
  "(this.a.size / this.others.size) * 100 >= 50",
  "!(this.weight.value / this.others.size < 0.5)",
  "this.a.size * this.others.size > 3",
  "this.weight.value + this.weight.of(m.id) > 3",
  'this.text.value >= "5"',
  "Math.max(this.a.size, 2) > 2",
  "Math.min(this.a.size, this.b.size) > 1",
  "Math.ceil(this.a.size / 2) > 1",
  // Quantifiers over fixed collections.
  "this.others.ids.every((id) => this.a.has(id))",
  "this.others.ids.some((id) => this.a.has(id))",
  "this.others.ids.filter((id) => this.a.has(id)).length > 1",
  "!(this.others.ids.filter((id) => this.a.has(id)).length < 2)",
  "!(this.others.ids.filter((id) => this.counts.get(id)! > 1).length < 2)",
];

/** Exact thresholds, which hold only temporarily. */
const EXACT = ["this.a.size === 2", "this.counts.get(m.id) === 2", "this.a.size === m.n"];

const MAY_END = [
  "!this.a.has(m.id)",
  "this.a.has(m.id) && !this.b.has(m.id)",
  "this.a.has(m.id) || !this.b.has(m.id)",
  "this.a.size < 2",
  "this.a.size <= 2",
  "this.a.size !== 2",
  "this.a.size + 1 === 3",
  "this.a.size === this.b.size",
  "this.counts.has(m.id) === m.ok",
  "this.a.size > this.b.size",
  "this.last > m.id",
  "this.last === m.id",
  "this.ages.get(m.id)! > 1",
  // The tested entry changes with its key.
  "this.a.has(this.text.value)",
  "(this.votes.get(this.text.value)?.size ?? 0) > 1",
  "this.counts.get(this.text.value)! > 1",
  "this.votes.get(this.text.value)!.has(m.id)",
  // Defaults that are not lower bounds, and tests that hold for a missing value.
  "(this.votes.has(m.id) ? this.high.value : null)! >= 0",
  "(this.votes.has(m.id) ? NaN : 0) >= 0",
  "(this.votes.has(m.id) ? -1 : 0) >= 0",
  "(this.votes.has(m.id) ? this.high.value + this.a.size : 0) >= 0",
  "!(this.counts.get(m.id)! + 1 < 2)",
  "(this.counts.get(m.id) ?? 5) > 1",
  "(this.below.get(m.id) ?? 0) >= 0",
  "(this.rates.get(m.id)?.[m.id] ?? 0) >= 0",
  "!(this.entries.get(m.id)?.acks! < 2)",
  "this.levels.get(m.id)! + 1 > 3",
  "(this.highs.get(m.id) ?? 0) >= 0",
  "(this.votes.get(m.id)?.size ?? 5) > 1",
  "(this.votes.has(m.id) ? this.a.size : 5) > 1",
  "(this.votes.has(m.id) ? this.high.value : 0) >= 0",
  "(this.votes.has(m.id) ? 3 - this.a.size : 0) > 1",
  "(!this.votes.has(m.id) ? this.a.size : 0) > 1",
  "(m.ok ? this.a.size : 0) > 1",
  "!(this.counts.get(m.id)! < 2)",
  "!(this.votes.get(m.id)?.size! < 2)",
  "!((this.votes.has(m.id) ? this.high.value : undefined)! < 2)",
  "this.maybe! >= 0",
  "this.maybe! * 2 >= 0",
  // Arithmetic that may reverse the order.
  "this.text.value + this.a.size > m.id",
  "m.id + this.a.size > m.id",
  "1 + m.id + this.a.size > m.id",
  "(this.votes.has(m.id) ? this.text.value : undefined)! + 1 > m.id",
  "this.a.size + this.limits.lengthy > m.id",
  "this.a.size * this.limits.sized > -3",
  "this.high.value * 0 >= 0",
  '"x" + this.text.value > "xb"',
  "this.a.size + (3 - this.b.size) > 1",
  "3 - this.a.size > 1",
  "this.a.size - this.b.size > 0",
  "3 / this.a.size > 1",
  // An infinite value or an empty list turns these into NaN.
  "this.high.value * this.others.size >= 0",
  "this.weight.value * this.others.size >= 0",
  "this.high.value / this.others.size >= -Infinity",
  "!(Math.min(this.a.size / this.others.size, 1) < 2)",
  "!(this.a.size / this.others.size <= m.n)",
  "this.weight.value - Infinity >= -Infinity",
  // The maximum of strings goes from "10" to "9".
  "(this.text.value as string | number) >= (10 as string | number)",
  "Math.floor(this.text.value as unknown as number) >= 10",
  "this.a.size / m.n > 1",
  "this.a.size * m.n > 1",
  "m.n * this.a.size > 1",
  "this.a.size * -1 > -3",
  "this.a.size % 2 > 0",
  "Math.max(this.a.size, 3 - this.b.size) > 1",
  "Math.floor(3 - this.a.size) > 1",
  "this.text.value.length > 1",
  // Quantifiers over absence, or over collections that are not fixed.
  "this.others.ids.filter((id) => !this.a.has(id)).length > 1",
  "m.ids.filter((id) => this.a.has(id)).length > 1",
  "m.ids.some((id) => this.a.has(id))",
  "this.others.ids.slice(this.a.size).length > 1",
];

const ALL = [...STAY, ...EXACT, ...MAY_END];

describe("conditions on monotone state", () => {
  const asking = ALL.map(
    (condition, i) =>
      `@On() ask${i}(m: { id: string; n: number; ok: boolean; ids: readonly string[] }) { if (${condition}) this.only.take({ id: m.id }); }`,
  );
  const { role } = componentOf([STATE, ...asking].join("\n"));
  const { handlers, monotoneState } = viewComponent(role, {});

  test.each(ALL)("%s", (condition) => {
    const view = handlers.find(({ handler }) => handler.name === `ask${ALL.indexOf(condition)}`);
    const guards = view?.effects.at(-1)?.guards ?? [];
    expect(guards).not.toEqual([]);
    expect(guards.every(({ formula }) => isMonotoneGuard(formula, monotoneState))).toBe(STAY.includes(condition));
    expect(guards.some(({ formula }) => exactSize(formula, monotoneState) !== undefined)).toBe(
      EXACT.includes(condition),
    );
  });

  test.each<[string, ...(readonly string[])]>([
    ["this.a.has(m.id) && !this.b.has(m.id)", "has of a[m.id]", "has of b[m.id]"],
    ["(this.votes.get(m.id)?.size ?? 5) > 1", "has of votes[m.id]", "size of votes[m.id]"],
    ["(this.votes.has(m.id) ? this.a.size : 5) > 1", "has of votes[m.id]", "size of a"],
    ["(this.levels.get(m.id) ? this.a.size : 0) > 1", "has of levels[m.id]", "size of a"],
    ["this.levels.get(m.id)! + 1 > 3", "value of levels[m.id]"],
    ["m.ids.filter((id) => this.a.has(id)).length > 1", "has of a[each0(m.ids)]"],
    ["this.a.has(this.text.value)", 'has of a[value of text["value"]]'],
  ])("lists the cells that %s tests", (condition, ...expected) => {
    const view = handlers.find(({ handler }) => handler.name === `ask${ALL.indexOf(condition)}`);
    const cells =
      view?.effects.at(-1)?.guards.flatMap(({ formula }) => cellsTested(formula, monotoneState.meaning)) ?? [];
    expect(cells.map((cell) => nameCell(cell).replaceAll(/payload\["(\w+)"\]/g, "m.$1"))).toEqual(expected);
  });

  test("finds tested cells in every subterm", () => {
    const read = (field: string): Term => ({ kind: "read", cell: { field, keys: [], aspect: "value" } });
    const term: Term = { kind: "record", spreads: [read("a")], fields: { b: read("b") } };
    const asked = cellsTested({ kind: "test", test: { kind: "truth", term, negated: false } }, monotoneState.meaning);
    expect(asked.map(({ field }) => field)).toEqual(["a", "b"]);
  });
});
