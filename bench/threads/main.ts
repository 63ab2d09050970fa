/**
 * `npm run bench -- threads` compares the plain class, Piscina sharded by hand and a service, for handlers of several
 * sizes. Each is a process, and they take turns. A complete run writes bench/results/threads.json, docs/threads.svg and
 * the tables of docs/internals/benchmarks.md.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { renderTable } from "../../plugin/diagnostics/index.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { renderThreadGains } from "../plots.ts";
import { Application, type Contender } from "./application.ts";
import { KINDS, WORKERS, type Kind, type Load, type Window } from "./application/messages.ts";
import {
  goalsOf,
  RIVEN_START,
  tablesOf,
  withBreakEven,
  withThreadResults,
  type Size,
  type StartRow,
  type ThreadsResult,
  type Throughput,
} from "./result.ts";

const RESULT = "bench/results/threads.json";
const PAGE = "docs/internals/benchmarks.md";

/** The sizes are the microseconds of a direct call. */
const COMPLETE = { sizes: [8, 15, 30, 60, 125, 250, 1000, 8000], rounds: 7, starts: 3 };
const QUICK = { sizes: [15, 60, 1000, 8000], rounds: 5, starts: 1 };
const WARM_UP_MILLISECONDS = 2000;

type Contenders = Readonly<Record<Kind, Contender>>;
type Round = Readonly<Record<Kind, Window>>;

const { values: options } = parseArgs({
  options: {
    quick: { type: "boolean" },
    sizes: { type: "string" },
    rounds: { type: "string" },
    render: { type: "boolean" },
  },
});

const isComplete = Object.keys(options).length === 0;

if (options.render === true) {
  await publish(JSON.parse(readFileSync(RESULT, "utf8")) as ThreadsResult);
} else {
  const result = await measure();
  for (const table of [...tablesOf(result), goalsOf(result)]) console.log(`\n${renderTable(table)}`);
  if (isComplete) {
    writeFileSync(RESULT, `${JSON.stringify(result, shorten, 2)}\n`);
    await publish(JSON.parse(readFileSync(RESULT, "utf8")) as ThreadsResult);
  }
}

async function publish(result: ThreadsResult): Promise<void> {
  writeFileSync("docs/threads.svg", await renderThreadGains(result));
  writeFileSync(PAGE, withThreadResults(readFileSync(PAGE, "utf8"), result));
  writeFileSync("README.md", withBreakEven(readFileSync("README.md", "utf8"), result));
}

function shorten(_: string, value: unknown): unknown {
  return typeof value === "number" ? Number(value.toPrecision(4)) : value;
}

async function measure(): Promise<ThreadsResult> {
  const preset = options.quick === true ? QUICK : COMPLETE;
  const targets = options.sizes?.split(",").map(Number) ?? preset.sizes;
  const rounds = Number(options.rounds ?? preset.rounds);
  const machine = describeMachine("npm run bench -- threads");
  const application = new Application("bench/threads/application");
  process.stderr.write("building and starting\n");
  let starts: readonly StartRow[] = [];
  if (options.sizes === undefined) starts = await measureStarts(application, preset.starts);
  else application.compile();

  const contenders = {
    plain: await application.start("plain"),
    piscina: await application.start("piscina"),
    riven: await application.start("riven"),
  };
  await takeTurns(contenders, { bytes: 0, inFlight: 256, milliseconds: WARM_UP_MILLISECONDS }, 0);
  const sizes: Size[] = [];
  for (const target of targets) {
    process.stderr.write(`measuring calls of ${String(target)} µs\n`);
    const load = await loadFor(target, contenders.plain);
    sizes.push(summarise(target, await repeat(rounds, (round) => takeTurns(contenders, load, round))));
  }
  const alone = { bytes: 0, inFlight: 1, milliseconds: 100 };
  await takeTurns(contenders, { ...alone, milliseconds: WARM_UP_MILLISECONDS / 2 }, 0);
  const lone = await repeat(rounds, (round) => takeTurns(contenders, alone, round));
  for (const kind of KINDS) await contenders[kind].stop();

  const ofRivals = (figure: (round: Round, kind: Kind) => number) => ({
    piscina: median(lone.map((round) => figure(round, "piscina"))),
    riven: median(lone.map((round) => figure(round, "riven"))),
  });
  return {
    ...machine,
    rounds,
    sizes,
    starts,
    loneCall: ofRivals((round, kind) => round[kind].wall),
  };
}

/** Leaves the application compiled. */
async function measureStarts(application: Application, count: number): Promise<readonly StartRow[]> {
  const timeStart = async (name: string, times: number, start: () => Promise<Contender>): Promise<StartRow> => {
    const starts = await repeat(times, async () => {
      const contender = await start();
      await contender.stop();
      return contender.start;
    });
    return {
      name,
      milliseconds: median(starts.map(({ milliseconds }) => milliseconds)),
      megabytesPerWorker: median(starts.map(({ megabytes }) => megabytes)) / WORKERS,
    };
  };
  const fromSources = () => application.start("riven", "sources");
  const unbuilt = await timeStart("Riven with tsx, the first time, which builds and verifies", 1, fromSources);
  const built = await timeStart("Riven with tsx", count, fromSources);
  application.compile();
  const cold = await timeStart("Riven with an empty cache", count, () => {
    application.clearCache();
    return application.start("riven");
  });
  const warm = await timeStart(RIVEN_START, count, () => application.start("riven"));
  return [await timeStart("Piscina", count, () => application.start("piscina")), warm, cold, built, unbuilt];
}

/** Finds the input for which a direct call takes `target` microseconds. */
async function loadFor(target: number, plain: Contender): Promise<Load> {
  const timeOf = async (bytes: number): Promise<number> => {
    const windows = await repeat(3, () => plain.measure({ bytes, inFlight: 1, milliseconds: 30 }));
    return median(windows.map(({ wall }) => wall));
  };
  const sample = 2 ** 16;
  const fixed = await timeOf(0);
  const perByte = ((await timeOf(sample)) - fixed) / sample;
  const isSlow = target > 2000;
  return {
    bytes: Math.max(0, Math.round((target - fixed) / perByte)),
    // The calls in flight must end before the next turn.
    inFlight: Math.round(Math.max(32, Math.min(256, 64_000 / target))),
    milliseconds: isSlow ? 600 : 300,
  };
}

/** Each round begins with another contender. */
async function takeTurns(contenders: Contenders, load: Load, round: number): Promise<Round> {
  const first = round % KINDS.length;
  const windows: Partial<Record<Kind, Window>> = {};
  for (const kind of [...KINDS.slice(first), ...KINDS.slice(0, first)])
    windows[kind] = await contenders[kind].measure(load);
  return windows as Round;
}

function summarise(target: number, rounds: readonly Round[]): Size {
  const throughputOf = (kind: Kind): Throughput => ({
    gain: median(rounds.map((round) => round.plain.wall / round[kind].wall)),
    main: median(rounds.map((round) => round[kind].main)),
    worker: median(rounds.map((round) => round[kind].others - round.plain.main)),
  });
  return {
    target,
    microseconds: median(rounds.map(({ plain }) => plain.wall)),
    piscina: throughputOf("piscina"),
    riven: throughputOf("riven"),
    share: median(rounds.map(({ piscina, riven }) => piscina.wall / riven.wall)),
  };
}

async function repeat<T>(times: number, run: (index: number) => Promise<T>): Promise<readonly T[]> {
  const results: T[] = [];
  for (let index = 0; index < times; index++) results.push(await run(index));
  return results;
}
