/** Runs the built `riven` command for the demo, and leaves no process or temporary file behind. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, parse } from "node:path";
import { styleText } from "node:util";
import { root } from "../lib/commands.mjs";

const RIVEN = join(root, "dist/tools/cli/riven.js");
const MEASURE = join(root, "scripts/demo/measure.mjs");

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
  async show(command, { exitCode = 0 } = {}) {
    announce(command);
    await this.#run(RIVEN, command, ["inherit", "inherit"], exitCode);
  }

  /** Returns the results of the original and of the rewritten protocol. */
  async measure(folder, seconds) {
    return JSON.parse(await this.#run(MEASURE, `${folder} ${seconds}`, ["pipe", "inherit"]));
  }

  /** Runs a command without printing anything. */
  async runSilently(command) {
    await this.#run(RIVEN, command, ["pipe", "pipe"]);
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

function announce(command) {
  const line = `$ riven ${command}`;
  console.log(process.stdout.hasColors?.() ? styleText("bold", line) : line);
}
