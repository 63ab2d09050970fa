import { randomBytes } from "node:crypto";
import { On, peer, Role, type Ref } from "riven";
import { deploy } from "../../../runtime/system/deploy.ts";
import {
  HostCallError,
  randomScheduler,
  recordChoices,
  replayScheduler,
  simulate,
  type Scheduler,
  type Concern,
  type SimulatedRun,
} from "../../../tools/simulator/index.ts";
import { instances, system } from "../../../runtime/system/declareSystem.ts";
import { batcher } from "../../fixtures/verify/batcher.ts";
import { heartbeat } from "../../fixtures/verify/heartbeat.ts";
import { replica } from "../../fixtures/verify/replica.ts";
import { rewrittenVoting, voting } from "../../fixtures/verify/voting.ts";

const deployment = deploy(voting, { rewritten: rewrittenVoting, clients: 2 });

function run(scheduler: Scheduler): SimulatedRun {
  return simulate({ deployment, operations: 3, scheduler });
}

describe("a run", () => {
  it("is determined by its seed", () => {
    const hashes = [1, 2, 3].map((seed) => run(randomScheduler(seed)).hash);
    expect([1, 2, 3].map((seed) => run(randomScheduler(seed)).hash)).toEqual(hashes);
    expect(new Set(hashes).size).toBe(3);
  });

  it("can be replayed from its choices, and accepts any list of numbers", () => {
    const recording = recordChoices(randomScheduler(7));
    const { hash } = run(recording.scheduler);
    expect(run(replayScheduler(recording.choices)).hash).toBe(hash);
    const shrunk = { ...recording.choices, network: recording.choices.network.map((choice) => choice >> 1) };
    expect(run(replayScheduler(shrunk)).operations.completed).toBe(6);
    expect(run(replayScheduler({ schedule: [], network: [], workload: [] })).operations.completed).toBe(6);
  });

  it("becomes quiescent with every operation complete and every message handled", () => {
    const { operations, activations, external, forwards, problems } = run(randomScheduler(1));
    expect(operations).toEqual({ issued: 6, completed: 6 });
    expect(problems).toEqual([]);
    expect(forwards).toBe(6);
    const sent = activations.flatMap(({ fragments }) =>
      fragments.flatMap((fragment) => fragment.sent.map(({ id }) => id)),
    );
    const inputs = external.filter(({ event }) => event.kind === "sent").map(({ message }) => message.id);
    const outputs = external.filter(({ event }) => event.kind === "received").map(({ message }) => message.id);
    const handled = activations.map(({ id }) => id);
    const ascending = (a: number, b: number): number => a - b;
    expect([...sent, ...inputs].sort(ascending)).toEqual([...handled, ...outputs].sort(ascending));
  });

  it("records the instance, messages and accesses of each fragment", () => {
    const { activations } = run(randomScheduler(1));
    const proposal = activations.find(({ handler }) => handler === "propose");
    expect(proposal?.fragments.map(({ instance, handler }) => [instance.component, handler])).toEqual([
      ["main", "propose"],
      ["broadcaster", "proposeVote"],
    ]);
    expect(proposal?.fragments.map(({ sent }) => sent.length)).toEqual([0, 3]);
    const vote = activations.find(({ handler }) => handler === "voted");
    const accesses = vote?.fragments[0]?.accesses.map(({ kind, cell, value }) => `${kind} ${cell.name}: ${value}`);
    expect(accesses?.slice(0, 3)).toEqual([
      "read votes: a Map",
      expect.stringMatching(/^read votes\["client-\d:\d"\]: undefined$/),
      "read votes: a Map",
    ]);
    expect(accesses?.[3]).toMatch(/^write votes\["client-\d:\d"\]: a Set$/);
  });

  it("reorders messages, except those to FIFO handlers", () => {
    const orders = (seed: number): number[] => {
      const { activations } = simulate({
        deployment: deploy(replica, { clients: 3 }),
        operations: 3,
        scheduler: randomScheduler(seed),
      });
      const messages = activations.flatMap(({ cause }) => (cause.kind === "message" ? [cause.message] : []));
      return messages.filter(({ handler }) => handler === "apply").map(({ id }) => id);
    };
    for (let seed = 1; seed <= 50; seed++) expect(orders(seed)).toEqual([...orders(seed)].sort((a, b) => a - b));
    const arrivals = run(randomScheduler(1)).activations.map(({ id }) => id);
    expect(arrivals).not.toEqual([...arrivals].sort((a, b) => a - b));
  });

  it("runs start handlers first, and fires timers a bounded number of times, including at quiescence", () => {
    for (let seed = 1; seed <= 20; seed++) {
      const { activations } = simulate({
        deployment: deploy(heartbeat, { clients: 2 }),
        operations: 3,
        scheduler: randomScheduler(seed),
      });
      expect(activations[0]?.handler).toBe("greet");
      const beats = activations.flatMap(({ cause }) => (cause.kind === "timer" ? [cause.atQuiescence] : []));
      expect(beats).toHaveLength(6);
      expect(beats.filter((isQuiescent) => isQuiescent).length).toBeGreaterThanOrEqual(3);
    }
    const waited = simulate({
      deployment: deploy(batcher, { clients: 2 }),
      operations: 3,
      scheduler: randomScheduler(1),
    });
    expect(waited.operations.completed).toBeGreaterThan(0);
  });
});

it("uses a separate random stream for each concern", () => {
  const draw = (scheduler: Scheduler, concern: Concern): number[] =>
    Array.from({ length: 20 }, () => scheduler.choose(1000, concern));
  const undisturbed = randomScheduler(3);
  const disturbed = randomScheduler(3);
  draw(disturbed, "network");
  draw(disturbed, "workload");
  expect(draw(disturbed, "schedule")).toEqual(draw(undisturbed, "schedule"));
  expect(draw(undisturbed, "network")).not.toEqual(draw(undisturbed, "workload"));
});

describe("host time and randomness", () => {
  @Role({ external: true })
  abstract class Client {
    abstract answer(m: { n: number }): void;
  }

  let call: () => unknown = () => undefined;

  @Role()
  class Oracle {
    @On() query(m: { n: number }, from: Ref<Client>): void {
      try {
        call();
      } catch {
        // This hides the error from the node, but not from the simulator.
      }
      from.answer(m);
    }
  }

  class Asker extends Client {
    private readonly oracle = peer(() => Oracle);

    request(n: number): string {
      this.oracle.query({ n });
      return String(n);
    }

    answer(m: { n: number }): string {
      return String(m.n);
    }
  }

  const oracle = system({ name: "oracle", roles: [instances(Oracle, 1)], clients: { driver: Asker } });
  const consult = (): SimulatedRun =>
    simulate({ deployment: deploy(oracle), operations: 1, scheduler: randomScheduler(1) });

  it.each<[string, () => unknown]>([
    ["Date.now()", () => Date.now()],
    ["new Date()", () => new Date()],
    ["Math.random()", () => Math.random()],
    ["performance.now()", () => performance.now()],
    ["setTimeout()", () => setTimeout(() => undefined, 0)],
    ["crypto.randomUUID()", () => crypto.randomUUID()],
    ["crypto.randomBytes()", () => randomBytes(4)],
  ])("rejects %s by name, and restores it afterwards", (name, use) => {
    call = use;
    expect(consult).toThrow(HostCallError);
    expect(consult).toThrow(`${name} was called by a handler`);
    expect(use).not.toThrow();
  });

  it("allows a date constructed from a given value", () => {
    call = () => new Date(0).toISOString();
    expect(consult().operations.completed).toBe(1);
  });
});
