/** A tsserver client. Requests are JSON lines, and responses are length-prefixed frames. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

const modules = join(process.cwd(), "node_modules");
const REFRESH = "projectsUpdatedInBackground";

export interface Place {
  readonly line: number;
  readonly offset: number;
}

export interface ServerDiagnostic {
  readonly start: Place;
  readonly end: Place;
  readonly text: string;
  readonly code: number;
  readonly category: string;
  readonly source?: string;
}

export interface FileChanges {
  readonly fileName: string;
  readonly textChanges: readonly { readonly start: Place; readonly end: Place; readonly newText: string }[];
}

interface Message {
  readonly event?: string;
  readonly request_seq?: number;
  readonly success?: boolean;
  readonly message?: string;
  readonly body?: unknown;
}

export class TypeScriptServer {
  readonly #process: ChildProcess;
  readonly #answers = new Map<number, (message: Message) => void>();
  readonly #listeners = new Map<string, (body: unknown) => void>();
  #refreshes = 0;
  #received = Buffer.alloc(0);
  #sent = 0;

  /**
   * @param plugins The folder whose `node_modules` contains the plugins.
   * @param options Further options of tsserver.
   */
  constructor(typescript: "typescript" | "typescript-5.9", plugins: string, options: readonly string[] = []) {
    const server = join(modules, typescript, "lib/tsserver.js");
    // Like VS Code, this client requests diagnostics itself after a refresh.
    const common = ["--noGetErrOnBackgroundUpdate", "--disableAutomaticTypingAcquisition"];
    this.#process = spawn(process.execPath, [server, "--pluginProbeLocations", plugins, ...common, ...options]);
    this.#process.stdout?.on("data", (data: Buffer) => {
      this.#received = Buffer.concat([this.#received, data]);
      for (let message = this.#next(); message !== undefined; message = this.#next()) this.#take(message);
    });
  }

  get pid(): number {
    return this.#process.pid ?? NaN;
  }

  /** The number of times that the server has asked for a refresh of the diagnostics. */
  get refreshes(): number {
    return this.#refreshes;
  }

  /** Sends a request without waiting for a response, and returns its sequence number. */
  send(command: string, args: object): number {
    this.#sent += 1;
    const request = { seq: this.#sent, type: "request", command, arguments: args };
    this.#process.stdin?.write(`${JSON.stringify(request)}\n`);
    return this.#sent;
  }

  /** Sends a request and returns the response body, cast to `T`. */
  async request<T>(command: string, args: object): Promise<T> {
    const answer = await new Promise<Message>((resolve) => {
      this.#answers.set(this.send(command, args), resolve);
    });
    if (answer.success !== true) throw new Error(`${command}: ${answer.message ?? "failed"}`);
    return answer.body as T;
  }

  /** Resolves with the body of the next event called `name`. Only the latest call for each name is answered. */
  event(name: string): Promise<unknown> {
    return new Promise((resolve) => this.#listeners.set(name, resolve));
  }

  /** Returns Riven's part of the diagnostics that the server has now. */
  async diagnostics(file: string): Promise<readonly ServerDiagnostic[]> {
    const all = await this.request<readonly ServerDiagnostic[]>("semanticDiagnosticsSync", { file });
    return all.filter(({ source }) => source === "riven");
  }

  /** Returns Riven's diagnostics once they meet a condition. Like an editor, it asks again only after a refresh. */
  async diagnosticsOnce(
    file: string,
    condition: (diagnostics: readonly ServerDiagnostic[]) => boolean,
  ): Promise<readonly ServerDiagnostic[]> {
    for (;;) {
      const refreshed = this.event(REFRESH);
      const diagnostics = await this.diagnostics(file);
      if (condition(diagnostics)) return diagnostics;
      await refreshed;
    }
  }

  /** Returns Riven's diagnostics after all work on the current texts, including the search for fixes. */
  async settledDiagnostics(file: string): Promise<readonly ServerDiagnostic[]> {
    await this.diagnostics(file);
    await this.request("rivenSettled", {});
    return this.diagnostics(file);
  }

  async stop(): Promise<void> {
    if (this.#process.kill()) await once(this.#process, "close");
  }

  #next(): Message | undefined {
    const head = this.#received.indexOf("\r\n\r\n");
    if (head < 0) return undefined;
    const length = Number(/Content-Length: (\d+)/.exec(this.#received.subarray(0, head).toString())?.[1]);
    const end = head + 4 + length;
    if (this.#received.length < end) return undefined;
    const text = this.#received.subarray(head + 4, end).toString();
    this.#received = this.#received.subarray(end);
    return JSON.parse(text) as Message;
  }

  #take(message: Message): void {
    if (message.request_seq !== undefined) this.#answers.get(message.request_seq)?.(message);
    if (message.event === REFRESH) this.#refreshes += 1;
    if (message.event !== undefined) this.#listeners.get(message.event)?.(message.body);
  }
}
