import { findSeals } from "../../../../plugin/analysis/replication/seals.ts";
import { handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";

/** `epoch` and `known` are replicated, and the other fields are partitioned. */
const store = (body: string): string => `
interface Row { slot: number; value: number }

@Role({ external: true })
export abstract class Client {
  abstract listed(m: { all: unknown }): void;
  abstract counted(m: Record<string, number>): void;
}

/** Another server could add properties to a message. */
@Role()
export class Relay {}

@Role()
export class Store {
  private epoch = 0;
  private readonly known = new Set<number>();
  private readonly rows = new Map<number, Row>();
  private readonly named = new Map<string, { value: number }>();
  private readonly wide = new Map<string, { value: number }>();
  private readonly moved = new Map<number, Row>();
  private readonly pairs = new Map<number, { slot: number; value: number }>();
  private readonly deep = new Map<string, { inner: { value: number } }>();
  private readonly tags = new Set<string>();
  private readonly counts: Record<string, number> = {};
  private readonly roots = new Map<number, { slot: number }>();
  private readonly ranks = new Map<number, { slot: number; given: number; next: number; sure: number }>();
  private list: number[] = [];

  @On() put(m: Row & { name: string; pair: Row; rank?: number }): void {
    const root = Math.sqrt(m.slot);
    this.roots.set(root, { slot: root });
    this.ranks.set(m.slot, { slot: m.slot, given: m.rank!, next: m.rank! + 1, sure: (m.rank ?? 0) + 1 });
    this.epoch += 1;
    this.known.add(m.slot);
    this.rows.set(m.slot, m);
    this.named.set(m.name, { value: m.value });
    this.wide.set(m.name, m);
    this.moved.set(m.slot, { slot: m.slot, value: m.value });
    this.pairs.set(m.slot, { ...m.pair, value: m.slot });
    this.deep.set(m.name, { inner: m.pair });
    this.tags.add(m.name);
    this.counts[m.name] = m.value;
    this.list.push(m.value);
  }

  @On() move(m: { slot: number; to: number }): void {
    const row = this.moved.get(m.slot);
    if (row !== undefined) row.slot = m.to;
    this.rows.delete(m.slot);
  }

  @On() all(m: { n: number }, from: Ref<Client>): void {
    ${body}
  }
}
`;

const PARTITIONED = new Set([
  "rows",
  "roots",
  "ranks",
  "named",
  "wide",
  "moved",
  "pairs",
  "deep",
  "tags",
  "counts",
  "list",
]);
const PATHS = ["", "0", "0.length", "1", "id", "slot", "value", "loop", "1.slot"];

/** Classifies the columns of the sent message, with the paths at which elements hold the key of their entry. */
function sealsOf(body: string): readonly string[] {
  const role = roleOf(readSource(store(body)).protocol, "Store");
  const sends = handlerOf(role, "all").body?.effects ?? [];
  return sends.flatMap((effect) => {
    if (effect.kind !== "send" || effect.payload === undefined) return [];
    const { seals, others } = findSeals(effect.payload, { role, fields: PARTITIONED });
    return [
      ...seals.map(({ column, isList, isKey }) => {
        const keys = PATHS.filter((path) => isKey(path === "" ? [] : path.split("."))).map((path) => `[${path}]`);
        const what = [column.path.join("."), isList ? "list" : "container", ...keys].join(" ");
        return column.order === undefined ? what : `${what} ${column.order}`;
      }),
      ...others.map(({ path }) => `${path.join(".")} none`),
    ];
  });
}

const listed = (column: string): readonly string[] => sealsOf(`from.listed({ all: ${column} });`);

describe("columns that can be sealed", () => {
  it.each([
    ["a map", "this.rows", "container [0]"],
    ["a record", "this.counts", "container [0]"],
    ["a set", "this.tags", "container []"],
    ["the entries of a map", "[...this.rows]", "list [0] [1.slot]"],
    ["its keys", "[...this.rows.keys()]", "list []"],
    ["values that contain their keys", "[...this.rows.values()]", "list [slot]"],
    ["the same, in another spelling", "Array.from(this.rows.values())", "list [slot]"],
    ["values that do not contain their keys", "[...this.named.values()]", "list"],
    ["values that one handler changes", "[...this.moved.values()]", "list"],
    ["values with columns from elsewhere", "[...this.pairs.values()]", "list [value]"],
    ["the elements of a set", "[...this.tags]", "list []"],
    ["the names in a record", "Object.keys(this.counts)", "list []"],
    ["the values of a record", "Object.values(this.counts)", "list"],
    ["both", "Object.entries(this.counts)", "list [0]"],
    ["some of them", "[...this.rows.values()].filter((row) => row.value > this.epoch)", "list [slot]"],
    ["its keys, sorted", "[...this.rows.keys()].sort()", "list []"],
    ["its keys, sorted in a list of their own", "[...this.rows.keys()].toSorted()", "list []"],
    [
      "two lists whose elements differ in a number",
      "[...[...this.rows.keys()].map((slot) => [slot, 1]), ...[...this.rows.keys()].map((slot) => [slot, 2])]",
      "list",
    ],
    [
      "two lists whose elements differ in a column",
      "[...[...this.rows.values()].map((row) => ({ loop: row.slot })), ...[...this.rows.values()].map((row) => ({ loop: row.value }))]",
      "list",
    ],
    ["two lists with like elements", "[...this.rows.keys(), ...this.rows.keys()]", "list"],
    ["two lists with unlike elements", "[...this.rows.keys(), ...this.rows.values()]", "list"],
    ["keys of two fields", "[...this.rows.keys(), ...this.moved.keys()]", "list"],
    ["several elements per entry", "[...this.rows.keys()].flatMap((slot) => [slot, slot + 1])", "list"],
    ["a set built from them", "new Set([...this.rows.values()].map((row) => row.value))", "container []"],
    ["a map built from them", "new Map([...this.rows].map(([slot, { value }]) => [slot, value]))", "container [0]"],
    ["a record", "Object.fromEntries([...this.rows.values()].map((row) => [row.slot, row.value]))", "container [0]"],
  ])("%s: %s", (_what, column, expected) => {
    expect(listed(column)).toEqual([`all ${expected}`]);
  });

  it.each([
    ["with their keys", "[...this.named].map(([id, row]) => ({ id, ...row }))", " [id]"],
    ["with keys that are perhaps overridden", "[...this.wide].map(([id, row]) => ({ id, ...row }))", ""],
    ["with keys that are certainly overridden", "[...this.named].map(([value, row]) => ({ value, ...row }))", ""],
    [
      "with keys that a validated payload cannot override",
      "[...this.named].map(([id, row]) => ({ id, ...row, ...m }))",
      " [id]",
    ],
    ["with keys that a computed property may override", "[...this.named].map(([id, row]) => ({ id, [m.n]: row }))", ""],
    ["with keys that one of two may override", "[...this.wide].map(([id, row]) => ({ id, ...{ ...row, ...m } }))", ""],
    ["with keys that a nested object may override", "[...this.deep].map(([id, row]) => ({ id, ...row.inner }))", ""],
    ["with their keys under another name", "[...this.pairs].map(([id, row]) => ({ id, ...row }))", " [value]"],
    ["with keys that win", "[...this.wide].map(([id, row]) => ({ ...row, id }))", " [id]"],
    ["as they are", "[...this.rows.keys()].map((slot) => this.rows.get(slot))", " [slot]"],
    ["as pairs", "[...this.rows.values()].map((row) => [row.slot, row.value])", " [0]"],
    ["with a key after other elements", "[...this.rows.values()].map((row) => [...[row.value], row.slot])", " [1]"],
    ["by the first letters of their keys", "[...this.named.keys()].map((name) => name[0])", ""],
  ])("values computed from each entry, %s: %s", (_what, column, keys) => {
    expect(listed(column)).toEqual([`all list${keys}`]);
  });

  // The analysis does not know that a lookup by a listed key succeeds. These results are safe, but not the best.
  it.each([
    ["[...this.named.keys()].map((id) => ({ id, ...this.named.get(id) }))", "none"],
    ["[...this.deep.keys()].map((id) => ({ id, ...this.deep.get(id)?.inner }))", "none"],
    ["[...this.rows.keys()].map((id) => ({ id: this.rows.get(id)?.slot }))", "list"],
  ])("values that are looked up by the listed keys: %s", (column, expected) => {
    expect(listed(column)).toEqual([`all ${expected}`]);
  });

  it.each([
    ["a list", "const all: number[] = []; for (const [slot] of this.rows) if (slot > m.n) all.push(slot);", "list []"],
    [
      "a list of several for each",
      "const all: number[] = []; for (const [slot] of this.rows) { all.push(slot); all.push(slot + 1); }",
      "list",
    ],
    [
      "a set",
      "const all = new Set<number>(); for (const { value } of this.rows.values()) all.add(value);",
      "container []",
    ],
    [
      "a map",
      "const all = new Map<number, Row>(); for (const [slot, row] of this.rows) all.set(slot, row);",
      "container [0]",
    ],
    [
      "a map by another column",
      "const all = new Map(); for (const [slot, row] of this.rows) all.set(row.value, slot);",
      "none",
    ],
    ["a map by first letters", "const all = new Map(); for (const [name] of this.named) all.set(name[0], 1);", "none"],
    [
      "a map keyed by replicated state",
      "const all = new Map(); for (const [slot] of this.rows) for (const one of this.known) all.set(one, slot);",
      "none",
    ],
    [
      "a map keyed by a message column",
      "const all = new Map(); for (const [slot] of this.rows) for (const digit of String(m.n)) all.set(digit, slot);",
      "none",
    ],
    [
      "a list with an early exit",
      "const all: number[] = []; for (const [slot] of this.rows) if (all.length < 3) all.push(slot);",
      "none",
    ],
    [
      "a list of pairs from one list",
      "const slots = [...this.rows.keys()]; const all: number[] = []; for (const a of slots) for (const b of slots) all.push(a + b);",
      "none",
    ],
    [
      "a list of pairs from a filtered list",
      "const slots = [...this.rows.keys()].filter((slot) => slot > 1); const all: number[] = []; for (const a of slots) for (const b of slots) all.push(a + b);",
      "none",
    ],
    [
      "a list of pairs",
      "const all: number[] = []; for (const a of this.rows.keys()) for (const b of this.rows.keys()) all.push(a + b);",
      "none",
    ],
  ])("%s that is filled in a loop: %s", (_what, body, expected) => {
    expect(sealsOf(`${body} from.listed({ all });`)).toEqual([`all ${expected}`]);
  });

  it("alongside replicated values, at any depth", () => {
    expect(listed("{ n: this.epoch, rows: [...this.rows.keys()], tags: this.tags }")).toEqual([
      "all.rows list []",
      "all.tags container []",
    ]);
  });
});

describe("a list that is sorted by key has a total order", () => {
  it.each([
    ["upwards", "[...this.rows.keys()].sort((a, b) => a - b)", "(a: number, b: number) => a - b"],
    ["downwards", "[...this.rows.keys()].toSorted((a, b) => b - a)", "(a: number, b: number) => b - a"],
    [
      "in a column",
      "[...this.rows.values()].sort((a, b) => a.slot - b.slot)",
      "(a: { readonly slot: number }, b: { readonly slot: number }) => a.slot - b.slot",
    ],
    [
      "in pairs",
      "[...this.rows].sort(([a], [b]) => a - b)",
      "(a: { readonly 0: number }, b: { readonly 0: number }) => a[0] - b[0]",
    ],
    [
      "before the elements are built",
      "[...this.rows].sort(([a], [b]) => b - a).map(([id, { value }]) => ({ value, 'the id': id }))",
      '(a: { readonly "the id": number }, b: { readonly "the id": number }) => b["the id"] - a["the id"]',
    ],
    [
      "after a number with a default",
      "[...this.ranks.values()].sort((a, b) => a.sure - b.sure || a.slot - b.slot)",
      "a.sure - b.sure || a.slot - b.slot",
    ],
    [
      "under a name with a digit",
      "[...this.rows.keys()].map((slot) => ({ n1: slot })).sort((a, b) => a.n1 - b.n1)",
      "(a: { readonly n1: number }, b: { readonly n1: number }) => a.n1 - b.n1",
    ],
  ])("%s: %s", (_what, column, order) => {
    expect(listed(column)).toEqual([expect.stringMatching(/^all list .*=>/)]);
    expect(listed(column)[0]?.endsWith(` ${order}`)).toBe(true);
  });

  it("subtracts numeric keys, which a record turns into strings", () => {
    expect(listed("Object.fromEntries([...this.rows].sort((a, b) => (a[0] < b[0] ? -1 : 1)))")).toEqual([
      "all container [0] (a: { readonly 0: number }, b: { readonly 0: number }) => a[0] - b[0]",
    ]);
  });

  it.each([
    ["another column", "[...this.rows.values()].sort((a, b) => a.value - b.value)"],
    ["two columns", "[...this.rows.values()].sort((a, b) => a.slot - b.value)"],
    ["keys that may be NaN", "[...this.roots.keys()].sort((a, b) => a - b)"],
    ["a copy of such keys", "[...this.roots.values()].sort((a, b) => a.slot - b.slot)"],
    ["the difference of strings", "[...this.tags].sort((a: any, b: any) => a - b)"],
    ["a missing number", "[...this.ranks.values()].sort((a, b) => a.given - b.given || a.slot - b.slot)"],
    ["a sum with one", "[...this.ranks.values()].sort((a, b) => a.next - b.next || a.slot - b.slot)"],
    ["the sum", "[...this.rows.keys()].sort((a, b) => a + b)"],
    ["one of two", "[...this.rows.keys()].sort((a) => a - a)"],
    ["a bound", "[...this.rows.keys()].sort((a) => a - m.n)"],
    ["letters", "[...this.rows.keys()].sort()"],
    ["letters in the end", "[...this.rows.keys()].sort((a, b) => a - b).toSorted()"],
    ["keys before they are changed", "[...this.rows.keys()].sort((a, b) => a - b).map((slot) => -slot)"],
    ["keys, with others behind them", "[...[...this.rows.keys()].sort((a, b) => a - b), ...this.rows.keys()]"],
  ])("but not if it is sorted by %s: %s", (_what, column) => {
    expect(listed(column)).toEqual([expect.not.stringContaining("=>")]);
    expect(listed(column)).toEqual([expect.stringMatching(/^all list/)]);
  });
});

describe("columns that are not a union over partitions", () => {
  it.each([
    ["their count", "this.rows.size"],
    ["a list whose indices are used", "this.list"],
    ["its elements", "[...this.list]"],
    ["the first", "[...this.rows.values()].slice(0, 1)"],
    ["entries that have predecessors", "[...this.rows.keys()].filter((_, i) => i > 1)"],
    ["entries filtered by the list's length", "[...this.rows.keys()].filter(() => this.rows.size > 1)"],
    ["entries that have a successor", "[...this.rows.keys()].filter((slot) => this.rows.has(slot + 1))"],
    ["the entries and one more element", "[...this.rows.keys(), 1]"],
    ["the entries and replicated state", "[...this.rows.keys(), ...this.known]"],
    ["a map by another column", "new Map([...this.rows.values()].map((row) => [row.value, row.slot]))"],
    ["a map by the lengths of keys", "new Map([...this.named].map(([name, row]) => [name.length, row]))"],
    ["their indices", "[...[...this.rows.keys()].keys()]"],
    ["the entries with their indices", "Object.entries([...this.rows.keys()])"],
    ["one list in a list", "[[m.n].concat([...this.rows.keys()])]"],
    ["a map by the keys of two fields", "new Map([...this.rows, ...this.moved])"],
    ["a record by another column", "Object.fromEntries([...this.rows.values()].map((row) => [row.value, row.slot]))"],
    ["a set with one more", 'new Set([...this.tags, "more"])'],
    ["a joined string", "JSON.stringify([...this.rows])"],
    ["a joined string in a list", '["" + [...this.rows.keys()]]'],
  ])("%s: %s", (_what, column) => {
    expect(listed(column)).toEqual(["all none"]);
  });

  it("a payload that is itself the whole collection", () => {
    for (const all of ["this.counts", "Object.fromEntries([...this.named.keys()].map((name) => [name, 1]))"]) {
      expect(sealsOf(`from.counted(${all});`)).toEqual([" none"]);
    }
  });

  it("a column that may be replaced by a spread", () => {
    expect(sealsOf("from.counted({ all: 1, ...this.counts });")).toEqual([" none"]);
  });
});
