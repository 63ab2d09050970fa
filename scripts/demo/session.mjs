/** Runs the built `riven` command for the demo, and leaves no process or temporary file behind. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, parse } from "node:path";
import { styleText } from "node:util";
import { root } from "../lib/commands.mjs";

const RIVEN = join(root, "dist/tools/cli/riven.js");
const TSC = join(root, "node_modules/typescript-7/bin/tsc");

export class StepFailed extends Error {}

export class Session {
  #cwd;
  /** A command that a signal kills cannot remove its own temporary files, so they all go here. */
  #temporary = mkdtempSync(join(tmpdir(), "riven-demo-"));
  #stopping = new AbortController();
  #closings = [];

  constructor(cwd) {
    this.#cwd = cwd;
  }

  /** Prints a command and its output. */
  async show(command) {
    announce(command);
    await this.#run(RIVEN, command, ["inherit", "inherit"]);
  }

  /** Runs a script of this folder, and returns its results for the original and for the rewritten version. */
  async measure(script, subject, seconds) {
    const program = join(root, `scripts/demo/${script}.mjs`);
    return JSON.parse(await this.#run(program, `${subject} ${seconds}`, ["pipe", "inherit"]));
  }

  /** Compiles the project to `dist`, because the demo installs no loader for TypeScript. */
  async compile() {
    await this.#run(TSC, "--noCheck", ["pipe", "pipe"]);
  }

  /** Runs a command without printing anything, and returns its output. */
  runSilently(command, { exitCode = 0 } = {}) {
    return this.#run(RIVEN, command, ["pipe", "pipe"], exitCode);
  }

  /** Ends the running commands, and waits for them. */
  async stop() {
    this.#stopping.abort();
    await Promise.all(this.#closings);
    rmSync(this.#temporary, { recursive: true, force: true, maxRetries: 3 });
  }

  async #run(program, command, outputs, expectedCode = 0) {
    this.#stopping.signal.throwIfAborted();
    const child = spawn(process.execPath, [program, ...command.split(" ")], {
      cwd: this.#cwd,
      env: { ...process.env, TMPDIR: this.#temporary, TEMP: this.#temporary },
      stdio: ["ignore", ...outputs],
      signal: this.#stopping.signal,
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding("utf8").on("data", (text) => (output += text));
    child.on("error", (error) => (output += error.message));
    const closing = new Promise((resolve) => child.on("close", (code, signal) => resolve(code ?? signal)));
    this.#closings.push(closing);
    const ending = await closing;
    if (ending !== expectedCode)
      throw new StepFailed(`${output}\n${parse(program).name} ${command} ended with ${ending}.`);
    return output;
  }
}

export function announce(command) {
  const line = `$ riven ${command}`;
  console.log(process.stdout.hasColors?.() ? styleText("bold", line) : line);
}
