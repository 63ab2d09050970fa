/** Finds the prices whose predictions are closest to the measurements. */
import { total } from "../../tools/collections.ts";
import type { Prices } from "../../tools/performance/measure/measurements.ts";

/** The logarithms of predictions divided by measurements. */
export interface Residuals {
  readonly speedups: readonly number[];
  /** The costs of the components, relative to that of the original's slowest process. */
  readonly components: readonly number[];
  /** The cost of that process, in microseconds. */
  readonly originals: readonly number[];
  readonly handlers: readonly number[];
}

/** Compares the predictions of some prices with the measurements of one protocol. */
export type Subject = (prices: Prices) => Residuals;

/**
 * An original's cost is no ratio, and so includes the changes of the machine's speed. The handlers only divide a measured
 * time among fragments.
 */
const WEIGHTS: { readonly [Kind in keyof Residuals]: number } = {
  speedups: 1,
  components: 1,
  originals: 0.3,
  handlers: 0.3,
};
/** Keeps a price that the data hardly determine near its present value. */
const INERTIA = 0.03;
const STEPS = [2, 1.4, 1.15, 1.05];
/** A step's factor is used until a pass over all prices leaves more than this share of the loss. */
const CONVERGED = 0.995;

/**
 * Changes one price at a time by ever smaller factors, while the squared residuals fall.
 *
 * @param items The prices that may change.
 */
export function fit(
  subjects: readonly Subject[],
  start: Prices,
  items = Object.keys(start) as (keyof Prices)[],
): Prices {
  const lossOf = (prices: Prices): number =>
    INERTIA * squares(items.map((item) => Math.log(prices[item] / start[item]))) +
    total(subjects, (subject) => weigh(subject(prices)));
  let best = { prices: start, loss: lossOf(start) };
  for (const step of STEPS) {
    for (let before = Infinity; best.loss < before * CONVERGED;) {
      before = best.loss;
      for (const [item, factor] of items.flatMap((name) => [[name, step] as const, [name, 1 / step] as const])) {
        const prices = { ...best.prices, [item]: roundPrice(best.prices[item] * factor) };
        const loss = lossOf(prices);
        if (loss < best.loss) best = { prices, loss };
      }
    }
  }
  return best.prices;
}

export function roundPrice(price: number): number {
  return Number(price.toPrecision(2));
}

function weigh(residuals: Residuals): number {
  return total(Object.keys(WEIGHTS) as (keyof Residuals)[], (kind) => WEIGHTS[kind] * squares(residuals[kind]));
}

function squares(values: readonly number[]): number {
  return total(values, (value) => value ** 2);
}
