/** What a counterexample says that the clients saw, for rewrites that were forced past the static checker. */
import { excerptOf } from "../../../../tools/verify/counterexample/diagram/excerpt.ts";
import { explainCounterexample, shrinkViolation, verifySystem } from "../../../../tools/verify/index.ts";
import { printHeadline } from "../../../../tools/verify/verdict.ts";
import { checkFixture, loadBoth, removeScratchFolder } from "../../../support/fixtures.ts";

afterAll(removeScratchFolder);

/** Each partition has its own `guests`. The client's n-th operation is `request`, an expression in `n` and `id`. */
async function explain(handlers: string, request: string, budget = 100) {
  const files = {
    "protocol.ts": `import { Ask, On, Role, type Ref } from "riven";
      @Role({ external: true }) export abstract class Client { abstract inside(m: { id: string; guests: number }): void; }
      @Role() export class Hall {
        private readonly seen = new Set<string>();
        private guests = 0;
        ${handlers}
      }`,
    "riven.plan.ts": `import { plan } from "riven";
      import { Hall } from "./protocol.ts";
      export const network = "unordered";
      export default plan(Hall, { main: { by: "id", into: 2 } });`,
    "run.ts": `import { peer } from "riven";
      import { instances, system } from "riven/runtime";
      import { Client, Hall } from "./protocol.ts";
      class Driver extends Client {
        private readonly hall = peer(() => Hall);
        request(n: number) { const id = "g" + String(n); return ${request}; }
        inside(m: { id: string }): string { return m.id; }
      }
      export default system({ name: "hall", roles: [instances(Hall, 1)], clients: { driver: Driver } });`,
  };
  const systems = { ...(await loadBoth({ name: "hall", files }, checkFixture({ files }, true))), clients: 1 };
  const [violation] = verifySystem({ ...systems, seeds: 50 }).violations;
  const shrunk = violation && shrinkViolation({ ...systems, budget }, violation);
  const explained = shrunk && explainCounterexample(systems, shrunk.counterexample);
  if (explained?.diagram === undefined) throw new Error("The forced rewrite has no counterexample.");
  return { ...explained, diagram: explained.diagram, headline: printHeadline(explained.headline) };
}

const enter = (result: string): string =>
  `@Ask() enter(m: { id: string }) { this.seen.add(m.id); this.guests++; return ${result}; }`;

it("names a value that two messages share", async () => {
  const { headline } = await explain(
    "@On() enter(m: { id: string }, from: Ref<Client>): void { this.seen.add(m.id); from.inside({ id: m.id, guests: ++this.guests }); }",
    "(this.hall.enter({ id }), id)",
  );
  expect(headline).toBe(
    "client-1 received two `inside` messages with `guests: 1`; the original's second has `guests: 2`",
  );
});

it("quotes only the part of a large result that differs", async () => {
  const { headline } = await explain(
    enter('{ log: "x".repeat(5000), guests: this.guests }'),
    "this.hall.enter({ id })",
  );
  expect(headline).toMatch(
    /^the call `enter\(\{ id: "g\d" \}\)` returned `guests: 1`; the original returns `guests: 2`$/,
  );
});

it("says that a call failed, without the stack in its message", async () => {
  const { headline, problem } = await explain(
    `${enter("true")}
    @Ask() leave(m: { id: string }): number {
      if (this.guests === 0) throw new RangeError("the hall is empty" + "\\n    at frame".repeat(50));
      this.seen.delete(m.id);
      return --this.guests;
    }`,
    "n === 0 ? this.hall.enter({ id }) : this.hall.leave({ id }).catch(() => undefined)",
  );
  expect(headline).toBe(
    'the call `leave({ id: "g1" })` failed with `RangeError: the hall is empty…`; the original returns `0`',
  );
  expect(problem.summary).not.toContain("at frame");
});

it("extends the smallest run until a client sees the difference", async () => {
  const { headline } = await explain(enter("this.guests >= 3"), "this.hall.enter({ id })");
  expect(headline).toMatch(/returned `false`; the original returns `true`$/);
});

it("blames no answer that the original gives in another order", async () => {
  // The calls are concurrent, and either may be the first.
  const { headline } = await explain(
    `${enter("true")} @Ask() peek(m: { id: string }): boolean { return this.seen.has(m.id) || this.guests > 0; }`,
    'n === 0 ? Promise.all([this.hall.enter({ id }), this.hall.peek({ id: "g1" }), this.hall.enter({ id: "g1" })]) : Promise.resolve()',
  );
  expect(headline).toMatch(/^no client could tell this run from a run of the original/);
});

it("omits the activations on which the difference does not depend", async () => {
  const { diagram } = await explain(
    `${enter("this.guests")} @Ask() knock(m: { id: string }): boolean { return this.seen.has(m.id); }`,
    "n < 2 ? this.hall.enter({ id }) : this.hall.knock({ id })",
    0,
  );
  const { diagram: excerpt, omitted } = excerptOf(diagram);
  expect(omitted).toBe(2);
  expect(excerpt.rewritten.rows.filter(({ name }) => name.startsWith("knock"))).toEqual([]);
});
