/** Checks that a seeded bug violates each node invariant of the samples. samples.test.ts checks that they hold. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { verifySystem } from "../../tools/verify/index.ts";
import { snapshotInvariants } from "../../runtime/system/invariants.ts";
import type { SystemDefinition } from "../../runtime/system/system.ts";
import { describeNightly } from "../support/tier.ts";
import { loadSample, SAMPLES } from "./sampleNames.ts";

interface Bug {
  readonly sample: string;
  /** The invariant that it breaks. */
  readonly breaks: string;
  readonly was: string;
  readonly is: string;
  readonly faults?: boolean;
}

const BUGS: readonly Bug[] = [
  {
    sample: "raft",
    breaks: "Server.oneLeaderPerTerm",
    was: "if (!this.isMajority(this.votes.size)) return;",
    is: "",
  },
  {
    sample: "raft",
    breaks: "Server.committedEntriesLast",
    was: "this.isMajority(replicas) && ",
    is: "",
  },
  {
    sample: "voting",
    breaks: "a ballot is decided only with every vote",
    was: "voters.size === this.participants.size",
    is: "voters.size === this.participants.size - 1",
  },
  {
    sample: "twopc",
    breaks: "Coordinator.committedOnlyWithEveryVote",
    was: "ballot.voters.size < this.participants.size",
    is: "ballot.voters.size < this.participants.size - 1",
  },
  {
    sample: "paxos",
    breaks: "Acceptor.oneValuePerBallot",
    was: "if (m.ballot === this.promised) this.log.set",
    is: "this.log.set",
  },
  {
    sample: "paxos",
    breaks: "Replica.oneValuePerSlot",
    was: "if (voters.size !== majority(this.acceptors.size)) return;",
    is: "if (voters.size < 1) return;",
    faults: true,
  },
  {
    sample: "paxos",
    breaks: "Replica.equalLogsMakeEqualStates",
    was: "this.log.set(m.slot, m.value);",
    is: "this.next = m.slot;\n    this.log.set(m.slot, m.value);",
  },
  {
    sample: "kvs",
    breaks: "Storage.collisionsAreCounted",
    was: "values.get(m.value) ?? values.size",
    is: "values.get(m.value) ?? values.size + 1",
  },
  {
    sample: "lock-server",
    breaks: "LockServer.oneHolder",
    was: "this.tokens.set(lock, token);",
    is: "",
  },
  {
    sample: "lock-server",
    breaks: "LockServer.noneWaitsInVain",
    was: "if (held) {\n      const { token, holder } = this.passOn(m.lock);",
    is: "if (held) {\n      this.grants.delete(m.lock);\n      const { token, holder } = { token: m.token, holder: undefined };",
  },
  {
    sample: "crdt-cart",
    breaks: "Replica.tagsMeanTheSameEverywhere",
    was: "this.additions.set(m.cart, additions.set(m.tag, m.item));",
    is: "this.additions.set(m.cart, additions.set(m.tag, `${m.item} as added`));",
  },
];

const folder = join(process.cwd(), "test/.tmp", `invariants-${String(process.pid)}`);
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

async function seedBug({ sample, breaks, was, is }: Bug): Promise<SystemDefinition> {
  const copy = join(folder, breaks);
  mkdirSync(copy, { recursive: true });
  cpSync(join(process.cwd(), "samples", sample), copy, { recursive: true });
  const protocol = join(copy, "protocol.ts");
  const source = readFileSync(protocol, "utf8");
  expect(source).toContain(was);
  writeFileSync(protocol, source.replace(was, is));
  return ((await import(join(copy, "run.ts"))) as { readonly default: SystemDefinition }).default;
}

it.each(BUGS.map((bug) => [bug.sample, bug.breaks, bug] as const))(
  "samples/%s: a seeded bug violates %s",
  async (_sample, breaks, bug) => {
    const system = await seedBug(bug);
    // Only the node invariants are under test, not those over the clients' history.
    const options = { seeds: 300, faults: bug.faults ?? false };
    const { violations } = verifySystem({ system: { ...system, invariants: snapshotInvariants(system) }, ...options });
    expect(violations[0]?.summary).toContain(`The invariant "${breaks}" does not hold`);
  },
);

describeNightly("samples/raft-library", () => {
  it.each([
    { breaks: "a repeated write", was: " && sequence > (old?.sequences[client] ?? -1)", is: "" },
    { breaks: "a volatile store", was: "@Durable() private readonly store", is: "private readonly store" },
  ])("$breaks violates linearizability", async (bug) => {
    const system = await seedBug({ sample: "raft-library", ...bug });
    const { violations } = verifySystem({ system, seeds: 300, faults: true });
    expect(violations[0]?.summary).toContain('linearizable key-value map" does not hold');
  });
});

it("has a seeded bug for every invariant", async () => {
  const systems = await Promise.all(SAMPLES.map(async (name) => (await loadSample(name)).system));
  const declared = systems.flatMap((system) => snapshotInvariants(system).map(({ name }) => name));
  expect([...new Set(declared)].sort()).toEqual([...new Set(BUGS.map(({ breaks }) => breaks))].sort());
});
