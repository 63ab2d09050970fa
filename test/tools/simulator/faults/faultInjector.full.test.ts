import { deploy } from "../../../../runtime/system/deploy.ts";
import {
  nameOfTimer,
  randomScheduler,
  recordChoices,
  replayScheduler,
  simulate,
  type FaultOptions,
  type Fragment,
  type SimulatedRun,
} from "../../../../tools/simulator/index.ts";
import { NO_FAULTS } from "../../../../tools/simulator/trace/run.ts";
import { counters, countersByName } from "../../../fixtures/verify/counters.ts";
import { leases, leasesByLock } from "../../../fixtures/verify/lease.ts";
import { repliesDecoupled, boxesByBox, vault } from "../../../fixtures/verify/vault.ts";
import { rewrittenVoting, voting } from "../../../fixtures/verify/voting.ts";

const SEEDS = Array.from({ length: 60 }, (_, index) => index + 1);

const deployments = {
  voting: deploy(voting, { rewritten: rewrittenVoting, clients: 2 }),
  vault: deploy(vault, { rewritten: boxesByBox, clients: 2 }),
  repliesDecoupled: deploy(vault, { rewritten: repliesDecoupled, clients: 2 }),
  counters: deploy(counters, { rewritten: countersByName, clients: 2 }),
  leases: deploy(leases, { rewritten: leasesByLock, clients: 2 }),
};
type Name = keyof typeof deployments;

function run(name: Name, seed: number, faults: FaultOptions | undefined = true): SimulatedRun {
  return simulate({ deployment: deployments[name], operations: 4, scheduler: randomScheduler(seed), faults });
}

/** Returns the fragments in execution order. */
function inOrder(activations: SimulatedRun["activations"]): readonly Fragment[] {
  const first = ({ accesses }: Fragment): number => accesses[0]?.sequence ?? -1;
  return activations.flatMap(({ fragments }) => fragments).sort((a, b) => first(a) - first(b));
}

function fragmentsOf({ activations }: SimulatedRun): readonly Fragment[] {
  return activations.flatMap(({ fragments, undone }) => [...fragments, ...undone]);
}

describe("a run with faults", () => {
  it("is determined by its seed, and can be replayed from its choices", () => {
    for (const seed of [1, 2, 3]) {
      const { hash } = run("vault", seed);
      expect(run("vault", seed).hash).toBe(hash);
      const recording = recordChoices(randomScheduler(seed));
      const options = { deployment: deployments.vault, operations: 4, faults: true };
      expect(simulate({ ...options, scheduler: recording.scheduler }).hash).toBe(hash);
      expect(simulate({ ...options, scheduler: replayScheduler(recording.choices) }).hash).toBe(hash);
    }
  });

  it("has the schedule of the fault-free run if no fault occurs", () => {
    for (const seed of [1, 2, 3]) {
      expect(run("voting", seed, {}).hash).toBe(run("voting", seed, false).hash);
      expect(run("vault", seed, {}).hash).toBe(run("vault", seed, false).hash);
    }
    const { faults } = recordChoices(randomScheduler(1)).choices;
    const calm = simulate({
      deployment: deployments.vault,
      operations: 4,
      scheduler: replayScheduler({ faults }),
      faults: true,
    });
    expect(calm.faults).toEqual(NO_FAULTS);
    expect(calm.operations.completed).toBe(8);
  });

  it("injects only the requested faults, at rates that vary between runs", () => {
    const losses = SEEDS.map((seed) => run("voting", seed, { losses: true }).faults);
    expect(losses.every(({ crashes }) => crashes === 0)).toBe(true);
    expect(losses.some((faults) => faults.losses > 5)).toBe(true);
    expect(losses.some((faults) => faults.losses === 0)).toBe(true);
    const crashes = SEEDS.map((seed) => run("voting", seed, { crashes: true }).faults);
    expect(crashes.some((faults) => faults.crashes > 3)).toBe(true);
    expect(crashes.some((faults) => faults.crashes === 0)).toBe(true);
  });

  it("ends with all faults repaired, so delayed messages arrive", () => {
    for (const seed of SEEDS) {
      const { operations } = run("voting", seed, { clogs: true });
      expect({ seed, ...operations }).toEqual({ seed, issued: 8, completed: 8 });
    }
  });
});

describe("stable storage", () => {
  it("holds each message until the records that it depends on are stable", () => {
    let waited = 0;
    for (const seed of SEEDS) {
      for (const { durability, sent } of fragmentsOf(run("vault", seed))) {
        if (durability.position === undefined) continue;
        for (const { sentAt, handler } of sent) {
          const early =
            sentAt < (durability.stableAt ?? Infinity) ? [`seed ${String(seed)}: ${handler} left early`] : [];
          expect(early).toEqual([]);
        }
        waited += sent.length;
      }
    }
    expect(waited).toBeGreaterThan(200);
  });

  it("loses only fragments that have released no message", () => {
    const lost = SEEDS.flatMap((seed) =>
      fragmentsOf(run("repliesDecoupled", seed)).filter(({ durability }) => durability.lost),
    );
    expect(lost.length).toBeGreaterThan(5);
    expect(lost.filter(({ durability }) => durability.hasSent)).toEqual([]);
  });
});

describe("an instance without volatile state", () => {
  it("is replaced alone, and its lost fragments are undone", () => {
    let undone = 0;
    for (const seed of SEEDS) {
      const { activations, restarts } = run("counters", seed);
      expect(restarts).toEqual([]);
      for (const activation of activations) {
        undone += activation.undone.length;
        for (const { durability, sent } of activation.undone)
          expect([seed, durability.lost, durability.hasSent, sent]).toEqual([seed, true, false, []]);
      }
    }
    expect(undone).toBeGreaterThan(5);
  });
});

describe("a restarted node", () => {
  it("begins a new incarnation, in which no fragment of an older activation runs", () => {
    for (const seed of SEEDS) {
      const { activations, restarts, faults } = run("repliesDecoupled", seed);
      expect(restarts.map(({ ended }) => ended)).toEqual(restarts.map((_, index) => index));
      expect(faults.restarts).toBe(restarts.length);
      for (const { incarnation, fragments } of activations)
        for (const fragment of fragments) expect([seed, fragment.incarnation]).toEqual([seed, incarnation]);
    }
  });

  it("runs its recovery handler first and once on each partition, unless another crash interrupts it", () => {
    let recoveries = 0;
    let interrupted = 0;
    for (const seed of SEEDS) {
      const { activations, restarts } = run("vault", seed);
      const recovered = activations.filter(({ cause }) => cause.kind === "recover");
      const incarnations = recovered.map(({ incarnation }) => incarnation);
      expect(incarnations).toEqual([...new Set(incarnations)]);
      for (const { fragments, incarnation } of recovered) {
        const partitions = fragments.map(({ instance }) => instance.partition).sort();
        expect(partitions).toEqual([...new Set(partitions)]);
        if (incarnation === restarts.length) expect(partitions).toEqual([0, 1, 2]);
        else if (partitions.length < 3) interrupted++;
      }
      if (restarts.length > 0) expect(incarnations).toContain(restarts.length);
      const recoveredAt = new Set<string>();
      for (const { handler, instance, incarnation, accesses } of inOrder(activations)) {
        const key = `${String(instance.partition)} ${String(incarnation)}`;
        if (handler === "recovered") recoveredAt.add(key);
        else if (incarnation > 0 && accesses.length > 0)
          expect([seed, [...recoveredAt]]).toEqual([seed, expect.arrayContaining([key])]);
      }
      recoveries += recoveredAt.size;
    }
    expect(recoveries).toBeGreaterThan(60);
    expect(interrupted).toBeGreaterThan(0);
  });
});

describe("one-shot timers", () => {
  it("fire only while they are set, and never after being cleared or lost in a crash", () => {
    let fired = 0;
    for (const seed of SEEDS) {
      for (const faults of [true, false]) {
        const accesses = fragmentsOf(run("leases", seed, faults)).flatMap((fragment) =>
          fragment.accesses.map((access) => ({ ...access, incarnation: fragment.incarnation })),
        );
        const state = new Map<string, string>();
        for (const { cell, kind, value, instance, incarnation } of accesses.sort((a, b) => a.sequence - b.sequence)) {
          if (!cell.name.startsWith("timer ")) continue;
          const timer = `${String(instance.number)} ${String(incarnation)} ${cell.name}`;
          if (kind === "write") state.set(timer, value);
          else expect([seed, timer, state.get(timer)]).toEqual([seed, timer, "set"]);
          if (value === "fired") fired++;
        }
      }
    }
    expect(fired).toBeGreaterThan(100);
  });

  it("have all fired at quiescence, unless they are set repeatedly", () => {
    for (const seed of SEEDS) {
      const { pendingTimers } = run("leases", seed);
      expect([seed, [...pendingTimers.values()].flat().map(nameOfTimer)]).toEqual([seed, []]);
    }
  });
});
