import { spawnSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "../../../runtime/index.ts";
import { bundleModules } from "../../../plugin/link/link.ts";
import { writeFiles } from "../../support/writeFiles.ts";

const folder = join(process.cwd(), "test/.tmp", `bundle-${String(process.pid)}`);
const outfile = join(folder, "bundle.mjs");

beforeAll(() => {
  writeFiles(folder, {
    "node_modules/lazy/package.json": "{}",
    "node_modules/lazy/index.js": 'exports.answer = 42; exports.validate = () => require("optional-peer");',
    "usesPackage.ts": 'import { answer } from "lazy"; console.log(answer);',
    "node_modules/dual/package.json": '{ "type": "module", "exports": "./index.js" }',
    "node_modules/dual/index.js": 'import all from "./all.cjs"; export const { answer } = all;',
    "node_modules/dual/all.cjs": "exports.__esModule = true; exports.answer = 42;",
    "usesDual.ts": 'import { answer } from "dual"; console.log(answer);',
    "node_modules/files/package.json": "{}",
    "node_modules/files/answer.txt": "42",
    "node_modules/files/index.js": 'module.exports = require("fs").readFileSync(__dirname + "/answer.txt", "utf8");',
    "usesFiles.ts": 'import answer from "files"; import "dual"; console.log(answer);',
    "old/tsconfig.json": { compilerOptions: { target: "es2021" } },
    "old/options.ts": "export class Options { limit?: number; }",
    "usesOld.ts": 'import { Options } from "./old/options.js"; console.log("limit" in new Options());',
    "node_modules/own/package.json": { type: "module", peerDependencies: { riven: "*" } },
    "node_modules/own/index.js": `import all from "../dual/all.cjs";
      export const trace = () => import("optional-peer");
      console.log(all.answer, String(() => Date.now()).includes("$riven"));`,
    "usesOwn.ts": 'import "own";',
    "node_modules/compiled/package.json": "{}",
    "node_modules/compiled/index.js": "exports.__esModule = true; exports.answer = 42;",
    "usesCompiled.ts": 'import all, { answer } from "compiled"; console.log(all.answer, answer);',
    "usesMissing.ts": 'require("optional-peer");',
  });
});
afterAll(() => rmSync(folder, { recursive: true }));

function bundle(file: string, external?: readonly string[]): Promise<unknown> {
  const entry = `import ${JSON.stringify(join(folder, file))};`;
  return bundleModules({ entry, outfile, tsconfig: undefined, standaloneRoot: folder, external });
}

it("bundles a package whose optional peer is not installed", async () => {
  await bundle("usesPackage.ts");
  expect(spawnSync(process.execPath, [outfile], { encoding: "utf8" }).stdout).toBe("42\n");
});

it("gives an ES module of a package the default import that Node would", async () => {
  await bundle("usesDual.ts");
  expect(spawnSync(process.execPath, [outfile], { encoding: "utf8" }).stdout).toBe("42\n");
});

it("compiles each module with its nearest configuration", async () => {
  await bundle("usesOld.ts");
  expect(spawnSync(process.execPath, [outfile], { encoding: "utf8" }).stdout).toBe("false\n");
});

it("refuses a missing package that the project itself loads", async () => {
  await expect(bundle("usesMissing.ts")).rejects.toThrow('Could not resolve "optional-peer"');
});

it.each([
  [[], ""],
  [["files", "dual"], "42\n"],
])("finds the files of a package only if it is external: %j", async (external, output) => {
  await bundle("usesFiles.ts", external);
  expect(spawnSync(process.execPath, [outfile], { encoding: "utf8" }).stdout).toBe(output);
});

it.each([
  [{}, true],
  [{ standaloneRoot: folder }, true],
  [{ standaloneRoot: folder, external: ["own"] }, false],
])(
  "binds a package that depends on Riven unless it is external, and otherwise treats it as a package (%#)",
  async (options, isBound) => {
    const entry = `import ${JSON.stringify(join(folder, "usesOwn.ts"))};`;
    await bundleModules({ entry, outfile, tsconfig: join(folder, "old/tsconfig.json"), ...options });
    expect(spawnSync(process.execPath, [outfile], { encoding: "utf8" }).stdout).toBe(`42 ${String(isBound)}\n`);
  },
);

it("lets a library resolve a plugin of the project from a temporary bundle", async () => {
  writeFiles(join(folder, "app"), {
    "node_modules/riven/package.json": "{}",
    "node_modules/plugin/index.js": "module.exports = 42;",
    "main.ts": 'import { createRequire } from "node:module"; console.log(createRequire(process.argv[1])("plugin"));',
  });
  const directory = temporaryDirectory("riven-test-");
  const file = join(directory.path, "bundle.mjs");
  await bundleModules({
    entry: `import ${JSON.stringify(join(folder, "app/main.ts"))};`,
    outfile: file,
    tsconfig: undefined,
  });
  expect(spawnSync(process.execPath, [file], { encoding: "utf8" }).stdout).toBe("42\n");
  directory.release();
  expect(existsSync(join(folder, "app/node_modules/plugin/index.js"))).toBe(true);
});

test("the default import of a compiled package without a default export gives its exports, as in Node", async () => {
  await bundle("usesCompiled.ts", ["compiled"]);
  expect(spawnSync(process.execPath, [outfile], { encoding: "utf8" }).stdout).toBe("42 42\n");
});
