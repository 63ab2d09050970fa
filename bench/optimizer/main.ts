/**
 * Tests the optimizer against its eight targets. `npm run bench -- optimizer 3 5 --quick` runs some of them, and omits
 * replays. Each target's result replaces its entry in bench/results/optimizer.json, with the machine's load.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { loadavg } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { renderTable } from "../../plugin/diagnostics/index.ts";
import { planFile } from "../../plugin/internal.ts";
import { describeMachine } from "../../tools/bench/machine.ts";
import { readResult } from "../../tools/bench/resultFiles.ts";
import { median } from "../../tools/bench/statistics.ts";
import { summarise } from "../../tools/bench/summary.ts";
import { allocate, type Allocation } from "../../tools/optimizer/allocate.ts";
import { plannedRoles } from "../../tools/optimizer/describeAllocation.ts";
import { searchRole } from "../../tools/optimizer/search.ts";
import { busiestOf } from "../../tools/optimizer/suggest.ts";
import {
  copyOf,
  IN_FLIGHT,
  measureSpeedup,
  plan,
  planOf,
  predictor,
  removeCopies,
  repository,
  riven,
  timed,
  type Planned,
} from "./subject.ts";
import { storeWorkload } from "./workloads.ts";
import { MODELLED, RESULTS, storedSystems } from "./stored.ts";

const { values, positionals } = parseArgs({
  options: {
    quick: { type: "boolean", default: false },
    replay: { type: "string" },
    only: { type: "string", default: "" },
  },
  allowPositionals: true,
});
/** With `--quick`, only the protocols whose names match the pattern of `--replay` are replayed. */
const isQuick = (name: string): boolean =>
  values.quick && (values.replay === undefined || !new RegExp(values.replay).test(name));
const modeOf = (name: string): readonly string[] => (isQuick(name) ? ["--quick"] : []);
/** `--only` restricts the protocols to those whose names match a pattern. Such a run is printed, but not stored. */
const isSelected = (name: string): boolean => new RegExp(values.only).test(name);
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
    try {
      rows.push(await row(item));
    } catch (error) {
      rows.push({
        isMet: false,
        cells: [JSON.stringify(item).slice(0, 40), String(error).replace(repository, "").slice(0, 200)],
      });
    }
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
    .filter((path) => path.endsWith("/riven.plan.ts") && !/refused|textbook/.test(path))
    .map((path) => `samples/${path.replace("/riven.plan.ts", "")}`)
    .filter(isSelected)
    .sort();
}

const BUDGET = ["--machines", "24"];
const planned = new Map<string, { readonly copy: string; readonly result: Planned; readonly seconds: number }>();

/** Writes the quick plan of a sample in a new process, without a cached profile. Two targets share the run. */
function firstPlanOf(sample: string) {
  const copy = planned.get(sample)?.copy ?? copyOf(sample);
  const first = planned.get(sample) ?? { copy, ...timed<Planned>("plan", copy, ...BUDGET, "--quick", "--write") };
  planned.set(sample, first);
  return first;
}

/** The fuzzed protocols of this target are in test/fuzz/optimizer.long.test.ts. */
function everySampleGetsAPlan(): Promise<Outcome> {
  const head = ["sample", "machines", "speedup", "check and build", "verify --faults", "repeatable"];
  return table(head, samples(), async (sample) => {
    const { copy, result } = firstPlanOf(sample);
    // Only a new process has the loader, which the verifier needs for timers and `await`.
    const checks = [
      result.plan !== null && (await riven("build", copy, "--no-verify")).ok,
      result.plan !== null && timed("verify", copy, "--faults", "--seeds", "30").ok,
      (await plan(copy, ...BUDGET, "--quick")).plan === result.plan,
    ];
    const cells = result.plan === null ? ["no plan helps"] : checks.map(String);
    return {
      isMet: checks.every(Boolean),
      cells: [sample, result.best.machines, result.best.speedup, ...cells],
    };
  });
}

/** The speedups of the hand-written plans are the stored results of `npm run bench -- all`. */
function matchesHandWrittenPlans(): Promise<Outcome> {
  const budgets = Object.entries({ voting: 13, twopc: 28, paxos: 20 }).filter(([name]) => isSelected(name));
  const head = ["sample", "machines", "predicted", "measured", "by hand: machines", "measured", "ratio"];
  return table(head, budgets, async ([name, budget]) => {
    const folder = `samples/${name}`;
    const result = await plan(copyOf(folder), "--machines", String(budget), "--one-address", ...modeOf(name));
    const stored = summarise(readResult(join(RESULTS, name))).at(-1);
    const found = await measureSpeedup(folder, {}, { "riven.plan.ts": result.plan ?? "" });
    const byHand = stored?.costSpeedup?.median ?? NaN;
    return {
      isMet: found >= 0.9 * byHand,
      cells: [name, result.best.machines, result.best.speedup, found, stored?.processes ?? 0, byHand, found / byHand],
    };
  });
}

function partitionsWholeRoles(): Promise<Outcome> {
  return table(["sample", "plan for 32 machines"], ["voting", "twopc"].filter(isSelected), async (name) => {
    const { components } = (await plan(copyOf(`samples/${name}`), "--machines", "32", ...modeOf(name))).best;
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
    const argv = ["--machines", "13", ...(oneAddress ? ["--one-address"] : []), ...modeOf("voting")];
    const chosen = (await plan(copy, ...argv)).plan ?? "";
    const { open, roles, conditions, of } = await predictor(copy, false);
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
    const original = await of();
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
  for (const entry of MODELLED.filter(({ name }) => isSelected(name))) {
    const { of } = await predictor(copyOf(entry.folder), isQuick(entry.name));
    const [baseline, ...rewritten] = storedSystems(entry);
    const original = await of(undefined, baseline?.inFlight);
    for (const { partitions: count, plan: text, inFlight, speedup: measured, costOf } of rewritten) {
      const { priced, replayed } = await of(text, inFlight);
      const [byPrice, byReplay] = [original.priced.peak / priced.peak, original.replayed.peak / replayed.peak];
      const { load, name } = busiestOf(replayed);
      const highest = Math.max(...replayed.processes.map((one) => costOf(one.load.role, one.name)));
      const isRight = costOf(load.role, name) >= 0.9 * highest;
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
    summary: `Priced: ${describe(errors.priced)}. With the replays that were made: ${describe(errors.replayed)}. Wrong bottlenecks: ${String(wrong)} of ${String(rows.length - 1)}.`,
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
    const { of } = await predictor(copyOf(folder, files), isQuick(name), inFlight);
    const predicted = (await of()).replayed.peak / (await of(text)).replayed.peak;
    const measured = await measureSpeedup(folder, files, { ...files, "riven.plan.ts": text }, inFlight);
    return {
      isMet: errorOf(predicted, measured) <= 0.25,
      cells: [name, predicted, measured, percent(errorOf(predicted, measured))],
    };
  });
}

async function isFast(): Promise<Outcome> {
  const planning = await table(["sample", "--quick, s", "with replay, s"], samples(), (sample) => {
    const short = firstPlanOf(sample).seconds;
    const long = isQuick(sample) ? undefined : timed("plan", copyOf(sample), ...BUDGET).seconds;
    return { isMet: short <= 10 && (long ?? 0) <= 90, cells: [sample, short, long ?? "not measured"] };
  });
  const { seconds } = timed("explain", "samples/paxos");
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
    const [first] = (await plan(copyOf(folder, run), "--machines", "4", ...modeOf(name))).suggestions;
    const isPlanted = blocked.split("\n")[(first?.blockers[0]?.span.line ?? 0) - 1]?.endsWith("// planted") === true;
    const freed = { ...run, "protocol.ts": free };
    const text = (await plan(copyOf(folder, freed), "--machines", "4", "--quick")).plan ?? "";
    const measured = await measureSpeedup(folder, run, { ...freed, "riven.plan.ts": text });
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
try {
  for (const [i, [title, run]] of TARGETS.entries()) {
    const target = String(i + 1);
    if (positionals.length > 0 && !positionals.includes(target)) continue;
    const outcome = await run();
    const load = Number(loadavg()[0]?.toFixed(1));
    const verdict = `${outcome.isMet ? "Met" : "Missed"}${values.quick ? " with --quick" : ""}, at a load of ${String(load)}.`;
    console.log(
      `\n${target}. ${title}\n${renderTable(outcome.rows, "  ")}\n${[outcome.summary ?? [], verdict].flat().join(" ")}`,
    );
    if (values.only !== "") continue;
    const stored = (existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {}) as { [target: string]: unknown };
    stored[target] = {
      title,
      ...outcome,
      load,
      machine: describeMachine(
        `npm run bench -- optimizer ${[target, ...process.argv.slice(2).filter((one) => !positionals.includes(one))].join(" ")}`,
      ),
    };
    writeFileSync(file, `${JSON.stringify(stored, undefined, 2)}\n`);
  }
} finally {
  removeCopies();
}
