/** Code whose meaning depends on the statements around it, which a rewrite removes or leaves behind. */
import { expectVerified, codesOf } from "../../support/serverFixture.ts";

const MOVE = '{ out: { moves: ["put -> Client.got"] } }';
const MOVE_BOTH = '{ out: { moves: ["put -> Client.got", "put -> Client.got#2"] } }';
const handler = (statements: string): string =>
  `private n = 0; @On() put(m: { bad: boolean; tags: string[] }, from: Ref<Client>): void { ${statements} }`;

it("does not forward a variable that is data only after an early return", () =>
  expectVerified(
    handler(`const result = m.bad ? new Error("bad") : this.n; this.n++;
      from.got({ text: "" }); if (m.bad) return; from.got({ text: JSON.stringify(result) });`),
    MOVE_BOTH,
  ));

it.each([
  'const result = m.bad ? { value: /a/ } : { value: this.n }; this.n++; from.got({ text: m.bad ? "" : String(result.value) });',
  "switch (m.tags.length) { case 0: const x = this.n++; default: from.got({ text: String(m.tags.length === 0 ? x! : 0) }); }",
])("refuses the forward in `%s`", (statements) => expect(codesOf(handler(statements), MOVE)).toEqual(["RVN205"]));

it.each([
  'var text = "a"; if (m.bad) { var text = "b"; from.got({ text }); } from.got({ text: text + this.n++ });',
  'var text = "a"; for (var text of m.tags) from.got({ text }); from.got({ text: text + this.n++ });',
  "for (const tag of m.tags) { this.n++; { var last: string | undefined; from.got({ text: String(last) }); last = tag; } }",
])("keeps the assignments of `%s`", (statements) => expectVerified(handler(statements), MOVE));

it("does not read a column of a value that may be a string", () =>
  expectVerified(
    handler(`const query = this.n > 0 ? "all" : { search: "x" }; const isText = typeof query === "string"; this.n += isText ? 1 : 2;
      from.got({ text: isText ? "" : query.search });`),
    MOVE,
  ));

it("separates copied statements that have no semicolons", () =>
  expectVerified(
    handler("from.got({ text: `${TABLE.get('a')} ${this.n++}` })"),
    MOVE,
    'const TABLE = new Map<string, number>()\nexport const LIMIT = 1\n;["a"].forEach((key) => TABLE.set(key, 1))\n',
  ));

it("keeps a destructured parameter that may run a getter", () =>
  expectVerified(
    `get id(): number { return this.n++; }
    private answer({ id }: { id: number }, to: Ref<Client>): void { this.n++; to.got({ text: String(this.n) }); }
    ${handler("this.answer(this, from);")}`,
    MOVE,
  ));

it("does not ignore the descriptors of `Object.create`", () => {
  const members = `private seen = new Set<string>(); @On() put(m: { key: string; other: string }): void {
    this.seen.add(Object.create(null, { shared: { value: true } }).shared ? m.other : m.key); }`;
  expect(codesOf(members, '{ main: { by: "key", into: 3 } }')).toEqual(["RVN315"]);
});

it("does not capture a `var` that a nested moved statement declares", () =>
  expectVerified(
    handler("for (var i = 0; i < 2; i++) from.got({ text: String(i) }); from.got({ text: String(i) });"),
    MOVE_BOTH,
  ));

it("separates the name of a hoisted value from a keyword", () => {
  const members = `private list = [""]; @On() add(m: { tag: string }): void { this.list = ["", m.tag]; }
    ${handler("for(const text of[...this.list].slice(1))from.got({ text });")}`;
  expect(codesOf(members, MOVE)).toEqual([]);
});

it.each([
  "const all = { rows: [] as number[][] }; const rows = all.rows; rows.push(row); all.rows[0]!.push(2);",
  "const all: { row?: number[] } = {}; const same = all; same.row = row; all.row!.push(2);",
  "let all: number[] = []; const keep = (list: number[]) => (all = list); keep(row); all.push(2);",
])("does not change a copy through an older alias: %s", (statements) =>
  expectVerified(
    handler(`const row = [this.n]; this.n++; ${statements} from.got({ text: JSON.stringify(all) });`),
    MOVE,
  ),
);

it.each(["this.n++", "(this.n++)", "void this.n++"])("hoists `%s` from the left of a comma operator", (operand) =>
  expectVerified(handler(`${operand}, from.got({ text: String(this.n) });`), MOVE),
);
