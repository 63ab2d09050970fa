/** A day of trading: limit orders near the spread, of which some cross it, cancellations and a few market orders. An order of size 0 is invalid. */
import { Side } from "nodejs-order-book";
import type { Random, Step } from "../../application/script.ts";

const CALLS = 2000;

export function stepsOf(symbol: string, random: Random): Step[] {
  const steps: Step[] = [{ method: "open", args: [symbol] }];
  const placed: string[] = [];
  while (steps.length < CALLS) {
    const [choice, side, size] = [random(100), random(2) === 0 ? Side.BUY : Side.SELL, random(100)];
    const id = `order-${steps.length}`;
    if (choice < 35 && placed.length > 50) {
      // The order may have been filled since.
      steps.push({ method: "cancel", args: [symbol, ...placed.splice(random(placed.length), 1)] });
    } else if (choice >= 95) {
      steps.push({ method: "market", args: [symbol, { id, side, size }] });
    } else {
      const price = 1000 + (side === Side.BUY ? -1 : 1) * (random(24) - 3);
      steps.push({ method: "limit", args: [symbol, { id, side, size, price }] });
      placed.push(id);
    }
  }
  return steps;
}
