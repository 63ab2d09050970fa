/** `measure.js STORE DIRECTORY ROUNDS stop|crash` starts a store, writes each key in each round, and prints a `Run`. */
import { service, stop } from "riven/runtime";
import { Instances, Numbers, Records, Texts } from "./stores.ts";

export interface Run {
  readonly startMilliseconds: number;
  /** The peak of the whole process. */
  readonly megabytes: number;
}

const [KEYS, BATCH] = [1_000_000, 1000];
const [name, data, rounds, ending] = process.argv.slice(2);
const options = { data, threads: 2, log: () => undefined };
const STARTS = {
  numbers: () => service(Numbers, options),
  records: () => service(Records, options),
  instances: () => service(Instances, options),
  texts: () => service(Texts, options),
};
export type Store = keyof typeof STARTS;

const keyAt = (index: number): string => `key-${String(index)}`;
const begun = performance.now();
const store = await STARTS[name as Store]();
const startMilliseconds = Math.round(performance.now() - begun);
for (let round = 0; round < Number(rounds); round++) {
  for (let first = 0; first < KEYS; first += BATCH)
    await Promise.all(Array.from({ length: BATCH }, (_, offset) => store.put(keyAt(first + offset), round)));
}
if (!(await store.has(keyAt(KEYS - 1)))) throw new Error("The last key is missing.");
if (ending === "stop") await stop(store);
const run: Run = { startMilliseconds, megabytes: Math.round(process.resourceUsage().maxRSS / 1024) };
console.log(JSON.stringify(run));
process.exit(0);
