/** Worker threads, sharded by hand. The pool has no validation, async contexts or bounded queues. */
import { Worker } from "node:worker_threads";
import { WORKERS } from "./messages.ts";
import { EVENT, FAILURE, REPLY, shardOf, type HandleReference } from "./poolProtocol.ts";
import { Socket, type Listener } from "./socket.ts";
import { invoke, type Instance } from "./subject.ts";

interface Shard {
  readonly worker: Worker;
  batch: unknown[];
}

interface PendingCall {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: unknown) => void;
}

const isHandle = (value: unknown): value is Socket => value instanceof Socket;

export class Pool {
  readonly #shards: readonly Shard[];
  readonly #listener: Listener;
  readonly #pending = new Map<number, PendingCall>();
  readonly #handles: object[] = [];
  #calls = 0;

  constructor(subject: string, listener: Listener) {
    this.#listener = listener;
    this.#shards = Array.from({ length: WORKERS }, () => {
      const worker = new Worker(new URL("poolWorker.js", import.meta.url), { workerData: subject });
      worker.on("message", (batch: readonly unknown[]) => this.#receive(batch));
      return { worker, batch: [] };
    });
  }

  call(method: string, args: readonly unknown[]): Promise<unknown> {
    const shard = this.#shards[shardOf(args[0] as string)] as Shard;
    // A tick runs after the microtasks, so the batch holds all calls that one batch of replies has caused.
    if (shard.batch.length === 0) process.nextTick(flush, shard);
    const id = this.#calls++;
    const sent = args.some(isHandle) ? args.map((value) => (isHandle(value) ? this.#refer(value) : value)) : args;
    shard.batch.push(id, method, sent);
    return new Promise((resolve, reject) => this.#pending.set(id, { resolve, reject }));
  }

  stop(): Promise<unknown> {
    return Promise.all(this.#shards.map(({ worker }) => worker.terminate()));
  }

  #refer(handle: object): HandleReference {
    if (!this.#handles.includes(handle)) this.#handles.push(handle);
    const methods = Object.getOwnPropertyNames(Object.getPrototypeOf(handle)).filter((name) => name !== "constructor");
    return { handleId: this.#handles.indexOf(handle), methods };
  }

  #receive(batch: readonly unknown[]): void {
    for (let index = 0; index < batch.length; index += 3) {
      const tag = batch[index];
      const id = batch[index + 1] as number;
      const value = batch[index + 2];
      if (tag === REPLY || tag === FAILURE) {
        this.#pending.get(id)?.[tag === REPLY ? "resolve" : "reject"](value);
        this.#pending.delete(id);
      } else if (tag === EVENT) {
        this.#listener(...(value as Parameters<Listener>));
      } else {
        const [method, ...args] = value as [string, ...unknown[]];
        invoke(this.#handles[id] as Instance, method, args);
      }
    }
  }
}

function flush(shard: Shard): void {
  shard.worker.postMessage(shard.batch);
  shard.batch = [];
}
