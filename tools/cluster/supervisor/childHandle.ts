import { fork, type ChildProcess } from "node:child_process";
import type { Server } from "node:net";
import type { Readable } from "node:stream";
import { setTimeout as elapse } from "node:timers/promises";
import type { Log } from "../../../runtime/index.ts";
import type { FromChild, ProcessPlan, ToChild } from "./ipc.ts";

const LAST_LINES = 12;
/** How long a child may take to end what it has begun. */
const SETTLE_MILLISECONDS = 2_000;
/** How long it may take to stop. A child that is killed has not sealed its log, and a slow disk needs seconds. */
const STOP_MILLISECONDS = 10_000;

export interface ChildOptions {
  /** The file that it executes; see writeProgram. */
  readonly file: string;
  readonly log: Log;
  /** The lock of the data directory. The child holds it too, because it may outlive a supervisor that is killed. */
  readonly lock?: Server | undefined;
  /** The child has received a signal that asks for a clean stop. */
  readonly onSignal?: (signal: NodeJS.Signals) => void;
  /** The child ended although it was not told to, or says that it cannot go on. Called at most once. */
  readonly onFailure: (error: Error) => void;
  /** The child cannot go on because it cannot reach another one. Called instead, at most once. */
  readonly onPeerUnreachable: (error: Error) => void;
}

/** One forked process, from its start to its certain end. */
export class ChildHandle {
  readonly plan: ProcessPlan;
  readonly #child: ChildProcess;
  readonly #options: ChildOptions;
  readonly #waiting = new Map<FromChild["kind"], (message: FromChild) => void>();
  readonly #ended: Promise<void>;
  readonly #lastLines: string[] = [];
  #stopping = false;
  #failed = false;

  constructor(plan: ProcessPlan, options: ChildOptions) {
    this.plan = plan;
    this.#options = options;
    this.#child = fork(options.file, [], {
      // Idle for some seconds, V8 would give up memory, and compiled code with it: the next burst would meet a cold process.
      execArgv: ["--enable-source-maps", "--no-memory-reducer"],
      env: process.env, // fork would pass on that of the real process, which is another one under Jest
      stdio: ["ignore", "pipe", "pipe", "ipc"],
    });
    if (options.lock !== undefined) this.#child.send({ kind: "lock" } satisfies ToChild, options.lock);
    this.#child.on("message", (message) => {
      this.#hear(message as FromChild);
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
    this.#ended = new Promise((resolve) => {
      this.#child.on("close", (code, signal) => {
        resolve();
        if (!this.#stopping) this.#fail(describeEnd(code, signal), this.#lastLines);
      });
    });
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  send(message: ToChild): void {
    if (this.#child.connected) this.#child.send(message);
  }

  /** The next message of a kind. Never settles when the child fails first; that is what `onFailure` is for. */
  receive<K extends FromChild["kind"]>(kind: K): Promise<Extract<FromChild, { readonly kind: K }>> {
    return new Promise((resolve) => {
      this.#waiting.set(kind, (message) => {
        if (message.kind === kind) resolve(message as Extract<FromChild, { readonly kind: K }>);
      });
    });
  }

  /** Has the child end what it has begun together with others, if it can. Nothing stops before all have. */
  async settle(): Promise<void> {
    const timeout = new AbortController();
    const deadline = elapse(SETTLE_MILLISECONDS, undefined, timeout).catch(() => undefined);
    const settled = this.receive("settled");
    this.send({ kind: "settle" });
    await Promise.race([settled, this.#ended, deadline]);
    timeout.abort();
  }

  /** Has the child stop, and makes sure that it did. What it said on standard error is not lost. */
  async stop(): Promise<void> {
    this.#stopping = true;
    this.send({ kind: "stop" });
    const killer = setTimeout(() => {
      void this.kill();
    }, STOP_MILLISECONDS);
    await this.#ended;
    clearTimeout(killer);
    if (!this.#failed) for (const line of this.#lastLines) this.#options.log(`[${this.plan.name}] ${line}`);
  }

  /** Ends the child at once. @returns when it has ended. */
  kill(): Promise<void> {
    this.#stopping = true;
    this.#child.kill("SIGKILL");
    return this.#ended;
  }

  #hear(message: FromChild): void {
    switch (message.kind) {
      case "log":
        if (!this.#stopping) this.#options.log(`[${this.plan.name}] ${message.line}`);
        return;
      case "signalled":
        this.#options.onSignal?.(message.signal);
        return;
      case "failed":
        this.#fail(message.message, [], message.isPeerUnreachable === true);
        return;
      default: {
        const resolve = this.#waiting.get(message.kind);
        this.#waiting.delete(message.kind);
        resolve?.(message);
      }
    }
  }

  #fail(what: string, lastLines: readonly string[] = [], isPeerUnreachable = false): void {
    if (this.#failed || this.#stopping) return;
    this.#failed = true;
    const process = this.pid === undefined ? "" : ` (process ${String(this.pid)})`;
    const error = new Error(
      [`${this.plan.name}${process}: ${what}`, ...lastLines.map((line) => `  ${line}`)].join("\n"),
    );
    if (isPeerUnreachable) this.#options.onPeerUnreachable(error);
    else this.#options.onFailure(error);
  }
}

function describeEnd(code: number | null, signal: NodeJS.Signals | null): string {
  const how = signal === null ? `with exit code ${String(code)}` : `by ${signal}`;
  return `ended unexpectedly, ${how}. The run is over; nothing is restarted.`;
}

function onLines(stream: Readable | null, onLine: (line: string) => void): void {
  let rest = "";
  stream?.setEncoding("utf8");
  stream?.on("data", (text: string) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) onLine(line);
  });
  stream?.on("end", () => {
    if (rest !== "") onLine(rest);
  });
}
