/** Gives a server process a skewed clock and a disk that can stall. Both can change while it runs. */
import { renameSync, writeFileSync } from "node:fs";

export class Machine {
  readonly #path: string;
  #state = { skew: 0, isStalled: false };

  /** @param path A file through which the process learns of changes. */
  constructor(path: string) {
    this.#path = path;
    this.#write();
  }

  /** The arguments that make Node run on this machine. */
  get nodeOptions(): readonly string[] {
    const preload = `import fs from "node:fs";
      import { syncBuiltinESMExports } from "node:module";
      const read = () => JSON.parse(fs.readFileSync(${JSON.stringify(this.#path)}, "utf8"));
      const [{ fdatasync }, { now }, stalled] = [fs, Date, []];
      let state = read();
      setInterval(() => {
        state = read();
        if (!state.isStalled) for (const call of stalled.splice(0)) fdatasync(...call);
      }, 100).unref();
      fs.fdatasync = (...call) => void ((state = read()).isStalled ? stalled.push(call) : fdatasync(...call));
      Date.now = () => now() + state.skew;
      syncBuiltinESMExports();`;
    return ["--import", `data:text/javascript,${encodeURIComponent(preload)}`];
  }

  advanceClock(milliseconds: number): void {
    this.#state.skew += milliseconds;
    this.#write();
  }

  stallDisk(isStalled: boolean): void {
    this.#state.isStalled = isStalled;
    this.#write();
  }

  #write(): void {
    writeFileSync(`${this.#path}.next`, JSON.stringify(this.#state));
    renameSync(`${this.#path}.next`, this.#path);
  }
}
