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
const TWO_FRAGMENTS = `this.book.push(m.id); ${COUNT} this.book.push("copy");`;
const BRANCHES = `if (m.urgent) { ${COUNT} this.book.push("urgent"); ${COUNT} } else { this.book.push(m.id); ${COUNT} }`;

it.each([
  ["one fragment", `${COUNT} this.book.push(m.id);`],
  ["one fragment that contains a loop", `${COUNT} for (const id of m.ids) this.book.push(id);`],
  ["one of two alternatives", BRANCHES],
  [
    "one branch of an else-if chain",
    `if (m.kind === "sale") { this.book.push("+"); ${COUNT} } else if (m.kind === "return") { ${COUNT} this.book.push("-"); }`,
  ],
  [
    "one clause of a switch",
    `switch (m.kind) {
      case "sale": this.book.push("+"); ${COUNT} break;
      case "return": ${COUNT} this.book.push("-"); break;
      default: ${COUNT} this.book.push("?"); ${COUNT}
    }`,
  ],
  ["one of two nested alternatives", `if (this.entries < 9) { ${COUNT} ${BRANCHES} } ${COUNT}`],
])("accepts an activation that forwards %s", (_how, put) => {
  expect(refusals(put, READ, "read")).toEqual([]);
});

it.each([
  ["two fragments", TWO_FRAGMENTS],
  ["two fragments on one branch", `if (m.urgent) { ${TWO_FRAGMENTS} }`],
  [
    "from two clauses that fall through",
    `switch (m.kind) { case "sale": this.book.push("+"); ${COUNT} case "return": this.book.push("-"); ${COUNT} }`,
  ],
  [
    "from a clause and from after the switch",
    `switch (m.kind) { case "sale": this.book.push("+"); ${COUNT} break; default: ${COUNT} return; } this.book.push("-");`,
  ],
  [
    "under two independent conditions",
    `if (m.kind === "sale") { this.book.push("+"); ${COUNT} } if (m.id === "x") { ${COUNT} this.book.push("-"); }`,
  ],
  [
    "a branch, then a slice that starts with the opposite branch",
    `if (m.kind === "sale") { this.book.push("+"); ${COUNT} } if (m.kind === "return") this.book.push("-"); this.book.push(m.id);`,
  ],
  [
    "a slice that extends past a branch, then the opposite branch",
    `if (m.kind === "sale") this.book.push("+"); this.book.push(m.id); ${COUNT} if (m.kind === "return") this.book.push("-");`,
  ],
  ["once per iteration through a helper", "for (const id of m.ids) this.line(id);"],
  ["once per iteration", "for (const id of m.ids) { this.book.push(id); this.entries += id.length; }"],
  ["once per callback", `m.ids.forEach((id) => { this.book.push(id); ${COUNT} });`],
  [
    "once per iteration of a nested loop",
    `if (m.urgent) { ${COUNT} for (const id of m.ids) { this.book.push(id); ${COUNT} } }`,
  ],
  [
    "from a branch and from after it",
    `if (m.urgent) { ${COUNT} this.book.push(m.id); ${COUNT} } ${COUNT} this.book.push(m.id);`,
  ],
])("refuses an activation that forwards %s if the receiver has direct inputs", (_how, put) => {
  expect(refusals(put, READ, "read")).toEqual(["RVN216"]);
  expect(refusals(put, `${READ} ${OPEN}`, "read", "open")).toEqual(["RVN216"]);
});

it("accepts several fragments if the receiver has no direct input or only a start handler", () => {
  expect(refusals(TWO_FRAGMENTS, "")).toEqual([]);
  expect(refusals(TWO_FRAGMENTS, OPEN, "open")).toEqual([]);
});

it("slices a start handler only if no other activation can precede its forward", () => {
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
