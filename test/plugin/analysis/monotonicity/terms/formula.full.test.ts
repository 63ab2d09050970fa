import { viewComponent } from "../../../../../plugin/analysis/monotonicity/component.ts";
import { formulaOf } from "../../../../../plugin/analysis/monotonicity/terms/formula.ts";
import type { Aspect, Term } from "../../../../../plugin/model/term.ts";
import { componentOf } from "../support/component.ts";

const STATE = `
  private readonly a = new Set<string>(); private readonly b = new Set<string>(); private readonly members = ["p", "q"];
  private readonly votes = new Map<string, Set<string>>(); private readonly highs = new Map<string, number>();
  private readonly flags = new Map<string, boolean>(); private readonly names: { [key: string]: boolean } = {};
  private readonly signed: { [key: string]: { [key: string]: boolean } } = {}; private high = 0; private busy = false; private open = true; private state = "idle"; private pair: [number, string] = [0, ""];
  private current: { open: boolean } | undefined; private mode: string | undefined;
  private readonly deep = new Map<string, Map<string, { open: boolean }>>();
  private readonly entries = new Map<string, { open: boolean; closed: boolean; state: string; votes: Set<string>; extra?: boolean }>();
  @On() write(m: { id: string; n: number }) {
    this.a.add(m.id); this.b.add(m.id); this.votes.set(m.id, new Set()); this.highs.set(m.id, m.n); this.flags.set(m.id, true); this.names[m.id] = true;
    (this.signed[m.id] ??= {})[m.id] ??= true; this.high = m.n; this.busy = true; this.open = false; this.state = "busy"; this.pair = [m.n, m.id];
    this.current ??= { open: true }; this.mode ??= "new"; this.current.open = false;
    const row = this.deep.get(m.id) ?? new Map<string, { open: boolean }>(); this.deep.set(m.id, row); const cell = row.get(m.id) ?? { open: true }; row.set(m.id, cell); cell.open = false;
    const e = this.entries.get(m.id) ?? { open: true, closed: false, state: "idle", votes: new Set() };
    this.entries.set(m.id, e); e.open = false; e.closed = true; e.state = "busy"; e.extra = true; e.votes.add(m.id);
  }`;

/** Conditions and their conjuncts. */
const CONDITIONS: readonly (readonly [string, ...(readonly string[])])[] = [
  // Constants, negations and plain values. A send under a condition that is certainly false is no effect.
  ["true"],
  ["false"],
  ["!true"],
  ["m.ok", "m.ok"],
  ["!m.ok", "not m.ok"],
  ["Boolean(m.ok)", "m.ok"],
  ["Boolean(this.a.has(m.id))", "has of a[m.id]"],
  ["this.a.has(m.id) && this.b.has(m.id) && m.ok", "has of a[m.id]", "has of b[m.id]", "m.ok"],
  ["!(this.a.has(m.id) && this.b.has(m.id))", "or(not has of a[m.id],not has of b[m.id])"],
  ["this.a.has(m.id) || this.b.has(m.id)", "or(has of a[m.id],has of b[m.id])"],
  ["!(this.a.has(m.id) || this.b.has(m.id))", "not has of a[m.id]", "not has of b[m.id]"],
  // Conditional expressions.
  ["m.ok ? this.a.has(m.id) : this.b.has(m.id)", "or(and(has of a[m.id],m.ok),and(has of b[m.id],not m.ok))"],
  ["!(m.ok ? this.a.has(m.id) : this.b.has(m.id))", "or(not has of a[m.id],not m.ok)", "or(not has of b[m.id],m.ok)"],
  ["this.a.has(m.id) ? this.b.has(m.id) : false", "has of a[m.id]", "has of b[m.id]"],
  ["this.votes.get(m.id) && this.busy", "has of votes[m.id]", "has of busy"],
  ["this.votes.get(m.id) || this.busy", "or(has of busy,has of votes[m.id])"],
  ["!(this.votes.get(m.id) || this.busy)", "not has of votes[m.id]", "not has of busy"],
  // Defaults.
  ["this.flags.get(m.id) ?? false", "has of flags[m.id]"],
  ["this.flags.get(m.id) ?? true", "or(has of flags[m.id],not has of flags[m.id])"],
  ["this.votes.get(m.id)?.has('p') ?? false", "has of votes[m.id]", 'has of votes[m.id]["p"]'],
  // Comparisons of booleans.
  ["this.a.has(m.id) === true", "has of a[m.id]"],
  ["this.a.has(m.id) !== true", "not has of a[m.id]"],
  ["this.a.has(m.id) == false", "not has of a[m.id]"],
  ["this.a.has(m.id) !== false", "has of a[m.id]"],
  ["this.a.has(m.id) === m.ok", "has of a[m.id]===m.ok"],
  ["(this.a.size > 1) === false", "size of a<=1"],
  ["m.ok === true", "m.ok===true"],
  ["(this.flags.get(m.id) ?? m.ok) === true", "??(value of flags[m.id],m.ok)===true"],
  ["this.votes.get(m.id)?.has('p') === undefined", "or(not has of votes[m.id],or())"],
  ["this.a.has(m.id) === undefined"],
  ["!this.a.has(m.id) === true", "not has of a[m.id]"],
  ["this.members.some((p) => this.a.has(p)) === true", "some(this.members,has of a[each0(this.members)])"],
  // Sizes.
  ["this.a.size", "size of a>0"],
  ["!this.a.size", "size of a<=0"],
  ["this.a.size !== 0", "size of a>0"],
  ["this.a.size !== 1", "size of a!==1"],
  ["this.a.size === 0", "size of a===0"],
  ["m.n < this.a.size", "size of a>m.n"],
  ["m.n <= this.a.size", "size of a>=m.n"],
  ["m.n > this.a.size", "size of a<m.n"],
  ["m.n >= this.a.size", "size of a<=m.n"],
  ["m.n === this.a.size", "size of a===m.n"],
  ["m.n != this.a.size", "size of a~!==m.n"],
  ["!(this.a.size < 2)", "size of a>=2"],
  ["!(this.a.size <= 2)", "size of a>2"],
  ["!(this.a.size > 2)", "size of a<=2"],
  ["!(this.a.size >= 2)", "size of a<2"],
  ["!(this.a.size === 2)", "size of a!==2"],
  ["!(this.a.size !== 2)", "size of a===2"],
  ["[...this.a].length > 1", "size of a>1"],
  ["Array.from(this.votes.keys()).length > 1", "size of votes>1"],
  ["Object.keys(this.names).length > 1", "size of names>1"],
  ["[...this.a, m.id].length > 1", ".length(array(when(each0(order of a),each(each0(order of a))),m.id))>1"],
  ["m.ids.length > 1", ".length(m.ids)>1"],
  // Quantifiers over fixed collections.
  ["this.members.every((p) => this.a.has(p))", "every(this.members,has of a[each0(this.members)])"],
  ["!this.members.every((p) => this.a.has(p))", "some(this.members,not has of a[each0(this.members)])"],
  ["this.members.some((p) => this.a.has(p))", "some(this.members,has of a[each0(this.members)])"],
  ["!this.members.some((p) => !this.a.has(p))", "every(this.members,has of a[each0(this.members)])"],
  ["[...this.others].every((p) => this.a.has(p.id))", "every(this.others.ids,has of a[each0(this.others.ids)])"],
  ["[...this.a].every((p) => this.b.has(p))", "not .some(order of a,!(has of b[each0(order of a)]))"],
  // Presence of entries.
  ["m.id in this.names", "has of names[m.id]"],
  ["!(m.id in this.names)", "not has of names[m.id]"],
  ["this.votes.get(m.id)", "has of votes[m.id]"],
  ["'a' in m.some", 'in("a",m.some)'],
  ["this.highs.get(m.id) !== undefined", "has of highs[m.id]"],
  ["this.highs.get(m.id) == null", "not has of highs[m.id]"],
  ["this.highs.get(m.id)", "value of highs[m.id]"],
  ["this.pair[0] !== undefined"],
  ["this.current !== undefined", "value of current!==undefined"],
  ["this.current", "value of current"],
  ["this.entries.get(m.id)?.votes !== undefined", "has of entries[m.id]"],
  // Marks: a value that is only ever set to one constant.
  ["this.busy", "has of busy"],
  ["this.busy === true", "has of busy"],
  ["this.busy === false", "not has of busy"],
  ["this.open", "not has of open"],
  ["this.open !== false", "not has of open"],
  ["this.open !== true", "has of open"],
  ["this.state", "value of state"],
  ["this.state === 'busy'", "has of state"],
  ["this.state === 'idle'", 'value of state==="idle"'],
  ["this.state >= 'busy'", 'value of state>="busy"'],
  ["this.high", "value of high"],
  ["this.mode === 'new'", 'value of mode==="new"'],
  ["this.high !== 0", "value of high!==0"],
  ["this.flags.get(m.id)", "has of flags[m.id]"],
  ["this.flags.get(m.id) === true", "has of flags[m.id]"],
  ["this.flags.get(m.id) === false", "value of flags[m.id]===false"],
  // A missing entry has neither value.
  ["this.entries.get(m.id)?.closed", "has of entries[m.id]", 'has of entries[m.id]["closed"]'],
  ["!this.entries.get(m.id)?.closed", 'or(not has of entries[m.id],not has of entries[m.id]["closed"])'],
  ["this.entries.get(m.id)?.extra", "has of entries[m.id]", 'has of entries[m.id]["extra"]'],
  ["this.signed[m.id]?.p", "has of signed[m.id]", 'has of signed[m.id]["p"]'],
  ["this.entries.get(m.id)?.open", "has of entries[m.id]", 'not has of entries[m.id]["open"]'],
  [
    "!this.entries.get(m.id)?.open",
    'or(not has of entries[m.id],or(has of entries[m.id]["open"],not has of entries[m.id]))',
  ],
  [
    "this.deep.get(m.id)?.get(m.id)?.open",
    "has of deep[m.id]",
    "has of deep[m.id][m.id]",
    'not has of deep[m.id][m.id]["open"]',
  ],
  ["this.entries.get(m.id)?.state === 'busy'", "has of entries[m.id]", 'has of entries[m.id]["state"]'],
  ["this.entries.get(m.id)?.state === 'idle'", "has of entries[m.id]", 'not has of entries[m.id]["state"]'],
  ["this.entries.get(m.id)?.state === 'other'", "has of entries[m.id]", 'value of entries[m.id]["state"]==="other"'],
  ["this.current?.open", "value of current", 'value of current["open"]'],
];

const asking = CONDITIONS.map(
  ([condition], i) =>
    `@On() ask${String(i)}(m: { id: string; ids: readonly string[]; n: number; ok: boolean; some: { a?: string } }) { if (${condition}) this.only.take({ id: "x" }); }`,
);
const { handlers } = viewComponent(componentOf([STATE, ...asking].join("\n")).role, {});

/** Returns the normal form of the guard in `if (CONDITION) …`. */
test.each(CONDITIONS)("%s", (condition, ...tests) => {
  const i = CONDITIONS.findIndex(([one]) => one === condition);
  const guards = handlers.find(({ handler }) => handler.name === `ask${String(i)}`)?.effects[0]?.guards ?? [];
  const names = guards.map(({ name }) => name.replaceAll(/payload\["(\w+)"\]/g, "m.$1").replaceAll(/this\.\w+:/g, ""));
  expect(names).toEqual(tests);
});

test("treats `in` on an unknown object as a plain truthiness test", () => {
  const read = (field: string, aspect: Aspect): Term => ({ kind: "read", cell: { field, keys: [], aspect } });
  const term: Term = {
    kind: "pure",
    op: "in",
    args: [read("state", "value"), read("bag", "order")],
    injective: false,
  };
  const meaning = { truth: () => undefined, equality: () => undefined, mayHoldNothing: () => false };
  expect(formulaOf(term, false, meaning)).toEqual({ kind: "test", test: { kind: "truth", term, negated: false } });
});
