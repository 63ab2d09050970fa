import { renderSummary } from "../../../../tools/performance/bench/renderSummary.ts";
import type { Capacity, Comparison, MeasuredThreads } from "../../../../tools/performance/bench/result.ts";
import { isIncomplete, summarise } from "../../../../tools/performance/bench/summary.ts";

const settings = { pairs: 3, seconds: 1, clients: 1, inFlight: 64, plainTcp: true };
const names = ["as written", "3 partitions"];

function comparison(changes: Partial<Comparison>): Comparison {
  return {
    format: 3,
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
    stoppedBecause: null,
    contenders: names.map((name, index) => ({ name, partitions: 3 * index, processes: 4, topology: [] })),
    latencies: [],
    ...changes,
  };
}

describe("threads", () => {
  const timed = (...microseconds: number[]) => ({ microseconds, failedShare: 0, firstFailure: null });
  const threads: MeasuredThreads = {
    kind: "measured",
    threads: 2,
    callsPerRound: 500,
    isDurable: false,
    // The machine is half as fast in the second round.
    direct: timed(1000, 2000, 1000),
    threaded: timed(500, 1250, 800),
  };

  it("lead the table, with the median of the gains of the rounds", () => {
    const service = comparison({ threads, contenders: [] });
    expect(renderSummary(service)).toMatch(
      /^ +calls\/s +gain\nthe plain class .*\n2 threads .* 1\.60 \(1\.25 to 2\.00\)\n/,
    );
    expect(renderSummary(service)).not.toMatch(/slower|idle latency/);
    expect(isIncomplete(service)).toBe(false);
  });

  it("are said to be slower if they are", () => {
    const summary = renderSummary(comparison({ threads: { ...threads, direct: timed(1, 1, 1) } }));
    expect(summary).toContain("The threads are slower than the plain class.");
  });

  it("leave the result of a service incomplete without a direct call", () => {
    const reason = "Shop sends messages to Payments";
    const service = comparison({ threads: { kind: "noDirectCall", reason }, contenders: [] });
    expect(renderSummary(service)).toContain(`no direct call to compare them with, because ${reason}.`);
    expect(isIncomplete(service)).toBe(true);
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
    expect(summarise(comparison({ capacity }))[1]?.capacity).toMatchObject({
      perSecond: { median: 100_000, min: 40_000, rounds: 3 },
      speedup: { median: 4, min: 3.2, max: 5 },
      slowest: { process: "leader" },
    });
  });

  it("is reported with its transport and what weakens it", () => {
    const unpinned = { ...capacity, unpinnedBecause: "this machine has only one core" };
    const text = renderSummary(comparison({ capacity: unpinned }));
    expect(text).toContain("It had no core of its own, because this machine has only one core.");
    expect(text).toContain("as written: leader ran only 50 % of the time.");
    expect(text).toContain("The transport was plain TCP on loopback.");
  });

  it("says that a short recording had fewer commands in flight than requested", () => {
    const recordings = names.map((contender, i) => ({
      contender,
      commands: 1200,
      inFlight: i === 0 ? 64 : 25,
      problem: null,
    }));
    const text = renderSummary(comparison({ capacity: { ...capacity, recordings } }));
    expect(text.match(/^.*too short.*$/gm)).toEqual([
      "3 partitions: the recording was too short for more than 25 commands in flight.",
    ]);
  });

  it("has no figure after a failure", () => {
    const failed = comparison({ capacity: { ...capacity, failedBecause: "It diverged." } });
    expect(summarise(failed)[1]?.capacity).toBeUndefined();
    expect(renderSummary(failed)).toContain("The capacity was not measured. It diverged.");
    expect(isIncomplete(failed)).toBe(true);
  });

  it("is incomplete after an early stop", () => {
    const stopped = comparison({ capacity, stoppedBecause: "Ctrl-C." });
    expect(renderSummary(stopped)).toContain("Stopped early: Ctrl-C.");
    expect(isIncomplete(stopped)).toBe(true);
    expect(isIncomplete(comparison({ capacity }))).toBe(false);
  });
});

it("shows the idle latency of each contender that has one", () => {
  const latencies = [
    { contender: "3 partitions", p50Microseconds: 1100, p99Microseconds: 3000, maxMicroseconds: 9000 },
  ];
  expect(renderSummary(comparison({ latencies }))).toMatch(/^as written .* -\n3 partitions .* 1\.1, 3\.0$/m);
});
