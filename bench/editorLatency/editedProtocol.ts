/** A protocol that is open in a tsserver, and edited at the end of its first handler. */
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import type { Place, ServerDiagnostic, TypeScriptServer } from "./typescriptServer.ts";

/** An unused disabling comment shows that a result is new, and leaves the work of the analysis the same. */
const MARKER = { text: "// riven-disable-next-line RVN111 -- marks this edit\n", code: 151 };
const IDLE_MILLISECONDS = 600;

export class EditedProtocol {
  readonly #server: TypeScriptServer;
  readonly #file: string;
  /** The range of the inserted lines. */
  readonly #start: Place;
  #end: Place;
  #edits = 0;

  constructor(server: TypeScriptServer, file: string) {
    this.#server = server;
    this.#file = file;
    const lines = readFileSync(file, "utf8").split("\n");
    const handler = lines.findIndex((line) => /^ {2}@(?:On|Ask)\(\)/.test(line));
    const last = lines.indexOf("  }", handler);
    const isReturn = lines[last - 1]?.startsWith("    return ") === true;
    this.#start = this.#end = { line: isReturn ? last : last + 1, offset: 1 };
    server.send("open", { file });
  }

  /** Replaces the inserted lines by a statement that no earlier edit had. */
  edit({ isMarked } = { isMarked: false }): void {
    this.#edits += 1;
    const insertString = `const edit = ${String(this.#edits)};\n${isMarked ? MARKER.text : ""}void [edit].length;\n`;
    const [start, end] = [this.#start, this.#end];
    this.#server.send("change", { file: this.#file, ...start, endLine: end.line, endOffset: end.offset, insertString });
    this.#end = { line: start.line + insertString.split("\n").length - 1, offset: 1 };
  }

  /** Requests the completions after the dot of the last edit. */
  async completions(): Promise<void> {
    const place = { line: this.#end.line - 1, offset: "void [edit].".length + 1 };
    await this.#server.request("completionInfo", { file: this.#file, ...place });
  }

  /** Requests TypeScript's errors. The response includes Riven's last diagnostics. */
  async errors(): Promise<void> {
    const all = await this.#server.request<readonly ServerDiagnostic[]>("semanticDiagnosticsSync", {
      file: this.#file,
    });
    const error = all.find(({ category, code }) => category === "error" || code === 0);
    if (error !== undefined) throw new Error(`The edited protocol has an error: ${error.text}`);
  }

  /** Waits until an editor would show the diagnostic of a marked edit. */
  async marker(): Promise<void> {
    await this.#server.diagnosticsOnce(this.#file, (all) => all.some(({ code }) => code === MARKER.code));
  }

  /** Waits until the server and the analysis use no CPU, so that they cannot slow the next measurement. */
  async idle(): Promise<void> {
    const before = this.#sum(cpuTicksOf);
    await setTimeout(IDLE_MILLISECONDS);
    if (this.#sum(cpuTicksOf) > before + 1) await this.idle();
  }

  /** The resident memory of the server and the analysis. */
  get megabytes(): number {
    return Math.round(this.#sum((pid) => Number(/VmRSS:\s+(\d+)/.exec(readProcess(pid, "status"))?.[1])) / 1024);
  }

  #sum(measure: (pid: string) => number): number {
    const pid = String(this.#server.pid);
    const children = readProcess(pid, `task/${pid}/children`).match(/\d+/g) ?? [];
    return [pid, ...children].reduce((sum, one) => sum + measure(one), 0);
  }
}

function cpuTicksOf(pid: string): number {
  const [user, system] = readProcess(pid, "stat").split(" ").slice(13);
  return Number(user) + Number(system);
}

function readProcess(pid: string, name: string): string {
  return readFileSync(`/proc/${pid}/${name}`, "utf8");
}
