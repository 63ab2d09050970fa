import { printProgress } from "../../../../tools/performance/bench/progress.ts";
import { renderProfiles, renderSummary } from "../../../../tools/performance/bench/renderSummary.ts";
import type {
  Capacity,
  Comparison,
  ProcessWindow,
  Purpose,
  Trial,
  Window,
} from "../../../../tools/performance/bench/result.ts";
import { schedule } from "../../../../tools/performance/bench/schedule.ts";
import { isIncomplete, summarise } from "../../../../tools/performance/bench/summary.ts";

function windowFor(purpose: Purpose, commandsPerSecond: number, cost: number, discarded: string | null = null): Window {
  const busiest: ProcessWindow = {
    name: "Leader/leader#main.0",
    share: 0.1,
    microsecondsPerCommand: cost,
    messagesPerWrite: 8,
  };
  return {
    purpose,
    load: { kind: "closed", inflight: 64 },
    limited: purpose !== "cost",
    seconds: 1,
    commandsPerSecond,
    latency: { p50Microseconds: 1000, p99Microseconds: 3000, maxMicroseconds: 9000 },
    idle: 0.5,
    steal: 0,
    clientShare: 0.1,
    busiest,
    processes: [busiest],
    discarded,
  };
}

function trial(contender: string, pair: number, peak: number, cost: number): Trial {
  return { contender, pair, seconds: 10, windows: [windowFor("cost", 1, cost), windowFor("peak", peak, 1)] };
}

const settings = {
  cpuShare: 0.1,
  pairs: 3,
  seconds: 1,
  warmUpSeconds: 2,
  clients: 1,
  clientProcesses: 1,
  inFlight: 64,
  plainTcp: true,
};
const names = ["as written", "3 partitions"];

function comparison(trials: readonly Trial[], changes: Partial<Comparison> = {}): Comparison {
  return {
    format: 2,
    name: "voting",
    machine: {
      processor: "p",
      cores: 2,
      memoryGigabytes: 1,
      kernel: "Linux",
      node: "v20",
      date: "2026-01-01",
      commit: "c",
      command: "riven bench",
    },
    settings,
    capacity: null,
    unlimitedBecause: null,
    stoppedBecause: null,
    contenders: names.map((name, index) => ({ name, partitions: 3 * index, processes: 4, topology: [] })),
    trials,
    ...changes,
  };
}

describe("summarise", () => {
  const trials = [
    trial("as written", 1, 1000, 40),
    trial("3 partitions", 1, 3000, 10),
    trial("3 partitions", 2, 8000, 10),
    trial("as written", 2, 2000, 40),
    trial("as written", 3, 1000, 40),
    trial("3 partitions", 3, 3500, 10),
  ];

  it("computes a speedup per round and takes the median", () => {
    const [base, rewritten] = summarise(comparison(trials));
    expect(base).toMatchObject({ peak: { median: 1000, min: 1000, max: 2000 }, peakSpeedup: { median: 1 } });
    expect(rewritten).toMatchObject({
      peak: { median: 3500 },
      peakSpeedup: { median: 3.5, min: 3, max: 4, rounds: 3 },
    });
  });

  it("ignores the windows of the load search", () => {
    const search = { ...trial("as written", 0, 0, 0), windows: [windowFor("ramp", 9000, 1)] };
    expect(summarise(comparison([search, ...trials]))[0]?.peak).toMatchObject({ max: 2000, rounds: 3 });
  });

  it("renders the profile of the busiest process", () => {
    const entries = [
      { place: "voting/protocol.ts", samples: 30 },
      { place: "(garbage collector)", samples: 10 },
    ];
    const profiled = { ...trial("as written", 0, 1, 1), profile: { process: "Leader/leader#main.0", entries } };
    expect(renderProfiles(comparison([...trials, profiled]))).toEqual([
      "- **as written**, `Leader/leader#main.0`, 40 samples: voting/protocol.ts 75 %, (garbage collector) 25 %",
    ]);
  });

  it("counts discarded windows and uses their repetitions", () => {
    const repeated: Trial = {
      contender: "as written",
      pair: 1,
      seconds: 1,
      windows: [windowFor("peak", 9, 1, "saturated machine"), windowFor("peak", 1000, 1)],
    };
    expect(summarise(comparison([repeated]))[0]).toMatchObject({ peak: { median: 1000 }, discarded: 1, windows: 2 });
    expect(renderSummary(comparison([repeated]))).toContain("1 of 2 windows were discarded: saturated machine (1).");
  });

  it("reports missing CPU limits and an early stop", () => {
    const text = renderSummary(
      comparison(trials, { unlimitedBecause: "there are no groups", stoppedBecause: "Ctrl-C." }),
    );
    expect(text).toContain("Throughput was not measured, because there are no groups.");
    expect(text).toContain("Stopped early: Ctrl-C.");
  });
});

describe("the capacity", () => {
  const replay = (contender: string, process: string, round: number, microseconds: number, utilisation = 1) => ({
    ...{ contender, process, round, microseconds, utilisation, messagesPerWrite: 50 },
  });
  const capacity: Capacity = {
    unpinnedBecause: null,
    failedBecause: null,
    recordings: [],
    replays: [
      replay("3 partitions", "collector", 0, 1000),
      replay("as written", "leader", 1, 40),
      replay("3 partitions", "leader", 1, 10),
      replay("3 partitions", "collector", 1, 8),
      // The machine is half as fast in this round.
      replay("as written", "leader", 2, 80),
      replay("3 partitions", "leader", 2, 16),
      replay("3 partitions", "collector", 2, 25),
      replay("as written", "leader", 3, 50, 0.5),
      replay("3 partitions", "leader", 3, 10),
    ],
  };

  it("is that of the slowest process of each round, without the survey", () => {
    expect(summarise(comparison([], { capacity }))[1]?.capacity).toMatchObject({
      perSecond: { median: 100_000, min: 40_000, rounds: 3 },
      speedup: { median: 4, min: 3.2, max: 5 },
      slowest: { process: "leader" },
    });
  });

  it("is reported with its transport, its check against real peers, and what weakens it", () => {
    const unpinned = { ...capacity, unpinnedBecause: "this machine has only one core" };
    const text = renderSummary(comparison([trial("as written", 1, 1000, 47)], { capacity: unpinned }));
    expect(text).toContain("It had no core of its own, because this machine has only one core.");
    expect(text).toContain("as written: leader ran only 50 % of the time.");
    expect(text).toContain("as written: with real peers, Leader/leader#main.0 took 47.0 µs");
    expect(text).toContain("The transport was plain TCP on loopback.");
  });

  it("has no figure after a failure", () => {
    const failed = comparison([], { capacity: { ...capacity, failedBecause: "It diverged." } });
    expect(summarise(failed)[1]?.capacity).toBeUndefined();
    expect(renderSummary(failed)).toContain("Not measured. It diverged.");
  });
});

describe("schedule", () => {
  const planned = schedule(
    names.map((name) => ({ name })),
    { pairs: 2 },
  );

  it("prepares all contenders and then alternates between them", () => {
    expect(planned.map(({ contender, phase, pair }) => `${contender.name}: ${phase} ${String(pair)}`)).toEqual([
      "as written: preparation 0",
      "3 partitions: preparation 0",
      "as written: round 1",
      "3 partitions: round 1",
      "as written: round 2",
      "3 partitions: round 2",
      "as written: conclusion 0",
      "3 partitions: conclusion 0",
    ]);
  });

  it("estimates the remaining time from earlier steps of the same phase", () => {
    expect(printProgress(planned, [], settings, 0)).toBe("whole system, as written, preparation, about 72 s left");
    const done = [300, 300, 20];
    expect(printProgress(planned, done.slice(0, 1), settings, 60)).toBe(
      "whole system, 3 partitions, preparation, about 5 min left",
    );
    expect(printProgress(planned, done, settings, 5)).toBe("whole system, 3 partitions, round 1 of 3, about 67 s left");
    expect(printProgress(planned, done, settings, 500)).toBe(
      "whole system, 3 partitions, round 1 of 3, about 52 s left",
    );
  });
});

it("calls a comparison incomplete if all windows of a contender were discarded", () => {
  const valid = trial("as written", 1, 1000, 40);
  const failed = { ...valid, windows: [windowFor("peak", 1000, 1, "handlers failed")] };
  expect(isIncomplete(comparison([valid, failed]))).toBe(false);
  expect(isIncomplete(comparison([valid, { ...failed, contender: "3 partitions" }]))).toBe(true);
});
