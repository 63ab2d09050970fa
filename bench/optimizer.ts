/**
 * Tests the optimizer against its eight targets. `npm run bench -- optimizer 3 5 --quick` runs some of them, and omits
 * replays. Each target's result replaces its entry in bench/results/optimizer.json, with the machine's load.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { renderTable } from "../plugin/diagnostics/index.ts";
import { planFile } from "../plugin/internal.ts";
import { describeMachine } from "../tools/bench/machine.ts";
import { readResult } from "../tools/bench/resultFiles.ts";
import { median } from "../tools/bench/statistics.ts";
import { medianWindow, summarise } from "../tools/bench/summary.ts";
import { allocate, type Allocation } from "../tools/optimizer/allocate.ts";
import { plannedRoles } from "../tools/optimizer/describeAllocation.ts";
import { searchRole } from "../tools/optimizer/search.ts";
import { busiestOf } from "../tools/optimizer/suggest.ts";
import {
  copyOf,
  IN_FLIGHT,
  measure,
  plan,
  planOf,
  predictor,
  removeCopies,
  repository,
  riven,
  withPartitions,
} from "./optimizer/subject.ts";
import { storeWorkload } from "./optimizer/workloads.ts";
import { SUITE } from "./scaleOut/suite.ts";

const { values, positionals } = parseArgs({
  options: { quick: { type: "boolean", default: false }, only: { type: "string", default: "" } },
  allowPositionals: true,
});
const { quick } = values;
const QUICK = quick ? ["--quick"] : [];
/** `--only` restricts the protocols to those whose names match a pattern. Such a run is printed, but not stored. */
const isSelected = (name: string): boolean => new RegExp(values.only).test(name);
const RESULTS = join(repository, "bench", "results");
const STORES = "test/fixtures/optimizer";

interface Outcome {
  readonly isMet: boolean;
  readonly summary?: string;
  readonly rows: readonly (readonly string[])[];
}

type Row = { readonly isMet: boolean; readonly cells: readonly (string | number)[] };

async function table<T>(
  head: readonly string[],
  items: readonly T[],
  row: (item: T) => Row | Promise<Row>,
): Promise<Outcome> {
  const rows: Row[] = [];
  for (const item of items) {
    rows.push(await row(item));
    process.stderr.write(
      `${String(rows.length)} of ${String(items.length)}: ${rows.at(-1)?.cells.map(print).join("  ") ?? ""}\n`,
    );
  }
  return { isMet: rows.every(({ isMet }) => isMet), rows: [head, ...rows.map(({ cells }) => cells.map(print))] };
}

function print(cell: string | number): string {
  return typeof cell === "string" || Number.isInteger(cell) ? String(cell) : cell.toFixed(2);
}

const errorOf = (predicted: number, measured: number): number => Math.abs(predicted / measured - 1);
const percent = (share: number): string => `${(share * 100).toFixed(0)} %`;

function samples(): readonly string[] {
  return readdirSync(join(repository, "samples"), { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith("/riven.plan.ts") && !path.includes("refused"))
    .map((path) => `samples/${path.replace("/riven.plan.ts", "")}`)
    .filter(isSelected)
    .sort();
}

/** Returns a budget of three machines for each node. */
function budgetFor(copy: string): string {
  return String(3 * plan(copy).result.nodes);
}

/** The fuzzed protocols of this target are in test/fuzz/optimizer.test.ts. */
function everySampleGetsAPlan(): Promise<Outcome> {
  return table(["sample", "machines", "speedup", "check", "verify --faults", "repeatable"], samples(), (sample) => {
    const copy = copyOf(sample);
    const argv = ["--machines", budgetFor(copy), "--quick"];
    const [again, { result }] = [plan(copy, ...argv).result, plan(copy, ...argv, "--write")];
    const checks = [
      result.plan !== null && riven("check", copy).ok,
      result.plan !== null && riven("build", copy).ok && riven("verify", copy, "--faults", "--seeds", "100").ok,
      again.plan === result.plan,
    ];
    return {
      isMet: checks.every(Boolean),
      cells: [sample, result.best.machines, result.best.speedup, ...checks.map(String)],
    };
  });
}

function matchesHandWrittenPlans(): Promise<Outcome> {
  const budgets = Object.entries({ voting: 13, twopc: 28, paxos: 20 }).filter(([name]) => isSelected(name));
  const head = ["sample", "machines", "predicted", "measured", "by hand: machines", "measured", "stored", "ratio"];
  return table(head, budgets, async ([name, budget]) => {
    const folder = `samples/${name}`;
    const { result } = plan(copyOf(folder), "--machines", String(budget), "--one-address", ...QUICK);
    const stored = summarise(readResult(join(RESULTS, name))).at(-1);
    const original = await measure(folder, {});
    const found = original / (await measure(folder, { "riven.plan.ts": result.plan ?? "" }));
    const byHand = original / (await measure(folder, { "riven.plan.ts": planOf(folder, stored?.partitions) }));
    const cells = [
      name,
      result.best.machines,
      result.best.speedup,
      found,
      stored?.processes ?? 0,
      byHand,
      stored?.costSpeedup?.median ?? 0,
      found / byHand,
    ];
    return { isMet: found >= 0.9 * byHand, cells };
  });
}

function partitionsWholeRoles(): Promise<Outcome> {
  return table(["sample", "plan for 32 machines"], ["voting", "twopc"].filter(isSelected), (name) => {
    const { components } = plan(copyOf(`samples/${name}`), "--machines", "32", ...QUICK).result.best;
    const printed = components.map(({ role, name: own, partitions }) => `${role}.${own} × ${String(partitions)}`);
    return {
      isMet: components.every((one) => one.name === "main" && one.partitions > 1),
      cells: [name, printed.join(", ")],
    };
  });
}

/** Replays the chosen plan and the best allocation of every other legal way to decouple the roles. */
function choosesWell(): Promise<Outcome> {
  return table(["clients", "plans", "chosen", "best", "behind"], [true, false], async (oneAddress) => {
    const copy = copyOf("samples/voting");
    const chosen = plan(copy, "--machines", "13", ...(oneAddress ? ["--one-address"] : []), ...QUICK).result.plan ?? "";
    const { open, roles, conditions, original, of } = await predictor(copy, false);
    const protocol = roles[0]?.protocol ?? { roles: [], modules: [] };
    const [leader = [], participant = []] = roles.map((role) => searchRole({ ...role, oneAddress }).options);
    const textOf = (one: Allocation): string =>
      planFile(open, protocol, { summary: [], roles: plannedRoles(protocol, one) }).text;
    const all = leader
      .flatMap((a) =>
        participant.flatMap((b) =>
          allocate([[a], [b]], 13, conditions, false)
            .filter(({ choices }) =>
              choices.every(({ option, partitions }) => option.loads.length === partitions.length),
            )
            .slice(0, 1),
        ),
      )
      .filter(({ machines }) => machines > 4);
    const speedups: number[] = [];
    for (const text of [chosen, ...all.map(textOf)])
      speedups.push(original.replayed.peak / (await of(text)).replayed.peak);
    const behind = 1 - (speedups[0] ?? 0) / Math.max(...speedups);
    return {
      isMet: behind <= 0.1,
      cells: [
        oneAddress ? "one address" : "routing",
        all.length,
        speedups[0] ?? 0,
        Math.max(...speedups),
        percent(behind),
      ],
    };
  });
}

async function predictsStoredResults(): Promise<Outcome> {
  const rows: (readonly string[])[] = [
    ["result", "partitions", "measured", "priced", "replayed", "error", "bottleneck"],
  ];
  const errors = { priced: [] as number[], replayed: [] as number[] };
  let wrong = 0;
  // Results on a disk, and with other nodes than the sample's, are outside the model.
  for (const entry of SUITE.filter(
    ({ name, data, modules }) => data === "/dev/shm" && modules === undefined && isSelected(name),
  )) {
    const comparison = readResult(join(RESULTS, entry.name));
    const { original, of } = await predictor(copyOf(entry.folder), quick);
    for (const { contender, partitions, costSpeedup } of summarise(comparison).slice(1)) {
      const count = entry.partitions.length === 0 ? undefined : partitions;
      const { priced, replayed } = await of(
        entry.plan === undefined ? planOf(entry.folder, count) : withPartitions(entry.plan, count),
      );
      const [measured, byPrice, byReplay] = [
        costSpeedup?.median ?? 0,
        original.priced.peak / priced.peak,
        original.replayed.peak / replayed.peak,
      ];
      const { load, name } = busiestOf(replayed);
      const { processes = [], busiest } =
        medianWindow(
          comparison.trials.filter((trial) => trial.contender === contender),
          "cost",
        ) ?? {};
      const own = processes.filter((one) => one.name.startsWith(`${load.role}/`) && one.name.includes(`#${name}.`));
      const isRight =
        Math.max(...own.map((one) => one.microsecondsPerCommand)) >= 0.9 * (busiest?.microsecondsPerCommand ?? 0);
      wrong += Number(!isRight);
      errors.priced.push(errorOf(byPrice, measured));
      errors.replayed.push(errorOf(byReplay, measured));
      const bottleneck = `${load.role}.${name}${isRight ? "" : " (wrong)"}`;
      rows.push(
        [
          entry.name,
          count ?? "as planned",
          measured,
          byPrice,
          byReplay,
          percent(errorOf(byReplay, measured)),
          bottleneck,
        ].map(print),
      );
      process.stderr.write(`${rows.at(-1)?.join("  ") ?? ""}\n`);
    }
  }
  const describe = (all: readonly number[]): string =>
    `median ${percent(median(all))}, worst ${percent(Math.max(...all))}`;
  return {
    isMet: median(errors.replayed) <= 0.1 && Math.max(...errors.replayed) <= 0.25 && wrong === 0,
    summary: `Priced: ${describe(errors.priced)}.${quick ? "" : ` Replayed: ${describe(errors.replayed)}.`} Wrong bottlenecks: ${String(wrong)} of ${String(rows.length - 1)}.`,
    rows,
  };
}

function storeSource(name: string): { readonly blocked: string; readonly free: string } {
  const blocked = readFileSync(join(repository, STORES, name, "protocol.ts"), "utf8");
  return { blocked, free: blocked.replace(/^.*\/\/ planted\n/gm, "") };
}

function predictsSkewAndLowLoad(): Promise<Outcome> {
  const store =
    'import { plan } from "riven";\nimport { Store } from "./protocol.ts";\nexport default plan(Store, { main: { by: "key", into: 8 } });\n';
  const cases = [
    {
      name: "Zipf 0.99, 8 partitions",
      folder: `${STORES}/size-limit`,
      files: { "protocol.ts": storeSource("size-limit").free, "run.ts": storeWorkload(0.99) },
      text: store,
      inFlight: IN_FLIGHT,
    },
    {
      name: "voting, 128 in flight",
      folder: "samples/voting",
      files: {},
      text: planOf("samples/voting"),
      inFlight: 128,
    },
  ];
  return table(["case", "predicted", "measured", "error"], cases, async ({ name, folder, files, text, inFlight }) => {
    const { original, of } = await predictor(copyOf(folder, files), quick, inFlight);
    const predicted = original.replayed.peak / (await of(text)).replayed.peak;
    const measured =
      (await measure(folder, files, inFlight)) / (await measure(folder, { ...files, "riven.plan.ts": text }, inFlight));
    return {
      isMet: errorOf(predicted, measured) <= 0.25,
      cells: [name, predicted, measured, percent(errorOf(predicted, measured))],
    };
  });
}

async function isFast(): Promise<Outcome> {
  const planning = await table(["sample", "--quick, s", "with replay, s"], samples(), (sample) => {
    const copy = copyOf(sample);
    const argv = ["--machines", budgetFor(copy), "--no-cache"];
    const [short, long] = [plan(copy, ...argv, "--quick").seconds, quick ? undefined : plan(copy, ...argv).seconds];
    return { isMet: short <= 10 && (long ?? 0) <= 90, cells: [sample, short, long ?? "not measured"] };
  });
  const { seconds } = riven("explain", "samples/paxos");
  return {
    ...planning,
    isMet: planning.isMet && seconds <= 4,
    summary: `riven explain samples/paxos: ${seconds.toFixed(1)} s.`,
  };
}

function findsPlantedBlockers(): Promise<Outcome> {
  const names = ["global-counter", "size-limit", "opaque-call", "second-key", "recent-list"].filter(isSelected);
  return table(["protocol", "first suggestion", "predicted", "measured", "error"], names, async (name) => {
    const [folder, { blocked, free }, run] = [`${STORES}/${name}`, storeSource(name), { "run.ts": storeWorkload(0) }];
    const [first] = plan(copyOf(folder, run), "--machines", "4", ...QUICK).result.suggestions;
    const isPlanted = blocked.split("\n")[(first?.blockers[0]?.span.line ?? 0) - 1]?.endsWith("// planted") === true;
    const freed = { ...run, "protocol.ts": free };
    const text = plan(copyOf(folder, freed), "--machines", "4", "--quick").result.plan ?? "";
    const measured = (await measure(folder, run)) / (await measure(folder, { ...freed, "riven.plan.ts": text }));
    const error = errorOf(first?.speedup ?? 0, measured);
    return {
      isMet: isPlanted && error <= 0.25,
      cells: [name, isPlanted ? "the blocker" : "other", first?.speedup ?? 0, measured, percent(error)],
    };
  });
}

const TARGETS: readonly (readonly [title: string, run: () => Promise<Outcome>])[] = [
  ["Every sample gets a repeatable plan that passes check and verify --faults", everySampleGetsAPlan],
  ["With one address, 0.9 of the largest hand-written plan's speedup on fewer machines", matchesHandWrittenPlans],
  ["With routing clients, voting and two-phase commit are partitioned as whole roles", partitionsWholeRoles],
  ["For voting, the chosen plan is within 10 % of the best replayed plan", choosesWell],
  ["On the stored results, the error is at most 10 % in the median and 25 % at worst", predictsStoredResults],
  ["Predictions for skewed keys and for a low load are within 25 %", predictsSkewAndLowLoad],
  ["Planning takes at most 10 s of CPU time with --quick and 90 s with replay, and explain 4 s", isFast],
  ["A planted blocker is suggested first, and its gain is predicted within 25 %", findsPlantedBlockers],
];

const file = join(RESULTS, "optimizer.json");
const stored = (existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {}) as { [target: string]: unknown };
try {
  for (const [i, [title, run]] of TARGETS.entries()) {
    const target = String(i + 1);
    if (positionals.length > 0 && !positionals.includes(target)) continue;
    const outcome = await run();
    const load = Number(loadavg()[0]?.toFixed(1));
    const verdict = `${outcome.isMet ? "Met" : "Missed"}${quick ? " without replay" : ""}, at a load of ${String(load)}.`;
    console.log(
      `\n${target}. ${title}\n${renderTable(outcome.rows, "  ")}\n${[outcome.summary ?? [], verdict].flat().join(" ")}`,
    );
    if (values.only !== "") continue;
    stored[target] = {
      title,
      ...outcome,
      quick,
      load,
      machine: describeMachine(`npm run bench -- optimizer ${[target, ...QUICK].join(" ")}`),
    };
    writeFileSync(file, `${JSON.stringify(stored, undefined, 2)}\n`);
  }
} finally {
  removeCopies();
}
