import { verifySystem } from "../../../../tools/verify/index.ts";
import { checkFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { loadGenerated } from "../../../support/generatedClients.ts";

afterAll(removeScratchFolder);

const files = {
  "protocol.ts": `
    import { On, Role, type Ref } from "riven";
    @Role({ external: true })
    export abstract class Client {
      abstract greeted(m: { name: string; count: number }): void;
    }
    @Role()
    export class Server {
      private count = 0;
      @On() greet(m: { names: ("a" | "b")[] }, from: Ref<Client>): void {
        this.count += 1;
        for (const name of m.names) from.greeted({ name, count: this.count });
      }
    }`,
  "riven.plan.ts": `
    import { plan } from "riven";
    import { Server } from "./protocol.ts";
    export default plan(Server, { sender: { moves: ["greet -> Client.greeted"] } });`,
};

it("accepts a lost forward with an operand that the original's empty loop never reads", async () => {
  const { workloads, rewritten } = await loadGenerated({ name: "empty-loop", files }, checkFixture({ files }));
  const violations = workloads.flatMap(
    ({ system }) => verifySystem({ system, rewritten, clients: 3, seeds: 100, faults: true }).violations,
  );
  expect(violations.map(({ summary }) => summary)).toEqual([]);
});
