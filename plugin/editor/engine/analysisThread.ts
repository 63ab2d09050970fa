/**
 * Runs the {@link Assistant} in a worker thread, because an analysis would block the server and can fail in ways that
 * cannot be caught. An edit cancels obsolete work. A crashed thread is restarted with the open documents.
 */
import { extname } from "node:path";
import { Worker, type WorkerOptions } from "node:worker_threads";
import { startWithoutPreloads } from "../../../decorators/nodeOptions.ts";
import type { DiskChange } from "../../frontend/project/diskChanges.ts";
import type { Assistant } from "./assistant.ts";

type Method = {
  [K in keyof Assistant]: Assistant[K] extends (...args: never) => unknown ? K : never;
}[keyof Assistant];

export interface ThreadData {
  /** A shared counter of the edits sent. The thread cancels its work when it has received fewer. */
  readonly editsSent: Int32Array;
}

export interface ThreadRequest {
  readonly id: number;
  readonly isEdit: boolean;
  readonly call: readonly [method: Method, ...args: unknown[]];
}

export type ThreadResponse = { readonly id: number } & ({ readonly value: unknown } | { readonly error: string });

interface Waiting {
  readonly method: Method;
  readonly settle: (value: unknown) => void;
}

/** After this many consecutive crashes, the thread is not restarted until the next edit. */
const MAX_CRASHES = 3;

export class AnalysisThread {
  readonly #log: (text: string) => void;
  readonly #editsSent = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #texts = new Map<string, string>();
  readonly #waiting = new Map<number, Waiting>();
  #worker: Worker | undefined;
  #crashes = 0;
  #lastId = 0;

  constructor(log: (text: string) => void) {
    this.#log = log;
  }

  /** Starts the thread ahead of the first request, because loading the compiler takes longer than most analyses. */
  load(): void {
    this.#worker ??= this.#start();
  }

  /** Calls `Assistant.setText`, and cancels work on the old text. */
  async setText(file: string, text: string | undefined): Promise<readonly string[]> {
    if (text === undefined) this.#texts.delete(file);
    else this.#texts.set(file, text);
    this.#crashes = 0;
    return (await this.#send(true, "setText", file, text)) ?? [];
  }

  /** Calls `Assistant.changedOnDisk`, and cancels work on the old files. */
  async changedOnDisk(changes: readonly DiskChange[]): Promise<readonly string[]> {
    // The editor's text takes precedence, so saving a document cancels nothing.
    const isEdit = changes.some(({ file }) => !this.#texts.has(file));
    return (await this.#send(isEdit, "changedOnDisk", changes)) ?? [];
  }

  /** Calls a method of the assistant. Resolves to undefined if an edit cancelled the request or the analysis failed. */
  async call<M extends Method>(
    method: M,
    ...args: Parameters<Assistant[M]>
  ): Promise<ReturnType<Assistant[M]> | undefined> {
    return this.#send(false, method, ...args);
  }

  async stop(): Promise<void> {
    const worker = this.#worker;
    this.#worker = undefined;
    await worker?.terminate();
  }

  #send<M extends Method>(
    isEdit: boolean,
    method: M,
    ...args: Parameters<Assistant[M]>
  ): Promise<ReturnType<Assistant[M]> | undefined> {
    if (this.#crashes >= MAX_CRASHES) return Promise.resolve(undefined);
    const { promise, resolve: settle } = Promise.withResolvers<unknown>();
    const worker = (this.#worker ??= this.#start());
    this.#lastId += 1;
    this.#waiting.set(this.#lastId, { method, settle });
    if (isEdit) Atomics.add(this.#editsSent, 0, 1);
    worker.postMessage({ id: this.#lastId, isEdit, call: [method, ...args] } satisfies ThreadRequest);
    // The cast is safe because the thread responds with this method's return value.
    return promise as Promise<ReturnType<Assistant[M]> | undefined>;
  }

  #start(): Worker {
    Atomics.store(this.#editsSent, 0, 0);
    const workerData: ThreadData = { editsSent: this.#editsSent };
    const worker = startWorker(workerData);
    worker.on("message", (answer: ThreadResponse) => {
      this.#crashes = 0;
      const waiting = this.#waiting.get(answer.id);
      this.#waiting.delete(answer.id);
      if ("error" in answer) this.#log(`The analysis failed (${waiting?.method ?? "?"}): ${answer.error}`);
      waiting?.settle("value" in answer ? answer.value : undefined);
    });
    let reason = "";
    worker.on("error", (error: Error) => {
      reason = `: ${error.stack ?? error.message}`;
    });
    worker.on("exit", () => {
      if (this.#worker !== worker) return;
      this.#log(`The analysis thread exited, and will restart on the next request${reason}`);
      this.#worker = undefined;
      this.#crashes += 1;
      const lost = [...this.#waiting.values()];
      this.#waiting.clear();
      for (const { settle } of lost) settle(undefined);
    });
    for (const [file, text] of this.#texts) {
      const call = ["setText", file, text] as const;
      Atomics.add(this.#editsSent, 0, 1);
      worker.postMessage({ id: 0, isEdit: true, call } satisfies ThreadRequest);
    }
    return worker;
  }
}

/**
 * Every edit creates one program and discards another. With V8's default young generation, about half of a program is
 * promoted before it dies, and collecting it takes longer than the analysis.
 */
const resourceLimits = { maxYoungGenerationSizeMb: 192 };

function startWorker(workerData: ThreadData): Worker {
  return startWithoutPreloads(process.env, (env) => createWorker({ workerData, resourceLimits, env, execArgv: [] }));
}

/** In the repository the thread's entry point is TypeScript, so tsx must be registered inside the thread. */
function createWorker(options: WorkerOptions): Worker {
  const here = import.meta.url;
  if (extname(here) !== ".ts") return new Worker(new URL("../engine/builtThread.js", here), options);
  const thread = new URL("./thread.ts", here);
  const tsx = import.meta.resolve("tsx/esm/api");
  const start = `import(${JSON.stringify(tsx)}).then(({ register }) => { register(); return import(${JSON.stringify(thread.href)}); });`;
  return new Worker(start, { ...options, eval: true });
}
