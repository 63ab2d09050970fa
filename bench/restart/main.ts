/**
 * `npm run bench -- restart` compares the memory of a service that has stored a million keys with that of its restart.
 * Writes bench/results/restart.json.
 */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../../runtime/index.ts";
import { describeMachine } from "../../tools/performance/bench/machine.ts";
import { Application } from "../threads/application.ts";
import type { Run, Store } from "./application/measure.ts";

const STORES: readonly Store[] = ["numbers", "records", "instances", "texts"];
const [LARGEST_HEAP, HEAP_STEP] = [512, 8];
const PROGRAM = "dist/bench/restart/application/measure.js";

const application = new Application("bench/restart/application");
const directory = temporaryDirectory("riven-restart-");
const data = join(directory.path, "data");

function run(store: Store, rounds: number, ending: "stop" | "crash", ...flags: readonly string[]): Run {
  return JSON.parse(application.runOn(undefined, ...flags, PROGRAM, store, data, String(rounds), ending)) as Run;
}

function fitsHeap(store: Store, rounds: number, megabytes: number): boolean {
  try {
    run(store, rounds, "crash", `--max-old-space-size=${String(megabytes)}`);
    return true;
  } catch (error) {
    if (/out of memory|memory limit/i.test(String(error))) return false;
    throw error;
  }
}

function findSmallestHeap(store: Store): number {
  let [tooSmall, enough] = [0, LARGEST_HEAP];
  while (enough - tooSmall > HEAP_STEP) {
    const middle = (tooSmall + enough) / 2;
    if (fitsHeap(store, 0, middle)) enough = middle;
    else tooSmall = middle;
  }
  return enough;
}

function measure(store: Store): object {
  rmSync(data, { recursive: true, force: true });
  const serving = run(store, 1, "stop");
  const afterStop = run(store, 0, "stop");
  // Replacing every key leaves a snapshot with many changes behind it.
  run(store, 1, "crash");
  const afterCrash = run(store, 0, "crash");
  const restartHeap = findSmallestHeap(store);
  rmSync(data, { recursive: true });
  return {
    store,
    servingMegabytes: serving.megabytes,
    afterStopMegabytes: afterStop.megabytes,
    afterCrashMegabytes: afterCrash.megabytes,
    afterStopMilliseconds: afterStop.startMilliseconds,
    afterCrashMilliseconds: afterCrash.startMilliseconds,
    restartHeap,
    // False if the restart needs at most 1.2 times the heap of serving.
    servesInSmallerHeap: fitsHeap(store, 1, Math.floor(restartHeap / 1.2)),
  };
}

application.compile();
// The first start compiles the program of the threads.
run("numbers", 1, "stop");
const stores = STORES.map(measure);
directory.release();
console.table(stores);
const result = { ...describeMachine("npm run bench -- restart"), stores };
writeFileSync("bench/results/restart.json", `${JSON.stringify(result, undefined, 2)}\n`);
