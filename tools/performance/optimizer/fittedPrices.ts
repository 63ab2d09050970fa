/** Written by `npm run bench -- prices`. Do not edit it. bench/results/prices.json has the machine and the errors. */
import type { Prices } from "../measure/measurements.ts";

export const PRICES: Prices = {
  message: 0.35,
  hundredBytes: 1.3,
  stateOperation: 0.19,
  timer: 0.16,
  record: 2,
  transportedMessage: 0.078,
  transportedHundredBytes: 0.071,
  writtenRecord: 1.9,
  flush: 4.1,
  loanStep: 1300,
  lentValue: 0.18,
  callOnMain: 6,
  callOnWorker: 7.3,
};

/** The number of processes of the largest system to which the prices were fitted. */
export const FITTED_MACHINES = 46;
