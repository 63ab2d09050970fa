import { On, peer, Role, type Ref } from "riven";
import { deploy, instances, system } from "../../../../runtime/index.ts";
import paxos from "../../../../samples/paxos/bench.ts";
import voting from "../../../../samples/voting/run.ts";
import { takeProfile } from "../../../../tools/performance/measure/takeProfile.ts";
import { fixedProfile, untimed } from "../optimizer/fixedProfile.ts";

it("counts the activations, messages and hops of a command, and the same ones every time", () => {
  const profile = fixedProfile(voting);
  const { propose, voted } = profile.roles["Leader"]?.handlers ?? {};
  expect(profile.hops).toBe(4);
  expect(voted?.activations).toBeCloseTo(3, 1);
  expect(voted?.senders).toEqual({ Participant: 3 });
  expect(propose?.sends["Participant.vote"]?.copies).toContainEqual(["id", "id"]);
  expect(propose?.sends["Participant.vote"]?.copies).not.toContainEqual(["from.id", "id"]);
  expect(propose?.sends["Participant.vote"]).toMatchObject({ messages: expect.closeTo(3, 1) as number, nodes: 3 });
  expect(voted?.columns["id"]).toEqual([]);
  expect(voted?.columns["from.id"]?.map(([, share]) => share.toFixed(2))).toEqual(["0.33", "0.33", "0.33"]);
  expect(fixedProfile(voting)).toEqual(profile);
});

it("fires timers by a clock that advances with the commands", () => {
  const { p2b, votesOverdue, upkeep, beat } = fixedProfile(paxos).roles["Proposer"]?.handlers ?? {};
  expect(votesOverdue).toBeUndefined();
  expect(upkeep?.activations).toBeGreaterThan(0);
  expect(beat?.activations).toBeLessThan(0.03);
  expect(p2b?.activations).toBeLessThan(3.4);
  // A slot is frequent only while it is in flight, but the ballot never changes.
  expect([p2b?.columns["slot"], p2b?.columns["ballot"]?.[0]?.[1]]).toEqual([[], 1]);
});

@Role({ external: true })
abstract class Client {
  abstract done(m: { id: string }): void;
}

@Role()
class Server {
  @On() work(m: { id: string }, from: Ref<Client>): void {
    if (m.id !== "") throw new Error("out of order");
    from.done(m);
  }
}

class Driver extends Client {
  private readonly server = peer(() => Server);

  request(n: number): string {
    this.server.work({ id: String(n) });
    return String(n);
  }

  done(m: { id: string }): string {
    return m.id;
  }
}

it("reports a workload in which nothing completes, with the first failure", () => {
  const broken = system({ name: "broken", roles: [instances(Server, 1)], clients: { driver: Driver } });
  expect(() => fixedProfile(broken)).toThrow(
    "No command completed. The most common problem: Server.work threw: Error: out of order",
  );
});

@Role()
class Store {
  @On() read(m: { id: string; key: string; n: number }, from: Ref<Client>): void {
    from.done({ id: m.id });
  }

  @On() write(m: { id: string; n: number }, from: Ref<Client>): void {
    from.done({ id: m.id });
  }
}

class PeriodicDriver extends Client {
  private readonly store = peer(() => Store);

  request(n: number): string {
    const id = String(n);
    if (n % 100 >= 80) this.store.write({ id, n });
    else this.store.read({ id, n, key: n % 100 >= 40 ? "hot" : id });
    return id;
  }

  done(m: { id: string }): string {
    return m.id;
  }
}

it.each([16, 64])("sees the mix and the hot key of %i clients that choose by n % 100", (clients) => {
  const periodic = system({ name: "periodic", roles: [instances(Store, 1)], clients: { driver: PeriodicDriver } });
  const { roles, coversPeriod } = takeProfile(deploy(periodic, { clients }), { variants: [] }, untimed(10_000));
  const { read, write } = roles["Store"]?.handlers ?? {};
  expect([coversPeriod, write?.activations]).toEqual([true, expect.closeTo(0.2, 1)]);
  expect(read?.columns["key"]).toEqual([["hot", expect.closeTo(0.5, 1)]]);
  expect(read?.columns["n"]).toEqual([]);
});

it("reports a profile that is too short to see every remainder", () => {
  expect(takeProfile(deploy(voting, { clients: 64 }), { variants: [] }, untimed(3000)).coversPeriod).toBe(false);
});
