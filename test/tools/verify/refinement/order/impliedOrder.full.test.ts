import { verifySystem } from "../../../../../tools/verify/campaign/verifySystem.ts";
import { checkFixture, removeScratchFolder } from "../../../../support/fixtures.ts";
import { loadGenerated } from "../../../../support/generatedClients.ts";

afterAll(removeScratchFolder);

const files = {
  "protocol.ts": `import { Ask, Durable, On, Role, type Ref } from "riven";
    @Role({ external: true }) export abstract class Guest { abstract counted(m: { n: number }): void; }
    @Role() export class Shop {
      private opened = 0;
      private visits = 0;
      @Durable() private last = 0;
      @On() open(_: { id: string }, from: Ref<Guest>): void { this.opened++; from.counted({ n: this.opened }); this.visits++; }
      @On() take(_: { id: string }, from: Ref<Guest>): void { const n = ++this.visits; from.counted({ n }); this.last = n; }
      @Ask() latest(): number { return this.last; }
    }`,
  "riven.plan.ts": `import { plan } from "riven"; import { Shop } from "./protocol.ts";
    export default plan(Shop, { shelf: { moves: ["take"], hold: true }, ledger: { moves: ["last"], hold: true } });`,
};

it("orders two activations that one crash interrupts at different links of a chain", async () => {
  const { workloads, rewritten } = await loadGenerated({ name: "chain", files }, checkFixture({ files }));
  const reports = workloads.map(({ system }) =>
    verifySystem({ system, rewritten, faults: true, maxSteps: 1500, seeds: 100 }),
  );
  expect(reports.flatMap(({ violations }) => violations.map(({ summary }) => summary))).toEqual([]);
}, 120_000);
