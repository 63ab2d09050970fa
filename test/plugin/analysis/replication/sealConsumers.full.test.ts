import { findOrderDependence } from "../../../../plugin/analysis/replication/sealConsumers.ts";
import { handlerOf, readSource, roleOf, textAt } from "../../../support/protocolInMemory.ts";

interface Column {
  readonly type: string;
  readonly isList: boolean;
  /** The path at which an element holds its key. */
  readonly key: string;
}

const ROWS: Column = { type: "readonly Row[]", isList: true, key: "key" };
const MAP: Column = { type: "ReadonlyMap<string, number>", isList: false, key: "0" };
const SLOTS: Column = { type: "readonly { slot: number; value: number }[]", isList: true, key: "slot" };
const SET: Column = { type: "ReadonlySet<string>", isList: false, key: "" };
const RECORD: Column = { type: "Readonly<Record<string, number>>", isList: false, key: "0" };

/** Builds a receiver of sealed rows. */
const mirror = (body: string, members: string, { type }: Column): string => `
interface Row {
  readonly key: string;
  readonly value: number;
  readonly tags: readonly string[];
  readonly next: readonly { readonly key: string }[];
}

class Store {
  constructor(readonly names: Set<string | number>) {}
}

@Role({ external: true })
export abstract class Client {
  abstract told(m: { value: number }): void;
  abstract row(m: { key: string; value: number }): void;
  abstract list(m: { keys: readonly string[] }): void;
  abstract all(m: { by: string; other: number }): void;
}

@Role()
export class Diary {
  @Fifo() @On() noted(m: { key: string }): void {}
  @On() heard(m: { key: string }): void {}
}

@Role()
export class Mirror {
  private readonly clients = peers(() => Client);
  private readonly diary = peer(() => Diary);
  ${members}

  @On() load(m: { by: string; other: number; rows: ${type} }): void {
    const client = this.clients.at(m.by);
    ${body}
  }
}
`;

/** Returns the source text that observes the order. */
function orderSeen(body: string, members = "", column = ROWS): string | undefined {
  const { protocol } = readSource(mirror(body, members, column));
  const role = roleOf(protocol, "Mirror");
  const seen = findOrderDependence(protocol, role, handlerOf(role, "load"), {
    column: { path: ["rows"] },
    isList: column.isList,
    isKey: (path) => path.join(".") === column.key,
  });
  return seen === undefined ? undefined : textAt(protocol, seen.span);
}

const KNOWN = "private readonly known = new Map<string, number>();";
const SEEN = "private readonly seen = new Set<number>();";
const TAGS = "private readonly tags = new Map<string, Set<string>>();";
const KEEP = "for (const row of m.rows) this.known.set(row.key, row.value);";
const TOP = "private top = 0;";
const BY = "private readonly by = new Map<number, string>();";
const NAMES = "private readonly names = new Set<string>();";

/** Builds another handler, which receives a client and a key. */
const asked = (body: string): string =>
  `@On() asked(m: { by: string; key: string }): void { const client = this.clients.at(m.by); ${body} }`;

describe("a receiver cannot observe the merge order", () => {
  it.each([
    ["later tests whether there are any", KEEP, KNOWN + TOP + asked("if (this.known.size) this.top = m.key.length;")],
    [
      "later looks up an entry by their count",
      KEEP,
      KNOWN + asked("client.told({ value: this.known.get(String(this.known.size)) ?? 0 });"),
    ],
    [
      "later reads the last of another collection",
      KEEP,
      `${KNOWN} private readonly others = new Set<string>(); private last = ""; @On() add(m: { key: string }): void { this.others.add(m.key); } ${asked("for (const key of this.others) this.last = key;")}`,
    ],
    [
      "later runs code that throws",
      KEEP,
      KNOWN + asked('client.row({ key: "-".repeat(m.key.length - 3), value: 0 });'),
    ],
    [
      "later copies the stored rows",
      KEEP,
      `${KNOWN} private readonly copy = new Map<string, number>(); ${asked("for (const [key, value] of [...this.known]) this.copy.set(key, value);")}`,
    ],
    [
      "later measures the stored rows",
      "for (const row of m.rows) this.names.add(row.key);",
      NAMES + KNOWN + asked("for (const name of [...this.names]) this.known.set(name, name.length);"),
    ],
    [
      "answers for each nonzero value",
      "for (const value of m.rows.map((row) => row.value)) if (value) client.told({ value });",
      "",
    ],
    ["ignores the list", "client.told({ value: m.other });", ""],
    ["reads its length", "client.told({ value: m.rows.length });", ""],
    ["tests for one row", "client.told({ value: m.rows.some((row) => row.value > m.other) ? 1 : 0 });", ""],
    ["takes the highest", "client.told({ value: Math.max(0, ...m.rows.map((row) => row.value)) });", ""],
    ["takes the lowest", "client.told({ value: Math.min(...m.rows.map((row) => row.value)) });", ""],
    ["looks for a value", "client.told({ value: m.rows.map((row) => row.value).includes(m.other) ? 1 : 0 });", ""],
    ["counts the matching rows", "client.told({ value: m.rows.filter((row) => row.value > m.other).length });", ""],
    ["answers for each", "for (const row of m.rows) client.row(row);", ""],
    ["answers for each matching row", "for (const row of m.rows.filter((row) => row.value > 1)) client.row(row);", ""],
    [
      "answers for the contents of each row",
      "for (const tag of m.rows.flatMap((row) => row.tags)) client.row({ key: tag, value: 0 });",
      "",
    ],
    ["relays each row without ordering", "for (const row of m.rows) this.diary.heard(row);", ""],
    ["stores each row under its key", KEEP, KNOWN],
    ["stores copies of the rows", "for (const row of [...m.rows]) this.known.set(row.key, row.value);", KNOWN],
    [
      "stores the rows that are higher",
      "for (const row of m.rows) if (row.value > (this.known.get(row.key) ?? 0)) this.known.set(row.key, row.value);",
      KNOWN,
    ],
    [
      "stores each row and the maximum",
      `for (const row of m.rows) { this.known.set(row.key, row.value); this.top = Math.max(this.top, row.value); }`,
      KNOWN + TOP,
    ],
    ["stores the minimum", "for (const row of m.rows) this.top = Math.min(row.value, this.top);", TOP],
    ["stores the set of values", "for (const row of m.rows) this.seen.add(row.value);", SEEN],
    ["deletes values", "for (const row of m.rows) this.seen.delete(row.value);", SEEN],
    ["reads the whole field after storing all rows", `${KEEP} client.told({ value: this.known.size });`, KNOWN],
    ["throws for an unrelated reason", `if (m.other < 0) throw new Error("no"); ${KEEP}`, KNOWN],
    ["may throw on another column", `const text = "-".repeat(m.other); ${KEEP}`, KNOWN],
    ["throws on an empty list", `if (m.rows.length === 0) throw new Error("no"); ${KEEP}`, KNOWN],
    [
      "counts something else meanwhile",
      "let n = 0; for (const by of [m.by]) n += by.length; client.told({ value: n });",
      "",
    ],
    ["later reads one stored row", KEEP, KNOWN + asked("client.told({ value: this.known.get(m.key) ?? 0 });")],
    [
      "later counts the stored rows",
      KEEP,
      KNOWN + asked("if (this.known.size > 1) client.told({ value: this.known.size });"),
    ],
    ["later tests for a stored row", KEEP, KNOWN + asked("if (this.known.has(m.key)) client.told({ value: 1 });")],
    [
      "later answers for each stored row",
      KEEP,
      KNOWN + asked("for (const [key, value] of this.known) client.row({ key, value });"),
    ],
    [
      "later reads other state",
      KEEP,
      `${KNOWN} private readonly others = new Map<string, number>(); ${asked("const [first] = this.others.keys(); if (first !== undefined) client.row({ key: first, value: 0 });")}`,
    ],
    [
      "later deletes each stored row",
      KEEP,
      KNOWN + asked("for (const key of this.known.keys()) this.known.delete(key);"),
    ],
  ])("when it %s", (_what, body, members) => {
    expect(orderSeen(body, members)).toBeUndefined();
  });

  it.each([
    ["stores a map", "for (const [key, value] of m.rows) this.known.set(key, value);", MAP],
    ["looks for a key in a map", "client.told({ value: m.rows.get(m.by) ?? 0 });", MAP],
    ["iterates over the keys of a map", "for (const key of m.rows.keys()) this.known.set(key, 1);", MAP],
    ["answers for the values of a map", "for (const value of m.rows.values()) client.told({ value });", MAP],
    ["stores the elements of a set", "for (const key of m.rows) this.known.set(key, 1);", SET],
    ["stores a map entry by entry", "for (const [key, value] of m.rows.entries()) this.known.set(key, value);", MAP],
    ["looks for an element of a set", "client.told({ value: m.rows.has(m.by) ? m.rows.size : 0 });", SET],
    ["answers for the elements of a set", "for (const key of m.rows) client.row({ key, value: 0 });", SET],
    ["stores a record", "for (const [key, value] of Object.entries(m.rows)) this.known.set(key, value);", RECORD],
    ["iterates over the keys of a record", "for (const key of Object.keys(m.rows)) this.known.set(key, 1);", RECORD],
  ])("when it %s", (_what, body, column) => {
    expect(orderSeen(body, KNOWN, column)).toBeUndefined();
  });

  it("when it stores each row by slot and later tests whether any is high", () => {
    const members = `private readonly slots = new Map<number, number>(); ${asked("client.told({ value: [...this.slots.values()].some((value) => value > 1) ? 1 : 0 });")}`;
    expect(orderSeen("for (const row of m.rows) this.slots.set(row.slot, row.value);", members, SLOTS)).toBeUndefined();
  });
});

describe("a receiver whose loop may throw", () => {
  const MEMBERS = `private readonly slots: number[] = []; ${TOP} ${KNOWN}`;
  const STORE = "this.slots[row.slot] = row.value;";
  const TELL = "client.told({ value: row.value });";
  const loop = (body: string): string => `for (const row of m.rows) { ${body} }`;

  it.each([
    ["its element", loop(`"-".repeat(row.value);`)],
    ["its own entry", loop(`"-".repeat(this.slots[row.slot] ?? 0);`)],
    ["state that the loop leaves alone", loop(`"-".repeat(this.top - row.value);`)],
    ["its element, after an effect outside the loop", `this.top = 1; ${loop(`"-".repeat(row.value);`)}`],
    ["outside the loop", `${loop(TELL)} "-".repeat(m.other);`],
  ])("cannot observe the merge order if the cause is %s", (_what, body) => {
    expect(orderSeen(body, MEMBERS + asked("this.top = m.key.length;"), SLOTS)).toBeUndefined();
  });

  it.each([
    ["its element, after an effect", loop(`${TELL} "-".repeat(row.value);`)],
    ["its element, after an effect of an earlier iteration", loop(`"-".repeat(row.value); ${TELL}`)],
    ["a slot that is no index", loop(STORE)],
    ["the entry of another element", loop(`${STORE} "-".repeat(this.slots[row.value] ?? 0);`)],
    ["the length that earlier iterations have left", loop(`${STORE} "-".repeat(row.value - this.slots.length);`)],
    ["a running maximum", loop(`"-".repeat(row.value - this.top); this.top = Math.max(this.top, row.value);`)],
    ["the previous element", `let last = 0; ${loop(`"-".repeat(row.value - last); last = row.value;`)}`],
    ["its position", `m.rows.forEach((row, i) => "-".repeat(row.value - i));`],
    ["the first element", loop(`"-".repeat(row.value - (m.rows[0]?.value ?? 0));`)],
    ["an element that a break may skip", loop(`"-".repeat(row.value); if (row.value > 3) break;`)],
    ["an element that a return may skip", loop(`if (row.value < 0) throw new Error("no"); if (row.value > 3) return;`)],
    ["an element that a search may skip", `m.rows.some((row) => "-".repeat(row.value) === "-");`],
    ["a pair that a sort may skip", `m.rows.toSorted((a, b) => "-".repeat(a.value - b.value).length);`],
    ["caught", `try { ${loop(STORE)} } catch { client.told({ value: 0 }); }`],
  ])("observes the merge order if the cause is %s", (_what, body) => {
    expect(orderSeen(body, MEMBERS, SLOTS)).toBeDefined();
  });
});

describe("a receiver observes the merge order", () => {
  it.each([
    [
      "when it exits a loop over an alias early",
      "const { rows } = m; for (const row of rows) { if (row.value > 3) break; client.row(row); }",
      "",
    ],
    [
      "when it iterates twice over an alias",
      "const { rows } = m; for (const row of rows) for (const other of rows) if (other.value > row.value) this.known.set(other.key, row.value);",
      KNOWN,
    ],
    [
      "when it throws depending on the sender and the first row",
      'if (m.by !== "") { if ((m.rows[0]?.value ?? 0) > 3) throw new Error("no"); } client.told({ value: 0 });',
      "",
    ],
    [
      "when it stores the minimum of a running maximum",
      "for (const row of m.rows) { this.top = Math.max(this.top, row.value); this.low = Math.min(this.low, this.top); }",
      TOP + "private low = 9;",
    ],
    ["when the last one wins if it is high", "for (const row of m.rows) this.top = Math.max(m.other, row.value);", TOP],
    [
      "when the last one wins over another field",
      "for (const row of m.rows) this.top = Math.max(this.low, row.value);",
      TOP + "private low = 9; @On() lower(): void { this.low -= 1; }",
    ],
    [
      "when it stores them in a nested set and sends that set",
      "for (const row of m.rows) this.tags.get(m.by)?.add(row.key);",
      TAGS + asked("client.list({ keys: [...(this.tags.get(m.by) ?? [])] });"),
    ],
    [
      "when it stores each row, and then the row with the same tag",
      "for (const row of [...m.rows, ...m.rows.map((one) => ({ ...one, key: one.tags.join() }))]) this.known.set(row.key, row.value);",
      KNOWN,
    ],
    [
      "when it looks for the first among the others",
      "client.told({ value: m.rows.map((row) => row.value).includes(m.rows[0]?.value ?? 0, 1) ? 1 : 0 });",
      "",
    ],
    [
      "when it searches for a value derived from the first row",
      "client.told({ value: m.rows.map((row) => row.value).includes((m.rows[0]?.value ?? 0) + 1) ? 1 : 0 });",
      "",
    ],
    [
      "when it takes the higher of their number and the first",
      "client.told({ value: Math.max(m.rows.length, m.rows[0]?.value ?? 0) });",
      "",
    ],
    [
      "when it converts the whole list to a number",
      "client.told({ value: Math.max(Number(m.rows.map((row) => row.value)), 0) });",
      "",
    ],
    [
      "when the last one with a neighbour wins",
      "for (const row of m.rows) for (const one of row.next) this.known.set(one.key, row.value);",
      KNOWN,
    ],
    [
      "when the last one of a value wins among some",
      "for (const row of m.rows.filter((one) => one.value > 1)) this.by.set(row.value, row.key);",
      BY,
    ],
    [
      "when the last one of a value wins in another form",
      "for (const one of m.rows.map((row) => ({ a: row.value, b: row.key }))) this.by.set(one.a, one.b);",
      BY,
    ],
    [
      "when it later finds the last stored row with a value",
      KEEP,
      KNOWN + BY + asked("for (const [key, value] of [...this.known]) this.by.set(value, key);"),
    ],
    [
      "when it later finds the last stored row with a length",
      "for (const row of m.rows) this.names.add(row.key);",
      NAMES + BY + asked("for (const name of this.names) this.by.set(name.length, name);"),
    ],
    [
      "when it answers, and then throws depending on the first row",
      'client.told({ value: 0 }); if (m.by !== "") { if ((m.rows[0]?.value ?? 0) > 3) throw new Error("no"); }',
      "",
    ],
    [
      "when it stores them in a set inside a record and sends that set",
      "for (const row of m.rows) this.at.a.add(row.key);",
      `private readonly at = { a: new Set<string>() }; ${asked("client.list({ keys: [...this.at.a] });")}`,
    ],
    ["when it relays the whole message", "client.all(m);", ""],
    [
      "when it iterates over the message itself",
      "client.told({ value: Object.values(m).some((one) => String(one) === m.by) ? 1 : 0 });",
      "",
    ],
    ["when it takes the first", "client.told({ value: m.rows[0]?.value ?? 0 });", ""],
    ["when it numbers them", "for (const [at, row] of m.rows.entries()) client.row({ key: row.key, value: at });", ""],
    ["when it numbers them in a callback", "m.rows.forEach((row, at) => client.row({ key: row.key, value: at }));", ""],
    [
      "when it searches after the first row",
      "client.told({ value: m.rows.map((row) => row.value).includes(3, 1) ? 1 : 0 });",
      "",
    ],
    [
      "when it compares them with the whole",
      "client.told({ value: m.rows.filter((row, _, all) => row.value > (all[0]?.value ?? 0)).length });",
      "",
    ],
    [
      "when it takes the maximum of all but the first",
      "client.told({ value: Math.max(...m.rows.map((row, at) => at * row.value)) });",
      "",
    ],
    [
      "when it takes the higher of two",
      "client.told({ value: Math.max(m.rows[0]?.value ?? 0, m.rows[1]?.value ?? 0) });",
      "",
    ],
    ["when it answers for all but the first", "for (const row of m.rows.slice(1)) client.row(row);", ""],
    [
      "when it answers for each with all",
      "for (const row of m.rows) client.list({ keys: [row.key, ...m.rows.map(({ key }) => key)] });",
      "",
    ],
    [
      "when it iterates over it in nested loops",
      "for (const row of m.rows) for (const other of m.rows) if (other.value > row.value) client.row(other);",
      "",
    ],
    ["when the last one wins", "for (const row of m.rows) this.known.set(String(row.value), row.value);", KNOWN],
    [
      "when the last one of a tag wins",
      "for (const row of m.rows) for (const tag of row.tags) this.known.set(tag, row.value);",
      KNOWN,
    ],
    ["when it exits the loop early", "for (const row of m.rows) { if (row.value > 3) break; client.row(row); }", ""],
    [
      "when it counts iterations in state",
      "for (const row of m.rows) { this.n += 1; client.row({ key: row.key, value: this.n }); }",
      "private n = 0;",
    ],
    [
      "when it counts iterations in a variable",
      "let n = 0; for (const row of m.rows) { n += 1; client.row({ key: row.key, value: n }); }",
      "",
    ],
    [
      "when it remembers the last row in a variable",
      `let last = ""; m.rows.forEach((row) => { last = row.key; }); client.row({ key: last, value: 0 });`,
      "",
    ],
    [
      "when it sends the number of rows stored so far",
      "for (const row of m.rows) { this.known.set(row.key, row.value); client.told({ value: this.known.size }); }",
      KNOWN,
    ],
    [
      "when it reads what another iteration stored",
      `for (const row of m.rows) { this.known.set(row.key, row.value); client.told({ value: this.known.get(row.tags.join()) ?? 0 }); }`,
      KNOWN,
    ],
    [
      "when it sends the running maximum",
      "for (const row of m.rows) { this.top = Math.max(this.top, row.value); client.told({ value: this.top }); }",
      TOP,
    ],
    [
      "when it raises the highest by one",
      "for (const row of m.rows) this.top = Math.max(this.top + 1, row.value);",
      TOP,
    ],
    [
      "when it raises one of a tag to how many there are",
      "for (const row of m.rows) this.known.set(row.tags.join(), Math.max(this.known.size, row.value));",
      KNOWN,
    ],
    [
      "when it halves what it raises",
      "for (const row of m.rows) this.top = Math.max(this.top, row.value - this.top);",
      TOP,
    ],
    [
      "when it raises up to a limit",
      "for (const row of m.rows) if (this.top < 5) this.top = Math.max(this.top, row.value);",
      TOP,
    ],
    [
      "when it alternates maximum and minimum",
      "for (const row of m.rows) { this.top = Math.max(this.top, row.value); this.top = Math.min(this.top, row.value + 2); }",
      TOP,
    ],
    [
      "when it alternates insertion and deletion",
      "for (const row of m.rows) { this.seen.add(row.value); this.seen.delete(row.value + 1); }",
      SEEN,
    ],
    [
      "when it stores each row and deletes others",
      `for (const row of m.rows) { this.known.set(row.key, row.value); this.known.delete(row.tags.join()); }`,
      KNOWN,
    ],
    [
      "when it writes a journal",
      "for (const row of m.rows) this.book.append(row);",
      "private readonly book = journal<Row>();",
    ],
    [
      "when it relays each row to a `@Fifo` handler",
      "for (const row of m.rows) this.diary.noted({ key: row.key });",
      "",
    ],
    [
      "when it stores the list, and later reads its first row",
      "this.last = m.rows;",
      "private last: readonly Row[] = []; @On() ask(_: { n: number }, from: Ref<Client>): void { from.told({ value: this.last[0]?.value ?? 0 }); }",
    ],
    [
      "when it stores the message, and later relays its keys",
      "this.last = m;",
      "private last: { rows: readonly Row[] } = { rows: [] }; @On() ask(_: { n: number }, from: Ref<Client>): void { from.list({ keys: this.last.rows.map(({ key }) => key) }); }",
    ],
    [
      "when it throws depending on the first row",
      `if ((m.rows[0]?.value ?? 0) > 3) throw new Error("no"); client.told({ value: 0 });`,
      "",
    ],
    [
      "when it may fail on the first row",
      `const text = "-".repeat(m.rows[0]?.value ?? 0); client.told({ value: 0 });`,
      "",
    ],
    [
      "when it may fail on a value derived from the first row",
      'const first = { n: m.rows[0]?.value ?? 0 }; const text = "-".repeat(first.n); client.told({ value: 0 });',
      "",
    ],
    [
      "when it may fail on an alias of the first row",
      `const [first] = m.rows; const { value } = first!; client.told({ value: 0 });`,
      "",
    ],
    [
      "when a set of tags inherits the order",
      "for (const row of m.rows) for (const tag of row.tags) { const of = this.tags.get(tag) ?? new Set<string>(); this.tags.set(tag, of.add(row.key)); }",
      TAGS,
    ],
    [
      "when it destructures a map",
      `${KEEP} const [first] = this.known; client.told({ value: first?.[1] ?? 0 });`,
      KNOWN,
    ],
  ])("%s", (_what, body, members) => {
    expect(orderSeen(body, members)).toBeDefined();
  });

  it("when it finds the first matching row for each slot", () => {
    const first = "const first = [...this.slots.values()].find((of) => of?.size > 1);";
    const members = `private readonly slots = new Map<number, Set<number>>(); ${asked(`${first} for (const of of this.slots.values()) client.told({ value: first?.size ?? of?.size });`)}`;
    const keep = "for (const row of m.rows) this.slots.set(row.slot, new Set([row.value]));";
    expect(orderSeen(keep, members, SLOTS)).toBeDefined();
  });

  it("but not when it ignores the first matching row for each slot", () => {
    const first = "const first = [...this.slots.values()].find((of) => of?.size > 1);";
    const members = `private readonly slots = new Map<number, Set<number>>(); ${asked(`${first} for (const of of this.slots.values()) client.told({ value: first?.size ?? of?.size });`)}`;
    const keep = "for (const row of m.rows) this.slots.set(row.slot, new Set([row.value]));";
    expect(orderSeen(keep, members.replace("first?.size ?? ", ""), SLOTS)).toBeUndefined();
  });

  it.each([
    ["queried for the first", "const [first] = this.known.keys(); client.row({ key: first ?? m.key, value: 0 });"],
    ["queried for all of them", "client.list({ keys: [...this.known.keys()] });"],
    [
      "queried for some of them",
      "client.list({ keys: [...this.known].filter(([, value]) => value > 1).map(([key]) => key) });",
    ],
    ["made to store the last", "for (const key of this.known.keys()) this.last = key;"],
    [
      "made to remember the last in a variable",
      `let last = ""; for (const key of this.known.keys()) last = key; client.row({ key: last, value: 0 });`,
    ],
    [
      "queried by an opaque handler",
      "const all: { [name: string]: unknown } = { ...this }; client.told({ value: JSON.stringify(all[m.key]).length });",
    ],
    [
      "made to copy them to another field and read its first",
      `for (const key of this.known.keys()) this.others.add(key); const [first] = this.others; client.row({ key: first ?? m.key, value: 0 });`,
    ],
    [
      "queried for a value that may throw on the first",
      `const [first] = this.known.values(); const text = "-".repeat(first ?? 0); client.told({ value: 0 });`,
    ],
  ])("when it stores the rows in a map and is %s", (_what, body) => {
    const members = `${KNOWN} private last = ""; private readonly others = new Set<string>(); ${asked(body)}`;
    expect(orderSeen(KEEP, members)).toBeDefined();
  });

  it.each([
    ["the values of a map", "for (const value of m.rows.values()) this.known.set(String(value), value);", MAP],
    [
      "a map by a non-unique column",
      "for (const [key, value] of m.rows) this.known.set(String(value), key.length);",
      MAP,
    ],
    ["the first of a set", `const [first] = m.rows; client.row({ key: first ?? "", value: 0 });`, SET],
    [
      "a list by positions",
      "for (const at of m.rows.keys()) this.known.set(String(at), m.rows[at]?.value ?? 0);",
      ROWS,
    ],
  ])("of %s", (_what, body, column) => {
    expect(orderSeen(body, KNOWN, column)).toBeDefined();
  });
});

describe("a read of a field that the enclosing loop writes", () => {
  const [SET_OWN, RAISE] = ["this.known.set(row.key, 1);", "this.top = Math.max(this.top, row.value);"];

  it.each([
    [`if (!m.rows.some((one) => this.known.has(one.key))) ${SET_OWN}`, "this.known.has(one.key)"],
    [
      "this.known.set(row.key, 1 + Math.max(...m.rows.map((one) => this.known.get(one.key) ?? 0)));",
      "this.known.get(one.key)",
    ],
    ["if (!this.seen.has(row.value)) keys.push(row.key); this.seen.add(row.value);", "this.seen.has(row.value)"],
    ["if (this.seen.delete(row.value)) keys.push(row.key);", "this.seen.delete(row.value)"],
    [`if (row.value > this.top) keys.push(row.key); ${RAISE}`, "this.top"],
    ["const old = this.top; this.top = Math.max(old, row.value); if (row.value > old) keys.push(row.key);", "this.top"],
    [`if (!this.known.has(row.key)) keys.push(row.key); ${SET_OWN} ${RAISE}`, undefined],
  ])("in `%s` shows the order at %s", (step, at) => {
    const body = `const keys: string[] = []; for (const row of m.rows) { ${step} } client.list({ keys: keys.sort() });`;
    expect(orderSeen(body, KNOWN + SEEN + TOP)).toBe(at);
  });
});

describe("a receiver that sorts the collection of a helper", () => {
  const body = `for (const row of m.rows) this.store.names.add(String(row.key));
    client.row({ key: [...this.store.names].sort((a, b) => (a < b ? -1 : 1)).join(), value: 0 });`;
  const holding = (names: string): string => `private readonly store: Store;
    constructor(given: Set<string | number>) { this.store = new Store(${names}); }`;

  it("hides the order if the collection starts empty", () =>
    expect(orderSeen(body, holding("new Set()"))).toBeUndefined());

  it("shows the order if the collection is an argument, whose entries may be incomparable", () =>
    expect(orderSeen(body, holding("given"))).toContain("this.store.names"));
});
