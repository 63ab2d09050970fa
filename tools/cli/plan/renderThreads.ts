/** Renders what `riven plan` predicts for threads. */
import { count, wrap, type Colours } from "../../../plugin/diagnostics/index.ts";
import type { Imbalance } from "../../../plugin/internal.ts";
import type { PredictedService, ServicePrediction } from "../../performance/optimizer/predictService.ts";
import type { CheapHandlers } from "../../performance/optimizer/threadPrices.ts";

/** `--json` lists all of them. */
const MOST_HANDLERS = 4;

export function renderService(prediction: ServicePrediction, cores: number, { bold }: Colours): string {
  const { role, existing, better, tooCheap } = prediction;
  const lines: string[] = [];
  if (existing === null) lines.push(bold(`The compiler refuses ${role} as it is written.`));
  else lines.push(bold(`${role}, ${describeGain(existing, cores)}.`), ...remarksOn(role, existing, cores));
  if (cores === 1) lines.push("Threads gain nothing on one core.");
  if (tooCheap !== null) lines.push(describeCheapHandlers(tooCheap, cores));
  const paragraph = lines.map((line) => wrap(line)).join("\n");
  if (better === null) return paragraph;
  const remarks = remarksOn(role, better, cores);
  if (better.givesUpOrder)
    remarks.push('`order: "any"` gives up the order of insertion, so check that no caller needs it.');
  const help = wrap(`${bold("Write this instead")}, and it runs ${describeGain(better, cores)}:`);
  return [paragraph, "", help, `  ${better.decorator}`, ...remarks.map((line) => wrap(line))].join("\n");
}

function describeGain({ by, gain }: PredictedService, cores: number): string {
  const factor = gain < 0.1 ? "less than 0.1" : gain.toFixed(1);
  return `${by === null ? "with predictors" : `by ${by}`} on ${count(cores, "thread")}: ${factor} times as fast as the plain class`;
}

function remarksOn(role: string, { imbalance, pauses }: PredictedService, cores: number): string[] {
  const lines = pauses.map(
    ({ handler, share }) => `\`${handler}\` pauses all partitions, for ${printShare(share)} of their time.`,
  );
  return imbalance === null ? lines : [describeImbalance(role, cores, imbalance), ...lines];
}

export function describeImbalance(subject: string, partitions: number, { handler, share, keys }: Imbalance): string {
  const shares = `${printShare(share)} of the calls of \`${handler}\`, instead of ${printShare(1 / partitions)}`;
  if (keys.length === 0) return `A few keys load one partition of ${subject}: it gets up to ${shares}.`;
  const hottest = keys.map((key) => `${JSON.stringify(key.value)} (${printShare(key.share)})`).join(", ");
  return `A few keys load one partition of ${subject}: it gets ${shares}. Its most frequent keys: ${hottest}.`;
}

export function describeCheapHandlers({ role, handlers, breakEven }: CheapHandlers, cores: number): string {
  const costs = handlers
    .slice(0, MOST_HANDLERS)
    .map(({ name, microseconds }) => `\`${role}.${name}\` takes ${printTime(microseconds)}`);
  if (handlers.length > MOST_HANDLERS) costs.push(`and ${String(handlers.length - MOST_HANDLERS)} more`);
  return (
    `Too cheap to gain against the plain class: ${costs.join(", ")}. ` +
    `On ${count(cores, "thread")}, a call gains from about ${printTime(breakEven)}.`
  );
}

/** @param workload The name of its module, or null if the clients were generated. */
export function describeWorkload(workload: string | null): string {
  if (workload !== null) return `The workload is ${workload}.`;
  return "The workload is generated clients, which call the handlers at random with a few invented keys; describe the real one in bench.ts.";
}

export function printShare(share: number): string {
  return `${String(Math.round(share * 100))} %`;
}

function printTime(microseconds: number): string {
  return microseconds < 1 ? "less than 1 µs" : `${microseconds.toFixed(0)} µs`;
}
