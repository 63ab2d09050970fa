/** A worker's end of the commands and reports; see workerProtocol.ts. Any error ends the thread, and with it the system. */
import { once } from "node:events";
import { setTimeout as elapse } from "node:timers/promises";
import { parentPort, workerData, type MessagePort } from "node:worker_threads";
import { ambient } from "../../decorators/ambient.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { describeRole } from "../../decorators/markers.ts";
import { lookaheadSourceOf } from "../host/interfaces/lookahead.ts";
import { takeThread } from "../state/owner.ts";
import { DRAIN_MILLISECONDS } from "../system/lifetime.ts";
import { findEmptyContext } from "../wire/asyncContext.ts";
import type { Log } from "../wire/log.ts";
import { noteActivity } from "./activity.ts";
import { Backlogs } from "./backlogs.ts";
import { forwardOutput } from "./consoleOutput.ts";
import { restoreShapes } from "./constructorArguments.ts";
import { PureSampler } from "./pureSampler.ts";
import { endReplay } from "./replayEnvironment.ts";
import { cacheStacks } from "./stackCache.ts";
import type { Answers, CommonData, WorkerCommand, WorkerReport, WorkerSetup } from "./workerProtocol.ts";

type LaterCommand = Exclude<WorkerCommand, "inspect" | "open">;

export type WorkerActions = { readonly [C in LaterCommand]: () => Answers[C] | Promise<Answers[C]> };

export class WorkerControl<System extends CommonData> {
  readonly setup = (workerData as { readonly riven: WorkerSetup<System> }).riven;
  readonly main = parentPort as MessagePort;
  readonly log: Log = (line, level) => this.#report({ kind: "log", line, level });
  /** Takes the name of each method that begins or resumes, and undefined at its end. */
  readonly noteMethod = noteActivity(this.setup.activity, (method) => this.#report({ kind: "method", method }));

  constructor() {
    takeThread("worker");
    endReplay();
    cacheStacks();
    ambient.auditPure = new PureSampler({
      send: (sample) => this.#report({ kind: "sample", sample }),
      fail: (reason) => this.#report({ kind: "failure", reason }),
      log: this.log,
    }).call;
    restoreShapes(this.setup.system.reshaped);
    const { ports, backlogs, thread } = this.setup;
    forwardOutput(new Backlogs(ports.length, backlogs).consoleOf(thread), (output) => this.#report(output));
  }

  /** Answers `inspect`, and waits for `open`. */
  async inspect(readLogs: () => ReadonlyMap<string, unknown> | undefined = () => undefined): Promise<void> {
    await findEmptyContext();
    await once(this.main, "message");
    this.#report({ kind: "done", answer: (readLogs() ?? new Map()) as Answers["inspect"] });
    await once(this.main, "message");
  }

  /** Answers `open`, and then each later command, in order. */
  serve(description: Answers["open"], actions: WorkerActions): void {
    this.#report({ kind: "done", answer: description });
    let previous = Promise.resolve();
    this.main.on("message", (command: LaterCommand) => {
      previous = previous.then(async () => this.#report({ kind: "done", answer: await actions[command]() }));
    });
  }

  /** @param role A class that runs whole. */
  warnOfIdlePredictors(name: string, role: RoleClass): void {
    if (describeRole(role)?.ahead === undefined || lookaheadSourceOf(role) !== undefined) return;
    this.log(
      `${name} computes nothing ahead, so it uses only one core. Riven prepares the predictors from the TypeScript ` +
        "sources, and has found none that match. Deploy them beside the compiled files, or bundle with riven/unplugin.",
    );
  }

  #report(content: WorkerReport): void {
    this.setup.reports.postMessage(content);
  }
}

/**
 * Returns the action of `finish`. It waits for the open requests, and the first time for the timeouts that are set by
 * then. One that sets itself again would never end.
 *
 * @param hasOtherWork Tests for work that is neither a request nor a timeout.
 */
export function finishing(
  drain: () => Promise<void>,
  timeouts: () => readonly object[],
  hasOtherWork?: () => Promise<boolean>,
): WorkerActions["finish"] {
  let hasFinished = false;
  return async () => {
    const end = performance.now() + DRAIN_MILLISECONDS;
    await drain();
    if (hasFinished) return;
    hasFinished = true;
    const due = new Set(timeouts());
    while (timeouts().some((timeout) => due.has(timeout)) && performance.now() < end) await elapse(10);
    if (due.size > 0) await drain();
    while (performance.now() < end && (await hasOtherWork?.()) === true) await drain();
  };
}
