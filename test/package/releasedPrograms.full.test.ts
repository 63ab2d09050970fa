/** Programs of the release, with the `rewritten/` that it wrote, must run after at most a `riven build`. */
import { rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { writeFiles } from "../support/writeFiles.ts";
import { root } from "./installPackage.ts";
import { copyReleasedProject, RIVEN, runNode } from "./releasedProject.ts";

const TSC = join(root, "node_modules/typescript-7/bin/tsc");

let project: string;

beforeEach(() => {
  project = copyReleasedProject();
});

afterEach(() => rmSync(project, { recursive: true, force: true }));

// The programs are compiled with tsc, because under tsx a service builds by itself, and never loads the old output.
it.each([
  ["tutorial", "tutorial/app", /^user-\S+\ntrue\nfalse\n$/],
  ["registry", "registryApp", /^first\n$/],
])("the %s runs after riven build, and before that either runs or asks for it", async (folder, app, expected) => {
  const compilerOptions = { noEmit: false, rewriteRelativeImportExtensions: true, rootDir: ".", outDir: "dist" };
  writeFiles(project, { "emit.json": { extends: "./tsconfig.json", compilerOptions, include: [folder, `${app}.ts`] } });
  const run = (): Promise<string> => runNode(join(project, dirname(app)), join(project, `dist/${app}.js`));

  await runNode(project, TSC, "-p", "emit.json", "--noCheck");
  await run().then(
    (output) => expect(output).toMatch(expected),
    (error: unknown) => expect(String(error)).toMatch(/run `?riven build/i),
  );

  await runNode(project, RIVEN, "build", folder);
  await runNode(project, TSC, "-p", "emit.json");
  expect(await run()).toMatch(expected);
});
