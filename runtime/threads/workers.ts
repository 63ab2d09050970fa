/** The worker threads of one system, as the main thread sees them. They live and fail together. */
import { clearInterval, setInterval } from "node:timers";
import { MessageChannel, receiveMessageOnPort, type MessagePort, type Worker } from "node:worker_threads";
import type { ChangeWatch } from "../state/constants/changeWatch.ts";
import { describeError } from "../system/errors.ts";
import type { Log } from "../wire/log.ts";
import { Activity, LOOK_MILLISECONDS } from "./activity.ts";
import { Backlogs } from "./backlogs.ts";
import { printOutput } from "./consoleOutput.ts";
import { PureAuditor } from "./pureAudit.ts";
import { startWorker } from "./startWorker.ts";
import type { ThreadProgram } from "./threadProgram.ts";
import type { Answers, WorkerCommand, WorkerReport, WorkerSetup } from "./workerProtocol.ts";

export interface WorkersOptions extends Pick<
  WorkerSetup,
  "system" | "threads" | "data" | "backlogs" | "causes" | "environment"
> {
  readonly program: ThreadProgram;
  readonly count: number;
  readonly log: Log;
  /** Watches the application's copies of the classes and constants. */
  readonly watch: ChangeWatch;
}

type Done = (answer: Answers[WorkerCommand]) => void;

interface RunningWorker {
  readonly worker: Worker;
  readonly waiting: Done[];
  readonly activity: Activity;
  readonly reports: MessagePort;
  readonly onReport: (report: WorkerReport) => void;
}

export class Workers {
  /** That of the system. */
  readonly name: string;
  /** The main thread's ports, by thread. */
  readonly ports: readonly (MessagePort | undefined)[];
  /** Resolves when a worker has failed, and all have ended. */
  readonly failed: Promise<Error>;
  /** Ends all workers, and then resolves {@link failed}. */
  readonly #fail: (reason: string, cause?: unknown) => void;
  readonly #workers: readonly RunningWorker[];
  readonly #watch: ChangeWatch;
  readonly #ticker: NodeJS.Timeout;
  #ending: Promise<unknown> | undefined;
  #holds = 0;

  constructor({ program, count, log, watch, ...shared }: WorkersOptions) {
    const mesh = connectAll(count + 1);
    const { promise, resolve: onFailed } = Promise.withResolvers<Error>();
    this.name = shared.system.name;
    this.#watch = watch;
    this.failed = promise;
    this.#fail = (reason, cause) => {
      if (this.#ending !== undefined) return;
      const error = new Error(`${shared.system.name} has stopped, because ${reason}`, { cause });
      onFailed(this.terminate().then(() => error));
    };
    this.ports = mesh[count] ?? [];
    const auditor = new PureAuditor();
    this.#workers = mesh.slice(0, count).map((ports, thread) => {
      const activity = new Activity(`Thread ${String(thread + 1)} of ${shared.system.name}`);
      const { port1: reports, port2 } = new MessageChannel();
      const setup: WorkerSetup = { ...shared, thread, ports, reports: port2, activity: activity.memory };
      const worker = startWorker(program, setup);
      const waiting: Done[] = [];
      const printed = new Backlogs(count + 1, shared.backlogs).consoleOf(thread);
      const onReport = (report: WorkerReport): void => {
        if (report.kind === "output") printOutput(printed, report);
        if (report.kind === "log") log(report.line, ...(report.level === undefined ? [] : [report.level]));
        if (report.kind === "method") activity.learn(report.method);
        if (report.kind === "sample" && this.#ending === undefined) auditor.check(report.sample);
        if (report.kind === "failure") this.#fail(report.reason);
        if (report.kind === "done") waiting.shift()?.(report.answer);
      };
      reports.on("message", onReport).unref();
      worker.on("error", (error: unknown) => this.#fail(`a thread failed: ${describeError(error).message}`, error));
      worker.on("exit", (code) => this.#fail(`a thread exited with the code ${String(code)}.`));
      worker.unref();
      return { worker, waiting, activity, reports, onReport };
    });
    const look = (): void => {
      for (const line of this.#workers.flatMap(({ activity }) => activity.look() ?? [])) log(line);
    };
    this.#ticker = setInterval(look, LOOK_MILLISECONDS).unref();
  }

  /** Returns false, and ends the threads, if the application has changed a class or a constant. */
  readonly checkCode = (): boolean => {
    const change = this.#watch.look();
    if (change !== undefined) this.#fail(change.message);
    return change === undefined;
  };

  /** Takes what a thread has reported so far. Its console's lines then precede the replies that followed them. */
  receiveReports(thread: number): void {
    const { reports, onReport } = this.#workers[thread] as RunningWorker;
    for (let next; (next = receiveMessageOnPort(reports)) !== undefined;) onReport(next.message as WorkerReport);
  }

  /** Names each thread that is in a method now, in a sentence. */
  describeStuck(): readonly string[] {
    return this.#workers.flatMap(({ activity }) => activity.describe() ?? []).map((clause) => `${clause}.`);
  }

  /**
   * The workers keep the process alive while the calls of this exceed those of {@link release}. The first suffices,
   * because its end is that of all.
   */
  hold(): void {
    if (this.#holds++ === 0) this.#workers[0]?.worker.ref();
  }

  release(): void {
    if (--this.#holds === 0) this.#workers[0]?.worker.unref();
  }

  /**
   * Gives all workers a command, and returns their answers.
   *
   * @throws The error of {@link failed}.
   */
  async command<C extends WorkerCommand>(command: C): Promise<readonly Answers[C][]> {
    this.hold();
    const answers = this.#workers.map(({ worker, waiting }) => {
      worker.postMessage(command);
      return new Promise<Answers[C]>((resolve) => waiting.push(resolve as Done));
    });
    const outcome = await Promise.race([Promise.all(answers), this.failed]);
    this.release();
    if (outcome instanceof Error) throw outcome;
    return outcome;
  }

  /** A thread ends only after its pending writes, so the logs stay as they are once this has resolved. */
  async terminate(): Promise<void> {
    if (this.#ending === undefined) {
      this.hold();
      for (const { worker } of this.#workers) worker.ref();
      clearInterval(this.#ticker);
      this.#ending = Promise.all(this.#workers.map(({ worker }) => worker.terminate()));
    }
    await this.#ending;
    for (const thread of this.#workers.keys()) this.receiveReports(thread);
    for (const port of [...this.ports, ...this.#workers.map(({ reports }) => reports)]) port?.close();
  }
}

/** Creates a channel between each pair of threads, and returns the ports of each thread. */
function connectAll(threads: number): readonly (readonly (MessagePort | undefined)[])[] {
  const mesh = Array.from({ length: threads }, () => Array.from<MessagePort | undefined>({ length: threads }));
  for (const [first, own] of mesh.entries()) {
    for (const [second, other] of mesh.slice(0, first).entries()) {
      const { port1, port2 } = new MessageChannel();
      own[second] = port1;
      other[first] = port2;
    }
  }
  return mesh;
}
