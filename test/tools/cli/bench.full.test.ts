import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { RivenCommand } from "../../../tools/cli/command.ts";
import { declare } from "../../../tools/cli/commands/bench.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";

const RIVEN = ["--import", "tsx", "--import", "./plugin/loader/register.ts", "tools/cli/riven.ts"];

/** Returns the parsed value of `riven bench --cpu`. */
function cpuOf(...args: readonly string[]): unknown {
  let cpu: unknown;
  const program = new RivenCommand("riven", (command) => {
    cpu = command.opts()["cpu"];
    return Promise.resolve();
  });
  declare(program.command("bench"));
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

describe("a protocol without a plan, whose handler rejects every generated request", () => {
  const folder = writeTemporaryProject({
    "protocol.ts": `import { Ask, Role } from "riven";
      @Role({ external: true }) export abstract class Web {}
      @Role() export class Accounts {
        @Ask() open(m: { email: string }): number { if (!m.email.endsWith("@a.example")) throw new Error("bad email"); return 1; }
      }`,
    "results/result.json": "earlier",
  });
  const riven = (...argv: readonly string[]) => spawnSync(process.execPath, [...RIVEN, ...argv], { encoding: "utf8" });
  const bench = (out: string) =>
    riven("bench", folder, "--only", "capacity", "--seconds", "0.02", "--out", join(folder, out));

  beforeAll(() => void riven("build", folder));
  afterAll(() => rmSync(folder, { recursive: true }));

  test("gets no capacity, and keeps its earlier result", () => {
    const { status, stdout, stderr } = bench("results");
    expect(stderr).toMatch(/only the original is measured[^]*clients are generated/);
    expect(stdout).toMatch(/Not measured.* \d+ failures for every 100 commands.*bad email/);
    expect([status, readFileSync(join(folder, "results/result.json"), "utf8")]).toEqual([1, "earlier"]);
  });

  test("is not measured if --out is a file", () => {
    expect(bench("protocol.ts")).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("Cannot write results") as string,
    });
  });
});
