/** The tests of the sample's Raft library. Like the library, they import nothing of Riven. */
import { BATCH, INITIAL_STATE, Raft, type Entry, type Message } from "../../../samples/raft-library/raft.ts";

/** One server, whose disk survives `restart`. */
class Server {
  readonly log = new Map<number, Entry<number>>();
  readonly applied: number[] = [];
  raft: Raft<number>;
  private state = INITIAL_STATE;

  constructor(
    readonly id: string,
    private readonly cluster: Cluster,
  ) {
    this.raft = this.restart();
  }

  restart(): Raft<number> {
    const { id, cluster } = this;
    const others = cluster.ids.filter((other) => other !== id);
    this.raft = new Raft(
      id,
      others,
      { load: () => this.state, save: (state) => (this.state = state), log: () => this.log },
      () => cluster.below(1000) / 1000,
    );
    this.raft.onMessage((to, message) => cluster.inFlight.push({ from: id, to, message }));
    this.raft.onCommit((command) => this.applied.push(command));
    return this.raft;
  }
}

class Cluster {
  readonly inFlight: { from: string; to: string; message: Message<number> }[] = [];
  readonly servers: readonly Server[];

  constructor(
    readonly ids: readonly string[],
    private seed = 1,
  ) {
    this.servers = ids.map((id) => new Server(id, this));
  }

  below(bound: number): number {
    this.seed = (this.seed * 48271) % 2147483647;
    return this.seed % bound;
  }

  at(id: string | undefined): Server {
    const server = this.servers.find((candidate) => candidate.id === id);
    if (server === undefined) throw new Error(`There is no server ${String(id)}.`);
    return server;
  }

  /** Delivers messages until none is left, and loses those to other servers than `reachable`. */
  settle(reachable = this.ids): readonly Message<number>[] {
    for (const { from, to, message } of this.inFlight) if (reachable.includes(to)) this.at(to).raft.step(from, message);
    return this.inFlight.splice(0).map(({ message }) => message);
  }

  campaign(id: string): Raft<number> {
    const { raft } = this.at(id);
    for (const { term } = raft; raft.term === term;) raft.tick();
    return raft;
  }

  elect(id: string, reachable = this.ids): Raft<number> {
    const raft = this.campaign(id);
    this.settle(reachable);
    return raft;
  }
}

const THREE = ["a", "b", "c"];

it("commits at once if it is alone", () => {
  const cluster = new Cluster(["a"]);
  expect(cluster.at("a").raft.propose(1)).toBe(false);
  expect(cluster.elect("a").propose(2)).toBe(true);
  expect(cluster.at("a").applied).toEqual([2]);
});

it("commits only with a majority", () => {
  const cluster = new Cluster(THREE);
  const leader = cluster.elect("a");
  leader.propose(1);
  cluster.settle(["a"]);
  expect(cluster.at("a").applied).toEqual([]);
  leader.tick();
  cluster.settle(["a", "b"]);
  expect(cluster.at("a").applied).toEqual([1]);
});

it("sends in batches the entries that arrive while it waits for a follower", () => {
  const cluster = new Cluster(["a", "b"]);
  const leader = cluster.elect("a");
  for (let command = 0; command < BATCH + 3; command++) leader.propose(command);
  const sizes = cluster.settle().flatMap((message) => (message.type === "append" ? [message.entries.length] : []));
  expect(sizes).toEqual([1, BATCH, 2]);
});

it("remembers its vote after a restart", () => {
  const cluster = new Cluster(THREE);
  expect(cluster.elect("a", ["a", "b"]).isLeader).toBe(true);
  const request = { type: "requestVote", term: 1, lastIndex: 9, lastTerm: 1 } as const;
  cluster.at("b").restart().step("c", request);
  expect(cluster.settle([])).toEqual([{ type: "vote", term: 1, granted: false }]);
});

it("elects no server that lacks a committed entry", () => {
  const cluster = new Cluster(THREE);
  cluster.elect("a").propose(1);
  cluster.settle(["a", "b"]);
  expect(cluster.elect("c").isLeader).toBe(false);
  expect(cluster.elect("b").isLeader).toBe(true);
});

it("does not commit an entry of an earlier term by counting its replicas", () => {
  const cluster = new Cluster(THREE);
  cluster.elect("a").propose(1);
  cluster.settle(["a"]);
  cluster.at("a").restart();
  const leader = cluster.campaign("a");
  leader.step("b", { type: "vote", term: 2, granted: true });
  leader.step("b", { type: "appended", term: 2, ok: true, index: 2 });
  expect(cluster.at("a").applied).toEqual([]);
  leader.step("b", { type: "appended", term: 2, ok: true, index: 3 });
  expect(cluster.at("a").applied).toEqual([1]);
});

it.each([3, 5])("keeps %i servers in agreement through loss, repetition, reordering and restarts", (size) => {
  for (let seed = 1; seed <= 20; seed++) {
    const cluster = new Cluster([...THREE, "d", "e"].slice(0, size), seed);
    const { ids, inFlight, servers } = cluster;
    const leaders = new Map<number, Set<string>>();
    for (let step = 0; step < 2000; step++) {
      const [server, choice] = [cluster.at(ids[cluster.below(size)]), cluster.below(100)];
      if (choice < 1) server.restart();
      else if (choice < 15) server.raft.tick();
      else if (choice < 30) server.raft.propose(step);
      else
        for (const sent of inFlight.splice(cluster.below(inFlight.length + 1), 1)) {
          if (choice >= 40) cluster.at(sent.to).raft.step(sent.from, sent.message);
          if (choice >= 90) inFlight.push(sent);
        }
      for (const { id, raft } of servers)
        if (raft.isLeader) leaders.set(raft.term, (leaders.get(raft.term) ?? new Set<string>()).add(id));
    }
    expect([...leaders.values()].filter((ofTerm) => ofTerm.size > 1)).toEqual([]);

    // Once the network has healed, every server catches up.
    for (let round = 0; round < 40; round++)
      for (const { raft } of servers) {
        if (round === 30) raft.propose(-1);
        raft.tick();
        cluster.settle();
      }
    const { applied } = cluster.at("a");
    expect(applied.at(-1)).toBe(-1);
    expect(new Set(applied).size).toBe(applied.length);
    for (const server of servers) expect(server.applied).toEqual(applied);
  }
});
