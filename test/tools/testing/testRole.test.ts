import { After, Ask, Every, journal, On, OnStart, peers, port, Role, self, timers, type Ref } from "riven";
import { OutcomeUnknown } from "riven/runtime";
import { testRole } from "riven/testing";

@Role({ external: true })
abstract class Client {
  abstract listed(m: { events: string[] }): void;
}

@Role()
class Voter {
  readonly me = self();
  readonly voters = peers(() => Voter);
  readonly timers = timers<"ring">();
  readonly log = journal<{ term: number }>();
  readonly events: string[] = [];

  @OnStart() begin(): void {
    this.events.push("start");
  }
  @Every(100) tick(): void {
    this.events.push("tick");
  }
  @After("ring") ring(key: string): void {
    this.events.push(key);
  }
  @On() list(_: object, from: Ref<Client>): void {
    from.listed({ events: this.events });
  }
  @Ask({ parameters: ["term", "candidate"], deadline: 50 }) vote(term: number, candidate: string): boolean {
    return term > 0 && candidate !== "";
  }
  @Ask() async elect(m: { term: number }): Promise<boolean[]> {
    this.log.append(m);
    this.timers.ring.set(500, "election");
    return await Promise.all([...this.voters.others].map((voter) => voter.vote(m.term, this.me.id)));
  }
}

const topology = { id: "b", peers: { Voter: ["a", "b", "c"] } };

afterEach(() => jest.useRealTimers());

describe("a role that is constructed with new", () => {
  it("is alone", async () => {
    const voter = new Voter();
    expect([await voter.elect({ term: 1 }), voter.me.id, voter.events]).toEqual([[], "local", []]);
    expect(JSON.parse(JSON.stringify(voter))).toMatchObject({ voters: { size: 0 } });
  });

  it("has its requests rejected, with help", async () => {
    await expect(new Voter().voters.at("a").vote(1, "b")).rejects.toThrow("testRole of riven/testing");
  });
});

it("records requests and journal records, and passes replies on", async () => {
  const node = testRole(Voter, [], topology);
  const votes = node.role.elect({ term: 1 });
  const requests = node.sent(Voter, "vote");
  expect(requests).toEqual(["a", "c"].map((to) => ({ to, payload: [1, "b"] })));
  for (const request of requests) await request.reply(request.to === "a");
  // @ts-expect-error -- the reply has the type of the handler's result
  await requests[0]?.reply("yes");
  expect([await votes, node.journal]).toEqual([[true, false], [{ term: 1 }]]);
});

it("rejects a request on demand, and at its deadline", async () => {
  const node = testRole(Voter, [], topology);
  const outcomes = Promise.all([1, 2].map((term) => node.role.elect({ term }).catch((error: unknown) => error)));
  await node.sent(Voter, "vote")[0]?.reject(new Error("busy"));
  await node.advance(50);
  expect(await outcomes).toEqual([new Error("busy"), expect.any(OutcomeUnknown)]);
});

it("copies a message when it is sent, and refuses to answer it", async () => {
  const node = testRole(Voter, []);
  node.role.list({}, node.ref(Client, "web"));
  await node.advance(100);
  const [message] = node.sent(Client, "listed");
  expect(message).toEqual({ to: "web", payload: { events: ["start"] } });
  expect(() => message?.reply()).toThrow("not a request");
});

it.each(["its own clock", "fake timers"])("fires timers in order, with %s", async (clock) => {
  if (clock === "fake timers") jest.useFakeTimers();
  const node = testRole(Voter, []);
  const { ring } = node.role.timers;
  for (const key of ["kept", "moved", "cleared"]) ring.set(10, key);
  ring.set(150, "moved");
  ring.clear("cleared");
  await node.advance(199);
  expect(node.role.events).toEqual(["start", "kept", "tick", "moved"]);
  await node.advance(1);
  expect(node.role.events.at(-1)).toBe("tick");
});

it("supplies ports, whose calls are otherwise rejected", async () => {
  @Role()
  class Shop {
    readonly orders = port<{ count(): Promise<number> }>("orders");
  }
  const orders = (): object => ({ count: () => Promise.resolve(3) });
  expect(await testRole(Shop, [], { ports: { orders } }).role.orders.count()).toBe(3);
  await expect(new Shop().orders.count()).rejects.toThrow("orders.count was called outside a Riven node");
});

it("rejects a call of a port at its deadline", async () => {
  @Role()
  class Shop {
    readonly orders = port<{ count(): Promise<number> }>("orders", { deadline: 50 });
  }
  const node = testRole(Shop, [], { ports: { orders: () => ({ count: () => new Promise(() => undefined) }) } });
  const count = node.role.orders.count();
  await node.advance(50);
  await expect(count).rejects.toThrow("orders did not answer count within 50 ms");
});

it("advances Date under fake timers", async () => {
  jest.useFakeTimers({ now: 0 });
  await testRole(Voter, []).advance(250);
  expect(Date.now()).toBe(250);
});
