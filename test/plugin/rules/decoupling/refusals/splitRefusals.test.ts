/** State that follows in order: an activation arrives there in one piece, unless nobody can come in between. */
import { applySource, codesOf } from "../../../../support/protocolInMemory.ts";

const READ = "@On() read(m: { id: string }, from: Ref<Client>): void { from.listed({ ids: [...this.book] }); }";
const OPEN = '@OnStart() open(): void { this.book.push("opened"); }';

const ledger = (put: string, more: string): string => `
@Role({ external: true }) export abstract class Client { abstract listed(m: { ids: readonly string[] }): void; }
@Role() export class Ledger {
  private entries = 0;
  private readonly book: string[] = [];
  private readonly timers = timers<"due">();
  @On() put(m: { id: string; kind: "sale" | "return" | "gift"; urgent: boolean; ids: readonly string[] }): void { ${put} }
  private line(id: string): void { this.book.push(id); this.entries += 1; }
  ${more}
}`;

const refusals = (put: string, more: string, ...moves: readonly string[]): readonly string[] =>
  codesOf(applySource(ledger(put, more), `plan(Ledger, { office: { moves: ${JSON.stringify(["book", ...moves])} } })`));

const COUNT = "this.entries += 1;";
const PIECES = `this.book.push(m.id); ${COUNT} this.book.push("copy");`;
const BRANCHES = `if (m.urgent) { ${COUNT} this.book.push("urgent"); ${COUNT} } else { this.book.push(m.id); ${COUNT} }`;

it.each([
  ["in one piece", `${COUNT} this.book.push(m.id);`],
  ["in one piece, which has a loop", `${COUNT} for (const id of m.ids) this.book.push(id);`],
  ["in one of two pieces", BRANCHES],
  [
    "in one of several pieces that follow a test of one value",
    `if (m.kind === "sale") { this.book.push("+"); ${COUNT} } else if (m.kind === "return") { ${COUNT} this.book.push("-"); }`,
  ],
  [
    "in one of several pieces in clauses",
    `switch (m.kind) {
      case "sale": this.book.push("+"); ${COUNT} break;
      case "return": ${COUNT} this.book.push("-"); break;
      default: ${COUNT} this.book.push("?"); ${COUNT}
    }`,
  ],
  ["in one of two pieces that are further inside", `if (this.entries < 9) { ${COUNT} ${BRANCHES} } ${COUNT}`],
])("accepts what arrives %s", (_how, put) => {
  expect(refusals(put, READ, "read")).toEqual([]);
});

it.each([
  ["in two pieces", PIECES],
  ["in two pieces on one branch", `if (m.urgent) { ${PIECES} }`],
  [
    "in a piece in a clause and one in the clause that it goes on with",
    `switch (m.kind) { case "sale": this.book.push("+"); ${COUNT} case "return": this.book.push("-"); ${COUNT} }`,
  ],
  [
    "in a piece in a clause and one behind all clauses, but for those that return",
    `switch (m.kind) { case "sale": this.book.push("+"); ${COUNT} break; default: ${COUNT} return; } this.book.push("-");`,
  ],
  [
    "in pieces under tests of two values",
    `if (m.kind === "sale") { this.book.push("+"); ${COUNT} } if (m.id === "x") { ${COUNT} this.book.push("-"); }`,
  ],
  [
    "in a piece on a branch and one that begins on the other branch and goes on behind it",
    `if (m.kind === "sale") { this.book.push("+"); ${COUNT} } if (m.kind === "return") this.book.push("-"); this.book.push(m.id);`,
  ],
  [
    "in a piece that ends on a branch and one on the other branch",
    `if (m.kind === "sale") this.book.push("+"); this.book.push(m.id); ${COUNT} if (m.kind === "return") this.book.push("-");`,
  ],
  ["in a piece for each turn of a loop that calls a helper", "for (const id of m.ids) this.line(id);"],
  ["in a piece for each turn of a loop", "for (const id of m.ids) { this.book.push(id); this.entries += id.length; }"],
  ["in a piece for each element", `m.ids.forEach((id) => { this.book.push(id); ${COUNT} });`],
  [
    "in a piece for each turn of an inner loop",
    `if (m.urgent) { ${COUNT} for (const id of m.ids) { this.book.push(id); ${COUNT} } }`,
  ],
  [
    "in a piece on a branch and one behind it",
    `if (m.urgent) { ${COUNT} this.book.push(m.id); ${COUNT} } ${COUNT} this.book.push(m.id);`,
  ],
])("refuses what arrives %s where others may look between them", (_how, put) => {
  expect(refusals(put, READ, "read")).toEqual(["RVN216"]);
  expect(refusals(put, `${READ} ${OPEN}`, "read", "open")).toEqual(["RVN216"]);
});

it("accepts several pieces where nobody looks, or only at the start", () => {
  expect(refusals(PIECES, "")).toEqual([]);
  expect(refusals(PIECES, OPEN, "open")).toEqual([]);
});

it("refuses a piece for each turn of a loop when an entry may be forgotten between two turns", () => {
  const teller = (mark: string, reply: string): string => `import { Forget, GrowMap, GrowSet } from "riven";
@Role() export class Teller {
  private entries = 0;
  ${mark} private readonly replies = new GrowMap<string, GrowSet<string>>(() => new GrowSet());
  @On() reply(m: { ballot: string; ids: readonly string[] }): void { ${reply} }
}`;
  const codes = (mark: string, reply: string): readonly string[] =>
    codesOf(applySource(teller(mark, reply), 'plan(Teller, { archive: { moves: ["replies"] } })'));
  const forget = "@Forget((ids: GrowSet<string>) => ids.size >= 2)";
  const add = "this.replies.at(m.ballot).add(id);";
  const inTurns = `for (const id of m.ids) { ${add} ${COUNT} }`;
  expect(codes(forget, inTurns)).toEqual(["RVN216"]);
  expect(codes("", inTurns)).toEqual([]);
  expect(codes(forget, `${COUNT} for (const id of m.ids) ${add}`)).toEqual([]);
});

it("lets a part of what a node does at the start leave when nobody can come before it", () => {
  const start = OPEN.replace("{ this", `{ ${COUNT} this`);
  const put = `${COUNT} this.book.push(m.id);`;
  expect(refusals(put, start)).toEqual([]);
  expect(refusals(put, `${start} ${READ}`, "read")).toEqual(["RVN228"]);
  expect(refusals(put, `${start} @OnStart() greet(): void { this.book.push("welcome"); }`, "greet")).toEqual([
    "RVN228",
  ]);
  expect(refusals(put, `${start} @Every(9) trim(): void { this.book.shift(); }`, "trim")).toEqual(["RVN228"]);
  const arm = `${put} this.timers.due.set(9);`;
  expect(refusals(arm, `${start} @After("due") trim(): void { this.book.shift(); }`, "trim")).toEqual([]);
});
