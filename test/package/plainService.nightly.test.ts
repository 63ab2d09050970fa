/** Edits and restarts plain services of the packed package, and checks which steps each start repeats. */
import { spawnSync } from "node:child_process";
import { appendFileSync, globSync, mkdtempSync, realpathSync, renameSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFiles } from "../support/writeFiles.ts";
import { installPackage, root } from "./installPackage.ts";

const TSX = join(root, "node_modules/tsx/dist/cli.mjs");
const TSC = join(root, "node_modules/typescript-7/bin/tsc");
const RIVEN = "node_modules/riven/dist/tools/cli/riven.js";

const main = (setting = ""): string => `import * as money from "money";
  import { service } from "riven/runtime";
  import { Notes } from "./notes.js";
  import { Prices } from "./prices.js";
  ${setting}
  void Promise.all([service(Prices), service(Notes)]).then(async ([prices, notes]) => {
    const error = await notes.add("a", "").catch((thrown) => thrown);
    console.log(await prices.put("a", 1), await notes.add("a", "b"), /notes\\.[jt]s:\\d+/.test(error.stack), money.format(2));
  });`;

const ANSWER = /^passed\n1\.00 b true 2\.00\n/;

let scratch: string;
let project: string;

beforeAll(() => {
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-plain-")));
  ({ project } = installPackage(scratch));
  const compilerOptions = { module: "nodenext", target: "es2022", types: ["node"], strict: true, skipLibCheck: true };
  writeFiles(project, {
    "tsconfig.json": { compilerOptions: { ...compilerOptions, rootDir: "src", outDir: "dist" }, include: ["src"] },
    "node_modules/money/package.json": { name: "money", version: "1.0.0" },
    "node_modules/money/index.js": `let digits = 2;
      exports.setDigits = (count) => (digits = count); exports.format = (amount) => amount.toFixed(digits);`,
    "node_modules/money/index.d.ts": `export function setDigits(count: number): void; export function format(amount: number): string;`,
    "src/prices.ts": `import * as money from "money"; import { Ask, pure, Service } from "riven";
      export const format = pure((amount: number): string => money.format(amount));
      @Service() export class Prices {
        private readonly prices = new Map<string, string>();
        @Ask() put(id: string, amount: number): string { this.prices.set(id, format(amount)); return format(amount); }
      }`,
    "src/notes.ts": `import { Ask, Service } from "riven";
      @Service() export class Notes {
        private readonly notes = new Map<string, string>();
        @Ask() add(id: string, text: string): string { if (!text) throw new Error("empty"); this.notes.set(id, text); return text; }
      }`,
    "src/main.ts": main(),
  });
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function node(...args: readonly string[]): string {
  const env = { ...process.env, NODE_OPTIONS: "", NO_COLOR: "1", JEST_WORKER_ID: undefined };
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: project, env, encoding: "utf8" });
  return `${status === 0 ? "passed" : "failed"}\n${stdout}${stderr}`;
}

/** Starts the application from its sources, and counts the programs that are linked anew. */
function countLinked(): number {
  const begun = Date.now();
  expect(node(TSX, "src/main.ts")).toMatch(ANSWER);
  const programs = globSync(join(project, "node_modules/.cache/riven/threads/*/worker.mjs"));
  return programs.filter((path) => statSync(path).mtimeMs > begun).length;
}

it("proves only the service that has changed", () => {
  expect(countLinked()).toBe(2);
  appendFileSync(join(project, "src/main.ts"), "\n");
  expect(countLinked()).toBe(0);
  appendFileSync(join(project, "src/notes.ts"), "\n");
  expect(countLinked()).toBe(1);
});

it("refuses a setting that an edit of the application has added", () => {
  writeFiles(project, { "src/main.ts": main("money.setDigits(0);") });
  expect(node(TSX, "src/main.ts")).toMatch(/^failed[^]*RVN460/);
  writeFiles(project, { "src/main.ts": main() });
});

it.each(["module", "commonjs"])("needs no compiler after a build and tsc, as %s", (type) => {
  writeFiles(project, { "package.json": { type } });
  expect(node(RIVEN, "build", "src", "--no-verify") + node(TSC)).toMatch(/^passed[^]*passed\n$/);
  const compiler = join(project, "node_modules/riven/dist/plugin/bundle/compiler.cjs");
  renameSync(compiler, `${compiler}.hidden`);
  try {
    expect(node("dist/main.js")).toMatch(ANSWER);
  } finally {
    renameSync(`${compiler}.hidden`, compiler);
  }
});

it("refuses a setting that was added after the build", () => {
  writeFiles(project, { "src/main.ts": main("money.setDigits(0);") });
  expect(node(TSC) + node("dist/main.js")).toMatch(/^passed\nfailed[^]*RVN460/);
});
