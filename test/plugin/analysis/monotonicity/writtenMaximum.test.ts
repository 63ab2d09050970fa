import { testEach } from "./support/component.ts";

const M = `m: { id: string; s: string; n: number; k: number; also?: number; maybe: number | null; both?: number | string; more?: { n: number } }, from: Ref<Other>`;
const HIGH = "private high = 0;";
const MOST = "private most: number | undefined;";
const LAST = "private last: string | null = null;";
const ENTRY =
  "let e = this.es.get(m.id); if (e === undefined) { e = { last: null }; this.es.set(m.id, e); } const { last } = e;";
const ENTRIES = "private readonly es = new Map<string, { last: string | null }>();";

describe("a maximum of nullable numbers", () => {
  testEach({
    "guarded against null": {
      body: `${HIGH} @On() h(${M}) { if (m.maybe != null && m.maybe > this.high) this.high = m.maybe; }`,
    },
    "guarded only against undefined": {
      body: `${HIGH} @On() h(${M}) { if (m.maybe !== undefined && m.maybe! > this.high) this.high = m.maybe!; }`,
      expected: ["not-a-join in h: this.high = m.maybe!"],
    },
    "guarded by a type test that admits null": {
      body: `${HIGH} @On() h(${M}) { if (typeof m.maybe === "object" && m.maybe! > this.high) this.high = m.maybe!; }`,
      expected: ["not-a-join in h: this.high = m.maybe!"],
    },
    "with a default": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.maybe ?? 0); }`,
    },
    "with a default for undefined only": {
      body: `${HIGH} @On() h(${M}) { const { maybe = 0 } = m; if (maybe! > this.high) this.high = maybe!; }`,
      expected: ["not-a-join in h: this.high = maybe!"],
    },
    "that override a default": {
      body: `${HIGH} @On() h(${M}) { const all = { maybe: 0, ...m }; if (all.maybe! > this.high) this.high = all.maybe!; }`,
      expected: ["not-a-join in h: this.high = all.maybe!"],
    },
  });
});

describe("a maximum of optional values", () => {
  testEach({
    "with a default in its declaration": {
      body: `${HIGH} @On() h(${M}) { const { also = 0 } = m; if (also > this.high) this.high = also; }`,
    },
    "with two defaults": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.also ?? m.maybe ?? 0); }`,
    },
    "with a default that may be missing": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.also ?? m.maybe!); }`,
      expected: ["state-in-output in h: this.high = Math.max(this.high, m.also ?? m.maybe!) / this.high"],
    },
    "in an optional object, with a default": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.more?.n ?? 0); }`,
    },
    "with a default applied after an addition": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, (m.also! + 1) ?? 0); }`,
      expected: ["state-in-output in h: this.high = Math.max(this.high, (m.also! + 1) ?? 0) / this.high"],
    },
    "or a string, with a default": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, (m.both as number) ?? 0); }`,
      expected: ["state-in-output in h: this.high = Math.max(this.high, (m.both as number) ?? 0) / this.high"],
    },
    "or another value": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.more ? m.n : m.also!); }`,
      expected: ["state-in-output in h: this.high = Math.max(this.high, m.more ? m.n : m.also!) / this.high"],
    },
    "used only to choose between two values": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.both ? m.n : m.k); }`,
    },
  });
});

// Null is below "7" and incomparable with "a".
describe("a maximum that starts as null", () => {
  testEach({
    "and accepts any first value": {
      body: `${LAST} @On() h(${M}) { if (this.last == null || m.s > this.last) this.last = m.s; }`,
    },
    "and accepts any value while undefined": {
      body: `${LAST} @On() h(${M}) { if (this.last === undefined || m.s > this.last!) this.last = m.s; }`,
      expected: ["not-a-join in h: this.last = m.s"],
    },
    "and reaches one of two levels": {
      body: `private level: number | null = null; @On() low(${M}) { if ((this.level ?? 0) < 3) this.level = 3; } @On() high(${M}) { if ((this.level ?? 0) < 5) this.level = 5; }`,
    },
    "in an entry": {
      body: `${ENTRIES} @On() h(${M}) { ${ENTRY} if (last == null || m.s > last) e.last = m.s; }`,
    },
    "in an entry, accepting any value while undefined": {
      body: `${ENTRIES} @On() h(${M}) { ${ENTRY} if (last === undefined || m.s > last!) e.last = m.s; }`,
      expected: ["not-a-join in h: e.last = m.s"],
    },
    "as a present entry": {
      body: `private readonly lasts = new Map<string, string | null>([["x", null]]); @On() h(${M}) { const last = this.lasts.get(m.id); if (last === undefined || m.s > last!) this.lasts.set(m.id, m.s); }`,
      expected: ["not-a-join in h: this.lasts.set(m.id, m.s)"],
    },
  });
});

describe("a maximum that starts as undefined", () => {
  testEach({
    "with a default of zero": {
      body: `${MOST} @On() h(${M}) { this.most = Math.max(this.most ?? 0, m.n); }`,
    },
    "and never accepts a value": {
      body: `${MOST} @On() h(${M}) { this.most = Math.max(this.most ?? 0); }`,
      expected: ["state-in-output in h: this.most = Math.max(this.most ?? 0) / this.most"],
    },
  });
});

describe("a lexicographic maximum", () => {
  testEach({
    "with two defaults for one component": {
      body: `private readonly rows = new Map<string, { a: number; b: number }>(); @On() h(${M}) { const r = this.rows.get(m.id); if (m.n > (r?.a ?? 0) || (m.n === (r?.a ?? 5) && m.k > (r?.b ?? 0))) this.rows.set(m.id, { a: m.n, b: m.k }); }`,
      expected: ["not-a-join in h: this.rows.set(m.id, { a: m.n, b: m.k })"],
    },
    "with one independently optional component": {
      body: `private readonly rows = new Map<string, { a: number; b?: number }>(); @On() h(${M}) { const r = this.rows.get(m.id); if (r === undefined || m.n > r.a || (m.n === r.a && m.k > r.b!)) this.rows.set(m.id, { a: m.n, b: m.k }); }`,
      expected: ["not-a-join in h: this.rows.set(m.id, { a: m.n, b: m.k })"],
    },
    "whose last component belongs to a varying entry": {
      body: `${HIGH} private text = ""; private readonly highs = new Map<string, number>(); @On() h(${M}) { if (m.n > this.high || (m.n === this.high && (m.s > this.text || (m.s === this.text && m.k > this.highs.get(m.id)!)))) { this.high = m.n; this.text = m.s; this.highs.set(m.id, m.k); } }`,
      expected: [
        "not-a-join in h: this.high = m.n",
        "not-a-join in h: this.text = m.s",
        "not-a-join in h: this.highs.set(m.id, m.k)",
      ],
    },
  });
});
