/** Maxima of what may be missing, or null, and of several parts that have to be there together. */
import { testEach } from "./component.ts";

const M = `m: { id: string; s: string; n: number; k: number; also?: number; maybe: number | null; both?: number | string; more?: { n: number } }, from: Ref<Other>`;
const HIGH = "private high = 0;";
const MOST = "private most: number | undefined;";
const LAST = "private last: string | null = null;";
const ENTRY =
  "let e = this.es.get(m.id); if (e === undefined) { e = { last: null }; this.es.set(m.id, e); } const { last } = e;";
const ENTRIES = "private readonly es = new Map<string, { last: string | null }>();";

describe("a maximum of numbers that may be null", () => {
  testEach({
    "but for null": {
      body: `${HIGH} @On() h(${M}) { if (m.maybe != null && m.maybe > this.high) this.high = m.maybe; }`,
    },
    "but for undefined, which they are not": {
      body: `${HIGH} @On() h(${M}) { if (m.maybe !== undefined && m.maybe! > this.high) this.high = m.maybe!; }`,
      expected: ["not-a-join in h: this.high = m.maybe!"],
    },
    "which is an object": {
      body: `${HIGH} @On() h(${M}) { if (typeof m.maybe === "object" && m.maybe! > this.high) this.high = m.maybe!; }`,
      expected: ["not-a-join in h: this.high = m.maybe!"],
    },
    "and have a default": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.maybe ?? 0); }`,
    },
    "and have a default for undefined": {
      body: `${HIGH} @On() h(${M}) { const { maybe = 0 } = m; if (maybe! > this.high) this.high = maybe!; }`,
      expected: ["not-a-join in h: this.high = maybe!"],
    },
    "and take the place of a default": {
      body: `${HIGH} @On() h(${M}) { const all = { maybe: 0, ...m }; if (all.maybe! > this.high) this.high = all.maybe!; }`,
      expected: ["not-a-join in h: this.high = all.maybe!"],
    },
  });
});

describe("a maximum of what may be missing", () => {
  testEach({
    "and has a default where it gets its name": {
      body: `${HIGH} @On() h(${M}) { const { also = 0 } = m; if (also > this.high) this.high = also; }`,
    },
    "and has two defaults": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.also ?? m.maybe ?? 0); }`,
    },
    "and has a default that may be missing": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.also ?? m.maybe!); }`,
      expected: ["state-in-output in h: this.high = Math.max(this.high, m.also ?? m.maybe!) / this.high"],
    },
    "with what it is a part of, and has a default": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.more?.n ?? 0); }`,
    },
    "and has a default after one was added": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, (m.also! + 1) ?? 0); }`,
      expected: ["state-in-output in h: this.high = Math.max(this.high, (m.also! + 1) ?? 0) / this.high"],
    },
    "or a text, and has a default": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, (m.both as number) ?? 0); }`,
      expected: ["state-in-output in h: this.high = Math.max(this.high, (m.both as number) ?? 0) / this.high"],
    },
    "or something else": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.more ? m.n : m.also!); }`,
      expected: ["state-in-output in h: this.high = Math.max(this.high, m.more ? m.n : m.also!) / this.high"],
    },
    "and only decides which of two it is": {
      body: `${HIGH} @On() h(${M}) { this.high = Math.max(this.high, m.both ? m.n : m.k); }`,
    },
  });
});

// Null is below "7", and neither below nor above "a".
describe("a maximum that begins with null", () => {
  testEach({
    "and takes anything then": {
      body: `${LAST} @On() h(${M}) { if (this.last == null || m.s > this.last) this.last = m.s; }`,
    },
    "and takes anything where it is undefined": {
      body: `${LAST} @On() h(${M}) { if (this.last === undefined || m.s > this.last!) this.last = m.s; }`,
      expected: ["not-a-join in h: this.last = m.s"],
    },
    "and gets to one of two levels": {
      body: `private level: number | null = null; @On() low(${M}) { if ((this.level ?? 0) < 3) this.level = 3; } @On() high(${M}) { if ((this.level ?? 0) < 5) this.level = 5; }`,
    },
    "in an entry": {
      body: `${ENTRIES} @On() h(${M}) { ${ENTRY} if (last == null || m.s > last) e.last = m.s; }`,
    },
    "in an entry, and takes anything where it is undefined": {
      body: `${ENTRIES} @On() h(${M}) { ${ENTRY} if (last === undefined || m.s > last!) e.last = m.s; }`,
      expected: ["not-a-join in h: e.last = m.s"],
    },
    "as an entry that is there": {
      body: `private readonly lasts = new Map<string, string | null>([["x", null]]); @On() h(${M}) { const last = this.lasts.get(m.id); if (last === undefined || m.s > last!) this.lasts.set(m.id, m.s); }`,
      expected: ["not-a-join in h: this.lasts.set(m.id, m.s)"],
    },
  });
});

describe("a maximum that begins with nothing", () => {
  testEach({
    "which counts as zero": {
      body: `${MOST} @On() h(${M}) { this.most = Math.max(this.most ?? 0, m.n); }`,
    },
    "and of which nothing comes": {
      body: `${MOST} @On() h(${M}) { this.most = Math.max(this.most ?? 0); }`,
      expected: ["state-in-output in h: this.most = Math.max(this.most ?? 0) / this.most"],
    },
  });
});

describe("a maximum of several parts", () => {
  testEach({
    "one of which begins with two things": {
      body: `private readonly rows = new Map<string, { a: number; b: number }>(); @On() h(${M}) { const r = this.rows.get(m.id); if (m.n > (r?.a ?? 0) || (m.n === (r?.a ?? 5) && m.k > (r?.b ?? 0))) this.rows.set(m.id, { a: m.n, b: m.k }); }`,
      expected: ["not-a-join in h: this.rows.set(m.id, { a: m.n, b: m.k })"],
    },
    "one of which may be missing alone": {
      body: `private readonly rows = new Map<string, { a: number; b?: number }>(); @On() h(${M}) { const r = this.rows.get(m.id); if (r === undefined || m.n > r.a || (m.n === r.a && m.k > r.b!)) this.rows.set(m.id, { a: m.n, b: m.k }); }`,
      expected: ["not-a-join in h: this.rows.set(m.id, { a: m.n, b: m.k })"],
    },
    "the last of which is of another entry each time": {
      body: `${HIGH} private text = ""; private readonly highs = new Map<string, number>(); @On() h(${M}) { if (m.n > this.high || (m.n === this.high && (m.s > this.text || (m.s === this.text && m.k > this.highs.get(m.id)!)))) { this.high = m.n; this.text = m.s; this.highs.set(m.id, m.k); } }`,
      expected: [
        "not-a-join in h: this.high = m.n",
        "not-a-join in h: this.text = m.s",
        "not-a-join in h: this.highs.set(m.id, m.k)",
      ],
    },
  });
});
