/**
 * Follows the work that a plain service leaves to the engine: its promises, timers and I/O.
 *
 *     @Ask() touch(id: string) { setTimeout(() => void this.store.save(id), 200); }
 *
 * An async context tells from which call the callback descends, so `save` runs in that call's context in the
 * application. A stop waits for the timer, and an exception in it is logged.
 */
import { AsyncLocalStorage, AsyncResource, createHook } from "node:async_hooks";
import { performance } from "node:perf_hooks";
import { clearTimeout } from "node:timers";
import { DRAIN_MILLISECONDS } from "../../system/lifetime.ts";
import { NO_CALL } from "./entries.ts";

/** One call, with all that descends from it. */
export interface Task {
  readonly call: number;
  /** Counts what may resume it. A timer or I/O counts for ever, and the context then waits for a garbage collection. */
  holders: number;
  /** True while the application keeps the call's context for it. */
  isKept: boolean;
}

/** Node has no documented way to read the delay of a timer. */
type Timeout = NodeJS.Timeout & { readonly _idleTimeout: number; readonly _repeat: number | null };

export class NativeWork {
  /** Set when a task has left microtasks, which must run before the next call, as after a direct one. */
  hasMicrotasks = false;
  readonly #tasks = new AsyncLocalStorage<Task>();
  readonly #outside = new AsyncResource("RivenThread");
  /** The context of all tasks that cannot call the application, which saves creating one for each. */
  readonly #anonymous = this.#tasks.run(
    { call: NO_CALL, holders: 0, isKept: false },
    () => new AsyncResource("RivenCall"),
  );
  /** The timers of tasks, by async id. An interval is never due. */
  readonly #timeouts = new Map<number, { readonly timer: Timeout; readonly due: number }>();

  readonly #hook = createHook({
    trackPromises: false,
    init: (id, type, _, resource) => this.#noteResource(id, type, resource),
    destroy: (id) => this.#timeouts.delete(id),
  }).enable();

  /** Gives `report` the errors that no code has caught. One outside all tasks is Riven's own, or that of a module, and ends the thread. */
  catchUncaught(report: (error: unknown) => void): void {
    const onError = (error: unknown): void => {
      if (this.task === undefined) throw error;
      report(error);
    };
    process.on("unhandledRejection", onError).on("uncaughtException", onError);
  }

  /** Cancels the timers, on a thread that goes on. An idle timeout may be that of a package, such as a pool of connections. */
  close(): void {
    this.#hook.disable();
    for (const { timer, due } of this.#timeouts.values()) if (timer.hasRef() || due === Infinity) clearTimeout(timer);
  }

  /** That of the running code. */
  get task(): Task | undefined {
    return this.#tasks.getStore();
  }

  /** Runs a method or the constructor. */
  run<Argument, Result>(task: Task | undefined, work: (argument: Argument) => Result, argument: Argument): Result {
    if (task === undefined) return this.#anonymous.runInAsyncScope(work, undefined, argument);
    // `AsyncLocalStorage.run` would create a second context, to leave the first.
    return this.#outside.runInAsyncScope(() => {
      this.#tasks.enterWith(task);
      return work(argument);
    });
  }

  /** Like {@link run}, but keeps the async context of the caller. */
  runInCaller<Argument, Result>(
    task: Task | undefined,
    work: (argument: Argument) => Result,
    argument: Argument,
  ): Result {
    return this.#tasks.run(task ?? { call: NO_CALL, holders: 0, isKept: false }, work, argument);
  }

  get waitsForFile(): boolean {
    return process.getActiveResourcesInfo().some((type) => type.startsWith("FSReq"));
  }

  get hasResources(): boolean {
    return listResources().length > 0;
  }

  /** Lists the timeouts and intervals that keep the thread alive. Undefined if a socket or a module's timer does so too. */
  listTimers(): readonly NodeJS.Timeout[] | undefined {
    const timers = Array.from(this.#timeouts.values(), ({ timer }) => timer).filter((timer) => timer.hasRef());
    return listResources().length > timers.length ? undefined : timers;
  }

  /** Lists the timeouts for which a stop waits. */
  listDue(): readonly object[] {
    const end = performance.now() + DRAIN_MILLISECONDS;
    return [...this.#timeouts.values()].flatMap(({ timer, due }) => (timer.hasRef() && due <= end ? timer : []));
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
}

/** Leaves out Riven's own ports and turns, which last as long as the thread. */
function listResources(): readonly string[] {
  return process.getActiveResourcesInfo().filter((type) => type !== "MessagePort" && type !== "Immediate");
}
