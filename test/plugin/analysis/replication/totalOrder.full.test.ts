import { findOrderDependence } from "../../../../plugin/analysis/replication/sealConsumers.ts";
import { applySource, handlerOf, readSource, roleOf } from "../../../support/protocolInMemory.ts";
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const SORT = "sort((a, b) => (a.by < b.by ? -1 : a.by > b.by ? 1 : a.key < b.key ? -1 : 1))";
const KEYS = "const keys = [...this.scores.keys()];";
const PRUNE = "for (const [key, score] of this.scores) if (score === 0) this.scores.delete(key);";
const rowsBy = (value: string): string => `const rows = keys.map((key) => ({ key, by: ${value} }));`;
const OWN = rowsBy("this.scores.get(key)!");

const board = (body: string): string => `
@Role({ external: true }) export abstract class Client { abstract listed(m: { rows: unknown }): void; }
@Role() export class Board {
  private epoch = 0;
  private scores = new Map<string, number>();
  private ranks = new Map<string, number>();
  private users = new Map<string, { name: string; tags: string[]; notes: Record<string, string> }>();
  @On() put(m: { key: string; score: number; name: string; tags: string[]; notes: Record<string, string> }): void {
    this.scores.set(m.key, m.score);
    this.users.set(m.key, { name: m.name, tags: m.tags, notes: m.notes });
    if (m.score > 0) this.ranks.set(m.key, m.score);
  }
  @On() list(m: { rows: { key: string; score: number }[] }, from: Ref<Client>): void {
    this.epoch++;
    ${body}
    from.listed({ rows: rows.${SORT} });
  }
}`;
const usersBy = (value: string): string =>
  `const rows = [...this.users].map(([key, user]) => ({ key, by: ${value} }));`;

it.each([
  ["an entry of another field", KEYS + rowsBy("this.ranks.get(key)!"), ["RVN335"]],
  ["an element of a list", usersBy("user.tags[0]!"), ["RVN335"]],
  ["an entry of a nested record", usersBy('user.notes["city"]!'), ["RVN335"]],
  ["an entry that is deleted between listing and reading", KEYS + PRUNE + OWN, ["RVN335"]],
  [
    "an entry that its iteration then deletes",
    `const rows: { key: string; by: number }[] = [];
    for (const [key, by] of this.scores) { rows.push({ key, by }); this.scores.delete(key); }`,
    [],
  ],
  ["a required property", usersBy("user.name"), []],
  ["an entry that is listed after a deletion", PRUNE + KEYS + OWN, []],
  ["an entry that is read before a deletion", `${KEYS + OWN} this.scores.clear();`, []],
])("decides a sender that sorts by %s", (_name, body, codes) => {
  const { diagnostics } = applySource(board(body), 'plan(Board, { main: { by: "key", into: 2 } })');
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code)).toEqual(codes);
});

it.each([
  ["byKey", []],
  ["(a, b) => byKey(b, a)", []],
  ["(a, b) => compare(a[0], b[0])", []],
  ["(a, b) => compare(a[1], b[1])", ["RVN335"]],
])("reads the order of the comparator %s from the functions that it names", (comparator, codes) => {
  const source = `
function byKey<T>(a: [string, T], b: [string, T]): number { return a[0] < b[0] ? -1 : 1; }
function compare(a: string, b: string): number { if (a < b) return -1; return a > b ? 1 : 0; }
@Role({ external: true }) export abstract class Client { abstract listed(m: { rows: [string, string][] }): void; }
@Role() export class Store {
  private readonly data = new Map<string, string>();
  @On() put(m: { key: string; value: string }): void { this.data.set(m.key, m.value); }
  @On() list(_m: object, from: Ref<Client>): void { from.listed({ rows: [...this.data].sort(${comparator}) }); }
}`;
  const { diagnostics } = applySource(source, 'plan(Store, { main: { by: "key", into: 2 } })');
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code)).toEqual(codes);
});

it.each([
  ["this.ranks.get(row.key)!", true],
  ["row.score", false],
])("decides a receiver that sorts by `%s`", (value, observesOrder) => {
  const { protocol } = readSource(board(`const rows = m.rows.map((row) => ({ key: row.key, by: ${value} }));`));
  const role = roleOf(protocol, "Board");
  const seal = { column: { path: ["rows"] }, isList: true, isKey: (path: readonly string[]) => path.join() === "key" };
  expect(findOrderDependence(protocol, role, handlerOf(role, "list"), seal) !== undefined).toBe(observesOrder);
});

const IDS = "[...this.users.keys()].sort()";
const DROP = "for (const [id, user] of this.users) if (user.ratio < 1) this.users.delete(id);";
const sortedBy = (comparison: string): string => `const rows = [...this.users.values()].sort((a, b) => ${comparison});`;

it.each([
  [`const rows = ${IDS}.map((id) => this.admins.get(id));`, ["RVN335"]],
  [`const ids = ${IDS}; ${DROP} const rows = ids.map((id) => this.users.get(id));`, ["RVN335"]],
  [sortedBy("a.ratio < b.ratio || a.ratio >= b.ratio ? (a.id < b.id ? -1 : 1) : 0"), ["RVN335"]],
  [`const rows = ${IDS}.map((id) => this.users.get(id));`, []],
  [`const rows = ${IDS}.map((id) => ({ admin: this.admins.get(id), id }));`, []],
  [`${sortedBy("a.id < b.id ? -1 : 1")} this.users.clear();`, []],
  [sortedBy("a.id < b.id ? -1 : a.id > b.id ? 1 : a.ratio - b.ratio"), []],
])("decides whether a merge can restore the order of `%s`", (body, codes) => {
  const source = `
    @Role({ external: true }) export abstract class Client { abstract listed(m: { rows: unknown }): void; }
    @Role() export class Directory {
      private epoch = 0;
      private users = new Map<string, { id: string; ratio: number }>();
      private admins = new Map<string, { id: string }>();
      @On() put(m: { id: string; won: number; played: number }): void {
        this.users.set(m.id, { id: m.id, ratio: m.won / m.played });
        if (m.won > 0) this.admins.set(m.id, { id: m.id });
      }
      @On() list(m: {}, from: Ref<Client>): void { this.epoch++; ${body} from.listed({ rows }); }
    }`;
  const { diagnostics } = applySource(source, 'plan(Directory, { main: { by: "id", into: 2 } })');
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code)).toEqual(codes);
});

it.each([
  ["for (const row of m.rows) from.listed({ rows: [...m.rows].sort((a) => (a.key < row.key ? -1 : 1)) });", true],
  [
    'from.listed({ rows: m.rows.some((row) => [...m.rows].sort((a) => (a.key < row.key ? -1 : 1)).map((a) => a.key).join() === "a,b") });',
    true,
  ],
  ["for (const row of m.rows) from.listed({ rows: [...m.rows].sort((a, b) => (a.key < b.key ? -1 : 1)) });", false],
])("tells the arguments of a comparator from other variables in `%s`", (body, observesOrder) => {
  const { protocol } = readSource(board(`${body} const rows: { key: string; by: number }[] = [];`));
  const role = roleOf(protocol, "Board");
  const seal = { column: { path: ["rows"] }, isList: true, isKey: (path: readonly string[]) => path.join() === "key" };
  expect(findOrderDependence(protocol, role, handlerOf(role, "list"), seal) !== undefined).toBe(observesOrder);
});

it.each([
  ["user.bonus ?? 0", ["RVN335"]],
  ["this.parsed", ["RVN335"]],
  ["this.initial", []],
  ["m.bonus ?? 0", []],
])("decides a sort by a number that is set to `%s`", (value, codes) => {
  const source = `
    @Role({ external: true }) export abstract class Client { abstract listed(m: { rows: unknown }): void; }
    @Role() export class Scores {
      private readonly parsed = Number("none");
      private readonly initial: number = 100;
      private epoch = 0;
      private users = new Map<string, { id: string; score: number; bonus?: number }>();
      @On() put(m: { id: string; score: number; bonus?: number }): void {
        const user = this.users.get(m.id);
        if (user) user.score = ${value};
        else this.users.set(m.id, { id: m.id, score: m.score, bonus: m.bonus! + 1 });
      }
      @On() list(m: {}, from: Ref<Client>): void {
        this.epoch++;
        ${sortedBy("a.score - b.score || (a.id < b.id ? -1 : 1)")}
        from.listed({ rows });
      }
    }`;
  const { diagnostics } = applySource(source, 'plan(Scores, { main: { by: "id", into: 2 } })');
  expect(diagnostics.filter(({ severity }) => severity === "error").map(({ code }) => code)).toEqual(codes);
});

describe("a sort by a property of copied entries", () => {
  const BY_ID = "(a.id < b.id ? -1 : 1)";
  const labelsOf = (change: string, comparator: string): readonly (string | undefined)[] => {
    const source = `
      interface Task { id: string; status: string; note?: string }
      @Role({ external: true }) export abstract class Client { abstract listed(m: { rows: Task[] }): void; }
      @Role() export class Store {
        @Durable() private tasks = new Map<string, Task>();
        @On() create(m: Task): void { this.tasks.set(m.id, { ...m }); }
        @On() update(m: { id: string; status: string }): void {
          const task = this.tasks.get(m.id);
          if (task === undefined) return;
          const updated: Task = { ...task, status: m.status };
          if (m.status === "done") ${change};
          this.tasks.set(m.id, updated);
        }
        @On() list(_m: object, from: Ref<Client>): void {
          from.listed({ rows: [...this.tasks.values()].sort((a, b) => ${comparator}) });
        }
      }`;
    const { diagnostics } = applySource(source, 'plan(Store, { main: { by: "id", into: 2 } })');
    return diagnostics.filter(({ severity }) => severity === "error").map((one) => JSON.stringify(one));
  };

  it("is total if a handler sets another property", () => expect(labelsOf('updated.note = "x"', BY_ID)).toEqual([]));

  it.each(['updated.id = "x"', 'updated[m.status as "id"] = "x"'])("may tie after `%s`", (change) =>
    expect(labelsOf(change, BY_ID)).toEqual([expect.stringMatching(/RVN335/)]),
  );

  it("is not said to tie if it uses `localeCompare` before the key", () =>
    expect(labelsOf('updated.note = "x"', `a.status.localeCompare(b.status, "en") || ${BY_ID}`)).toEqual([
      expect.stringContaining("cannot read an order"),
    ]));
});

it("sorts copies by a property that is named like a method of arrays, unless it may be missing", async () => {
  const members = (column: string): string => `private rows = new Map<string, { ${column}: string }>();
    @Ask() put(m: { id: string; ${column}: string }): void { this.rows.set(m.id, { ...m }); }
    @Ask() list() {
      const rows = [...this.rows].map(([key, row]) => ({ ...row, key }));
      return rows.sort((a, b) => (a.at !== b.at ? (a.at! < b.at! ? 1 : -1) : a.key < b.key ? -1 : 1));
    }`;
  await expectVerified(members("at"), "{ main: { into: 2 } }");
  expect(codesOf(members("at?"), "{ main: { into: 2 } }")).toEqual(["RVN335"]);
});
