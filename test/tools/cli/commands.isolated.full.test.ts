/** Runs the commands in this process, without mocks, on a small protocol. */
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { repository, riven, type CommandResult } from "./riven.ts";

const echo = join(repository, "test", "package", "echo");
let folder: string;

/** Copies the protocol into a project that resolves "riven" to this repository. */
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "riven-echo-"));
  cpSync(echo, folder, { recursive: true });
  const tsconfig = { extends: join(repository, "tsconfig.json"), compilerOptions: { types: [] } };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(tsconfig));
});
afterAll(() => rmSync(folder, { recursive: true }));

const inFolder = (...argv: readonly string[]): Promise<CommandResult> => riven(argv, { cwd: folder });
const json = ({ out }: CommandResult): unknown => JSON.parse(out);

test("check reports no problems in a valid protocol", async () => {
  expect(await inFolder("check")).toEqual({
    exitCode: 0,
    out: "2 roles and 1 plan in .: no problems found.\n",
    err: "",
  });
  expect(json(await inFolder("check", "--json"))).toEqual({
    command: "check",
    ok: true,
    exitCode: 0,
    error: null,
    diagnostics: [],
    result: { folder: ".", roles: ["Client", "Server"], plans: ["Server"] },
  });
});

test("explain prints the roles, the possible rewrites and the plan", async () => {
  const { exitCode, out } = await inFolder("explain");
  expect(exitCode).toBe(0);
  expect(out).toContain(`Server  protocol.ts:9:14
  state         counts: Map<string, number>
  on say(m: { id: string }) from Client
    reads       counts[m.id]
    writes      set counts[m.id]
    sends       say -> Client.echoed
`);
  expect(out).toContain(`  yes  partition Server by id  (co-hashing)
  no   partition Server by from.id
`);
  expect(out).toContain(`Plan for Server
  component main (2 partitions)
    runs: say
    routes: say by id
    partitioned state: counts
    safe by co-hashing: `);
});

test("explain prints effects and the output of a pass", async () => {
  const { out } = await inFolder("explain", "--effects");
  expect(out).toContain("    effects     set counts[m.id] ");
  expect(json(await inFolder("explain", "--after", "readPlans", "--json"))).toMatchObject({
    result: {
      pass: "readPlans",
      output: { plans: [{ role: "Server", span: "riven.plan.ts:4:16" }] },
    },
  });
  const wrong = await inFolder("explain", "--after", "nothing");
  expect(wrong.exitCode).toBe(2);
  expect(wrong.err).toContain("Allowed choices are provePlain, readProtocol, ");
});

test("builds, verifies and runs a protocol", async () => {
  const before = await inFolder("build", "--check");
  expect(before.exitCode).toBe(1);
  expect(before.out).toContain("  missing rewritten/index.ts\n");
  expect(before.out).toContain("Run riven build ..");
  expect(existsSync(join(folder, "rewritten"))).toBe(false);

  const built = await inFolder("build");
  expect(built.exitCode).toBe(0);
  expect(built.out).toContain("wrote   rewritten/server.main.ts\n");
  expect(built.out).toContain("all partitions of main restart together.");
  expect((await inFolder("build", "--check")).exitCode).toBe(0);

  expect((await inFolder("check", "--verbose")).err).toMatch(
    /^loading the project.*\nanalyzing the roles.*\nanalyzing Server\.\w+ /,
  );

  const verified = await inFolder("verify", "--seeds", "20", "--verbose");
  expect(verified).toMatchObject({
    exitCode: 0,
    // A slow machine also prints the progress of the runs.
    err: expect.stringMatching(
      /^(\d+ of \d+ runs.*\n)*loading the routing table again under another clock and seed \.{3}\n$/,
    ) as string,
  });
  expect(verified.out).toContain("verified echo: the rewritten system refined the original in 20 runs");
  expect(json(await inFolder("verify", "--seed", "7", "--json"))).toMatchObject({
    command: "verify",
    result: { verdict: "refines", violations: [], coverage: { runs: 1 } },
  });

  const faulty = await inFolder("verify", "--seeds", "20", "--faults");
  expect(faulty.exitCode).toBe(0);
  expect(faulty.out).toMatch(/\n {2}\d+ process crash(es)?, \d+ lost messages?, /);

  const briefly = ["--seconds", "0.1", "--warm-up", "0.05"];
  const base = json(await inFolder("run", "--base", "--json", ...briefly));
  expect(base).toMatchObject({ ok: true, result: { system: "echo", rewritten: false, transport: "memory" } });
  const run = await inFolder("run", "--partitions", "3", ...briefly);
  expect(run.exitCode).toBe(0);
  expect(run.out).toContain("echo, rewritten, memory: Server.main x 3\n");

  const data = join(folder, "data");
  expect((await inFolder("run", "--data", "data", "--give-up", "1", ...briefly)).exitCode).toBe(0);
  expect(existsSync(data)).toBe(true);
  rmSync(data, { recursive: true });
});

test("build reports a refused plan with exit code 1, and writes nothing", async () => {
  const plan = join(folder, "riven.plan.ts");
  const [right, before] = [readFileSync(plan, "utf8"), readdirSync(folder)];
  writeFileSync(plan, right.replace('by: "id"', 'by: "from.id"').replace("into: 2", "into: 5"));
  try {
    const { exitCode, out } = await inFolder("build");
    expect(exitCode).toBe(1);
    expect(out).toMatch(/^error RVN3\d\d /);
    expect(out).toContain("\nnote: ");
    expect(out).toMatch(/\n\n1 error\n\nNothing was written\.\n$/);
    expect(readdirSync(folder)).toEqual(before);
  } finally {
    writeFileSync(plan, right);
  }
});

test("verify reports a violation with the seed that reproduces it", async () => {
  // Tamper with the generated code.
  const component = join(folder, "rewritten", "server.main.ts");
  const right = readFileSync(component, "utf8");
  writeFileSync(component, right.replace("+ 1;", "+ 2;"));
  jest.resetModules();
  try {
    const { exitCode, out } = await inFolder("verify", "--seeds", "5");
    expect(exitCode).toBe(1);
    expect(out).toMatch(/^counterexample: .*; the original [^]*\nreplay mismatch in the run of seed 1: /);
    expect(out).toMatch(/\nTo reproduce: riven verify \. --seed 1\n$/);
  } finally {
    writeFileSync(component, right);
  }
});
