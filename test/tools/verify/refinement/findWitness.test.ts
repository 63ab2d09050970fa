import { checkFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";
import { buildBudget } from "../../../../tools/build/verificationJob.ts";

afterAll(removeScratchFolder);

// The counter orders all bans. A ban whose forward is lost in a crash is replayed late, and so are all later bans,
// including one that woke a parked `ask`.
const files = {
  "protocol.ts": `
import { On, Role, type Ref } from "riven";

@Role({ external: true })
export abstract class Client {
  abstract reply(m: { id: string; v: string }): void;
}

@Role()
export class Server {
  private bans = 0;
  private readonly banned = new Map<string, { by: Record<string, string> }>();

  @On() ban(m: { id: string; user: string }, from: Ref<Client>): void {
    from.reply({ id: m.id, v: String(++this.bans) });
    if (!this.banned.has(m.user)) this.banned.set(m.user, { by: {} });
  }

  @On() ask(m: { id: string; user: string }, from: Ref<Client>): void {
    if (this.banned.get(m.user)) from.reply({ id: m.id, v: "banned" });
  }
}`,
  "riven.plan.ts": `
import { plan } from "riven";
import { Server } from "./protocol.ts";

export default plan(Server, { entry: { moves: ["banned", "ask"] } });`,
};

it("replays a parked message after the write that woke it, although a crash lost an earlier forward", async () => {
  const fixture = { name: "parked-behind-a-lost-forward", files };
  const checked = checkFixture(fixture);
  const report = await verifyGenerated(fixture, checked, buildBudget(checked.protocol));
  expect(report.counterexample?.problem).toBeUndefined();
  expect(report.runs).toBeGreaterThan(0);
});
