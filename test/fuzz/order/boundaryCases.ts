/**
 * Components at the boundary of what the analysis accepts, each of which kills a mutant of the analysis that no other
 * test detects (`npm run test:mutation`). The accepted ones also run in different orders.
 */
import type { GeneratedComponent } from "./components.ts";

export interface BoundaryCase extends GeneratedComponent {
  /** The expected blockers and parked handlers. */
  readonly expected: readonly string[];
}

const FIRST_OF_EACH = "if (this.seen.has(from.id)) return; this.seen.add(from.id);";

export const BOUNDARY_CASES: readonly BoundaryCase[] = [
  {
    bodies: [`${FIRST_OF_EACH} if (!this.seen.has(from.id) && this.seen.size >= 2 && !this.flag) this.flag = true;`],
    forwarded: [true],
    expected: ["not-monotone in h0: this.seen.has(from.id) / this.flag = true"],
  },
  {
    bodies: [
      "this.seen.add(from.id);",
      `${FIRST_OF_EACH} if (!this.flag) { this.flag = true; this.only.take({ id: 'x' }); }`,
    ],
    forwarded: [true, true],
    expected: [
      "not-monotone in h1: this.seen.has(from.id) / this.flag = true",
      "not-monotone in h1: this.seen.has(from.id) / this.only.take({ id: 'x' })",
    ],
  },
  {
    bodies: [`${FIRST_OF_EACH} if (m.ok && !this.flag) { this.flag = true; this.only.take({ id: 'x' }); }`],
    forwarded: [true],
    expected: [
      "not-monotone in h0: this.seen.has(from.id) / this.flag = true",
      "not-monotone in h0: this.seen.has(from.id) / this.only.take({ id: 'x' })",
    ],
  },
  {
    bodies: [
      "{ const e = this.entries.get(m.id) ?? { votes: new Set<string>(), open: true, n: 0, st: 'a' as const }; this.entries.set(m.id, e); e.votes.add(from.id); } if (this.count === 2 && this.entries.get(m.id)?.open) { { const z = this.entries.get(m.id); if (z) z.open = false; } this.only.take({ id: m.id }); }",
    ],
    forwarded: [true],
    expected: [],
  },
  {
    bodies: ["this.votes.get(m.id)?.add(from.id);", "this.votes.delete(m.id);"],
    forwarded: [false, false],
    expected: [
      "not-of-key in h0: this.votes.get(m.id)?.add(from.id) / this.votes.get(m.id)",
      "deletes in h1: this.votes.delete(m.id) / this.votes.get(m.id)?.add(from.id)",
    ],
  },
  {
    bodies: ["this.ready.add(m.client); if (this.ready.has(m.id)) this.over.add(m.id);"],
    forwarded: [false],
    expected: ["edge-triggered in h0: this.ready.has(m.id) / this.ready.add(m.client)"],
  },
  {
    bodies: ["if (m.id > this.text) this.text = m.id; if (m.id > this.text) this.text = m.id;"],
    forwarded: [false],
    expected: [
      "not-a-join in h0: this.text = m.id / this.text = m.id",
      "not-a-join in h0: this.text = m.id / this.text = m.id",
    ],
  },
  {
    bodies: ["this.off = false; if (this.off) this.only.take({ id: 'x' });", "this.off = false;"],
    forwarded: [false, true],
    expected: ["not-monotone in h0: this.off / this.only.take({ id: 'x' })"],
  },
  {
    bodies: ["if (this.ready.has(m.id)) this.over.add(m.id); if (!this.over.has(m.id)) this.ready.add(m.id);"],
    forwarded: [false],
    expected: [
      "edge-triggered in h0: this.ready.has(m.id) / this.ready.add(m.id)",
      "not-monotone in h0: !this.over.has(m.id) / this.ready.add(m.id)",
    ],
  },
  {
    bodies: [
      "this.flags.set(m.id, true); if (this.off) { if (this.flags.get(m.id) !== true) { this.off = false; this.only.take({ id: 'x' }); } }",
    ],
    forwarded: [false],
    expected: [
      "not-monotone in h0: this.flags.get(m.id) !== true / this.off = false",
      "not-monotone in h0: this.flags.get(m.id) !== true / this.only.take({ id: 'x' })",
    ],
  },
  {
    bodies: [
      "this.flag = true; if (!(this.flag === true) || !(this.state !== 'gone')) return; this.only.take({ id: m.id }); this.state = 'gone';",
    ],
    forwarded: [false],
    expected: ["not-of-key in h0: this.only.take({ id: m.id }) / this.state = 'gone'"],
  },
  {
    bodies: [
      "if ((this.ready.has(m.id) ? true : this.over.has(m.id)) && !this.over.has('all')) { this.over.add('all'); this.only.take({ id: 'x' }); }",
    ],
    forwarded: [false],
    expected: [
      "edge-triggered in h0: (this.ready.has(m.id) ? true : this.over.has(m.id)) && !this.over.has('all') / this.over.add('all')",
      "edge-triggered in h0: (this.ready.has(m.id) ? true : this.over.has(m.id)) && !this.over.has('all') / this.over.add('all')",
    ],
  },
  {
    bodies: [
      "if (!(m.client in this.rec)) { if (this.rec[m.id] !== undefined && m.id in this.rec) { this.rec[m.client] = true; this.only.take({ id: 'x' }); } }",
    ],
    forwarded: [true],
    expected: [
      "not-of-key in h0: this.rec[m.client] = true / this.rec[m.id] !== undefined && m.id in this.rec",
      "not-of-key in h0: this.only.take({ id: 'x' }) / this.rec[m.id] !== undefined && m.id in this.rec",
    ],
  },
  {
    bodies: [
      "if (!(this.ballots.has(m.id)) || !(!this.names.has(m.id))) return; this.only.take({ id: String(this.names.get(m.id)) }); this.names.set(m.id, 'x');",
    ],
    forwarded: [false],
    expected: ["state-in-output in h0: this.only.take({ id: String(this.names.get(m.id)) }) / this.names.get(m.id)"],
  },
  {
    bodies: [
      "this.count++;",
      "this.count += 2; if (!(this.count === 2) || !(!this.done.has(m.id))) return; this.only.take({ id: m.id }); this.done.add(m.id);",
    ],
    forwarded: [false, false],
    expected: [
      "not-monotone in h1: !(this.count === 2) || !(!this.done.has(m.id)) / this.only.take({ id: m.id })",
      "not-monotone in h1: !(this.count === 2) || !(!this.done.has(m.id)) / this.done.add(m.id)",
    ],
  },
  {
    bodies: [
      "this.count += 1; if (!this.over.has('all')) { if ((this.flags.get(m.id) ?? true) && this.count >= 2) { this.over.add('all'); this.only.take({ id: 'x' }); } }",
    ],
    forwarded: [false],
    expected: [
      "not-of-key in h0: this.over.add('all') / this.count += 1",
      "not-of-key in h0: this.only.take({ id: 'x' }) / this.count += 1",
    ],
  },
  {
    bodies: [
      "if (this.ready.has(m.id)) this.over.add(m.id); if (m.ok) this.ready.add(m.id);",
      "this.ready.add(m.id); if (this.ready.has(m.id)) this.over.add(m.id);",
    ],
    forwarded: [false, true],
    expected: [
      "edge-triggered in h0: this.ready.has(m.id) / this.ready.add(m.id)",
      "edge-triggered in h1: this.ready.has(m.id) / this.ready.add(m.id)",
    ],
  },
  {
    bodies: [
      "this.ready.add(m.ok ? m.id : m.client); if (!this.flags.has(m.id)) { if (Boolean(this.ready.has(m.id))) { this.flags.set(m.id, true); this.only.take({ id: 'x' }); } }",
    ],
    forwarded: [false],
    expected: [
      "edge-triggered in h0: Boolean(this.ready.has(m.id)) / this.ready.add(m.ok ? m.id : m.client)",
      "edge-triggered in h0: Boolean(this.ready.has(m.id)) / this.ready.add(m.ok ? m.id : m.client)",
    ],
  },
  {
    bodies: [
      "this.ready.add(m.id);",
      "this.ready.delete(m.id); if (!(this.ready.size === 0) || !(!this.over.has(m.id))) return; this.only.take({ id: 'x' }); this.over.add(m.id);",
    ],
    forwarded: [true, false],
    expected: [
      "deletes in h1: this.ready.delete(m.id) / this.ready.add(m.id)",
      "not-monotone in h1: !(this.ready.size === 0) || !(!this.over.has(m.id)) / this.only.take({ id: 'x' })",
      "not-monotone in h1: !(this.ready.size === 0) || !(!this.over.has(m.id)) / this.over.add(m.id)",
    ],
  },
  {
    bodies: [
      "if (m.n > 1) this.flag = true; if (!(this.flag === false) || !(!this.ready.has(m.id))) return; this.only.take({ id: String(this.names.get(m.id)) }); this.ready.add(m.id);",
    ],
    forwarded: [false],
    expected: [
      "not-monotone in h0: !(this.flag === false) || !(!this.ready.has(m.id)) / this.only.take({ id: String(this.names.get(m.id)) })",
    ],
  },
  {
    bodies: [
      "if (m.n > this.pair[0]) this.pair = [m.n, m.id]; if (this.opt === undefined) { if (this.pair[0] >= 2 && this.pair[0] >= 2) { this.opt = 1; this.only.take({ id: m.id }); } }",
    ],
    forwarded: [false],
    expected: [
      "not-a-join in h0: this.pair = [m.n, m.id]",
      "not-monotone in h0: this.opt === undefined / this.opt = 1",
      "not-monotone in h0: this.opt === undefined / this.only.take({ id: m.id })",
    ],
  },
  {
    bodies: [
      "if (this.state !== 'gone') this.state = 'gone'; if (this.state !== 'busy' && this.state === 'idle' && this.state !== 'busy') { this.state = 'busy'; this.only.take({ id: 'x' }); }",
    ],
    forwarded: [true],
    expected: [
      "not-monotone in h0: this.state !== 'gone' / this.state = 'gone'",
      "not-monotone in h0: this.state !== 'busy' && this.state === 'idle' && this.state !== 'busy' / this.state = 'busy'",
      "not-monotone in h0: this.state !== 'busy' && this.state === 'idle' && this.state !== 'busy' / this.only.take({ id: 'x' })",
      "not-a-join in h0: this.state = 'busy' / this.state = 'gone'",
    ],
  },
  {
    bodies: [
      "if (this.ready.has(m.id)) this.over.add(m.id);",
      "if (this.ready.size === this.over.size && !this.seen.has(from.id)) { this.seen.add(from.id); this.only.take({ id: 'x' }); }",
    ],
    forwarded: [true, false],
    expected: [
      "not-monotone in h1: this.ready.size === this.over.size && !this.seen.has(from.id) / this.seen.add(from.id)",
      "not-monotone in h1: this.ready.size === this.over.size && !this.seen.has(from.id) / this.only.take({ id: 'x' })",
    ],
  },
  {
    bodies: [
      "this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + 1); if (this.counts.get(m.id)! >= 2) this.only.take({ id: 'x' });",
      "this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + m.n);",
    ],
    forwarded: [false, true],
    expected: [
      "not-monotone in h0: this.counts.get(m.id)! >= 2 / this.only.take({ id: 'x' })",
      "counts in h1: this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + m.n)",
    ],
  },
  {
    bodies: [
      "{ const e = this.entries.get(m.id) ?? { votes: new Set<string>(), open: false, n: 0, st: 'a' as const }; this.entries.set(m.id, e); } { const e = this.entries.get(m.id); if (e) e.st = 'b'; }",
    ],
    forwarded: [true],
    expected: [],
  },
  {
    bodies: [
      "if (!this.flags.has(m.id)) this.flags.set(m.id, false); if (this.flags.get(m.id) === undefined) { if ((this.ready.has(m.id) || !this.over.has(m.id))) { this.flags.set(m.id, true); this.only.take({ id: m.id }); } }",
    ],
    forwarded: [true],
    expected: [
      "not-a-join in h0: this.flags.set(m.id, true) / this.flags.set(m.id, false)",
      "not-a-join in h0: this.flags.set(m.id, true) / this.flags.set(m.id, false)",
    ],
  },
  {
    bodies: [
      "this.names.set(m.id, 'x'); if (!(this.names.has(m.id) && (this.flags.get(m.id) ?? false)) || !(this.names.get(m.id) === undefined)) return; this.only.take({ id: String(this.names.get(m.id)) }); this.names.set(m.id, 'x');",
    ],
    forwarded: [true],
    expected: [
      "edge-triggered in h0: !(this.names.has(m.id) && (this.flags.get(m.id) ?? false)) || !(this.names.get(m.id) === undefined) / this.names.set(m.id, 'x')",
      "edge-triggered in h0: !(this.names.has(m.id) && (this.flags.get(m.id) ?? false)) || !(this.names.get(m.id) === undefined) / this.names.set(m.id, 'x')",
      "not-a-join in h0: this.names.set(m.id, 'x') / this.names.set(m.id, 'x')",
    ],
  },
  {
    bodies: [
      "if (this.entries.get(m.id)?.st === 'a') { if (this.high > m.n && this.entries.get(m.id)?.st === 'a') { { const z = this.entries.get(m.id); if (z) z.st = 'b'; } this.only.take({ id: String(this.entries.get(m.id)?.n) }); } }",
    ],
    forwarded: [false],
    expected: [
      "not-monotone in h0: this.entries.get(m.id)?.st === 'a' / z.st = 'b'",
      "state-in-output in h0: this.only.take({ id: String(this.entries.get(m.id)?.n) }) / this.entries.get(m.id)",
    ],
  },
  {
    bodies: [
      "if (this.entries.get(m.id)?.open) { if (this.peak.value >= 2 && this.peak.value >= 2) { { const z = this.entries.get(m.id); if (z) z.open = false; } this.only.take({ id: 'x' }); } }",
      "this.peak.merge(m.n);",
    ],
    forwarded: [false, false],
    expected: [
      "not-of-key in h0: z.open = false / this.peak.value >= 2 && this.peak.value >= 2",
      "not-of-key in h0: this.only.take({ id: 'x' }) / this.peak.value >= 2 && this.peak.value >= 2",
    ],
  },
  {
    bodies: [
      "{ const e = this.entries.get(m.id); if (e?.open) e.votes.add(from.id); } { const e = this.entries.get(m.id); if (e) e.votes.add(from.id); } if (this.entries.get(m.id)?.open === false && this.entries.get(m.id)?.open) { { const z = this.entries.get(m.id); if (z) z.open = false; } this.only.take({ id: m.id }); }",
    ],
    forwarded: [false],
    expected: [
      "not-monotone in h0: e?.open / e.votes.add(from.id)",
      "not-of-key in h0: e.votes.add(from.id) / e",
      "edge-triggered in h0: this.entries.get(m.id)?.open === false && this.entries.get(m.id)?.open / z.open = false",
      "edge-triggered in h0: this.entries.get(m.id)?.open === false && this.entries.get(m.id)?.open / z.open = false",
    ],
  },
  {
    bodies: [
      "{ const o = this.nested.get(m.id) ?? new Map<string, Set<string>>(); this.nested.set(m.id, o); const i = o.get(m.client) ?? new Set<string>(); o.set(m.client, i); i.add(from.id); } if ((this.nested.get(m.id)?.get(m.client)?.size ?? 0) >= 2 && this.flags.get(m.id) !== true) { this.flags.set(m.id, true); this.only.take({ id: 'x' }); }",
    ],
    forwarded: [true],
    expected: [
      "not-of-key in h0: this.flags.set(m.id, true) / (this.nested.get(m.id)?.get(m.client)?.size ?? 0) >= 2 && this.flags.get(m.id) !== true",
      "not-of-key in h0: this.only.take({ id: 'x' }) / (this.nested.get(m.id)?.get(m.client)?.size ?? 0) >= 2 && this.flags.get(m.id) !== true",
    ],
  },
  {
    bodies: [
      "{ const e = this.entries.get(m.id); if (e) e.open = false; }",
      "{ const e = this.entries.get(m.id); if (e) e.open = false; } if (!((this.entries.get(m.id)?.votes.size ?? 0) >= 2 && this.entries.get(m.id)?.open === true) || !(this.flags.get('all') === undefined)) return; this.only.take({ id: 'x' }); this.flags.set('all', true);",
    ],
    forwarded: [false, true],
    expected: [
      "not-monotone in h1: !((this.entries.get(m.id)?.votes.size ?? 0) >= 2 && this.entries.get(m.id)?.open === true) || !(this.flags.get('all') === undefined) / this.only.take({ id: 'x' })",
      "not-monotone in h1: !((this.entries.get(m.id)?.votes.size ?? 0) >= 2 && this.entries.get(m.id)?.open === true) || !(this.flags.get('all') === undefined) / this.flags.set('all', true)",
    ],
  },
  {
    bodies: [
      "if (this.state !== 'gone') this.state = 'gone'; if (!(true) || !(this.names.get('all') === undefined)) return; this.only.take({ id: 'x' }); this.names.set('all', 'x');",
      "this.state = 'gone'; if (this.state === 'gone' && this.state === 'gone' && this.names.get(m.id) === undefined) { this.names.set(m.id, 'x'); this.only.take({ id: 'x' }); }",
    ],
    forwarded: [false, false],
    expected: [
      "not-monotone in h0: !(true) || !(this.names.get('all') === undefined) / this.only.take({ id: 'x' })",
      "not-monotone in h0: !(true) || !(this.names.get('all') === undefined) / this.names.set('all', 'x')",
      "not-of-key in h1: this.names.set(m.id, 'x') / this.state === 'gone' && this.state === 'gone' && this.names.get(m.id) === undefined",
      "not-of-key in h1: this.only.take({ id: 'x' }) / this.state === 'gone' && this.state === 'gone' && this.names.get(m.id) === undefined",
    ],
  },
  {
    bodies: [
      "if (!this.entries.has(m.id)) this.entries.set(m.id, { votes: new Set([m.id]), open: true, n: 0, st: 'a' }); if (this.state === 'idle') this.state = 'busy'; if (this.off) { if (this.entries.get(m.id)?.open !== false && this.entries.get(m.id)?.open) { this.off = false; this.only.take({ id: m.id }); } }",
      "{ const e = this.entries.get(m.id); if (e) e.st = 'b'; }",
    ],
    forwarded: [true, false],
    expected: [
      "not-monotone in h0: this.state === 'idle' / this.state = 'busy'",
      "not-monotone in h0: this.entries.get(m.id)?.open !== false && this.entries.get(m.id)?.open / this.off = false",
      "not-monotone in h0: this.entries.get(m.id)?.open !== false && this.entries.get(m.id)?.open / this.only.take({ id: m.id })",
      "h1 waits",
    ],
  },
];
