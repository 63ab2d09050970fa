/**
 * Small sets of writes and conditions that concern the same cells. Most draws from the long lists are refused for a plain reason,
 * whereas a component on one topic is usually safe, or unsafe for one subtle reason.
 */

export interface Topic {
  readonly writes: readonly string[];
  readonly conditions: readonly string[];
}

const EITHER = "if (m.ok) this.ready.add(m.id); else this.over.add(m.id);";
const BOTH = "(this.ready.has(m.id) && this.over.has(m.id))";
const TODO = "if (!this.todos.has(m.id)) this.todos.set(m.id, { left: ['a', 'b'] });";
const ROW =
  "const had = this.rows.has(m.id); if (!had) this.rows.set(m.id, new Map()); const row = this.rows.get(m.id); if (!row) return;";

export const TOPICS: readonly Topic[] = [
  { writes: [""], conditions: ["true", "m.ok"] },
  { writes: ["this.ready.add(m.id);", "this.over.add(m.id);", EITHER], conditions: [BOTH] },
  { writes: [EITHER], conditions: [BOTH, "this.ready.has(m.id)"] },
  {
    writes: [
      "this.ready.add(m.id);",
      "if (m.ok) this.ready.add(m.id);",
      "for (const _ of this.absentees) this.ready.add(m.id);",
    ],
    conditions: ["this.ready.size === 0", "this.ready.size === 1", "this.ready.has(m.id)"],
  },
  {
    writes: ["if (this.seen.has(from.id)) return; this.seen.add(from.id); this.ready.add(m.id);"],
    conditions: ["this.seen.size === 2", "this.ready.size === 1", "this.ready.has(m.id)"],
  },
  {
    writes: ["this.seen.add(from.id);"],
    conditions: [
      "this.ids.every((p) => this.ids.some((_) => this.seen.has(p)))",
      "this.ids.every((_) => this.ids.some((p) => this.seen.has(p)))",
    ],
  },
  {
    writes: ["this.maybes.set(m.id, m.id === 'a' ? null : 1);", "this.ready.add(m.id);"],
    conditions: ["this.maybes.has(m.id)", "this.maybes.get(m.id) != null"].map(
      (one) => `${one} && this.ready.has(m.id)`,
    ),
  },
  {
    writes: ["if (m.ok) this.unset = true;", "this.ready.add(m.id);"],
    conditions: ["this.unset", "this.unset !== false"].map((one) => `${one} && this.ready.size > 0`),
  },
  {
    writes: ["if (m.ok) this.parts.a = true;", "this.parts.b = true;"],
    conditions: ["Object.keys(this.parts).length >= 2", "this.parts.a", "true"],
  },
  {
    writes: ["if (m.ok) this.list = 'a'.split(',');", "if (m.ok) this.list = ['a'];"],
    conditions: ["this.list.length >= 2"],
  },
  {
    writes: [TODO, `{ ${TODO} const todo = this.todos.get(m.id); if (todo && m.ok) todo.left = []; }`],
    conditions: ["(this.todos.get(m.id)?.left.length ?? 0) >= 2"],
  },
  {
    writes: ["if (m.ok) this.debt++;", "if (m.ok) this.ready.add('a');"],
    conditions: ["(this.ready.has('a') ? this.debt : 0) >= 0", "this.debt >= 0"],
  },
  {
    writes: ["", "!had || "].map((or) => `{ ${ROW} if (${or}m.n > (row.get('p') ?? 0)) row.set('p', m.n); }`),
    conditions: ["this.rows.get(m.id)?.has('p')"],
  },
  {
    writes: [
      "this.peak.merge(m.n);",
      "this.peak.merge(this.peak.value + 1);",
      "this.peak.merge(this.ready.size); this.ready.add(m.id);",
    ],
    conditions: ["this.peak.value >= 2"],
  },
  {
    writes: ["this.shares.add(from.id, m.n);", "this.shares.add(from.id, this.shares.of(from.id) + 1);"],
    conditions: ["this.shares.value >= 3"],
  },
  {
    writes: [
      "this.tally.add(m.id, from.id);",
      "if (m.ok) this.over.add(m.id); if (!this.over.has(m.id)) this.tally.add(m.id, from.id);",
    ],
    conditions: ["this.tally.has(m.id)", "this.tally.reached(m.id, 2)"],
  },
];
