/** A tsserver client. Requests are JSON lines, and responses are length-prefixed frames. */
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";

const modules = join(process.cwd(), "node_modules");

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
  readonly type: string;
  readonly event?: string;
  readonly request_seq?: number;
  readonly success?: boolean;
  readonly message?: string;
  readonly body?: unknown;
}

export class TypeScriptServer {
  readonly #process: ChildProcess;
  readonly #answers = new Map<number, (message: Message) => void>();
  readonly #listeners = new Set<(message: Message) => void>();
  #received = Buffer.alloc(0);
  #sent = 0;

  /** @param plugins The folder whose `node_modules` contains the plugins. */
  constructor(typescript: "typescript" | "typescript-5.9", plugins: string, log: string) {
    const server = join(modules, typescript, "lib/tsserver.js");
    const options = ["--pluginProbeLocations", plugins, "--logVerbosity", "terse", "--logFile", log];
    this.#process = spawn(process.execPath, [server, ...options, "--disableAutomaticTypingAcquisition"]);
    this.#process.stdout?.on("data", (data: Buffer) => {
      this.#received = Buffer.concat([this.#received, data]);
      for (let message = this.#next(); message !== undefined; message = this.#next()) this.#take(message);
    });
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

  /** Resolves with the body of the next event called `name`. */
  event(name: string): Promise<unknown> {
    return new Promise((resolve) => {
      const listener = (message: Message): void => {
        if (message.event !== name) return;
        this.#listeners.delete(listener);
        resolve(message.body);
      };
      this.#listeners.add(listener);
    });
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
    if (message.type === "event") for (const listener of this.#listeners) listener(message);
    else if (message.request_seq !== undefined) this.#answers.get(message.request_seq)?.(message);
  }
}
