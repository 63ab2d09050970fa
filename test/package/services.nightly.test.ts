/** Runs one service from the packed package, in every set-up that docs/guides/service.md names. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFiles, type Files } from "../support/writeFiles.ts";
import { installPackage, linkPackage, root } from "./installPackage.ts";

const TOOLCHAINS = "test/package/toolchains";
const tool = (path: string): string => join(root, TOOLCHAINS, "node_modules", path);
const TSX = join(root, "node_modules/tsx/dist/cli.mjs");
const TSC = join(root, "node_modules/typescript-7/bin/tsc");
const RIVEN = "../node_modules/riven/dist/tools/cli/riven.js";

let scratch: string;
let project: string;

beforeAll(() => {
  execFileSync(process.execPath, ["scripts/install.mjs", TOOLCHAINS]);
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-services-")));
  ({ project } = installPackage(scratch));
  for (const name of ["typescript", "ts-jest", "vitest", "vite"]) linkPackage(project, name, TOOLCHAINS);
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/** Returns the output of a Node, after a first line that says how it ended. */
function run(executable: string, cwd: string, ...args: readonly string[]): string {
  const env = { ...process.env, NODE_OPTIONS: "", NO_COLOR: "1", JEST_WORKER_ID: undefined };
  const { status, stdout, stderr } = spawnSync(executable, args, { cwd, env, encoding: "utf8", timeout: 200_000 });
  return `${status === 0 ? "passed" : "failed"}\n${stdout}${stderr}`;
}

const node = (cwd: string, ...args: readonly string[]): string => run(process.execPath, cwd, ...args);

/** It starts only if its `async` is lowered, its timer is bound and its constants are recorded. It throws in line 9. */
const counter = (step: string): string => `import { Ask, Service } from "riven";
  export const LIMITS = { most: 2 };
  const STEP = { size: 1 };
  export class TooMany extends Error { constructor(readonly most: number) { super("too many"); } }
  @Service({ borrows: ["copy"] }) export class Counter {
    private readonly counts = new Map<string, number>(); ${step.includes("this.total") ? "private total = 0;" : ""}
    @Ask() async increment(name: string, times: number): Promise<number> {
      const count = (this.counts.get(name) ?? 0) + times * ${step};
      if (count > LIMITS.most) throw new TooMany(LIMITS.most);
      this.counts.set(name, count);
      await new Promise((resolve) => setTimeout(resolve, 1));
      return count;
    }
    @Ask() copy(from: string, to: string): void { this.counts.set(to, this.counts.get(from) ?? 0); }
  }`;

const EXPECTED = "1 2 true 2 src/counter.ts:9";

function createApplication(
  name: string,
  type: "module" | "commonjs",
  options: object = {},
  others: Files = {},
): string {
  const folder = join(project, name);
  const ending = type === "module" ? ".js" : "";
  const compilerOptions = {
    ...{ module: "nodenext", target: "es2022", types: ["node"], strict: true, skipLibCheck: true },
    ...{ rootDir: "src", outDir: "dist", sourceMap: true, ...options },
  };
  writeFiles(folder, {
    "package.json": { type },
    "tsconfig.json": { compilerOptions, include: ["src"], exclude: ["src/*.test.ts"] },
    "src/counter.ts": counter("STEP.size"),
    "src/count.ts": `import { service, stop } from "riven/runtime";
      import { Counter, TooMany } from "./counter${ending}";
      export async function count(stops: boolean): Promise<string> {
        const counter = await service(Counter, { threads: 2, checkSources: !process.argv.includes("--unchecked") });
        const counts: number[] = [await counter.increment("a", 1), await counter.increment("b", 2)];
        await counter.copy("b", "c");
        const error = await counter.increment("c", 1).catch((thrown) => thrown);
        if (stops) await stop(counter);
        return [...counts, error instanceof TooMany, error.most, /src.counter\\.ts:\\d+/.exec(error.stack)].join(" ");
      }`,
    "src/main.ts": `import { count } from "./count${ending}"; void count(false).then(console.log);`,
    ...others,
  });
  return folder;
}

const testFile = (imports: string): Files => ({
  "src/count.test.ts": `${imports} import { count } from "./count";
    test("counts", async () => expect(await count(true)).toBe("${EXPECTED}"), 120_000);`,
});

describe("under tsx", () => {
  let cwd: string;
  beforeAll(() => {
    cwd = createApplication("tsx", "module");
  });

  it("builds at the first start, says the key, and ends without being stopped", () => {
    const output = node(cwd, TSX, "src/main.ts");
    expect(output).toContain(`passed\n${EXPECTED}\nBuilding and verifying src/counter.ts`);
    expect(output).toContain("Counter runs as 2 partitions on 2 threads, by name.");
  });

  it("starts again without a build", () => {
    expect(run(process.execPath, cwd, TSX, "src/main.ts")).toMatch(new RegExp(`^passed\n${EXPECTED}\nCounter runs as`));
  });

  it("gives its workers neither the compiler nor the loader", () => {
    const cache = join(project, "node_modules/.cache/riven/threads");
    const [program = ""] = readdirSync(cache);
    const inputs = readFileSync(join(cache, program, "manifest.json"), "utf8");
    expect(inputs).toContain("runWorker.js");
    expect(inputs).not.toMatch(/dist.(?:plugin|tools)|ts-morph|esbuild|babel/);
  });

  it("refuses to start after the application has changed a constant", () => {
    const main = `import { count } from "./count.js"; import { LIMITS } from "./counter.js"; LIMITS.most = 9; await count(true);`;
    writeFiles(cwd, { "src/change.ts": main });
    expect(node(cwd, TSX, "src/change.ts")).toMatch(/^failed[^]*differ in LIMITS\.most of src\/counter\.ts/);
  });

  it("shows the refusal after an unsafe edit, and runs the new code after a safe one", () => {
    writeFiles(cwd, {
      "src/counter.ts": counter("++this.total")
        .replace('{ borrows: ["copy"] }', "")
        .replace(/@Ask\(\) copy/, "copy"),
    });
    expect(node(cwd, TSX, "src/main.ts")).toMatch(/^failed[^]*error RVN301[^]*src\/counter\.ts:8/);
    writeFiles(cwd, { "src/counter.ts": counter("STEP.size * (name === 'a' ? 2 : 1)") });
    expect(node(cwd, TSX, "src/main.ts")).toMatch(/^passed\n2 2 true/);
  });

  it("runs in a CommonJS package", () => {
    const folder = join(project, "tsx-commonjs");
    if (!existsSync(folder)) createApplication("tsx-commonjs", "commonjs");
    expect(run(process.execPath, folder, TSX, "src/main.ts")).toContain(`passed\n${EXPECTED}\n`);
  });
});

it("gives the threads the semantics of an edited base of tsconfig.json, and fills a deleted cache again", () => {
  const base = (useDefineForClassFields: boolean): Files => ({
    "base.json": { compilerOptions: { module: "nodenext", target: "es2022", strict: true, useDefineForClassFields } },
  });
  const cwd = createApplication(
    "extends",
    "module",
    {},
    {
      ...base(true),
      "tsconfig.json": { extends: "./base.json" },
      "src/counter.ts": `import { Ask, Service } from "riven";
      class Item { note?: string; }
      @Service() export class Items {
        private readonly counts = new Map<string, number>();
        @Ask() fields(name: string): number { return (this.counts.get(name) ?? 0) + Object.keys(new Item()).length; }
      }`,
      "src/count.ts": "export {};",
      "src/main.ts": `import { service } from "riven/runtime"; import { Items } from "./counter.js";
      console.log(new Items().fields("a"), await (await service(Items, { threads: 2 })).fields("a"));`,
    },
  );
  expect(node(cwd, TSX, "src/main.ts")).toMatch(/^passed\n1 1\n/);
  writeFiles(cwd, base(false));
  expect(node(cwd, TSX, "src/main.ts")).toMatch(/^passed\n0 0\n/);
  rmSync(join(cwd, "../node_modules/.cache"), { recursive: true });
  expect(node(cwd, TSX, "src/main.ts")).toMatch(/^passed\n0 0\n/);
});

describe("a script", () => {
  let cwd: string;
  const script = (...args: readonly string[]): string => node(cwd, TSX, "src/main.ts", ...args);
  const rate = (value: number): Files => ({
    [`packages/${String(value)}/package.json`]: { name: "rates", type: "module", exports: "./index.js" },
    [`packages/${String(value)}/index.js`]: `export const rate = () => ${String(value)};`,
    [`packages/${String(value)}/index.d.ts`]: "export declare const rate: () => number;",
  });
  function install(value: number): void {
    rmSync(join(cwd, "node_modules/rates"), { force: true });
    symlinkSync(join(cwd, "node_modules/.store/packages", String(value)), join(cwd, "node_modules/rates"));
  }

  beforeAll(() => {
    cwd = createApplication(
      "script",
      "module",
      {},
      {
        "src/counter.ts": `import { rate } from "rates"; import { Ask, pure, Service } from "riven";
        const currentRate = pure((): number => rate());
        @Service() export class Prices {
          private readonly prices = new Map<string, number>();
          @Ask() get(name: string): number { return (this.prices.get(name) ?? 1) * currentRate(); }
          @Ask() later(name: string): void {
            const timer = setInterval(() => { clearInterval(timer); setTimeout(() => console.log("timeout", this.prices.get(name)), 100); }, 200);
          }
          @Ask() spin(name: string): void { while (!this.prices.has(name)); }
        }`,
        "src/count.ts": "export {};",
        "src/main.ts": `import { service, stop } from "riven/runtime"; import { Prices } from "./counter.js";
        const prices = await service(Prices, { threads: 2 });
        if (process.argv[2] === "later") await prices.later("a");
        else if (process.argv[2] === "spin") await Promise.all([prices.spin("a").catch((error) => console.log(error.name)), stop(prices)]);
        else console.log(await prices.get("a"));`,
      },
    );
    writeFiles(join(cwd, "node_modules/.store"), { ...rate(1), ...rate(2) });
    install(1);
  });

  it("runs a package that has been upgraded by a symbolic link", () => {
    expect(script()).toMatch(/^passed\n1\n/);
    install(2);
    expect(script()).toMatch(/^passed\n2\n/);
  });

  it("ends only after a method's timers", () => {
    expect(script("later")).toMatch(/^passed\ntimeout undefined\n/);
  });

  it("stops although a method never returns", () => {
    expect(script("spin")).toMatch(
      /^passed\nOutcomeUnknown\n[^]*Thread \d of Prices is stuck in spin, which[^]*did not stop in time/,
    );
  });
});

describe.each(["module", "commonjs"] as const)("after plain tsc, as %s", (type) => {
  let cwd: string;
  beforeAll(() => {
    cwd = createApplication(`tsc-${type}`, type);
  });

  it("asks for riven build", () => {
    expect(node(cwd, TSC)).toBe("passed\n");
    expect(node(cwd, "dist/main.js")).toMatch(/^failed[^]*There is no build beside .*counter\.js\. Run riven build/);
    expect(node(cwd, RIVEN, "build", "src/counter.ts")).toMatch(/^passed[^]*Counter is partitioned by name\./);
    expect(node(cwd, TSC)).toBe("passed\n");
  });

  it("then runs without any flag", () => {
    expect(run(process.execPath, cwd, "dist/main.js")).toContain(`passed\n${EXPECTED}\n`);
  });

  it("refuses a stale build, and runs without its sources only if told to", () => {
    writeFiles(cwd, { "src/counter.ts": counter("2") });
    expect(node(cwd, "dist/main.js")).toMatch(/^failed[^]*out of date: src\/counter\.ts has changed/);
    expect(node(cwd, RIVEN, "build", "src", "--no-verify")).toMatch(/^passed/);
    expect(node(cwd, "dist/main.js")).toMatch(/^failed[^]*out of date: the program was compiled from another build/);
    rmSync(join(cwd, "src"), { recursive: true });
    expect(node(cwd, "dist/main.js")).toMatch(/^failed[^]*checkSources: false/);
    expect(node(cwd, "dist/main.js", "--unchecked")).toContain(`passed\n${EXPECTED}\n`);
  });
});

it("runs after riven/transformer, without its sources", () => {
  const plugins = [{ transform: "riven/transformer", transformProgram: true }];
  const cwd = createApplication("ts-patch", "module", { plugins });
  expect(node(cwd, tool("ts-patch/bin/tspc.js"))).toMatch(/^passed/);
  rmSync(join(cwd, "src"), { recursive: true });
  expect(node(cwd, "dist/main.js")).toContain(`passed\n${EXPECTED}\n`);
});

describe("in Jest", () => {
  function runJest(name: string, config: object, setUp = ""): string {
    const test = testFile(`declare const test: Function, expect: Function; ${setUp}`);
    const cwd = createApplication(name, "commonjs", { isolatedModules: true }, { "jest.config.json": config, ...test });
    return node(cwd, tool("jest/bin/jest.js"), "-i", "--cacheDirectory", join(scratch, "cache"));
  }

  it("runs with riven/transformer", () => {
    expect(runJest("jest-transformer", { transform: { "\\.ts$": "riven/transformer" } })).toMatch(/^passed/);
  });

  it("runs on real threads with ts-jest alone", () => {
    expect(runJest("jest-real", { preset: "ts-jest" }, 'process.env.RIVEN_THREADS = "real";')).toMatch(/^passed/);
  });

  it("otherwise names both, because the class is hosted and waits", () => {
    expect(runJest("jest-alone", { preset: "ts-jest" })).toMatch(/^failed[^]*riven\/transformer.*RIVEN_THREADS=real/);
  });
});

it("runs in Vitest", () => {
  const config = 'import riven from "riven/unplugin"; export default { plugins: [riven.vite()] };';
  const files = { "vitest.config.mjs": config, ...testFile('import { expect, test } from "vitest";') };
  expect(node(createApplication("vitest", "module", {}, files), tool("vitest/vitest.mjs"), "run")).toMatch(/^passed/);
});

it("names the plugin that Vitest lacks, before it builds", () => {
  const cwd = createApplication(
    "vitest-alone",
    "module",
    { experimentalDecorators: true },
    testFile('import { expect, test } from "vitest";'),
  );
  expect(node(cwd, tool("vitest/vitest.mjs"), "run")).toMatch(
    /^failed[^]*Error: Node cannot load .*Add riven\.vite\(\)/,
  );
  expect(existsSync(join(cwd, "src/rewritten"))).toBe(false);
});

describe("in a bundle", () => {
  const esbuild = (options: string): Files => ({
    "build.mjs": `import { build } from "esbuild"; import riven from "riven/unplugin";
      const common = { entryPoints: ["src/main.ts"], bundle: true, platform: "node", target: "node26", keepNames: true };
      await build({ ...common, outfile: "out/main.cjs", ${options} });`,
  });

  /** Runs the bundle where no package is installed. */
  function runElsewhere(cwd: string, main: string): string {
    const elsewhere = mkdtempSync(join(scratch, "elsewhere-"));
    cpSync(join(cwd, "out"), elsewhere, { recursive: true });
    return node(elsewhere, main);
  }

  it("runs from esbuild, minified and without any package", () => {
    const cwd = createApplication("esbuild", "module", {}, esbuild("minify: true, plugins: [riven.esbuild()]"));
    expect(node(cwd, "build.mjs")).toBe("passed\n");
    expect(runElsewhere(cwd, "main.cjs")).toContain(`passed\n${EXPECTED}\n`);
  });

  it("runs from Vite", () => {
    const config = `import riven from "riven/unplugin";
      export default { plugins: [riven.vite()], build: { ssr: "src/main.ts", outDir: "out" } };`;
    const cwd = createApplication("vite", "module", {}, { "vite.config.mjs": config });
    expect(node(cwd, tool("vite/bin/vite.js"), "build")).toMatch(/^passed/);
    rmSync(join(cwd, "src"), { recursive: true });
    expect(node(cwd, "out/main.js")).toContain(`passed\n${EXPECTED}\n`);
  });

  it.each([
    ["with Riven", ""],
    ["without Riven", 'packages: "external"'],
  ])("%s, names the plugin if that is missing", (name, options) => {
    const cwd = createApplication(`no-plugin-${name.replaceAll(" ", "-")}`, "module", {}, esbuild(options));
    expect(node(cwd, "build.mjs")).toBe("passed\n");
    expect(node(cwd, "out/main.cjs")).toMatch(/^failed[^]*Error: .*riven\/unplugin/);
  });

  it("runs a protocol with the option threads", () => {
    const files = {
      ...esbuild("plugins: [riven.esbuild()]"),
      "src/counter.ts": "export {};",
      "src/echo/protocol.ts": `import { Ask, Role } from "riven";
        @Role({ external: true }) export abstract class Client {}
        @Role() export class Server {
          private readonly seen = new Set<string>();
          @Ask() add(m: { id: string }): boolean { return this.seen.has(m.id) || !this.seen.add(m.id); }
        }`,
      "src/echo/riven.plan.ts": `import { plan } from "riven"; import { Server } from "./protocol.js";
        export default plan(Server, { main: { by: "id", into: 2 } });`,
      "src/echo/run.ts": `import { instances, system } from "riven/runtime";
        import { Server } from "./protocol.js";\nexport default system({ name: "echo", roles: [instances(Server, ["s"])] });`,
      "src/main.ts": `import { start } from "riven/runtime";
        import { Client, Server } from "./echo/protocol.js";
        import system from "./echo/run.js";
        void start({ system, threads: 2 }).then(async (running) => {
          const server = running.connect(Client).at(Server, "s");
          console.log(await server.add({ id: "a" }), await server.add({ id: "a" }));
          await running.stop();
        });`,
    };
    const cwd = createApplication("esbuild-protocol", "module", {}, files);
    expect(node(cwd, "build.mjs")).toBe("passed\n");
    expect(runElsewhere(cwd, "main.cjs")).toBe("passed\nfalse true\n");
  });
});
