/**
 * The tests that judge mutants, in this process. Everything that they import is bundled into one script; evaluating it takes
 * tens of milliseconds, and is done again for mutants that are there only while modules are loaded.
 */
import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Script } from "node:vm";
import { build as bundle, type Plugin } from "esbuild";
import { expect } from "expect";
import { collectTests, type Framework, type Test } from "./collectTests.ts";
import type { Injected } from "./injected.ts";

/** Fixtures and samples, and the unit tests of the analysis, the rules, and the planner that has them decide. */
const TESTS = ["test/mutation", "test/plugin/analysis", "test/plugin/rules", "test/plugin/planner"];

/** Property tests that run what they make up take as long as everything else together. */
const SLOW = /\.property\./;

/** Unit tests write protocols in TypeScript; what the frontend makes of them is recorded. */
const recordedSources: Plugin = {
  name: "recorded sources",
  setup(build) {
    build.onResolve({ filter: /\/readSource\.ts$/ }, () => ({
      path: join(process.cwd(), "test/mutation/readRecorded.ts"),
    }));
  },
};

export function testFiles(): readonly string[] {
  return TESTS.flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => /\.(mutation|test)\.ts$/.test(file) && !SLOW.test(file))
      .sort()
      .map((file) => `./${folder}/${file}`),
  );
}

/**
 * @param more Are given the sources, too.
 * @returns Evaluates the tests of the working directory anew, each time it is called.
 */
export async function bundleTests(...more: readonly Plugin[]): Promise<(given: Injected) => readonly Test[]> {
  const { outputFiles } = await bundle({
    stdin: {
      contents: testFiles()
        .map((file) => `import "${file}";`)
        .join("\n"),
      resolveDir: process.cwd(),
    },
    plugins: [recordedSources, ...more],
    define: { WeakMap: "injectedFromOutside.Memory" },
    alias: { "fast-check": "./test/support/jest/fastCheck.cjs" },
    bundle: true,
    write: false,
    platform: "node",
    format: "cjs",
    target: "node20",
    logLevel: "error",
  });
  const script = new Script(
    `(function (require, module, injectedFromOutside, expect, describe, it, test) {${outputFiles[0]?.text ?? ""}\n})`,
  );
  const evaluate = script.runInThisContext() as (
    require: NodeJS.Require,
    module: object,
    given: Injected,
    expected: typeof expect,
    describe: Framework["describe"],
    it: Framework["it"],
    test: Framework["test"],
  ) => void;
  const require = createRequire(join(process.cwd(), "package.json"));
  return (given) =>
    collectTests(({ describe, it, test }) => evaluate(require, { exports: {} }, given, expect, describe, it, test));
}
