/**
 * `npm run bench -- prices` fits the prices of tools/performance/optimizer/price.ts, and writes them to bench/results/prices.json. It
 * compares the priced cost of each busy component with its measured capacity over TLS, and that of each hot
 * handler with its profile. Protocols whose time goes to encryption say nothing about the prices, and are omitted.
 */
import { writeFileSync } from "node:fs";
import { renderTable } from "../../plugin/diagnostics/index.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import type { Prices } from "../../tools/performance/measure/measurements.ts";
import { priceExisting } from "../../tools/performance/optimizer/optimize.ts";
import { cost, PRICES } from "../../tools/performance/optimizer/price.ts";
import { total } from "../../tools/collections.ts";
import { HOT } from "../../tools/performance/optimizer/profile.ts";
import { observe } from "./observe.ts";

const FOLDERS = ["samples/voting", "samples/twopc", "samples/paxos"];
const PARTITIONS = [1, 5];
/** The price of a component below this share of its system's bottleneck decides nothing. */
const BUSY = 0.3;
/** Keeps a price that the data hardly determine near its present value. */
const INERTIA = 0.03;
/** The handlers only divide a measured time among fragments, so they count less than the systems. */
const HANDLER_WEIGHT = 0.3;
const STEPS = [2, 1.4, 1.15, 1.05];

/** The logarithms of predictions divided by measurements. */
interface Residuals {
  readonly speedups: readonly number[];
  readonly components: readonly number[];
  readonly handlers: readonly number[];
}

type Subject = (prices: Prices) => Residuals;

async function subjectOf(folder: string): Promise<Subject> {
  process.stderr.write(`measuring ${folder}\n`);
  const { roles, conditions, systems: observed } = await observe(folder, PARTITIONS);
  const hot = roles.flatMap(({ profile }) => Object.values(profile.handlers)).filter((one) => one.activations > HOT);
  return (prices) => {
    const calibration = { ...conditions.calibration, prices };
    const repriced = roles.map((role) => ({ ...role, calibration }));
    const systems = observed.map(({ compiled, inFlight, costs }) => ({
      ...priceExisting(repriced, compiled, { ...conditions, calibration, inFlight }),
      costs,
      slowest: Math.max(...costs.values()),
    }));
    const unit = systems[0]?.peak ?? NaN;
    return {
      speedups: systems.slice(1).map(({ peak, slowest }) => Math.log((unit / peak) * slowest)),
      components: systems.flatMap(({ processes, costs, slowest }) =>
        processes.flatMap(({ load, name, microseconds }) => {
          const measured = costs.get(`${load.role}.${name}`) ?? 0;
          return measured < BUSY * slowest ? [] : [Math.log(microseconds / unit / measured)];
        }),
      ),
      handlers: hot.map(({ activations, senders, sends, bytes, operations, timers, records, microseconds }) => {
        const sent = Object.values(sends);
        const amounts = {
          message: (Object.keys(senders).length > 0 ? activations : 0) + total(sent, (one) => one.messages),
          hundredBytes: (bytes + total(sent, (one) => one.bytes)) / 100,
          stateOperation: total(Object.values(operations), (count) => count),
          timer: timers,
          record: records,
        };
        return Math.log(cost(amounts, calibration) / microseconds);
      }),
    };
  };
}

/** Changes one price at a time by ever smaller factors, while the squared residuals fall. */
function fit(subjects: readonly Subject[]): Prices {
  const items = Object.keys(PRICES) as (keyof Prices)[];
  const squares = (values: readonly number[]): number => total(values, (value) => value ** 2);
  const loss = (prices: Prices): number =>
    INERTIA * squares(items.map((item) => Math.log(prices[item] / PRICES[item]))) +
    total(subjects, (subject) => {
      const { speedups, components, handlers } = subject(prices);
      return squares(speedups) + squares(components) + HANDLER_WEIGHT * squares(handlers);
    });
  let best = { prices: PRICES, loss: loss(PRICES) };
  for (const step of STEPS) {
    for (let before = Infinity; best.loss < before * 0.995;) {
      before = best.loss;
      for (const [item, factor] of items.flatMap((one) => [[one, step] as const, [one, 1 / step] as const])) {
        const prices = { ...best.prices, [item]: Number((best.prices[item] * factor).toPrecision(2)) };
        const tried = { prices, loss: loss(prices) };
        if (tried.loss < best.loss) best = tried;
      }
    }
  }
  return best.prices;
}

function errorsOf(residuals: readonly Residuals[]): { readonly median: number; readonly worst: number } {
  const percent = residuals.flatMap(({ speedups }) => speedups.map((one) => 100 * Math.abs(Math.exp(one) - 1)));
  return { median: Math.round(median(percent)), worst: Math.round(Math.max(...percent)) };
}

const subjects: Subject[] = [];
for (const folder of FOLDERS) subjects.push(await subjectOf(folder));
process.stderr.write("fitting\n");
const fitted = fit(subjects);
const errors = {
  "shipped prices": errorsOf(subjects.map((subject) => subject(PRICES))),
  "fitted prices": errorsOf(subjects.map((subject) => subject(fitted))),
  "fitted to the other protocols": errorsOf(subjects.map((one) => one(fit(subjects.filter((other) => other !== one))))),
};
const prices = (Object.keys(PRICES) as (keyof Prices)[]).map((item) => [item, PRICES[item], fitted[item]].map(String));
const rows = Object.entries(errors).map(([name, one]) => [name, `${String(one.median)} %`, `${String(one.worst)} %`]);
console.log(renderTable([["price", "shipped", "fitted"], ...prices]));
console.log(`\n${renderTable([["error of the speedup", "median", "worst"], ...rows])}`);
const stored = { ...describeMachine("npm run bench -- prices"), shipped: PRICES, fitted, percentErrors: errors };
writeFileSync("bench/results/prices.json", `${JSON.stringify(stored, undefined, 2)}\n`);
