/** Thresholds on tallies whose keys come from lists, or whose votes outlive their marks. */
import { codesOf } from "../../../support/serverFixture.ts";

const announce = (text: string): string => `for (const client of this.clients) client.got({ text: ${text} });`;
/** Its first statement stays in `main`, so the rest is forwarded. */
const sliced = (name: string, type: string, body: string): string =>
  `@On() ${name}(m: ${type}, from: Ref<Client>): void { from.got({ text: String(++this.receipts) }); ${body} }`;

it.each([
  ["readers", "writers", []],
  ["writers", "readers", ["RVN218"]],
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
