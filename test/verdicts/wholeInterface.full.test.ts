/** Protocol classes with their whole interface. Pausing all partitions for each message would be safe too, but useless. */
import { verifySystem } from "../../tools/verify/index.ts";
import { checkFixture, printVerification, readFixture, removeScratchFolder } from "../support/fixtures.ts";
import { loadGenerated } from "../support/generatedClients.ts";
import { runScript } from "../support/scriptedClients.ts";

type Messages = (n: number, key: string) => { readonly [target: string]: object };

/** For each fixture, the messages that prepare a key, and the frequent messages for it. */
const CASES: { readonly [fixture: string]: { readonly setup?: Messages; readonly frequent: Messages } } = {
  "acceptor-raises-its-ballot": {
    setup: (slot) => ({ "Acceptor.accept": { slot, ballot: 5, value: "a" } }),
    frequent: (slot) => ({ "Acceptor.accept": { slot: slot + 10, ballot: 5, value: "b" } }),
  },
  "broker-with-a-topic-limit": {
    setup: (_, topic) => ({ "Broker.publish": { topic, body: "first" } }),
    frequent: (_, topic) => ({
      "Broker.subscribe": { topic },
      "Broker.publish": { topic, body: "next" },
      "Broker.fetch": { topic, offset: 0 },
    }),
  },
  "coordinator-reports-totals": {
    frequent: (n, id) => ({ "Coordinator.run": { id, cents: n - 2, stamp: n }, "Coordinator.outcome": { id } }),
  },
  "gossip-with-two-generations": { frequent: (_, id) => ({ "Relay.rumour": { id, body: "news" } }) },
  "locks-indexed-by-session": {
    frequent: (_, name) => ({ "Locks.acquire": { name, session: "s" }, "Locks.release": { name, session: "s" } }),
  },
  "participant-locks-several-rows": {
    frequent: (_, key) => ({ "Shard.put": { key, value: "v" }, "Shard.get": { key } }),
  },
  "proposer-awaits-a-quorum": { frequent: (_, value) => ({ "Proposer.propose": { value } }) },
  "replica-with-watermarks": {
    frequent: (seq, digest) => ({
      "Replica.prePrepare": { view: 0, seq, digest },
      "Replica.prepare": { view: 0, seq, digest },
      "Replica.commit": { view: 0, seq, digest },
    }),
  },
};

const scriptOf = (messages: Messages = () => ({})) =>
  [1, 2, 3, 4, 5, 6]
    .flatMap((n) => Object.entries(messages(n, `key${String(n)}`)))
    .map(([target, payload]) => ["client", target, payload] as const);

async function load(name: string) {
  const fixture = readFixture(name);
  const { workloads, rewritten } = await loadGenerated(fixture, checkFixture(fixture));
  if (workloads[0] === undefined) throw new Error("No workload was generated.");
  return { system: workloads[0].system, rewritten };
}

afterAll(removeScratchFolder);

describe.each(Object.entries(CASES))("%s", (name, { setup, frequent }) => {
  let loaded: Awaited<ReturnType<typeof load>>;
  beforeAll(async () => {
    loaded = await load(name);
  });

  it("refines the original with faults", () => {
    const verification = verifySystem({ ...loaded, seeds: 20, faults: true });
    expect(printVerification(verification)).toMatch(/^refines/);
    expect(verification.coverage.crashes).toBeGreaterThan(0);
  });

  it("spreads its frequent messages over the partitions, without a barrier", () => {
    const [before, measured] = [scriptOf(setup), scriptOf(frequent)];
    const script = [...before, ...measured];
    const activations = runScript(loaded.system, loaded.rewritten, script)
      .activations.filter(({ node, handler }) => script.some(([, target]) => target === `${node.role}.${handler}`))
      .slice(before.length);
    const instances = activations.flatMap(({ fragments }) => fragments.map(({ instance }) => instance));
    expect(activations.length).toBeGreaterThanOrEqual(measured.length);
    expect(instances.map(({ component }) => component)).not.toContain("coordinator");
    expect(new Set(instances.map(({ partition }) => partition)).size).toBeGreaterThan(1);
  });
});

it("votes-are-verified-first checks its votes on several fronts, without a barrier and with faults", async () => {
  const loaded = await load("votes-are-verified-first");
  const { checker } = loaded.rewritten.routing.roles["Leader"]?.components ?? {};
  expect(checker).toMatchObject({ partitions: 3, ahead: { vote: { by: "from.id" } } });
  const verification = verifySystem({ ...loaded, seeds: 20, faults: true });
  expect(printVerification(verification)).toMatch(/^refines/);
  expect(verification.coverage.crashes).toBeGreaterThan(0);
  expect(verification.coverage.coordination.begun).toBe(0);
});
