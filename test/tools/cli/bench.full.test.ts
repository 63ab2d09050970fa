import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { declare } from "../../../tools/cli/commands/bench.ts";

/** The command gets a process of its own, because Jest cannot load the plotting library. */
const RIVEN = ["--import", "tsx", "--import", "./tools/loader/register.ts", "tools/cli/riven.ts"];

/** Returns the parsed value of `riven bench --cpu`. */
function cpuOf(...args: readonly string[]): unknown {
  const program = new Command();
  let cpu: unknown;
  declare(program.command("bench"), (command) => {
    cpu = command.opts()["cpu"];
    return Promise.resolve();
  });
  program.parse(["bench", ...args], { from: "user" });
  return cpu;
}

test("parses --cpu as a fraction of a core, or no limit", () => {
  expect(cpuOf()).toBe(0.1);
  expect(cpuOf("--cpu", "5%")).toBe(0.05);
  expect(cpuOf("--cpu", "none")).toBe("none");
});

test("measures the capacity of a protocol over TLS", () => {
  const results = temporaryDirectory("riven-test-");
  try {
    const settings = ["--only", "capacity", "--pairs", "1", "--seconds", "0.02", "--clients", "4", "--partitions", "2"];
    const argv = [...RIVEN, "bench", "samples/notary", ...settings, "--out", results.path];
    const { status, stdout: out, stderr } = spawnSync(process.execPath, argv, { encoding: "utf8" });
    expect(status === 0 ? "" : out + stderr).toBe("");
    expect(out).toMatch(/^as written +1 +[1-9]\d* +1\.00 +Notary\/.*\n2 partitions +2 +[1-9]\d* +\d+\.\d\d +Notary\//m);
    expect(out).toContain("The transport was TLS on loopback.");
    expect(readFileSync(join(results.path, "README.md"), "utf8")).toContain("## Capacity with a core for each process");
  } finally {
    results.release();
  }
});
