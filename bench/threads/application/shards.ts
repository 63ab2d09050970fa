/** Piscina, sharded by hand: a hash of the key selects among pools of one thread. */
import { WORKERS } from "./messages.ts";

export interface Shards<Task> {
  run<Result>(key: string, task: Task): Promise<Result>;
  runOnAll<Result>(task: Task): Promise<Result[]>;
}

export async function openShards<Task>(worker: URL): Promise<Shards<Task>> {
  const { Piscina } = await import("piscina");
  const options = { minThreads: 1, maxThreads: 1, concurrentTasksPerWorker: 1024, recordTiming: false };
  const pools = Array.from({ length: WORKERS }, () => new Piscina({ filename: worker.href, ...options }));
  return {
    run: <Result>(key: string, task: Task) => pools[shardOf(key)]?.run(task) as Promise<Result>,
    runOnAll: <Result>(task: Task) => Promise.all(pools.map((pool) => pool.run(task) as Promise<Result>)),
  };
}

function shardOf(key: string): number {
  let hash = 0;
  for (let index = 0; index < key.length; index++) hash = (Math.imul(hash, 31) + key.charCodeAt(index)) | 0;
  return (hash >>> 0) % WORKERS;
}
