import type { Prices } from "../../tools/performance/measure/measurements.ts";

/** The one file from which the optimizer takes its prices. */
export const PRICES_FILE = "tools/performance/optimizer/fittedPrices.ts";

/**
 * Returns the text of that file.
 *
 * @throws Error if a failed measurement has left a price that is no positive number.
 */
export function printPrices(prices: Prices, machines: number): string {
  const lines = Object.entries(prices).map(([item, price]: readonly [string, number]) => {
    if (!Number.isFinite(price) || price <= 0) throw new Error(`The price of ${item} is ${String(price)}.`);
    return `  ${item}: ${String(price)},`;
  });
  return `/** Written by \`npm run bench -- prices\`. Do not edit it. bench/results/prices.json has the machine and the errors. */
import type { Prices } from "../measure/measurements.ts";

export const PRICES: Prices = {
${lines.join("\n")}
};

/** The number of processes of the largest system to which the prices were fitted. */
export const FITTED_MACHINES = ${String(machines)};
`;
}
