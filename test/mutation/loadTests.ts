/**
 * Loads the mutation tests into this process as one bundled script. Evaluating the script takes tens of milliseconds,
 * and is repeated for mutants that take effect while modules load.
 */
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Script } from "node:vm";
import { build as bundle, type Plugin } from "esbuild";
import { expect } from "expect";
import { collectTests, type Framework, type Test } from "./collectTests.ts";
import type { Injected } from "./injected.ts";

/** The fixtures, the samples, and the unit tests of the analyses, rules and planner. */
const TESTS = ["test/mutation", "test/plugin/analysis", "test/plugin/rules", "test/plugin/planner"];

/** Property tests that execute generated programs take as long as all other tests together. */
const SLOW = /\.property\./;

/** These helpers run the frontend, which cannot be repeated for each mutant. */
const COMPILES = /\/support\/(fixtures|keyedService|openInMemory|serverFixture)\.ts"/;

/** Replaces the frontend with its recorded output for the protocols in unit tests. */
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
      .map((file) => `./${folder}/${file}`)
      .filter((file) => !COMPILES.test(readFileSync(file, "utf8"))),
  );
}

/**
 * @param more Additional plugins to apply to the sources.
 * @returns A function that evaluates the working directory's tests afresh on each call.
 */
export async function bundleTests(...more: readonly Plugin[]): Promise<(given: Injected) => readonly Test[]> {
  const { outputFiles } = await bundle({
    stdin: {
      contents: ["./test/support/jest/seedProperties.cjs", ...testFiles()]
        .map((file) => `import "${file}";`)
        .join("\n"),
      resolveDir: process.cwd(),
    },
    plugins: [recordedSources, ...more],
    define: { WeakMap: "injectedFromOutside.Memory" },
    bundle: true,
    write: false,
    platform: "node",
    format: "cjs",
    target: "node26",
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
