/**
 * Follows the work that a plain service leaves to the engine: its promises, timers and I/O.
 *
 *     @Ask() touch(id: string) { setTimeout(() => void this.store.save(id), 200); }
 *
 * The callback runs without the host. An async context tells from which call it descends, so `save` runs in that
 * call's context in the application. A stop waits for the timer, and an exception in it is logged.
 */
import { AsyncLocalStorage, createHook } from "node:async_hooks";
import type { Thenable } from "../../host/interfaces/asyncPart.ts";
import type { NativeScheduler, ServiceHost } from "../../host/interfaces/servicePart.ts";
import type { DeployedAsk } from "../../system/deployment.ts";
import { DRAIN_MILLISECONDS } from "../../system/lifetime.ts";
import { readReply, type Outcome } from "../../system/replies.ts";
import type { LogicalAddress } from "../../wire/address.ts";
import { inEmptyContext, nextTurn } from "../../wire/asyncContext.ts";
import type { Cause } from "../../wire/cause.ts";
import { MAX_PAYLOAD_BYTES, type Message } from "../../wire/message.ts";

/** One call, with all that descends from it. */
interface Task {
  readonly cause: Cause | undefined;
  /** Counts what may resume it. A timer or I/O counts for ever, and the cause then waits for a garbage collection. */
  holders: number;
}

interface OpenRequest {
  readonly ask: DeployedAsk;
  readonly task: Task | undefined;
  readonly settlers: PromiseWithResolvers<unknown>;
}

/** Node has no documented way to read the delay of a timer. */
type Timeout = NodeJS.Timeout & { readonly _idleTimeout: number; readonly _repeat: number | null };

export class NativeWork implements NativeScheduler {
  hasMicrotasks = false;
  readonly #host: ServiceHost;
  readonly #tasks = new AsyncLocalStorage<Task>();
  readonly #requests = new Map<string, OpenRequest>();
  /** The timers of tasks, by async id. An interval is never due. */
  readonly #timeouts = new Map<number, { readonly timer: Timeout; readonly due: number }>();
  #latest: Task = { cause: undefined, holders: 0 };
  #ended: Task[] = [];
  #requested = 0;

  constructor(host: ServiceHost) {
    this.#host = host;
    createHook({
      trackPromises: false,
      init: (id, type, _, resource) => this.#noteResource(id, type, resource),
      destroy: (id) => this.#timeouts.delete(id),
    }).enable();
    process.on("unhandledRejection", (error) => this.#reportUncaught(error));
    process.on("uncaughtException", (error) => this.#reportUncaught(error));
  }

  /** The cause of the running code. */
  get cause(): Cause | undefined {
    return this.#tasks.getStore()?.cause;
  }

  /** Runs a method or the constructor as a new task. */
  run<T>(work: () => T): T {
    const task: Task = { cause: this.#host.cause()?.hold(), holders: 1 };
    this.#latest = task;
    try {
      return this.#tasks.run(task, work);
    } finally {
      this.#letGo(task);
    }
  }

  follow(name: string, result: Thenable, settle: (outcome: Outcome) => void): void {
    const task = this.#latest;
    const end = (outcome: Outcome): void => {
      this.#host.open?.delete(task);
      this.#host.activate(() => settle(outcome));
      this.#letGo(task);
    };
    task.holders++;
    this.#host.open?.add(task, name);
    this.hasMicrotasks = true;
    result.then(
      (value) => end({ value }),
      (error) => end({ error }),
    );
  }

  beginRequest(ask: DeployedAsk, _: LogicalAddress, request?: Message): readonly [id: string, reply: Thenable] {
    const id = String(++this.#requested);
    if (request === undefined)
      return [id, Promise.reject(new RangeError(`The arguments exceed ${String(MAX_PAYLOAD_BYTES)} bytes.`))];
    const task = this.#tasks.getStore();
    const settlers = Promise.withResolvers();
    if (task !== undefined) task.holders++;
    this.#requests.set(id, { ask, task, settlers });
    return [id, settlers.promise];
  }

  receiveReply(_: string, reply: Message): void {
    const id = reply.ask?.id ?? "";
    const request = this.#requests.get(id);
    if (request === undefined) return;
    this.#requests.delete(id);
    const outcome = readReply(request.ask, reply.from, reply);
    if ("error" in outcome) request.settlers.reject(outcome.error);
    else request.settlers.resolve(outcome.value);
    if (request.task !== undefined) this.#letGo(request.task);
    this.hasMicrotasks = true;
  }

  get hasOpenRequests(): boolean {
    return this.#requests.size > 0 || process.getActiveResourcesInfo().some((type) => type.startsWith("FSReq"));
  }

  hasUnfinishedWork(): boolean {
    return this.#requests.size > 0 || listResources().length > 0;
  }

  listTimers(): readonly NodeJS.Timeout[] | undefined {
    const timers = Array.from(this.#timeouts.values(), ({ timer }) => timer).filter((timer) => timer.hasRef());
    return listResources().length > timers.length ? undefined : timers;
  }

  *timeouts(): Iterable<object> {
    const end = performance.now() + DRAIN_MILLISECONDS;
    for (const { timer, due } of this.#timeouts.values()) if (timer.hasRef() && due <= end) yield timer;
  }

  #noteResource(id: number, type: string, resource: object): void {
    const task = this.#tasks.getStore();
    if (task === undefined) return;
    task.holders = Infinity;
    const timer = resource as Timeout;
    if (type === "Timeout")
      this.#timeouts.set(id, {
        timer,
        due: timer._repeat === null ? performance.now() + timer._idleTimeout : Infinity,
      });
    if (type === "TickObject" || type === "Microtask") this.hasMicrotasks = true;
  }

  /** A promise that nothing awaits may still resume the task in this turn, so its cause is released in the next. */
  #letGo(task: Task): void {
    if (--task.holders > 0 || task.cause === undefined) return;
    if (this.#ended.push(task) === 1) inEmptyContext(() => nextTurn(this.#releaseCauses));
  }

  readonly #releaseCauses = (): void => {
    const ended = this.#ended;
    this.#ended = [];
    for (const { cause, holders } of ended) if (holders === 0) cause?.release();
  };

  /** An error outside all tasks is Riven's own, or that of a module, and ends the thread. */
  #reportUncaught(error: unknown): void {
    if (this.#tasks.getStore() === undefined) throw error;
    this.#host.report(error);
  }
}

/** Leaves out Riven's own ports and turns, which last as long as the thread. */
function listResources(): readonly string[] {
  return process.getActiveResourcesInfo().filter((type) => type !== "MessagePort" && type !== "Immediate");
}
