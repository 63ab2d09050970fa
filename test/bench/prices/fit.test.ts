import { readFileSync } from "node:fs";
import { fit, type Subject } from "../../../bench/prices/fit.ts";
import { PRICES_FILE, printPrices } from "../../../bench/prices/printPrices.ts";
import { FITTED_MACHINES, PRICES } from "../../../tools/performance/optimizer/fittedPrices.ts";

const START = { ...PRICES, message: 1, flush: 1 };

/** Measures components with these numbers of messages and flushes, whose real prices are far from the start. */
function measured(...components: readonly (readonly [messages: number, flushes: number])[]): Subject {
  return ({ message, flush }) => ({
    components: components.map(([m, f]) => Math.log((m * message + f * flush) / (m * 0.1 + f * 4))),
    speedups: [],
    originals: [],
    handlers: [],
  });
}

it("finds prices that have changed tenfold, and keeps those on which nothing depends", () => {
  const { message, flush, timer } = fit([measured([100, 0], [100, 1], [50, 0]), measured([10, 5], [1, 1])], START);
  expect(message / 0.1).toBeCloseTo(1, 0.7);
  expect(flush / 4).toBeCloseTo(1, 0.7);
  expect(timer).toBe(START.timer);
});

it("writes the file that the optimizer reads", () => {
  expect(printPrices(PRICES, FITTED_MACHINES)).toBe(readFileSync(PRICES_FILE, "utf8"));
});

it.each([NaN, Infinity, 0])("writes no price of %d", (timer) => {
  expect(() => printPrices({ ...PRICES, timer }, 4)).toThrow("The price of timer");
});
