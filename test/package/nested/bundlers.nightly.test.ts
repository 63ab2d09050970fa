/** Checks that the code of threads goes through each bundler, with its plugins, its externals and its format. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, globSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeFiles } from "../../support/writeFiles.ts";
import { TOOLCHAINS } from "../ahead/describeToolchain.ts";
import { installPackage, linkPackage } from "../installPackage.ts";
import { APPLICATION, DEPLOYED, FAILING_LINE, OF_PURE, OF_SERVICE } from "./application.ts";

const ROLLUP_PLUGINS = ["commonjs", "node-resolve", "typescript"].map((name) => `@rollup/plugin-${name}`);

let scratch: string;
let project: string;

beforeAll(() => {
  execFileSync(process.execPath, ["scripts/install.mjs", TOOLCHAINS]);
  scratch = realpathSync(mkdtempSync(join(tmpdir(), "riven-nested-")));
  ({ project } = installPackage(scratch));
  linkPackage(project, "rollup");
  const tools = ["typescript", "tslib", "ts-loader", "vite", "rolldown", "webpack", "@rspack/core", ...ROLLUP_PLUGINS];
  for (const name of tools) linkPackage(project, name, TOOLCHAINS);
  cpSync(join(TOOLCHAINS, "bundleWithSettings.mjs"), join(project, "bundle.mjs"));
});

beforeEach(() => {
  rmSync(join(project, "out"), { recursive: true, force: true });
  writeFiles(project, APPLICATION);
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

function node(cwd: string, ...args: readonly string[]): string {
  const env = { ...process.env, NODE_OPTIONS: "", NODE_ENV: undefined, JEST_WORKER_ID: undefined };
  return execFileSync(process.execPath, args, { cwd, env, encoding: "utf8", stdio: "pipe", timeout: 240_000 });
}

it.each([
  ["esbuild", "esm"],
  ["esbuild", "cjs"],
  ["Vite", "esm"],
  ["Rolldown", "cjs"],
  ["Rollup", "esm"],
  ["webpack", "cjs"],
  ["Rspack", "esm"],
])("gives threads the settings of %s, as %s", (bundler, format) => {
  node(project, "bundle.mjs", bundler, format);
  const main = format === "esm" ? "main.mjs" : "main.cjs";
  expect(globSync("**/*{.map,riven*}", { cwd: join(project, "out") })).toEqual([]);
  const deployed = mkdtempSync(join(scratch, "deployed-"));
  cpSync(join(project, "out"), deployed, { recursive: true });
  writeFiles(deployed, DEPLOYED);
  expect(JSON.parse(node(deployed, main))).toEqual({
    ...{ asWritten: OF_SERVICE, plain: [OF_SERVICE], hosted: [OF_SERVICE], inPlace: [OF_PURE], hasHits: true },
    lines: ["plain", "hosted"].map((name) => `${name}.ts:${String(FAILING_LINE)}`),
  });
});

it("refuses an alias of a module with state, which Riven has not analysed", () => {
  writeFiles(project, { "src/plain/rates.prod.ts": "export let FEE = 30;\nexport const raise = () => FEE++;" });
  const { status, stderr } = spawnSync(process.execPath, ["bundle.mjs", "esbuild", "esm"], {
    cwd: project,
    encoding: "utf8",
  });
  expect(status).toBe(1);
  expect(stderr).toMatch(/the code of Plain for threads: \S+rates\.prod\.ts:2 may keep state/);
});
