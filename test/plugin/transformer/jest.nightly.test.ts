/** Runs a project's tests with `riven/transformer`, as CommonJS and as ES modules, and checks the cache key. */
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import transformer from "../../../tools/build/transformer.ts";
import { lineAt, makeProject, OWN_SYSTEMS, repository } from "./project.ts";

let folder: string;

beforeAll(() => (folder = makeProject()));
afterAll(() => rmSync(folder, { recursive: true }));

const program = `
  import { expect, test } from "@jest/globals";
  import { appendFileSync } from "node:fs";
  import os from "node:os";
  import { runOwnSystems } from "./ownSystems.ts";
  import { runEcho } from "./application.ts";
  test("echo", async () => {
    expect(() => (Object.freeze({ n: 1 }).n = 2)).toThrow("read only");
    const own = await runOwnSystems();
    os.ambient = globalThis[Symbol.for("riven.ambient")];
    appendFileSync("ran.jsonl", JSON.stringify({ isModule: typeof require === "undefined", own, ...(await runEcho()) }) + "\\n");
  });
`;

/** A timer may outlive its test file, so Jest's `globalsCleanup` must leave the ambient object alone. */
const teardown = `module.exports = () => require("node:assert").ok(require("node:os").ambient.scope);`;

test("runs the rewritten protocol in CommonJS and ES modules, and maps failures to the source", () => {
  writeFileSync(join(folder, "echo.test.ts"), program);
  const project = {
    rootDir: folder,
    testEnvironmentOptions: { globalsCleanup: "on" },
    transform: {
      // Jest uses the first matching transform.
      [`^${folder}/.*\\.ts$`]: join(repository, "tools", "build", "transformer.ts"),
      "\\.ts$": ["@swc/jest", { jsc: { target: "es2022", parser: { syntax: "typescript", decorators: true } } }],
    },
    moduleNameMapper: {
      "^riven$": join(repository, "decorators", "index.ts"),
      "^riven/runtime$": join(repository, "runtime", "entry", "eager.ts"),
    },
    cacheDirectory: join(folder, "cache"),
  };
  const projects = [project, { ...project, id: "modules", extensionsToTreatAsEsm: [".ts"] }];
  writeFileSync(join(folder, "jest.config.json"), JSON.stringify({ projects, globalTeardown: "./teardown.cjs" }));
  writeFileSync(join(folder, "teardown.cjs"), teardown);
  const jest = join(repository, "node_modules", "jest", "bin", "jest.js");
  // In the repository the transformer is TypeScript, so it needs tsx.
  const argv = ["--experimental-vm-modules", "--import", "tsx", jest, "--runInBand", "--config", "jest.config.json"];
  execFileSync(process.execPath, argv, { cwd: folder, stdio: "pipe" });

  const ran = readFileSync(join(folder, "ran.jsonl"), "utf8").trim().split("\n");
  const results = ran.map((line) => JSON.parse(line) as { readonly isModule: boolean; readonly failsAt: string });
  expect(results.map(({ isModule }) => isModule).sort()).toEqual([false, true]);
  for (const result of results) {
    expect(result).toMatchObject({ rewritten: true, own: OWN_SYSTEMS });
    expect(lineAt(folder, result.failsAt)).toContain("this.counts.get(m.id)");
  }
});

test("lets coverage report the lines of the source", () => {
  writeFileSync(
    join(folder, "sign.ts"),
    "export async function sign(n: number) {\n  if (n < 0)\n    return -1;\n  return 1;\n}\n",
  );
  writeFileSync(join(folder, "sign.test.ts"), 'import { sign } from "./sign.ts"; test("sign", () => sign(1));');
  const transform = { "\\.ts$": join(repository, "tools", "build", "transformer.ts") };
  const config = { rootDir: folder, transform, cacheDirectory: join(folder, "cache"), coverageReporters: ["lcovonly"] };
  const jest = join(repository, "node_modules", "jest", "bin", "jest.js");
  const argv = ["--import", "tsx", jest, "sign.test", "--runInBand", "--coverage", "--config", JSON.stringify(config)];
  execFileSync(process.execPath, argv, { cwd: folder, stdio: "pipe" });
  expect(readFileSync(join(folder, "coverage", "lcov.info"), "utf8").match(/^DA:\d+,0$/gm)).toEqual(["DA:3,0"]);
});

test("changes the cache key only when a dependency changes", () => {
  const options = { configString: "", instrument: false, supportsStaticESM: false };
  const [system, protocol] = [join(folder, "echo", "run.ts"), join(folder, "echo", "protocol.ts")];
  const keyOf = (file: string): string => transformer.getCacheKey(readFileSync(file, "utf8"), file, options);
  const importer = join(folder, "ownSystems.ts");
  const keys = [system, protocol, importer].map(keyOf);
  writeFileSync(join(folder, "unrelated.ts"), "export {};\n");
  expect([system, protocol, importer].map(keyOf)).toEqual(keys);

  appendFileSync(join(folder, "echo", "riven.plan.ts"), "// another plan\n");
  expect(keyOf(system)).not.toBe(keys[0]);
  expect(keyOf(protocol)).toBe(keys[1]);
  expect(keyOf(importer)).not.toBe(keys[2]);

  const before = keyOf(system);
  rmSync(join(folder, "echo", "rewritten"), { recursive: true, force: true });
  mkdirSync(join(folder, "echo", "rewritten"));
  writeFileSync(join(folder, "echo", "rewritten", "index.ts"), "");
  expect(keyOf(system)).not.toBe(before);
});
