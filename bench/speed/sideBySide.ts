/** Compares the CPU time per command of several systems. They start once, and take turns while the others idle. */
import { execFileSync, fork, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { temporaryDirectory } from "../../runtime/index.ts";
import { median } from "../../tools/bench/statistics.ts";
import type { RunResult } from "../../tools/cluster/runResult.ts";
import type { Launch } from "./contender.ts";

export interface Contender extends Omit<Launch, "data"> {
  readonly name: string;
  /** Runs the sample and the runtime of this commit. */
  readonly commit?: string;
  readonly environment?: { readonly [name: string]: string };
  /** V8 optimizes a function after a number of calls, which takes longer on a busy machine. */
  readonly warmUpCommands: number;
}

export interface Result {
  readonly name: string;
  readonly processes: number;
  /** False if the warm-up ran out of time, so that the figures include unoptimized code. */
  readonly isWarm: boolean;
  /** The CPU time per command of the busiest process, in each round. */
  readonly microseconds: readonly number[];
  /** The medians of the rounds. All processes share this machine, so the throughput is no peak. */
  readonly allMicroseconds: number;
  readonly commandsPerSecond: number;
  readonly messagesPerWrite: number;
  /** The busiest process of each component. */
  readonly components: { readonly [name: string]: number };
}

const WARM_UP_SECONDS = Number(process.env["BENCH_WARM_UP_SECONDS"] ?? 120);
const WARM_UP_STEP_SECONDS = 3;

export async function sideBySide(contenders: readonly Contender[], rounds: number, seconds: number): Promise<Result[]> {
  const scratch = temporaryDirectory("riven-speed-");
  // Syncs are free in memory. On a shared disk, they would mostly measure contention.
  const data = mkdtempSync("/dev/shm/riven-speed-");
  const children: ChildProcess[] = [];
  const areWarm: boolean[] = [];
  const windows = contenders.map((): RunResult[] => []);
  try {
    for (const [i, contender] of contenders.entries()) {
      process.stderr.write(`warming up: ${contender.name}\n`);
      const child = start(contender, join(scratch.path, String(i)), join(data, String(i)));
      children.push(child);
      await answerOf(child);
      areWarm.push(await warmUp(child, contender.warmUpCommands));
    }
    for (let round = 1; round <= rounds; round++) {
      for (const [i, child] of children.entries()) {
        const window = await windowOf(child, seconds);
        const { name, cpuMicrosecondsPerCommand } = window.busiest;
        windows[i]?.push(window);
        const cost = `${name}, ${cpuMicrosecondsPerCommand.toFixed(1)} µs at ${window.commandsPerSecond.toFixed(0)}/s`;
        process.stderr.write(`round ${String(round)} of ${String(rounds)}, ${contenders[i]?.name ?? ""}: ${cost}\n`);
      }
    }
  } finally {
    await Promise.all(
      children.filter(({ connected }) => connected).map((one) => (one.disconnect(), once(one, "exit"))),
    );
    rmSync(data, { recursive: true });
    scratch.release();
  }
  return contenders.map(({ name }, i) => ({ ...summarise(name, windows[i] ?? []), isWarm: areWarm[i] === true }));
}

/** Returns whether the system completed the commands in time. */
async function warmUp(child: ChildProcess, commands: number): Promise<boolean> {
  const deadline = performance.now() + WARM_UP_SECONDS * 1000;
  let completed = 0;
  while (completed < commands && performance.now() < deadline)
    completed += (await windowOf(child, WARM_UP_STEP_SECONDS)).commandsPerSecond * WARM_UP_STEP_SECONDS;
  return completed >= commands;
}

function start(contender: Contender, checkout: string, data: string): ChildProcess {
  const { commit, environment } = contender;
  let [cwd, program] = [resolve(), resolve("bench/speed/contender.ts")];
  if (commit !== undefined) {
    execFileSync("sh", ["-ec", `mkdir '${checkout}'; git archive ${commit} | tar -x -C '${checkout}'`]);
    symlinkSync(resolve("node_modules"), join(checkout, "node_modules"));
    copyFileSync(program, join(checkout, "contender.ts"));
    [cwd, program] = [checkout, join(checkout, "contender.ts")];
  }
  const env = { ...process.env, ...environment };
  return fork(program, [JSON.stringify({ ...contender, data })], { cwd, env, execArgv: ["--import", "tsx"] });
}

function answerOf(child: ChildProcess): Promise<unknown> {
  return new Promise((answer, fail) => {
    const onExit = (): void => fail(new Error("A contender has ended early."));
    child.once("exit", onExit).once("message", (message) => {
      child.off("exit", onExit);
      answer(message);
    });
  });
}

function windowOf(child: ChildProcess, seconds: number): Promise<RunResult> {
  child.send(seconds);
  return answerOf(child) as Promise<RunResult>;
}

function summarise(name: string, windows: readonly RunResult[]): Omit<Result, "isWarm"> {
  const servers = windows.map(({ processes }) => processes.filter(({ kind }) => kind === "protocol"));
  const componentOf = (process: string): string => process.replace(/\/.*#/, ".").replace(/\.\d+$/, "");
  const costs = (component?: string): readonly number[][] =>
    servers.map((all) =>
      all
        .filter((one) => component === undefined || componentOf(one.name) === component)
        .map((one) => one.cpuMicrosecondsPerCommand),
    );
  const components = new Set(servers[0]?.map((one) => componentOf(one.name)));
  return {
    name,
    processes: servers[0]?.length ?? 0,
    microseconds: costs().map((all) => Math.max(...all)),
    allMicroseconds: median(costs().map((all) => all.reduce((sum, one) => sum + one, 0))),
    commandsPerSecond: median(windows.map((one) => one.commandsPerSecond)),
    messagesPerWrite: median(
      windows.map(
        ({ processes, busiest }) => processes.find((one) => one.name === busiest.name)?.messagesPerWrite ?? 0,
      ),
    ),
    components: Object.fromEntries(
      [...components].map((one) => [one, median(costs(one).map((all) => Math.max(...all)))]),
    ),
  };
}
