/** The baseline: TypeScript's language service without Riven, in a child process. */
import { fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Checker } from "./checker.ts";

export class PlainTypeScript implements Checker {
  readonly #process: ChildProcess;

  private constructor(file: string) {
    this.#process = fork(fileURLToPath(new URL("./typeScriptProcess.ts", import.meta.url)), [file], {
      execArgv: ["--import", "tsx"],
    });
  }

  static async start(file: string): Promise<PlainTypeScript> {
    const checker = new PlainTypeScript(file);
    await once(checker.#process, "message");
    return checker;
  }

  get pid(): number {
    return this.#process.pid ?? 0;
  }

  async check(text: string): Promise<void> {
    const answered = once(this.#process, "message");
    this.#process.send(text);
    await answered;
  }

  async stop(): Promise<void> {
    const ended = once(this.#process, "exit");
    this.#process.disconnect();
    await ended;
  }
}
