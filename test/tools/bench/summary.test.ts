import { printProgress } from "../../../tools/bench/progress.ts";
import { renderProfiles, renderSummary } from "../../../tools/bench/renderSummary.ts";
import type { Comparison, ProcessWindow, Purpose, Trial, Window } from "../../../tools/bench/result.ts";
import { schedule } from "../../../tools/bench/schedule.ts";
import { summarise } from "../../../tools/bench/summary.ts";

function windowFor(purpose: Purpose, commandsPerSecond: number, cost: number, discarded: string | null = null): Window {
  const busiest: ProcessWindow = {
    name: "Leader/leader#main.0",
    share: 0.1,
    microsecondsPerCommand: cost,
    messagesPerWrite: 8,
    throttled: 1,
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

const settings = { cpuShare: 0.1, pairs: 3, seconds: 1, warmUpSeconds: 2, clients: 1, clientProcesses: 1, seeds: [] };
const names = ["as written", "3 partitions"];

function comparison(trials: readonly Trial[], changes: Partial<Comparison> = {}): Comparison {
  return {
    format: 1,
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
      costSpeedup: { median: 4 },
      disagrees: false,
    });
  });

  it("flags a disagreement between the two methods", () => {
    const [, rewritten] = summarise(comparison([trial("as written", 1, 1000, 40), trial("3 partitions", 1, 3000, 30)]));
    expect(rewritten?.disagrees).toBe(true);
  });

  it("explains a disagreement by utilization and cost under the limit", () => {
    const limited = (contender: string, cost: number, atPeak: number): Trial => ({
      ...trial(contender, 1, 0, 0),
      windows: [windowFor("cost", 1, cost), windowFor("peak", 1e5 / atPeak, atPeak)],
    });
    expect(renderSummary(comparison([limited("as written", 40, 80), limited("3 partitions", 10, 11)]))).toContain(
      "used 100 % of its limit, and a command cost 1.10 times as much as without limits (as written: 100 % and 2.00 times).",
    );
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
    const text = renderSummary(comparison([], { unlimitedBecause: "there are no groups", stoppedBecause: "Ctrl-C." }));
    expect(text).toContain("Peak throughput was not measured, because there are no groups.");
    expect(text).toContain("Stopped early: Ctrl-C.");
  });
});

describe("schedule", () => {
  const planned = schedule(
    names.map((name) => ({ name })),
    { pairs: 2 },
  );

  it("runs contenders together only in rounds", () => {
    const steps = schedule(["a", "b"], { pairs: 2, together: true });
    expect(steps.map(({ contenders }) => contenders.join(""))).toEqual(["a", "b", "ab", "ab", "a", "b"]);
  });

  it("prepares all contenders and then alternates between them", () => {
    expect(
      planned.map(
        ({ contenders, phase, pair }) => `${contenders.map(({ name }) => name).join()}: ${phase} ${String(pair)}`,
      ),
    ).toEqual([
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
    expect(printProgress(planned, [], settings, 0)).toBe("as written, preparation, about 82 s left");
    const done = [300, 300, 20];
    expect(printProgress(planned, done.slice(0, 1), settings, 60)).toBe("3 partitions, preparation, about 5 min left");
    expect(printProgress(planned, done, settings, 5)).toBe("3 partitions, round 1 of 3, about 67 s left");
    expect(printProgress(planned, done, settings, 500)).toBe("3 partitions, round 1 of 3, about 52 s left");
  });
});
