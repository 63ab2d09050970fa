/** `riven build`, `verify` and `run` on protocols without a `run.ts`, in projects on disk. */
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { openCacheEntry, type CacheEntry } from "../../../tools/build/verificationCache.ts";
import type { VerificationJob, VerificationReport } from "../../../tools/verify/worker/job.ts";
import { verifiedProtocols } from "../../../tools/build/verifiedProtocols.ts";
import { writeTemporaryProject } from "../../support/temporaryProject.ts";
import { describeNightly, itNightly } from "../../support/tier.ts";
import { riven, type CommandResult } from "../cli/riven.ts";

/** The rewrite is unsafe if the function in `key.ts` is not injective, which the static checker assumes. */
const PROTOCOL = `
import { injective, On, Role, type Ref } from "riven";
import { encode } from "./key.ts";

const keyOf = injective(encode);

@Role({ external: true })
export abstract class Visitor {
  abstract counted(m: { n: number }): void;
}

@Role()
export class Pages {
  private readonly visits = new Map<string, number>();

  @On() visit(m: { page: string }, from: Ref<Visitor>): void {
    const n = (this.visits.get(keyOf(m.page)) ?? 0) + 1;
    this.visits.set(keyOf(m.page), n);
    from.counted({ n });
  }
}`;
const PLAN = `
import { plan } from "riven";
import { Pages } from "./protocol.ts";
export default plan(Pages, { main: { by: "page", into: 2 } });
export const network = "unordered";`;
const RIGHT = "export const encode = (page: string): string => `/${page}`;";
const WRONG = "export const encode = (page: string): string => String(page.length);";

const roots: string[] = [];
afterAll(() => {
  for (const root of roots) rmSync(root, { recursive: true });
});

function project(key: string): { readonly root: string; readonly run: (...argv: string[]) => Promise<CommandResult> } {
  const root = writeTemporaryProject({ "protocol.ts": PROTOCOL, "riven.plan.ts": PLAN, "key.ts": key });
  mkdirSync(join(root, "node_modules"));
  roots.push(root);
  return { root, run: (...argv) => riven(argv, { cwd: root }) };
}

it("writes nothing for a counterexample, and prints the command to inspect it", async () => {
  const { root, run } = project(WRONG);
  const refused = await run("build");
  expect(refused.exitCode).toBe(1);
  expect(refused.out).toMatch(/RVN432[^]*sends visit\(\{ page: "\w" \}\)[^]*Nothing was written/);
  expect(refused.out).toMatch(/^error RVN432 counterexample: visitor-1 received two `counted` messages with `n: 1`/);
  expect(refused.out.split("\n").length).toBeLessThan(40);
  expect(existsSync(join(root, "rewritten"))).toBe(false);

  const forced = await run("build", "--no-verify");
  expect(forced).toMatchObject({ exitCode: 0, out: expect.stringContaining("not verified: --no-verify") as string });
  const [, command = ""] = /`riven (verify[^`]*)`/.exec(refused.out) ?? [];
  const saving = ["--save", "found.json", "--save-test", "found.test.ts"];
  expect(await run(...command.split(/\s+/), ...saving)).toMatchObject({ exitCode: 1, err: "" });
  expect((await run("verify", "--replay", "found.json")).out).toMatch(
    /^counterexample: .*visitor-\d received two `counted`[^]*\ncycle saved in/,
  );
  expect(readFileSync(join(root, "found.test.ts"), "utf8")).toMatch(
    /generateWorkload\(\{.*\}, \[roles0\], "generated"\)/,
  );
});

it("caches a pass for builds and bundlers, until a file that the protocol loads changes", async () => {
  const { root, run } = project(RIGHT);
  expect((await run("build")).out).toMatch(/^verified: \d+ runs with generated clients matched the original\.\n/);
  const { result } = JSON.parse((await run("build", "--json")).out) as { readonly result: object };
  expect(result).toMatchObject({ written: [], verification: { verdict: "verified", cached: true } });
  expect(verifiedProtocols.build(root)).toMatchObject({ isWritten: true, diagnostics: [] });

  // The output is the same as before, so only the cache's list of inputs can notice this.
  writeFileSync(join(root, "key.ts"), WRONG);
  expect(verifiedProtocols.build(root)).toMatchObject({ isWritten: false, diagnostics: [{ code: "RVN432" }] });
});

it("does not reuse a pass for a file that was saved during verification, or for an import that now resolves elsewhere", () => {
  const { root } = project(RIGHT);
  const [input, base] = [join(root, "key.ts"), join(root, "base.json")];
  const aliasTo = (file: string): void =>
    writeFileSync(base, JSON.stringify({ compilerOptions: { paths: { key: [file] } } }));
  aliasTo("./key.ts");
  writeFileSync(join(root, "tsconfig.json"), '{ "extends": "./base.json" }');
  writeFileSync(join(root, "protocol.ts"), PROTOCOL.replace("./key.ts", "key"));
  const job = { rewrittenModule: join(root, "rewritten/index.ts") } as VerificationJob;
  const report = { inputs: [input] } as Partial<VerificationReport> as VerificationReport;
  const openAt = (time: number): CacheEntry => {
    const clock = jest.spyOn(Date, "now").mockReturnValue(time);
    const entry = openCacheEntry(root, job);
    clock.mockRestore();
    return entry;
  };
  const saved = statSync(input).ctimeMs;

  openAt(saved - 1).store(report);
  expect(openAt(saved + 1).pass).toBeUndefined();
  openAt(saved + 1).store(report);
  expect(openAt(saved + 1).pass).toEqual(report);
  aliasTo("./other.ts");
  expect(openAt(saved + 1).pass).toBeUndefined();
});

it("writes an unverified rewrite only if a comment accepts that", async () => {
  const { root, run } = project(RIGHT);
  const refusing = 'constructor(secret = "") { if (secret.length < 32) throw new Error("no secret"); }';
  writeFileSync(join(root, "protocol.ts"), PROTOCOL.replace("@On() visit", `${refusing}\n@On() visit`));
  const refused = await run("build");
  expect(refused).toMatchObject({ exitCode: 1, out: expect.stringMatching(/^error RVN436[^]*no secret/) as string });
  expect(existsSync(join(root, "rewritten"))).toBe(false);

  const [, comment = ""] = /`(\/\/[^`]*)`/.exec(refused.out.replaceAll(/\s+/g, " ")) ?? [];
  writeFileSync(join(root, "riven.plan.ts"), PLAN.replace("export default", `${comment}\nexport default`));
  expect(await run("build")).toMatchObject({ exitCode: 0, out: expect.stringMatching(/^not verified: /) as string });
  expect(existsSync(join(root, "rewritten"))).toBe(true);
});

itNightly("falls back to default nodes when run.ts is broken, and warns", async () => {
  const { root, run } = project(WRONG);
  writeFileSync(join(root, "run.ts"), 'throw new Error("unfinished");');
  const { out, exitCode } = await run("build");
  expect(exitCode).toBe(1);
  expect(out).toMatch(/RVN432/);
  expect(out).toMatch(/RVN435[^]*run\.ts could not be used: unfinished/);
});

itNightly("passes in build and verify alike if only generated clients reach a second partition", async () => {
  const { root, run } = project(RIGHT);
  writeFileSync(
    join(root, "run.ts"),
    `import { peer } from "riven";
    import { instances, system } from "riven/runtime";
    import { Pages, Visitor } from "./protocol.ts";
    class Regular extends Visitor {
      private readonly pages = peer(() => Pages);
      request(): string { this.pages.visit({ page: "home" }); return "visit"; }
      counted(): string { return "visit"; }
    }
    export default system({ name: "pages", roles: [instances(Pages, 1)], clients: { driver: Regular } });`,
  );
  expect((await run("build")).out).toMatch(/^verified: /);
  const { out, ...rest } = await run("verify", "--seeds", "20");
  expect(rest).toEqual({ exitCode: 0, err: "" });
  expect(out).toMatch(/^verified pages[^]*no run of the declared workload exercised[^]*under faults/);
});

itNightly("measures the nodes of a run.ts without a driver under generated clients", async () => {
  const { root, run } = project(RIGHT);
  writeFileSync(
    join(root, "run.ts"),
    `import { instances, system } from "riven/runtime";
    import { Pages } from "./protocol.ts";
    export default system({ name: "pages", roles: [instances(Pages, 2)] });`,
  );
  const { out, exitCode } = await run(..."run --base --transport tcp --seconds 0.5 --warm-up 0.1".split(" "));
  expect(out).toMatch(/Pages.main x 2[^]*clients were generated/);
  expect(exitCode).toBe(0);
});

it("verifies and runs without a run.ts", async () => {
  const { run } = project(RIGHT);
  await run("build", "--no-verify");
  const verified = await run("verify", "--seeds", "20");
  expect(verified.out).toMatch(/^verified .*\n[^]*runs of the boundary workload also matched/);
  for (const transport of ["memory", "tcp"]) {
    const { out, exitCode } = await run(
      "run",
      "--transport",
      transport,
      "--seconds",
      "0.5",
      "--warm-up",
      "0.1",
      "--json",
    );
    expect(exitCode).toBe(0);
    expect((JSON.parse(out) as { result: { commands: number } }).result.commands).toBeGreaterThan(0);
  }
});

describeNightly("a role that is not rewritten", () => {
  async function buildBeside(other: string, files: { readonly [path: string]: string } = {}): Promise<CommandResult> {
    const { root, run } = project(RIGHT);
    const imports = 'import { On, Role, type Ref } from "riven";\nimport { Visitor } from "./protocol.ts";\n';
    for (const [path, text] of Object.entries({ "other.ts": imports + other, ...files })) {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), text);
    }
    return run("build", "--json");
  }

  function parse({ out }: CommandResult): object {
    return JSON.parse(out) as object;
  }

  it("may store an argument as state, reject other arguments, and send a message named request", async () => {
    const built = await buildBeside(`
      @Role({ external: true }) export abstract class Worker { abstract request(m: { job: number }): void; }
      @Role() export class Pool {
        constructor(private readonly free: number[] = [1, 2, 3], replicas = 3) {
          if (replicas % 2 === 0) throw new Error("The number of replicas is odd.");
        }
        @On() take(_m: {}, from: Ref<Worker | Visitor>): void { this.free.pop(); }
        @On() idle(_m: {}, from: Ref<Worker>): void { from.request({ job: this.free.pop() ?? 0 }); }
      }
      @Role() export class Queue {
        constructor(private readonly jobs: number[]) {}
        @On() next(_m: {}, from: Ref<Visitor>): void { from.counted({ n: this.jobs.pop() ?? 0 }); }
      }`);
    const verification = { verdict: "verified", workloads: ["generated", "boundary", "long"] };
    expect(parse(built)).toMatchObject({ exitCode: 0, result: { verification } });
  });

  it.each([
    [
      "recurses",
      "const down = (n: number): number => (n > 0 ? down(n - 1) + 1 : 0); from.counted({ n: down(m.size) });",
    ],
    ["exhausts the memory", "if (m.size === 1e9) from.counted({ n: new Array<number>(m.size).fill(0).length });"],
  ])("causes a warning with the payload when it %s", async (_, body) => {
    const built = await buildBeside(
      `@Role() export class Files { @On() create(m: { size: number }, from: Ref<Visitor>): void { ${body} } }`,
    );
    expect(parse(built)).toMatchObject({ exitCode: 0, diagnostics: [{ code: "RVN434" }] });
    expect(built.out).toContain("handled create({ size: ");
  });

  it("causes a warning that names the handler when a package reads the clock", async () => {
    const built = await buildBeside(
      `import { log } from "logger";
       @Role() export class Audit { @On() record(m: { id: string }, _from: Ref<Visitor>): void { if (m.id === "b") log(); } }`,
      packageOf("logger", "export const log = () => void new Date();", "export declare const log: () => void;"),
    );
    expect(parse(built)).toMatchObject({ exitCode: 0, diagnostics: [{ code: "RVN185" }, { code: "RVN435" }] });
    expect(built.out).toContain("Audit.record calls new Date()");
  });
});

itNightly("refuses a key that an installed package salts when it loads", async () => {
  const plan = `import { plan, pure } from "riven";
    import { SALT } from "salt";
    import { Pages } from "./protocol.ts";
    export const salted = pure((page: string): string => SALT + page);
    export default plan(Pages, { main: { by: { visit: (m) => salted(m.page) }, into: 2 } });
    export const network = "unordered";`;
  const root = writeTemporaryProject({
    "protocol.ts": PROTOCOL,
    "key.ts": RIGHT,
    "riven.plan.ts": plan,
    ...packageOf("salt", "export const SALT = String(Math.random());", "export declare const SALT: string;"),
  });
  roots.push(root);
  expect((await riven(["build"], { cwd: root })).out).toMatch(/^error RVN433/);
});

it("refuses a key that an installed package takes from the time zone", async () => {
  const root = writeTemporaryProject({
    "protocol.ts": `${PROTOCOL} export { keyOf };`,
    "key.ts": 'export { encode } from "zoned";',
    "riven.plan.ts": `import { plan } from "riven"; import { keyOf, Pages } from "./protocol.ts";
      export default plan(Pages, { main: { by: (m) => keyOf(m.page), into: 2 } });
      export const network = "unordered";`,
    ...packageOf(
      "zoned",
      "export const encode = (page) => page + new Date(0).getHours();",
      "export declare const encode: (page: string) => string;",
    ),
  });
  roots.push(root);
  expect((await riven(["build"], { cwd: root })).out).toMatch(/^error RVN433/);
});

function packageOf(name: string, code: string, types: string): { readonly [path: string]: string } {
  return {
    [`node_modules/${name}/package.json`]: JSON.stringify({ name, type: "module", main: "index.js" }),
    [`node_modules/${name}/index.js`]: code,
    [`node_modules/${name}/index.d.ts`]: types,
  };
}
