/** The state of decoupling in place on this thread: the pool, the queue and the functions that workers compute. */
import { debuglog } from "node:util";
import { ambient, type CallPure, type PureFunction } from "../../decorators/ambient.ts";
import type { PureComponent } from "../../decorators/ahead.ts";
import { availableCores } from "../host/availableCores.ts";
import { openRecorder } from "../recording/recorder.ts";
import { CallQueue } from "./callQueue.ts";
import { Pool, type PoolComponent } from "./pool.ts";
import { PredictedFunction } from "./predictedFunction.ts";
import { currentPrediction } from "./prediction.ts";
import { setInterval } from "./realTime.ts";
import { RecordedTest } from "./recordedTest.ts";
import { printStatistics, type AheadStatistics } from "./statistics.ts";

const REPORT_MILLISECONDS = 10_000;

const debug = debuglog("riven");
const recorder = openRecorder();
const test = recorder && new RecordedTest(recorder);
export const pool = new Pool(availableCores());
const functions = new Map<PureFunction, PredictedFunction>();
const components = new Map<string, PoolComponent>();
const handlers = new Set<string>();
let misses = 0;
/** True inside a pure call. The calls that it makes are a part of it. */
let isComputing = false;

export const queue = new CallQueue(pool, () => misses, test);

/** Counts the pure calls that have been computed in place. */
export function countMisses(): number {
  return misses;
}

export function addHandler(name: string): void {
  if (handlers.has(name)) return;
  handlers.add(name);
  debug("the calls of %s are queued", name);
}

/** @param file The module from which the component's packages are resolved. */
export function addFunction(
  declared: PureFunction,
  name: string,
  isAsync: boolean,
  built: PureComponent,
  file: string,
): void {
  if (functions.has(declared)) return;
  if (functions.size === 0) start();
  const component: PoolComponent = components.get(built.program) ?? {
    ...built,
    file,
    onFailure(reason) {
      for (const target of functions.values())
        if (target.component === component) target.distrust(`its component does not load on a worker: ${reason}`);
    },
  };
  components.set(built.program, component);
  functions.set(declared, new PredictedFunction(name, isAsync, component, pool));
}

export function readStatistics(): AheadStatistics {
  return {
    handlers: [...handlers],
    functions: [...functions.values()].map(({ name, hits, misses, lastMiss }) => ({ name, hits, misses, lastMiss })),
  };
}

const callPure: CallPure = (declared, operands, compute) => {
  const target = isComputing ? undefined : functions.get(declared);
  if (target === undefined) return compute();
  const prediction = currentPrediction();
  if (prediction !== undefined) return prediction.request(target, operands);
  const before = target.misses;
  isComputing = true;
  try {
    return test === undefined ? target.call(operands, compute) : test.call(target, operands, compute);
  } finally {
    isComputing = false;
    misses += target.misses - before;
  }
};

function start(): void {
  ambient.callPureInPlace = callPure;
  if (!debug.enabled) return;
  const report = (): void => readStatistics().functions.forEach((each) => debug("%s", printStatistics(each)));
  setInterval(report, REPORT_MILLISECONDS).unref();
  process.on("exit", report);
}
