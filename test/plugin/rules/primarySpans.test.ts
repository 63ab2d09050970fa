/** A refusal marks the expression that the author must change, and not the code that uses its value. */
import { refusalsOf } from "../../support/serverFixture.ts";

it("marks a comparator that has ties", () => {
  const members = `private scores = new Map<string, number>();
    @On() score(m: { who: string; n: number }): void { this.scores.set(m.who, m.n); }
    @Ask() board() { return [...this.scores].sort((a, b) => b[1] - a[1]); }`;
  expect(refusalsOf(members, '{ main: { by: "who", into: 2 } }')).toEqual(['RVN335 at "(a, b) => b[1] - a[1]"']);
});

it("marks the template of an ambiguous key", () => {
  const key = "`${m.bucket}/${m.path}`";
  const members = `private paths = new Set<string>();
    @On() put(m: { bucket: string; path: string }): void { const key = ${key}; this.paths.add(key); }`;
  expect(refusalsOf(members, '{ main: { by: "bucket", into: 2 } }')).toEqual([`RVN321 at "${key}"`]);
});

it("marks the one operand of a condition that is not monotone", () => {
  const members = `private n = 0; private vetoed = new Set<string>(); private done = new Set<string>();
    private readonly votes = new Tally<string>();
    @On() veto(m: { k: string }, from: Ref<Client>): void { this.vetoed.add(m.k); from.got({ text: String(++this.n) }); }
    @On() vote(m: { k: string }, from: Ref<Client>): void {
      this.votes.add(m.k, from.id);
      if (this.votes.reached(m.k, 2) && !this.vetoed.has(m.k) && !this.done.has(m.k)) {
        this.done.add(m.k);
        for (const client of this.clients) client.got({ text: m.k });
      }
    }`;
  expect(refusalsOf(members, '{ counter: { moves: ["vote", "votes", "vetoed", "done"] } }')).toEqual([
    'RVN220 at "this.vetoed.has(m.k)"',
  ]);
});
