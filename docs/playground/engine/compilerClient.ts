/** Sends one request at a time to the compiler's worker, and replaces a worker that hangs or fails. */
import { EngineError, type LegalRewrite, type RequestOptions } from "./api.ts";
import { loadError } from "./download.ts";
import type { CompilerRequest, FromCompiler, ToCompiler } from "./messages.ts";

export type CompilerOptions = RequestOptions & { readonly onFound?: (rewrite: LegalRewrite) => void };

/** Without shared memory, only termination interrupts a pass. A new worker is slow, so a cancelled pass may finish. */
const CANCELLED_SECONDS = 8;

export class CompilerClient {
  readonly #url: URL;
  readonly #seconds: number;
  #worker: Worker | undefined;
  #hasLoaded = false;
  #queue: Promise<unknown> = Promise.resolve();

  /** @param seconds The time for which the worker may be silent during a request. */
  constructor(url: URL, seconds: number) {
    this.#url = url;
    this.#seconds = seconds;
    this.#worker = this.#start();
  }

  request(request: CompilerRequest, options: CompilerOptions): Promise<unknown> {
    const result = this.#queue.then(() => this.#send(request, options));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  #start(): Worker {
    const worker = new Worker(this.#url);
    worker.onerror = () => this.#discard();
    return worker;
  }

  #discard(): void {
    if (this.#worker !== undefined) this.#worker.onmessage = this.#worker.onerror = null;
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#hasLoaded = false;
  }

  #send(request: CompilerRequest, { signal, onProgress, onFound }: CompilerOptions): Promise<unknown> {
    signal?.throwIfAborted();
    const worker = (this.#worker ??= this.#start());
    const ended = new AbortController();
    let timer: number | undefined;
    if (!this.#hasLoaded) onProgress?.("Loading the compiler");
    return new Promise((resolve, reject) => {
      const fail = (error: EngineError): void => {
        // An interrupted analysis may have left the worker's caches inconsistent.
        if (error.kind !== "cancelled") this.#discard();
        reject(error);
      };
      const restartTimer = (): void => {
        // The download takes as long as the connection needs, and the browser reports its failure.
        if (!this.#hasLoaded) return;
        const seconds = signal?.aborted === true ? CANCELLED_SECONDS : this.#seconds;
        const message = `The compiler was stopped after ${String(seconds)} seconds without progress.`;
        clearTimeout(timer);
        timer = window.setTimeout(() => fail(new EngineError("timeout", message)), seconds * 1000);
      };
      worker.onerror = (event: Event) =>
        fail(
          event instanceof ErrorEvent
            ? new EngineError("crash", `The compiler failed: ${event.message}`)
            : loadError("The compiler"),
        );
      worker.onmessage = ({ data }: MessageEvent<FromCompiler>) => {
        this.#hasLoaded = true;
        restartTimer();
        if (data.kind === "done") resolve(data.value);
        else if (data.kind === "failed") fail(new EngineError(data.cause, data.message));
        else if (signal?.aborted === true) return;
        else if (data.kind === "found") onFound?.(data.rewrite);
        else onProgress?.(data.stage);
      };
      const post = (message: ToCompiler): void => {
        worker.postMessage(message);
        restartTimer();
      };
      signal?.addEventListener("abort", () => post("cancel"), { signal: ended.signal });
      post(request);
    }).finally(() => {
      clearTimeout(timer);
      ended.abort();
    });
  }
}
