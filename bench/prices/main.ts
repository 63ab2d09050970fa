/**
 * `npm run bench -- prices` measures protocols over TLS and calls on threads, fits the optimizer's prices to them, and writes those to
 * the file that the optimizer reads. Protocols whose time goes to encryption say nothing about the prices, and are omitted.
 */
import { writeFileSync } from "node:fs";
import { renderTable } from "../../plugin/diagnostics/index.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import type { Prices } from "../../tools/performance/measure/measurements.ts";
import { median } from "../../tools/performance/measure/statistics.ts";
import { PRICES } from "../../tools/performance/optimizer/fittedPrices.ts";
import { priceExisting } from "../../tools/performance/optimizer/optimize.ts";
import { fit, roundPrice, type Residuals } from "./fit.ts";
import { observe, type Observation } from "./observe.ts";
import { PRICES_FILE, printPrices } from "./printPrices.ts";
import { subjectOf } from "./subjectOf.ts";
import { measureThreadCalls } from "./threadCalls.ts";

const FOLDERS = ["samples/voting", "samples/twopc", "samples/paxos"];
const PARTITIONS = [1, 5];
/** In the first mix, one command in 250 escalates. In the second, one in 200 borrows all of 1,009 entries. */
const LOANS = { folder: "bench/escalation/acceptor", mixes: ["250 0 1009", "0 200 1009"], partitions: [3] };

function report(step: string): void {
  process.stderr.write(`${process.uptime().toFixed(0)} s: ${step}\n`);
}

async function observeProtocols(): Promise<readonly Observation[]> {
  const observations: Observation[] = [];
  for (const folder of FOLDERS) {
    report(`measuring ${folder}`);
    observations.push(await observe(folder, PARTITIONS));
  }
  return observations;
}

async function observeLoans(): Promise<readonly Observation[]> {
  const observations: Observation[] = [];
  for (const mix of LOANS.mixes) {
    report("measuring loans");
    process.env["ESCALATION_MIX"] = mix;
    observations.push(await observe(LOANS.folder, LOANS.partitions));
  }
  return observations;
}

/** Measures these two prices directly. No protocol depends on them, so the fit leaves them as they are. */
async function priceThreadCalls(observations: readonly Observation[]): Promise<Partial<Prices>> {
  report("measuring calls on threads");
  const { main, worker } = await measureThreadCalls();
  const message = median(observations.map(({ conditions }) => conditions.calibration.message));
  return { callOnMain: roundPrice(main / message), callOnWorker: roundPrice(worker / message) };
}

function machinesOf({ roles, conditions, systems }: Observation): readonly number[] {
  return systems.map(({ compiled, inFlight }) => priceExisting(roles, compiled, { ...conditions, inFlight }).machines);
}

function errorsOf(residuals: readonly Residuals[], kind: keyof Residuals): Record<"median" | "worst", number> {
  const percent = residuals.flatMap((own) => own[kind].map((residual) => 100 * Math.abs(Math.exp(residual) - 1)));
  return { median: Math.round(median(percent)), worst: Math.round(Math.max(...percent)) };
}

const machine = describeMachine("npm run bench -- prices");
const [ofProtocols, ofLoans] = [await observeProtocols(), await observeLoans()];
const start = { ...PRICES, ...(await priceThreadCalls([...ofProtocols, ...ofLoans])) };
report("fitting");
const [protocols, loans] = [ofProtocols.map(subjectOf), ofLoans.map(subjectOf)];
// The loans are too unlike ordinary traffic to have a say in its prices.
const fitted = fit(loans, fit(protocols, start), ["loanStep", "lentValue"]);
const whenOmitted = protocols.map((omitted) =>
  omitted(
    fit(
      protocols.filter((other) => other !== omitted),
      start,
    ),
  ),
);
const withFitted = protocols.map((subject) => subject(fitted));
const percentErrors = {
  "speedup, with the earlier prices": errorsOf(
    protocols.map((subject) => subject(PRICES)),
    "speedups",
  ),
  speedup: errorsOf(withFitted, "speedups"),
  "speedup of a protocol that the fit omits": errorsOf(whenOmitted, "speedups"),
  "speedup with loans": errorsOf(
    loans.map((subject) => subject(fitted)),
    "speedups",
  ),
  "time per command, as written": errorsOf(withFitted, "originals"),
};

const prices = (Object.keys(PRICES) as (keyof Prices)[]).map((item) => [item, PRICES[item], fitted[item]].map(String));
const errors = Object.entries(percentErrors).map(([name, error]) => [
  name,
  `${String(error.median)} %`,
  `${String(error.worst)} %`,
]);
console.log(renderTable([["price", "earlier", "fitted"], ...prices]));
console.log(`\n${renderTable([["error", "median", "worst"], ...errors])}`);
writeFileSync(PRICES_FILE, printPrices(fitted, Math.max(...ofProtocols.flatMap(machinesOf))));
writeFileSync("bench/results/prices.json", `${JSON.stringify({ ...machine, fitted, percentErrors }, undefined, 2)}\n`);
report(`wrote ${PRICES_FILE}`);
