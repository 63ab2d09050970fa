/** Messages that wait for an entry, or for a request that is handed over. */
import { checkFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";
import { codesOf, expectVerified, serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

/** Its first statement stays in `main`, so the rest is forwarded. */
const sliced = (name: string, type: string, body: string): string =>
  `@On() ${name}(m: ${type}, from: Ref<Client>): void { from.got({ text: String(++this.receipts) }); ${body} }`;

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

it("parks a handler that tests for its entry by deleting it", async () => {
  const members = `private n = 0; private pending = new Set<number>();
    @On() open(_m: object, from: Ref<Client>): void { const id = this.n++; from.got({ text: String(id) }); this.pending.add(id); }
    @On() close(m: { id: number }, from: Ref<Client>): void { if (this.pending.delete(m.id)) from.got({ text: "closed" }); }`;
  await expectVerified(members, '{ requests: { moves: ["close", "pending"] } }');
});
