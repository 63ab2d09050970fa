/** Uses the packed package with the real ts-patch, ts-jest and Nest CLI, with plain `tsc`, and with package linters. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, realpathSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFiles, type Files } from "../support/writeFiles.ts";
import { installPackage, linkPackage, root } from "./installPackage.ts";

const TOOLCHAINS = "test/package/toolchains";
const tool = (path: string): string => join(root, TOOLCHAINS, "node_modules", path);

let scratch: string;
let project: string;
let tarball: string;

beforeAll(() => {
  execFileSync(process.execPath, ["scripts/install.mjs", TOOLCHAINS]);
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-toolchains-")));
  ({ project, tarball } = installPackage(scratch));
  for (const name of ["typescript", "ts-jest"]) linkPackage(project, name, TOOLCHAINS);
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

/** Returns the output of Node, after a first line that says how it ended. */
function node(cwd: string, ...args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, encoding: "utf8" });
  return `${status === 0 ? "passed" : "failed"}\n${stdout}${stderr}`;
}

/** The role starts only if its `async` is lowered, its timer is bound and its constant is recorded. */
function protocol(receipt: string): Files {
  return {
    "src/counter/protocol.ts": `import { Ask, Role } from "riven";
      const STEP = { size: 1 };
      @Role({ external: true }) export abstract class Client {}
      @Role() export class Server {
        private readonly counts = new Map<string, number>();
        @Ask() async increment(m: { name: string }): Promise<string> {
          const count = (this.counts.get(m.name) ?? 0) + STEP.size;
          this.counts.set(m.name, count);
          const receipt = ${receipt};
          await new Promise((resolve) => setTimeout(resolve, 1));
          return receipt;
        }
        ${receipt.includes("this.total") ? "private total = 0;" : ""}
      }`,
  };
}

const UNSAFE = protocol("String(this.total++)");
const EDITED = protocol('m.name + "/" + count');

/** The application prints a receipt, the class that runs, and the line at which its handler fails without a message. */
function createCounter(name: string, type: "module" | "commonjs", options: object, others: Files = {}): string {
  const folder = join(project, name);
  const ending = type === "module" ? ".js" : "";
  const compilerOptions = {
    ...{ module: "nodenext", target: "es2022", lib: ["es2022"], types: ["node"], strict: true, skipLibCheck: true },
    ...{ rootDir: "src", outDir: "dist", ...options },
  };
  writeFiles(folder, {
    "package.json": { type },
    "tsconfig.json": { compilerOptions, include: ["src"] },
    ...protocol('m.name + "#" + count'),
    "src/counter/riven.plan.ts": `import { plan } from "riven";
      import { Server } from "./protocol${ending}";
      export default plan(Server, { main: { by: "name", into: 2 } });`,
    "src/counter/run.ts": `import { instances, system } from "riven/runtime";
      import { Server } from "./protocol${ending}";\nexport default system({ name: "counter", roles: [instances(Server, ["s"])] });`,
    "src/count.ts": `import { start } from "riven/runtime";
      import { Client, Server } from "./counter/protocol${ending}";
      import system from "./counter/run${ending}";
      export async function count(rewritten = system.rewritten): Promise<void> {
        const running = await start({ system, rewritten });
        const receipt = await running.connect(Client).at(Server, "s").increment({ name: "a" });
        await running.stop();
        const Main = rewritten?.components["Server"]?.["main"] as typeof Server;
        const stack = await new Main().increment(undefined as never).catch((error) => error.stack);
        console.log(receipt, Main.name, /src.counter.[\\w.]+:\\d+/.exec(stack)?.[0]);
      }`,
    "src/main.ts": `import { count } from "./count${ending}"; void count();`,
    ...others,
  });
  return folder;
}

const printed = (receipt: string): string => `${receipt} ServerMain src/counter/protocol.ts:7\n`;

const IMPORTS_REWRITE = {
  "src/main.ts": `import rewritten from "./counter/rewritten/index.js"; import { count } from "./count.js"; void count(rewritten);`,
};

describe.each([
  {
    name: "ts-patch",
    command: [tool("ts-patch/bin/tspc.js")],
    type: "module" as const,
    options: { inlineSourceMap: true, plugins: [{ transform: "riven/transformer", transformProgram: true }] },
    files: IMPORTS_REWRITE,
  },
  {
    name: "the Nest CLI",
    command: [tool("@nestjs/cli/bin/nest.js"), "build"],
    type: "commonjs" as const,
    options: {
      sourceMap: true,
      incremental: true,
      declaration: true,
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
    },
    files: { "nest-cli.json": { compilerOptions: { plugins: ["riven/transformer"] } } },
  },
])("riven/transformer under $name", ({ name, command, type, options, files }) => {
  let cwd: string;
  const run = (): string => node(cwd, "--enable-source-maps", "dist/main.js");

  beforeAll(() => {
    cwd = createCounter(name, type, options, files);
  });

  it("emits a rewrite that plain Node runs, with source maps to the protocol", () => {
    expect(node(cwd, ...command)).toMatch(/^passed/);
    expect(run()).toBe(`passed\n${printed("a#1")}`);
  });

  it("fails after an unsafe edit, and so does the output", () => {
    writeFiles(cwd, UNSAFE);
    expect(run()).toMatch(/^failed[^]*protocol\.ts has changed/);
    expect(node(cwd, ...command)).toMatch(/^failed[^]*protocol\.ts.*RVN301/);
    expect(run()).toMatch(/^failed[^]*RVN301/);
  });

  it("emits the new handler after a safe edit, and needs no sources to run it", () => {
    writeFiles(cwd, EDITED);
    expect(node(cwd, ...command)).toMatch(/^passed/);
    renameSync(join(cwd, "src"), join(cwd, "removed"));
    expect(run()).toBe(`passed\n${printed("a/1")}`);
  });
});

describe("ts-jest with CommonJS", () => {
  const GLOBALS = "declare const test: Function, expect: Function;";
  const runJest = (cwd: string): string =>
    node(cwd, tool("jest/bin/jest.js"), "-i", "--cacheDirectory", join(scratch, "cache"));

  it("imports Riven without a change to the configuration", () => {
    const cwd = createCounter(
      "preset",
      "commonjs",
      { isolatedModules: true },
      {
        "jest.config.json": { preset: "ts-jest" },
        "src/role.test.ts": `import "riven/testing"; import "./counter/run"; import { Server } from "./counter/protocol";
        test("counts", async () => expect(await new Server().increment({ name: "a" })).toBe("a#1"));`,
      },
    );
    expect(runJest(cwd)).toMatch(/^passed/);
  });

  it("runs the rewrite with riven/transformer, and fails despite Jest's cache once only the plan is wrong", () => {
    const cwd = createCounter(
      "transformed",
      "commonjs",
      { module: "commonjs" },
      {
        "jest.config.json": { transform: { "\\.ts$": ["riven/transformer", { compiler: "ts-jest" }] } },
        "src/count.test.ts": `import { count } from "./count"; ${GLOBALS} test("counts", () => count());`,
      },
    );
    expect(runJest(cwd)).toMatch(new RegExp(`^passed[^]*${printed("a#1")}`));
    writeFiles(cwd, { "src/counter/riven.plan.ts": "export default 1;" });
    expect(runJest(cwd)).toMatch(/^failed[^]*RVN\d+/);
  });
});

test("after plain tsc, starts a rewrite only while it matches its sources", () => {
  const cwd = createCounter("plain", "module", {}, IMPORTS_REWRITE);
  const compileAndRun = (): string => {
    expect(node(cwd, join(root, "node_modules/typescript-7/bin/tsc"))).toBe("passed\n");
    return node(project, "--import", "riven/register", "plain/dist/main.js");
  };
  expect(node(cwd, "../node_modules/riven/dist/tools/cli/riven.js", "build", "src/counter", "--no-verify")).toMatch(
    /^passed/,
  );
  expect(compileAndRun()).toMatch(/^passed\na#1 ServerMain/);
  writeFiles(cwd, UNSAFE);
  expect(compileAndRun()).toMatch(/^failed[^]*out of date: src\/counter\/protocol\.ts has changed/);
  rmSync(join(cwd, "src"), { recursive: true });
  expect(node(cwd, "dist/main.js")).toMatch(/^failed[^]*Error: The build may be out of date/);
});

test("gives require and import the same Riven in Node", () => {
  const compare = 'import("riven").then(({ GrowSet }) => console.log(GrowSet === require("riven").GrowSet))';
  expect(node(project, "--input-type=commonjs", "-e", compare)).toBe("passed\ntrue\n");
});

test("satisfies publint", () => {
  expect(node(scratch, tool("publint/src/cli.js"), "run", tarball, "--strict")).toMatch(/^passed/);
});

test("satisfies attw, in every mode of resolution", () => {
  expect(node(scratch, tool("@arethetypeswrong/cli/dist/index.js"), tarball)).toMatch(/^passed/);
});
