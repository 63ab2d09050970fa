import { viewComponent } from "../../../../plugin/analysis/monotonicity/component.ts";
import { findConflicts, type ClassifiedWrite } from "../../../../plugin/analysis/monotonicity/joins.ts";
import { nameTerm } from "../../../../plugin/analysis/monotonicity/terms/normaliseTerms.ts";
import { textAt } from "../../../support/protocolInMemory.ts";
import { componentsOf, type Component } from "./support/component.ts";

const STATE = `
  private readonly a = new Set<string>(); private readonly votes = new Map<string, Set<string>>(); private readonly limit = 7;
  private readonly highs = new Map<string, number>(); private readonly flags = new Map<string, boolean>(); private readonly names = new Map<string, string>();
  private high = 0; private text = ""; private busy = false; private any: string | number = 0; private log: string[] = [];
  private pair: readonly [number, string] = [0, ""]; private ballot = { n: 0, id: "" };
  private readonly ballots = new Map<string, { n: number; id: string }>();
  private readonly parts = new Map<string, { n: number; votes: Set<string> }>();
  private readonly rows = new Map<string, { a: number; b: number }>(); private best: { n: number; id?: string } = { n: 0 }; private last: string | undefined;
  @On() other(m: { id: string }) { this.a.add(m.id); const part = this.parts.get(m.id); if (part) part.votes.add(m.id); }`;

const PAYLOAD = `m: { id: string; n: number; ok: boolean; maybe?: number; also?: number; both: number | string; s: string; k: number }`;

function writesOf({ role }: Component): readonly ClassifiedWrite[] {
  return viewComponent(role, [], {}).writes.filter(({ handler }) => handler.handler.name === "h");
}

const plain = (name: string): string => name.replaceAll(/payload\["(\w+)"\]/g, "m.$1").replaceAll(/this\.\w+:/g, "");

/** Describes a write's classification and its remaining guards. */
function printWrite({ update, guards }: ClassifiedWrite): string {
  const about = (): string => {
    switch (update.kind) {
      case "create":
      case "value":
        return ` ${plain(nameTerm(update.value, []))}`;
      case "max":
        return ` ${update.of}`;
      case "count":
        return ` by ${String(update.by)} from ${update.from || "the start"}`;
      case "blocker":
        return update.blocker.kind === "not-a-join" ? `: ${update.blocker.why}` : `: ${update.blocker.kind}`;
      default:
        return "";
    }
  };
  return [`${update.kind}${plain(about())}`, ...guards.map(({ name }) => plain(name))].join(" if ");
}

const WRITES: readonly (readonly [string, ...(readonly string[])])[] = [
  // Maxima through `Math.max`.
  ["this.high = Math.max(this.high, m.n);", "max high"],
  ["this.high = Math.max(1, m.n, this.high);", "max high"],
  ["this.highs.set(m.id, Math.max(m.n, this.highs.get(m.id) ?? 0));", "max highs*,0"],
  ["this.highs.set(m.id, Math.max(m.n, this.highs.get(m.id) ?? -Infinity));", "max highs*,or the first"],
  ["this.high = Math.max(m.n, 1);", "blocker: overwrites"],
  ["this.high = Math.min(this.high, m.n);", "blocker: state-in-output"],
  ["this.high = Math.max(this.high, this.a.size);", "blocker: state-in-output"],
  ["this.high = Math.max(this.high, m.n, this.a.size);", "blocker: state-in-output"],
  ["this.high = Math.max(this.high, m.n / m.n, 1);", "blocker: state-in-output"],
  ["this.highs.set(m.id, Math.max(m.n, this.highs.get(m.id)!));", "max highs*"],
  [
    "this.highs.set(m.id, Math.max(m.n, this.highs.get(m.id) ?? 0, this.highs.get(m.id) ?? -Infinity));",
    "blocker: state-in-output",
  ],
  ["this.high = Math.max(this.high, m.maybe ?? (m.both as number));", "blocker: state-in-output"],
  ["this.last = Math.max(this.last as never, m.n) as never;", "blocker: state-in-output"],
  // Maxima through a comparison.
  ["if (m.n > this.high) this.high = m.n;", "max high"],
  ["if (!(this.high >= m.n)) this.high = m.n;", "max high"],
  ["if (m.n >= this.high) this.high = m.n;", "max high"],
  ["if (m.ok && m.n > this.high && this.a.has(m.id)) this.high = m.n;", "max high if m.ok if has of a[m.id]"],
  ["this.high = m.n > this.high ? m.n : this.high;", "max high"],
  ["this.high = this.high > m.n ? this.high : m.n;", "max high"],
  ["if (m.n < this.high) this.high = m.n;", "blocker: overwrites if value of high>m.n"],
  ["if (m.n !== this.high) this.high = m.n;", "blocker: overwrites if value of high!==m.n"],
  ["if (m.n > this.high) this.high = m.n + 1;", "blocker: overwrites if value of high<m.n"],
  ["if (m.n > this.high || m.ok) this.high = m.n;", "blocker: overwrites if or(m.ok,value of high<m.n)"],
  ["if (m.n / m.n > this.high) this.high = m.n / m.n;", "blocker: overwrites if value of high</(m.n,m.n)"],
  [
    "if (m.n > this.high) { this.high = m.n; this.text = m.id; }",
    "max high",
    "blocker: overwrites if value of high<m.n",
  ],
  // Values that may be missing or incomparable have no maximum.
  ["if (m.maybe! > this.high) this.high = m.maybe!;", "blocker: overwrites if value of high<m.maybe"],
  ["if (m.maybe !== undefined && m.maybe > this.high) this.high = m.maybe;", "max high if m.maybe!==undefined"],
  [
    "if (m.maybe === undefined || m.maybe <= this.high) return; this.high = m.maybe;",
    "max high if m.maybe!==undefined",
  ],
  ["if (m.maybe && m.maybe > this.high) this.high = m.maybe;", "max high if m.maybe"],
  [
    'if (typeof m.maybe === "number" && m.maybe > this.high) this.high = m.maybe;',
    'max high if typeof(m.maybe)==="number"',
  ],
  ["if (m.ok && m.maybe! > this.high) this.high = m.maybe!;", "blocker: overwrites if m.ok if value of high<m.maybe"],
  [
    "if (m.maybe !== 3 && m.maybe! > this.high) this.high = m.maybe!;",
    "blocker: overwrites if m.maybe!==3 if value of high<m.maybe",
  ],
  ["if (m.maybe != null && m.maybe > this.high) this.high = m.maybe;", "max high if m.maybe~!==undefined"],
  ["this.high = Math.max(this.high, m.maybe ?? 0);", "max high"],
  ["if (m.maybe === 3 && m.maybe > this.high) this.high = m.maybe;", "max high if m.maybe===3"],
  ...[
    ["m.maybe === m.also", "m.maybe===m.also"],
    ["m.maybe === undefined", "m.maybe===undefined"],
    ['typeof m.maybe === "undefined"', 'typeof(m.maybe)==="undefined"'],
    ["typeof m.maybe === m.s", "typeof(m.maybe)===m.s"],
    ['typeof m.also === "number"', 'typeof(m.also)==="number"'],
    ["String(m.maybe) === m.s", "String(m.maybe)===m.s"],
    ['String(m.maybe) === "x"', 'String(m.maybe)==="x"'],
    ["m.n === 3", "m.n===3"],
    ["m.maybe! >= undefined!", "m.maybe>=undefined"],
    ["(m.ok || m.n > 1)", "or(m.n>1,m.ok)"],
    ["this.a.has(m.id)", "has of a[m.id]"],
  ].map(
    ([condition = "", name = ""]) =>
      [
        `if (${condition} && m.maybe! > this.high) this.high = m.maybe!;`,
        `blocker: overwrites if ${name} if value of high<m.maybe`,
      ] as const,
  ),
  // The declared types decide these tests.
  ...["m.maybe !== null", "typeof m.maybe !== undefined", "m.n !== undefined"].map(
    (condition) =>
      [
        `if (${condition} && m.maybe! > this.high) this.high = m.maybe!;`,
        "blocker: overwrites if value of high<m.maybe",
      ] as const,
  ),
  ["if (m.maybe! + 1 > this.high) this.high = m.maybe! + 1;", "blocker: overwrites if value of high<+(m.maybe,1)"],
  ["if (m.n > this.any) this.any = m.n;", "blocker: overwrites if value of any<m.n"],
  ["if ((m.both as number) > this.high) this.high = m.both as number;", "blocker: overwrites if value of high<m.both"],
  // Cells that may have no value yet.
  ["if (m.n > (this.highs.get(m.id) ?? 0)) this.highs.set(m.id, m.n);", "max highs*,0"],
  ["if (m.n > (this.highs.get(m.id) ?? -Infinity)) this.highs.set(m.id, m.n);", "max highs*,-Infinity"],
  ["if (m.n > (this.highs.get(m.id) ?? this.limit)) this.highs.set(m.id, m.n);", "max highs*,this.limit"],
  [
    "if (m.n > (this.highs.get(m.id) ?? NaN)) this.highs.set(m.id, m.n);",
    "blocker: overwrites if ??(value of highs[m.id],NaN)<m.n",
  ],
  [
    "if (m.n > (this.highs.get(m.id) ?? m.n - 1)) this.highs.set(m.id, m.n);",
    "blocker: overwrites if ??(value of highs[m.id],-(m.n,1))<m.n",
  ],
  ...[
    ["undefined!", "undefined"],
    ["0 / 0", "/(0,0)"],
    ["Number.NaN", "NaN"],
    ["-NaN", "NaN"],
  ].map(
    ([start = "", name = ""]) =>
      [
        `if (!(m.n <= (this.highs.get(m.id) ?? ${start}))) this.highs.set(m.id, m.n);`,
        `blocker: overwrites if ??(value of highs[m.id],${name})~<m.n`,
      ] as const,
  ),
  [
    "if (m.n > (this.highs.get(m.id) ?? Number.MIN_SAFE_INTEGER)) this.highs.set(m.id, m.n);",
    "max highs*,-9007199254740991",
  ],
  [
    "if (m.n > (this.highs.get(m.id) ?? 0) && m.n > (this.highs.get(m.id) ?? 5)) this.highs.set(m.id, m.n);",
    "blocker: overwrites if ??(value of highs[m.id],0)<m.n if ??(value of highs[m.id],5)<m.n",
  ],
  ["if (this.last === undefined || m.s > this.last) this.last = m.s;", "max last,or the first"],
  ["if (m.s > (this.last ?? '')) this.last = m.s;", 'max last,""'],
  // Null is below some strings and incomparable with others.
  ["if (m.s > this.last!) this.last = m.s;", "blocker: overwrites if value of last<m.s"],
  [
    "const old = this.highs.get(m.id); if (old === undefined || m.n > old) this.highs.set(m.id, m.n);",
    "max highs*,or the first",
  ],
  ["const old = this.highs.get(m.id); if (old !== undefined && m.n > old) this.highs.set(m.id, m.n);", "max highs*"],
  [
    "const old = this.highs.get(m.id); this.highs.set(m.id, old !== undefined && old >= m.n ? old : m.n);",
    "max highs*,or the first",
  ],
  ["this.highs.set(m.id, m.n > this.highs.get(m.id)! ? m.n : this.highs.get(m.id)!);", "blocker: state-in-output"],
  [
    "if (this.highs.has(m.s) && m.n > (this.highs.get(m.id) ?? 0)) this.highs.set(m.id, m.n);",
    "max highs*,0 if has of highs[m.s]",
  ],
  // Ballots.
  [
    "if (m.n > this.pair[0] || (m.n === this.pair[0] && m.s > this.pair[1])) this.pair = [m.n, m.s];",
    "max pair.0,pair.1",
  ],
  [
    "if (m.s > this.pair[1] || (m.n > this.pair[0] && m.s === this.pair[1])) this.pair = [m.n, m.s];",
    "max pair.1,pair.0",
  ],
  [
    "if (m.n < this.ballot.n || (m.n === this.ballot.n && m.s <= this.ballot.id)) return; this.ballot.n = m.n; this.ballot.id = m.s;",
    "max ballot.n,ballot.id",
    "max ballot.n,ballot.id",
  ],
  [
    "const b = this.ballots.get(m.id); if (!b || m.n > b.n || (m.n === b.n && m.s > b.id)) this.ballots.set(m.id, { n: m.n, id: m.s });",
    "max ballots*.n,ballots*.id,or the first",
  ],
  [
    'const b = this.ballots.get(m.id) ?? { n: 0, id: "" }; if (m.n > b.n || (m.n === b.n && m.s > b.id)) this.ballots.set(m.id, { n: m.n, id: m.s });',
    'max ballots*.n,ballots*.id,0,""',
  ],
  [
    "if (m.n > this.ballot.n || m.s > this.ballot.id) this.ballot = { n: m.n, id: m.s };",
    'blocker: overwrites if or(value of ballot["id"]<m.s,value of ballot["n"]<m.n)',
  ],
  ["if (m.n > this.ballot.n) this.ballot = { n: m.n, id: m.s };", 'blocker: overwrites if value of ballot["n"]<m.n'],
  [
    "if (m.n > this.ballot.n || (m.n === this.ballot.n && (m.both as string) > this.ballot.id)) this.ballot = { n: m.n, id: m.both as string };",
    'blocker: overwrites if or(and(value of ballot["id"]<m.both,value of ballot["n"]===m.n),value of ballot["n"]<m.n)',
  ],
  [
    "if (m.n > this.best.n || (m.n === this.best.n && m.s > this.best.id!)) this.best = { n: m.n, id: m.s };",
    'blocker: overwrites if or(and(value of best["id"]<m.s,value of best["n"]===m.n),value of best["n"]<m.n)',
  ],
  [
    "if (m.n > this.ballot.n || (m.n === this.ballot.n && this.high < 1)) { this.ballot.n = m.n; this.high += 1; }",
    'blocker: overwrites if or(and(value of ballot["n"]===m.n,value of high<1),value of ballot["n"]<m.n)',
    'count by 1 from the start if or(and(value of ballot["n"]===m.n,value of high<1),value of ballot["n"]<m.n)',
  ],
  // The second component belongs to a different entry each time.
  [
    "if (m.n > this.high || (m.n === this.high && m.k > (this.highs.get(m.id) ?? 0))) { this.high = m.n; this.highs.set(m.id, m.k); }",
    "blocker: overwrites if or(and(??(value of highs[m.id],0)<m.k,value of high===m.n),value of high<m.n)",
    "blocker: overwrites if or(and(??(value of highs[m.id],0)<m.k,value of high===m.n),value of high<m.n)",
  ],
  // Counters.
  ["this.high += 1;", "count by 1 from the start"],
  ["this.high = 2 + this.high;", "count by 2 from the start"],
  ["this.highs.set(m.id, (this.highs.get(m.id) ?? 5) + 1);", "count by 1 from 5"],
  ["this.high += 0;", "blocker: counts"],
  ["this.high += 0.1;", "blocker: counts"],
  ["this.high -= 1;", "blocker: counts"],
  ["this.high = this.high - 1;", "blocker: counts"],
  ["this.high += m.n;", "blocker: counts"],
  ["this.text += 1;", "blocker: counts"],
  ["this.high = this.a.size + 1;", "blocker: state-in-output"],
  ["this.high = 1 - this.high;", "blocker: state-in-output"],
  // Containers.
  ["if (!this.votes.has(m.id)) this.votes.set(m.id, new Set());", 'create "a container"'],
  ["this.votes.set(m.id, this.votes.get(m.id) ?? new Set());", 'create "a container"'],
  ["this.votes.set(m.id, this.votes.get(m.id) || new Set());", 'create "a container"'],
  ["this.votes.set(m.id, new Set());", "blocker: overwrites"],
  ["this.votes.set(m.id, !this.votes.has(m.id) || m.ok ? new Set() : this.votes.get(m.id)!);", "blocker: overwrites"],
  ["if (!this.votes.has(m.s)) this.votes.set(m.id, new Set());", "blocker: overwrites if not has of votes[m.s]"],
  ["if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s]));", "blocker: first-wins"],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); this.votes.get(m.id)!.add(m.s);",
    'create "a container"',
    "element",
  ],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); else this.votes.get(m.id)!.add(m.s);",
    'create "a container"',
    "element if has of votes[m.id]",
  ],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); if (m.ok) this.votes.get(m.id)!.add(m.s);",
    "blocker: first-wins",
    "element if m.ok",
  ],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); this.votes.get(m.id)!.add(m.id);",
    "blocker: first-wins",
    "element",
  ],
  [
    "if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([m.s])); this.votes.get(m.id)!.delete(m.s);",
    "blocker: first-wins",
    "delete",
  ],
  ["this.ballots.set(m.id, { n: 1, id: m.id });", "value {n:1,id:m.id}"],
  ["if (!this.ballots.has(m.id)) this.ballots.set(m.id, { n: 1, id: m.id });", "create {n:1,id:m.id}"],
  ["this.parts.set(m.id, { n: 1, votes: new Set() });", "blocker: overwrites"],
  ["if (!this.parts.has(m.id)) this.parts.set(m.id, { n: 1, votes: new Set() });", "create {n:1,votes:set()}"],
  // Other values.
  ["this.flags.set(m.id, true);", "value true"],
  ["if (m.ok) this.busy = true;", "value true if m.ok"],
  ["this.busy = m.ok ? true : this.busy;", "value true if m.ok"],
  ["this.flags.set(m.id, m.ok ? true : this.flags.get(m.id)!);", "blocker: state-in-output"],
  // If the entry is absent, this write creates one whose value is undefined.
  ["this.flags.set(m.id, m.ok && !this.flags.has(m.id) ? true : this.flags.get(m.id)!);", "blocker: state-in-output"],
  [
    "this.flags.set(m.id, (!this.flags.has(m.id) && m.ok) || m.n > 3 ? true : this.flags.get(m.id)!);",
    "blocker: state-in-output",
  ],
  ["const e = this.ballots.get(m.id); if (e) e.n = m.ok ? 1 : e.n;", "value 1 if has of ballots[m.id] if m.ok"],
  ["this.flags.set(m.id, this.flags.has(m.id));", "blocker: state-in-output"],
  ["this.flags.set(m.id, m.ok);", "blocker: overwrites"],
  ["if (!this.flags.has(m.id)) this.flags.set(m.id, m.ok);", "blocker: first-wins"],
  ["this.names.set(m.id, this.names.get(m.id) ?? m.id);", "value m.id"],
  ["this.names.set(m.id, this.names.get(m.id)!);", "blocker: overwrites"],
  ["if (this.names.has(m.id)) this.names.set(m.id, this.names.get(m.id)!);", "nothing if has of names[m.id]"],
  ["this.busy = m.ok ? this.a.has(m.id) : this.busy;", "blocker: state-in-output"],
  ["this.log.push(m.id);", "blocker: appends"],
  ["this.a.add(m.id);", "element"],
  ["this.a.clear();", "delete"],
];

const writing = componentsOf(WRITES.map(([statements]) => `${STATE} @On() h(${PAYLOAD}) { ${statements} }`));

test.each(writing.map((component, i) => [WRITES[i]?.[0], component, WRITES[i]?.slice(1)] as const))(
  "%s",
  (_, component, expected) => {
    expect(writesOf(component).map(printWrite)).toEqual(expected);
  },
);

/** Pairs of writes that are joins individually. */
const PAIRS: readonly (readonly [conflict: boolean, one: string, other: string])[] = [
  [false, "if (m.n > this.high) this.high = m.n;", "this.high = Math.max(this.high, m.n);"],
  [true, "if (m.n > this.high) this.high = m.n;", "this.high = 3;"],
  [true, "if (m.n > this.high) this.high = m.n;", "this.high += 1;"],
  [true, "this.busy = true;", "this.busy = false;"],
  [false, "this.busy = true;", "if (m.ok) this.busy = true;"],
  // Nine is accepted before ten with a default of five, but never with a default of twelve.
  [
    true,
    "if (m.n > (this.highs.get(m.id) ?? 5)) this.highs.set(m.id, m.n);",
    "if (m.n > (this.highs.get(m.id) ?? 12)) this.highs.set(m.id, m.n);",
  ],
  [
    true,
    "if (m.n > (this.highs.get(m.id) ?? 5)) this.highs.set(m.id, m.n);",
    "const old = this.highs.get(m.id); if (old === undefined || m.n > old) this.highs.set(m.id, m.n);",
  ],
  [
    true,
    "this.highs.set(m.id, (this.highs.get(m.id) ?? 0) + 1);",
    "this.highs.set(m.id, (this.highs.get(m.id) ?? 1) + 1);",
  ],
  [
    false,
    "if (m.n > (this.highs.get(m.id) ?? 5)) this.highs.set(m.id, m.n);",
    "this.highs.set(m.s, Math.max(m.n, this.highs.get(m.s) ?? 5));",
  ],
  [
    true,
    "this.highs.set(m.id, Math.max(m.n, this.highs.get(m.id)!));",
    "const old = this.highs.get(m.id); if (old === undefined || m.n > old) this.highs.set(m.id, m.n);",
  ],
  [
    true,
    "if (m.n > (this.highs.get(m.id) ?? 0)) this.highs.set(m.id, m.n);",
    "if (this.highs.has(m.id) && m.n > (this.highs.get(m.id) ?? 0)) this.highs.set(m.id, m.n);",
  ],
  ...[true, false].map((conflict) => {
    const raise = (a: number, b: number): string =>
      `const r = this.rows.get(m.id) ?? { a: ${String(a)}, b: ${String(b)} }; if (m.n > r.a || (m.n === r.a && m.k > r.b)) this.rows.set(m.id, { a: m.n, b: m.k });`;
    return [conflict, raise(0, 5), conflict ? raise(5, 0) : raise(0, 5)] as const;
  }),
  // All properties of a maximum must come from one message.
  [
    true,
    "if (m.n > this.pair[0] || (m.n === this.pair[0] && m.s > this.pair[1])) this.pair = [m.n, m.s];",
    "if (m.s > this.pair[1] || (m.n > this.pair[0] && m.s === this.pair[1])) this.pair = [m.n, m.s];",
  ],
  [
    true,
    "if (m.n > this.ballot.n || (m.n === this.ballot.n && m.s > this.ballot.id)) this.ballot = { n: m.n, id: m.s };",
    "if (m.n > this.ballot.n) this.ballot.n = m.n;",
  ],
  [
    true,
    "if (m.n > this.ballot.n) this.ballot.n = m.n;",
    "if (m.n > this.ballot.n || (m.n === this.ballot.n && m.s > this.ballot.id)) this.ballot = { n: m.n, id: m.s };",
  ],
  [false, "if (m.n > this.ballot.n) this.ballot.n = m.n;", "if (m.s > this.ballot.id) this.ballot.id = m.s;"],
  [
    false,
    "this.ballot.n = this.ballot.n;",
    "if (m.n > this.ballot.n || (m.n === this.ballot.n && m.s > this.ballot.id)) this.ballot = { n: m.n, id: m.s };",
  ],
  // The same function of the key, under different column names.
  [false, "this.names.set(m.id, m.id);", "this.names.set(m.s, m.s);"],
  [true, "this.names.set(m.id, m.id);", 'this.names.set(m.s, "x");'],
  [true, 'this.names.set("x", "x");', 'this.names.set("y", "x" + "y");'],
  [false, 'this.names.set("x", "y");', 'this.names.set("y", "y");'],
];

const pairs = componentsOf(
  PAIRS.map(([, one, other]) => `${STATE} @On() h(${PAYLOAD}) { ${one} } @On() g(${PAYLOAD}) { ${other} }`),
);

test.each(
  pairs.flatMap((component, i) =>
    PAIRS.slice(i, i + 1).map(([is, one, other]) => [is, one, other, component] as const),
  ),
)("conflict: %s, %s %s", (conflict, one, other, component) => {
  const { role, writes } = viewComponent(component.role, [], {});
  const found = findConflicts(role, writes);
  expect(found.map(({ handler }) => handler)).toEqual(conflict ? ["g"] : []);
  expect(
    found.every(({ other: place }) => place !== undefined && one.includes(textAt(component.protocol, place))),
  ).toBe(true);
});
