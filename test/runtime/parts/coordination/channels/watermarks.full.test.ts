import { deploy } from "../../../../../runtime/index.ts";
import { randomScheduler, simulate } from "../../../../../tools/simulator/index.ts";
import { verifySystem } from "../../../../../tools/verify/index.ts";
import { checkFixture, printVerification, removeScratchFolder } from "../../../../support/fixtures.ts";
import { loadGenerated } from "../../../../support/generatedClients.ts";
import { serverFixture } from "../../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const payouts = (marker: string): string => `
  ${marker} private next = 0;
  private fee = 0;
  private readonly pending = new Map<number, { cents: number }>();
  @On() request(m: { cents: number }, from: Ref<Client>): void {
    const id = this.next++;
    this.pending.set(id, { cents: m.cents });
    from.got({ text: String(id) });
  }
  @On() charge(m: { fee: number }, from: Ref<Client>): void { this.fee = m.fee; from.got({ text: "set" }); }
  @On() approve({ id }: { id: number }, from: Ref<Client>): void {
    const fee = this.fee;
    const payout = this.pending.get(id);
    if (payout === undefined) return;
    this.pending.delete(id);
    from.got({ text: String(payout.cents - fee) });
  }`;
const APPROVALS = `moves: ["pending", "approve", "charge", "fee"]`;
const BANS = `
  private readonly counts = new Map<string, number>();
  private readonly banned = new Set<string>();
  @On() ban(m: { by: string; user: string }, from: Ref<Client>): void {
    this.counts.set(m.by, (this.counts.get(m.by) ?? 0) + 1);
    from.got({ text: String(this.counts.get(m.by)) });
    this.banned.add(m.user);
  }
  @On() ask(m: { user: string }, from: Ref<Client>): void { if (this.banned.has(m.user)) from.got({ text: "banned" }); }`;

it.each([
  ["approvals that read other state", payouts(""), `{ approvals: { ${APPROVALS} } }`],
  ["forwards that wait for the log", payouts("@Durable()"), `{ approvals: { ${APPROVALS} } }`],
  [
    "a partitioned upstream",
    BANS,
    `{ main: { by: "by", into: 3 }, list: { moves: ["banned", "ask"], by: "user", into: 2 } }`,
  ],
])("ends every wait, and refines the original, with %s", async (_, members, plan) => {
  const fixture = serverFixture(members, plan);
  const { workloads, rewritten } = await loadGenerated(fixture, checkFixture(fixture));
  const system = workloads[0]?.system;
  if (system === undefined) throw new Error("There is no workload.");
  const deployment = deploy(system, { rewritten, clients: 2 });
  for (const faults of [false, true]) {
    expect(printVerification(verifySystem({ system, rewritten, faults, seeds: 150 }))).toMatch(/^refines/);
    const runs = Array.from({ length: 20 }, (__, seed) =>
      simulate({ deployment, operations: 5, faults, scheduler: randomScheduler(seed) }),
    );
    expect(runs.some(({ channels }) => channels.parked > 0)).toBe(true);
    expect(runs.flatMap(({ parked }) => parked.map(({ handler }) => handler))).toEqual([]);
  }
});
