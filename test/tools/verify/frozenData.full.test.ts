/** The simulator runs a role with frozen data through views. */
import { checkFixture } from "../../support/fixtures.ts";
import { SHORT_BUDGET, verifyGenerated } from "../../support/generatedClients.ts";

const files = {
  "protocol.ts": `import { Ask, Durable, Role } from "riven";
    @Role({ external: true }) export abstract class Client {}
    @Role() export class Notes {
      @Durable() private readonly notes = new Map<string, { readonly lines: readonly string[] }>([["a", { lines: [] }]]);
      @Ask() async add(m: { id: string; line: string }): Promise<number> {
        const note = { lines: [...(this.notes.get(m.id)?.lines ?? []), escape(m.line)] };
        this.notes.set(m.id, note);
        await new Promise((resolve) => setTimeout(resolve, 1));
        return note === this.notes.get(m.id) ? note.lines.length : 0;
      }
    }
    @Role() export class Counts {
      private readonly counts = new Map<string, number>();
      @Ask() count(m: { id: string }): void { this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + 1); }
    }`,
  "riven.plan.ts": `import { plan } from "riven";
    import { Counts } from "./protocol.ts";
    export default plan(Counts, { main: { by: "id", into: 2 } });`,
};

it("verifies a rewrite beside a role with frozen data", async () => {
  const checked = checkFixture({ files });
  expect([checked.errors, checked.schema?.roles["Notes"]?.durableFrozen]).toEqual([[], ["notes"]]);
  const { counterexample, brokenOutput, runs } = await verifyGenerated({ name: "notes", files }, checked, SHORT_BUDGET);
  expect(counterexample ?? brokenOutput).toBeUndefined();
  expect(runs).toBeGreaterThan(0);
});
