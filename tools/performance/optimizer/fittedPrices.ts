/** Written by `npm run bench -- prices`. Do not edit it. bench/results/prices.json has the machine and the errors. */
import type { Prices } from "../measure/measurements.ts";

export const PRICES: Prices = {
  message: 0.3,
  hundredBytes: 2.5,
  stateOperation: 0.28,
  timer: 0.14,
  record: 0.95,
  transportedMessage: 0.048,
  transportedHundredBytes: 0.049,
  writtenRecord: 5.8,
  flush: 11,
  loanStep: 530,
  lentValue: 0.031,
  callOnMain: 9.1,
  callOnWorker: 15,
};

/** The number of processes of the largest system to which the prices were fitted. */
export const FITTED_MACHINES = 46;
