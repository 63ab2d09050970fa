import { fork, type ChildProcess } from "node:child_process";
import type { Server } from "node:net";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { setTimeout as elapse } from "node:timers/promises";
import type { Log } from "../../../runtime/index.ts";
import type {
  FromChild,
  ProcessPlan,
  ToChild,
  Assignment,
  ChildCommands,
  Command,
  ResultOf,
  StoreStep,
} from "./ipc.ts";

const LAST_LINES = 12;
/** The time that a child has to complete its barrier rounds. */
const SETTLE_MILLISECONDS = 2_000;
/** The time that a child has to stop. Killing it leaves its log unsealed, and a slow disk needs seconds. */
const STOP_MILLISECONDS = 10_000;

export interface ChildOptions {
  /** The file to execute, from `writeProgram`. */
  readonly file: string;
  readonly log: Log;
  /** The lock of the data directory. The child holds it too, because it may outlive a supervisor that is killed. */
  readonly lock?: Server | undefined;
  /** Called when the child receives a termination signal. */
  readonly onSignal?: (signal: NodeJS.Signals) => void;
  /** Called at most once, when the child reports a fatal error, or `hasCrashed` and exited unexpectedly. */
  readonly onFailure: (error: Error, hasCrashed: boolean) => void;
  /** Performs a step on the data directory for the child, and returns the child's incarnation. */
  readonly onStore: (step: StoreStep) => number;
}

/** Controls one forked process and guarantees that it exits. */
export class ChildHandle {
  readonly plan: ProcessPlan;
  readonly #child: ChildProcess;
  readonly #options: ChildOptions;
  /** Resolves when the child has exited. */
  readonly ended: Promise<void>;
  readonly #calls = new Map<number, (result: unknown) => void>();
  #called = 0;
  readonly #lastLines: string[] = [];
  #stopping = false;
  #failed = false;

  constructor(assignment: Assignment, options: ChildOptions) {
    const plan = assignment.process;
    this.plan = plan;
    this.#options = options;
    this.#child = fork(options.file, [], {
      // After a few idle seconds V8 would discard compiled code to save memory, and the next burst would run cold.
      execArgv: ["--enable-source-maps", "--no-memory-reducer"],
      env: process.env, // under Jest, this differs from the real environment that fork uses by default
      stdio: ["ignore", "pipe", "pipe", "ipc"],
    });
    if (options.lock !== undefined) this.#child.send({ kind: "lock" } satisfies ToChild, options.lock);
    this.#send({ kind: "initialize", ...assignment });
    this.#child.on("message", (message) => {
      this.#onMessage(message as FromChild);
    });
    this.#child.on("error", (error) => {
      this.#fail(`cannot be started: ${error.message}`);
    });
    onLines(this.#child.stdout, (line) => {
      options.log(`[${plan.name}] ${line}`);
    });
    onLines(this.#child.stderr, (line) => {
      this.#lastLines.push(line);
      if (this.#lastLines.length > LAST_LINES) this.#lastLines.shift();
    });
    this.ended = new Promise((resolve) => {
      this.#child.on("close", (code, signal) => {
        resolve();
        if (!this.#stopping) this.#fail(describeEnd(code, signal), this.#lastLines, true);
      });
    });
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  #send(message: ToChild): void {
    if (this.#child.connected) this.#child.send(message, () => undefined); // a child that has just died is reported on close
  }

  /** Has the child execute a command. The result is undefined if the child exits first. */
  call<C extends Command>(command: C, ...args: Parameters<ChildCommands[C]>): Promise<ResultOf<C> | undefined> {
    const id = this.#called++;
    const result = new Promise((resolve) => this.#calls.set(id, resolve));
    this.#send({ kind: "call", id, command, args });
    return Promise.race([result, this.ended]) as Promise<ResultOf<C> | undefined>;
  }

  /**
   * Asks the child to complete its barrier rounds, and waits for a limited time. All children settle before any stops.
   */
  async settle(): Promise<void> {
    await Promise.race([this.call("settle"), elapse(SETTLE_MILLISECONDS, undefined, { ref: false })]);
  }

  /** Stops the child, killing it after a timeout, and logs the last lines of its standard error. */
  async stop(): Promise<void> {
    this.#stopping = true;
    const killer = setTimeout(() => {
      void this.kill();
    }, STOP_MILLISECONDS);
    await this.call("stop"); // the child exits without an answer
    clearTimeout(killer);
    if (!this.#failed) for (const line of this.#lastLines) this.#options.log(`[${this.plan.name}] ${line}`);
  }

  /** Kills the child, and resolves when it has exited. */
  kill(): Promise<void> {
    this.#stopping = true;
    this.#child.kill("SIGKILL");
    return this.ended;
  }

  #onMessage(message: FromChild): void {
    switch (message.kind) {
      case "log":
        if (!this.#stopping) this.#options.log(`[${this.plan.name}] ${message.line}`);
        return;
      case "signalled":
        this.#options.onSignal?.(message.signal);
        return;
      case "failed":
        this.#fail(message.message);
        return;
      case "store":
        try {
          this.#send({ kind: "stored", incarnation: this.#options.onStore(message.step) });
        } catch (error) {
          this.#fail((error as Error).message);
          void this.kill();
        }
        return;
      case "result":
        this.#calls.get(message.id)?.(message.result);
        this.#calls.delete(message.id);
    }
  }

  #fail(reason: string, lastLines: readonly string[] = [], hasCrashed = false): void {
    if (this.#failed || this.#stopping) return;
    this.#failed = true;
    const process = this.pid === undefined ? "" : ` (process ${String(this.pid)})`;
    const error = new Error(
      [`${this.plan.name}${process}: ${reason}`, ...lastLines.map((line) => `  ${line}`)].join("\n"),
    );
    this.#options.onFailure(error, hasCrashed);
  }
}

function describeEnd(code: number | null, signal: NodeJS.Signals | null): string {
  const how = signal === null ? `with exit code ${String(code)}` : `by ${signal}`;
  return `ended unexpectedly, ${how}.`;
}

function onLines(stream: Readable | null, onLine: (line: string) => void): void {
  if (stream !== null) createInterface({ input: stream, crlfDelay: Infinity }).on("line", onLine);
}
