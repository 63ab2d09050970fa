/** Written by `npm run bench -- prices`. Do not edit it. bench/results/prices.json has the machine and the errors. */
import type { Prices } from "../measure/measurements.ts";

export const PRICES: Prices = {
  message: 0.83,
  hundredBytes: 0.23,
  stateOperation: 0.19,
  timer: 0.19,
  record: 2.9,
  transportedMessage: 0.38,
  transportedHundredBytes: 0.15,
  writtenRecord: 2.2,
  flush: 3.4,
  loanStep: 750,
  lentValue: 2,
  callOnMain: 15,
  callOnWorker: 26,
};

/** The number of processes of the largest system to which the prices were fitted. */
export const FITTED_MACHINES = 46;
