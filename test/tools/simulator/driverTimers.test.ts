import { Every } from "riven";
import type { ProtocolSchema } from "../../../decorators/schema.ts";
import { deploy, type ExternalClients } from "../../../runtime/index.ts";
import { runInMemory } from "../../../tools/cluster/load/runInMemory.ts";
import { steadyRun } from "../../../tools/performance/measure/steadyRun.ts";
import { randomScheduler, recordChoices, replayScheduler, simulate } from "../../../tools/simulator/index.ts";
import { replay, shrinkViolation, verifySystem } from "../../../tools/verify/index.ts";
import {
  Named,
  Patient,
  Periodic,
  Resigning,
  retries,
  WithInterval,
  WithTimeout,
} from "../../fixtures/verify/retries.bound.ts";
import { measureProgress } from "../../support/cluster/measureProgress.ts";

type Driver = ExternalClients["driver"];

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];
const AS_WRITTEN = { components: {}, routing: { roles: {} } };

describe.each<[string, Driver]>([
  ["@Every", Periodic],
  ["@OnStart and @After", Named],
  ["setTimeout", WithTimeout],
  ["setInterval", WithInterval],
  ["a timer that ends the operation", Resigning],
])("a driver with %s completes the requests that a server ignores at first", (_, driver) => {
  const system = retries(driver, 1);
  const deployment = deploy(system, { clients: 2 });

  it("in the simulator, whose runs still end", () => {
    const runs = SEEDS.map((seed) => simulate({ deployment, operations: 4, scheduler: randomScheduler(seed) }));
    expect(runs.filter(({ isQuiescent, problems }) => !isQuiescent || problems.length > 0)).toEqual([]);
    expect(runs.map(({ operations }) => operations.completed)).toContain(8);
  });

  it("in a profile", () => {
    const summary = steadyRun(deployment, { commands: 60, inFlight: 1 }, { endWindow: () => undefined });
    expect(summary).toMatchObject({ unanswered: 0, problem: undefined });
  });

  it("under real load", async () => {
    const load = { clients: 1, inflight: 1, warmUpSeconds: 0 };
    const { commands, processes } = await measureProgress((seconds) =>
      runInMemory(system, { ...load, seconds: seconds / 8 }),
    );
    expect(processes).toMatchObject([{ failures: 0 }]);
    expect(commands).toBeGreaterThan(0);
  });
});

it.each<Driver>([Periodic, Named, WithTimeout, WithInterval])(
  "finds, shrinks and replays a retry of %p that overtakes the reply",
  (driver) => {
    const options = { system: retries(driver, 0), rewritten: AS_WRITTEN };
    const [violation = { seed: 0 }] = verifySystem({ ...options, seeds: 30 }).violations;
    expect(violation).toMatchObject({ kind: "invariant" });
    const { setup, choices } = shrinkViolation({ ...options, budget: 150 }, violation).counterexample;
    expect(setup).toMatchObject({ clients: 1, operations: 1 });
    expect(replay({ ...options, ...setup, choices })).toMatchObject({ verdict: "counterexample" });
    expect(replay({ ...options, ...setup, choices: { ...choices, drivers: [] } })).toEqual({ verdict: "refines" });
  },
);

it("replays a run that was recorded without the choices for the timers of drivers", () => {
  const settings = { operations: 4, faults: true };
  for (const seed of SEEDS) {
    const { scheduler, choices } = recordChoices(randomScheduler(seed));
    const { hash } = simulate({ ...settings, deployment: deploy(retries(Patient, 0), { clients: 2 }), scheduler });
    const { drivers: _drivers, ...stored } = choices;
    const deployment = deploy(retries(Periodic, 0), { clients: 2 });
    expect(simulate({ ...settings, deployment, scheduler: replayScheduler(stored) }).hash).toBe(hash);
  }
});

const SCHEMA: ProtocolSchema = {
  roles: { Client: { external: true, handlers: { added: { senders: ["Counter"] } }, parameters: [], durable: {} } },
  definitions: {},
};

it("reports neither the helpers of a driver nor its fired timers as unreached", () => {
  const system = { ...retries(Named, 1), schema: SCHEMA, invariants: [] };
  expect(verifySystem({ system, rewritten: AS_WRITTEN, seeds: 3 }).reach.unreachedHandlers).toEqual([]);
});

it("refuses a timer that has the name of a message", () => {
  class Confused extends Patient {
    @Every(5) override added(): string {
      return "";
    }
  }
  expect(() => deploy({ ...retries(Confused, 0), schema: SCHEMA })).toThrow("Move its decorator to another method.");
});
