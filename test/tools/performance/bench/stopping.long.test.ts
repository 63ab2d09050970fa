import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { findHierarchy } from "../../../../tools/performance/bench/cpuGroups.ts";
import { readResult } from "../../../../tools/performance/bench/resultFiles.ts";
import { typescriptLoaderUrl } from "../../../support/loader/typescriptLoader.ts";
import { until } from "../../../runtime/network/transport/network.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "riven-stopping-"));
  mkdirSync(join(folder, "data"));
});
afterEach(() => rmSync(folder, { recursive: true }));

function childrenOf(pid: number): readonly number[] {
  const processes = execFileSync("ps", ["-eo", "pid=,ppid=,args="], { encoding: "utf8" });
  return [...processes.matchAll(/^\s*(\d+)\s+(\d+)\s.*riven-program-\S+\/child\.mjs/gm)].flatMap(([, child, parent]) =>
    Number(parent) === pid ? [Number(child)] : [],
  );
}

/** Lists the cgroups that the process created. */
function groupsOf(pid: number): readonly string[] {
  const directory = findHierarchy()?.directory;
  return directory === undefined ? [] : readdirSync(directory).filter((name) => name === `riven-bench-${String(pid)}`);
}

test.each([
  [
    "is interrupted",
    (program: ChildProcess, _children: readonly number[]): boolean => program.kill("SIGINT"),
    /SIGINT/,
    "SIGINT",
  ],
  [
    "loses a process",
    (_program: ChildProcess, [child = 0]: readonly number[]): boolean => process.kill(child, "SIGKILL"),
    /ended unexpectedly, by SIGKILL/,
    null,
  ],
] as const)("saves its results and cleans up when a comparison %s", async (_, stop, reason, signal) => {
  const program = spawn(
    process.execPath,
    [
      "--import",
      typescriptLoaderUrl(),
      join(__dirname, "longComparison.ts"),
      join(folder, "results"),
      join(folder, "data"),
    ],
    { stdio: ["ignore", "ignore", "pipe"] },
  );
  let stderr = "";
  program.stderr.on("data", (text) => (stderr += String(text)));
  const ended = new Promise((resolve) => program.once("exit", (_code, by) => resolve(by)));
  const pid = program.pid ?? 0;
  await until(() => existsSync(join(folder, "results", "result.json")) && childrenOf(pid).length > 3);
  const children = childrenOf(pid);
  stop(program, children);
  expect(await ended).toBe(signal);
  expect(stderr).toMatch(reason);
  const { trials, stoppedBecause } = readResult(join(folder, "results"));
  expect(trials.length).toBeGreaterThan(0);
  expect(stoppedBecause).toMatch(reason);
  expect(children.filter((child) => existsSync(`/proc/${String(child)}`))).toEqual([]);
  expect(groupsOf(pid)).toEqual([]);
  expect(readdirSync(join(folder, "data"))).toEqual([]);
});
