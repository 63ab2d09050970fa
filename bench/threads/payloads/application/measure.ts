/** Prints, as JSON, the CPU time of all threads for a call that carries a large value to a worker and back. */
import { Worker } from "node:worker_threads";
import { partitionOf, service } from "riven/runtime";
import type { Task } from "./cloneWorker.ts";
import { Echo, type Row } from "./echo.ts";

export interface PayloadCost {
  readonly kind: string;
  readonly bytes: number;
  /** The microseconds of a call in each round. */
  readonly rounds: readonly { readonly clone: number; readonly riven: number }[];
}

type Call = (...task: Task) => Promise<unknown>;

const SIZES = [10_000, 100_000, 1_000_000];
const ROUNDS = 5;
/** The CPU time includes that of V8's compiler, which works for seconds on the first calls of a method. */
const [FIRST_WARM_UP_MILLISECONDS, WARM_UP_MILLISECONDS] = [2000, 300];
/** A window spans several collections. */
const WINDOW_MILLISECONDS = 120;
const WORKERS = 2;

/** V8 would otherwise flatten the string during the first call. */
const flat = (text: string): string => Buffer.from(text).toString();

/** A row has about 100 bytes. */
function rowOf(id: number): Row {
  const [name, email] = [flat(`Person ${String(id)}`), flat(`person.${String(id)}@example.org`)];
  return { id, name, email, score: id / 7, active: id % 3 === 0, tags: ["new", flat(`group-${String(id % 50)}`)] };
}

const KINDS: readonly (readonly [kind: string, method: keyof Echo, create: (bytes: number) => unknown])[] = [
  ["records", "rows", (bytes) => Array.from({ length: bytes / 100 }, (_, id) => rowOf(id))],
  ["ASCII text", "text", (bytes) => flat("plain text".repeat(bytes / 10))],
  ["other text", "text", (bytes) => flat("Grüße €".repeat(bytes / 10))],
  ["bytes", "bytes", (bytes) => new Uint8Array(bytes).fill(7)],
];

function openCloneWorker(): Call {
  const worker = new Worker(new URL("cloneWorker.js", import.meta.url));
  const waiting: ((result: unknown) => void)[] = [];
  const tasks: Task[] = [];
  worker.on("message", (results: readonly unknown[]) => {
    for (const result of results) waiting.shift()?.(result);
  });
  return (...task) =>
    new Promise((resolve) => {
      waiting.push(resolve);
      if (tasks.push(task) === 1) setImmediate(() => worker.postMessage(tasks.splice(0)));
    });
}

/** @param values One for each call in flight, because structured clone copies an object only once for each batch. */
async function measure(
  call: Call,
  method: keyof Echo,
  values: readonly unknown[],
  milliseconds: number,
): Promise<number> {
  const before = process.cpuUsage();
  const end = performance.now() + milliseconds;
  let calls = 0;
  const keepCalling = async (value: unknown): Promise<void> => {
    while (performance.now() < end) await call(method, `key-${String(calls++ % 1000)}`, value);
  };
  await Promise.all(values.map(keepCalling));
  const { user, system } = process.cpuUsage(before);
  return (user + system) / calls;
}

const workers = Array.from({ length: WORKERS }, openCloneWorker);
const echo = await service(Echo, { threads: WORKERS, log: () => undefined });
const clone: Call = (method, key, value) => (workers[partitionOf(key, WORKERS)] as Call)(method, key, value);
const riven: Call = (method, key, value) => echo[method](key, value as never);

const costs: PayloadCost[] = [];
for (const [kind, method, create] of KINDS) {
  for (const bytes of SIZES) {
    const values = Array.from({ length: bytes > 100_000 ? 4 : 32 }, () => create(bytes));
    const takeTurns = async (milliseconds: number): Promise<PayloadCost["rounds"][number]> => ({
      clone: await measure(clone, method, values, milliseconds),
      riven: await measure(riven, method, values, milliseconds),
    });
    await takeTurns(bytes === SIZES[0] ? FIRST_WARM_UP_MILLISECONDS : WARM_UP_MILLISECONDS);
    const rounds = [];
    for (let round = 0; round < ROUNDS; round++) rounds.push(await takeTurns(WINDOW_MILLISECONDS));
    costs.push({ kind, bytes, rounds });
  }
}
process.stdout.write(JSON.stringify(costs), () => process.exit());
