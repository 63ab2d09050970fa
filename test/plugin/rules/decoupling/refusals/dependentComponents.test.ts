import { applySource, textAt } from "../../../../support/protocolInMemory.ts";

const shop = (body: string): string => `
@Role({ external: true }) export abstract class Client { abstract count(m: { n: number }): void; }
@Role() export class Shop {
  private refused = 0;
  private total = 0;
  private readonly book: string[] = [];
  private readonly notes = new Map<string, string>();
  ${body}
}`;

const ADD = `@On() add(m: { id: string }): void { this.notes.set(m.id, "x"); this.book.push(m.id); this.total += 1; }`;
const SEE = `@On() see(m: { id: string }, from: Ref<Client>): void { from.count({ n: this.book.length }); }`;
const [PUSH, SET] = ["this.book.push(m.id)", 'this.notes.set(m.id, "x")'];

it.each<[string, string, readonly (readonly [at: string, other: string])[]]>([
  ["reads it", "const n = this.book.length; this.refused = n;", [["this.refused = n", "this.book.length"]]],
  [
    "reads it twice",
    "const n = this.book.length; this.refused = n; this.total = n;",
    [["this.refused = n", "this.book.length"]],
  ],
  [
    "branches on it around a moved write",
    "if (this.book.length > 3) this.refused += 1; else this.book.push(m.id);",
    [["this.book.length > 3", "this.refused += 1"]],
  ],
  [
    "reads it and discards the value",
    "const unused = this.notes.size + this.book.length; this.refused += 1;",
    [
      ["this.notes.size", SET],
      ["this.book.length", PUSH],
    ],
  ],
])("reports each moved field once if upstream code %s", (_what, put, refused) => {
  check(put, refused, "notes", "book");
});

it("marks the condition if another handler moves whole", () => {
  check(
    'if (this.book.length > 3) this.refused += 1; else this.notes.set(m.id, "y");',
    [["this.book.length > 3", "this.refused += 1"]],
    "notes",
    "book",
    "add",
  );
});

function check(put: string, refused: readonly (readonly string[])[], ...moves: readonly string[]): void {
  const source = shop(`${SEE} ${ADD} @On() put(m: { id: string }): void { ${put} }`);
  const { diagnostics, protocol } = applySource(source, `plan(Shop, { office: { moves: ${JSON.stringify(moves)} } })`);
  expect(diagnostics.map(({ code }) => code)).toEqual(refused.map(() => "RVN216"));
  expect(
    diagnostics.map(({ span, related: [first] }) => [
      textAt(protocol, span),
      first === undefined ? "" : textAt(protocol, first.span),
    ]),
  ).toEqual(refused);
}
