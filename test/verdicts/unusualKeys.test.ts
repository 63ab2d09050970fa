/** Keys whose lists, types or functions a proof, the emitter or the runtime once lost. */
import { checkFixture } from "../support/fixtures.ts";
import { verifyGenerated } from "../support/generatedClients.ts";
import { codesOf, expectVerified, serverFixture } from "../support/serverFixture.ts";

const announce = (text: string): string => `for (const client of this.clients) client.got({ text: ${text} });`;
/** Its first statement stays in `main`, so the rest is forwarded. */
const sliced = (name: string, type: string, body: string): string =>
  `@On() ${name}(m: ${type}, from: Ref<Client>): void { from.got({ text: String(++this.receipts) }); ${body} }`;

it.each([
  ["readers", "writers", []],
  ["writers", "readers", ["RVN219"]],
])("compares the lists of two loops across handlers: %s, then %s", (outer, inner, codes) => {
  const top = `const FAULTS = 2;
    const pair = injective((k: string, x: string, y: string): string => JSON.stringify([k, x, y]));
    const readers = pure((k: string): string[] => ["R" + k]);
    const writers = pure((k: string): string[] => ["W" + k]);`;
  const vote = (name: string, first: string, second: string): string =>
    sliced(
      name,
      "{ k: string; who: string }",
      `this.votes.add(m.k, m.who);
      if (this.votes.count(m.k) < 2 * FAULTS + 1) return;
      for (const x of ${first}(m.k)) for (const y of ${second}(m.k)) {
        const key = pair(m.k, x, y);
        if (this.done.has(key)) continue;
        this.done.add(key);
        ${announce('x + ">" + y')}
      }`,
    );
  const members = `private receipts = 0; private readonly votes = new Tally<string>(); private done = new Set<string>();
    private skipped = new Set<string>(); @On() skip(m: { k: string }): void { this.skipped.add(m.k); }
    ${vote("a", "readers", "writers")} ${vote("b", outer, inner)}`;
  expect(codesOf(members, '{ counter: { moves: ["votes", "done", "skip", "skipped"] } }', top)).toEqual(codes);
});

it.each([
  ["===", "", []],
  [">=", "@Durable()", []],
  ["===", "@Durable()", ["RVN220"]],
])("decides the threshold %s 2 with a volatile mark and `%s` votes", (operator, decorator, codes) => {
  const test = `if (this.votes.count(m.k) ${operator} 2 && !this.done.has(m.k)) { this.done.add(m.k); ${announce("m.k")} }`;
  const members = `private receipts = 0; ${decorator} private readonly votes = new Tally<string>(); private done = new Set<string>();
    ${sliced("poll", "{ k: string }", test)}
    @On() vote(m: { k: string; who: string }): void { this.votes.add(m.k, m.who); ${test} }`;
  expect(codesOf(members, '{ counter: { moves: ["votes", "done", "vote"] } }')).toEqual(codes);
});

it.each([
  ["_ % 3", true],
  ["1 / _", false],
])("equates a number with the parse of its text under the function %s: %s", (image, isAccepted) => {
  const count = (key: string): string => `this.counts.set(${key}, (this.counts.get(${key}) ?? 0) + 1);`;
  const members = `private counts = new Map<string, number>();
    @On() byKey(m: { key: string }): void { ${count("m.key")} }
    @On() byParts(m: { a: number; b: number }): void { ${count("`${m.a}/${m.b}`")} }`;
  const parsed = image.replace("_", 'Number(m.key.slice(0, m.key.indexOf("/")))');
  const by = `{ byKey: (m: { key: string }) => ${parsed}, byParts: (m: { a: number }) => ${image.replace("_", "m.a")} }`;
  expect(codesOf(members, `{ main: { by: ${by}, into: 3 } }`).length === 0).toBe(isAccepted);
});

it.each([
  ["a column that the handler narrows", "string | { all: true }", 'if (typeof m.k !== "string") return;'],
  ["a handler that validates its message", "string", 'if (m.k !== "") throw new RangeError("unknown key");'],
])("parks the messages of %s", async (_, type, guard) => {
  const members = `private receipts = 0; private table = new Map<string, string>();
    private skipped = new Set<string>(); @On() skip(m: { k: string }): void { this.skipped.add(m.k); }
    ${sliced("open", "{ k: string }", 'this.table.set(m.k, m.k + "!");')}
    @On() get(m: { k: ${type} }, from: Ref<Client>): void {
      ${guard}
      const text = this.table.get(m.k);
      if (text !== undefined) from.got({ text });
    }`;
  const sources = serverFixture(members, '{ store: { moves: ["table", "get", "skip", "skipped"] } }');
  const checked = checkFixture(sources);
  expect(checked.files.some(({ text }) => text.includes("parks"))).toBe(true);
  expect((await verifyGenerated(sources, checked, 1500)).counterexample).toBeUndefined();
});

it.each([
  ["new Map<string | number, number>()", "this.table.set(m.name, 1);"],
  ["{ inner: new Map<string, number>() }", "this.table.inner.set(m.name, 1);"],
  ["new Tally<number>()", "this.table.add(m.n, m.name);"],
])("emits the owners of the durable table %s", (initial, statement) => {
  const members = `@Durable() private readonly table = ${initial}; @On() put(m: { name: string; n: number }): void { ${statement} }`;
  expect(codesOf(members, "{ main: { by: (m: { name: string }) => m.name.toLowerCase(), into: 3 } }")).toEqual([]);
});

it("verifies a durable tally that is partitioned by source", async () => {
  const members = `@Durable() private readonly table = new Tally<number>();
    @On() put(m: { n: number; name: string }, from: Ref<Client>): void {
      from.got({ text: String(this.table.has(m.n, m.name)) });
      this.table.add(m.n, m.name);
    }`;
  await expectVerified(members, '{ main: { by: "name", into: 3 } }');
});

it("routes by a declared column of a payload that also has an index signature", () => {
  const members = `private seen = new Set<string>();
    @On() put(m: { id: string; [name: string]: unknown }): void { if (!this.seen.has(m.id)) this.seen.add(m.id); }`;
  expect(codesOf(members, '{ main: { by: "id", into: 3 } }')).toEqual([]);
});

it.each([
  ["id: string; extra?: unknown", []],
  ["id: string; close(): void", ["RVN121"]],
  ["id: string } export declare namespace Account { function create(): Account", []],
  ["id: string } export declare const Account: { parse(text: string): Account", []],
  ["id: string } export declare const Account: { new (): Account", ["RVN121"]],
])("checks a package's interface { %s } by its members", (members, codes) => {
  const { files } = serverFixture(
    "@On() put(_m: { account: Account }): void {}",
    "{}",
    'import type { Account } from "accounts";',
  );
  const all = {
    "protocol.ts": files["protocol.ts"] ?? "",
    "node_modules/accounts/index.d.ts": `export interface Account { ${members} }`,
  };
  expect(checkFixture({ files: all }).errors.map(({ code }) => code)).toEqual(codes);
});

it.each(["private log: string[] = [];", '@Durable() private log = ["a", "b", "c", "d"];'])(
  "verifies the array `%s`, partitioned by index",
  async (field) => {
    const members = `${field} @On() put(m: { i: number; v: string }): void { this.log[m.i] = m.v; }
    @On() get(m: { i: number }, from: Ref<Client>): void { from.got({ text: this.log[m.i] ?? "" }); }`;
    await expectVerified(members, '{ main: { by: "i", into: 3 } }');
  },
);

it("routes by a function whose parameter is a union of literals", async () => {
  const top =
    'export function sum(k: "a" | "b"): number { let n = 0; for (const c of k) n += c.charCodeAt(0); return n; }';
  const members =
    '@Durable() private table = new Map<string, number>(); @On() put(m: { k: "a" | "b" }): void { this.table.set(m.k, 1); }';
  await expectVerified(members, '{ main: { by: (m: { k: "a" | "b" }) => sum(m.k), into: 3 } }', top);
});

describe("a pending request whose key is computed in the moved statement", () => {
  const components = '{ requests: { moves: ["answer", "pending"], into: 2 } }';
  const members = (statements: string): string => `private n = 0; private pending = new Map<number, string>();
    private get next(): number { return this.n + 1; }
    @On() open(m: { v: string }, from: Ref<Client>): void { ${statements} from.got({ text: String(this.n) }); }
    @On() answer(m: { id: number }, from: Ref<Client>): void {
      const text = this.pending.get(m.id);
      if (text === undefined) return;
      this.pending.delete(m.id);
      from.got({ text });
    }`;

  it.each(["++this.n", "this.n++"])("is handed over under `%s`", async (key) => {
    await expectVerified(members(`this.pending.set(${key}, m.v);`), components);
  });

  it("does not take the value of a getter for that of the field that it reads", () => {
    expect(codesOf(members("this.pending.set(this.next, m.v); this.n++;"), components)).toEqual([
      expect.stringMatching(/^RVN2/),
    ]);
  });
});

it.each([
  ["", []],
  ["@Durable()", ["RVN220"]],
])("decides a volatile tombstone that skips writes to `%s` votes", (decorator, codes) => {
  const test = `if ((this.forced.has(m.k) || this.votes.reached(m.k, 2)) && !this.done.has(m.k)) { this.done.add(m.k); ${announce("m.k")} }`;
  const members = `private receipts = 0; ${decorator} private readonly votes = new Tally<string>();
    private forced = new Set<string>(); private done = new Set<string>();
    ${sliced("force", "{ k: string }", `this.forced.add(m.k); ${test}`)}
    @On() vote(m: { k: string; who: string }): void { if (this.done.has(m.k)) return; this.votes.add(m.k, m.who); ${test} }`;
  expect(codesOf(members, '{ counter: { moves: ["votes", "forced", "done", "vote"] } }')).toEqual(codes);
});

it("parks a handler that tests for its entry by deleting it", async () => {
  const members = `private n = 0; private pending = new Set<number>();
    @On() open(_m: object, from: Ref<Client>): void { const id = this.n++; from.got({ text: String(id) }); this.pending.add(id); }
    @On() close(m: { id: number }, from: Ref<Client>): void { if (this.pending.delete(m.id)) from.got({ text: "closed" }); }`;
  await expectVerified(members, '{ requests: { moves: ["close", "pending"] } }');
});
