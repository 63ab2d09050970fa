/** A thread of the pool, with its own instance of the wrapper. */
import { EventEmitter } from "node:events";
import { parentPort, workerData } from "node:worker_threads";
import { IN_FLIGHT_PER_KEY, KEYS, WORKERS } from "./messages.ts";
import { EVENT, FAILURE, HANDLE_CALL, REPLY, type HandleReference } from "./poolProtocol.ts";
import { importWrapper, invoke } from "./subject.ts";

/** A quarter of this thread's calls in flight. If it answered all at once, it would be idle until more arrive. */
const MOST_REPLIES = (KEYS * IN_FLIGHT_PER_KEY) / WORKERS / 4;

let batch: unknown[] = [];
let replies = 0;
let isScheduled = false;

function flush(): void {
  if (batch.length > 0) parentPort?.postMessage(batch);
  batch = [];
  replies = 0;
}

function endTurn(): void {
  isScheduled = false;
  flush();
}

function push(tag: number, id: number, value: unknown): void {
  batch.push(tag, id, value);
  if (tag === REPLY && ++replies === MOST_REPLIES) flush();
  if (isScheduled) return;
  isScheduled = true;
  setImmediate(endTurn);
}

function isReference(value: unknown): value is HandleReference {
  return typeof value === "object" && value !== null && "handleId" in value;
}

function proxyOf({ handleId, methods }: HandleReference): object {
  return Object.fromEntries(
    methods.map((method) => [method, (...args: unknown[]) => push(HANDLE_CALL, handleId, [method, ...args])]),
  );
}

function run(id: number, method: string, sent: readonly unknown[]): void {
  const args = sent.some(isReference) ? sent.map((value) => (isReference(value) ? proxyOf(value) : value)) : sent;
  try {
    const result = invoke(instance, method, args);
    if (result instanceof Promise)
      result.then(
        (value: unknown) => push(REPLY, id, value),
        (error: unknown) => push(FAILURE, id, error),
      );
    else push(REPLY, id, result);
  } catch (error) {
    push(FAILURE, id, error);
  }
}

const instance = new (await importWrapper(workerData as string))();
if (instance instanceof EventEmitter) instance.on("output", (...args: unknown[]) => push(EVENT, 0, args));
parentPort?.on("message", (calls: readonly unknown[]) => {
  for (let index = 0; index < calls.length; index += 3)
    run(calls[index] as number, calls[index + 1] as string, calls[index + 2] as unknown[]);
});
