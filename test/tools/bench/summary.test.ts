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

describe("a summary", () => {
  const trials = [
    trial("as written", 1, 1000, 40),
    trial("3 partitions", 1, 3000, 10),
    trial("3 partitions", 2, 8000, 10),
    trial("as written", 2, 2000, 40),
    trial("as written", 3, 1000, 40),
    trial("3 partitions", 3, 3500, 10),
  ];

  it("compares within a round, and takes the median of the factors", () => {
    const [base, rewritten] = summarise(comparison(trials));
    expect(base).toMatchObject({ peak: { median: 1000, least: 1000, most: 2000 }, peakFactor: { median: 1 } });
    expect(rewritten).toMatchObject({
      peak: { median: 3500 },
      peakFactor: { median: 3.5, least: 3, most: 4, rounds: 3 },
      costFactor: { median: 4 },
      disagrees: false,
    });
  });

  it("says when the two ways to measure do not agree", () => {
    const [, rewritten] = summarise(comparison([trial("as written", 1, 1000, 40), trial("3 partitions", 1, 3000, 30)]));
    expect(rewritten?.disagrees).toBe(true);
  });

  it("says what is different under the limit then", () => {
    const limited = (contender: string, cost: number, atPeak: number): Trial => ({
      ...trial(contender, 1, 0, 0),
      windows: [windowFor("cost", 1, cost), windowFor("peak", 1e5 / atPeak, atPeak)],
    });
    expect(renderSummary(comparison([limited("as written", 40, 80), limited("3 partitions", 10, 11)]))).toContain(
      "used 100 % of its limit, and a command cost 1.10 times as much as without limits; as written, 100 % and 2.00 times.",
    );
  });

  it("takes nothing from the search, whose best window is too good", () => {
    const search = { ...trial("as written", 0, 0, 0), windows: [windowFor("ramp", 9000, 1)] };
    expect(summarise(comparison([search, ...trials]))[0]?.peak).toMatchObject({ most: 2000, rounds: 3 });
  });

  it("says where the busiest process spends its time", () => {
    const entries = [
      { place: "voting/protocol.ts", samples: 30 },
      { place: "(garbage collector)", samples: 10 },
    ];
    const profiled = { ...trial("as written", 0, 1, 1), profile: { process: "Leader/leader#main.0", entries } };
    expect(renderProfiles(comparison([...trials, profiled]))).toEqual([
      "- **as written**, `Leader/leader#main.0`, 40 samples: voting/protocol.ts 75 %, (garbage collector) 25 %",
    ]);
  });

  it("counts what was thrown out, and takes the repetition", () => {
    const repeated: Trial = {
      contender: "as written",
      pair: 1,
      seconds: 1,
      windows: [windowFor("peak", 9, 1, "the machine had no time left"), windowFor("peak", 1000, 1)],
    };
    expect(summarise(comparison([repeated]))[0]).toMatchObject({ peak: { median: 1000 }, discarded: 1, windows: 2 });
    expect(renderSummary(comparison([repeated]))).toContain(
      "1 of 2 windows were thrown out: the machine had no time left (1).",
    );
  });

  it("has what there is when nothing could be limited, or it was stopped", () => {
    const text = renderSummary(comparison([], { unlimitedBecause: "there are no groups", stoppedBecause: "Ctrl-C." }));
    expect(text).toContain("There is no peak of equal machines, as there are no groups.");
    expect(text).toContain("It was stopped early: Ctrl-C.");
  });
});

describe("rounds", () => {
  const planned = schedule(
    names.map((name) => ({ name })),
    { pairs: 2 },
  );

  it("have all at once when asked to, but not while loads are searched and latency is measured", () => {
    const turns = schedule(["a", "b"], { pairs: 2, together: true });
    expect(turns.map(({ contenders }) => contenders.join(""))).toEqual(["a", "b", "ab", "ab", "a", "b"]);
  });

  it("begin when all are prepared, and alternate", () => {
    expect(
      planned.map(
        ({ contenders, stage, pair }) => `${contenders.map(({ name }) => name).join()}: ${stage} ${String(pair)}`,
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

  it("say how long they will take, by how long others of their stage took", () => {
    expect(printProgress(planned, [], settings, 0)).toBe("as written, preparation, about 82 s left");
    const done = [300, 300, 20];
    expect(printProgress(planned, done.slice(0, 1), settings, 60)).toBe("3 partitions, preparation, about 5 min left");
    expect(printProgress(planned, done, settings, 5)).toBe("3 partitions, round 1 of 3, about 67 s left");
    expect(printProgress(planned, done, settings, 500)).toBe("3 partitions, round 1 of 3, about 52 s left");
  });
});
