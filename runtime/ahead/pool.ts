/** The workers that make pure calls. They start when they are needed, and keep the process alive only while busy. */
import type { KeyObject } from "node:crypto";
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from "node:worker_threads";
import { gunzipSync } from "node:zlib";
import { startWithoutPreloads } from "../../decorators/nodeOptions.ts";
import { flagsOfWorker } from "../host/exportConditions.ts";
import { clearInterval, now, queueMicrotask, setInterval } from "./realTime.ts";
import type {
  EncodedOperands,
  PlacedComponent,
  PoolAnswer,
  PoolRequest,
  PoolSetup,
  SentKey,
} from "./workerProtocol.ts";

/** A component of the pool. */
export interface PoolComponent extends PlacedComponent {
  readonly worker: string;
  /** Is told when a worker cannot load it. */
  readonly onFailure: (reason: string) => void;
}

/** A request that a worker has not answered. */
export interface PoolTask {
  /** The milliseconds after which its worker counts as stuck. */
  readonly patience: number;
  /** @param hasEndedWorker True if the worker died or got stuck during this task. */
  finish(answer: PoolAnswer, hasEndedWorker: boolean): void;
}

/** A package may take long to load. */
const LOAD_MILLISECONDS = 30_000;
const WATCH_MILLISECONDS = 250;
/** Jest gives each test file its own copy of this module, whose workers would otherwise pile up. */
const IDLE_MILLISECONDS = 30_000;
/** A caller that makes many calls in one turn should not leave the workers idle until its end. */
const LARGEST_BATCH = 8;
const MOST_KEYS = 1024;

const ABANDONED = "its worker has ended during another call";

export class Pool {
  /** The most workers. */
  size: number;
  readonly #workers = new Set<PoolWorker>();
  readonly #answers = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

  constructor(size: number) {
    this.size = size;
  }

  call(component: PoolComponent, name: string, operands: EncodedOperands, task: PoolTask): void {
    this.#leastBusy(component).call(component, name, operands, task);
  }

  /** Blocks this thread, and takes answers, until `isDone` holds. It must hold once no task is left. */
  blockUntil(isDone: () => boolean): void {
    for (;;) {
      const count = Atomics.load(this.#answers, 0);
      for (const worker of this.#workers) worker.poll();
      if (isDone()) return;
      for (const worker of this.#workers) worker.flush();
      Atomics.wait(this.#answers, 0, count, WATCH_MILLISECONDS);
    }
  }

  #leastBusy(component: PoolComponent): PoolWorker {
    let best: PoolWorker | undefined;
    for (const worker of this.#workers) if (best === undefined || worker.load < best.load) best = worker;
    if (best !== undefined && (best.load === 0 || this.#workers.size >= this.size)) return best;
    const started: PoolWorker = new PoolWorker(component.worker, this.#answers, () => this.#workers.delete(started));
    this.#workers.add(started);
    return started;
  }
}

class PoolWorker {
  readonly #thread: Worker;
  readonly #port: MessagePort;
  readonly #onEnd: () => void;
  readonly #components = new Map<PoolComponent, number>();
  readonly #keySlots = new Map<KeyObject, number>();
  readonly #tasks: PoolTask[] = [];
  #unsent: PoolRequest[] = [];
  /** The time from which the oldest task may have been running. */
  #since = 0;
  readonly #watch: NodeJS.Timeout;

  constructor(program: string, answers: Int32Array, onEnd: () => void) {
    const { port1, port2 } = new MessageChannel();
    // Node warns of the way in which packages are imported.
    const source = gunzipSync(Buffer.from(program, "base64")).toString();
    const options = {
      eval: true,
      execArgv: [...flagsOfWorker(), "--no-warnings"],
      workerData: { port: port2, answers } satisfies PoolSetup,
      transferList: [port2],
    };
    this.#thread = startWithoutPreloads(process.env, (env) => new Worker(source, { ...options, env }));
    this.#port = port1;
    this.#onEnd = onEnd;
    this.#watch = setInterval(() => this.poll(), WATCH_MILLISECONDS);
    port1.on("message", (answered: readonly PoolAnswer[]) => this.#receive(answered)).unref();
    this.#thread.on("error", (error) => this.#end(`its worker has failed with ${String(error)}`));
    this.#thread.on("exit", () => this.#end("its worker has exited"));
    this.#thread.unref();
  }

  get load(): number {
    return this.#tasks.length;
  }

  call(component: PoolComponent, name: string, [bytes, keys]: EncodedOperands, task: PoolTask): void {
    const number = this.#components.get(component) ?? this.#load(component);
    if (this.#keySlots.size >= MOST_KEYS) this.#keySlots.clear();
    this.#send([number, name, bytes, ...keys.map(([position, key]) => this.#sentKey(position, key))], task);
  }

  #sentKey(position: number, key: KeyObject): SentKey {
    const slot = this.#keySlots.get(key);
    if (slot !== undefined) return [position, slot];
    this.#keySlots.set(key, this.#keySlots.size);
    return [position, this.#keySlots.size - 1, key];
  }

  #load(component: PoolComponent): number {
    const number = this.#components.size;
    const { program, imports, file, onFailure } = component;
    this.#components.set(component, number);
    const finish = (answer: PoolAnswer): void => {
      if (typeof answer === "string" && answer !== ABANDONED) onFailure(answer);
    };
    this.#send({ component: number, program, imports, file }, { patience: LOAD_MILLISECONDS, finish });
    return number;
  }

  #send(request: PoolRequest, task: PoolTask): void {
    if (this.#tasks.push(task) === 1) this.#watch.ref();
    const count = this.#unsent.push(request);
    if (count >= LARGEST_BATCH || this.#tasks.length === 1) this.flush();
    else if (count === 1) queueMicrotask(() => this.flush());
  }

  flush(): void {
    if (this.#unsent.length === 0) return;
    if (this.#unsent.length === this.#tasks.length) this.#since = now();
    this.#port.postMessage(this.#unsent);
    this.#unsent = [];
  }

  /** Takes the answers that have arrived, and ends a worker that is stuck: a wrong prediction may never return. */
  poll(): void {
    this.flush();
    this.#takeAnswers();
    const [oldest] = this.#tasks;
    if (oldest !== undefined && now() - this.#since > oldest.patience)
      this.#end(`it has not returned within ${String(Math.round(oldest.patience))} ms`);
    else if (oldest === undefined && now() - this.#since > IDLE_MILLISECONDS) this.#end("its worker was idle");
  }

  #takeAnswers(): void {
    for (let next = receiveMessageOnPort(this.#port); next !== undefined; next = receiveMessageOnPort(this.#port))
      this.#receive(next.message as readonly PoolAnswer[]);
  }

  #receive(answered: readonly PoolAnswer[]): void {
    this.#since = now();
    for (const answer of answered) this.#tasks.shift()?.finish(answer, false);
    if (this.#tasks.length === 0) this.#watch.unref();
  }

  #end(reason: string): void {
    this.#onEnd();
    this.#takeAnswers();
    clearInterval(this.#watch);
    this.#port.close();
    void this.#thread.terminate();
    this.#unsent = [];
    for (const [index, task] of this.#tasks.splice(0).entries())
      task.finish(index === 0 ? reason : ABANDONED, index === 0);
  }
}
