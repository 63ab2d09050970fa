/** Decides when the workers may end: at a stop, or with the application's process. */
import { clearTimeout, setTimeout } from "node:timers";
import { DRAIN_MILLISECONDS } from "../system/lifetime.ts";
import { nextTurn } from "../wire/asyncContext.ts";
import type { Log } from "../wire/log.ts";
import type { Throttle } from "./throttle.ts";
import type { Workers } from "./workers.ts";

/** The longest wait for the workers to close their logs. Kubernetes allows thirty seconds, of which a drain takes twenty. */
const STOP_MILLISECONDS = 5000;
const EXIT_RECHECK_MILLISECONDS = 20;

type Messages = Pick<Throttle<never>, "isIdle" | "drain">;

export class Shutdown {
  readonly #workers: Workers;
  readonly #messages: Messages;
  readonly #log: Log;
  /** `watched` means that the workers may have had work since they last prepared for the end of the process. */
  #exit: "prepared" | "watched" | "stopped" = "prepared";

  constructor(workers: Workers, messages: Messages, log: Log) {
    this.#workers = workers;
    this.#messages = messages;
    this.#log = log;
    // The workers decide whether the process stays alive.
    for (const port of workers.ports) port?.unref();
    this.#watchExit();
  }

  /** Keeps the process alive while a caller has pending calls. */
  onBusy(isBusy: boolean): void {
    if (isBusy) this.#workers.hold();
    else this.#workers.release();
    this.#watchExit();
  }

  /** Waits, for a limited time, until no request is open. */
  async finish(): Promise<void> {
    const end = performance.now() + DRAIN_MILLISECONDS;
    const drain = async (): Promise<void> => {
      do await this.#workers.command("finish");
      while (!(await this.#drain()) && performance.now() < end);
    };
    await within(DRAIN_MILLISECONDS, drain());
    await new Promise<void>(nextTurn); // the callers receive the last replies
  }

  /** No log is written once this has resolved. */
  async stop(): Promise<void> {
    const workers = this.#workers;
    const close = async (): Promise<void> => {
      await workers.command("settle");
      const dropsWork = (await workers.command("stop")).includes(true);
      await this.#drain();
      if (dropsWork) this.#log(`${workers.name} has stopped, and has cancelled its pending timers and requests.`);
    };
    this.ignoreExit();
    // Ending a thread at any point is like a crash, which loses no acknowledged write.
    if (!(await within(STOP_MILLISECONDS, close()))) {
      const ended = `A thread of ${workers.name} did not stop in time, and was ended.`;
      this.#log([ended, ...workers.describeStuck()].join(" "));
    }
    await workers.terminate();
  }

  /** Must be called before the workers are ended. */
  ignoreExit(): void {
    this.#exit = "stopped";
    process.off("beforeExit", this.#prepareExit);
  }

  #drain(): Promise<boolean> {
    return Promise.race([this.#messages.drain(), this.#workers.failed.then(() => true)]);
  }

  #watchExit(): void {
    if (this.#exit !== "prepared") return;
    this.#exit = "watched";
    process.once("beforeExit", this.#prepareExit);
  }

  /** As with the plain class, the process ends only after the timers that handlers have set. */
  readonly #prepareExit = (): void => {
    this.#exit = "prepared";
    const onAnswers = (areUnfinished: readonly boolean[]): void => {
      if (!areUnfinished.includes(true) && this.#messages.isIdle) return;
      setTimeout(() => this.#watchExit(), EXIT_RECHECK_MILLISECONDS);
    };
    this.#workers.command("prepareExit").then(onAnswers, () => undefined);
  };
}

/** Returns false if the time passes first. A failure of the threads ends the wait, and reaches the callers by itself. */
function within(milliseconds: number, work: Promise<void>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), milliseconds);
    const end = (): void => {
      clearTimeout(timer);
      resolve(true);
    };
    work.then(end, end);
  });
}
