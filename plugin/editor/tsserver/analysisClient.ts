/**
 * Connects tsserver to the analysis process, and holds the last result for each protocol. No method waits for an
 * analysis.
 *
 * A thread inside tsserver would not do: it would share the server's priority and V8's flags and helper threads, and
 * some allocation failures abort the whole process.
 */
import { fork, type ChildProcess } from "node:child_process";
import { constants, setPriority } from "node:os";
import { fileURLToPath } from "node:url";
import type { ts } from "ts-morph";
import { withoutPreloads } from "../../../decorators/nodeOptions.ts";
import { findProtocol, seemsInApplication } from "../engine/findProtocol.ts";
import type { FromProcess, CheckResult, ToProcess } from "./messages.ts";
import { ServerFiles } from "./serverFiles.ts";
import { displayedIn } from "./responses.ts";

/** The end of the process's standard error that a report of its crash includes. */
const REPORTED_CHARACTERS = 2_000;

export class AnalysisClient {
  readonly files: ServerFiles;
  readonly #log: (text: string) => void;
  readonly #refresh: () => void;
  readonly #results = new Map<string, CheckResult>();
  readonly #settling: (() => void)[] = [];
  #process: ChildProcess | undefined;
  #failure: string | undefined;

  /** @param refresh Makes the editor request its diagnostics again. */
  constructor(server: ts.server.ProjectService, log: (text: string) => void, refresh: () => void) {
    this.files = new ServerFiles(server, (change) => {
      this.#send({ kind: "disk", changes: [change] });
    });
    this.#log = log;
    this.#refresh = refresh;
  }

  get results(): readonly CheckResult[] {
    return [...this.#results.values()];
  }

  /** Returns the reason why the analysis has failed since the last change, if the file belongs to a protocol. */
  failureIn(file: string): string | undefined {
    return this.#failure !== undefined && this.#isInProtocol(file) ? this.#failure : undefined;
  }

  /** Sends the changes since the last call. The first file of a protocol starts the process. */
  update(project: ts.server.Project, program: ts.Program, file: string): void {
    const changes = this.files.changesIn(project, program);
    if (changes.length > 0) this.#failure = undefined;
    if (this.#process !== undefined) for (const change of changes) this.#send(change);
    // A process that crashed is restarted only after a change, or it might crash and restart forever.
    else if (this.#failure === undefined && this.#isInProtocol(file)) this.#start();
  }

  /** Calls `done` once the results reflect every change sent, or the analysis has failed. */
  whenSettled(done: () => void): void {
    if (this.#process === undefined) done();
    else this.#settling.push(done);
    this.#send({ kind: "settle" });
  }

  /** Ends the process and forgets its results. */
  stop(): void {
    this.#process?.kill();
    this.#detach();
    this.#results.clear();
    this.files.watch([]);
  }

  #start(): void {
    const child = fork(fileURLToPath(new URL("./analysisProcess.cjs", import.meta.url)), {
      // The server's options may open a debugger's port, and its standard output carries its protocol.
      execArgv: [],
      env: withoutPreloads(process.env),
      stdio: ["ignore", "ignore", "pipe", "ipc"],
      serialization: "advanced",
    });
    this.#process = child;
    let output = "";
    const onEnd = (cause: string): void => {
      if (this.#process !== child) return;
      child.kill();
      this.#fail(`The analysis process ended (${cause})\n${output}`);
      this.#detach();
    };
    child.on("error", (error) => {
      onEnd(error.message);
    });
    child.on("close", (code, signal) => {
      onEnd(signal ?? `exit code ${String(code)}`);
    });
    child.on("message", (message: FromProcess) => {
      if (this.#process === child) this.#receive(message);
    });
    child.stderr?.on("data", (data: Buffer) => (output = `${output}${data.toString()}`.slice(-REPORTED_CHARACTERS)));
    if (child.pid === undefined) return;
    this.#log(`Started the analysis in process ${String(child.pid)}`);
    for (const [file, text] of this.files.documents) this.#send({ kind: "text", file, text });
    setPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
  }

  #detach(): void {
    this.#process = undefined;
    for (const done of this.#settling.splice(0)) done();
  }

  #send(message: ToProcess): void {
    // A message fails only if the process has ended, which is reported with its cause.
    this.#process?.send(message, () => undefined);
  }

  #receive(message: FromProcess): void {
    switch (message.kind) {
      case "result":
        this.#replace(message.result.folder, message.result);
        break;
      case "closed":
        this.#replace(message.folder, undefined);
        break;
      case "failed":
        this.#fail(message.reason);
        break;
      case "settled":
        this.#settling.shift()?.();
    }
  }

  #replace(folder: string, result: CheckResult | undefined): void {
    const before = this.#displayed(folder);
    if (result === undefined) this.#results.delete(folder);
    else this.#results.set(folder, result);
    this.files.watch(this.results.flatMap(({ texts }) => [...texts.keys()]));
    // A refresh makes the server check every open file again, and most edits change no diagnostic.
    if (this.#displayed(folder) !== before) this.#refresh();
  }

  #displayed(folder: string): string {
    const result = this.#results.get(folder);
    return JSON.stringify(result === undefined ? [] : displayedIn(result, this.files));
  }

  #fail(reason: string): void {
    this.#log(reason);
    this.#failure = reason;
    this.#refresh();
  }

  #isInProtocol(file: string): boolean {
    return findProtocol(file, this.files.documents) !== undefined || seemsInApplication(file, this.files.documents);
  }
}
