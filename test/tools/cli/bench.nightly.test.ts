import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { withChecksum } from "../../../plugin/internal.ts";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";

const RIVEN = ["--import", "tsx", "--import", "./plugin/loader/register.ts", "tools/cli/riven.ts"];

test("measures the capacity of a protocol over TLS", () => {
  const results = temporaryDirectory("riven-test-");
  try {
    const settings = ["--pairs", "1", "--seconds", "0.02", "--clients", "4", "--partitions", "2"];
    const argv = [...RIVEN, "bench", "samples/notary", ...settings, "--out", results.path];
    const { status, stdout: out, stderr } = spawnSync(process.execPath, argv, { encoding: "utf8" });
    expect(status === 0 ? "" : out + stderr).toBe("");
    expect(out).toMatch(/^as written +1 +[1-9]\d* +1\.00 +Notary\/.*\n2 partitions +2 +[1-9]\d* +\d+\.\d\d +Notary\//m);
    expect(stderr).toMatch(/A first estimate.*\n\n.*\nas written +1\.0 +Notary\/.*\n2 partitions +\d+\.\d +Notary\//);
    expect(out).toContain("there is no direct call to compare them with");
    expect(out).toContain("The transport was TLS on loopback.");
    expect(readFileSync(join(results.path, "README.md"), "utf8")).toContain("| 2 partitions | 2 |");
  } finally {
    results.release();
  }
});

describe("a protocol without a plan, whose handler rejects every generated request", () => {
  const earlier = withChecksum('{ "format": 3 }', "json");
  const folder = writeTemporaryProject({
    "protocol.ts": `import { Ask, Role } from "riven";
      @Role({ external: true }) export abstract class Web {}
      @Role() export class Accounts {
        @Ask() open(m: { email: string }): number { if (!m.email.endsWith("@a.example")) throw new Error("bad email"); return 1; }
      }`,
    "results/result.json": earlier,
  });
  const riven = (...argv: readonly string[]) => spawnSync(process.execPath, [...RIVEN, ...argv], { encoding: "utf8" });
  const bench = (out: string) => riven("bench", folder, "--seconds", "0.02", "--out", join(folder, out));

  beforeAll(() => void riven("build", folder));
  afterAll(() => rmSync(folder, { recursive: true }));

  test("gets no capacity, and keeps its earlier result", () => {
    const { status, stdout, stderr } = bench("results");
    expect(stderr).toMatch(/only the original is measured[^]*clients are generated/);
    expect(stdout).toMatch(/The capacity was not measured.* \d+ failures for every 100 commands.*bad email/);
    expect([status, readFileSync(join(folder, "results/result.json"), "utf8")]).toEqual([1, earlier]);
  });

  test("is not measured if its page would replace the user's README.md", () => {
    writeFileSync(join(folder, "README.md"), "mine");
    expect(bench(".")).toMatchObject({ status: 2, stderr: expect.stringMatching(/did not write .*README/) as string });
  });

  test("is not measured if --out is a file", () => {
    expect(bench("protocol.ts")).toMatchObject({
      status: 2,
      stderr: expect.stringContaining("Cannot write results") as string,
    });
  });
});

describe("a service without a run.ts", () => {
  const folder = writeTemporaryProject({
    "visits.ts": `import { Ask, Service } from "riven";
      @Service() export class Visits {
        private readonly counts = new Map<string, number>();
        constructor(private readonly step = 1) {}
        @Ask() async add(page: string, times: number): Promise<number> {
          if (typeof page !== "string" || typeof times !== "number") throw new Error("wrong arguments");
          const count = (this.counts.get(page) ?? 0) + this.step;
          this.counts.set(page, count);
          return count;
        }
      }`,
  });
  const riven = (...argv: readonly string[]) => spawnSync(process.execPath, [...RIVEN, ...argv], { encoding: "utf8" });
  const resultOf = (...argv: readonly string[]): unknown =>
    (JSON.parse(riven(...argv, "--json").stdout) as { readonly result: unknown }).result;

  afterAll(() => rmSync(folder, { recursive: true }));

  test("is compared with its plain class, and not as a cluster", () => {
    riven("build", folder);
    const timed = { failedShare: 0, microseconds: [expect.any(Number)] };
    const settings = ["--pairs", "1", "--seconds", "0.02", "--out", join(folder, "results")];
    expect(resultOf("bench", folder, ...settings)).toMatchObject({
      threads: { kind: "measured", direct: timed, threaded: timed },
      contenders: [],
    });
  });

  test("gets a prediction, but no plan file", () => {
    expect(resultOf("plan", folder, "--machines", "2")).toMatchObject({
      services: [{ existing: { by: "page" }, better: null, tooCheap: { handlers: [{ name: "add" }] } }],
    });
    expect(riven("plan", folder, "--machines", "2", "--write").stderr).toContain("A service has no plan file");
    expect(existsSync(join(folder, "riven.plan.ts"))).toBe(false);
  });
});
